import { Random } from '@hearsay/common/random';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { selectByRank } from '../../src/neighbors/neighbor-selector.js';

const knownPeers = Array.from({ length: 20 }, (_, rank) => `peer ${rank + 1}`);
const anyPeer = () => true;

/** How often each rank is chosen, one peer at a time. */
function countsOf(alpha: number, draws: number, isEligible: (id: string) => boolean = anyPeer) {
  const random = new Random(42);
  const counts = new Map<string, number>();
  for (let draw = 0; draw < draws; draw += 1) {
    const [id] = selectByRank(knownPeers, alpha, isEligible, 1, random);
    counts.set(id as string, (counts.get(id as string) ?? 0) + 1);
  }
  return counts;
}

/** Pearson's chi-squared statistic against P(rank j) ∝ j^-α over the eligible peers. */
function chiSquare(
  alpha: number,
  counts: Map<string, number>,
  isEligible: (id: string) => boolean = anyPeer,
): number {
  const draws = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const weights = knownPeers.map((id, index) => (isEligible(id) ? (index + 1) ** -alpha : 0));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return knownPeers.reduce((sum, id, index) => {
    const expected = (draws * (weights[index] as number)) / total;
    return expected === 0 ? sum : sum + ((counts.get(id) ?? 0) - expected) ** 2 / expected;
  }, 0);
}

/** With nineteen degrees of freedom, one correct run in ten thousand exceeds this. */
const chiSquareMax = 50;

describe('choosing neighbors by rank', () => {
  test('A5: with α = 0 all peers are equally likely', () => {
    expect(chiSquare(0, countsOf(0, 20_000))).toBeLessThan(chiSquareMax);
  });

  test.each([0.5, 1, 2])(
    'A6: with α = %d the j-th oldest is chosen in proportion to j^-α',
    { tags: 'slow' },
    (alpha) => {
      const counts = countsOf(alpha, 20_000);
      expect(chiSquare(alpha, counts)).toBeLessThan(chiSquareMax);
      // The statistic distinguishes exponents.
      expect(chiSquare(alpha + 0.2, counts)).toBeGreaterThan(2 * chiSquareMax);
    },
  );

  test('A6: ranks count from the oldest of the merged list, not of the eligible peers', () => {
    const isEligible = (id: string) => knownPeers.indexOf(id) >= 5;
    const counts = countsOf(1, 20_000, isEligible);
    expect(chiSquare(1, counts, isEligible)).toBeLessThan(chiSquareMax);
    expect([...counts.keys()].every(isEligible)).toBe(true);
  });

  test('A5: chooses as many as requested or available, all different and eligible', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.uniqueArray(fc.nat(500), { maxLength: 40 }),
        fc.integer({ min: -2, max: 50 }),
        fc.nat(7),
        fc.double({ min: 0, max: 10, noNaN: true }),
        (rng, numbers, count, modulus, alpha) => {
          const ids = numbers.map(String);
          const isEligible = (id: string) => Number(id) % 8 !== modulus;
          const picks = selectByRank(ids, alpha, isEligible, count, new Random(rng));
          const eligible = ids.filter(isEligible);
          expect(picks).toHaveLength(Math.max(0, Math.min(count, eligible.length)));
          expect(new Set(picks).size).toBe(picks.length);
          expect(picks.every((id) => eligible.includes(id))).toBe(true);
        },
      ),
      { numRuns: 200 },
    );
  });

  test('A5: the same random numbers choose the same peers, others do not', () => {
    const draw = (rng: number) => selectByRank(knownPeers, 0.5, anyPeer, 5, new Random(rng));
    expect(draw(3)).toEqual(draw(3));
    expect(draw(3)).not.toEqual(draw(4));
  });
});

describe('the cost of choosing', () => {
  test('A5: the smallest keys win, as if all were sorted', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.nat(30),
        fc.double({ min: 0, max: 2, noNaN: true }),
        (rng, count, alpha) => {
          const random = new Random(rng);
          const keys = knownPeers.map((id, index) => {
            const weight = (index + 1) ** -alpha;
            return { id, key: -Math.log(1 - random.fraction()) / weight };
          });
          const sorted = keys.sort((a, b) => a.key - b.key).map(({ id }) => id);
          const picks = selectByRank(knownPeers, alpha, anyPeer, count, new Random(rng));
          expect(picks).toEqual(sorted.slice(0, count));
        },
      ),
      { numRuns: 200 },
    );
  });

  test.each([0, -3])(
    'for a count of %d no peer is examined, and no random number is used',
    (count) => {
      const random = new Random(1);
      const isEligible = () => expect.unreachable();
      expect(selectByRank(knownPeers, 0.5, isEligible, count, random)).toEqual([]);
      expect(random.fraction()).toBe(new Random(1).fraction());
    },
  );
});
