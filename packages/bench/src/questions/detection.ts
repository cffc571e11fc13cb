/** Failure detection: how long it takes, and whether running nodes are ever taken for dead. */
import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { setTimeout as elapsed } from 'node:timers/promises';
import { medianOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import { type Benchmark, type Size, type Trial, trialOn } from '../benchmark.js';
import type { Goal } from '../goals.js';
import type { Manner, System } from '../system.js';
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

const systems: Record<string, System<'kill' | 'falseDeathsDuring'>> = {
  [fast]: hearsayWith('--detect', 'fast'),
  [everySecond]: hearsayWith('--liveness-interval', '1s'),
  ...serfProfiles,
};

/** Each trial has a system and a manner of failure, and says whether the busy time follows. */
const trials: readonly (readonly [string, Manner, boolean])[] = [
  [fast, 'killed', true],
  [everySecond, 'killed', false],
  [everySecond, 'stopped', true],
  ...Object.keys(serfProfiles).flatMap((serf) => [
    [serf, 'killed', true] as const,
    [serf, 'stopped', false] as const,
  ]),
];

export const detection: Benchmark = {
  question: 'Failure detection time',
  setting:
    `${amounts.full.nodes} processes on loopback, of which ${amounts.full.deaths} are killed ` +
    '(SIGKILL) or stopped (SIGSTOP), one after the other; then all CPU cores are busy for a ' +
    'minute.',
  varied: ['system', 'manner'],
  columns: {
    system: { title: 'system' },
    manner: { title: 'failure' },
    nodesMs: { title: 'ms until the last neighbor knows (serf: the last node)' },
    seedsMs: { title: 'ms until the last seed has removed it' },
    reports: { title: 'reports received by a seed' },
    removals: { title: 'removals logged by each seed' },
    falseDeaths: { title: 'live nodes declared dead while the CPU was busy' },
  },
  trials: (size) => trials.map((trial) => trialOf(...trial, size)),
  conclude: (rows) => {
    const seconds = (system: string, column: string) =>
      formatNumber(medianAt(rows, column, { system, manner: 'killed' }) / 1_000, 1);
    return {
      answer:
        `All seeds have removed a killed peer after ${seconds(fast, 'seedsMs')} s with ` +
        `\`--detect fast\`, and after ${seconds(everySecond, 'seedsMs')} s with a liveness ` +
        `interval of 1 s (${serfFigures(rows, (serf) => `${seconds(serf, 'nodesMs')} s`)}).`,
      panels: (['killed', 'stopped'] as const).map((manner) => ({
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
    goal('a killed peer: ms until every seed has removed it, the worst', 1_000, (rows) =>
      worstOf(figuresOf(rows, 'seedsMs', killed)),
    ),
    goal('a killed peer: `removed` records of each seed, the most', 1, (rows) =>
      worstOf(figuresOf(rows, 'removals', killed)),
    ),
    goal('live peers removed in a busy minute', 0, (rows) =>
      worstOf(figuresOf(rows, 'falseDeaths', killed)),
    ),
    goal(
      'a stopped peer, 1 s interval: ms until removed, median',
      4_500,
      (rows) => medianOf(figuresOf(rows, 'seedsMs', stopped)) ?? Number.NaN,
    ),
    goal('a stopped peer, 1 s interval: ms until removed, the worst', 6_000, (rows) =>
      worstOf(figuresOf(rows, 'seedsMs', stopped)),
    ),
  ],
};

/** The figures of all deaths; infinite for one that was never detected. */
function figuresOf(rows: readonly Row[], column: string, point: Row): number[] {
  return rowsWith(rows, point).map((row) => Number(row[column] ?? Number.POSITIVE_INFINITY));
}

function worstOf(figures: readonly number[]): number {
  return figures.length === 0 ? Number.NaN : Math.max(...figures);
}

function goal(name: string, atMost: number, of: Goal['of']): Goal {
  return { name, unit: '', must: { atMost }, isForEachRound: true, of };
}

function hearsayWith(...detectionFlags: string[]) {
  const seedFlags = ['--status-interval', '1s'];
  const peerFlags = [...seedFlags, '--log-liveness', 'off', '--gossip-count', '0'];
  return hearsayCommands({ seedFlags, peerFlags: [...peerFlags, ...detectionFlags] });
}

/** The last nodes fail one after the other, and each failure gives a row. */
function trialOf(name: string, manner: Manner, isBusy: boolean, size: Size): Trial {
  const { nodes, deaths, settleMs, busyMs } = amounts[size];
  const system = systems[name] as (typeof systems)[string];
  return trialOn(system, nodes, { system: name, manner }, async (network) => {
    const detections = [];
    for (let node = nodes - deaths; node < nodes; node += 1) {
      detections.push(await network.kill(node, manner, settleMs));
    }
    const load = () => loadProcessors(busyMs);
    const falseDeaths = isBusy ? await network.falseDeathsDuring(load, settleMs) : null;
    return detections.map((detected) => ({ ...detected, falseDeaths }));
  });
}

/** Keeps all processors busy for a while. */
async function loadProcessors(forMs: number): Promise<void> {
  const program = new URL('../programs/spin.js', import.meta.url);
  const spinning = Array.from({ length: availableParallelism() }, () => fork(program));
  await elapsed(forMs);
  for (const one of spinning) one.kill('SIGKILL');
}
