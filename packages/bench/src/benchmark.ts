/**
 * A benchmark: a question, the trials that answer it, and the names of their figures. All trials
 * run one after the other, and then again in the next round, so that other load on the machine
 * affects them alike. What counts is the ratio of two trials of the same round.
 */
import type { Column, Conclusion, Row } from '@hearsay/studies/study';
import type { Goal } from './goals.js';
import { regularGraph } from './graph.js';
import type { Network, Running, System } from './system.js';

export type Size = 'full' | 'quick';

export interface Trial {
  /** The values of the varied columns, which tell the trial from the others of its benchmark. */
  readonly point: Row;
  /** Prepares the trial. Returns what this machine lacks and how to install it, if anything. */
  readonly missingRequirement?: (() => string | undefined) | undefined;
  /**
   * Runs in a process of its own, and returns one row, or several that differ in further columns.
   * A figure that is missing or not finite becomes null.
   */
  measure(): Promise<readonly Row[]>;
}

export interface Benchmark {
  readonly question: string;
  /** What is measured, in a few words. */
  readonly setting: string;
  /** The varied columns; all others are measured. */
  readonly varied: readonly string[];
  readonly columns: Readonly<Record<string, Column>>;
  /** Columns that `conclude` derives from others. */
  readonly derived?: readonly string[];
  trials(size: Size): readonly Trial[];
  /** The answer that the rows of all rounds give. */
  conclude(rows: readonly Row[]): Conclusion;
  /** What Hearsay must reach here. */
  readonly goals: readonly Goal[];
  /** Whether the goals need this trial. */
  isNeededForGoals(point: Row): boolean;
}

/** A trial that starts the processes of a system, measures them, and ends them. */
export function trialOn<Ability extends keyof Network>(
  system: System<Ability>,
  nodes: number,
  point: Row,
  measure: (network: Running<Ability>) => Promise<readonly Row[]>,
): Trial {
  return {
    point,
    missingRequirement: system.missingRequirement,
    measure: async () => {
      const network = await system.start(regularGraph(nodes), () => {});
      const rows = await measure(network);
      await network.close();
      return rows;
    },
  };
}
