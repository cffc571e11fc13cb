/**
 * Calculates the points of a rubric's items. Each point is earned, lost or open, so that the three
 * always add up to the possible points.
 */
import type { GradedItem } from '../grading/grade.js';
import type { ScenarioReport } from '../scenarios/outcome.js';

/** The points of one item. */
export interface Points {
  readonly earned: number;
  readonly lost: number;
  /** Undecided; staff decides. */
  readonly open: number;
}

/** The points of an item. After a decision of staff none are open. */
export function itemPointsOf({ verdict, correction, points, earned }: GradedItem): Points {
  const isOpen = verdict === 'unknown' && correction === undefined;
  return { earned, lost: isOpen ? 0 : Math.max(0, points - earned), open: isOpen ? points : 0 };
}

/**
 * The points of a submission; undefined while every item is open, since a platform would read 0 as
 * a grade.
 */
export function scoreOf(points: readonly Points[], earned: number): number | undefined {
  return points.some((one) => one.open === 0 && one.earned + one.lost > 0) ? earned : undefined;
}

/** The verdict to show for an item: that of staff, if there is one. */
export function finalVerdictOf(item: GradedItem): GradedItem['verdict'] {
  if (item.correction === undefined) return item.verdict;
  return item.earned < item.points ? 'fail' : 'pass';
}

/** Whether staff has given an item a part of its points; the lab gives all or nothing. */
export function isPartlyEarned({ earned, points }: GradedItem): boolean {
  return earned > 0 && earned < points;
}

/** `3 of 5`, `5 open` or `advice`. */
export function pointsText(item: GradedItem): string {
  if (item.points === 0) return 'advice';
  const { earned, open } = itemPointsOf(item);
  return open > 0
    ? `${formatPoints(open)} open`
    : `${formatPoints(earned)} of ${formatPoints(item.points)}`;
}

/** Points with at most two decimals, without trailing zeros. */
export function formatPoints(points: number): string {
  return String(roundPoints(points));
}

/** Removes the rounding errors of sums. */
export function roundPoints(points: number): number {
  return Math.round(points * 100) / 100;
}

/**
 * Milliseconds from the beginning of the first scenario to the end of the last. Scenarios can
 * overlap.
 */
export function durationOf(reports: readonly ScenarioReport[]): number {
  if (reports.length === 0) return 0;
  const began = Math.min(...reports.map(({ beganWallMs }) => beganWallMs));
  return Math.max(...reports.map(({ beganWallMs, tookMs }) => beganWallMs + tookMs)) - began;
}
