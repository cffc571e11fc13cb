/** Gossip among real processes as users run them: latency and maximum throughput. */

import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, numbersOf, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark, Trial } from '../benchmark.js';
import { runInChild } from '../child.js';
import { type Goal, ratioOf } from '../goals.js';
import { installRivals, isSerf, missingProgram, serfFigures, serfSystems } from '../rivals.js';
import type { ProcessOptions, ProcessSystem, RateResult } from './child.js';

/** Messages per second at which each message travels alone. */
const slow = 10;
/** Node compiles frequently used code, which takes a while with fifty processes. */
const [atFirst, later] = ['just started', 'later'];
/** The message rate and the number of processes that the goals are about. */
const goalRate = 2_000;
const goalRateText = formatNumber(goalRate);
const goalNodes = 50;

/** The first rate meets processes that have just started. */
const amounts = {
  full: {
    nodes: [20, goalNodes],
    rates: {
      hearsay: [slow, 200, slow, 1_000, goalRate, 4_000],
      serf: [slow, 50, slow, 100, 200],
    },
    ...{ forMs: 30_000, settleMs: 4_000 },
  },
  quick: {
    nodes: [3],
    rates: { hearsay: [slow, slow], serf: [slow, slow] },
    ...{ forMs: 300, settleMs: 700 },
  },
} as const;

export const processes: Benchmark = {
  question: 'Throughput of 50 processes',
  setting:
    'Processes with default settings on loopback; they take turns to send at a fixed rate for 30 ' +
    's. Hearsay runs three seeds as well.',
  varied: ['system', 'nodes', 'when', 'rate'],
  columns: {
    system: { title: 'system' },
    nodes: { title: 'processes' },
    when: { title: 'when' },
    rate: { title: 'messages per second, all processes' },
    lost: { title: 'deliveries lost', isShare: true },
    toAllP50Ms: { title: 'ms to reach all processes, median' },
    toAllP99Ms: { title: 'ms to reach all processes, 99th percentile' },
    cpu: { title: 'of a CPU core per process', isShare: true },
    mb: { title: 'MB of memory per process' },
  },
  trials: (size) =>
    amounts[size].nodes.flatMap((nodes) =>
      (['hearsay', ...serfSystems] as const).map((system) => trialOf(system, nodes, size)),
    ),
  conclude: (rows) => {
    const nodes = Math.max(...rows.map((row) => Number(row.nodes)));
    const soon = (system: ProcessSystem) =>
      formatNumber(medianAt(rows, 'toAllP50Ms', { system, nodes, when: later, rate: slow }));
    const most = (system: ProcessSystem) => formatNumber(highestLossless(rows, { system, nodes }));
    return {
      answer:
        `A message reaches ${formatNumber(nodes)} processes in ${soon('hearsay')} ms (` +
        `${serfFigures(rows, (serf) => `${soon(serf)} ms`)}), and up to ${most('hearsay')} ` +
        `messages per second arrive without loss (${serfFigures(rows, most)}).`,
      panels: [
        {
          rows: rows.filter((row) => row.nodes === nodes && row.when === later),
          ...{ x: 'rate', y: 'toAllP50Ms', series: 'system', isLogX: true, isLogY: true },
        },
        {
          rows: rows.filter((row) => row.nodes === nodes && row.when === later),
          ...{ x: 'rate', y: 'lost', series: 'system', isLogX: true },
        },
      ],
    };
  },
  isNeededForGoals: ({ system, nodes }) =>
    nodes === goalNodes && (system === 'hearsay' || system === 'serf'),
  goals: [
    latencyGoal('toAllP50Ms', 'median', 1 / 50),
    latencyGoal('toAllP99Ms', '99th percentile', 1 / 20),
    {
      name: `${goalNodes} processes, ${goalRateText} messages/s for 30 s: deliveries lost`,
      unit: '',
      must: { atMost: 0 },
      isForEachRound: true,
      of: (rows) => medianAt(rows, 'lost', { system: 'hearsay', nodes: goalNodes, rate: goalRate }),
    },
  ],
};

function latencyGoal(column: string, name: string, atMost: number): Goal {
  const point = { nodes: goalNodes, when: later, rate: slow };
  return {
    name: `${goalNodes} processes, time to all, ${name}: hearsay against serf`,
    unit: '×',
    must: { atMost },
    of: ratioOf(column, { ...point, system: 'hearsay' }, { ...point, system: 'serf' }),
  };
}

/** The highest rate without a loss in any round; 0 if there is none, NaN without rows. */
function highestLossless(rows: readonly Row[], point: Row): number {
  const own = rowsWith(rows, point);
  if (own.length === 0) return Number.NaN;
  const isLossless = (rate: number) =>
    numbersOf(rowsWith(own, { rate }), 'lost').every((x) => x === 0);
  return Math.max(0, ...numbersOf(own, 'rate').filter(isLossless));
}

function trialOf(system: ProcessSystem, nodes: number, size: keyof typeof amounts): Trial {
  const { rates, forMs, settleMs } = amounts[size];
  return {
    point: { system, nodes },
    missingRequirement: () =>
      isSerf(system) ? (missingProgram('serf') ?? installRivals()) : undefined,
    measure: async () => {
      const own = rates[isSerf(system) ? 'serf' : system];
      const options: ProcessOptions = { system, nodes, rates: own, forMs, settleMs };
      const paces = await runInChild<RateResult[]>(new URL('./child.js', import.meta.url), options);
      return paces.map((pace, n) => ({ when: n === 0 ? atFirst : later, ...pace }));
    },
  };
}
