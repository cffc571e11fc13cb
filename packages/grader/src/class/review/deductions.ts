/** Decides which deductions the review page asks for. */

import type { Correction, GradedItem } from '../../grade/grade.js';
import { sumOf } from '../../grade/points.js';
import { isNamed, type Rubric } from '../../grade/rubric.js';

/**
 * One deduction for a late hand-in, and those that were made for an earlier hand-in. Each becomes
 * an open item that is worth the whole total.
 *
 * @param own the student's corrections, of which one may be for lateness already.
 * @param outdated the names of those that were made for an earlier hand-in.
 */
export function deductionItems(
  { items }: Rubric,
  isLate: boolean,
  own: ReadonlyMap<string, Correction> = new Map(),
  outdated: readonly string[] = [],
): GradedItem[] {
  const made = [...own].flatMap(([name, { isDeduction }]) => (isDeduction ? name : []));
  const names = new Set(made.filter((name) => outdated.includes(name)));
  const usual = items.some((item) => isNamed(item, 'late')) ? 'late hand-in' : 'late';
  if (isLate) names.add(made.find((name) => /\blate/i.test(name)) ?? usual);
  const points = sumOf(items, (item) => item.points);
  return [...names].map((item) => {
    return { item, points, earned: 0, shownBy: [], outcomes: [], verdict: 'unknown' };
  });
}
