/**
 * Charges the queries and requests that responders have yet to answer. A responder may never
 * answer, so each request also stops counting in the second after its timeout.
 */

import { sumOf } from '@hearsay/common/averages';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import type { Share } from '../memory/budget.js';

/** The bytes of the requests whose time ends in one second. */
type Cohort = { bytes: number };

export class Unanswered {
  private readonly cohorts = new Map<number, Cohort>();
  private readonly timer: Timer;

  constructor(
    { timers }: HostContext,
    private readonly share: Share,
  ) {
    this.timer = timers.create((nowMs) => this.sweep(Math.floor(nowMs / 1_000)));
    share.owners.push(() => sumOf(this.cohorts.values(), ({ bytes }) => bytes));
  }

  /** @returns what `remove` needs, or undefined if the answers would have no room. */
  add(bytes: number, endMs: number): Cohort | undefined {
    const { share } = this;
    if (!share.fits(share.bytes + 2 * bytes)) return undefined;
    const second = Math.floor(endMs / 1_000);
    const cohort = this.cohorts.get(second) ?? { bytes: 0 };
    if (cohort.bytes === 0) this.cohorts.set(second, cohort);
    cohort.bytes += bytes;
    share.add(bytes);
    this.sweepAfter(second);
    return cohort;
  }

  remove(cohort: Cohort, bytes: number): void {
    if (cohort.bytes === 0) return;
    cohort.bytes -= bytes;
    this.share.add(-bytes);
  }

  private sweepAfter(second: number): void {
    const atMs = 1_000 * (second + 1);
    if (atMs < (this.timer.atMs ?? Infinity)) this.timer.set(atMs);
  }

  private sweep(nowSecond: number): void {
    for (const [second, cohort] of this.cohorts) {
      if (second < nowSecond) this.remove(cohort, cohort.bytes);
      if (cohort.bytes === 0) this.cohorts.delete(second);
      else this.sweepAfter(second);
    }
  }
}
