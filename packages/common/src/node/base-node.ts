/** The common part of seeds and peers: passes the runtime's events to connections and timers. */
import type { Address } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { Limits } from '../limits.js';
import type { LogRecord } from '../log/records.js';
import type { Random } from '../random.js';
import type { DialFailure, HandshakeFailure } from '../reasons.js';
import type { Result } from '../result.js';
import { type Connection, type ConnectionHandler, Connections } from './connections.js';
import { proveKeysAgain } from './key-proofs.js';
import { LocalHealth } from './local-health.js';
import { Lookups } from './lookups.js';
import { NetworkGate } from './network-gate.js';
import { RateLimitedLog } from './rate-limited-log.js';
import type { ConnectionId, ConnectionInfo, Node, Runtime } from './runtime.js';
import { Timers } from './timers.js';

/** What the parts of one node share. */
export interface NodeContext<L extends Limits = Limits> {
  readonly runtime: Runtime;
  readonly timers: Timers;
  readonly connections: Connections;
  readonly lookups: Lookups;
  readonly health: LocalHealth;
  readonly log: RateLimitedLog;
  readonly random: Random;
  readonly limits: L;
  /** The address that this node advertises. */
  readonly self: Address;
}

export abstract class BaseNode implements Node {
  protected readonly timers: Timers;
  readonly log: RateLimitedLog;
  protected readonly connections: Connections;
  protected readonly lookups: Lookups;
  protected readonly health: LocalHealth;
  protected readonly networkGate: NetworkGate;
  /** While this is set, `batchEnded` follows each event, so that a waiting caller need not poll. */
  protected isWatched = false;
  private lastStatus = '';

  /**
   * @param connectionsMax maximum number of connections.
   * @param lateWakeMs a wake later than this means that the process was paused.
   * @param unidentifiedMax maximum number of unidentified connections; without it, only
   * `connectionsMax` applies.
   */
  protected constructor(
    protected readonly runtime: Runtime,
    protected readonly limits: Limits,
    connectionsMax: number,
    private readonly lateWakeMs: number,
    unidentifiedMax?: number,
  ) {
    this.timers = new Timers(runtime);
    this.log = new RateLimitedLog(runtime, limits, this.timers);
    this.health = new LocalHealth(runtime, this.timers, limits);
    this.lookups = new Lookups(runtime);
    const initialHandler: ConnectionHandler = {
      messageReceived: (connection, text) => this.onMessage(connection, text),
      // A client that half-closes has sent everything, and its answer is already queued.
      ended: (connection) => this.connections.close(connection),
      closed: () => {},
    };
    const { timers, log } = this;
    this.connections = new Connections(
      runtime,
      timers,
      limits,
      connectionsMax,
      log,
      initialHandler,
      unidentifiedMax,
    );
    this.networkGate = new NetworkGate(runtime, this.connections, log);
  }

  /** Logs a status record unless it is the same as the last one. */
  protected recordStatus(record: LogRecord): void {
    const text = JSON.stringify(record);
    if (text !== this.lastStatus) this.runtime.record(record);
    this.lastStatus = text;
  }

  protected abstract onStart(): void;
  /** Handles the messages of an incoming connection until another handler takes it over. */
  protected abstract onMessage(connection: Connection, text: string): void;
  /** The process was paused. Deadlines that passed meanwhile must not count against other nodes. */
  protected abstract resetAfterPause(nowMs: number): void;
  protected onDatagram(_from: Address, _bytes: Uint8Array): void {}
  protected abstract onInputLine(line: string): void;
  protected abstract onStop(reason: string): void;

  start(): void {
    this.onStart();
  }

  opened(id: ConnectionId, info: ConnectionInfo): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.health.usesTls ||= info.fingerprint !== undefined;
    this.networkGate.opened(id, info);
  }

  bytesReceived(id: ConnectionId, chunk: Uint8Array): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.networkGate.bytesReceived(id, chunk);
  }

  ended(id: ConnectionId): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.connections.ended(id);
  }

  closed(id: ConnectionId): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.connections.closed(id);
  }

  dialFailed(id: ConnectionId, reason: DialFailure): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.connections.dialFailed(id, reason);
  }

  handshakeFailed(from: Address, reason: HandshakeFailure): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.connections.failedHandshakes.incomingFailed(from, reason);
  }

  drained(id: ConnectionId): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.connections.drained(id);
  }

  datagramReceived(from: Address, bytes: Uint8Array): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.onDatagram(from, bytes);
  }

  lookedUp(host: string, ips: Result<readonly string[], string>): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    this.lookups.finish(host, ips);
  }

  trustReduced(unproven: ReadonlySet<Fingerprint>): void {
    proveKeysAgain({ connections: this.connections, timers: this.timers }, this.limits, unproven);
  }

  lineEntered(line: string): void {
    this.onInputLine(line);
  }

  stopping(reason: string): void {
    this.log.flushSuppressed();
    this.onStop(reason);
  }

  wake(handledMs?: number): void {
    if (this.isWatched) this.runtime.requestBatchEnd();
    const nowMs = this.runtime.monotonicMs();
    const lateMs = nowMs - (this.timers.nextDueMs() ?? nowMs);
    this.health.recordWake(nowMs, lateMs);
    if (lateMs > this.lateWakeMs) {
      this.runtime.record({ event: 'woke-late', lateMs: Math.round(lateMs) });
      this.resetAfterPause(nowMs);
    }
    this.timers.fireDue(nowMs, handledMs);
  }

  /** All input that had arrived when `requestBatchEnd` was called has been handled. */
  batchEnded(): void {}
}
