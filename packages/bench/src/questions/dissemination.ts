/**
 * Gossip among the nodes of one process: latency and throughput. All nodes share one CPU core, so
 * deliveries per CPU second say more than deliveries per second.
 *
 * This drives the core of the assignment's gossip directly, so it is not compared with other
 * products; pubsub.ts does that. Hearsay does all that a peer normally does, but has no seeds,
 * since the graph is given. `bare flood` and `raw tcp` are the upper limits of this runtime
 * (systems/bare.ts).
 */
import { formatNumber } from '@hearsay/common/number-format';
import { numberAt, numbersOf, roughlyAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn } from '../benchmark.js';
import { ratioOf } from '../goals.js';
import { usualDegree } from '../graph.js';
import { latencyOf, measureGossip } from '../measuring/load-driver.js';
import { bare } from '../systems/bare.js';
import { hearsayInProcess } from '../systems/hearsay-in-process.js';

const amounts = {
  full: { sizes: [20, 50, 100], alone: 300, inFlight: [16, 64, 256], warmUpMs: 700, forMs: 2_000 },
  // Among six nodes, a message must still be forwarded to reach all of them.
  quick: { sizes: [6], alone: 3, inFlight: [4], warmUpMs: 50, forMs: 200 },
} as const;

/** The network size that the goals are about. */
const goalNodes = 50;

const systems = {
  hearsay: hearsayInProcess(),
  'hearsay, no log': hearsayInProcess({ hasNoLog: true }),
  'bare flood': bare({ isFlooding: true }),
  'raw tcp': bare({ isFlooding: false }),
};
type SystemName = keyof typeof systems;

export const dissemination: Benchmark<{ system: SystemName; nodes: number }> = {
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
  points: (size) =>
    amounts[size].sizes.flatMap((nodes) => namesIn(systems).map((system) => ({ system, nodes }))),
  measure: async ({ system, nodes }, size) => {
    const { alone, inFlight } = amounts[size];
    const plan = { ...amounts[size], nodes, loads: inFlight.map((count) => ({ inFlight: count })) };
    const { toAllMs, nodeMb, loads } = await measureGossip(systems[system], plan);
    const lost = 1 - toAllMs.length / alone;
    return [{ inFlight: 1, ...latencyOf(toAllMs), lost, nodeMb }, ...loads];
  },
  conclude: (rows) => {
    const nodes = rows.some((row) => row.nodes === goalNodes) ? goalNodes : Number(rows[0]?.nodes);
    const inFlight = highestFairLoad(rowsWith(rows, { nodes }));
    const at = (system: SystemName) =>
      roughlyAt(rows, 'deliveriesPerCpuS', { system, nodes, inFlight });
    const soon = (system: SystemName) =>
      numberAt(rows, 'toAllP50Ms', { system, nodes, inFlight: 1 }, 1);
    return {
      answer:
        `A message reaches ${formatNumber(nodes)} nodes in one process in ${soon('hearsay')} ms ` +
        `(bare flood: ${soon('bare flood')} ms). With ${formatNumber(inFlight)} messages in ` +
        `flight, Hearsay makes ${at('hearsay')} deliveries per CPU second (bare flood: ` +
        `${at('bare flood')}).`,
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
    nodes === goalNodes && (system === 'hearsay, no log' || system === 'bare flood'),
  goals: [16, 64].map((inFlight) => {
    const at = (system: SystemName) => ({ system, nodes: goalNodes, inFlight });
    return {
      name: `deliveries/s, ${inFlight} in flight: hearsay, no log against bare flood`,
      must: { atLeast: 0.6 },
      wanted: 0.9,
      ...ratioOf('deliveriesPerS', at('hearsay, no log'), at('bare flood')),
    };
  }),
};

/** The most messages in flight that overload neither Hearsay nor the bare flood. */
function highestFairLoad(rows: readonly Row[]): number {
  const compared = rows.filter(({ system }) => system === 'hearsay' || system === 'bare flood');
  const isFair = (inFlight: number) => rowsWith(compared, { inFlight }).every(({ lost }) => !lost);
  return Math.max(...numbersOf(compared, 'inFlight').filter(isFair));
}
