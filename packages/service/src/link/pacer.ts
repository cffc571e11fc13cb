/**
 * Sends data only as fast as the link carries it. TCP would fill the buffers on the way, and all
 * probes, handshakes and requests of this machine would wait for many seconds behind that data.
 *
 * The neighbor confirms each `piece` frame as soon as it has read it. The pacer measures that time,
 * and limits the bytes in flight so that they wait for about `linkDelayMs`. It cuts a frame that is
 * too large for the limit into pieces. On a fast link the limit soon exceeds all frames, which then
 * travel whole, and an empty piece between them measures the time. `PathDelay` says which part of
 * that time no limit can shorten.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Connection } from '@hearsay/common/node/connections';
import type { FrameBytes } from '@hearsay/common/node/send-queue';
import type { HostContext } from '@hearsay/common/node/service';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { invariant } from '../invariant.js';
import { encodeStreamMessage, type Read } from '../wire/stream-message.js';
import { PathDelay } from './path-delay.js';

/** A piece that the neighbor has yet to confirm. */
interface Flight {
  /** This includes the whole frames since the previous piece. */
  readonly bytes: number;
  readonly bytesInFlight: number;
  readonly isCut: boolean;
  readonly sentMs: number;
  /** When the previous piece was sent. */
  readonly sinceMs: number;
}

/** With its headers, a piece of this size fits into one packet. */
const packetBytes = 1_300;
const firstLimitBytes = 3 * packetBytes;
const limitBytesMin = 400;
/** An unused limit expires, but so late that measuring it again costs little. */
const expiry = { ms: 2_000, roundTrips: 200 };

const emptyPiece = encodeStreamMessage({ type: 'piece' });

export class Pacer {
  sentPieces = 0;
  /** This is the sum of `wholeBytes` and the bytes of all flights. */
  private bytesInFlight = 0;
  /** This never falls below `limitBytesMin`. */
  limitBytes = firstLimitBytes;
  /** The frame that has yet to be sent. The link adds no other one until it is gone. */
  waiting: FrameBytes | undefined;
  private waitingBytes = 0;
  /** Whether `flush` is due when the neighbor confirms a piece, or the connection has room. */
  hasWork = false;
  private usedMs = 0;
  private pieceMs = Number.NEGATIVE_INFINITY;
  private readonly path: PathDelay;
  /** The longest trip of the data that was in flight when the current pause began. */
  private slowestMs = 0;
  private wholeBytes = 0;
  private readonly flights = new Fifo<Flight>();
  /** The place in the waiting frame at which its next piece begins. */
  private offset = binaryHeadBytes;

  /** @param roundTripMs the time on a link without a queue, as far as it is known. */
  constructor(
    private readonly context: HostContext,
    private readonly connection: Connection,
    roundTripMs: number,
  ) {
    this.path = new PathDelay(roundTripMs, context.limits.linkDelayMs);
  }

  get roundTripMs(): number {
    return this.path.shortestMs;
  }

  get usualRoundTripMs(): number {
    return this.path.usualMs;
  }

  get isIdle(): boolean {
    return this.waiting === undefined;
  }

  get readPieces(): number {
    return this.sentPieces - this.flights.length;
  }

  add(frame: FrameBytes, bytes: number): void {
    if (this.limitBytes > firstLimitBytes) {
      const unusedMs = this.context.runtime.monotonicMs() - this.usedMs;
      if (unusedMs > expiry.ms + expiry.roundTrips * this.path.usualMs)
        this.limitBytes = firstLimitBytes;
    }
    this.waiting = frame;
    this.waitingBytes = bytes;
    this.flush();
  }

  /** This peer ends, so only the system's buffers can still deliver what waits. */
  release(): void {
    this.limitBytes = Infinity;
    this.usedMs = Infinity;
    this.flush();
  }

  flush(): void {
    const { limitBytes, connection } = this;
    this.hasWork = true;
    if (this.path.isPaused && limitBytes < Infinity) {
      if (this.flights.length === 0) this.sendPiece();
      return;
    }
    const pieceBytes = Math.floor(Math.max(limitBytes / 2, Math.min(limitBytes, packetBytes)));
    while (this.wholeBytes < pieceBytes || this.sendPiece()) {
      const { waiting, waitingBytes } = this;
      this.hasWork = waiting !== undefined;
      if (waiting === undefined || this.bytesInFlight >= limitBytes) return;
      if (this.offset === binaryHeadBytes && waitingBytes <= pieceBytes) {
        if (!this.context.connections.sendBytes(connection, waiting, true)) return;
        this.wholeBytes += waitingBytes;
        this.bytesInFlight += waitingBytes;
      } else {
        const end = this.offset + pieceBytes;
        const more = end < waitingBytes || undefined;
        if (!this.sendPiece(sliceOf(waiting, this.offset, end), more)) return;
        this.offset = more ? end : binaryHeadBytes;
      }
      if (this.offset === binaryHeadBytes) this.waiting = undefined;
    }
  }

