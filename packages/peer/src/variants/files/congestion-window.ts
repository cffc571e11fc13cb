/**
 * Limits the blocks in flight from one provider, and sets the timeout of requests.
 *
 * TCP treats each lost packet as congestion, and gets very slow if a few percent are lost anyway.
 * This window follows the delay instead, as in RFC 6817: it grows while answers arrive about as
 * quickly as ever. Timeouts are those of TCP (RFC 6298).
 */
import type { FileLimits } from './limits.js';

/** The window is adjusted after each round: one window of requests, but at least this many. */
const roundMin = 16;
/** Delay above which the window shrinks, relative to the quickest round. */
const delayFactorMax = 2;
const delayMsMax = 5;
/**
 * Share of lost requests above which the window shrinks: more than random loss of a fifth each way.
 */
const lossMax = 0.4;
const windowMin = 4;

/** Results of the requests of one round. */
interface Round {
  answers: number;
  losses: number;
  /** Answers with a known delay, and the sum of these delays. */
  timed: number;
  sumMs: number;
}

const newRound = (): Round => ({ answers: 0, losses: 0, timed: 0, sumMs: 0 });

export class CongestionWindow {
  /** Blocks that may be in flight. */
  size = windowMin;
  private isStarting = true;
  private smoothedMs: number | undefined;
  private deviationMs = 0;
  /** Average delay of the quickest round. */
  private baseMs = Number.POSITIVE_INFINITY;
  private round = newRound();

  constructor(
    private readonly limits: FileLimits,
    private readonly windowMax: number,
  ) {}

  get timeoutMs(): number {
    if (this.smoothedMs === undefined) return this.limits.firstAnswerMs;
    return Math.max(this.smoothedMs + this.jitterMs, this.limits.answerMsMin);
  }

  /** Expected variation of the delay. */
  get jitterMs(): number {
    return 4 * this.deviationMs;
  }

  /** @param tookMs delay of the answer; undefined if the request had timed out. */
  answered(tookMs: number | undefined): void {
    this.round.answers += 1;
    // A late answer shows that a request that was counted as lost has arrived after all.
    if (tookMs === undefined) this.round.losses -= 1;
    else this.measure(tookMs);
    this.adjust();
  }

  lost(): void {
    this.round.losses += 1;
    this.adjust();
  }

  private measure(tookMs: number): void {
    const before = this.smoothedMs ?? tookMs;
    this.deviationMs += (Math.abs(tookMs - before) - this.deviationMs) / 4;
    this.smoothedMs = before + (tookMs - before) / 8;
    this.round.timed += 1;
    this.round.sumMs += tookMs;
  }

  private adjust(): void {
    const { answers, losses, timed, sumMs } = this.round;
    if (answers + losses < Math.max(this.size, roundMin)) return;
    this.round = newRound();
    const meanMs = timed > 0 ? sumMs / timed : this.baseMs;
    this.baseMs = Math.min(this.baseMs, meanMs);
    const isSlow = meanMs > delayFactorMax * this.baseMs + delayMsMax;
    const isLosing = losses > lossMax * (answers + losses);
    if (isSlow || isLosing) this.isStarting = false;
    const growth = isSlow || isLosing ? 0.8 : this.isStarting ? 2 : 1.1;
    const size = Math.ceil(growth * this.size);
    this.size = Math.min(Math.max(size, windowMin), this.windowMax);
  }
}
