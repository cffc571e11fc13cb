/** Fake timers do not reach the code that uses `realTime`, unless a test connects the two. */
import { realTime } from '@hearsay/runtime/system/real-time';
import { afterAll, beforeAll } from 'vitest';

const globalTime: Partial<typeof realTime> = {
  setTimeout: (callback, ms) => setTimeout(callback, ms),
  setInterval: (callback, ms) => setInterval(callback, ms),
  setImmediate: (callback) => setImmediate(callback),
  clearTimeout: (timer) => clearTimeout(timer as NodeJS.Timeout),
  clearInterval: (timer) => clearInterval(timer as NodeJS.Timeout),
  clearImmediate: (immediate) => clearImmediate(immediate as NodeJS.Immediate),
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
};

/** In the calling file, `realTime` uses the global clocks and timers, which its tests can fake. */
export function followFakeTimers(): void {
  const original = { ...realTime };
  beforeAll(() => void Object.assign(realTime, globalTime));
  afterAll(() => void Object.assign(realTime, original));
}
