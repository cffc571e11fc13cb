/**
 * One end of a TCP connection, as a kernel holds it for a process. What one end sends arrives at
 * the other after the network's delay, complete and in order.
 *
 * Invariants: the owner gets `opened` first, and at most one of `dialFailed` and `closed`, last.
 * After the owner has closed the socket it gets nothing more. All that a socket sends, its close
 * included, goes through one queue, so nothing overtakes earlier bytes.
 */
import type { Address, NodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { ConnectionId } from '@hearsay/common/node/runtime';
import type { DialFailure, HandshakeFailure } from '@hearsay/common/reasons';
import { Bottleneck, type Lane } from './bottleneck.js';
import type { Cuts } from './cuts.js';
import type { DeliveryQueue, Segment, Signal } from './delivery-queue.js';
import type { LinkModel, NetworkOptions, SendDirection } from './link-model.js';
import type { ProcessInbox } from './process-inbox.js';
import type { HandshakeSide } from './simulated-trust.js';
import type { VirtualClock } from './virtual-clock.js';
import type { CoalescingSocket, WriteCoalescer } from './write-coalescer.js';

/** A simulated process, or the owner of raw clients. */
export interface SocketOwner extends HandshakeSide {
  /** Cuts apply to this address. */
  readonly id: NodeId;
  readonly address: Address;
  /** Identifies the process in the delivery queue. */
  readonly queueIndex: number;
  /** All events reach the process through this. */
  readonly inbox: ProcessInbox;
  /** Dialed and open sockets. */
  readonly sockets: Map<ConnectionId, SimulatedSocket>;
  opened(socket: SimulatedSocket): void;
  bytesReceived(socket: SimulatedSocket, chunk: Uint8Array): void;
  ended(socket: SimulatedSocket): void;
  closed(socket: SimulatedSocket): void;
  dialFailed(socket: SimulatedSocket, reason: DialFailure): void;
  handshakeFailed?(from: Address, reason: HandshakeFailure): void;
  drained(socket: SimulatedSocket): void;
  datagramReceived(from: Address, bytes: Uint8Array): void;
}

/** Sees all bytes when they are sent. */
export type StreamTap = (from: SimulatedSocket, bytes: Uint8Array) => void;
/** Sees that something between two nodes will arrive late; virtual time in ms. */
export type DelayTap = (one: NodeId, other: NodeId, arrivalMs: number) => void;

/** The parts of the network that carry a socket's segments. */
interface SocketNetwork {
  readonly options: NetworkOptions;
  readonly clock: VirtualClock;
  readonly linkModel: LinkModel;
  readonly cuts: Cuts;
  readonly deliveryQueue: DeliveryQueue;
  readonly narrowLinks: { readonly size: number };
  readonly coalescer: WriteCoalescer<SimulatedSocket>;
  readonly streamTap: StreamTap | undefined;
  readonly delayTap: DelayTap | undefined;
  coalesce(socket: SimulatedSocket, bytes: Uint8Array): void;
  laneBetween(from: NodeId, to: NodeId): Lane | undefined;
  isListening(owner: SocketOwner): boolean;
  isPoweredOff(owner: SocketOwner): boolean;
  isLate(arrivalMs: number): boolean;
}

/**
 * One end of a connection. In a large network most of the time goes into loading objects into the
 * processor's caches. So a socket rarely reads the other end, and the fields that each message
 * needs come first.
 */
export class SimulatedSocket implements SendDirection, CoalescingSocket {
  readonly id: ConnectionId;
  readonly owner: SocketOwner;
  private readonly network: SocketNetwork;
  private state: 'opening' | 'open' | 'closed' = 'opening';
  private hasSentEnd = false;
  private isReleased = false;
  private losesUnread = false;
  private bottleneck: Bottleneck | undefined;
  /** Set by a monitor of the traffic; the network does not use it. */
  monitorIndex: number | undefined;
  firstChunk = -1;
  lastChunk = -1;
  private sentBytes = 0;
  /** The sent bytes that the other process had read at the last check. */
  private acknowledgedBytes = 0;
  private readBytes = 0;
  /** Whether the sender at the other end waits for `drained`. */
  private isOtherBlocked = false;
  /** When the last segment arrives at the other end. */
  private lastArrivalMs = 0;
  private other: SimulatedSocket | undefined;
  /** See {@link SendDirection}. */
  freeAtMs = 0;
  private hasSentReset = false;
  private hasLostPower = false;
  private lingersUntilMs = 0;
  readonly direction: 'in' | 'out';
  readonly local: Address;
  readonly remote: Address;

  constructor(
    network: SocketNetwork,
    id: ConnectionId,
    holder: SocketOwner,
    direction: 'in' | 'out',
    local: Address,
    remote: Address,
  ) {
    this.network = network;
    this.id = id;
    this.owner = holder;
    this.direction = direction;
    this.local = local;
    this.remote = remote;
  }

  /** Whether the handshake is not complete. */
  get isOpening(): boolean {
    return this.state === 'opening';
  }

  /** The other end, once a listener was found. */
  get counterpart(): SimulatedSocket | undefined {
    return this.other;
  }

  /** Connects this socket with the one that was created for the listener. */
  pair(accepted: SimulatedSocket): void {
    this.other = accepted;
    accepted.other = this;
  }

  /** Completes the handshake: the dialer is connected, and the listener is notified next. */
  establish(): void {
    if (this.state !== 'opening') return;
    this.state = 'open';
    this.transmit('opened');
    this.deliver(() => this.owner.opened(this));
  }

  /** Fails the dial, unless it is already decided. */
  fail(reason: DialFailure): void {
    if (this.state !== 'opening') return;
    this.state = 'closed';
    this.deliver(() => {
      this.owner.sockets.delete(this.id);
      this.owner.dialFailed(this, reason);
    });
  }

  /**
   * Sends bytes. Returns false if more are unread than the buffers hold. On a closed connection
   * they are lost.
   */
  send(bytes: Uint8Array): boolean {
    if (this.state === 'opening')
      throw new Error(`connection ${this.id} sends before it has opened`);
    if (this.state === 'closed' || this.hasSentEnd) return true;
    const { network } = this;
    network.streamTap?.(this, bytes);
    this.sentBytes += bytes.length;
    if (network.options.coalescesWrites) network.coalesce(this, bytes);
    else this.write(bytes);
    return this.hasRoom();
  }

  /** Whether there is room to send; if not, the owner gets `drained` later. */
  private hasRoom(): boolean {
    const { bufferBytesMax } = this.network.options;
    if (this.sentBytes - this.acknowledgedBytes <= bufferBytesMax) return true;
    const other = this.other as SimulatedSocket;
    this.acknowledgedBytes = other.readBytes;
    if (this.sentBytes - this.acknowledgedBytes <= bufferBytesMax) return true;
    other.isOtherBlocked = true;
    return false;
  }

  /** Sends the writes that were coalesced. */
  flush(): void {
    const joined = this.network.coalescer.take(this);
    if (joined !== undefined) this.write(joined);
  }

  private write(bytes: Uint8Array): void {
    const { chunkBytes } = this.network.options;
    if (bytes.length <= chunkBytes) return this.transmit(bytes);
    for (let from = 0; from < bytes.length; from += chunkBytes) {
      this.transmit(bytes.subarray(from, from + chunkBytes));
    }
  }

  /** Half-close: sends nothing more, and goes on receiving. */
  end(): void {
    if (this.state !== 'open' || this.hasSentEnd) return;
    this.flush();
    this.hasSentEnd = true;
    this.transmit('ended');
  }

  /**
   * Closes the socket: what was sent still arrives, and the owner gets nothing more. Like the
   * socket runtime, it discards incoming bytes for a while, because a reset could destroy the last
   * sent bytes.
   */
  close(): void {
    this.end();
    this.release();
    this.lingersUntilMs = this.network.clock.nowMs + LIMITS.lingerMs;
  }

  /** The process is dead: the kernel ends the stream, or resets it if bytes are unread. */
  orphan(): void {
    if ((this.other?.sentBytes ?? 0) > this.readBytes) this.reset();
    else this.end();
    this.release();
  }

  /** The other process gets a reset in place of the bytes that it has not read yet. */
  abandon(): void {
    if (this.other !== undefined) this.other.losesUnread = true;
  }

  /** The machine has no power: the other end notices nothing. */
  losePower(): void {
    this.hasLostPower = true;
    this.bottleneck?.clear();
    this.network.coalescer.take(this);
    this.release();
  }

  /** Breaks the connection for both ends. */
  reset(): void {
    if (this.state === 'open') this.sendReset();
    this.release();
  }

  private release(): void {
    this.state = 'closed';
    this.isReleased = true;
    this.owner.sockets.delete(this.id);
  }

  private sendReset(): void {
    // A machine without power sends no reset.
    if (this.hasSentReset || this.network.isPoweredOff(this.owner)) return;
    this.flush();
    this.hasSentReset = true;
    this.bottleneck?.clear();
    this.transmit('reset');
  }

  private transmit(segment: Segment): void {
    if (this.network.narrowLinks.size > 0) this.bottleneck ??= this.bottleneckIfNarrow();
    const isQueued = segment !== 'room' && segment !== 'reset';
    if (this.bottleneck !== undefined && isQueued) this.bottleneck.add(segment);
    else this.passCuts(segment);
  }

  private bottleneckIfNarrow(): Bottleneck | undefined {
    const { network, owner, other } = this;
    const lane = () => network.laneBetween(owner.id, (other as SimulatedSocket).owner.id);
    return lane() && new Bottleneck(network.clock, lane, (piece) => this.passCuts(piece));
  }

  private passCuts(segment: Segment): void {
    const { cuts } = this.network;
    if (!cuts.hasAny) return this.schedule(segment);
    const other = this.other as SimulatedSocket;
    // After a power failure, only the restarted machine sends anything, which is a reset.
    const isAfterRestart = this.hasLostPower;
    cuts.whenReachable(this.owner.id, other.owner.id, () => {
      // A machine without power does not retransmit what a cut has blocked.
      if (!this.hasLostPower || isAfterRestart) this.schedule(segment);
    });
  }

  private schedule(segment: Segment): void {
    const other = this.other as SimulatedSocket;
    const { network } = this;
    const { clock, linkModel, deliveryQueue } = network;
    const bytes = typeof segment === 'string' ? 0 : segment.length;
    const arrivalMs = linkModel.arrivalMs(clock.nowMs, bytes, this);
    if (arrivalMs > this.lastArrivalMs) this.lastArrivalMs = arrivalMs;
    if (network.isLate(this.lastArrivalMs)) {
      network.delayTap?.(this.owner.id, other.owner.id, this.lastArrivalMs);
    }
    deliveryQueue.enqueue(this.lastArrivalMs, other, segment);
  }

  /** Handles a segment from the other end. */
  receive(segment: Segment): void {
    if (typeof segment === 'string') return this.receiveSignal(segment);
    if (this.state === 'closed') return this.discard(segment);
    const { inbox } = this.owner;
    if (inbox.canDeliverNow) this.read(segment);
    else inbox.receive(() => this.read(segment));
  }

  private receiveSignal(signal: Signal): void {
    if (signal === 'opened') return this.accept();
    if (signal === 'reset') this.bottleneck?.clear();
    if (this.state === 'closed') return;
    if (signal === 'ended') return this.deliver(() => this.owner.ended(this));
    if (signal === 'room') return this.deliver(() => this.owner.drained(this));
    this.markBroken();
  }

  /** The connection breaks. The other end notices it now, or only when it sends again. */
  disconnect(notifiesOther: boolean): void {
    if (this.state === 'open' && notifiesOther) this.sendReset();
    this.markBroken();
  }

  private markBroken(): void {
    if (this.state !== 'open') return;
    this.state = 'closed';
    this.deliver(() => {
      this.owner.sockets.delete(this.id);
      this.owner.closed(this);
    });
  }

  private accept(): void {
    if (!this.network.isListening(this.owner)) {
      this.state = 'closed';
      this.sendReset();
      return;
    }
    this.state = 'open';
    this.owner.sockets.set(this.id, this);
    this.deliver(() => this.owner.opened(this));
  }

  private read(chunk: Uint8Array): void {
    if (this.isReleased) {
      this.discard(chunk);
      return;
    }
    if (this.losesUnread) return this.markBroken();
    this.makeRoom(chunk.length);
    this.owner.bytesReceived(this, chunk);
  }

  /** A kernel answers bytes for a closed socket with a reset, except shortly after a close. */
  private discard(chunk: Uint8Array): void {
    if (this.network.clock.nowMs < this.lingersUntilMs) this.makeRoom(chunk.length);
    else this.sendReset();
  }

  private makeRoom(bytes: number): void {
    this.readBytes += bytes;
    if (!this.isOtherBlocked) return;
    const unreadBytes = (this.other as SimulatedSocket).sentBytes - this.readBytes;
    if (unreadBytes > this.network.options.bufferBytesMax) return;
    this.isOtherBlocked = false;
    this.transmit('room');
  }

  private deliver(delivery: () => void): void {
    this.owner.inbox.receive(() => {
      if (!this.isReleased) delivery();
    });
  }
}
