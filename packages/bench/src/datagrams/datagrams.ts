/** Gossip by datagram with packet loss: deliveries, latency and cost. */

import { quantileOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { groupsOf, medianAt, rowsWith } from '@hearsay/studies/rows';
import type { Row, Value } from '@hearsay/studies/study';
import type { Benchmark } from '../benchmark.js';
import { runInChild } from '../child.js';
import { type Goal, ratioOf } from '../goals.js';
import type { TrialOptions, TrialResult } from './child.js';

const amounts = {
  full: {
    ...{ nodes: [6, 50], lossPercent: [0, 5, 10, 20, 40] },
    ...{ messages: 200, warmUpMessages: 50, messagesPerS: 10, plainLostMs: 3_000 },
  },
  quick: {
    ...{ nodes: [6], lossPercent: [20] },
    ...{ messages: 10, warmUpMessages: 2, messagesPerS: 50, plainLostMs: 300 },
  },
} as const;

const degree = 4;
/** With its timestamp a message has fifty bytes. */
const textBytes = 31;
/** The promised maximum time until a message has reached all nodes. */
const deliveryGoalMs = 10_000;
/** By then neighbors have compared their messages, so what is still missing is lost. */
const lostMs = 60_000;
/** The loss for which the promise holds. */
const goalLossPercent = 20;
const goalNodes = 50;

const systems: readonly TrialOptions['system'][] = ['hearsay', 'plain datagrams'];

export const datagrams: Benchmark = {
  question: 'Delivery under datagram loss',
  setting:
    'Nodes of one process on loopback; the classic graph of six nodes, or a random one of ' +
    `${goalNodes} with ${degree} neighbors each; ` +
    `${amounts.full.messagesPerS} messages of 50 bytes per second.`,
  varied: ['nodes', 'system', 'lossPercent'],
  columns: {
    nodes: { title: 'nodes' },
    system: { title: 'system' },
    lossPercent: { title: '% of datagrams lost' },
    made: { title: 'deliveries made', isShare: true },
    late: { title: 'messages not delivered to all within 10 s', isShare: true },
    toAllP50Ms: { title: 'ms to reach all nodes, median' },
    toAllP99Ms: { title: 'ms to reach all nodes, 99th percentile' },
    datagrams: { title: 'datagrams per delivery' },
    bytes: { title: 'bytes per delivery' },
    linkBytes: { title: 'of these over TCP' },
  },
  trials: (size) => {
    const { nodes, lossPercent } = amounts[size];
    return nodes.flatMap((count) =>
      lossPercent.flatMap((loss) =>
        systems.map((system) => ({
          point: { nodes: count, system, lossPercent: loss },
          measure: async () => [await measure(system, count, loss, size)],
        })),
      ),
    );
  },
  conclude: (rows) => {
    const sizes = groupsOf(rows, ['nodes']).map(([first]) => Number(first?.nodes));
    const nodes = sizes.at(-1) ?? goalNodes;
    const made = (system: TrialOptions['system'], count: number) => {
      const share = medianAt(rows, 'made', pointOf(system, count));
      return Number.isNaN(share) ? '?' : formatPercent(share);
    };
    const shares = sizes.map(
      (count) =>
        `${made('hearsay', count)} among ${count} nodes ` +
        `(plain datagrams: ${made('plain datagrams', count)})`,
    );
    const bytes = (system: TrialOptions['system']) =>
      formatNumber(medianAt(rows, 'bytes', pointOf(system, nodes)));
    return {
      answer:
        `With 20 % of datagrams lost, these deliveries are made: ${shares.join(', ') || '?'}. ` +
        `Among ${nodes} nodes, a delivery costs ${bytes('hearsay')} bytes (plain datagrams: ` +
        `${bytes('plain datagrams')}).`,
      panels: [
        ...groupsOf(rows, ['nodes']).map((group) => ({
          title: `${group[0]?.nodes} nodes`,
          rows: group,
          ...{ x: 'lossPercent', y: 'made', series: 'system' },
        })),
        {
          title: `${nodes} nodes`,
          rows: rowsWith(rows, { nodes }),
          ...{ x: 'lossPercent', y: 'bytes', series: 'system' },
        },
      ],
    };
  },
  isNeededForGoals: ({ lossPercent }) => lossPercent === goalLossPercent,
  goals: [
    ...amounts.full.nodes.flatMap((nodes): Goal[] => [
      deliveryGoal(nodes, 'deliveries made', 'made', { atLeast: 1 }),
      deliveryGoal(nodes, 'messages not delivered to all within 10 s', 'late', { atMost: 0 }),
    ]),
    costGoal('datagrams', 1),
    costGoal('bytes', 2),
  ],
};

function pointOf(system: TrialOptions['system'], nodes = goalNodes): Record<string, Value> {
  return { nodes, system, lossPercent: goalLossPercent };
}

/** A goal for every round. */
function deliveryGoal(nodes: number, name: string, column: string, must: Goal['must']): Goal {
  return {
    name: `${name}, ${nodes} nodes, ${goalLossPercent} % of datagrams lost`,
    ...{ unit: '', must, isForEachRound: true },
    of: (rows) => medianAt(rows, column, pointOf('hearsay', nodes)),
  };
}

function costGoal(column: 'datagrams' | 'bytes', atMost: number): Goal {
  return {
    name: `${column} per delivery, ${goalNodes} nodes: hearsay against plain datagrams`,
    unit: '×',
    must: { atMost },
    of: ratioOf(column, pointOf('hearsay'), pointOf('plain datagrams')),
  };
}

async function measure(
  system: TrialOptions['system'],
  nodes: number,
  lossPercent: number,
  size: keyof typeof amounts,
): Promise<Row> {
  const { messages, warmUpMessages, messagesPerS, plainLostMs } = amounts[size];
  const options: TrialOptions = {
    ...{ system, nodes, degree, messages, warmUpMessages, messagesPerS },
    ...{ lossShare: lossPercent / 100, paddingBytes: textBytes },
    // Plain datagrams are not sent again, so none arrives late.
    lostMs: system === 'hearsay' ? lostMs : plainLostMs,
  };
  const module = new URL('./child.js', import.meta.url);
  const { toAllMs, deliveries, sent } = await runInChild<TrialResult>(module, options);
  const times = toAllMs.map((tookMs) => tookMs ?? Number.POSITIVE_INFINITY);
  return {
    made: deliveries / (messages * (nodes - 1)),
    late: times.filter((tookMs) => tookMs > deliveryGoalMs).length / messages,
    toAllP50Ms: finite(quantileOf(times, 0.5)),
    toAllP99Ms: finite(quantileOf(times, 0.99)),
    datagrams: finite(sent.datagrams / deliveries),
    bytes: finite((sent.datagramBytes + sent.linkBytes) / deliveries),
    linkBytes: finite(sent.linkBytes / deliveries),
  };
}

/** Null in place of an infinite number. */
function finite(number: number | null): number | null {
  return number !== null && Number.isFinite(number) ? number : null;
}
