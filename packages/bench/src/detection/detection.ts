/** Failure detection: how long it takes, and whether running nodes are ever taken for dead. */

import { medianOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark, Trial } from '../benchmark.js';
import { runInChild } from '../child.js';
import type { Goal } from '../goals.js';
import {
  installRivals,
  isSerf,
  missingProgram,
  type SerfSystem,
  serfFigures,
  serfSystems,
} from '../rivals.js';

/** The systems as the tables name them. */
export type DetectionSystem = 'hearsay --detect fast' | 'hearsay, 1 s interval' | SerfSystem;

/** How a node fails: by SIGKILL, or by SIGSTOP, which leaves its connections open and silent. */
export type Manner = 'killed' | 'stopped';

export interface DetectionOptions {
  readonly system: DetectionSystem;
  readonly nodes: number;
  readonly manner: Manner;
  readonly deaths: number;
  /** Milliseconds after a removal in which a second record of it would appear. */
  readonly settleMs: number;
  /** Milliseconds with load on all processors afterwards, while no node fails. */
  readonly busyMs: number;
}

/** The detection of one death. Times are milliseconds after the signal. */
export interface DeathDetection {
  /** Until the last neighbor has removed it; with serf, until the last agent knows. */
  readonly nodesMs: number | null;
  /** Until the last seed has removed it from its list. */
  readonly seedsMs: number | null;
  /** Maximum removal records at one seed; should be one. */
  readonly removals: number | null;
  /** Maximum reports of the death at one seed. */
  readonly reports: number | null;
}

export interface DetectionResult {
  readonly detections: readonly DeathDetection[];
  /** Running nodes that were taken for dead under load. */
  readonly falseDeaths: number;
}

const amounts = {
  full: { nodes: 20, deaths: 5, settleMs: 1_500, busyMs: 60_000 },
  quick: { nodes: 3, deaths: 1, settleMs: 100, busyMs: 100 },
} as const;

const fast: DetectionSystem = 'hearsay --detect fast';
const everySecond: DetectionSystem = 'hearsay, 1 s interval';
/** The failures that the goals are about. */
const killed = { system: fast, manner: 'killed' };
const stopped = { system: everySecond, manner: 'stopped' };

/** Each trial, and whether load follows. */
const trials: readonly (readonly [DetectionSystem, Manner, boolean])[] = [
  [fast, 'killed', true],
  [everySecond, 'killed', false],
  [everySecond, 'stopped', true],
  ...serfSystems.flatMap((serf) => [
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
  trials: (size) => trials.map((trial) => trialOf(trial, size)),
  conclude: (rows) => {
    const seconds = (system: DetectionSystem, column: string) =>
      formatNumber(medianAt(rows, column, { system, manner: 'killed' }) / 1_000, 1);
    return {
      answer:
        `All seeds have removed a killed peer after ${seconds(fast, 'seedsMs')} s with ` +
        `\`--detect fast\`, and after ${seconds(everySecond, 'seedsMs')} s with a liveness ` +
        `interval of 1 s (${serfFigures(rows, (serf) => `${seconds(serf, 'nodesMs')} s`)}).`,
      panels: (['killed', 'stopped'] as const).map((manner) => ({
        title: `Processes that are ${manner}`,
        rows: rows.filter((row) => row.manner === manner),
        ...{ x: 'system', y: 'nodesMs', isLogY: true },
      })),
    };
  },
  isNeededForGoals: ({ system }) => !isSerf(String(system)),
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

function trialOf(
  [system, manner, isBusy]: readonly [DetectionSystem, Manner, boolean],
  size: keyof typeof amounts,
): Trial {
  const { busyMs, ...amount } = amounts[size];
  return {
    point: { system, manner },
    missingRequirement: () =>
      isSerf(system) ? (missingProgram('serf') ?? installRivals()) : undefined,
    measure: async () => {
      const options: DetectionOptions = {
        ...{ system, manner, ...amount },
        busyMs: isBusy ? busyMs : 0,
      };
      const module = new URL('./child.js', import.meta.url);
      const { detections, falseDeaths } = await runInChild<DetectionResult>(module, options);
      return detections.map(
        (discovery): Row => ({ ...discovery, falseDeaths: isBusy ? falseDeaths : null }),
      );
    },
  };
}
