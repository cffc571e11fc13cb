/** When an embedded node catches up, by a clock that only the test moves. */
import { performance } from 'node:perf_hooks';
import { EventLoop } from '@hearsay/runtime/sockets/event-loop';
import { afterEach, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';

followFakeTimers();

afterEach(() => vi.restoreAllMocks());

/** @returns for how long the node catches up after turns with so much work and rest. */
function catchUpMsAfter(turns: readonly { workMs?: number; idleMs?: number }[]): number {
  const clock = { nowMs: 0, idleTime: 0 };
  vi.spyOn(performance, 'now').mockImplementation(() => clock.nowMs);
  vi.spyOn(performance, 'nodeTiming', 'get').mockReturnValue(clock as never);
  const loop = new EventLoop();
  for (const { workMs = 0, idleMs = 0 } of [{ idleMs: 1_000 }, { idleMs: 50 }, ...turns]) {
    clock.nowMs += workMs + idleMs;
    clock.idleTime += idleMs;
    loop.turned();
  }
  const startMs = clock.nowMs;
  while (loop.isCatchingUp) clock.nowMs += 1;
  return clock.nowMs - startMs;
}

test('after a stretch of work, the node catches up for a quarter of that time, up to a bound', () => {
  expect([400, 60_000].map((workMs) => catchUpMsAfter([{ workMs }]))).toEqual([100, 250]);
});

test('after a silence, the node catches up only for a moment', () => {
  expect(catchUpMsAfter([{ idleMs: 60_000 }])).toBe(10);
});

test('a node under load never catches up, so it keeps joining its writes', () => {
  expect(catchUpMsAfter(Array(100).fill({ workMs: 60 }))).toBe(0);
});
