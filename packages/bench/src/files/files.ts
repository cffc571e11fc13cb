/** File sharing compared with a plain copy over TCP, which verifies nothing. */

import { quantileOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { groupsOf, medianAt } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import { ratioOf, roundColumn } from '../goals.js';
import type { TrialOptions, TrialResult } from './child.js';

const amounts = { full: { megabytes: 200, times: 5 }, quick: { megabytes: 1, times: 1 } } as const;

const plain = { system: 'plain copy over TCP', holders: 1, lossPercent: 0 } as const;
const singleProvider = { system: 'hearsay', holders: 1, lossPercent: 0 } as const;
const withLoss = { system: 'hearsay', holders: 1, lossPercent: 5 } as const;
const points = [
  plain,
  singleProvider,
  { ...singleProvider, holders: 2 },
  withLoss,
  { ...withLoss, holders: 2 },
];

export const files: Benchmark = {
  question: 'File transfer speed',
  setting:
    `A file of ${amounts.full.megabytes} MB, from the disk of one process to that of another, ` +
    'over loopback. Hearsay checks its SHA-256 and flushes it to disk; the plain copy does ' +
    'neither.',
  varied: ['system', 'holders', 'lossPercent'],
  columns: {
    system: { title: 'system' },
    holders: { title: 'providers' },
    lossPercent: { title: '% of datagrams lost each way' },
    mbPerS: { title: 'MB per second' },
    ofPlain: { title: 'relative to the plain copy', isShare: true },
  },
  derived: ['ofPlain'],
  trials: (size) =>
    points.map((point) => ({ point, measure: async () => [await measure(point, size)] })),
  conclude: (rows) => {
    const table = withPlainShare(rows);
    const rate = formatNumber(medianAt(rows, 'mbPerS', singleProvider));
    const share = (point: Row) => {
      const median = medianAt(table, 'ofPlain', point);
      return Number.isNaN(median) ? '?' : formatPercent(median);
    };
    return {
      answer:
        `Hearsay transfers ${rate} MB per second, verified and on disk: ${share(singleProvider)} ` +
        'of the speed of a plain copy over TCP. With 5 % of datagrams lost each way: ' +
        `${share(withLoss)}.`,
      table,
      panels: [{ x: 'lossPercent', y: 'mbPerS', series: 'system' }],
    };
  },
  isNeededForGoals: ({ holders }) => holders === 1,
  goals: [
    {
      name: 'MB per second: hearsay against a plain copy over TCP',
      ...{ unit: '×', must: { atLeast: 0.3 } },
      of: ratioOf('mbPerS', singleProvider, plain),
    },
    {
      name: 'the same, with 5 % of datagrams lost each way',
      ...{ unit: '×', must: { atLeast: 0.1 } },
      of: ratioOf('mbPerS', withLoss, plain),
    },
  ],
};

/** Adds to each row its share of the plain copy's rate in the same round. */
function withPlainShare(rows: readonly Row[]): Row[] {
  return groupsOf(rows, [roundColumn]).flatMap((round) =>
    round.map((row) => {
      const { system, holders, lossPercent } = row;
      const point = { system, holders, lossPercent } as Row;
      const share = ratioOf('mbPerS', point, plain)(round);
      return { ...row, ofPlain: Number.isFinite(share) ? share : null };
    }),
  );
}

async function measure(
  { system, holders, lossPercent }: (typeof points)[number],
  size: keyof typeof amounts,
): Promise<Row> {
  const { megabytes, times } = amounts[size];
  const options: TrialOptions = { system, holders, lossShare: lossPercent / 100, megabytes, times };
  const tookMs = await runInChild<TrialResult>(new URL('./child.js', import.meta.url), options);
  return { mbPerS: (1_000 * megabytes) / (quantileOf(tookMs, 0.5) ?? Number.NaN) };
}
