/** Connections on a fake runtime, with handlers that record events. */

import { LIMITS, type Limits } from '../../src/limits.js';
import {
  type Connection,
  type ConnectionHandler,
  Connections,
} from '../../src/node/connections.js';
import { RateLimitedLog } from '../../src/node/rate-limited-log.js';
import type { ConnectionId } from '../../src/node/runtime.js';
import { Timers } from '../../src/node/timers.js';
import type { CloseReason } from '../../src/reasons.js';
import { toAddress } from '../addresses.js';
import { FakeRuntime, incomingInfo, outgoingInfo } from './fake-runtime.js';

/** Records its events, then runs the test's callbacks. */
export class RecordingHandler implements ConnectionHandler {
  /** `opened`, `message …`, `closed …` of all its connections, in order. */
  readonly events: string[] = [];
  lastConnection: Connection | undefined;
  onOpened: (connection: Connection) => void = () => {};
  onMessage: (connection: Connection, text: string) => void = () => {};
  onClosed: (connection: Connection, reason: CloseReason) => void = () => {};
  isComplete?: (connection: Connection, text: string) => boolean;
  ended?: (connection: Connection) => void;

  opened(connection: Connection): void {
    this.record(connection, 'opened');
    this.onOpened(connection);
  }

  messageReceived(connection: Connection, text: string): void {
    this.record(connection, `message ${text}`);
    this.onMessage(connection, text);
  }

  closed(connection: Connection, reason: CloseReason): void {
    this.record(connection, `closed ${reason}`);
    this.onClosed(connection, reason);
  }

  private record(connection: Connection, event: string): void {
    this.lastConnection = connection;
    this.events.push(event);
  }
}

export class ConnectionsHarness {
  readonly runtime = new FakeRuntime();
  readonly timers = new Timers(this.runtime);
  readonly initialHandler = new RecordingHandler();
  readonly limits: Limits;
  readonly connections: Connections;

  constructor({
    connectionsMax = 100,
    ...limits
  }: Partial<Limits> & { connectionsMax?: number } = {}) {
    this.limits = { ...LIMITS, ...limits };
    const log = new RateLimitedLog(this.runtime, this.limits, this.timers);
    this.connections = new Connections(
      this.runtime,
      this.timers,
      this.limits,
      connectionsMax,
      log,
      this.initialHandler,
    );
  }

  /** A client connects. */
  accept(): ConnectionId {
    const id = this.runtime.acceptConnection();
    this.connections.opened(id, incomingInfo(id));
    return id;
  }

  /** A client connects and sends a message. */
  acceptAndReceive(text = 'hello\n'): Connection {
    const id = this.accept();
    this.receive(id, text);
    if (this.initialHandler.lastConnection?.id !== id)
      throw new Error('the reception heard no message');
    return this.initialHandler.lastConnection;
  }

  /** This node dials, and the connection opens. */
  dial(handler: ConnectionHandler = new RecordingHandler()): Connection {
    const connection = this.connections.dial(toAddress('127.0.0.1:6001'), handler);
    this.connections.opened(connection.id, outgoingInfo);
    return connection;
  }

  /** The other side sends data. */
  receive(id: ConnectionId, data: string | Uint8Array): void {
    const connection = this.connections.get(id);
    if (connection === undefined) return;
    this.connections.bytesReceived(connection, typeof data === 'string' ? Buffer.from(data) : data);
  }

  advance(durationMs: number): void {
    this.runtime.advance(this.timers, durationMs);
  }

  /** Which of these connections the node has closed. */
  closedAmong(ids: readonly ConnectionId[]): ConnectionId[] {
    return ids.filter((id) => this.runtime.isClosed(id));
  }
}
