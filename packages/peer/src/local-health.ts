/**
 * Local health awareness, as in Lifeguard (Dadgar, Phillips, Currey, 2018). A peer whose own timers
 * fire late reads the answers of others late too, so it gives them more time. Its requests then
 * also become rarer, which takes load off an overloaded machine.
 */
import type { Runtime } from '@hearsay/common/node/runtime';

/** Lifeguard's limit: a timeout grows to at most nine times its length. */
const scoreMax = 8;
/** One long pause, such as a garbage collection, does not show that the peer stays slow. */
const scorePerWakeMax = 2;

export class LocalHealth {
  private score = 0;
  private scoredAtMs = 0;

  /** @param intervalMs the liveness interval, in which the score falls by one. */
  constructor(
    private readonly runtime: Runtime,
    private readonly intervalMs: number,
  ) {}

  /** Each quarter of an interval by which a timer is late adds one to the score. */
  recordWake(lateMs: number): void {
    const added = Math.min(scorePerWakeMax, Math.floor((4 * lateMs) / this.intervalMs));
    if (added <= 0) return;
    this.score = Math.min(scoreMax, this.currentScore() + added);
    this.scoredAtMs = this.runtime.monotonicMs();
  }

  /** Lengthens a timeout by the score. */
  stretch(ms: number): number {
    return ms * (1 + this.currentScore());
  }

  private currentScore(): number {
    const recovered = (this.runtime.monotonicMs() - this.scoredAtMs) / this.intervalMs;
    return Math.max(0, this.score - recovered);
  }
}
