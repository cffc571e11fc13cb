/** Measures how long the program blocks its peer, so that the channels can judge delays. */

import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';

/**
 * A block goes unnoticed until the next tick, but each tick wakes the process. So the ticks are
 * frequent only after a late one. Two calm intervals, one at each end, stay below `linkDelayMs`.
 */
const tickMs = { busy: 25, calm: 100 };
/** The timers of an idle process are late by less than this. */
const punctualMs = 5;
/** An idle peer must not wake, so the ticks end this long after the last question. */
const watchMs = 1_000;

export class BlockWatch {
  private lateMs = 0;
  private dueMs = Infinity;
  private askedMs = 0;
  private busyUntilMs = 0;
  private readonly timer: Timer;

  constructor(private readonly context: HostContext) {
    this.timer = context.timers.create((nowMs) => this.tick(nowMs));
  }

  /**
   * Adds up the time for which the program has blocked this peer. The network is not to blame.
   * @param isTransfer whether paced data is on its way. Nothing else is worth the ticks.
   */
  blockedMs(isTransfer = true): number {
    if (!isTransfer) return Math.floor(this.lateMs);
    this.askedMs = this.context.runtime.monotonicMs();
    if (!this.timer.isSet || this.askedMs > this.dueMs) this.tick(this.askedMs);
    return Math.floor(this.lateMs);
  }

  private tick(nowMs: number): void {
    this.lateMs += Math.max(0, nowMs - this.dueMs);
    if (nowMs - this.dueMs > punctualMs) this.busyUntilMs = nowMs + watchMs;
    const pauseMs = nowMs < this.busyUntilMs ? tickMs.busy : tickMs.calm;
    this.dueMs = nowMs < this.askedMs + watchMs ? nowMs + pauseMs : Infinity;
    if (this.dueMs < Infinity) this.timer.set(this.dueMs);
  }
}
