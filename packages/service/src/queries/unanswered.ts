/**
 * Bounds the memory of the queries and requests that responders have yet to answer. A responder
 * may never answer, so each request also stops counting in the second after its timeout.
 */

import type { Limits } from '@hearsay/common/limits';

/** The bytes of the requests whose time ends in one second. */
type Cohort = { bytes: number };

export class Unanswered {
  private readonly cohorts = new Map<number, Cohort>();
  private bytes = 0;
  private sweptSecond = 0;

  constructor(private readonly limits: Limits) {}

  /** @returns what `remove` needs, or undefined if there is no room. */
  add(bytes: number, nowMs: number, endMs: number): Cohort | undefined {
    this.sweep(Math.floor(nowMs / 1_000));
    if (this.bytes + bytes > this.limits.unansweredBytesMax) return undefined;
    const second = Math.floor(endMs / 1_000);
    const cohort = this.cohorts.get(second) ?? { bytes: 0 };
    if (cohort.bytes === 0) this.cohorts.set(second, cohort);
    cohort.bytes += bytes;
    this.bytes += bytes;
    return cohort;
  }

  remove(cohort: Cohort, bytes: number): void {
    if (cohort.bytes === 0) return;
    cohort.bytes -= bytes;
    this.bytes -= bytes;
  }

  private sweep(nowSecond: number): void {
    if (nowSecond === this.sweptSecond) return;
    this.sweptSecond = nowSecond;
    for (const [second, cohort] of this.cohorts) {
      if (second >= nowSecond) continue;
      this.remove(cohort, cohort.bytes);
      this.cohorts.delete(second);
    }
  }
}
