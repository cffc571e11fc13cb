/** Quantiles and exponents. */

import { exponentOf } from '@hearsay/bench/questions/scaling';
import { quantileOf } from '@hearsay/common/averages';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('exponentOf finds the exponent of a power law', async () => {
  const exponents = fc.double({ min: -3, max: 3, noNaN: true });
  const factors = fc.double({ min: 0.01, max: 1_000, noNaN: true });
  await fc.assert(
    fc.property(exponents, factors, (exponent, factor) => {
      const costs = [20, 50, 100, 200].map((size) => ({ size, cost: factor * size ** exponent }));
      expect(exponentOf(costs)).toBeCloseTo(exponent, 9);
    }),
  );
});

test('exponentOf needs at least two sizes', () => {
  expect(exponentOf([{ size: 20, cost: 3 }])).toBeNaN();
  expect(exponentOf([])).toBeNaN();
});

test('a quantile is the smallest number that this share of numbers does not exceed', () => {
  const hundred = Array.from({ length: 100 }, (_, n) => 100 - n);
  expect([0, 0.5, 0.99, 1].map((share) => quantileOf(hundred, share))).toEqual([1, 50, 99, 100]);
  expect([0.3, 0.5, 0.7].map((share) => quantileOf([30, 10, 20], share))).toEqual([10, 20, 30]);
  expect(quantileOf([], 0.5)).toBeNull();
});
