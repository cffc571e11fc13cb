/**
 * The {@link Runtime} with real sockets and clocks. Node reports socket events later than the call
 * that caused them, so the runtime never calls the node from inside one of the node's own calls.
 *
 * Exceptions of the node are not caught: they are bugs, and the process must end.
 */

import type { Server, Socket } from 'node:net';
import { type Address, sameAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ConnectionId, ConnectionInfo, Node, Runtime } from '@hearsay/common/node/runtime';
import { type Result, success } from '@hearsay/common/result';
import type { Credentials } from '../keys/credentials.js';
import { realTime } from '../system/real-time.js';
import type { TrustEvents } from './current-trust.js';
import type { DatagramSocket } from './datagram-socket.js';
import { afterPromises, type EventLoop } from './event-loop.js';
import { FairReader } from './fair-reader.js';
import { type DatagramPort, type ListenError, type Listening, listen } from './listen.js';
import { lookUpAll } from './look-up.js';
import { socketIp, sourceIp } from './socket-address.js';
import { TcpConnection } from './tcp-connection.js';
import { TlsTransport } from './tls-transport.js';
import {
  type ConnectCallback,
  plainTransport,
  type ReadySocket,
  type Transport,
} from './transport.js';
import { WakeTimer } from './wake-timer.js';

type SocketLimits = Pick<
  Limits,
  'dialMs' | 'lingerMs' | 'lingeringConnectionsMax' | 'handshakeMs' | 'handshakesMax'
>;

export interface SocketRuntimeOptions {
  /** Enables encryption. */
  readonly credentials?: Credentials | undefined;
  /** The runtime then calls the node's `start`. */
  readonly makeNode: (runtime: SocketRuntime, listenAddress: Address) => Node;
  readonly log: { record(record: LogRecord): void };
  /** Receives lines for the user at the terminal. */
  readonly print: (lines: readonly string[]) => void;
  /** Called from inside the node's `exit`; no more events follow. */
  readonly onExit: () => void;
  readonly limits?: Partial<SocketLimits>;
  /** A node that shares its process with a program needs this. */
  readonly eventLoop?: EventLoop;
}

/**
 * Listens on one address and starts a node there.
 * @param datagramPort undefined for nodes without datagrams.
 */
export async function openSocketRuntime(
  address: Address,
  options: SocketRuntimeOptions,
  datagramPort?: DatagramPort,
): Promise<Result<SocketRuntime, readonly ListenError[]>> {
  const listening = await listen([address], datagramPort);
  return listening.ok ? success(new SocketRuntime(listening.value, options)) : listening;
}

/** A process can have several. */
export class SocketRuntime implements Runtime {
  readonly listenAddress: Address;
  readonly datagramPort: number | undefined;
  private readonly server: Server;
  private readonly datagrams: DatagramSocket | undefined;
  private readonly transport: Transport;
  private readonly node: Node;
  private readonly limits: SocketLimits;
  private readonly connections = new Map<ConnectionId, TcpConnection>();
  private lastConnectionId = 0;
  /** Connections that the node has closed, the oldest first. */
  private readonly lingering: BoundedMap<TcpConnection, true>;
  /** Connections with unsent bytes of this turn of the event loop. */
  private unflushed: TcpConnection[] = [];
  private readonly reader: FairReader;
  private readonly wakeTimer = new WakeTimer(
    (onDelivered) => this.reader.afterTurn(onDelivered),
    (polledSinceMs) => this.node.wake(polledSinceMs),
  );
  private isFlushDue = false;
  private isImmediateSet = false;
  private isBatchEndRequested = false;
  private isHalted = false;
  private readonly halting = new AbortController();

