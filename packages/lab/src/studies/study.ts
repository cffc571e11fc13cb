/**
 * A study: a question, the simulated networks, what is measured of each, and the figure.
 * `run-study.ts` and `figure.ts` do the rest for all studies.
 */
import type { Random } from '@hearsay/common/random';
import type { RunMetrics } from '@hearsay/simulator/metrics-collector';
import type { Fault, PlanInput } from '@hearsay/simulator/plans/plan';
import type { RunOutcome } from '@hearsay/simulator/run-outcome';

/** A varied or measured value; null if nothing was measured. */
export type Value = number | string | null;
/** A row of the CSV, by column. */
export type Row = Readonly<Record<string, Value>>;

/** The name of a column on axes and at the terminal, with its unit. */
export interface Column {
  readonly title: string;
  /** Whether to show it in percent. */
  readonly isShare?: boolean;
}

export interface StudyRun {
  readonly outcome: RunOutcome;
  readonly metrics: RunMetrics;
}

/** One diagram of a figure. Points are medians over all runs, bands their range. */
export interface Panel {
  readonly title?: string;
  /** The rows to show; by default those of the CSV. */
  readonly rows?: readonly Row[];
  /** The column of the horizontal axis. If it has names, each gets a row and `y` is horizontal. */
  readonly x: string;
  /** The column of the vertical axis; several columns get a line each. */
  readonly y: string | readonly [string, string, ...string[]];
  /** The title of the vertical axis, if it has several columns. */
  readonly titleY?: string;
  /** The column with a line for each of its values. */
  readonly series?: string;
  /** Whether the axis is logarithmic. */
  readonly isLogX?: boolean;
  readonly isLogY?: boolean;
  /** The range of the vertical axis. */
  readonly rangeY?: readonly [number, number];
  /** Additional lines, such as a fitted law. */
  readonly guides?: readonly GuideLine[];
}

/** A dashed line with its name at the end. */
export interface GuideLine {
  readonly points: readonly { readonly x: number; readonly y: number }[];
  readonly name: string;
}

export interface Conclusion {
  /**
   * The answer in a few sentences with figures. It is quoted alone, so it names every cost or
   * condition without which a figure would mislead.
   */
  readonly answer: string;
  readonly panels: readonly Panel[];
  /** The table for the terminal; by default the medians of all columns. */
  readonly table?: readonly Row[];
}

/** The varied values of one point. */
export type PointOf<S extends Sweep> = { readonly [K in keyof S]: S[K][number] };
/** The varied values by column; all combinations are run. */
export type Sweep = Readonly<Record<string, readonly (number | string)[]>>;

export interface Study<S extends Sweep = Sweep> {
  readonly question: string;
  /** What is simulated, in a few words below the question. */
  readonly setting: string;
  readonly sweep: S;
  /** The varied values with `--quick`, which takes seconds. */
  readonly quick: { readonly [K in keyof S]?: readonly S[K][number][] };
  /** Runs per point, each with its own random seed. */
  readonly repetitions: number;
  /** All columns of the CSV except `rng`: those of `sweep` first, then the measured ones. */
  readonly columns: Readonly<Record<string, Column>>;
  plan(point: PointOf<S>, isQuick: boolean): PlanInput;
  /**
   * Faults that depend on the state of the network at some time. The run is played to that time,
   * and then again with the faults. Both runs are equal until then, so the metrics of the first
   * apply to the second.
   */
  readonly intervention?: {
    readonly atMs: number;
    faults(metrics: RunMetrics, point: PointOf<S>, random: Random): readonly Fault[];
  };
  /** Returns one or more rows with the measured columns. */
  measure(run: StudyRun, point: PointOf<S>): readonly Row[];
  /** The answer from the rows, which may also come from a saved CSV. */
  conclude(rows: readonly Row[]): Conclusion;
}

/** What was run, and how often. It follows the answer in the terminal and in the figure. */
export function conditionsOf(
  { setting, repetitions }: Pick<Study, 'setting' | 'repetitions'>,
  isQuick: boolean,
): string {
  if (isQuick) return 'A quick run: few and small networks, one run each.';
  return `${setting} ${repetitions === 1 ? 'One run only.' : `Medians of ${repetitions} runs.`}`;
}

/** Checks a study against the types of its varied values, and hides these types from callers. */
export function defineStudy<const S extends Sweep>(declared: Study<S>): Study {
  return declared as unknown as Study;
}
