/** How many scenarios run at the same time, if the programs set their own intervals. */
import { availableParallelism } from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CapacityLimiter } from '../../src/run/capacity-limiter.js';

const neverAborted = new AbortController().signal;

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

/**
 * Adds ten scenarios of eight programs each, which keep running.
 *
 * @returns how many are running after each of the given times.
 */
async function runningCounts(
  busyPrograms: (running: number) => number,
  timesMs: readonly number[],
) {
  let running = 0;
  const room = new CapacityLimiter(
    () => busyPrograms(running),
    neverAborted,
    () => 1,
  );
  for (let job = 0; job < 10; job += 1) {
    void room.run(8, () => {
      running += 1;
      return new Promise(() => {});
    });
  }
  const counts: number[] = [];
  for (const ms of timesMs) {
    await vi.advanceTimersByTimeAsync(ms);
    counts.push(running);
  }
  return counts;
}

test('the first job runs alone for a while, then idle programs all run at once', async () => {
  expect(await runningCounts(() => 0, [0, 9_000, 12_000])).toEqual([1, 1, 10]);
});

test('the number of spinning programs is limited by the processors', async () => {
  // Three of eight programs use a whole processor. Once the processors are full, none gets enough
  // time to be counted as busy.
  const busyPrograms = (running: number) => (running > 2 ? 0 : 3 * running);
  const [, after = 0] = await runningCounts(busyPrograms, [0, 60_000]);
  expect(after).toBe(Math.min(10, Math.floor((3 * availableParallelism()) / 3)));
});

test('the number of programs is limited by the free memory', async () => {
  // Eight programs use 8 % of the memory after nine seconds, so eight scenarios stay below the
  // limit of 70 %.
  const startTimes: number[] = [];
  const usedMemory = () =>
    startTimes.reduce((sum, ms) => sum + Math.min(8, (performance.now() - ms) / 1_000), 0);
  const room = new CapacityLimiter(
    () => 0,
    neverAborted,
    () => 100 - usedMemory(),
  );
  for (let job = 0; job < 10; job += 1) {
    void room.run(8, () => {
      startTimes.push(performance.now());
      return new Promise(() => {});
    });
  }
  await vi.advanceTimersByTimeAsync(60_000);
  expect(startTimes).toHaveLength(8);
});

test('a job that leaves no other running does not block the next', async () => {
  const room = new CapacityLimiter(
    () => 0,
    neverAborted,
    () => 1,
  );
  let running = 0;
  void room.run(8, () => new Promise((resolve) => setTimeout(resolve, 1_500)));
  for (let job = 0; job < 3; job += 1) {
    void room.run(8, () => {
      running += 1;
      return new Promise(() => {});
    });
  }
  await vi.advanceTimersByTimeAsync(20_000);
  expect(running).toBe(3);
});

test('a finished job frees capacity, and one job can always run', async () => {
  const room = new CapacityLimiter(() => 1_000, neverAborted);
  const order: string[] = [];
  const long = room.run(60, async () => order.push('first'));
  const next = room.run(60, async () => order.push('second'));
  await vi.advanceTimersByTimeAsync(5_000);
  await Promise.all([long, next]);
  expect(order).toEqual(['first', 'second']);
});

test('an interruption starts all waiting jobs', async () => {
  const abortController = new AbortController();
  const room = new CapacityLimiter(() => 1_000, abortController.signal);
  const started: number[] = [];
  for (const job of [1, 2, 3, 4]) {
    void room.run(8, () => {
      started.push(job);
      return new Promise(() => {});
    });
  }
  await vi.advanceTimersByTimeAsync(5_000);
  expect(started).toEqual([1]);
  abortController.abort();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(started).toEqual([1, 2, 3, 4]);
});
