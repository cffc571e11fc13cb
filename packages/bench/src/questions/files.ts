/**
 * File sharing compared with a plain copy over TCP, which verifies nothing. The time ends when the
 * file has its final name. The CPU is the bottleneck. The plain copy runs without loss, because
 * dropping TCP packets needs administrator rights.
 */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quantileOf } from '@hearsay/common/averages';
import { Random } from '@hearsay/common/random';
import { rangeOf, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import type { Benchmark, Size } from '../benchmark.js';
import { ratioOf, withPlainShare } from '../goals.js';
import { LossyTraffic } from '../measuring/lossy-traffic.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { withNodes } from '../system.js';
import { hearsayFileSharing } from '../systems/hearsay-processes.js';
import { plainCopy } from '../systems/plain-copy.js';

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
type Point = (typeof points)[number];

export const files: Benchmark<Point> = {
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
  points: () => points,
  measure,
  conclude: (rows) => {
    const table = withPlainShare(rows, 'mbPerS', () => plain);
    // The rounds differ more than the trials do, so medians would suggest that loss helps.
    const rate = (point: Row) => rangeOf(rowsWith(rows, point), 'mbPerS');
    const named = rowsWith(rows, { holders: 1 }).map((row) => ({
      ...row,
      system: `${row.system}, ${row.lossPercent} % loss`,
    }));
    return {
      answer:
        `Over loopback, Hearsay transfers ${rate(singleProvider)} MB per second. A plain copy ` +
        `over TCP reaches ${rate(plain)} MB per second. With 5 % of datagrams lost, Hearsay ` +
        `reaches ${rate(withLoss)} MB per second. Overlapping ranges differ only by noise.`,
      table,
      panels: [{ rows: named, x: 'system', y: 'mbPerS' }],
    };
  },
  isNeededForGoals: ({ holders }) => holders === 1,
  goals: [
    {
      name: 'MB per second: hearsay against a plain copy over TCP',
      must: { atLeast: 0.3 },
      ...ratioOf('mbPerS', singleProvider, plain),
    },
    {
      name: 'the same, with 5 % of datagrams lost each way',
      must: { atLeast: 0.1 },
      ...ratioOf('mbPerS', withLoss, plain),
    },
  ],
};

/** Fetches the file once to warm up, and then several times until it is on the disk. */
async function measure({ system, holders, lossPercent }: Point, size: Size): Promise<Row[]> {
  const { megabytes, times } = amounts[size];
  const [file, fetched] = [join(trialFolder(), 'file.bin'), trialFolder()];
  writeFileSync(file, randomBytes(1e6 * megabytes));
  const traffic = new LossyTraffic(new Random(1), lossPercent / 100);
  const sharing = system === 'hearsay' ? hearsayFileSharing(file, traffic) : plainCopy(file);
  return withNodes(sharing, holders, async (network) => {
    const tookMs: number[] = [];
    for (let time = 0; time <= times; time += 1) {
      const sinceMs = performance.now();
      await network.fetch(join(fetched, String(time)));
      tookMs.push(performance.now() - sinceMs);
    }
    return [{ mbPerS: (1_000 * megabytes) / (quantileOf(tookMs.slice(1), 0.5) ?? Number.NaN) }];
  });
}
