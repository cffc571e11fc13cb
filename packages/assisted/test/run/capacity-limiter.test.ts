/** How many scenarios run at the same time, if the programs set their own intervals. */
import { availableParallelism } from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CapacityLimiter, startIntervalMs } from '../../src/run/capacity-limiter.js';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => vi.useRealTimers());

/** Adds ten scenarios of eight nodes each to a machine with 1,000 free bytes. */
function tenScenarios({ processorsEach = 0, bytesEach = 0 }) {
  const interruption = new AbortController();
  const ends: (() => void)[] = [];
  let started = 0;
  const limiter = new CapacityLimiter(
    () => ({ nodes: 8 * ends.length, processors: processorsEach * ends.length }),
    interruption.signal,
    () => 1_000 - bytesEach * ends.length,
  );
  for (let job = 0; job < 10; job += 1) {
    void limiter.run(8, () => {
      started += 1;
      return new Promise<void>((resolve) => ends.push(resolve));
    });
  }
  const startedAfter = async (intervals: number): Promise<number> => {
    await vi.advanceTimersByTimeAsync(intervals * startIntervalMs);
    return started;
  };
  return { startedAfter, endOne: () => ends.pop()?.(), interrupt: () => interruption.abort() };
}

test('scenarios of idle programs start one after the other, and all run at once', async () => {
  const { startedAfter } = tenScenarios({});
  expect([await startedAfter(0), await startedAfter(1.5), await startedAfter(9)]).toEqual([
    1, 2, 10,
  ]);
});

test('no scenario starts while the others want too many processors', async () => {
  const { startedAfter, endOne } = tenScenarios({ processorsEach: 0.9 * availableParallelism() });
  expect(await startedAfter(20)).toBe(3);
  endOne();
  expect(await startedAfter(20)).toBe(4);
});

test('no scenario starts that would fill the memory', async () => {
  expect(await tenScenarios({ bytesEach: 150 }).startedAfter(20)).toBe(4);
});

test('a scenario that is too large for the machine runs alone', async () => {
  const { startedAfter, endOne } = tenScenarios({ processorsEach: 1_000, bytesEach: 900 });
  expect(await startedAfter(20)).toBe(1);
  endOne();
  expect(await startedAfter(20)).toBe(2);
});

test('after an interruption, all waiting scenarios start, so that they can finish', async () => {
  const { startedAfter, interrupt } = tenScenarios({ processorsEach: 1_000 });
  await startedAfter(1);
  interrupt();
  expect(await startedAfter(2)).toBe(10);
});
