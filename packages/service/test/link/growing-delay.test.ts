/** Only a queue that fills makes short frames arrive ever later. */

import { Timers } from '@hearsay/common/node/timers';
import { GrowingDelay } from '@hearsay/service/link/growing-delay';
import { expect, test } from 'vitest';

type Frame = readonly [atMs: number, heardBytes: number, writtenAt: number];

/** @param busyMs for how long after each frame no timer can run. */
function showsQueue(frameOf: (index: number) => Frame, busyMs = 0): boolean {
  const timers = new Timers({ monotonicMs: () => 0, wakeAt: () => {} });
  const delay = new GrowingDelay(timers);
  let freeMs = 0;
  return Array.from({ length: 40 }, (_, index) => frameOf(index)).some((frame) => {
    const [atMs] = frame;
    const wakeMs = Math.max(timers.nextDueMs() ?? Infinity, freeMs);
    if (wakeMs < atMs) timers.fireDue(wakeMs);
    freeMs = atMs + busyMs;
    return delay.add(...frame);
  });
}

const spreadOut = (n: number): Frame => [340 * n, 500 * n, 45 * n];

test('frames that arrive much further apart than they were written show a queue', () => {
  expect(showsQueue(spreadOut)).toBe(true);
});

test.each([100, 340])('they show none to a process that is busy for %i ms after each', (busyMs) => {
  expect(showsQueue(spreadOut, busyMs)).toBe(false);
});

test.each<[string, (index: number) => Frame]>([
  ['a long but constant delay', (n) => [5_000 + 100 * n, 500 * n, 100 * n]],
  ['a clock that is set back', (n) => [100 * n, 500 * n, 100 * n - (n > 9 ? 60_000 : 0)]],
  ['a busy reader of much data', (n) => [340 * n, 65_536 * n, 45 * n]],
  ['a busy reader that takes all that waits', (n) => [400 * (n >> 2), 500 * n, 100 * n]],
])('%s shows none', (_, frameOf) => {
  expect(showsQueue(frameOf)).toBe(false);
});

test.each([
  [14, false],
  [15, true],
])('%i frames that each add 50 ms of delay show a queue: %s', (count, isShown) => {
  const frameOf = (n: number): Frame => [60 * n, 500 * n, 60 * n - 50 * Math.min(n, count)];
  expect(showsQueue(frameOf)).toBe(isShown);
});
