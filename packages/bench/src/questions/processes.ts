/**
 * Gossip among real processes as users run them: latency and maximum throughput. Messages are typed
 * to Hearsay's peers, and sent to serf's agents over RPC. A delay counts from the moment at which
 * the sender has the message. Hearsay's times come from its logs, in whole milliseconds.
 *
 * CPU time and memory leave out the seeds. The next rate starts when the processes are idle again,
 * at most a minute later.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, numberAt, numbersOf, percentAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn, type Size } from '../benchmark.js';
import { figureAt, latencyGoals } from '../goals.js';
import { latencyOf } from '../measuring/load-driver.js';
import { usageDuring } from '../measuring/usage.js';
import { type MessageTimes, type Running, withNodes } from '../system.js';
import { hearsayCommands, silentPeerFlags } from '../systems/hearsay-processes.js';
import { serfProfiles } from '../systems/serf.js';

/** Messages per second at which each message travels alone. */
const slow = 10;
/** Node compiles frequently used code, which takes a while with fifty processes. */
const [atFirst, later] = ['just started', 'later'];
/** The message rate and the number of processes that the goals are about. */
const goalRate = 2_000;
const goalRateText = formatNumber(goalRate);
const goalNodes = 50;
const alone = { nodes: goalNodes, when: later, rate: slow };

/** Milliseconds between two checks for due messages. */
const tickMs = 5;
/** A process below this CPU share has nothing left to forward. */
const idleCpuShare = 0.01;
/** The processes are checked this often for being idle, which takes a minute in a full run. */
const idleChecksMax = 15;

/**
 * The rates are messages per second of all nodes together. The first meets processes that have just
 * started. One check whether the processes are idle again takes `settleMs`.
 */
const amounts = {
  full: {
    nodes: [20, goalNodes],
    rates: {
      hearsay: [slow, 200, slow, 1_000, goalRate, 4_000],
      serf: [slow, 50, slow, 100, 200],
    },
    forMs: 30_000,
    settleMs: 4_000,
  },
  quick: {
    nodes: [3],
    rates: { hearsay: [slow, slow], serf: [slow, slow] },
    forMs: 300,
    settleMs: 700,
  },
} as const;

const systems = {
  hearsay: hearsayCommands({
    peerFlags: silentPeerFlags,
    takesInput: true,
    stopsReadingLogs: true,
  }),
  ...serfProfiles,
};

export const processes: Benchmark<{ system: keyof typeof systems; nodes: number }> = {
  question: 'Typed gossip lines among 50 processes',
  setting:
    'Processes with default settings on loopback; they take turns to send at a fixed rate for 30 ' +
    's. Hearsay runs three seeds as well.',
  varied: ['system', 'nodes', 'when', 'rate'],
  columns: {
    system: { title: 'system' },
    nodes: { title: 'processes' },
    when: { title: 'whether the processes have just started' },
    rate: { title: 'messages per second, all processes' },
    lost: { title: 'deliveries lost', isShare: true },
    toAllP50Ms: { title: 'ms to reach all processes, median' },
    toAllP99Ms: { title: 'ms to reach all processes, 99th percentile' },
    cpu: { title: 'share of a CPU core per process', isShare: true },
    mb: { title: 'MB of memory per process' },
  },
  points: (size) =>
    amounts[size].nodes.flatMap((nodes) => namesIn(systems).map((system) => ({ system, nodes }))),
  measure: ({ system, nodes }, size) => {
    const rates = amounts[size].rates[system === 'hearsay' ? system : 'serf'];
    return withNodes(systems[system], nodes, (network) => sendAtRates(network, rates, size));
  },
  conclude: (rows) => {
    const nodes = Math.max(...rows.map((row) => Number(row.nodes)));
    const soon = (system: string) => numberAt(rows, 'toAllP50Ms', { ...alone, system, nodes });
    const most = (system: string) => highestTimelyRate(rowsWith(rows, { system, nodes }));
    const own = rowsWith(rows, { system: 'hearsay', nodes, when: later });
    const peak = { rate: Math.max(...numbersOf(own, 'rate')) };
    const made = own.map((row) => ({
      ...row,
      made: row.lost === null ? null : 1 - Number(row.lost),
    }));
    const shown = rowsWith(rows, { nodes, when: later });
    const panel = { rows: shown, x: 'rate', series: 'system', isLogX: true };
    return {
      answer:
        `At ${slow} typed lines per second, a line reaches ${formatNumber(nodes)} processes in ` +
        `${soon('hearsay')} ms (serf: ${soon('serf')} ms). The highest tested rate at which ` +
        `Hearsay loses nothing and keeps the median delay under 1 s is ${most('hearsay')} per ` +
        `second (serf: ${most('serf')}). At ${formatNumber(peak.rate)} per second, Hearsay makes ` +
        `${percentAt(made, 'made', peak)} of deliveries, with a median delay of ` +
        `${formatNumber(medianAt(own, 'toAllP50Ms', peak) / 1_000, 1)} s.`,
      panels: [
        { ...panel, y: 'toAllP50Ms', isLogY: true },
        { ...panel, y: 'lost' },
      ],
    };
  },
  isNeededForGoals: ({ system, nodes }) =>
    nodes === goalNodes && (system === 'hearsay' || system === 'serf'),
  goals: [
    ...latencyGoals('serf', alone, 1 / 50, 1 / 20, `${goalNodes} processes, `),
    {
      name: `${goalNodes} processes, ${goalRateText} messages/s for 30 s: deliveries lost`,
      must: { atMost: 0 },
      isForEachRound: true,
      ...figureAt('lost', { system: 'hearsay', nodes: goalNodes, rate: goalRate }),
    },
  ],
};