  /** The confirmation of a piece shows that all earlier lines and frames have arrived too. */
  sendPiece(part?: Uint8Array, more?: true): boolean {
    const piece = part ? encodeStreamMessage({ type: 'piece', more }, part) : emptyPiece;
    if (!this.context.connections.sendBytes(this.connection, piece, true)) return false;
    const partBytes = part?.length ?? 0;
    this.bytesInFlight += partBytes;
    const sentMs = this.context.runtime.monotonicMs();
    const bytes = this.wholeBytes + partBytes;
    this.flights.push({
      bytes,
      bytesInFlight: this.bytesInFlight,
      isCut: partBytes > 0,
      sentMs,
      sinceMs: this.pieceMs,
    });
    this.pieceMs = sentMs;
    this.wholeBytes = 0;
    this.sentPieces += 1;
    return true;
  }

  /** Whether the neighbor has read a piece that was sent since then. The first call sends one. */
  probe(sinceMs: number): boolean {
    if (this.pieceMs < sinceMs) this.sendPiece();
    return (this.flights.at(0)?.sinceMs ?? this.pieceMs) >= sinceMs;
  }

  confirmed({ pieces }: Read): void {
    this.hasWork = true;
    while (this.readPieces < Math.min(pieces, this.sentPieces)) {
      const flight = this.flights.shift() as Flight;
      if (flight.bytes > 0 || this.path.isPaused) this.adjust(flight);
      this.bytesInFlight -= flight.bytes;
    }
  }

  checkInvariants(): void {
    let bytes = this.wholeBytes;
    for (let at = 0; at < this.flights.length; at += 1) bytes += this.flights.at(at)?.bytes ?? 0;
    invariant(bytes === this.bytesInFlight, 'the bytes in flight are the unconfirmed ones');
    invariant(this.limitBytes >= limitBytesMin, 'the limit of a pacer lets data pass');
  }

  private adjust(flight: Flight): void {
    const { path } = this;
    const nowMs = this.context.runtime.monotonicMs();
    const tookMs = Math.max(1, nowMs - flight.sentMs);
    path.recordTrip(nowMs - flight.sentMs);
    if (flight.bytesInFlight >= this.limitBytes / 4) this.usedMs = nowMs;
    if (flight.bytesInFlight === 0) {
      path.recordProbe(flight.sentMs, nowMs);
      if (!path.isPaused) this.shrink(this.slowestMs);
    } else if (path.isPaused) this.slowestMs = Math.max(this.slowestMs, tookMs);
    else if (tookMs > path.allowedMs) this.slowDown(tookMs, nowMs);
    else this.grow(flight, tookMs, nowMs);
  }

  private slowDown(tookMs: number, nowMs: number): void {
    this.context.health.recordCongestion();
    // Light traffic must not wait for a pause, so it keeps a limit that lets it pass.
    if (this.isIdle) this.shrink(tookMs, firstLimitBytes);
    else if (this.path.isPauseDue(nowMs, this.limitBytes / packetBytes)) {
      this.slowestMs = tookMs;
      this.path.beginPause();
    } else this.shrink(tookMs);
  }

  /** The cause may have been a lost packet, so only a very long trip more than halves the limit. */
  private shrink(tookMs: number, bytesMin = limitBytesMin): void {
    const headroom = this.path.allowedMs / tookMs;
    const share = Math.max(headroom, Math.min(0.5, 2 * headroom));
    this.limitBytes = Math.min(this.limitBytes, Math.max(bytesMin, this.limitBytes * share));
  }

  private grow(flight: Flight, tookMs: number, nowMs: number): void {
    const { limits } = this.context;
    const { limitBytes, path } = this;
    if (flight.isCut || !this.isIdle) {
      const headroom = path.allowedMs / tookMs;
      // Other senders may have paused, and will want their share of a narrow link back.
      const factor = path.isNarrow(nowMs) ? Math.sqrt(headroom) : headroom;
      const fittingBytes = flight.bytesInFlight * factor + limitBytesMin / 2;
      this.limitBytes = Math.max(limitBytes, Math.min(fittingBytes, limitBytes + 2 * flight.bytes));
    } else {
      // The link has carried this rate without a queue. A higher limit needs fewer pieces.
      const carriedBytes =
        (flight.bytes * limits.linkDelayMs) / Math.max(1, nowMs - flight.sinceMs);
      const bytesMax = Math.min(limitBytes + 2 * flight.bytes, limits.streamWindowBytes);
      this.limitBytes = Math.max(limitBytes, Math.min(carriedBytes / 2, bytesMax));
    }
  }
}

function sliceOf(frame: FrameBytes, from: number, to: number): Uint8Array {
  if (ArrayBuffer.isView(frame)) return frame.subarray(from, to);
  let at = 0;
  const parts = frame.map((part) => {
    const start = at;
    at += part.length;
    return part.subarray(Math.max(0, from - start), Math.max(0, to - start));
  });
  return Buffer.concat(parts);
}
