/** Limits, sums and the notation of points. */

/** The most points that an expectation or an item of a rubric can be worth. */
export const pointsMax = 1_000_000;

/** Points with at most two decimals, without trailing zeros. */
export function formatPoints(points: number): string {
  return String(roundPoints(points));
}

/** Removes the rounding errors of sums. */
export function roundPoints(points: number): number {
  return Math.round(points * 100) / 100;
}

export function sumOf<T>(items: readonly T[], numberOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + numberOf(item), 0);
}
