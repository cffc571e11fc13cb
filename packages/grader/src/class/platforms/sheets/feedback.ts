/**
 * Tells a student of a graded class which points were lost, and why. The points come from the row,
 * and the reasons from the stored reports.
 */

import { dirname, join } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { correctionsOf } from '../../../grade/corrections.js';
import { gradeOf } from '../../../grade/grade.js';
import { formatPoints } from '../../../grade/points.js';
import { formatEvent, sawCharactersMax, truncate } from '../../../report/event-text.js';
import {
  deductionNote,
  gradeView,
  type ItemView,
  openNotes,
  pointsText,
} from '../../../report/grade-view.js';
import type { GradingSetup } from '../../../report/grading-setup.js';
import { faultLines } from '../../../report/program-faults.js';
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
  const { scored, reports: shown } = gradeView(grade);
  const firstItems = new Map<string, string>();
  const itemLines = row.items.flatMap(
    ({ item, points, earned, lost, open, isCorrected }, index) => {
      if (open > 0) return `${item}. ${openNotes(open).join('')}`;
      if (lost === 0 && !isCorrected) return [];
      const head = `${item} (${formatPoints(earned)} of ${formatPoints(points)})`;
      const view = scored[index];
      const faults = view && lost > 0 ? faultsOf(view) : [];
      // A build that fails has the same evidence in each stage.
      const first = firstItems.getOrInsert(faults.join(), item);
      const isRepeated = first !== item && faults.length > 0;
      const staffNote = view?.staffNote ? [`- ${view.staffNote}`] : [];
      return [head, ...(isRepeated ? [`- The same as in "${first}".`] : faults), ...staffNote];
    },
  );
  return {
    lines: [pointsText(row), ...deductions.map(deductionNote), ...faultLines(shown), ...itemLines],
    lacksReasons: reports === undefined,
  };
}

function faultsOf({ outcomes }: ItemView): string[] {
  return outcomes
    .filter(({ verdict }) => verdict === 'fail')
    .flatMap(({ saw, conversation = [], evidence, hint }) => [
      `- The grader saw: ${saw}`,
      ...[...conversation, ...evidence.map(formatEvent)].map((line) => `| ${line}`),
      ...(hint ? [`- Hint: ${hint}`] : []),
    ])
    .map((line) => escapeControlCharacters(truncate(line, sawCharactersMax)));
}
