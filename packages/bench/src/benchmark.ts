/**
 * A benchmark: a question, the trials that answer it, and the names of their figures. All trials
 * run one after the other, and then again in the next round, so that other load on the machine
 * affects them alike. What counts is the ratio of two trials of the same round.
 */
import type { Conclusion, Row, Study } from '@hearsay/lab/studies/study';
import type { Goal } from './goals.js';

export type Size = 'full' | 'quick';

/** A point holds the values that tell one trial from the others, such as the name of its system. */
export interface Benchmark<Point extends Row = Row>
  extends Pick<Study, 'question' | 'setting' | 'columns'> {
  /** The columns that are varied. All others are measured. */
  readonly varied: readonly string[];
  /** The columns that `conclude` derives from others. */
  readonly derived?: readonly string[];
  /** Whether its trials mostly wait, so that a quick run can start them all at once. */
  readonly mostlyWaits?: boolean;
  /** Whether a trial takes so long that it runs only in the first round. */
  runsOnce?(point: Point): boolean;
  points(size: Size): readonly Point[];
  /**
   * Runs a trial in a process of its own. Returns one row, or several that differ in further
   * columns. A figure that is missing or not finite becomes null.
   */
  measure(point: Point, size: Size): Promise<readonly Row[]>;
  /** The answer that the rows of all rounds give. */
  conclude(rows: readonly Row[]): Conclusion;
  /** What Hearsay must reach here. */
  readonly goals: readonly Goal[];
  /** Whether the goals need this trial. */
  isNeededForGoals(point: Point): boolean;
}

/** The names in a table of systems, for the points of their trials. */
export function namesIn<Name extends string>(table: Record<Name, unknown>): Name[] {
  return Object.keys(table) as Name[];
}
