/** The errors of the library. A message names the cause and the fix; programs compare the code. */
/** The base class of all errors of Hearsay. */
export declare class HearsayError<Code extends string = string> extends Error {
    readonly name: string;
    readonly code: Code;
    /**
     * True if the call was sent but not confirmed: the peer may have carried it out, or may still do
     * so. If false, it was not sent and can safely be repeated.
     */
    readonly unconfirmed: boolean;
    constructor(code: Code, message: string, options?: {
        cause?: unknown;
        unconfirmed?: boolean;
    });
}
/**
 * An option, or a file or host that it names, cannot be used. Nothing was started or sent.
 *
 * - `INVALID_OPTION`: a name is unknown, a value is wrong, or two options exclude each other.
 * - `INVALID_CONFIG`: the list of seeds cannot be read or resolved.
 * - `INVALID_FILE`: `key`, `cert`, `knownPeers`, `share`, `dataDir` or `logDir` cannot be used.
 * - `UNKNOWN_HOST`: a name in `neighbors` has no IP after 10 seconds.
 */
export declare class ConfigError extends HearsayError<'INVALID_OPTION' | 'INVALID_CONFIG' | 'INVALID_FILE' | 'UNKNOWN_HOST'> {
    readonly name: string;
}
/**
 * The node was not started, because its port is taken (`ADDRESS_IN_USE`), or because the port is
 * forbidden or the IP is not of this machine (`CANNOT_LISTEN`).
 */
export declare class ListenError extends HearsayError<'ADDRESS_IN_USE' | 'CANNOT_LISTEN'> {
    readonly name: string;
}
/**
 * A message or query was not sent, or the peer has closed during the call.
 *
 * - `TEXT_TOO_LONG`, `INVALID_TEXT`: the content breaks a rule that `publish` or `ask` states.
 * - `TOO_MANY_MESSAGES`: too many calls wait, or the rate of a topic or of queries is exceeded.
 *   With `udp`, it also refuses a text that keeps being repeated more than once a second.
 * - `CLOSED`: the peer was closed before the call had its result.
 */
export declare class PublishError extends HearsayError<'TEXT_TOO_LONG' | 'INVALID_TEXT' | 'TOO_MANY_MESSAGES' | 'CLOSED'> {
    readonly name: string;
}
/**
 * A change of a shared map has failed.
 *
 * - `INVALID_ENTRY`: the key or the value is too large or has the wrong type. Nothing has changed.
 * - `MAPS_FULL`: the maps have no room for the entry. Nothing has changed.
 * - `NOT_SAVED`: the change was made and sent, but the file in `dataDir` cannot be written.
 */
export declare class MapError extends HearsayError<'INVALID_ENTRY' | 'MAPS_FULL' | 'NOT_SAVED'> {
    readonly name: string;
}
/**
 * `connectPeer` has found no peer, several peers, or a peer that already has 64 clients. `TIMEOUT`
 * means that the connected peer has been silent for 5 seconds.
 */
export declare class ConnectError extends HearsayError<'NO_PEER' | 'SEVERAL_PEERS' | 'TOO_MANY_CLIENTS' | 'TIMEOUT'> {
    readonly name: string;
}
/** The signal was aborted during the start, `ready`, `request` or `ask`. `cause` is its reason. */
export declare class AbortError extends HearsayError<'ABORT_ERR'> {
    readonly name: string;
}
/** The time is over for `ready`, `flush` or `request`, or for a test's `runUntil`. */
export declare class TimeoutError extends HearsayError<'TIMEOUT'> {
    readonly name: string;
}
