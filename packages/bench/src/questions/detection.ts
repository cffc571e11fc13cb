/** Failure detection: how long it takes, and whether running nodes are ever taken for dead. */
import { availableParallelism } from 'node:os';
import { setTimeout as elapsed } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { medianOf, quantileOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn } from '../benchmark.js';
import type { Goal } from '../goals.js';
import { type Manner, withNodes } from '../system.js';
import { hearsayCommands } from '../systems/hearsay-processes.js';
import { serfFigures, serfProfiles } from '../systems/serf.js';

/**
 * A second record of a removal would appear within `settleMs`. After the failures, all processors
 * are kept busy for `busyMs`, in which no node fails.
 */
const amounts = {
  full: { nodes: 20, deaths: 5, settleMs: 1_500, busyMs: 60_000 },
  quick: { nodes: 3, deaths: 1, settleMs: 100, busyMs: 100 },
} as const;

const fast = 'hearsay --detect fast';
const everySecond = 'hearsay, 1 s interval';
/** The failures that the goals are about. */
const killed = { system: fast, manner: 'killed' };
const stopped = { system: everySecond, manner: 'stopped' };
const stoppedText = 'a stopped peer, 1 s interval: ms until removed';
const manners = ['killed', 'stopped'] as const;

const systems = {
  [fast]: hearsayWith('--detect', 'fast'),
  [everySecond]: hearsayWith('--liveness-interval', '1s'),
  ...serfProfiles,
};

export const detection: Benchmark<{ system: keyof typeof systems; manner: Manner }> = {
  question: 'Failure detection time',
  setting:
    `${amounts.full.nodes} processes on loopback, of which ${amounts.full.deaths} are killed ` +
    '(SIGKILL) or stopped (SIGSTOP), one after the other; then all CPU cores are busy for a ' +
    'minute.',
  varied: ['system', 'manner'],
  mostlyWaits: true,
  columns: {
    system: { title: 'system' },
    manner: { title: 'failure' },
    nodesMs: { title: 'ms until the last neighbor knows (serf: the last node)' },
    seedsMs: { title: 'ms until the last seed has removed it' },
    reports: { title: 'reports received by a seed' },
    removals: { title: 'removals logged by each seed' },
    falseDeaths: { title: 'live nodes declared dead while the CPU was busy' },
  },
  // A stopped peer closes no connection, so `--detect fast` would not notice it any sooner.
  points: () =>
    namesIn(systems).flatMap((system) =>
      manners
        .filter((manner) => system !== fast || manner === 'killed')
        .map((manner) => ({ system, manner })),
    ),
  // The last nodes fail one after the other, and each failure gives a row.
  measure: ({ system, manner }, size) => {
    const { nodes, deaths, settleMs, busyMs } = amounts[size];
    // The busy time follows only one trial of each system.
    const isBusy = manner === (system === everySecond ? 'stopped' : 'killed');
    return withNodes(systems[system], nodes, async (network) => {
      const detections = [];
      for (let node = nodes - deaths; node < nodes; node += 1) {
        detections.push(await network.kill(node, manner, settleMs));
      }
      const load = () => loadProcessors(busyMs);
      const falseDeaths = isBusy ? await network.falseDeathsDuring(load, settleMs) : null;
      return detections.map((detected) => ({ ...detected, falseDeaths }));
    });
  },
  conclude: (rows) => {
    const seconds = (system: string, column: string, manner = 'killed') =>
      `${formatNumber(medianAt(rows, column, { system, manner }) / 1_000, 1)} s`;
    return {
      answer:
        'With `--detect fast`, the seeds remove a killed peer after ' +
        `${seconds(fast, 'seedsMs')} (${serfFigures(rows, (serf) => seconds(serf, 'nodesMs'))}). ` +
        'With `--liveness-interval 1s`, they remove a killed peer after ' +
        `${seconds(everySecond, 'seedsMs')} and a frozen peer after ` +
        `${seconds(everySecond, 'seedsMs', 'stopped')}. At the default interval of 13 s, ` +
        'Hearsay is far slower than serf.',
      panels: manners.map((manner) => ({
        title: `Processes that are ${manner}`,
        rows: rows.filter((row) => row.manner === manner),
        x: 'system',
        y: 'nodesMs',
        isLogY: true,
      })),
    };
  },
  isNeededForGoals: ({ system }) => system === fast || system === everySecond,
  goals: [
    goal('a killed peer: ms until every seed has removed it, the worst', 1_000, 'seedsMs', killed),
    goal('a killed peer: `removed` records of each seed, the most', 1, 'removals', killed),
    goal('live peers removed in a busy minute', 0, 'falseDeaths', killed),
    goal(`${stoppedText}, median`, 4_500, 'seedsMs', stopped, medianOf),
    goal(`${stoppedText}, the worst`, 6_000, 'seedsMs', stopped),
  ],
};

/** A goal for every round, about the failures at a point. An undetected one counts as infinite. */
function goal(name: string, atMost: number, column: string, point: Row, combine = worstOf): Goal {
  const of = (rows: readonly Row[]) =>
    combine(rowsWith(rows, point).map((row) => Number(row[column] ?? Infinity))) ?? Number.NaN;
  return { name, unit: '', must: { atMost }, isForEachRound: true, of };
}

function worstOf(figures: readonly number[]): number | null {
  return quantileOf(figures, 1);
}

function hearsayWith(...detectionFlags: string[]) {
  const seedFlags = ['--status-interval', '1s'];
  const peerFlags = [...seedFlags, '--log-liveness', 'off', '--gossip-count', '0'];
  return hearsayCommands({ seedFlags, peerFlags: [...peerFlags, ...detectionFlags] });
}

/** Keeps all processors busy for a while. */
async function loadProcessors(forMs: number): Promise<void> {
  const spin = () => new Worker('for (;;);', { eval: true });
  const threads = Array.from({ length: availableParallelism() }, spin);
  await elapsed(forMs);
  await Promise.all(threads.map((thread) => thread.terminate()));
}
