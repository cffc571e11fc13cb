/**
 * A node for tests of the socket runtime. It records its events and fails the test if the runtime
 * calls it from inside one of its own calls.
 */
import { connect, type Server, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ConnectionId, ConnectionInfo, Node, Runtime } from '@hearsay/common/node/runtime';
import type { DialFailure, HandshakeFailure } from '@hearsay/common/reasons';
import { expect, onTestFinished, vi } from 'vitest';
import type { DatagramPort } from '../src/sockets/listen.js';
import {
  openSocketRuntime,
  type SocketRuntime,
  type SocketRuntimeOptions,
} from '../src/sockets/socket-runtime.js';

// Enough for heavily loaded machines.
vi.setConfig({ testTimeout: 90_000 });

export type RuntimeEvent =
  | { kind: 'start' | 'wake' | 'batchEnded' | 'trustReduced' }
  | { kind: 'opened'; connection: ConnectionId; info: ConnectionInfo }
  | { kind: 'bytesReceived'; connection: ConnectionId; chunk: Uint8Array }
  | { kind: 'ended' | 'closed' | 'drained'; connection: ConnectionId }
  | { kind: 'dialFailed'; connection: ConnectionId; reason: DialFailure }
  | { kind: 'handshakeFailed'; from: Address; reason: HandshakeFailure };

type Reaction = (runtime: Runtime, event: RuntimeEvent) => void;

export class ObservedNode implements Node {
  readonly received: RuntimeEvent[] = [];
  private isInCall = false;

  constructor(
    private readonly runtime: Runtime,
    private readonly onEvent: Reaction,
  ) {}

  private record(event: RuntimeEvent): void {
    expect(this.isInCall, `${event.kind} came from inside a call of the node`).toBe(false);
    this.received.push(event);
    this.isInCall = true;
    this.onEvent(this.runtime, event);
    this.isInCall = false;
  }

  lookedUp = () => {};
  trustReduced = () => this.record({ kind: 'trustReduced' });
  start = () => this.record({ kind: 'start' });
  opened = (connection: ConnectionId, info: ConnectionInfo) =>
    this.record({ kind: 'opened', connection, info });
  bytesReceived = (connection: ConnectionId, chunk: Uint8Array) =>
    this.record({ kind: 'bytesReceived', connection, chunk: Buffer.from(chunk) });
  ended = (connection: ConnectionId) => this.record({ kind: 'ended', connection });
  closed = (connection: ConnectionId) => this.record({ kind: 'closed', connection });
  dialFailed = (connection: ConnectionId, reason: DialFailure) =>
    this.record({ kind: 'dialFailed', connection, reason });
  handshakeFailed = (from: Address, reason: HandshakeFailure) =>
    this.record({ kind: 'handshakeFailed', from, reason });
  drained = (connection: ConnectionId) => this.record({ kind: 'drained', connection });
  wake = () => this.record({ kind: 'wake' });
  batchEnded = () => this.record({ kind: 'batchEnded' });
  datagramReceived: Node['datagramReceived'] = () => {};
  lineEntered = () => {};
  stopping = () => {};

  /** The kinds of all events, in order. */
  eventNames(): string[] {
    return this.received.map((event) => event.kind);
  }

  /** All received bytes as text. */
  text(): string {
    const chunks = this.received.flatMap((event) =>
      event.kind === 'bytesReceived' ? [event.chunk] : [],
    );
    return Buffer.concat(chunks).toString();
  }
}

/** Opens a node on real sockets until the test ends. */
export async function openNode(
  onEvent: Reaction = () => {},
  more: Pick<SocketRuntimeOptions, 'credentials'> & {
    listen?: Address;
    datagramPort?: DatagramPort | undefined;
  } & Partial<Limits> = {},
): Promise<{ runtime: SocketRuntime; node: ObservedNode; records: LogRecord[] }> {
  const { listen = { ip: '127.0.0.1', port: 0 }, credentials, datagramPort, ...limits } = more;
  let node: ObservedNode | undefined;
  const records: LogRecord[] = [];
  const options = {
    credentials,
    makeNode: (runtime: Runtime) => {
      node = new ObservedNode(runtime, onEvent);
      return node;
    },
    log: { record: (record: LogRecord) => void records.push(record) },
    print: () => {},
    onExit: () => {},
    limits,
  };
  const opened = await openSocketRuntime(listen, options, datagramPort);
  if (!opened.ok) throw new Error(JSON.stringify(opened.error));
  onTestFinished(() => opened.value.destroy());
  return { runtime: opened.value, node: node as ObservedNode, records };
}

/** A client socket that collects what it receives. */
export async function connectClient(
  to: Address,
): Promise<{ socket: Socket; received: () => string }> {
  const socket = connect({ host: to.ip, port: to.port, allowHalfOpen: true, noDelay: true });
  onTestFinished(() => void socket.destroy());
  let received = '';
  socket.on('data', (chunk) => {
    received += chunk;
  });
  socket.on('error', () => {});
  await new Promise((resolve) => socket.once('connect', resolve));
  return { socket, received: () => received };
}

/** Returns the address of a server on loopback. It is closed when the test ends. */
export async function listenOnLoopback(server: Server): Promise<Address> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as { port: number };
  return { ip: '127.0.0.1', port };
}

/** Blocks the event loop. */
export function busyWait(durationMs: number): void {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs);
}
