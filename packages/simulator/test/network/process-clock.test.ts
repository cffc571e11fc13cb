import { ProcessClock } from '@hearsay/simulator/network/process-clock';
import { VirtualClock } from '@hearsay/simulator/network/virtual-clock';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('at any clock rate, a process is never woken before the time that it asked for', {
  tags: 'slow',
}, async () => {
  const rate = fc.double({ min: 0.5, max: 2, noNaN: true });
  const pause = fc.nat(100_000);
  await fc.assert(
    fc.property(rate, pause, pause, fc.double({ min: 0, max: 60_000, noNaN: true }), (...drawn) => {
      const [speed, beforeMs, sinceMs, wantedMs] = drawn;
      const simulatorClock = new VirtualClock();
      const clock = new ProcessClock(simulatorClock, 0);
      simulatorClock.skipTo(beforeMs);
      clock.drift(speed);
      simulatorClock.skipTo(beforeMs + sinceMs);
      const untilMs = clock.monotonicMs() + wantedMs;
      simulatorClock.skipTo(clock.simulatorMsAt(untilMs));
      expect(clock.monotonicMs()).toBeGreaterThanOrEqual(untilMs);
      expect(clock.monotonicMs()).toBeLessThan(untilMs + 4);
    }),
    { numRuns: 20_000 },
  );
});

test('a corrected clock shows the right time, and its monotonic clock does not go back', () => {
  const simulatorClock = new VirtualClock();
  const clock = new ProcessClock(simulatorClock, 1_000_000);
  simulatorClock.skipTo(10_000);
  clock.drift(1.5);
  clock.jump(77);
  simulatorClock.skipTo(20_000);
  const beforeMs = clock.monotonicMs();
  clock.correct();
  expect(clock.monotonicMs()).toBe(beforeMs);
  expect(clock.wallMs()).toBe(1_020_000);
});
