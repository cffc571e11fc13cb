/** The capacity of a seed: long peer lists, thousands of peers that register at once, restarts. */

import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, numbersOf, rowsWith } from '@hearsay/studies/rows';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import type { SeedOptions, SeedResult } from './child.js';

const amounts = {
  full: {
    lists: [1_000, 10_000, 100_000],
    forMs: 2_000,
    storm: { peers: 10_000, held: 1_000, settleMs: 3_000, restMs: 10_000 },
    restarted: 1_000,
  },
  quick: {
    lists: [10],
    forMs: 20,
    storm: { peers: 10, held: 5, settleMs: 0, restMs: 100 },
    restarted: 10,
  },
} as const;

const columns = {
  trial: { title: 'trial' },
  peers: { title: 'peers' },
  listsPerS: { title: 'lists per second' },
  listBytes: { title: 'bytes per list' },
  peerKb: { title: 'kB of memory per listed peer' },
  registrationsPerS: { title: 'registrations per second' },
  listedS: { title: 'seconds until all are listed' },
  cpuMs: { title: 'CPU ms per peer' },
  mb: { title: 'MB of memory, total' },
  idleCpu: { title: 'of a CPU core, idle with 1,000 connections', isShare: true },
};

export const seeds: Benchmark = {
  question: 'Seed capacity',
  setting:
    'list: a seed without sockets sends its list. storm: peers register with a real seed, 200 at ' +
    'a time, each from its own IP. restart: a seed with a data file is killed and started again.',
  varied: ['trial', 'peers'],
  columns,
  trials: (size) => {
    const { lists, forMs, storm, restarted } = amounts[size];
    return [
      ...lists.map((peers) => ({ kind: 'list', peers, forMs }) as const),
      { kind: 'storm', ...storm } as const,
      ...(['alone', 'majority'] as const).map(
        (decide) => ({ kind: 'restart', peers: restarted, decide }) as const,
      ),
    ].map((options: SeedOptions) => ({
      point: {
        trial: options.kind === 'restart' ? `restart, ${options.decide}` : options.kind,
        peers: options.peers,
      },
      measure: async () => {
        const module = new URL('./child.js', import.meta.url);
        return [{ ...emptyRow, ...(await runInChild<SeedResult>(module, options)) }];
      },
    }));
  },
  conclude: (rows) => {
    const lists = rowsWith(rows, { trial: 'list' });
    const longest = Math.max(...numbersOf(lists, 'peers'));
    const at = (column: keyof typeof columns) => medianAt(rows, column, { trial: 'storm' });
    return {
      answer:
        `When ${formatNumber(at('peers'))} peers join at once, a seed registers ` +
        `${formatNumber(at('registrationsPerS'))} per second and lists all of them after ` +
        `${formatNumber(at('listedS'), 1)} s. With ${formatNumber(longest)} peers listed, each ` +
        `takes ${formatNumber(medianAt(lists, 'peerKb', { peers: longest }), 1)} kB of memory.`,
      panels: [
        {
          rows: lists,
          ...{ x: 'peers', y: 'listsPerS', isLogX: true, isLogY: true },
        },
      ],
    };
  },
  isNeededForGoals: ({ trial }) => trial === 'storm',
  goals: [
    {
      name: 'idle seed with 1,000 connections: share of a CPU core',
      unit: '',
      must: { atMost: 0.003 },
      of: (rows) => medianAt(rows, 'idleCpu', { trial: 'storm' }),
    },
  ],
};

/** Gives every row all columns. */
const emptyRow = Object.fromEntries(
  Object.keys(columns)
    .filter((name) => name !== 'trial' && name !== 'peers')
    .map((name) => [name, null]),
);
