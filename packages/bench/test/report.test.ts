/** The tables for the terminal. */
import type { Benchmark } from '@hearsay/bench/benchmark';
import { evaluateGoal, type Goal } from '@hearsay/bench/goals';
import { benchmarkLines, goalLines, summaryOf } from '@hearsay/bench/report';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import { expect, test } from 'vitest';

const style = { columns: 100, colors: colorsFor({ isTTY: false }, {}) };

test('a cell has the median of the rounds and their spread in percent', () => {
  expect(summaryOf([90, 100, 130])).toBe('100 ±20%');
  expect(summaryOf([12_345, 12_345])).toBe('12,300');
  expect(summaryOf([0.012_345])).toBe('0.012');
});

test('around a median of 0 the maximum replaces the spread', () => {
  expect(summaryOf([0, 0, 3])).toBe('0 (max 3)');
  expect(summaryOf([0, 0, 0.25], true)).toBe('0.0 % (max 25.0 %)');
});

test('shares are written in percent, and a tiny one is not written as 0', () => {
  expect([0, 0.0001, 0.5, 1].map((share) => summaryOf([share], true))).toEqual([
    '0.0 %',
    '<0.1 %',
    '50.0 %',
    '100 %',
  ]);
});

test('a missing figure is a dash, and an infinite one is endless', () => {
  expect(summaryOf([])).toBe('-');
  expect(summaryOf([Number.POSITIVE_INFINITY])).toBe('endless');
});

test('a benchmark has one line per point over all rounds, followed by its answer and conditions', () => {
  const benchmark: Pick<Benchmark, 'setting' | 'varied' | 'columns' | 'conclude'> = {
    setting: 'On loopback.',
    varied: ['system'],
    columns: {
      system: { title: 'system' },
      pace: { title: 'pace' },
      lost: { title: 'lost', isShare: true },
    },
    conclude: (rows) => ({ answer: `There are ${rows.length} rows.`, panels: [] }),
  };
  const rows = [
    { round: 1, system: 'ours', pace: 90, lost: 0 },
    { round: 1, system: 'theirs', pace: null, lost: 0.5 },
    { round: 2, system: 'ours', pace: 110, lost: 0 },
    { round: 2, system: 'theirs', pace: null, lost: 0.5 },
  ];
  const linesOf = (rounds: number, size: 'full' | 'quick') =>
    benchmarkLines(benchmark, { rows, rounds, size }, style);
  expect(linesOf(2, 'full')).toEqual([
    'system      pace    lost',
    '  ours  100 ±10%   0.0 %',
    'theirs         -  50.0 %',
    '',
    'There are 4 rows.',
    'On loopback. Medians of 2 runs.',
  ]);
  expect(linesOf(1, 'full').at(-1)).toBe('On loopback. One run only.');
  expect(linesOf(1, 'quick').at(-1)).toMatch(/^A quick run/);
});

test('each setup has a table of its own, without the columns that it does not measure', () => {
  const benchmark = {
    setting: 'Here.',
    varied: ['setup'],
    columns: { setup: { title: 'setup' }, pace: { title: 'pace' }, mb: { title: 'mb' } },
    conclude: () => ({ answer: 'So fast.', panels: [] }),
  };
  const rows = [
    { setup: 'small', pace: 1000, mb: null },
    { setup: 'large', pace: null, mb: 20 },
  ];
  expect(benchmarkLines(benchmark, { rows, rounds: 1, size: 'full' }, style).join('\n')).toBe(
    'setup   pace\nsmall  1,000\n\nsetup  mb\nlarge  20\n\nSo fast.\nHere. One run only.',
  );
});

test('each goal is met, missed or not measured, with its limit, figure and rounds', () => {
  const goalOf = (name: string, must: Goal['must'], column: string): Goal => ({
    name,
    must,
    unit: ' ms',
    of: ([row]) => Number(row?.[column] ?? Number.NaN),
  });
  const rows = [
    { round: 1, time: 4 },
    { round: 2, time: 6 },
  ];
  const judgements = [
    evaluateGoal({ ...goalOf('soon', { atMost: 5 }, 'time'), wanted: 2 }, rows),
    evaluateGoal(goalOf('late', { atLeast: 7 }, 'time'), rows),
    evaluateGoal(goalOf('ever', { atLeast: 7 }, 'nothing'), rows),
  ];
  expect(goalLines(judgements, style).map((line) => line.trimEnd())).toEqual([
    '        goal           must      measured  rounds',
    'MET     soon  ≤ 5 ms (2 ms)          5 ms  4 to 6',
    'MISSED  late         ≥ 7 ms          5 ms  4 to 6',
    '????    ever         ≥ 7 ms  not measured',
  ]);
});
