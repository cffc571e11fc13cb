/** What the channels of one peer must know about that peer as a whole, in order to judge delays. */

import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';

const tickMs = 25;
/** An idle peer must not wake, so the ticks end this long after the last question. */
const watchMs = 1_000;

export class Uplink {
  private lateMs = 0;
  private dueMs = Infinity;
  private askedMs = 0;
  private readonly timer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly users: ReadonlyMap<unknown, { channel: { bytesInFlight: number } }>,
  ) {
    this.timer = context.timers.create((nowMs) => this.tick(nowMs));
  }

  get bytesInFlight(): number {
    return [...this.users.values()].reduce((sum, { channel }) => sum + channel.bytesInFlight, 0);
  }

  /** Adds up the time for which the program has blocked this peer. The network is not to blame. */
  blockedMs(): number {
    this.askedMs = this.context.runtime.monotonicMs();
    if (!this.timer.isSet || this.askedMs > this.dueMs) this.tick(this.askedMs);
    return Math.floor(this.lateMs);
  }

  private tick(nowMs: number): void {
    this.lateMs += Math.max(0, nowMs - this.dueMs);
    this.dueMs = nowMs < this.askedMs + watchMs ? nowMs + tickMs : Infinity;
    if (this.dueMs < Infinity) this.timer.set(this.dueMs);
  }
}
