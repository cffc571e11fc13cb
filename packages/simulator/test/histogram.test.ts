import { Histogram } from '@hearsay/simulator/histogram';
import { BitSet } from '@hearsay/simulator/properties/stream-monitor';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('a histogram gives the same quantiles as a sorted list', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.nat(5_000), { minLength: 1 }),
      fc.integer({ min: 1, max: 100 }),
      (numbers, percent) => {
        const histogram = new Histogram();
        for (const number of numbers) histogram.add(number);
        const sorted = numbers.toSorted((a, b) => a - b);
        const index = Math.ceil((percent / 100) * numbers.length - 1e-9) - 1;
        expect(histogram.quantile(percent / 100)).toBe(sorted[Math.max(0, index)]);
        expect(histogram.max).toBe(sorted.at(-1));
        expect(histogram.count).toBe(numbers.length);
      },
    ),
  );
  expect(new Histogram().quantile(0.5)).toBeNull();
});

test('numbers above the maximum of a histogram count as the maximum', () => {
  const histogram = new Histogram(10);
  for (const number of [-3, 10, 11, 1_000_000]) histogram.add(number);
  expect([histogram.quantile(0.25), histogram.max]).toEqual([0, 10]);
});

test('a bit set behaves like a set of numbers', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(300), fc.boolean())), (changes) => {
      const [bits, set] = [new BitSet(), new Set<number>()];
      for (const [number, isAdded] of changes) {
        if (isAdded) expect(bits.add(number)).toBe(!set.has(number));
        else bits.delete(number);
        if (isAdded) set.add(number);
        else set.delete(number);
      }
    }),
  );
});
