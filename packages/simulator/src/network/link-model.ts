/**
 * Delay, loss, duplication and bandwidth of packets.
 *
 * TCP hides all of these but the delay: it retransmits lost packets, restores the order and drops
 * duplicates. So for streams, loss and reordering are delays, and a duplicate only uses bandwidth.
 */
import type { Random } from '@hearsay/common/random';
import { type Distribution, sample } from '../distribution.js';

/** How a network behaves. All values may be changed while it runs. */
export interface NetworkOptions {
  /** One-way delay of a packet in milliseconds. */
  latencyMs: Distribution;
  /** Share of lost packets, 0 to 1. */
  loss: number;
  /** Share of duplicated packets. */
  duplication: number;
  /** Share of packets that are delayed, so that others overtake them. */
  reordering: number;
  /** That additional delay in milliseconds. */
  lateMs: Distribution;
  /** Bandwidth of one direction of a connection. */
  bytesPerSecond: number;
  /** Unread bytes per direction of a connection, above which `send` returns false. */
  bufferBytesMax: number;
  /** Streams are delivered in chunks of at most this many bytes. */
  chunkBytes: number;
  /**
   * Whether all writes to a connection within a millisecond are sent as one, as the socket runtime
   * does it for each turn of the event loop.
   */
  coalescesWrites: boolean;
}

/**
 * Milliseconds until a retransmission, doubled each time: at least 200 ms on Linux, and a second
 * for the first packet of a connection (RFC 6298).
 */
const retransmitMs = 200;
const handshakeRetransmitMs = 1_000;
/** After this many retransmissions the packet arrives, whatever the loss. */
const retransmitsMax = 15;
/** Bytes of the IP and TCP headers. */
const headerBytes = 40;

/** One direction of a connection, with the time at which it can send the next packet. */
export interface SendDirection {
  freeAtMs: number;
}

export class LinkModel {
  constructor(
    readonly options: NetworkOptions,
    private readonly random: Random,
  ) {}

  /** When a packet of an open connection arrives, in whole milliseconds. */
  arrivalMs(nowMs: number, bytes: number, direction: SendDirection): number {
    const { latencyMs, loss, reordering, bytesPerSecond } = this.options;
    let atMs = nowMs + sample(latencyMs, this.random);
    if (loss > 0) atMs += this.retransmissionDelayMs(retransmitMs);
    if (reordering > 0 && this.happens(reordering))
      atMs += sample(this.options.lateMs, this.random);
    if (bytesPerSecond < Number.POSITIVE_INFINITY)
      atMs += this.queueingDelayMs(nowMs, bytes, direction);
    return Math.round(atMs);
  }

  /** When the copies of a datagram arrive, in whole milliseconds; empty if it is lost. */
  datagramArrivalsMs(nowMs: number): readonly number[] {
    const { latencyMs, loss, duplication, reordering, lateMs } = this.options;
    const copies = duplication > 0 && this.happens(duplication) ? 2 : 1;
    const arrivals: number[] = [];
    for (let copy = 0; copy < copies; copy += 1) {
      if (loss > 0 && this.happens(loss)) continue;
      const isLate = reordering > 0 && this.happens(reordering);
      const travelMs = sample(latencyMs, this.random) + (isLate ? sample(lateMs, this.random) : 0);
      arrivals.push(Math.round(nowMs + travelMs));
    }
    return arrivals;
  }

  /** When a packet of a TCP handshake arrives. */
  handshakeMs(nowMs: number): number {
    const { latencyMs, loss } = this.options;
    const arrivalMs = nowMs + sample(latencyMs, this.random);
    return Math.round(
      arrivalMs + (loss > 0 ? this.retransmissionDelayMs(handshakeRetransmitMs) : 0),
    );
  }

  /** Milliseconds until a retransmission succeeds. */
  private retransmissionDelayMs(firstMs: number): number {
    const { loss } = this.options;
    let ms = 0;
    for (let attempt = 0; attempt < retransmitsMax && this.happens(loss); attempt += 1) {
      ms += firstMs * 2 ** attempt;
    }
    return ms;
  }

  /** Milliseconds that a packet waits for those before it, and for its own transmission. */
  private queueingDelayMs(nowMs: number, bytes: number, direction: SendDirection): number {
    const copies = this.options.duplication > 0 && this.happens(this.options.duplication) ? 2 : 1;
    const ms = (1_000 * copies * (bytes + headerBytes)) / this.options.bytesPerSecond;
    direction.freeAtMs = Math.max(direction.freeAtMs, nowMs) + ms;
    return direction.freeAtMs - nowMs;
  }

  private happens(share: number): boolean {
    return this.random.fraction() < share;
  }
}
