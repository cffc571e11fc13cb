/**
 * The interface between the protocol code and the outside world. Seeds and peers implement {@link
 * Node} and use a {@link Runtime}; they never access sockets, clocks or random numbers directly.
 * The socket runtime and the simulator pass the same conformance suite.
 *
 * Rules:
 * - A runtime never calls a node from inside one of the node's own calls: after `dial` returns,
 *   `opened` or `dialFailed` follows later.
 * - Each dialed connection ends with exactly one `dialFailed` or, after `opened`, one `closed`.
 *   After that, or after the node calls `close`, no more events follow.
 * - Bytes sent before `close` are still delivered.
 * - Datagrams can be lost, duplicated and reordered.
 * - An encrypted connection opens only after both sides have proved that they own their keys.
 */

import type { Address } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { LogRecord } from '../log/records.js';
import type { DialFailure, HandshakeFailure } from '../reasons.js';
import type { Result } from '../result.js';

/** Identifies a connection of one node; never reused within a run. */
export type ConnectionId = number;

export interface ConnectionInfo {
  readonly direction: 'in' | 'out';
  /** The other side's socket address. The port of an incoming connection is ephemeral. */
  readonly remote: Address;
  /** Fingerprint of the other side's key; only for encrypted connections. */
  readonly fingerprint?: Fingerprint;
  /** Whether it has arrived at a further port, which the node keeps open for a former worker. */
  readonly isAtEntrance?: boolean;
}

/** What a node can request. */
export interface Runtime {
  /** Monotonic clock, for deadlines. */
  monotonicMs(): number;
  /** Milliseconds since the epoch, only for timestamps in logs and messages. */
  wallMs(): number;
  /** Starts a connection; `opened` or `dialFailed` follows. */
  dial(to: Address): ConnectionId;
  /** Sends bytes in order. Returns false if the buffer is full: wait for `drained`. */
  send(connection: ConnectionId, bytes: Uint8Array): boolean;
  /** Does the same as `send` with the joined parts, but need not copy them. */
  sendParts?(connection: ConnectionId, parts: readonly Uint8Array[]): boolean;
  /** The connection will carry long frames, which are cheaper to read and write in long chunks. */
  expectBulk?(connection: ConnectionId): void;
  /** Bytes that have arrived since the last chunk, but wait for the rest of their TLS record. */
  withheldBytes?(connection: ConnectionId): number;
  /** Closes a connection after its bytes have been sent. No more events follow from it. */
  close(connection: ConnectionId): void;
  /**
   * Sends a datagram from the node's own address, without any guarantee. The caller may reuse the
   * buffer afterwards.
   */
  sendDatagram(to: Address, bytes: Uint8Array): void;
  /** Starts to resolve a host name; one `lookedUp` follows. Nothing is cached. */
  lookUp(host: string): void;
  /** Requests one `wake`, replacing the previous request; undefined cancels it. */
  wakeAt(monotonicMs: number | undefined): void;
  /** Requests one `batchEnded`; several calls may share it. */
  requestBatchEnd(): void;
  /** Whether the program may soon block this process, so that nothing should wait for a timer. */
  isCatchingUp?(): boolean;
  record(record: LogRecord): void;
  /** Prints lines for the user at the terminal, if there is one. They are not logged. */
  print(lines: readonly string[]): void;
  /** Accepts no more connections; open ones stay. */
  stopListening(): void;
  /** Writes the remaining log records and ends the process. */
  exit(): void;
}

/** The events of a node. */
export interface Node {
  /** Called once, when the node is listening. */
  start(): void;
  opened(connection: ConnectionId, info: ConnectionInfo): void;
  /** After `expectBulk`, the runtime may overwrite the chunk when this call has returned. */
  bytesReceived(connection: ConnectionId, chunk: Uint8Array): void;
  /** The other side sends no more (half-close) but may still read. */
  ended(connection: ConnectionId): void;
  /** Closed in both directions. */
  closed(connection: ConnectionId): void;
  dialFailed(connection: ConnectionId, reason: DialFailure): void;
  /** An incoming connection was rejected because the other side did not prove its identity. */
  handshakeFailed(from: Address, reason: HandshakeFailure): void;
  /** A full connection accepts data again. */
  drained(connection: ConnectionId): void;
  /** The sender's address can be forged. */
  datagramReceived(from: Address, bytes: Uint8Array): void;
  /** All IPs of a host name, in no fixed order, or the system's error code such as `ENOTFOUND`. */
  lookedUp(host: string, ips: Result<readonly string[], string>): void;
  /**
   * A secret or a certificate authority was removed. The runtime soon closes the connections that
   * it had admitted, unless the same key is admitted again over a new connection.
   * @param unproven the keys that still need this.
   */
  trustReduced(unproven: ReadonlySet<Fingerprint>): void;
  /**
   * The time requested with `wakeAt` has come.
   * @param handledMs all input that arrived before this time has been handled. The default is now.
   */
  wake(handledMs?: number): void;
  /**
   * All input that had arrived when `requestBatchEnd` was called has been handled, within the
   * limits of one turn.
   */
  batchEnded(): void;
  /** The user has entered a line; it comes without its line end. */
  lineEntered(line: string): void;
  /** The process should end (Ctrl-C, SIGTERM). The node calls `exit` when it is done. */
  stopping(reason: string): void;
}
