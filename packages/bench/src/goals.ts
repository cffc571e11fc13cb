/**
 * Performance goals, and the figures that goals and answers read from rows. A goal is a figure of
 * one round, mostly the ratio of two trials, so that a slow hour of the machine does not change it.
 */
import { medianOf } from '@hearsay/common/averages';
import { groupsOf, medianAt } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';

/** The column with the number of the round. */
export const roundColumn = 'round';

/** Two systems whose figures differ by less than this share are equally fast. */
const noiseShare = 0.05;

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
  /** Whether the figure is a ratio to a rival that Hearsay must beat, so that 1 is a tie. */
  readonly canTie?: boolean;
  /** Whether its trials run only in the first round. */
  readonly isMeasuredOnce?: boolean;
  /** Computes the figure from the rows of one round. It is NaN if something was not measured. */
  of(rows: readonly Row[]): number;
}

/** A goal and its result. */
export interface GoalResult {
  readonly goal: Goal;
  /** The median and range of all rounds; undefined if nothing was measured. */
  readonly figure:
    | { readonly median: number; readonly low: number; readonly high: number }
    | undefined;
  readonly isMet: boolean;
  /** Hearsay's lead is only noise, or the rival has won a round. A tie does not meet a goal. */
  readonly isTie: boolean;
}

/**
 * Compares the rows of all rounds with a goal. A goal without a figure for each round is not met.
 */
export function evaluateGoal(goal: Goal, rows: readonly Row[]): GoalResult {
  const rounds = groupsOf(rows, [roundColumn]);
  const figures = rounds.map((round) => goal.of(round)).filter((figure) => !Number.isNaN(figure));
  const median = medianOf(figures);
  if (median === null) return { goal, figure: undefined, isMet: false, isTie: false };
  const { must, isForEachRound } = goal;
  const isGood = (figure: number) =>
    'atLeast' in must ? figure >= must.atLeast : figure <= must.atMost;
  const isMet = isForEachRound === true ? figures.every(isGood) : isGood(median);
  const figure = { median, low: Math.min(...figures), high: Math.max(...figures) };
  const isComplete = figures.length === (goal.isMeasuredOnce ? 1 : rounds.length);
  const isClose = Math.abs(median - 1) < noiseShare || !figures.every(isGood);
  const isTie = goal.canTie === true && isMet && isComplete && isClose;
  return { goal, figure, isMet: isMet && isComplete && !isTie, isTie };
}

/** The figure of a goal that is the value of a column at one point. */
export function figureAt(column: string, point: Row, unit = ''): Pick<Goal, 'unit' | 'of'> {
  return { unit, of: (rows) => medianAt(rows, column, point) };
}

/** The figure of a goal that is the ratio of a column's values at two points. */
export function ratioOf(column: string, one: Row, other: Row): Pick<Goal, 'unit' | 'of'> {
  return { unit: '×', of: (rows) => medianAt(rows, column, one) / medianAt(rows, column, other) };
}

/** Goals for Hearsay's time to reach all nodes, as shares of a rival's time at the same point. */
export function latencyGoals(rival: string, point: Row, p50: number, p99: number, prefix = '') {
  const goalOf = (column: string, name: string, atMost: number): Goal => ({
    name: `${prefix}time to all, ${name}: hearsay against ${rival}`,
    must: { atMost },
    ...ratioOf(column, { ...point, system: 'hearsay' }, { ...point, system: rival }),
  });
  return [goalOf('toAllP50Ms', 'median', p50), goalOf('toAllP99Ms', '99th percentile', p99)];
}

/** Adds the column `ofPlain`: each row's value divided by its plain variant's in the same round. */
export function withPlainShare(rows: readonly Row[], column: string, plainOf: (row: Row) => Row) {
  return groupsOf(rows, [roundColumn]).flatMap((round) =>
    round.map((row): Row => {
      const share = ratioOf(column, row, plainOf(row)).of(round);
      return { ...row, ofPlain: Number.isFinite(share) ? share : null };
    }),
  );
}
