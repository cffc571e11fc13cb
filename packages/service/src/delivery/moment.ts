/** Tells whether a message was published before a subscription was made. */

import type { Runtime } from '@hearsay/common/node/runtime';
import { clockOffsetOf, clockToleranceMs } from '../clock.js';

/** A time at this peer. The serial is the number of subscriptions that it had made by then. */
export interface Moment {
  readonly serial: number;
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** The subscriptions from the options are owed all that the peer's streams bring. */
export const always: Moment = { serial: 0, monotonicMs: -Infinity, wallMs: -Infinity };

/** A clock may sleep or be set, so one moment precedes another only if both clocks say so. */
export function precedes(one: Moment, other: Moment): boolean {
  if (one.serial < other.serial) return true;
  // A wall clock that was set back between the two may hide a sleep.
  const setBackMs = other.wallMs - other.monotonicMs - (one.wallMs - one.monotonicMs);
  if (setBackMs > clockToleranceMs) return false;
  return one.monotonicMs < other.monotonicMs && one.wallMs < other.wallMs;
}

export function laterBy(ms: number, { serial, monotonicMs, wallMs }: Moment): Moment {
  return { serial, monotonicMs: monotonicMs + ms, wallMs: wallMs + ms };
}

/** Ages come from the clocks of other machines, which may run faster, so they count as less. */
const driftMax = { share: 0.05, ms: 400 };

/** When a message was published at the latest. If the clocks disagree, it counts as new. */
export function momentOf(runtime: Runtime, serial: number, publishedMs: number, sentAt?: number) {
  const ageMs = Math.max(0, runtime.monotonicMs() - publishedMs);
  const monotonicMs = publishedMs + Math.min(driftMax.share * ageMs, driftMax.ms);
  const offsetMs = clockOffsetOf(runtime);
  const wallMs = monotonicMs + offsetMs;
  if (sentAt === undefined) return { serial, monotonicMs, wallMs };
  const isAgreed = Math.abs(publishedMs + offsetMs - sentAt) <= 2 * clockToleranceMs;
  return { serial, monotonicMs, wallMs: isAgreed ? Math.max(wallMs, sentAt) : Infinity };
}
