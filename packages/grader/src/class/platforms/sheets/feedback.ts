/**
 * Tells a student of a graded class which points were lost, and why. The points come from the row,
 * and the reasons from the stored reports, which every release has written.
 */

import { dirname, join } from 'node:path';
import { correctionsOf } from '../../../grade/corrections.js';
import { gradeOf } from '../../../grade/grade.js';
import { formatPoints } from '../../../grade/points.js';
import { sawCharactersMax, truncate } from '../../../report/event-text.js';
import {
  deductionNote,
  gradeView,
  type ItemView,
  openNotes,
  pointsText,
} from '../../../report/grade-view.js';
import type { GradingSetup } from '../../../report/grading-setup.js';
import type { ClassRow } from '../../marks-table.js';
import { loadReports } from '../../saved-grading.js';

export interface Feedback {
  /** Plain text. */
  readonly lines: readonly string[];
  /** Whether the grader's reasons are missing, because the stored reports cannot be read. */
  readonly lacksReasons: boolean;
}

export type FeedbackSetup = Pick<GradingSetup, 'rubric' | 'corrections'>;

/** @param out the folder of the class's reports. */
export async function feedbackOf(
  row: ClassRow,
  { rubric, corrections }: FeedbackSetup,
  out: string,
): Promise<Feedback> {
  const { student, page, deductions = [] } = row;
  const reports = page ? await loadReports(join(out, dirname(page))).catch(() => undefined) : [];
  const grade = gradeOf(student, rubric, reports ?? [], correctionsOf(corrections, student));
  const { scored } = gradeView(grade);
  const itemLines = row.items.flatMap(
    ({ item, points, earned, lost, open, isCorrected }, index) => {
      if (open > 0) return `${item}. ${openNotes(open).join('')}`;
      if (lost === 0 && !isCorrected) return [];
      const head = `${item} (${formatPoints(earned)} of ${formatPoints(points)})`;
      const view = scored[index];
      return [head, ...(view ? reasonsOf(view) : [])];
    },
  );
  return {
    lines: [pointsText(row), ...deductions.map(deductionNote), ...itemLines],
    lacksReasons: reports === undefined,
  };
}

function reasonsOf({ outcomes, lost, staffNote }: ItemView): string[] {
  const fault = lost > 0 ? outcomes.find(({ verdict }) => verdict === 'fail') : undefined;
  const reasons = [
    fault && `The grader saw: ${truncate(fault.saw, sawCharactersMax)}`,
    fault?.hint && `Hint: ${fault.hint}`,
    staffNote,
  ];
  return reasons.flatMap((reason) => (reason ? `- ${reason}` : []));
}
