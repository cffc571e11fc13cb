/** The hash of everything that determines the points for a student's verdicts. */

import { correctionsOf } from '../grade/corrections.js';
import { withoutIds } from '../grade/rubric.js';
import type { GradingSetup } from '../report/grading-setup.js';
import { jsonHash } from './saved-grading.js';

/** Increase it to recalculate the points of all graded submissions without running them again. */
export const gradingVersion = 10;

export function gradingHashOf(
  student: string,
  { rubric, corrections }: GradingSetup,
  weighing = gradingVersion,
): string {
  const { title } = rubric;
  const items = withoutIds(rubric.items);
  const decided = [...correctionsOf(corrections, student)];
  return jsonHash({ student, title, items, corrections: decided, weighing });
}