  /** @param listening from {@link listen}. */
  constructor(
    listening: Listening,
    private readonly options: SocketRuntimeOptions,
  ) {
    this.reader = new FairReader(options.eventLoop);
    this.server = listening.server;
    this.datagrams = listening.datagrams;
    this.datagramPort = listening.datagrams?.port;
    this.listenAddress = listening.listenAddress;
    this.limits = { ...LIMITS, ...options.limits };
    this.lingering = new BoundedMap(this.limits.lingeringConnectionsMax, (_, oldest) =>
      oldest.destroy(),
    );
    const { credentials } = options;
    const events: TrustEvents = {
      record: (record) => this.record(record),
      trustReduced: (unproven) => this.node.trustReduced(unproven),
    };
    this.transport =
      credentials === undefined
        ? plainTransport
        : new TlsTransport(credentials, this.limits, events);
    this.node = options.makeNode(this, this.listenAddress);
    this.server.on('connection', (socket) => this.accept(socket));
    this.datagrams?.onDatagram((from, bytes) => {
      if (!this.isHalted) this.node.datagramReceived(from, bytes);
    });
    this.node.start();
    for (const socket of listening.waiting?.splice(0) ?? []) this.accept(socket);
  }

  /** Accepts connections at a further port too. The caller closes that server. */
  serveEntrance(server: Server): void {
    server.on('connection', (socket) => this.accept(socket, { isAtEntrance: true }));
  }

  monotonicMs(): number {
    return realTime.monotonicMs();
  }

  wallMs(): number {
    return realTime.wallMs();
  }

  dial(to: Address): ConnectionId {
    const localAddress = sourceIp(this.listenAddress.ip, to);
    const options = {
      host: to.ip,
      port: to.port,
      allowHalfOpen: true,
      ...(localAddress === undefined ? {} : { localAddress }),
    };
    const onResult: ConnectCallback = (result) => {
      if (result.ok) connection.open(connectionInfo('out', to, result.value));
      else connection.fail(result.error);
    };
    const socket = this.transport.dial(options, onResult, (next) => connection.redial(next));
    const connection = this.addConnection(socket);
    connection.startDialTimeout(this.limits.dialMs);
    // Must run before the transport's own handler.
    socket.prependOnceListener('connect', () => {
      if (isConnectedToItself(socket)) connection.fail('refused');
    });
    return connection.id;
  }

  send(id: ConnectionId, bytes: Uint8Array): boolean {
    const connection = this.connections.get(id);
    if (connection === undefined) return true; // Closed; the node is about to be notified.
    if (!this.isFlushDue) this.flushSoon();
    if (connection.unsentBytes === 0) this.unflushed.push(connection);
    return connection.send(bytes);
  }

  sendParts(id: ConnectionId, parts: readonly Uint8Array[]): boolean {
    let hasRoom = true;
    for (const part of parts) hasRoom = this.send(id, part);
    return hasRoom;
  }

  expectBulk(id: ConnectionId): void {
    const connection = this.connections.get(id);
    if (connection !== undefined) connection.isBulk = true;
  }

  withheldBytes(id: ConnectionId): number {
    return this.connections.get(id)?.withheldBytes ?? 0;
  }

  close(id: ConnectionId): void {
    const connection = this.connections.get(id);
    if (connection === undefined) return;
    connection.close(this.limits.lingerMs);
    this.lingering.set(connection, true);
  }

  sendDatagram(to: Address, bytes: Uint8Array): void {
    if (this.datagrams === undefined) throw new Error('this node was opened without datagrams');
    this.datagrams.send(to, bytes);
  }

  lookUp(host: string): void {
    void lookUpAll(host, this.halting.signal).then((ips) => {
      if (!this.isHalted) this.node.lookedUp(host, ips);
    });
  }

  wakeAt(monotonicMs: number | undefined): void {
    if (!this.isHalted) this.wakeTimer.set(monotonicMs);
  }

  requestBatchEnd(): void {
    this.isBatchEndRequested = true;
    if (!this.isFlushDue) this.flushSoon();
  }

  isCatchingUp(): boolean {
    return this.options.eventLoop?.isCatchingUp === true;
  }

  record(record: LogRecord): void {
    this.options.log.record(record);
  }

  print(lines: readonly string[]): void {
    this.options.print(lines);
  }

  stopListening(): void {
    this.server.close();
    this.transport.close();
  }

  exit(): void {
    this.halt();
    this.options.onExit();
  }

