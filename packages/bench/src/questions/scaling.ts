/**
 * The cost of a delivery as the network, its degree, its load and its messages grow. Under full
 * load a delivery is much cheaper, because several messages share each read and write. This
 * advantage shrinks as more nodes share the CPU's caches.
 */

import { meanOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, numberAt, numbersOf, rangeOf, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import type { Benchmark } from '../benchmark.js';
import { measureGossip } from '../measuring/load-driver.js';
import { hearsayInProcess } from '../systems/hearsay-in-process.js';

/** The values of all dimensions that do not grow. */
const baseline = { nodes: 50, neighbors: 8, messagesPerS: 10, messageBytes: 50 };
const names: Readonly<Record<string, string>> = {
  messagesPerS: 'messages per second',
  messageBytes: 'bytes per message',
};

const fullValues = {
  nodes: [20, 50, 100, 200],
  neighbors: [4, 8, 16, 32],
  messagesPerS: [10, 40, 160],
  messageBytes: [50, 200, 800],
};
const amounts = {
  full: { values: fullValues, warmUpMs: 1_500, forMs: 5_000 },
  quick: { values: { nodes: [5, 10] }, warmUpMs: 50, forMs: 200 },
};

/** The number of messages in flight under full load. */
const fullInFlight = 64;
/** A message has this many bytes before its text. */
const headerBytes = 42;

export const scaling: Benchmark<{ grows: string; to: number }> = {
  question: 'Cost per delivery as the network grows',
  setting:
    `Hearsay with its logs, nodes of one process; ${baseline.nodes} nodes, ${baseline.neighbors} ` +
    `neighbors each, ${baseline.messagesPerS} messages of ${baseline.messageBytes} bytes per ` +
    'second. One of these parameters grows at a time.',
  varied: ['grows', 'to'],
  columns: {
    grows: { title: 'parameter that grows' },
    to: { title: 'value of the parameter' },
    cpuUs: { title: 'CPU µs per delivery' },
    copies: { title: 'copies received per delivery' },
    fullCpuUs: { title: `CPU µs per delivery with ${fullInFlight} messages in flight` },
  },
  points: (size) =>
    Object.entries(amounts[size].values).flatMap(([grows, all]) =>
      all.map((to) => ({ grows, to })),
    ),
  measure: async ({ grows, to }, size) => {
    const grown = { ...baseline, [grows]: to };
    const { nodes, neighbors, messagesPerS, messageBytes } = grown;
    const { loads } = await measureGossip(hearsayInProcess(), {
      ...amounts[size],
      nodes,
      degree: neighbors,
      alone: 0,
      // Full load comes first, so that all code is compiled afterwards even with few nodes.
      loads: [{ inFlight: fullInFlight }, { perS: messagesPerS }],
      paddingBytes: messageBytes - headerBytes,
    });
    const [full, steady] = loads;
    if (full === undefined || steady === undefined) throw new Error('nothing was measured');
    const cpuUs = 1e6 / steady.deliveriesPerCpuS;
    return [{ cpuUs, copies: steady.copies, fullCpuUs: 1e6 / full.deliveriesPerCpuS }];
  },
  conclude: (rows) => {
    const nameOf = (grows: unknown) => names[String(grows)] ?? String(grows);
    const named = rows.map((row) => ({ ...row, grows: nameOf(row.grows) }));
    const growth = (grows: string, column: string) => {
      const sizes = numbersOf(rowsWith(rows, { grows }), 'to');
      const [few, many] = [Math.min(...sizes), Math.max(...sizes)];
      const cost = (to: number) =>
        `${numberAt(rows, column, { grows, to })} µs with ${formatNumber(to)}`;
      return `${cost(few)} ${grows} and ${cost(many)}`;
    };
    const underLoad = `Under full load, a delivery costs ${growth('nodes', 'fullCpuUs')}.`;
    const steady =
      `At ${baseline.messagesPerS} messages per second, it costs ` +
      `${growth('neighbors', 'cpuUs')}. When one setting was measured several times, the ` +
      `results ranged from ${rangeOf(rows.filter(isBaseline), 'cpuUs')} µs, so small ` +
      'differences are noise.';
    return {
      // A quick run varies only the number of nodes.
      answer: rows.some(isBaseline) ? `${underLoad} ${steady}` : underLoad,
      table: named,
      panels: [
        {
          title: 'At a steady rate, without full load',
          rows: named,
          x: 'to',
          y: 'cpuUs',
          series: 'grows',
          isLogX: true,
          isLogY: true,
        },
      ],
    };
  },
  isNeededForGoals: ({ grows }) => grows === 'nodes',
  goals: [
    {
      name: 'exponent of the cost per delivery as nodes are added',
      unit: '',
      must: { atMost: 0.1 },
      of: (rows) => exponentIn(rows, 'nodes'),
    },
  ],
};

function isBaseline({ grows, to }: Row): boolean {
  return baseline[grows as keyof typeof baseline] === to;
}

function exponentIn(rows: readonly Row[], grows: string): number {
  const measuredSizes = new Set(rowsWith(rows, { grows }).map(({ to }) => Number(to)));
  return exponentOf(
    [...measuredSizes].map((to) => ({ size: to, cost: medianAt(rows, 'cpuUs', { grows, to }) })),
  );
}

/**
 * How a cost grows with a size: the slope of the least-squares line through the logarithms. NaN for
 * fewer than two sizes. Sizes and costs must be above 0.
 */
export function exponentOf(costs: readonly { size: number; cost: number }[]): number {
  const points = costs.map(({ size, cost }) => ({ x: Math.log(size), y: Math.log(cost) }));
  const x = meanOf(points.map((point) => point.x));
  const y = meanOf(points.map((point) => point.y));
  const covariance = points.reduce((sum, point) => sum + (point.x - x) * (point.y - y), 0);
  return covariance / points.reduce((sum, point) => sum + (point.x - x) ** 2, 0);
}
