/**
 * The network between the simulated processes: listeners, dials, datagrams and cuts.
 *
 * A dial is a TCP handshake: a SYN travels to the listener and the answer back, which connects the
 * dialer; its first segment then opens the listener's side. During a cut, dials are lost, and data
 * of open connections waits until the cut is healed.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { Random } from '@hearsay/common/random';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Lane } from './bottleneck.js';
import { type Cut, Cuts } from './cuts.js';
import { DeliveryQueue } from './delivery-queue.js';
import { LinkModel, type NetworkOptions } from './link-model.js';
import {
  type DelayTap,
  SimulatedSocket,
  type SocketOwner,
  type StreamTap,
} from './simulated-socket.js';
import { shakeHands } from './simulated-trust.js';
import { VirtualClock } from './virtual-clock.js';
import { WriteCoalescer } from './write-coalescer.js';

/** A simulated process or a raw server. */
export interface Addressable {
  readonly address: Address;
}

/** Sees each datagram when it is sent. */
export type DatagramTap = (from: NodeId, to: NodeId, bytes: Uint8Array) => void;

/**
 * Delays up to this many milliseconds are not late. A probe of a seed takes four one-way delays
 * (handshake and question), and its deadline is 700 ms.
 */
export const lateFromMs = 100;

// The ephemeral ports that IANA recommends.
const ephemeralPortMin = 49_152;
const ephemeralPortMax = 65_535;

export class SimulatedNetwork {
  readonly clock = new VirtualClock();
  readonly linkModel: LinkModel;
  readonly cuts = new Cuts();
  readonly deliveryQueue = new DeliveryQueue(this.clock);
  /** A firewall drops dials to these addresses, but the nodes there can dial others. */
  readonly firewalled = new Set<NodeId>();
  /** Forwarded ports and load balancers. Each chooses the listener for a dial to its address. */
  readonly forwards = new Map<NodeId, (from: NodeId) => NodeId>();
  readonly narrowLinks = new Set<{ node: { readonly id: NodeId }; up: Lane; down: Lane }>();
  /** The records of the name server. They may be changed while the network runs. */
  readonly hostNames = new Map<string, readonly string[]>();
  /** Answers a lookup. The default reads `hostNames`. */
  ipsOf = (host: string): readonly string[] | undefined => this.hostNames.get(host);
  /** How long a dial may take, and how late a refusal is reported. Windows has other values. */
  dialLimits: { dialMs: number; refusalMs: number } = { dialMs: LIMITS.dialMs, refusalMs: 0 };
  streamTap: StreamTap | undefined;
  delayTap: DelayTap | undefined;
  private datagramTap: DatagramTap | undefined;
  private readonly listeners = new Map<NodeId, SocketOwner>();
  /** Addresses of machines without power: they do not even refuse a connection. */
  private readonly poweredOff = new Set<NodeId>();
  /** What was written in this millisecond, if writes are coalesced. */
  readonly coalescer = new WriteCoalescer<SimulatedSocket>();
  private socketsMade = 0;
  private nextPort = ephemeralPortMin;

  /** @param options how the network behaves; they may be changed while it runs. */
  constructor(
    readonly options: NetworkOptions,
    random: Random,
  ) {
    this.linkModel = new LinkModel(options, random);
  }

  /** Passes all sent bytes to a listener, with the socket that sends them. */
  tapStreams(tap: StreamTap): void {
    this.streamTap = tap;
  }

  /** Passes all sent datagrams to a listener. */
  tapDatagrams(tap: DatagramTap): void {
    this.datagramTap = tap;
  }

  resolve(host: string): Result<readonly string[], string> {
    const ips = this.ipsOf(host) ?? [];
    return ips.length > 0 ? success(ips) : failure('ENOTFOUND');
  }

  /** Whether a process listens at this address. */
  isTaken(address: Address): boolean {
    return this.listeners.has(formatAddress(address));
  }

  /** Throws if the address is in use. */
  startListening(owner: SocketOwner): void {
    if (this.listeners.has(owner.id)) throw new Error(`${owner.id} is taken`);
    this.poweredOff.delete(owner.id);
    this.listeners.set(owner.id, owner);
  }

  stopListening(owner: SocketOwner): void {
    if (this.isListening(owner)) this.listeners.delete(owner.id);
  }

  isListening(owner: SocketOwner): boolean {
    return this.listeners.get(owner.id) === owner;
  }

  /** The machine answers nothing until a process listens there again. */
  powerOff({ id }: SocketOwner): void {
    this.poweredOff.add(id);
  }

  isPoweredOff({ id }: SocketOwner): boolean {
    return this.poweredOff.has(id);
  }

  /** The IP with the next ephemeral port. */
  ephemeralAddress(ip: string): Address {
    const port = this.nextPort;
    this.nextPort = port === ephemeralPortMax ? ephemeralPortMin : port + 1;
    return { ip, port };
  }

  /** Starts a connection; the owner gets `opened` or `dialFailed` in a later event. */
  dial(owner: SocketOwner, local: Address, to: Address): SimulatedSocket {
    const socket = this.createSocket(owner, 'out', local, to);
    owner.sockets.set(socket.id, socket);
    this.clock.at(this.handshakeMs(socket), () => this.receiveSyn(socket));
    this.clock.after(this.dialLimits.dialMs, () => socket.fail('timed-out'));
    return socket;
  }

