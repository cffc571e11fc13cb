/**
 * Sends data only as fast as the link carries it. TCP would fill the buffers on the way, and all
 * probes, handshakes and requests of this machine would wait for many seconds behind that data.
 *
 * The neighbor confirms each `piece` frame as soon as it has read it. The pacer measures that time,
 * and limits the bytes in flight so that they wait for about `linkDelayMs`. It cuts a frame that is
 * too large for the limit into pieces. On a fast link the limit soon exceeds all frames, which then
 * travel whole, and an empty piece between them measures the time.
 */

import { Fifo } from '@hearsay/common/fifo';
import { type FrameBytes, lengthOf } from '@hearsay/common/node/send-queue';
import type { HostContext } from '@hearsay/common/node/service';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { encodeStreamMessage, type Read } from '../wire/stream-message.js';
import type { Uplink } from './uplink.js';

/** A piece that the neighbor has yet to confirm. */
interface Flight {
  /** This includes the whole frames since the previous piece. */
  readonly bytes: number;
  readonly bytesInFlight: number;
  readonly isCut: boolean;
  readonly sentMs: number;
  /** When the previous piece was sent. */
  readonly sinceMs: number;
  readonly blockedMs: number;
}

/** With its headers, a piece of this size fits into one packet. */
const packetBytes = 1_300;
const firstLimitBytes = 3 * packetBytes;
const limitBytesMin = 400;
/** This is 64 kbit/s. */
const narrowestBytesPerMs = 8;
/** An unused limit expires, but so late that measuring it again costs little. */
const expiry = { ms: 2_000, roundTrips: 200 };

export class Pacer {
  bytesInFlight = 0;
  sentPieces = 0;
  private limitBytes = firstLimitBytes;
  private usedMs = 0;
  private pieceMs = Number.NEGATIVE_INFINITY;
  /** The time by which the path seems to have become longer than its shortest round trip. */
  private addedMs = 0;
  private wholeBytes = 0;
  private neighborBlockedMs = 0;
  private readonly flights = new Fifo<Flight>();
  private readonly frames = new Fifo<FrameBytes>();
  /** The place in the first frame at which its next piece begins. */
  private offset = binaryHeadBytes;

  /** @param roundTripMs the time on a link without a queue, as far as it is known. */
  constructor(
    private readonly context: HostContext,
    private readonly uplink: Uplink,
    private readonly write: (bytes: FrameBytes) => boolean,
    public roundTripMs: number,
  ) {}

  get isIdle(): boolean {
    return this.frames.length === 0;
  }

  get readPieces(): number {
    return this.sentPieces - this.flights.length;
  }

  sendsWhole(frameBytes: number): boolean {
    return frameBytes <= this.limitBytes / 2;
  }

  add(frame: FrameBytes): void {
    const unusedMs = this.context.runtime.monotonicMs() - this.usedMs;
    if (unusedMs > expiry.ms + expiry.roundTrips * this.roundTripMs)
      this.limitBytes = Math.min(this.limitBytes, firstLimitBytes);
    this.frames.push(frame);
    this.flush();
  }

  /** This peer ends, so only the system's buffers can still deliver what waits. */
  release(): void {
    this.limitBytes = Infinity;
    this.usedMs = Infinity;
    this.flush();
  }

  flush(): void {
    const { limitBytes } = this;
    const pieceBytes = Math.floor(Math.max(limitBytes / 2, Math.min(limitBytes, packetBytes)));
    while (this.wholeBytes < pieceBytes || this.sendPiece()) {
      const frame = this.frames.at(0);
      if (frame === undefined || this.bytesInFlight >= limitBytes) return;
      const length = lengthOf(frame);
      if (this.offset === binaryHeadBytes && length <= pieceBytes) {
        if (!this.write(frame)) return;
        this.wholeBytes += length;
        this.bytesInFlight += length;
      } else {
        const end = this.offset + pieceBytes;
        const more = end < length || undefined;
        if (!this.sendPiece(sliceOf(frame, this.offset, end), more)) return;
        this.offset = more ? end : binaryHeadBytes;
      }
      if (this.offset === binaryHeadBytes) this.frames.shift();
    }
  }

  /** The confirmation of a piece shows that all earlier lines and frames have arrived too. */
  sendPiece(part?: Uint8Array, more?: true): boolean {
    if (!this.write(encodeStreamMessage({ type: 'piece', more }, part))) return false;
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
      blockedMs: this.uplink.blockedMs(bytes > 0) + this.neighborBlockedMs,
    });
    this.pieceMs = sentMs;
    this.wholeBytes = 0;
    this.sentPieces += 1;
    return true;
  }

  confirmed({ pieces, blockedMs }: Read): void {
    this.neighborBlockedMs = blockedMs;
    while (this.readPieces < Math.min(pieces, this.sentPieces)) {
      const flight = this.flights.shift() as Flight;
      if (flight.bytes > 0) this.adjust(flight);
      this.bytesInFlight -= flight.bytes;
    }
  }

  private adjust(flight: Flight): void {
    const { runtime, limits } = this.context;
    const { limitBytes, uplink } = this;
    const nowMs = runtime.monotonicMs();
    const blockedMs = uplink.blockedMs() + this.neighborBlockedMs - flight.blockedMs;
    const tookMs = Math.max(1, nowMs - flight.sentMs - blockedMs);
    this.roundTripMs = Math.min(this.roundTripMs, nowMs - flight.sentMs);
    if (limitBytes <= packetBytes) {
      // A delay that this peer's own bytes cannot explain belongs to the path.
      const pathMs = tookMs - uplink.bytesInFlight / narrowestBytesPerMs;
      this.addedMs = Math.max(this.addedMs, pathMs - this.roundTripMs);
    }
    this.addedMs = Math.min(this.addedMs, nowMs - flight.sentMs - this.roundTripMs);
    if (flight.bytesInFlight >= limitBytes / 4) this.usedMs = nowMs;
    const headroom = (this.roundTripMs + this.addedMs + limits.linkDelayMs) / tookMs;
    if (headroom < 1) {
      this.context.health.recordCongestion();
      // If so few bytes cause a delay, the added time was only the queue of other connections.
      if (limitBytes < 2 * firstLimitBytes) this.addedMs /= 2;
      this.limitBytes = Math.max(limitBytesMin, limitBytes * Math.max(0.5, headroom));
    } else if (flight.isCut || !this.isIdle) {
      const fittingBytes = flight.bytesInFlight * headroom + limitBytesMin / 2;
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
