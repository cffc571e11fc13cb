/**
 * Rounds and adds points. Each point is earned, lost or open, so that the three always add up to
 * the possible points.
 */
import type { ScenarioReport } from '../run/outcome.js';

/** The points of one item. */
export interface Points {
  readonly earned: number;
  readonly lost: number;
  /** Undecided; staff decides. */
  readonly open: number;
}

/**
 * The points of a submission; undefined while every item is open, since a platform would read 0 as
 * a grade.
 */
export function scoreOf(points: readonly Points[], earned: number): number | undefined {
  return points.some((one) => one.open === 0 && one.earned + one.lost > 0) ? earned : undefined;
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
