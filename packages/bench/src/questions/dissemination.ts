/** Gossip among the nodes of one process: latency and throughput. */
import { formatNumber } from '@hearsay/common/number-format';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark, Size } from '../benchmark.js';
import { numberAt, ratioOf } from '../figures.js';
import type { Goal } from '../goals.js';
import { usualDegree } from '../graph.js';
import { latencyOf, measureGossip } from '../measuring/load-driver.js';
import type { InProcess, System } from '../system.js';
import { bareFlood, rawTcp } from '../systems/bare.js';
import { gossipsub } from '../systems/gossipsub.js';
import { hearsayInProcess } from '../systems/hearsay-in-process.js';
import { nats } from '../systems/nats.js';

const amounts = {
  full: { sizes: [20, 50, 100], alone: 300, inFlight: [16, 64, 256], warmUpMs: 700, forMs: 2_000 },
  quick: { sizes: [10], alone: 3, inFlight: [4], warmUpMs: 50, forMs: 200 },
} as const;

/** The network size that the goals are about. */
const goalNodes = 50;

const systems = {
  hearsay: hearsayInProcess(),
  'hearsay, no log': hearsayInProcess({ hasNoLog: true }),
  gossipsub: gossipsub(),
  'gossipsub, signed': gossipsub({ isSigned: true }),
  nats,
  'bare flood': bareFlood,
  'raw tcp': rawTcp,
};
type SystemName = keyof typeof systems;

export const dissemination: Benchmark = {
  question: 'Gossip latency and throughput',
  setting:
    `Nodes of one process on loopback, the same random graph for all systems, ${usualDegree} ` +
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
    amounts[size].sizes.flatMap((nodes) =>
      Object.entries(systems).map(([name, system]) => ({
        point: { system: name, nodes },
        missingRequirement: system.missingRequirement,
        measure: () => measure(system, nodes, size),
      })),
    ),
  conclude: (rows) => {
    const nodes = rows.some((row) => row.nodes === goalNodes) ? goalNodes : Number(rows[0]?.nodes);
    const inFlight = Math.max(...rows.map((row) => Number(row.inFlight)));
    const at = (system: SystemName) =>
      numberAt(rows, 'deliveriesPerCpuS', { system, nodes, inFlight });
    const soon = (system: SystemName) =>
      numberAt(rows, 'toAllP50Ms', { system, nodes, inFlight: 1 }, 1);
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
          x: 'nodes',
          y: 'toAllP50Ms',
          series: 'system',
          isLogY: true,
        },
        {
          title: `${nodes} nodes under load`,
          rows: rows.filter((row) => row.nodes === nodes && row.inFlight !== 1),
          x: 'inFlight',
          y: 'deliveriesPerCpuS',
          series: 'system',
          isLogX: true,
          isLogY: true,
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

/** Returns one row for the messages that travel alone, and one for each load. */
async function measure(system: System<InProcess>, nodes: number, size: Size): Promise<Row[]> {
  const { alone, inFlight, warmUpMs, forMs } = amounts[size];
  const plan = {
    nodes,
    alone,
    loads: inFlight.map((count) => ({ inFlight: count })),
    warmUpMs,
    forMs,
  };
  const { toAllMs, nodeMb, loads } = await measureGossip(system, plan);
  return [
    { inFlight: 1, ...latencyOf(toAllMs), lost: 1 - toAllMs.length / alone, nodeMb },
    ...loads.map(({ bytes: _, ...figures }, n) => ({
      inFlight: inFlight[n] as number,
      ...figures,
    })),
  ];
}
