/**
 * Performance goals. A goal is a figure of one round, mostly the ratio of two neighboring trials,
 * so that a slow hour of the machine does not change it.
 */
import { medianOf } from '@hearsay/common/averages';
import { groupsOf } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import { type Figure, roundColumn } from './figures.js';

export interface Goal {
  /** What is measured, in words. */
  readonly name: string;
  /** The unit after the number, such as ` ×`. */
  readonly unit: string;
  /** The required minimum or maximum; `wanted` is the figure that we aim for. */
  readonly must: { readonly atLeast: number } | { readonly atMost: number };
  readonly wanted?: number;
  /** Whether every round must meet the goal; otherwise their median must. */
  readonly isForEachRound?: boolean;
  readonly of: Figure;
}

/** A goal and its result. */
export interface GoalResult {
  readonly goal: Goal;
  /** The median and range of all rounds; undefined if nothing was measured. */
  readonly figure:
    | { readonly median: number; readonly low: number; readonly high: number }
    | undefined;
  readonly isMet: boolean;
}

/**
 * Compares the rows of all rounds with a goal. A goal without a figure for each round is not met.
 */
export function evaluateGoal(goal: Goal, rows: readonly Row[]): GoalResult {
  const rounds = groupsOf(rows, [roundColumn]);
  const figures = rounds.map((round) => goal.of(round)).filter((figure) => !Number.isNaN(figure));
  const median = medianOf(figures);
  if (median === null) return { goal, figure: undefined, isMet: false };
  const { must, isForEachRound } = goal;
  const isGood = (figure: number) =>
    'atLeast' in must ? figure >= must.atLeast : figure <= must.atMost;
  const isMet = isForEachRound === true ? figures.every(isGood) : isGood(median);
  return {
    goal,
    figure: { median, low: Math.min(...figures), high: Math.max(...figures) },
    isMet: isMet && figures.length === rounds.length,
  };
}
