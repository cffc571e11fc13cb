/**
 * A {@link Runtime} for tests. It records calls, and time only advances when the test says so. It
 * throws if the node uses a closed connection.
 */
import { type Address, formatAddress } from '../../src/address.js';
import type { EventName, LogRecord, RecordOf } from '../../src/log/records.js';
import type { ConnectionId, ConnectionInfo, Runtime } from '../../src/node/runtime.js';
import type { Timers } from '../../src/node/timers.js';
import { toAddress } from '../addresses.js';

export class FakeRuntime implements Runtime {
  nowMs = 0;
  /** `send` returns false for these. */
  readonly fullConnections = new Set<ConnectionId>();
  readonly records: LogRecord[] = [];
  readonly wakeRequests: (number | undefined)[] = [];
  /** `dial …`, `sent …` and `close` for each connection, in order. */
  readonly calls = new Map<ConnectionId, string[]>();
  private lastConnectionId = 0;

  /** A client has connected; the test passes this on with `opened`. */
  acceptConnection(): ConnectionId {
    this.lastConnectionId += 1;
    this.calls.set(this.lastConnectionId, []);
    return this.lastConnectionId;
  }

  dial(to: Address): ConnectionId {
    const connection = this.acceptConnection();
    this.logCall(connection, `dial ${formatAddress(to)}`);
    return connection;
  }

  send(connection: ConnectionId, bytes: Uint8Array): boolean {
    this.logCall(connection, `sent ${Buffer.from(bytes).toString()}`);
    return !this.fullConnections.has(connection);
  }

  close(connection: ConnectionId): void {
    this.logCall(connection, 'close');
  }

  monotonicMs(): number {
    return this.nowMs;
  }

  wallMs(): number {
    return 1_700_000_000_000 + this.nowMs;
  }

  wakeAt(monotonicMs: number | undefined): void {
    this.wakeRequests.push(monotonicMs);
  }

  record(record: LogRecord): void {
    this.records.push(record);
  }

  requestBatchEnd(): void {}
  sendDatagram(): void {}
  print(): void {}
  lookUp(): void {}
  stopListening(): void {}
  exit(): void {}

  /** All texts sent over a connection. */
  sentTo(connection: ConnectionId): string[] {
    const sends = this.calls.get(connection)?.filter((call) => call.startsWith('sent ')) ?? [];
    return sends.map((call) => call.slice('sent '.length));
  }

  isClosed(connection: ConnectionId): boolean {
    return this.calls.get(connection)?.at(-1) === 'close';
  }

  recordsOf<E extends EventName>(event: E): RecordOf<E>[] {
    return this.records.filter((record): record is RecordOf<E> => record.event === event);
  }

  /** Advances the time and fires timers. */
  advance(timers: Timers, durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    for (
      let nextMs = timers.nextDueMs();
      nextMs !== undefined && nextMs <= untilMs;
      nextMs = timers.nextDueMs()
    ) {
      this.nowMs = Math.max(this.nowMs, nextMs);
      timers.fireDue(this.nowMs);
    }
    this.nowMs = untilMs;
  }

  private logCall(connection: ConnectionId, call: string): void {
    const calls = this.calls.get(connection);
    if (calls === undefined) throw new Error(`link ${connection} was never there`);
    if (calls.at(-1) === 'close') throw new Error(`${call} on link ${connection}, which is closed`);
    calls.push(call);
  }
}

/** Each client has its own port. */
export function incomingInfo(connection: ConnectionId): ConnectionInfo {
  return { direction: 'in', remote: toAddress(`127.0.0.1:${40_000 + connection}`) };
}

export const outgoingInfo: ConnectionInfo = {
  direction: 'out',
  remote: toAddress('127.0.0.1:6001'),
};
