/**
 * Tells the delay of a path from that of a queue which paced data has caused. A late confirmation
 * cannot: the link may be narrow, but it may also have jitter, or a route that has become longer.
 *
 * So the sender pauses its data and times empty pieces, much as BBR does in its phase ProbeRTT
 * (Cardwell and others, 2016). All senders that share a queue are late together, so they pause
 * together and the queue drains. A delay that outlasts the pause belongs to the path.
 */

/**
 * A sender that took the queue of the others for its path would add to that queue, and they would
 * follow. So it takes more probes to believe a long delay, and the most after a queue has drained.
 */
const probes = { min: 3, max: 12, msForEach: 200 };
/** Trips that differ by less than this are alike. A queue of paced data is rarely so steady. */
const steadyMs = 10;
/** A queue is remembered for this long after it has shown itself, or a pause has drained it. */
const queuedMs = 10_000;
/** For this long after such a pause, another one would show nothing new. */
const freshMs = 2_000;
/** A pause leaves a long path unused, so this many round trips lie between two pauses. */
const roundTripsPerPause = 20;
/** Jitter makes single trips short. Only one that is this many times shorter corrects the path. */
const luckMax = 3;
/** The room for jitter has a bound, because an estimate that is too high fills it with a queue. */
const jitterMsMax = 500;

export class PathDelay {
  shortestMs = 0;
  /** The usual round trip without a queue. With jitter, it is far longer than the shortest one. */
  usualMs = 0;
  /** The round trips of the probes in the current pause. */
  private tripsMs: number[] = [];
  isPaused = false;
  private probedMs = Number.NEGATIVE_INFINITY;
  private drainedMs = Number.NEGATIVE_INFINITY;

  /** @param queueMs how long data may queue on a short path. */
  constructor(private readonly queueMs: number) {}

  /** The greetings give the first round trip, before any piece is confirmed. */
  recordGreeting(tookMs: number): void {
    this.shortestMs = tookMs;
    this.usualMs = tookMs;
  }

  /** A confirmation that takes longer is late. A long path gets more room for jitter. */
  get allowedMs(): number {
    return this.usualMs + Math.min(this.usualMs, jitterMsMax) + this.queueMs;
  }

  hasQueued(nowMs: number): boolean {
    return nowMs < this.drainedMs + queuedMs;
  }

  /** @param packets the sender's limit. The lower it is, the less a pause can cost. */
  isPauseDue(nowMs: number, packets: number): boolean {
    if (packets <= 0.5) return true;
    if (nowMs < this.drainedMs + freshMs) return false;
    return packets < 3 || nowMs > this.probedMs + roundTripsPerPause * this.usualMs;
  }

  recordQueue(nowMs: number): void {
    this.drainedMs = nowMs;
  }

  beginPause(): void {
    this.tripsMs = [];
    this.isPaused = true;
  }

  cancelPause(): void {
    this.isPaused = false;
  }

  recordTrip(tookMs: number): void {
    this.shortestMs = Math.min(this.shortestMs, tookMs);
    this.usualMs = Math.min(this.usualMs, luckMax * tookMs);
  }

  /** Takes the trip of a piece that had no paced data ahead of it. This may end the pause. */
  recordProbe(sentMs: number, nowMs: number): void {
    const { tripsMs } = this;
    // Requests send empty pieces too. Those that travel together have seen the same queue.
    if (!this.isPaused || sentMs < this.probedMs) return;
    this.probedMs = nowMs;
    tripsMs.push(nowMs - sentMs);
    const bestMs = Math.min(...tripsMs);
    const isDrained = bestMs < this.shortestMs + this.queueMs / 2;
    if (!isDrained && tripsMs.length < this.probesToBelieve(tripsMs, nowMs)) return;
    this.isPaused = false;
    if (isDrained) this.drainedMs = nowMs;
    else this.usualMs = Math.max(this.usualMs, bestMs);
    this.lowerToward(bestMs);
  }

  /** The best probe may have been lucky, so an estimate that jitter could explain falls slowly. */
  private lowerToward(bestMs: number): void {
    this.usualMs = Math.min(this.usualMs, Math.max(bestMs, jitterMsMax));
    if (bestMs < this.queueMs / 2) this.usualMs = Math.max(this.shortestMs, this.usualMs / 2);
  }

  private probesToBelieve(tripsMs: readonly number[], nowMs: number): number {
    const worstMs = Math.max(...tripsMs);
    if (worstMs - Math.min(...tripsMs) < steadyMs) return probes.min;
    if (this.hasQueued(nowMs)) return probes.max;
    return Math.min(probes.max, Math.max(probes.min, worstMs / probes.msForEach));
  }
}
