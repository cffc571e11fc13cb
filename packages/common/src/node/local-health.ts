/**
 * Notices that a node lacks processor time, because its own timers fire late. Such a node reads the
 * answers of others late too, so it must not blame them, and must not add to its own load.
 */
import type { Limits } from '../limits.js';
import type { Runtime } from './runtime.js';
import type { Timers } from './timers.js';

/** Lifeguard's limit: a timeout grows to at most nine times its length. */
const scoreMax = 8;
/** One long pause, such as a garbage collection, does not show that the node stays slow. */
const scorePerWakeMax = 2;
/** A probe that a congestion has delayed may need this long to fail twice. */
const congestionMs = 10_000;

export class LocalHealth {
  usesTls = false;
  /** The score falls by one in this time. Without it, the node keeps no score. */
  scoreIntervalMs: number | undefined;
  private score = 0;
  private scoredAtMs = 0;
  private overloadedUntilMs = 0;
  private congestedUntilMs = 0;

  constructor(
    private readonly runtime: Runtime,
    private readonly timers: Timers,
    private readonly limits: Limits,
  ) {}

  recordWake(nowMs: number, lateMs: number): void {
    const { overloadLateMs, overloadMs } = this.limits;
    if (lateMs >= overloadLateMs) this.overloadedUntilMs = nowMs + overloadMs;
    if (this.scoreIntervalMs === undefined) return;
    // Each quarter of an interval by which a timer is late adds one.
    const added = Math.min(scorePerWakeMax, Math.floor((4 * lateMs) / this.scoreIntervalMs));
    if (added <= 0) return;
    this.score = Math.min(scoreMax, this.currentScore() + added);
    this.scoredAtMs = nowMs;
  }

  /**
   * Whether the node should start only one TLS handshake at a time. If it started many, all would
   * time out, and their retries would keep it overloaded.
   */
  get isOverloaded(): boolean {
    if (!this.usesTls) return false;
    const nowMs = this.runtime.monotonicMs();
    // After a pause, the node handles its input before it wakes.
    const lateMs = nowMs - (this.timers.nextDueMs() ?? nowMs);
    return nowMs < this.overloadedUntilMs || lateMs >= this.limits.overloadLateMs;
  }

  recordCongestion(): void {
    this.congestedUntilMs = this.runtime.monotonicMs() + congestionMs;
  }

  /** Whether a transfer of this node fills a narrow link, so that new connections may time out. */
  get isCongested(): boolean {
    return this.runtime.monotonicMs() < this.congestedUntilMs;
  }

  /** Lengthens a timeout by the score, as in Lifeguard (Dadgar, Phillips, Currey, 2018). */
  stretch(ms: number): number {
    return ms * (1 + this.currentScore());
  }

  private currentScore(): number {
    if (this.scoreIntervalMs === undefined) return 0;
    const recovered = (this.runtime.monotonicMs() - this.scoredAtMs) / this.scoreIntervalMs;
    return Math.max(0, this.score - recovered);
  }
}
