/** The parts in which a busy peer spends most of its time, each measured alone. */

import { formatNumber } from '@hearsay/common/number-format';
import { medianAt } from '@hearsay/studies/rows';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import type { Goal } from '../goals.js';
import type { PartName } from './child.js';
import type { Amount, PartResult } from './measure-rate.js';

/** 2^20 entries are the maximum of the message list. */
const amounts = {
  full: { entries: 2 ** 20, forMs: 2_000 },
  quick: { entries: 2 ** 12, forMs: 20 },
} as const;

/** The parts that the goals are about. */
const goalParts: readonly PartName[] = [
  'digests: add',
  'digests: look up',
  'log lines to a file',
  'log lines, 150,000 a second',
];

const names: readonly PartName[] = [
  'codec: decode',
  'codec: encode',
  'framing: chunks to lines',
  'digests: add',
  'digests: look up',
  'digests: forget',
  'Set of texts: look up',
  'log lines to a file',
  'log lines, 150,000 a second',
  'simulator: segments',
];

export const parts: Benchmark = {
  question: 'Throughput of single components',
  setting: 'Gossip of 50 bytes, and a million digests in the message list.',
  varied: ['part'],
  columns: {
    part: { title: 'component' },
    perS: { title: 'per second' },
    mbPerS: { title: 'MB per second' },
    entryBytes: { title: 'bytes of memory per entry' },
    lost: { title: 'dropped', isShare: true },
  },
  trials: (size) =>
    names.map((part) => ({
      point: { part },
      measure: async () => {
        const measured = await measurePart(part, amounts[size]);
        const { perS, mbPerS = null, entryBytes = null, lost = null } = measured;
        return [{ perS, mbPerS, entryBytes, lost }];
      },
    })),
  conclude: (rows) => {
    const at = (part: PartName) => formatNumber(medianAt(rows, 'perS', { part }) / 1e6, 2);
    return {
      answer:
        `In one second, a component alone splits ${at('framing: chunks to lines')} million ` +
        `messages out of a stream, decodes ${at('codec: decode')} million, looks up ` +
        `${at('digests: look up')} million digests, or logs ${at('log lines to a file')} million ` +
        'lines.',
      panels: [{ x: 'part', y: 'perS', isLogY: true }],
    };
  },
  isNeededForGoals: ({ part }) => goalParts.includes(part as PartName),
  goals: [
    goal('digests: add', 'entryBytes', 'bytes of memory per digest', ' B', { atMost: 24 }),
    goal('digests: look up', 'perS', 'digest lookups per second', '', { atLeast: 5e6 }),
    goal('log lines to a file', 'perS', 'log lines per second', '', { atLeast: 150_000 }, 300_000),
    goal('log lines, 150,000 a second', 'lost', 'share of these dropped', '', { atMost: 0 }),
  ],
};

function goal(
  part: PartName,
  column: string,
  name: string,
  unit: string,
  must: Goal['must'],
  wanted?: number,
): Goal {
  const of: Goal['of'] = (rows) => medianAt(rows, column, { part });
  const isForEachRound = column === 'lost';
  return { name, unit, must, isForEachRound, of, ...(wanted === undefined ? {} : { wanted }) };
}

function measurePart(part: PartName, amount: Amount): Promise<PartResult> {
  return runInChild<PartResult>(new URL('./child.js', import.meta.url), { part, ...amount });
}
