/** Rules for all benchmarks, tested without any measurement. */
import type { Benchmark } from '@hearsay/bench/benchmark';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { evaluateGoal } from '@hearsay/bench/goals';
import { shapes, steadyPhases } from '@hearsay/bench/measuring/shapes';
import { expect, test } from 'vitest';

const all = Object.entries(benchmarks);

/** Values that trials vary in addition to their point. */
const within = [1, 16, 64].flatMap((inFlight) =>
  [10, 2_000].map((rate) => ({ inFlight, rate, when: 'later' })),
);
const rowsOfShapes = (all: object) => Object.keys(all).map((shape) => ({ shape }));
const bySetup: Record<string, object[]> = {
  shapes: rowsOfShapes(shapes),
  steady: rowsOfShapes(steadyPhases),
};

/** Rows as from the trials, with the same number for every figure. */
function rowsOf({ points, isNeededForGoals, varied, columns }: Benchmark, figure: number | null) {
  const measured = Object.keys(columns).filter((name) => !varied.includes(name));
  const figures = Object.fromEntries(measured.map((name) => [name, figure]));
  return points('full')
    .filter(isNeededForGoals)
    .flatMap((point) =>
      (bySetup[`${point.setup}`] ?? within).map((more) => ({
        ...more,
        ...figures,
        ...point,
        round: 1,
      })),
    );
}

test.each(all)('--goals runs all trials that the goals of %s need', (_, benchmark) => {
  const rows = rowsOf(benchmark, 1);
  const judged = benchmark.goals.map((goal) => evaluateGoal(goal, rows));
  expect(judged.filter(({ figure }) => figure === undefined)).toEqual([]);
});

test.each(all)('no goal of %s is met without figures', (_, benchmark) => {
  // In the second case all trials that the goals need have failed.
  for (const rows of [rowsOf(benchmark, null), [{ round: 1 }]]) {
    const judged = benchmark.goals.map((goal) => evaluateGoal(goal, rows));
    expect(judged.filter(({ isMet }) => isMet)).toEqual([]);
  }
});

test.each(all)(
  'the answer of %s has a question mark for each missing figure',
  { tags: 'slow' },
  (_, benchmark) => {
    for (const rows of [rowsOf(benchmark, null), []]) {
      const { answer } = benchmark.conclude(rows);
      expect(answer).toContain('?');
      expect(answer).not.toMatch(/NaN|undefined|∞/);
    }
  },
);

test.each(all)('the quick trials of %s vary the same columns as the full ones', (_, benchmark) => {
  const namesIn = (size: 'full' | 'quick') =>
    new Set(benchmark.points(size).flatMap((point) => Object.keys(point)));
  expect(namesIn('quick')).toEqual(namesIn('full'));
});
