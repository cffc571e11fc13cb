/** Measures how often per second an operation can run. */

/** Warm-up time for the JIT compiler, as a share of the measured time. */
const warmUpShare = 0.3;

/**
 * Returns operations per second.
 * @param work runs the operation a number of times, and returns that number. It should take much
 * longer than a reading of the clock.
 */
export function measureRate(forMs: number, work: () => number): number {
  repeat(forMs * warmUpShare, work);
  const { times, tookMs } = repeat(forMs, work);
  return (times * 1_000) / tookMs;
}

function repeat(forMs: number, work: () => number): { times: number; tookMs: number } {
  const beganMs = performance.now();
  let times = 0;
  let tookMs = 0;
  while (tookMs < forMs) {
    times += work();
    tookMs = performance.now() - beganMs;
  }
  return { times, tookMs };
}
