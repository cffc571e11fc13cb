import { expect, test } from 'vitest';
import { resultTable, type SoakRun } from '../../../src/cluster/start/soak.js';

const runOf = (removedAfterMs: number | null): SoakRun => ({
  how: 'killed',
  victim: '127.0.0.1:6001',
  formedAfterMs: 500,
  reportedAfterMs: 700,
  removedAfterMs,
  listedAt: 2,
  removedAt: 2,
  wronglyRemoved: [],
  good: true,
});

test.each([
  [[1_000, 4_000], '2.5 s', '4.0 s'],
  [[1_000, null, 4_000], '4.0 s', 'never'],
])('removals after %j ms have the median %s, and the worst is %s', (times, ...expected) => {
  const footer = resultTable(times.map(runOf)).slice(-2);
  expect(footer.map((line) => line.trim().split(/ {2,}/).at(-1))).toEqual(expected);
});
