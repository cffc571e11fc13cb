/** Compares the wall clock with the monotonic one, which stands still while a machine sleeps. */

import type { Runtime } from '@hearsay/common/node/runtime';

/** Clocks that differ by less than this agree. */
export const clockToleranceMs = 1_000;

export function clockOffsetOf(runtime: Runtime): number {
  return runtime.wallMs() - runtime.monotonicMs();
}

/** The part of a difference between clocks that may stem from sleep. */
export function sleepIn(differenceMs: number): number {
  return differenceMs > clockToleranceMs ? differenceMs : 0;
}
