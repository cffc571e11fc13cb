/**
 * Raw connections for tests of single nodes. They know no protocol: they send what a test gives
 * them, at the present virtual time, and keep all that they receive.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { ConnectionId } from '@hearsay/common/node/runtime';
import type { DialFailure } from '@hearsay/common/reasons';
import { ProcessInbox } from './process-inbox.js';
import type { SimulatedNetwork } from './simulated-network.js';
import type { SimulatedSocket, SocketOwner } from './simulated-socket.js';

/** Reactions of a raw client or server. */
export interface RawClientOptions {
  /** The fingerprint that the other side sees; without it the connection is not encrypted. */
  readonly fingerprint?: Fingerprint | undefined;
  onAccept?: (client: RawClient) => void;
  /** Called for each chunk; `text` is this chunk alone. */
  onData?: (client: RawClient, text: string) => void;
  /** Called on a server only. */
  onDatagram?: (from: Address, bytes: Uint8Array) => void;
  /** The other side has ended its stream. */
  onEnd?: (client: RawClient) => void;
}

/** One end of a connection, controlled by a test. */
export class RawClient {
  readonly remote: Address;
  /** Whether the other side has ended its stream (half-close). */
  ended = false;
  /** Whether the connection was reset. */
  closed = false;
  /** Why the connection never opened. */
  failed: DialFailure | undefined;

  private readonly receivedSoFar = new ReceivedBytes();
  private readonly untilOpen: (() => void)[] = [];
  private opened = false;
  private hasSentEnd = false;

  /** Created by {@link RawSocketOwner}. */
  constructor(
    private readonly socket: SimulatedSocket,
    private readonly inbox: ProcessInbox,
  ) {
    this.remote = socket.remote;
  }

  get address(): Address {
    return this.socket.local;
  }

  /** Whether the connection is open in at least one direction. */
  get open(): boolean {
    return this.opened && !this.closed && !(this.hasSentEnd && this.ended);
  }

  get receivedBytes(): Buffer {
    return this.receivedSoFar.all;
  }

  /** All received bytes as UTF-8 text. */
  get received(): string {
    return this.receivedBytes.toString();
  }

  /** Sends now, or as soon as the connection opens. Returns false if the buffers are full. */
  send(data: string | Uint8Array): boolean {
    const bytes = typeof data === 'string' ? Buffer.from(data) : data;
    let hasRoom = true;
    this.whenOpen(() => {
      hasRoom = this.socket.send(bytes);
    });
    return hasRoom;
  }

  /** Half-close: sends no more and goes on receiving. */
  end(): void {
    this.whenOpen(() => {
      this.hasSentEnd = true;
      this.socket.end();
    });
  }

  /** Resets the connection. */
  reset(): void {
    this.closed = true;
    this.socket.reset();
  }

  /**
   * Stops reading until `resume`, so that the buffers fill. On an accepted connection this pauses
   * the whole server.
   */
  pause(): void {
    this.inbox.suspend();
  }

  /** Reads again, first what has waited. */
  resume(): void {
    this.inbox.resume();
  }

  /** Called by the owner when the connection opens. */
  markOpen(): void {
    this.opened = true;
    for (const action of this.untilOpen.splice(0)) action();
  }

  /** Called by the owner when bytes arrive. */
  append(chunk: Uint8Array): void {
    this.receivedSoFar.add(chunk);
  }

  private whenOpen(action: () => void): void {
    if (this.opened) action();
    else this.untilOpen.push(action);
  }
}

/** The network's side of one raw client, or of all clients that a raw server has accepted. */
class RawSocketOwner implements SocketOwner {
  readonly id: NodeId;
  readonly queueIndex: number;
  readonly sockets = new Map<ConnectionId, SimulatedSocket>();
  readonly inbox: ProcessInbox;
  private readonly clients = new Map<ConnectionId, RawClient>();

  constructor(
    network: SimulatedNetwork,
    readonly address: Address,
    private readonly options: RawClientOptions,
    readonly accepted: RawClient[] = [],
  ) {
    this.id = formatAddress(address);
    this.queueIndex = network.deliveryQueue.register();
    this.inbox = new ProcessInbox(network.clock);
  }

  get fingerprint(): Fingerprint | undefined {
    return this.options.fingerprint;
  }

  clientFor(socket: SimulatedSocket): RawClient {
    const known = this.clients.get(socket.id);
    if (known !== undefined) return known;
    const made = new RawClient(socket, this.inbox);
    this.clients.set(socket.id, made);
    return made;
  }

  opened(socket: SimulatedSocket): void {
    const client = this.clientFor(socket);
    client.markOpen();
    if (socket.direction === 'out') return;
    this.accepted.push(client);
    this.options.onAccept?.(client);
  }

  bytesReceived(socket: SimulatedSocket, chunk: Uint8Array): void {
    const client = this.clientFor(socket);
    client.append(chunk);
    this.options.onData?.(client, Buffer.from(chunk).toString());
  }

  ended(socket: SimulatedSocket): void {
    const client = this.clientFor(socket);
    client.ended = true;
    this.options.onEnd?.(client);
  }

  closed(socket: SimulatedSocket): void {
    this.clientFor(socket).closed = true;
  }

  dialFailed(socket: SimulatedSocket, reason: DialFailure): void {
    this.clientFor(socket).failed = reason;
  }

  drained(): void {}

  datagramReceived(from: Address, bytes: Uint8Array): void {
    this.options.onDatagram?.(from, bytes);
  }
}

/** Connects a raw client at the present time. */
export function dialRawClient(
  network: SimulatedNetwork,
  fromIp: string,
  to: Address,
  options: RawClientOptions,
): RawClient {
  const local = network.ephemeralAddress(fromIp);
  const owner = new RawSocketOwner(network, local, options);
  return owner.clientFor(network.dial(owner, local, to));
}

/** A raw server. */
export class RawServer {
  /** Its clients in the order of their connection. */
  readonly accepted: RawClient[] = [];
  private readonly owner: RawSocketOwner;

  constructor(
    private readonly network: SimulatedNetwork,
    readonly address: Address,
    options: RawClientOptions,
  ) {
    this.owner = new RawSocketOwner(network, address, options, this.accepted);
    network.startListening(this.owner);
  }

  /** Sends a datagram from the server's address. */
  sendDatagram(to: Address, data: string | Uint8Array): void {
    this.network.sendDatagram(this.address, to, Buffer.from(data));
  }

  /** Stops listening; open connections remain. */
  close(): void {
    this.network.stopListening(this.owner);
  }

  /** Suspends the server like a stopped process: connections still open, and bytes wait. */
  pause(): void {
    this.owner.inbox.suspend();
  }

  /** Resumes, first with what has waited. */
  resume(): void {
    this.owner.inbox.resume();
  }
}

/** All bytes received over a connection, in one growing buffer that tests can look at often. */
export class ReceivedBytes {
  private buffer = Buffer.alloc(0);
  private count = 0;

  /** A view of the buffer, not a copy. */
  get all(): Buffer {
    return this.buffer.subarray(0, this.count);
  }

  /** Copies a chunk, so that the caller may reuse it. */
  add(chunk: Uint8Array): void {
    const neededCount = this.count + chunk.length;
    if (neededCount > this.buffer.length) {
      const larger = Buffer.alloc(2 * neededCount);
      this.all.copy(larger);
      this.buffer = larger;
    }
    this.buffer.set(chunk, this.count);
    this.count = neededCount;
  }
}
