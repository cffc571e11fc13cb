/** Each wake costs an idle process more than the work that it then does. */
import { WakeTimer } from '@hearsay/runtime/sockets/wake-timer';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';

followFakeTimers();

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function pollsAndWakes(delaysMs: readonly number[]): [polls: number, wakes: number] {
  const [poll, wake] = [vi.fn((done: () => void) => done()), vi.fn()];
  const timer = new WakeTimer(poll, wake);
  for (const delayMs of delaysMs) timer.set(performance.now() + delayMs);
  vi.runAllTimers();
  return [poll.mock.calls.length, wake.mock.calls.length];
}

test('a time that was postponed does not wake the process', () => {
  expect(pollsAndWakes([250, 1_000])).toEqual([1, 1]);
});

test('a time that changes with every message leaves its timeout alone, and wakes once', () => {
  expect(pollsAndWakes([200, 400, 600, 800, 1_000, 1_200, 1_400])).toEqual([2, 1]);
});
