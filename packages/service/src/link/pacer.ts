/**
 * Sends data only as fast as a narrow link carries it. TCP would fill the buffers on the way, and
 * all probes, handshakes and requests of this machine would wait for many seconds behind that data.
 *
 * The neighbor confirms each `piece` frame as soon as it has read it, and `SendLimit` derives from
 * these confirmations how many bytes may be in flight. The pacer cuts a frame that is too large for
 * the limit into pieces. On a fast link the limit soon exceeds all frames, which then travel whole,
 * with an empty piece between them now and then.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Connection } from '@hearsay/common/node/connections';
import type { FrameBytes } from '@hearsay/common/node/send-queue';
import type { Timer } from '@hearsay/common/node/timers';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import { encodeStreamMessage, type Read } from '../wire/stream-message.js';
import { type Flight, limitBytesMin, packetBytes, type SendLimit } from './send-limit.js';

/** On trial, a link gets such pieces first, so that a narrow link shows itself in time. */
const trialPieces = { count: 6, bytes: packetBytes / 2 };

/** While data waits for the limit, a timer runs this often, to notice a pause of this process. */
const watchMs = 60;

const emptyPiece = encodeStreamMessage({ type: 'piece' });

export class Pacer {
  sentPieces = 0;
  /** Invariant: this is the sum of `wholeBytes` and the bytes of all flights. */
  private bytesInFlight = 0;
  /** The frame that has yet to be sent. The link adds no other one until it is gone. */
  waiting: FrameBytes | undefined;
  private waitingBytes = 0;
  /** When the data that waits for a limit on trial has waited long enough. */
  private liftMs: number | undefined;
  /** Whether `flush` is due when the neighbor confirms a piece, or the connection has room. */
  hasWork = false;
  private isReleased = false;
  private pieceMs = Number.NEGATIVE_INFINITY;
  private wholeBytes = 0;
  private readonly flights = new Fifo<Flight>();
  /** The place in the waiting frame at which its next piece begins. */
  private offset = binaryHeadBytes;
  private readonly timer: Timer;
  /** The time of that timer. It is undefined once the timer has fired. */
  private dueMs: number | undefined;

  /** @param onDue must call `flush`. */
  constructor(
    private readonly peer: HostContext,
    private readonly connection: Connection,
    readonly limit: SendLimit,
    onDue: () => void,
  ) {
    this.timer = peer.timers.create(() => {
      this.noticeOwnPause();
      this.dueMs = undefined;
      onDue();
    });
  }

  get roundTripMs(): number {
    return this.limit.path.shortestMs;
  }

  get usualRoundTripMs(): number {
    return this.limit.path.usualMs;
  }

  get isIdle(): boolean {
    return this.waiting === undefined;
  }

  /** Whether this link carries data, and seems narrow. */
  get seemsNarrow(): boolean {
    return this.limit.seemsNarrow && (!this.isIdle || this.flights.length > 0);
  }

  get readPieces(): number {
    return this.sentPieces - this.flights.length;
  }

  add(frame: FrameBytes, bytes: number): void {
    if (this.flights.length === 0) this.liftMs = undefined;
    this.waiting = frame;
    this.waitingBytes = bytes;
    this.flush();
  }

  /** This peer ends, so only the system's buffers can still deliver what waits. */
  release(): void {
    this.isReleased = true;
    this.flush();
  }

  flush(): void {
    const { limit, connection, isReleased } = this;
    if (this.liftMs !== undefined) this.liftIfDue(this.liftMs);
    limit.expire();
    this.hasWork = true;
    if (limit.path.isPaused && !isReleased) {
      if (this.flights.length === 0) this.sendPiece();
      return this.hold(watchMs);
    }
    const limitBytes = isReleased ? Infinity : limit.bytes;
    const pieceBytes = Math.floor(Math.max(limitBytes / 2, Math.min(limitBytes, packetBytes)));
    while (!this.isPieceDue(pieceBytes) || this.sendPiece()) {
      const { waiting, waitingBytes } = this;
      this.hasWork = waiting !== undefined;
      if (waiting === undefined) return;
      if (this.bytesInFlight >= limitBytes) {
        // A confirmation must be able to cover all that is in flight.
        if (this.wholeBytes > 0) this.sendPiece();
        return this.hold(watchMs);
      }
      if (this.offset === binaryHeadBytes && waitingBytes <= pieceBytes) {
        if (!this.peer.connections.sendBytes(connection, waiting, true)) return;
        this.wholeBytes += waitingBytes;
        this.bytesInFlight += waitingBytes;
        this.waiting = undefined;
        continue;
      }
      const isTrial = limit.isOnTrial && !isReleased && this.flights.length < trialPieces.count;
      const end = this.offset + (isTrial ? trialPieces.bytes : pieceBytes);
      const more = end < waitingBytes || undefined;
      if (!this.sendPiece(sliceOf(waiting, this.offset, end), more)) return;
      this.offset = more ? end : binaryHeadBytes;
      if (!more) this.waiting = undefined;
      // TLS would join the pieces of one turn in a record, which the neighbor reads all at once.
      else if (isTrial) return this.hold(0);
    }
  }

