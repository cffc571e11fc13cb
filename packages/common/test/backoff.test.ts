import { describe, expect, test } from 'vitest';
import { Backoff, backoffMs } from '../src/backoff.js';

function pauses(count: number, next: (index: number) => number): number[] {
  return Array.from({ length: count }, (_, index) => next(index));
}

describe('a backoff', () => {
  test('doubles its pause up to the maximum, and starts again after a reset', () => {
    const backoff = new Backoff(100, 500);
    expect(pauses(5, () => backoff.next())).toEqual([100, 200, 400, 500, 500]);
    backoff.reset();
    expect([backoff.pauseMs, backoff.next(), backoff.pauseMs]).toEqual([100, 100, 200]);
  });

  test('returns the longer pause when it is told to grow, by any factor', () => {
    const backoff = new Backoff(100, 300, 1.5);
    expect(pauses(3, () => backoff.grow())).toEqual([150, 225, 300]);
  });

  test('continues from a cap that has shortened its pause', () => {
    const backoff = new Backoff(100, 1_000);
    expect([backoff.next(), backoff.next(30), backoff.next()]).toEqual([100, 30, 60]);
  });

  test('can be computed from the number of failures', () => {
    expect(pauses(5, (failures) => backoffMs(100, failures, 500))).toEqual([
      100, 200, 400, 500, 500,
    ]);
    expect(backoffMs(100, 10)).toBe(102_400);
  });
});
