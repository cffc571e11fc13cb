/** The errors of the library. A message names the cause and the fix; programs compare the code. */

/** The base class of all errors of Hearsay. */
export class HearsayError<Code extends string = string> extends Error {
  override readonly name: string = 'HearsayError';
  readonly code: Code;
  /**
   * True if the call was sent but not confirmed: the peer may have carried it out, or may still do
   * so. If false, it was not sent and can safely be repeated.
   */
  readonly unconfirmed: boolean;

  constructor(code: Code, message: string, options?: { cause?: unknown; unconfirmed?: boolean }) {
    super(message, options);
    this.code = code;
    this.unconfirmed = options?.unconfirmed ?? false;
  }
}

/** An option, or a file or host that it names, cannot be used. Nothing was started or sent. */
export class ConfigError extends HearsayError<
  'INVALID_OPTION' | 'INVALID_CONFIG' | 'INVALID_FILE' | 'UNKNOWN_HOST'
> {
  override readonly name: string = 'ConfigError';
}

/** The node cannot listen at its address. No node was started. */
export class ListenError extends HearsayError<'ADDRESS_IN_USE' | 'CANNOT_LISTEN'> {
  override readonly name: string = 'ListenError';
}

/** A message or query was not sent, or the peer has closed during the call. */
export class PublishError extends HearsayError<
  'TEXT_TOO_LONG' | 'INVALID_TEXT' | 'TOO_MANY_MESSAGES' | 'CLOSED'
> {
  override readonly name: string = 'PublishError';
}

/** `connectPeer` has not found exactly one peer, or that peer does not answer. */
export class ConnectError extends HearsayError<
  'NO_PEER' | 'SEVERAL_PEERS' | 'TOO_MANY_CLIENTS' | 'TIMEOUT'
> {
  override readonly name: string = 'ConnectError';
}

/** The signal was aborted during the start. `cause` is its reason. */
export class AbortError extends HearsayError<'ABORT_ERR'> {
  override readonly name: string = 'AbortError';
}

/** The condition of `runUntil` in `hearsay/testing` did not come true in time. */
export class TimeoutError extends HearsayError<'TIMEOUT'> {
  override readonly name: string = 'TimeoutError';
}
