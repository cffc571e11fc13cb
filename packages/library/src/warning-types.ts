/** The public types of the `warning` event. */

/** The second argument of a `warning` event. */
export interface WarningDetails {
  /** The cause, for programs to compare. */
  readonly code: WarningCode;
  /** What a handler, the responder or a validator has thrown, with its stack. */
  readonly error?: unknown;
}

/** A code never changes its meaning, but later versions may add codes. */
export type WarningCode = ProgramWarningCode | SetupWarningCode | LogWarningCode;

/**
 * - `HANDLER_FAILED`, `RESPONDER_FAILED`, `VALIDATOR_FAILED`: a function of the program has thrown.
 * - `RESPONDER_REPLACED`, `VALIDATOR_REPLACED`: a second function has replaced the first.
 * - `OPEN_RESPONDER`: no peer warns with this code, because `respond` throws instead.
 * - `PUBLISHED_ALONE`: a message was published without a neighbor.
 * - `GAP`: messages are lost, and the program does not listen for `gap`.
 * - `HANDLERS_BEHIND`: a handler is removed before it has finished its messages, or the peer closes
 *   before a handler, a listener, a loop or the responder has finished.
 */
export type ProgramWarningCode =
  | `${'HANDLER' | 'RESPONDER' | 'VALIDATOR'}_FAILED`
  | `${'RESPONDER' | 'VALIDATOR'}_REPLACED`
  | 'OPEN_RESPONDER'
  | 'PUBLISHED_ALONE'
  | 'GAP'
  | 'HANDLERS_BEHIND';

/**
 * - `NOT_JOINED`: no other peer has accepted this one during its start.
 * - `ADDRESSES`: the choice of the own IP is doubtful, or a host name is.
 * - `CREDENTIALS`: a file with a secret, a key or a certificate has a problem.
 * - `DATA_FILE`, `LOG_FILE`, `CONTROL_SOCKET`: the file cannot be used, or can be used again.
 * - `CONFIGURATION`: another option, or a limit of the system, is doubtful.
 */
export type SetupWarningCode =
  | 'NOT_JOINED'
  | 'ADDRESSES'
  | 'CREDENTIALS'
  | 'DATA_FILE'
  | 'LOG_FILE'
  | 'CONTROL_SOCKET'
  | 'CONFIGURATION';

/**
 * Each of these stands for the event of the same name in docs/reference/log-events.md. No peer
 * warns with `CONTENT_MISSED`, because a lost message of any size is a `gap`.
 */
export type LogWarningCode =
  | 'ADDRESS_LOST'
  | 'CERTIFICATE_EXPIRING'
  | 'CLOCK_DIFFERS'
  | 'CONTENT_MISSED'
  | 'CONTROL_LOST'
  | 'GOSSIP_REFUSED'
  | 'HANDOVER_DOUBTFUL'
  | 'HANDOVER_FAILED'
  | 'HANDSHAKE_SLOW'
  | 'KEY_REFUSED'
  | 'LINK_STALLED'
  | 'MAJORITY_LACKING'
  | 'MAPS_FULL'
  | 'MAPS_INCOMPLETE'
  | 'MAPS_OUTDATED'
  | 'MAPS_UNSUPPORTED'
  | 'NAME_UNRESOLVED'
  | 'NEIGHBOR_REFUSED'
  | 'NOT_ADMITTED'
  | 'NOT_READY'
  | 'OLD_VERSION'
  | 'OWN_KEY_REFUSED'
  | 'REDIS_CLOSED'
  | 'REDIS_REFUSED'
  | 'SLOW_READER'
  | 'TOPICS_UNKNOWN'
  | 'TRUST_ENDED'
  | 'UNREACHABLE';
