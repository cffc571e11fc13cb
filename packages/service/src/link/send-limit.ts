/**
 * The bytes that a pacer may have in flight. A late confirmation lowers this limit only on a link
 * that has proved to be narrow, because busy processes are far more common than narrow links.
 *
 * - A link begins *on trial*, with a small limit that grows with each confirmation. The limit is
 *   lifted when data has waited for `linkDelayMs`, unless a link of this peer seems narrow.
 * - If `Arrivals` proves the link *narrow*, the limit follows the delay, so that data queues for
 *   about `linkDelayMs`. `PathDelay` says which part of the delay no limit can shorten.
 * - A pause of this process is no part of the delay. The `Pacer` notices it by its own timer.
 * - The proof expires soon after the transfer, and a new trial begins.
 */

import type { HostContext } from '../host-context.js';
import { Arrivals } from './arrivals.js';
import { PathDelay } from './path-delay.js';

/** A piece, from its sending until the neighbor has confirmed it. */
export interface Flight {
  /** This includes the whole frames since the previous piece. */
  readonly bytes: number;
  readonly bytesInFlight: number;
  readonly isCut: boolean;
  readonly sentMs: number;
  /** When the previous piece was sent. */
  readonly sinceMs: number;
  /** For this long, this process was too busy to read a confirmation. */
  unreadMs: number;
}

/** With its headers, a piece of this size fits into one packet. */
export const packetBytes = 1_300;
const firstLimitBytes = 3 * packetBytes;
export const limitBytesMin = 400;
/** The proof lasts for this long after the limit has last paced a transfer. */
const proofMs = 10_000;
/** The limit grows to this multiple of what a busy process confirms at once. */
const busyFactor = 1.5;

export class SendLimit {
  /** Invariant: this never falls below `limitBytesMin`. */
  bytes = firstLimitBytes;
  readonly path: PathDelay;
  private readonly arrivals = new Arrivals();
  /** This is undefined unless the link has proved to be narrow. */
  private narrowUntilMs: number | undefined;
  /** The longest trip of the data that was in flight when the current pause began. */
  private slowestMs = 0;

  /**
   * @param isAnyNarrow whether any link of this peer seems narrow. They may all share one narrow
   * way out, on which some hear nothing for a while.
   */
  constructor(
    private readonly peer: HostContext,
    private readonly isAnyNarrow: () => boolean,
  ) {
    this.path = new PathDelay(peer.limits.linkDelayMs);
  }

  get isNarrow(): boolean {
    return this.narrowUntilMs !== undefined;
  }

  get isOnTrial(): boolean {
    return !this.isNarrow && this.bytes < this.peer.limits.streamWindowBytes;
  }

  /** Whether the link is narrow, or may prove so with its next arrivals, which may be far off. */
  get seemsNarrow(): boolean {
    return this.isNarrow || (this.isOnTrial && this.arrivals.isTrickling);
  }

  /** Ends the trial, since data has waited for `linkDelayMs`. */
  lift(): void {
    if (!this.isAnyNarrow()) this.bytes = this.peer.limits.streamWindowBytes;
  }

  /** Begins a new trial if the proof has expired. */
  expire(): void {
    const { narrowUntilMs, path, peer } = this;
    if (narrowUntilMs === undefined || path.isPaused) return;
    if (peer.runtime.monotonicMs() < narrowUntilMs + path.allowedMs) return;
    this.narrowUntilMs = undefined;
    this.bytes = firstLimitBytes;
  }

  /**
   * Takes a `read` of the neighbor. It confirms no flight if only a part of one has arrived.
   * @param leftMs when the oldest data that is still unconfirmed was sent.
   * @param isHolding whether further data waits for this limit.
   */
  confirmed(flights: readonly Flight[], leftMs: number | undefined, isHolding: boolean): void {
    const { path, arrivals } = this;
    const nowMs = this.peer.runtime.monotonicMs();
    const data = flights.filter(({ bytes }) => bytes > 0);
    const isNew = arrivals.add(data, leftMs, nowMs, path.shortestMs);
    // What a split burst has left behind may have arrived just after this process became busy.
    const splitCounts = this.isOnTrial && data.every(({ unreadMs }) => unreadMs === 0);
    if (isNew && !this.isNarrow && arrivals.proveNarrow(splitCounts)) this.beginPacing(nowMs);
    const { current } = arrivals;
    for (const flight of path.isPaused ? flights : data) {
      const tookMs = Math.max(1, nowMs - flight.sentMs - flight.unreadMs);
      const isLate = tookMs > path.allowedMs;
      path.recordTrip(nowMs - flight.sentMs);
      if (isHolding && (current.leftMs !== undefined || !isLate || path.isPaused))
        this.narrowUntilMs &&= nowMs + proofMs;
      if (flight.bytesInFlight === 0) {
        path.recordProbe(flight.sentMs + flight.unreadMs, nowMs);
        if (!path.isPaused) this.shrink(this.slowestMs);
      } else if (path.isPaused) this.slowestMs = Math.max(this.slowestMs, tookMs);
      else if (!isLate) this.grow(flight, tookMs, nowMs, isHolding);
      else if (this.isNarrow && isHolding) this.slowDown(tookMs, nowMs);
    }
    if (!isHolding || !arrivals.lookBusy || current.bytes < 2 * packetBytes) return;
    // Only the last confirmation of an arrival shows that the others were late for no queue.
    path.cancelPause();
    this.bytes = Math.max(this.bytes, busyFactor * current.bytes);
  }

  private beginPacing(nowMs: number): void {
    const { atMs, leftMs = atMs } = this.arrivals.previous;
    this.narrowUntilMs = nowMs + proofMs;
    this.path.recordQueue(nowMs);
    if (atMs - leftMs > this.path.allowedMs) this.bytes = firstLimitBytes;
  }

  private slowDown(tookMs: number, nowMs: number): void {
    this.peer.health.recordCongestion();
    if (!this.path.isPauseDue(nowMs, this.bytes / packetBytes)) return this.shrink(tookMs);
    this.slowestMs = tookMs;
    this.path.beginPause();
  }

  /** The cause may have been a lost packet, so only a very long trip more than halves the limit. */
  private shrink(tookMs: number): void {
    const headroom = this.path.allowedMs / tookMs;
    const share = Math.max(headroom, Math.min(0.5, 2 * headroom));
    this.bytes = Math.min(this.bytes, Math.max(limitBytesMin, this.bytes * share));
  }

  private grow(flight: Flight, tookMs: number, nowMs: number, isHolding: boolean): void {
    const { limits } = this.peer;
    const { bytes, path } = this;
    if (flight.isCut || isHolding) {
      const headroom = path.allowedMs / tookMs;
      // Other senders may have paused, and will want their share of a narrow link back.
      const factor = path.hasQueued(nowMs) ? Math.sqrt(headroom) : headroom;
      const fittingBytes = flight.bytesInFlight * factor + limitBytesMin / 2;
      this.bytes = Math.max(bytes, Math.min(fittingBytes, bytes + 2 * flight.bytes));
    } else {
      // The link has carried this rate without a queue. A higher limit needs fewer pieces.
      const carriedBytes =
        (flight.bytes * limits.linkDelayMs) / Math.max(1, nowMs - flight.sinceMs);
      const bytesMax = Math.min(bytes + 2 * flight.bytes, limits.streamWindowBytes);
      this.bytes = Math.max(bytes, Math.min(carriedBytes / 2, bytesMax));
    }
    if (this.bytes >= limits.streamWindowBytes) this.narrowUntilMs = undefined;
  }
}