  /** Whole frames need a piece behind them now and then, or a growing queue would go unnoticed. */
  private isPieceDue(pieceBytes: number): boolean {
    const { wholeBytes, peer } = this;
    if (wholeBytes >= pieceBytes) return true;
    const dueMs = this.pieceMs + peer.limits.linkDelayMs;
    return wholeBytes >= packetBytes && peer.runtime.monotonicMs() >= dueMs;
  }

  /** The waiting frame goes on with the next confirmation, or on trial also after some time. */
  private hold(forMs: number): void {
    const { runtime, limits } = this.peer;
    const { isOnTrial, isNarrow } = this.limit;
    if (!isOnTrial && !isNarrow) return;
    this.noticeOwnPause();
    const nowMs = runtime.monotonicMs();
    this.dueMs = nowMs + forMs;
    if (isOnTrial) this.liftMs ??= nowMs + limits.linkDelayMs;
    if (this.liftMs !== undefined && this.liftMs > nowMs)
      this.dueMs = Math.min(this.dueMs, this.liftMs);
    this.timer.set(this.dueMs);
  }

  /**
   * While the timer was overdue, this process has read nothing, which is no fault of the link. Only
   * one pause counts for each flight, since a longer wait does show a queue.
   */
  private noticeOwnPause(): void {
    const { flights, dueMs } = this;
    if (dueMs === undefined) return;
    const lateMs = this.peer.runtime.monotonicMs() - dueMs;
    if (lateMs <= watchMs) return;
    for (let at = 0; at < flights.length; at += 1) {
      const flight = flights.at(at) as Flight;
      if (flight.sentMs <= dueMs) flight.unreadMs ||= lateMs;
    }
  }

  /** A busy process fires its timers late, so a confirmation may come first. */
  private liftIfDue(liftMs: number): void {
    if (!this.limit.isOnTrial) this.liftMs = undefined;
    else if (!this.isIdle && this.peer.runtime.monotonicMs() >= liftMs) this.limit.lift();
  }

  /** The confirmation of a piece shows that all earlier lines and frames have arrived too. */
  sendPiece(part?: Uint8Array, more?: true): boolean {
    const piece = part ? encodeStreamMessage({ type: 'piece', more }, part) : emptyPiece;
    if (!this.peer.connections.sendBytes(this.connection, piece, true)) return false;
    const partBytes = part?.length ?? 0;
    this.bytesInFlight += partBytes;
    const sentMs = this.peer.runtime.monotonicMs();
    const bytes = this.wholeBytes + partBytes;
    this.flights.push({
      bytes,
      bytesInFlight: this.bytesInFlight,
      isCut: partBytes > 0,
      sentMs,
      sinceMs: this.pieceMs,
      unreadMs: 0,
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
    const { flights, isIdle } = this;
    this.noticeOwnPause();
    const landed: Flight[] = [];
    while (this.readPieces < Math.min(pieces, this.sentPieces))
      landed.push(flights.shift() as Flight);
    for (const { bytes } of landed) this.bytesInFlight -= bytes;
    let at = 0;
    while (flights.at(at)?.bytes === 0) at += 1;
    this.limit.confirmed(landed, flights.at(at)?.sentMs, !isIdle);
    this.hasWork = true;
    if (isIdle) this.liftMs = undefined;
  }

  checkInvariants(): void {
    let bytes = this.wholeBytes;
    for (let at = 0; at < this.flights.length; at += 1) bytes += this.flights.at(at)?.bytes ?? 0;
    invariant(bytes === this.bytesInFlight, 'the bytes in flight are the unconfirmed ones');
    invariant(this.limit.bytes >= limitBytesMin, 'the limit of a pacer lets data pass');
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
