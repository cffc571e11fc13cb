/** Writes what staff sees of a class: a table and a page, with a row for each submission. */
import { join } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { type Correction, gradeOf } from '../grade/grade.js';
import type { Rubric } from '../grade/rubric.js';
import { firstErrorIn } from '../program/sandbox/one-shot-command.js';
import type { GradingSetup } from '../report/grading-setup.js';
import type { StartProblem } from '../run/outcome.js';
import { classPage } from './class-page.js';
import type { ClassFacts } from './hand-in-facts.js';
import { type ClassRow, marksTable, rowOf, shortError, unreadableCause } from './marks-table.js';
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
  readonly facts?: ClassFacts | undefined;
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
  { setup: { rubric, corrections }, facts }: Pick<OverviewOptions, 'setup' | 'facts'>,
  similarity?: Similarity,
): ClassRow {
  const { late, outdated = [] } = facts?.get(student) ?? {};
  const attempts = pluralize(otherAttempts, 'other attempt');
  const others = [
    ...(otherAttempts > 0 ? [`${attempts} not graded: the last one with a program counts`] : []),
    ...(outdated.length > 0
      ? [`handed in again after the correction of ${outdated.join(', ')}`]
      : []),
  ];
  const forStaff = {
    ...(similarity && { similarity }),
    ...(late && { late }),
    ...(outdated.length > 0 && { outdated }),
  };
  const problemLines = problem?.split('\n').map(shortError);
  const graded = saved?.graded;
  if (graded === undefined) {
    const decided = corrections.get(student);
    const row = rowOf(gradeOf(student, rubric, [], problem ? forRetry(decided, rubric) : decided));
    const otherwise = runnable.ok ? 'not graded yet' : runnable.error.why;
    const startProblem = startProblemOf(problem, runnable);
    return {
      ...row,
      ...forStaff,
      ...(startProblem && { startProblems: [startProblem] }),
      note: [...(problemLines ?? otherwise.split('\n')), ...others].join(' · '),
    };
  }
  const draft = graded.isDraft ? ['draft: failures are not confirmed'] : [];
  const notes = [problemLines ?? graded.row.note ?? [], draft, others].flat();
  const page = `reports/${folderName}/report.html`;
  return { ...graded.row, page, ...forStaff, ...(notes.length > 0 && { note: notes.join(' · ') }) };
}

/**
 * The corrections that count while a submission waits for another try. One corrected stage must
 * not turn the others into a grade of 0, so the program's items count only if all are decided.
 */
function forRetry(decided: ReadonlyMap<string, Correction> = new Map(), { items }: Rubric) {
  const tested = items.filter(({ points, isMarkedByStaff }) => points > 0 && !isMarkedByStaff);
  if (tested.every(({ item }) => decided.has(item))) return decided;
  return new Map(decided.entries().filter(([name]) => !tested.some(({ item }) => item === name)));
}

/** The first line of a problem is its cause. */
function startProblemOf(
  problem: string | undefined,
  runnable: GradedSubmission['runnable'],
): StartProblem | undefined {
  const [cause, ...evidence] = problem?.split('\n') ?? [];
  if (cause !== undefined) return { cause, error: firstErrorIn(evidence) ?? '' };
  if (runnable.ok || runnable.error.kind !== 'unreadable') return undefined;
  return { cause: unreadableCause, error: runnable.error.why.split('\n', 1).join() };
}

/** Writes the table and the page. Throws if that fails. */
export function writeOverview(
  rows: readonly ClassRow[],
  { out, setup: { rubric }, title }: OverviewOptions,
): void {
  replaceFile(join(out, classFiles.table), marksTable(rows));
  replaceFile(join(out, classFiles.page), classPage(title, rubric.title, rows, rubric.items));
}
