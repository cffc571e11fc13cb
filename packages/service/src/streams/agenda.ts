/** What one sender finds to be due for all neighbors. The `Schedule` does it at a turn's end. */

import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import { steps } from '../turn.js';

export class Agenda {
  /** This number grows whenever the result of `Sender.isEager` may have changed. */
  eagerRevision = 0;
  /** All neighbors with topics must hear of the own stream up to here. Invariant: it only grows. */
  ownPosition = 1;
  private readonly tickTimer: Timer;

  constructor(private readonly context: ServiceContext) {
    this.tickTimer = context.peer.timers.create(() => context.turn.request(steps.tick));
  }

  eagerChanged(): void {
    this.eagerRevision += 1;
  }

  /** Some notes or positions have been put off. */
  tickSoon(): void {
    if (!this.tickTimer.isSet) this.tickTimer.after(this.context.peer.limits.noteIntervalMs);
  }

  /**
   * One neighbor hears of this position in the peer's own stream without the keys of all topics
   * before it. If this peer crashed, that neighbor could not tell the others what they lack. So all
   * that have topics hear of the position too.
   */
  tellPosition(next: number): void {
    if (next <= this.ownPosition) return;
    this.ownPosition = next;
    this.context.turn.request(steps.positions);
  }
}
