/**
 * A benchmark: a question, the trials that answer it, and the names of their figures. All trials
 * run one after the other, and then again in the next round, so that other load on the machine
 * affects them alike. What counts is the ratio of two trials of the same round.
 */
import type { Column, Conclusion, Row } from '@hearsay/studies/study';
import type { Goal } from './goals.js';

export type Size = 'full' | 'quick';

export interface Trial {
  /** The values of the varied columns. */
  readonly point: Row;
  /** Prepares the trial. Returns what this machine lacks and how to install it, if anything. */
  missingRequirement?(): string | undefined;
  /** Returns one row, or several that differ in further columns. */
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