  /**
   * Sends a datagram to the process that listens there on arrival, if any. `from` may be forged.
   */
  sendDatagram(from: Address, to: Address, bytes: Uint8Array): void {
    const [fromId, toId] = [formatAddress(from), formatAddress(to)];
    this.datagramTap?.(fromId, toId, bytes);
    if (this.cuts.blocks(fromId, toId)) return;
    const sent = new Uint8Array(bytes);
    for (const arrivalMs of this.linkModel.datagramArrivalsMs(this.clock.nowMs)) {
      this.clock.at(arrivalMs, () => {
        const listener = this.listeners.get(toId);
        listener?.inbox.receive(() => listener.datagramReceived(from, sent));
      });
    }
  }

  /**
   * Disconnects two groups: dials between them fail as `timed-out`, and connections stall and
   * deliver what was sent after the cut is healed. What is already in flight still arrives.
   *
   * @param isOneWay whether only traffic from the first group is blocked.
   */
  cut(from: Iterable<Addressable>, to: Iterable<Addressable>, isOneWay = false): Cut {
    const cut = { from: idsOf(from), to: idsOf(to), isOneWay };
    this.cuts.add(cut);
    return cut;
  }

  /** Ends one cut, or all cuts. */
  heal(cut?: Cut): void {
    this.cuts.heal(cut);
  }

  /** Lets all connections of a node share a bandwidth. @returns a function that ends this. */
  narrow(node: { readonly id: NodeId }, bytesPerSecond: number): () => void {
    const lane = { bytesPerSecond, freeAtMs: 0 };
    const link = { node, up: lane, down: { ...lane } };
    this.narrowLinks.add(link);
    return () => this.narrowLinks.delete(link);
  }

  /** The narrowest link on the way, if there is one. */
  laneBetween(from: NodeId, to: NodeId): Lane | undefined {
    return [...this.narrowLinks]
      .flatMap(({ node, up, down }) => (node.id === from ? up : node.id === to ? down : []))
      .sort((a, b) => a.bytesPerSecond - b.bytesPerSecond)[0];
  }

  /** Whether no cut blocks this direction. */
  canSend(from: Addressable, to: Addressable): boolean {
    return !this.cuts.blocks(formatAddress(from.address), formatAddress(to.address));
  }

  /** Whether no cut separates two nodes, in either direction. */
  isReachable(one: Addressable, other: Addressable): boolean {
    return this.canSend(one, other) && this.canSend(other, one);
  }

  /** Sends the bytes at the end of this millisecond, together with the socket's other writes. */
  coalesce(socket: SimulatedSocket, bytes: Uint8Array): void {
    const isFirst = this.coalescer.add(socket, bytes);
    if (isFirst) this.clock.after(0, () => this.coalescer.flush((sender) => sender.flush()));
  }

  private receiveSyn(dialer: SimulatedSocket): void {
    if (!dialer.isOpening) return;
    const to = formatAddress(dialer.remote);
    const from = dialer.owner.id;
    // A lost SYN or answer leaves no connection on either side.
    if (this.poweredOff.has(to) || this.cuts.blocks(from, to) || this.cuts.blocks(to, from)) return;
    if (this.firewalled.has(to)) return;
    const listener = this.listeners.get(this.forwards.get(to)?.(from) ?? to);
    const { refusalMs } = this.dialLimits;
    if (listener === undefined)
      return this.clock.at(this.handshakeMs(dialer) + refusalMs, () => dialer.fail('refused'));
    if (listener.trust === undefined && dialer.owner.trust === undefined)
      return this.accept(dialer, listener);
    // The process decides about admission, so a dial to a suspended one times out.
    listener.inbox.receive(() => {
      if (!dialer.isOpening) return;
      const refusal = shakeHands(dialer.owner, listener);
      if (refusal === undefined) return this.accept(dialer, listener);
      listener.handshakeFailed?.(dialer.local, refusal.listener);
      this.clock.at(this.handshakeMs(dialer), () => dialer.fail(refusal.dialer));
    });
  }

  private accept(dialer: SimulatedSocket, listener: SocketOwner): void {
    dialer.pair(this.createSocket(listener, 'in', dialer.remote, dialer.local));
    this.clock.at(this.handshakeMs(dialer), () => dialer.establish());
  }

  /** Whether this arrival is late enough to be reported. */
  isLate(arrivalMs: number): boolean {
    return arrivalMs > this.clock.nowMs + lateFromMs;
  }

  private handshakeMs({ owner, remote }: SimulatedSocket): number {
    const arrivalMs = this.linkModel.handshakeMs(this.clock.nowMs);
    if (this.isLate(arrivalMs)) this.delayTap?.(owner.id, formatAddress(remote), arrivalMs);
    return arrivalMs;
  }

  private createSocket(
    owner: SocketOwner,
    direction: 'in' | 'out',
    local: Address,
    remote: Address,
  ): SimulatedSocket {
    this.socketsMade += 1;
    return new SimulatedSocket(this, this.socketsMade, owner, direction, local, remote);
  }
}

function idsOf(nodes: Iterable<Addressable>): Set<NodeId> {
  return new Set(Array.from(nodes, (node) => formatAddress(node.address)));
}
