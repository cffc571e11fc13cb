/** Gossip among the nodes of one process: latency and throughput. */

import { quantileOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt } from '@hearsay/studies/rows';
import type { Benchmark, Trial } from '../benchmark.js';
import { runInChild } from '../child.js';
import { type Goal, ratioOf } from '../goals.js';
import { installRivals, missingProgram } from '../rivals.js';
import type { SystemName, TrialOptions, TrialResult } from './child.js';

const amounts = {
  full: {
    nodes: [20, 50, 100],
    ...{ alone: 300, inFlight: [16, 64, 256], warmUpMs: 700, forMs: 2_000 },
  },
  quick: { nodes: [10], alone: 3, inFlight: [4], warmUpMs: 50, forMs: 200 },
} as const;

const degree = 8;
/** The network size that the goals are about. */
const goalNodes = 50;

const systems: readonly SystemName[] = [
  'hearsay',
  'hearsay, no log',
  'gossipsub',
  'gossipsub, signed',
  'nats',
  'bare flood',
  'raw tcp',
];

export const dissemination: Benchmark = {
  question: 'Gossip latency and throughput',
  setting:
    `Nodes of one process on loopback, the same random graph for all systems, ${degree} ` +
    'neighbors each, messages of 50 bytes.',
  varied: ['system', 'nodes', 'inFlight'],
  columns: {
    system: { title: 'system' },
    nodes: { title: 'nodes' },
    inFlight: { title: 'messages in flight' },
    toAllP50Ms: { title: 'ms to reach all nodes, median' },
    toAllP99Ms: { title: 'ms to reach all nodes, 99th percentile' },
    deliveriesPerS: { title: 'deliveries per second' },
    deliveriesPerCpuS: { title: 'deliveries per CPU second' },
    copies: { title: 'copies received per delivery' },
    lost: { title: 'messages not delivered to all within 3 s', isShare: true },
    nodeMb: { title: 'MB of memory per node' },
  },
  trials: (size) =>
    amounts[size].nodes.flatMap((nodes) => systems.map((system) => trialOf(system, nodes, size))),
  conclude: (rows) => {
    const nodes = rows.some((row) => row.nodes === goalNodes) ? goalNodes : Number(rows[0]?.nodes);
    const inFlight = Math.max(...rows.map((row) => Number(row.inFlight)));
    const at = (system: SystemName) =>
      formatNumber(medianAt(rows, 'deliveriesPerCpuS', { system, nodes, inFlight }));
    const soon = (system: SystemName) =>
      formatNumber(medianAt(rows, 'toAllP50Ms', { system, nodes, inFlight: 1 }), 1);
    return {
      answer:
        `A message reaches ${formatNumber(nodes)} nodes in ${soon('hearsay')} ms (gossipsub: ` +
        `${soon('gossipsub')} ms). A CPU second makes ${at('hearsay')} deliveries with logging ` +
        `and ${at('hearsay, no log')} without (bare flood: ` +
        `${at('bare flood')}, gossipsub: ${at('gossipsub')}).`,
      table: rows.filter((row) => row.nodes === nodes),
      panels: [
        {
          title: 'One message at a time',
          rows: rows.filter((row) => row.inFlight === 1),
          ...{ x: 'nodes', y: 'toAllP50Ms', series: 'system', isLogY: true },
        },
        {
          title: `${nodes} nodes under load`,
          rows: rows.filter((row) => row.nodes === nodes && row.inFlight !== 1),
          ...{ x: 'inFlight', y: 'deliveriesPerCpuS', series: 'system' },
          ...{ isLogX: true, isLogY: true },
        },
      ],
    };
  },
  isNeededForGoals: ({ system, nodes }) =>
    nodes === goalNodes && system !== 'nats' && system !== 'raw tcp',
  goals: [
    ...[
      { inFlight: 16, plain: [5, 8], signed: [17, 25] },
      { inFlight: 64, plain: [9, 15], signed: [28, 45] },
    ].flatMap(({ inFlight, plain, signed }) => [
      throughputGoal('hearsay', 'gossipsub', inFlight, plain),
      throughputGoal('hearsay', 'gossipsub, signed', inFlight, signed),
    ]),
    ...[16, 64].map((inFlight) =>
      throughputGoal('hearsay, no log', 'bare flood', inFlight, [0.6, 0.9]),
    ),
    latencyGoal('toAllP50Ms', 'median', 1 / 2),
    latencyGoal('toAllP99Ms', '99th percentile', 1 / 3),
  ],
};

function throughputGoal(
  system: SystemName,
  other: SystemName,
  inFlight: number,
  [atLeast = 0, wanted = 0]: readonly number[],
): Goal {
  const point = { nodes: goalNodes, inFlight };
  return {
    name: `deliveries/s, ${inFlight} in flight: ${system} against ${other}`,
    unit: '×',
    must: { atLeast },
    wanted,
    of: ratioOf('deliveriesPerS', { ...point, system }, { ...point, system: other }),
  };
}

function latencyGoal(column: string, name: string, atMost: number): Goal {
  const point = { nodes: goalNodes, inFlight: 1 };
  return {
    name: `time to all, ${name}: hearsay against gossipsub`,
    unit: '×',
    must: { atMost },
    of: ratioOf(column, { ...point, system: 'hearsay' }, { ...point, system: 'gossipsub' }),
  };
}

function trialOf(system: SystemName, nodes: number, size: keyof typeof amounts): Trial {
  const { alone, inFlight, warmUpMs, forMs } = amounts[size];
  const loads = inFlight.map((count) => ({ inFlight: count }));
  const options = { ...{ system, nodes, degree, alone, loads }, warmUpMs, forMs, paddingBytes: 0 };
  return {
    point: { system, nodes },
    missingRequirement: () => missingRequirementOf(system),
    measure: async () => {
      const { toAllMs, nodeMb, loads } = await runTrial(options);
      const none = { toAllP50Ms: null, toAllP99Ms: null, nodeMb: null };
      return [
        {
          inFlight: 1,
          toAllP50Ms: quantileOf(toAllMs, 0.5),
          toAllP99Ms: quantileOf(toAllMs, 0.99),
          ...{ deliveriesPerS: null, deliveriesPerCpuS: null, copies: null },
          ...{ lost: 1 - toAllMs.length / alone, nodeMb },
        },
        ...loads.map(({ deliveriesPerS, deliveriesPerCpuS, copiesPerDelivery, lost }, n) => ({
          ...{ inFlight: inFlight[n] as number, ...none },
          ...{ deliveriesPerS, deliveriesPerCpuS, copies: copiesPerDelivery, lost },
        })),
      ];
    },
  };
}

/** Runs one trial in a process of its own. */
export function runTrial(options: TrialOptions): Promise<TrialResult> {
  return runInChild<TrialResult>(new URL('./child.js', import.meta.url), options);
}

/** What this machine lacks for a system and how to install it, if anything. */
export function missingRequirementOf(system: SystemName): string | undefined {
  if (system === 'nats') return missingProgram('nats-server') ?? installRivals();
  return system.startsWith('gossipsub') ? installRivals() : undefined;
}
