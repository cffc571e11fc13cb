/**
 * The process of one trial with real processes: starts them and sends messages at several rates.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { meanOf, quantileOf } from '@hearsay/common/averages';
import { runAsChild } from '../child.js';
import type { SerfSystem } from '../rivals.js';
import { withPeers } from './hearsay.js';
import type { MessageTimes, ProcessCluster } from './process-cluster.js';
import { withAgents } from './serf.js';
import { cpuShareDuring, residentMbOf } from './usage.js';

/** The systems as the tables name them. */
export type ProcessSystem = 'hearsay' | SerfSystem;

export interface ProcessOptions {
  readonly system: ProcessSystem;
  readonly nodes: number;
  /** Messages per second of all nodes together, one rate after the other. */
  readonly rates: readonly number[];
  readonly forMs: number;
  /** Milliseconds for the last messages of a rate to arrive before the next begins. */
  readonly settleMs: number;
}

/** The result of one rate. */
export interface RateResult {
  readonly rate: number;
  /** Share of deliveries that were never made. */
  readonly lost: number;
  readonly toAllP50Ms: number | null;
  readonly toAllP99Ms: number | null;
  /** CPU share per process. */
  readonly cpu: number;
  readonly mb: number;
}

/** Milliseconds between two checks for due messages. */
const tickMs = 5;
/** A process below this CPU share has nothing left to forward. */
const idleCpuShare = 0.01;
/** Maximum checks for idle processes: a minute in a full run. */
const idleChecksMax = 15;

await runAsChild(({ system, nodes, rates, ...times }: ProcessOptions) =>
  (system === 'hearsay' ? withPeers : withAgents(system))(nodes, async (cluster) => {
    const paces = [];
    let next = 0;
    for (const rate of rates) {
      const pace = await publishAtRate(cluster, nodes, { rate, first: next, ...times });
      next = pace.first + pace.count;
      paces.push(pace);
    }
    const messages = await cluster.messageTimes();
    return paces.map(({ first, count, ...used }): RateResult => {
      const own = Array.from({ length: count }, (_, n) => messages.get(first + n));
      return { ...used, ...summaryOf(own, nodes) };
    });
  }),
);

/** One rate, and the number of its first message. */
interface RateOptions extends Pick<ProcessOptions, 'forMs' | 'settleMs'> {
  readonly rate: number;
  readonly first: number;
}

/** Sends messages at a fixed rate, from all nodes in turn. */
async function publishAtRate(
  cluster: ProcessCluster,
  nodes: number,
  { rate, first, forMs, settleMs }: RateOptions,
) {
  let count = 0;
  const cpu = await cpuShareDuring(cluster.pids, async () => {
    const beganMs = performance.now();
    for (let passedMs = 0; passedMs < forMs; passedMs = performance.now() - beganMs) {
      for (; count < (rate * passedMs) / 1_000; count += 1) {
        cluster.publish((first + count) % nodes, first + count);
      }
      await elapsed(tickMs);
    }
    await waitUntilIdle(cluster.pids, settleMs);
  });
  return { rate, first, count, cpu, mb: meanOf(cluster.pids.map(residentMbOf)) };
}

/**
 * Waits until the processes have handled all messages, so that the load of one rate does not affect
 * the next.
 */
async function waitUntilIdle(pids: readonly number[], settleMs: number): Promise<void> {
  for (let look = 0; look < idleChecksMax; look += 1) {
    const share = await cpuShareDuring(pids, () => elapsed(settleMs));
    if (share <= idleCpuShare) return;
  }
}

function summaryOf(messages: readonly (MessageTimes | undefined)[], nodes: number) {
  const made = messages.filter((message) => message !== undefined);
  const deliveries = made.reduce((sum, { receivers }) => sum + receivers, 0);
  const toAllMs = made
    .filter(({ receivers }) => receivers === nodes - 1)
    .map(({ madeMs, lastMs }) => lastMs - madeMs);
  return {
    lost: 1 - deliveries / (messages.length * (nodes - 1)),
    toAllP50Ms: quantileOf(toAllMs, 0.5),
    toAllP99Ms: quantileOf(toAllMs, 0.99),
  };
}
