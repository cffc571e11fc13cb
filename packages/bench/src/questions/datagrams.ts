/**
 * Gossip by datagram with packet loss: deliveries, latency and cost. The TCP connections, which
 * carry the acknowledgements, lose nothing here. If they did, more datagrams would be repeated.
 *
 * Bytes include all datagrams, lost or not, and the traffic over TCP, without IP, UDP and TCP
 * headers. A latency is missing if too many messages never reached all nodes.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { formatNumber } from '@hearsay/common/number-format';
import { Random } from '@hearsay/common/random';
import { groupsOf, medianAt, percentAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { UDP_LIMITS } from '@hearsay/peer/variants/udp/limits';
import type { Benchmark, Size } from '../benchmark.js';
import { figureAt, type Goal, ratioOf } from '../goals.js';
import { classicSixNodes, regularGraph } from '../graph.js';
import { LoadDriver, latencyOf } from '../measuring/load-driver.js';
import { LossyTraffic } from '../measuring/lossy-traffic.js';
import { hearsayInProcess } from '../systems/hearsay-in-process.js';
import { plainDatagrams } from '../systems/plain-datagrams.js';

const values = {
  full: { nodes: [6, 50], lossPercent: [0, 5, 10, 20, 40] },
  quick: { nodes: [6], lossPercent: [20] },
};

const amounts = {
  full: { messages: 200, warmUpMessages: 50, messagesPerS: 10, plainLostMs: 3_000 },
  quick: { messages: 10, warmUpMessages: 2, messagesPerS: 50, plainLostMs: 300 },
};

/** Six nodes form the classic graph. In larger graphs, each node has this many neighbors. */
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

const systems = ['hearsay', 'plain datagrams'] as const;
type SystemName = (typeof systems)[number];
type Point = { nodes: number; system: SystemName; lossPercent: number };

export const datagrams: Benchmark<Point> = {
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
    linkBytes: { title: 'bytes per delivery over TCP' },
  },
  points: (size) =>
    values[size].nodes.flatMap((nodes) =>
      values[size].lossPercent.flatMap((lossPercent) =>
        systems.map((system) => ({ nodes, system, lossPercent })),
      ),
    ),
  measure,
  conclude: (rows) => {
    const sizes = groupsOf(rows, ['nodes']).map(([first]) => Number(first?.nodes));
    const nodes = sizes.at(-1) ?? goalNodes;
    const made = (system: SystemName, count: number) =>
      percentAt(rows, 'made', pointOf(system, count));
    const shares = sizes.map(
      (count) =>
        `${made('hearsay', count)} of deliveries among ${count} nodes ` +
        `(plain datagrams: ${made('plain datagrams', count)})`,
    );
    const slowestMs = Math.max(
      ...sizes.map((count) => medianAt(rows, 'toAllP99Ms', pointOf('hearsay', count))),
    );
    const panelOf = (count: number, y: string) => ({
      title: `${count} nodes`,
      rows: rowsWith(rows, { nodes: count }),
      x: 'lossPercent',
      y,
      series: 'system',
    });
    return {
      answer:
        `With 20 % of datagrams lost, Hearsay makes ${shares.join(' and ') || '?'}. ` +
        'Retransmissions take time: the 99th percentile of the delay is up to ' +
        `${formatNumber(slowestMs / 1_000, 1)} s.`,
      panels: [...sizes.map((count) => panelOf(count, 'made')), panelOf(nodes, 'bytes')],
    };
  },
  isNeededForGoals: ({ lossPercent }) => lossPercent === goalLossPercent,
  goals: [
    ...values.full.nodes.flatMap((nodes): Goal[] => [
      deliveryGoal(nodes, 'deliveries made', 'made', { atLeast: 1 }),
      deliveryGoal(nodes, 'messages not delivered to all within 10 s', 'late', { atMost: 0 }),
    ]),
    costGoal('datagrams', 1),
    costGoal('bytes', 2),
  ],
};

function pointOf(system: SystemName, nodes = goalNodes): Row {
  return { nodes, system, lossPercent: goalLossPercent };
}

/** Deliveries are promised, so every round must meet the goal. */
function deliveryGoal(nodes: number, name: string, column: string, must: Goal['must']): Goal {
  return {
    name: `${name}, ${nodes} nodes, ${goalLossPercent} % of datagrams lost`,
    must,
    isForEachRound: true,
    ...figureAt(column, pointOf('hearsay', nodes)),
  };
}

function costGoal(column: 'datagrams' | 'bytes', atMost: number): Goal {
  return {
    name: `${column} per delivery, ${goalNodes} nodes: hearsay against plain datagrams`,
    must: { atMost },
    ...ratioOf(column, pointOf('hearsay'), pointOf('plain datagrams')),
  };
}

async function measure({ system, nodes, lossPercent }: Point, size: Size): Promise<Row[]> {
  const { messages, warmUpMessages, messagesPerS, plainLostMs } = amounts[size];
  const isHearsay = system === 'hearsay';
  const traffic = new LossyTraffic(new Random(1), lossPercent / 100);
  // Plain datagrams are not sent again, so none arrives late.
  const driver = new LoadDriver(nodes, {
    paddingBytes: textBytes,
    lostMs: isHearsay ? lostMs : plainLostMs,
  });
  const graph = nodes === classicSixNodes.nodes ? classicSixNodes : regularGraph(nodes, degree);
  const start = isHearsay ? hearsayInProcess({ traffic }) : plainDatagrams(traffic);
  const network = await start(graph, driver.onMessage);
  await driver.sendSteadily(network, warmUpMessages, messagesPerS);
  const before = { ...traffic.sent };
  const { toAllMs, missed } = await driver.sendSteadily(network, messages, messagesPerS);
  // Acknowledgements and retransmissions after the last delivery belong to its cost.
  await elapsed(2 * UDP_LIMITS.resendMs);
  const deliveries = messages * (nodes - 1) - missed;
  const perDelivery = (cost: keyof typeof before) =>
    (traffic.sent[cost] - before[cost]) / deliveries;
  const row = {
    made: deliveries / (messages * (nodes - 1)),
    late: toAllMs.filter((tookMs) => tookMs > deliveryGoalMs).length / messages,
    ...latencyOf(toAllMs),
    datagrams: perDelivery('datagrams'),
    bytes: perDelivery('datagramBytes') + perDelivery('linkBytes'),
    linkBytes: perDelivery('linkBytes'),
  };
  await network.close();
  return [row];
}
