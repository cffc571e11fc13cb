/** The errors of the library. A message names the cause and the fix; programs compare the code. */
/** The base class of all errors of Hearsay. */
export declare class HearsayError<Code extends string = string> extends Error {
    readonly name: string;
    readonly code: Code;
    constructor(code: Code, message: string, options?: {
        cause?: unknown;
    });
}
/** An option, or a file or host that it names, cannot be used. Nothing was started or sent. */
export declare class ConfigError extends HearsayError<'INVALID_OPTION' | 'INVALID_CONFIG' | 'INVALID_FILE' | 'UNKNOWN_HOST'> {
    readonly name: string;
}
/** The node cannot listen at its address. No node was started. */
export declare class ListenError extends HearsayError<'ADDRESS_IN_USE' | 'CANNOT_LISTEN'> {
    readonly name: string;
}
/** A message or query was not sent, or the peer has closed during the call. */
export declare class PublishError extends HearsayError<'TEXT_TOO_LONG' | 'INVALID_TEXT' | 'TOO_MANY_MESSAGES' | 'CLOSED'> {
    readonly name: string;
}
/** `connectPeer` has not found exactly one peer, or that peer does not answer. */
export declare class ConnectError extends HearsayError<'NO_PEER' | 'SEVERAL_PEERS' | 'TOO_MANY_CLIENTS' | 'TIMEOUT'> {
    readonly name: string;
}
/** The signal was aborted during the start. `cause` is its reason. */
export declare class AbortError extends HearsayError<'ABORT_ERR'> {
    readonly name: string;
}
/** The condition of `runUntil` in `hearsay/testing` did not come true in time. */
export declare class TimeoutError extends HearsayError<'TIMEOUT'> {
    readonly name: string;
}
