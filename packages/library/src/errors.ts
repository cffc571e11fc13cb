/** The errors of the library. A message names the cause and the fix; programs compare the code. */

/** The base class of all errors of Hearsay. */
export class HearsayError<Code extends string = string> extends Error {
  override readonly name: string = 'HearsayError';
  readonly code: Code;

  constructor(code: Code, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** An option, or a file or host that it names, cannot be used. No node was started. */
export class ConfigError extends HearsayError<
  'INVALID_OPTION' | 'INVALID_CONFIG' | 'INVALID_FILE' | 'UNKNOWN_HOST'
> {
  override readonly name: string = 'ConfigError';
}

/** The node cannot listen at its address. No node was started. */
export class ListenError extends HearsayError<'ADDRESS_IN_USE' | 'CANNOT_LISTEN'> {
  override readonly name: string = 'ListenError';
}

/** The text was not sent to any peer. */
export class PublishError extends HearsayError<
  'TEXT_TOO_LONG' | 'INVALID_TEXT' | 'TOO_MANY_MESSAGES' | 'CLOSED'
> {
  override readonly name: string = 'PublishError';
}

/** The signal was aborted during the start. `cause` is its reason. */
export class AbortError extends HearsayError<'ABORT_ERR'> {
  override readonly name: string = 'AbortError';
}

/** The condition of `runUntil` in `hearsay/testing` did not come true in time. */
export class TimeoutError extends HearsayError<'TIMEOUT'> {
  override readonly name: string = 'TimeoutError';
}