/**
 * The highest rate at which every round was timely and lost nothing, as text. An overloaded network
 * may lose nothing and still queue its messages for a minute.
 */
function highestTimelyRate(rows: readonly Row[]): string {
  if (rows.length === 0) return '?';
  const isTimely = ({ lost, toAllP50Ms }: Row) => lost === 0 && Number(toAllP50Ms) < 1_000;
  const rates = numbersOf(rows, 'rate').filter((rate) => rowsWith(rows, { rate }).every(isTimely));
  return rates.length === 0 ? 'none' : formatNumber(Math.max(...rates));
}

/** Sends messages at one rate after the other, from all nodes in turn. Returns a row per rate. */
async function sendAtRates(
  network: Running<'pids' | 'publish' | 'messageTimes'>,
  rates: readonly number[],
  size: Size,
): Promise<Row[]> {
  const { forMs, settleMs } = amounts[size];
  const { pids } = network;
  const phases = [];
  let sent = 0;
  for (const rate of rates) {
    const first = sent;
    const used = await usageDuring(pids, async () => {
      const beganMs = performance.now();
      for (let passedMs = 0; passedMs < forMs; passedMs = performance.now() - beganMs) {
        for (; sent - first < (rate * passedMs) / 1_000; sent += 1) {
          network.publish(sent % pids.length, `#${sent}`);
        }
        await elapsed(tickMs);
      }
      await waitUntilIdle(pids, settleMs);
    });
    phases.push({ first, end: sent, row: { when: first === 0 ? atFirst : later, rate, ...used } });
  }
  const messages = await network.messageTimes();
  return phases.map(({ first, end, row }) => ({
    ...row,
    ...deliveryOf(messages.slice(first, end), pids.length),
  }));
}

/**
 * Waits until the processes have handled all messages, so that the load of one rate does not affect
 * the next.
 */
async function waitUntilIdle(pids: readonly number[], settleMs: number): Promise<void> {
  for (let check = 0; check < idleChecksMax; check += 1) {
    const { cpu } = await usageDuring(pids, () => elapsed(settleMs));
    if (cpu <= idleCpuShare) return;
  }
}

function deliveryOf(messages: readonly MessageTimes[], nodes: number): Row {
  const deliveries = messages.reduce((sum, { receivers }) => sum + receivers, 0);
  const toAllMs = messages
    .filter(({ receivers }) => receivers === nodes - 1)
    .map(({ madeMs, lastMs }) => lastMs - madeMs);
  return { lost: 1 - deliveries / (messages.length * (nodes - 1)), ...latencyOf(toAllMs) };
}
