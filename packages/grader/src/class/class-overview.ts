/** Writes what staff sees of a class: a table and a page, with a row for each submission. */
import { join } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { gradeOf } from '../grade/grade.js';
import type { GradingSetup } from '../report/grading-setup.js';
import { classPage } from './class-page.js';
import { type ClassRow, marksTable, rowOf } from './marks-table.js';
import type { PreparedSubmission } from './prepared-submission.js';
import { replaceFile } from './saved-grading.js';
import type { Similarity } from './similar-hand-ins.js';

/** The files in the folder of the class's reports. */
export const classFiles = { table: 'marks.csv', page: 'class.html' } as const;

/** Where the files are written, and what the page says above the table. */
export interface OverviewOptions {
  /** The folder of the class's reports. */
  readonly out: string;
  /** The title of the page. */
  readonly title: string;
  readonly setup: GradingSetup;
}

/** What a row needs of a submission. */
type GradedSubmission = Pick<
  PreparedSubmission,
  'student' | 'folderName' | 'saved' | 'runnable' | 'otherAttempts' | 'problem'
>;

/**
 * The row of a submission. Without a grade all points are open, except those that staff has
 * decided.
 */
export function rowFor(
  { student, folderName, saved, runnable, otherAttempts, problem }: GradedSubmission,
  { rubric, corrections }: GradingSetup,
  similarity?: Similarity,
): ClassRow {
  const attempts = pluralize(otherAttempts, 'other attempt');
  const others =
    otherAttempts > 0 ? [`${attempts} not graded: the last one with a program counts`] : [];
  const graded = saved?.graded;
  if (graded === undefined) {
    const row = rowOf(gradeOf(student, rubric, [], corrections.get(student)));
    const why = problem ?? (runnable.ok ? 'not graded yet' : runnable.error.why);
    return {
      ...row,
      ...(similarity && { similarity }),
      note: [...why.split('\n'), ...others].join(' · '),
    };
  }
  const draft = graded.isDraft ? ['draft: failures are not confirmed'] : [];
  const notes = [problem ?? graded.row.note ?? [], draft, others].flat();
  const page = `reports/${folderName}/report.html`;
  return {
    ...graded.row,
    page,
    ...(similarity && { similarity }),
    ...(notes.length > 0 && { note: notes.join(' · ') }),
  };
}

/** Writes the table and the page. Throws if that fails. */
export function writeOverview(
  rows: readonly ClassRow[],
  { out, setup: { rubric }, title }: OverviewOptions,
): void {
  replaceFile(join(out, classFiles.table), marksTable(rows));
  replaceFile(join(out, classFiles.page), classPage(title, rubric.title, rows, rubric.items));
}