  /**
   * Stops all events to the node and accepts no more connections. Sent bytes are still delivered.
   */
  halt(): void {
    this.isHalted = true;
    this.halting.abort();
    this.wakeTimer.set(undefined);
    this.stopListening();
    for (const connection of this.connections.values()) connection.detach();
  }

  /** Resolves when the system has accepted all bytes, or after `lingerMs`. */
  async flushed(): Promise<void> {
    this.flush();
    const flushing = Promise.all(
      [...this.connections.values()].map((connection) => connection.flushed()),
    );
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const timer = realTime.setTimeout(() => resolve(undefined), this.limits.lingerMs).unref();
    flushing.then(resolve, reject);
    await promise.finally(() => realTime.clearTimeout(timer));
  }

  /** Whether the other side has yet to close a connection that the node has closed. */
  get isLingering(): boolean {
    return this.lingering.size > 0;
  }

  /** Closes everything at once. */
  destroy(): void {
    this.halt();
    this.datagrams?.close();
    for (const connection of this.connections.values()) connection.destroy();
  }

  private accept(socket: Socket, mark?: Pick<ConnectionInfo, 'isAtEntrance'>): void {
    const { remoteAddress, remotePort } = socket;
    // The client has already disconnected.
    if (this.isHalted || remoteAddress === undefined || remotePort === undefined) {
      socket.destroy();
      return;
    }
    this.reader.connectionAccepted();
    const remote = { ip: socketIp(remoteAddress), port: remotePort };
    this.transport.accept(socket, (result) => {
      if (!result.ok) return this.node.handshakeFailed(remote, result.error);
      const info = { ...connectionInfo('in', remote, result.value), ...mark };
      this.addConnection(result.value.socket).open(info);
    });
  }

  private addConnection(socket: Socket): TcpConnection {
    this.lastConnectionId += 1;
    const id = this.lastConnectionId;
    const connection = new TcpConnection(id, socket, this.node, this.reader, () => {
      this.connections.delete(id);
      this.lingering.delete(connection);
    });
    this.connections.set(id, connection);
    return connection;
  }

  private flushSoon(): void {
    const { eventLoop } = this.options;
    this.isFlushDue = true;
    // `setImmediate` runs once after all events of a poll, unlike a microtask. Messages that thirty
    // neighbors sent at the same time are therefore forwarded in one write.
    if (!this.isImmediateSet) {
      this.isImmediateSet = true;
      realTime.setImmediate(this.endAfterPoll);
      eventLoop?.turned();
    }
    if (this.isCatchingUp()) afterPromises(this.endEarly);
  }

  private readonly endAfterPoll = (): void => {
    this.isImmediateSet = false;
    if (this.isFlushDue) this.endTurn();
  };

  private readonly endEarly = (): void => {
    if (this.isFlushDue && this.isCatchingUp()) this.endTurn();
  };

  /** Lets the node finish the work of this turn, and writes what it has sent. */
  endTurn(): void {
    const { isBatchEndRequested } = this;
    this.isBatchEndRequested = false;
    if (isBatchEndRequested && !this.isHalted) this.node.batchEnded();
    this.isFlushDue = false;
    this.flush();
    // The node may have requested another one.
    if (this.isBatchEndRequested && !this.isFlushDue) this.flushSoon();
  }

  private flush(): void {
    const flushing = this.unflushed;
    this.unflushed = [];
    for (let at = 0; at < flushing.length; at += 1) {
      const connection = flushing[at] as TcpConnection;
      connection.flush();
      if (connection.isFull) connection.notifyDrained();
    }
  }
}

function connectionInfo(
  direction: ConnectionInfo['direction'],
  remote: Address,
  { fingerprint }: ReadySocket,
): ConnectionInfo {
  return { direction, remote, ...(fingerprint === undefined ? {} : { fingerprint }) };
}

/**
 * Whether a socket is connected to itself. If nothing listens on the dialed port, the system may
 * choose the same port as the local one, and TCP connects both ends (simultaneous open): a dead
 * neighbor would appear to be alive.
 */
function isConnectedToItself(socket: Socket): boolean {
  const local = { ip: socket.localAddress ?? '', port: socket.localPort ?? 0 };
  const remote = { ip: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 };
  return sameAddress(local, remote);
}
