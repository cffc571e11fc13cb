/** The errors of the library. A message names the cause and the fix; programs compare the code. */

const ownFramesMax = 15;

/** The base class of all errors of Hearsay. */
export class HearsayError<Code extends string = string> extends Error {
  override readonly name: string = 'HearsayError';
  /** The cause, for programs to compare. The message may change, but the code does not. */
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
    // Within the usual limit, the library's own frames could crowd out those of the program.
    const limit = Error.stackTraceLimit;
    if (!(limit > 0 && Reflect.set(Error, 'stackTraceLimit', limit + ownFramesMax))) return;
    Error.captureStackTrace(this, new.target);
    Error.stackTraceLimit = limit;
  }
}

/**
 * An option, or a file or host that it names, cannot be used. Nothing was started or sent.
 *
 * - `INVALID_OPTION`: a name is unknown, a value is wrong, or two options exclude each other.
 * - `INVALID_CONFIG`: the list of seeds cannot be read or resolved.
 * - `INVALID_FILE`: `key`, `cert`, `knownPeers`, `share`, `dataDir` or `logDir` cannot be used.
 * - `UNKNOWN_HOST`: a name in `neighbors` has no IP after 10 seconds.
 */
export class ConfigError extends HearsayError<
  'INVALID_OPTION' | 'INVALID_CONFIG' | 'INVALID_FILE' | 'UNKNOWN_HOST'
> {
  override readonly name: string = 'ConfigError';
}

/**
 * The node was not started, because its port is taken (`ADDRESS_IN_USE`), or because the port is
 * forbidden or the IP is not of this machine (`CANNOT_LISTEN`).
 */
export class ListenError extends HearsayError<'ADDRESS_IN_USE' | 'CANNOT_LISTEN'> {
  override readonly name: string = 'ListenError';
}

/**
 * A message or query was not sent, or the peer has closed during the call.
 *
 * - `TEXT_TOO_LONG`, `INVALID_TEXT`: the content is too long, or is no valid text.
 * - `TOO_MANY_MESSAGES`: too many calls wait, or the rate of a topic or of queries is exceeded.
 *   With `udp`, it also refuses a text that keeps being repeated more than once a second.
 * - `CLOSED`: the peer was closed before the call had its result.
 */
export class PublishError extends HearsayError<
  'TEXT_TOO_LONG' | 'INVALID_TEXT' | 'TOO_MANY_MESSAGES' | 'CLOSED'
> {
  override readonly name: string = 'PublishError';
}

/**
 * A change of a shared map has failed.
 *
 * - `INVALID_ENTRY`: the key or the value is too large or has the wrong type. Nothing has changed.
 * - `MAPS_FULL`: the maps have no room for the entry. Nothing has changed.
 * - `NOT_SAVED`: the change was made and sent, but the file in `dataDir` cannot be written.
 */
export class MapError extends HearsayError<'INVALID_ENTRY' | 'MAPS_FULL' | 'NOT_SAVED'> {
  override readonly name: string = 'MapError';
}

/**
 * `connectPeer` has found no peer, several peers, or a peer that already has 64 clients. `TIMEOUT`
 * means that the connected peer has been silent for 5 seconds.
 */
export class ConnectError extends HearsayError<
  'NO_PEER' | 'SEVERAL_PEERS' | 'TOO_MANY_CLIENTS' | 'TIMEOUT'
> {
  override readonly name: string = 'ConnectError';
}

/** The signal was aborted during the start, `ready`, `request` or `ask`. `cause` is its reason. */
export class AbortError extends HearsayError<'ABORT_ERR'> {
  override readonly name: string = 'AbortError';
}

/** The time is over for `ready`, `flush` or `request`, or for a test's `runUntil`. */
export class TimeoutError extends HearsayError<'TIMEOUT'> {
  override readonly name: string = 'TimeoutError';
}
