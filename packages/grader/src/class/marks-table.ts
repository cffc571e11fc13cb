/**
 * The marks of a class as CSV, for spreadsheets and learning platforms: a row for each student, a
 * column for each item. Open items have an empty cell, and so has the total of a submission without
 * a grade: platforms ignore an empty cell, but a 0 would be a grade.
 */

import { escapeName } from '@hearsay/common/control-characters';
import { stringify } from 'csv-stringify/sync';
import { rulingHint } from '../grade/corrections.js';
import { type Deduction, type Grade, hasGrade, type Points } from '../grade/grade.js';
import { formatPoints, roundPoints, sumOf } from '../grade/points.js';
import type { RubricItem } from '../grade/rubric.js';
import { unconfinedPrefix } from '../program/confinement/confined.js';
import { unbuiltPrefix } from '../program/submission/source.js';
import { sawCharactersMax, truncate } from '../report/event-text.js';
import { deductionNote, gradeView } from '../report/grade-view.js';
import { buildFailed, copyWarningsOf, type StartProblem } from '../run/outcome.js';
import type { ComparedStudent } from './similar-hand-ins.js';

/** The whole file. The columns are the rubric's items with their points. */
export function marksTable(rows: readonly ClassRow[]): string {
  const titles =
    rows[0]?.items.map(({ item, points }) => `${item} (${formatPoints(points)})`) ?? [];
  // A class without deductions keeps the columns that scripts of staff may rely on.
  const hasDeductions = rows.some(({ deductions }) => deductions !== undefined);
  if (hasDeductions) titles.push('deducted');
  const header = ['student', ...titles, 'total', 'open', 'corrected', 'note'];
  const lines = rows.map(({ student, items, earned, open, note, exposure, deductions = [] }) => [
    escapeName(student),
    ...items.map((item) => (item.open > 0 ? '' : roundPoints(item.earned))),
    ...(hasDeductions ? [roundPoints(sumOf(deductions, ({ deducted }) => deducted))] : []),
    hasGrade({ items }) ? roundPoints(earned) : '',
    roundPoints(open),
    items.filter(({ isCorrected }) => isCorrected).length,
    escapeName([note ?? [], deductions.map(deductionNote), exposure ?? []].flat().join(' · ')),
  ]);
  // Students choose the names of archives, so `=HYPERLINK(…)` must be escaped. The byte order mark
  // tells spreadsheets that the file is UTF-8.
  // In countries with decimal commas, spreadsheets split cells at semicolons that are not quoted.
  return stringify([header, ...lines], { bom: true, escape_formulas: true, quoted_match: /;/ });
}

/** The marks of one item of the rubric. */
interface RowItem extends Points, Pick<RubricItem, 'isMarkedByStaff'> {
  readonly item: string;
  readonly points: number;
  /** Whether staff has decided it. */
  readonly isCorrected: boolean;
  /** Why it is open, with the advice for staff. */
  readonly openBecause?: string;
  /** It is open, and a ruling for the course would decide it. */
  readonly isNotApplicable?: true;
}

export interface HandInRemarks {
  /** The platform's words, if it calls the hand-in late. */
  readonly late?: string | undefined;
  /** The corrections that staff made for an earlier hand-in, and what has become of each. */
  readonly outdated?: readonly string[] | undefined;
}

/** The marks of one submission. */
export interface ClassRow extends ComparedStudent, HandInRemarks {
  /** The items that have points. */
  readonly items: readonly RowItem[];
  readonly deductions?: readonly Deduction[];
  /** The points of all items, less the deductions. */
  readonly earned: number;
  readonly open: number;
  readonly possible: number;
  /**
   * Path of its report, relative to the class's folder, with slashes; undefined if there is none.
   */
  readonly page?: string;
  /** A note for staff: that it does not start, or why it could not be graded. */
  readonly note?: string;
  /** The warning that the machine could not keep the submission in its folder. */
  readonly exposure?: string;
  /** Why its programs did not build or start, or why they could not be tried. */
  readonly startProblems?: readonly StartProblem[];
}

/** The cause among `startProblems` if the files of a submission lead to no program. */
export const unreadableCause = 'the hand-in cannot be read';

/** A compiler's error can fill a screen. Maven puts the cause at its end, so both ends stay. */
export function shortError(error: string): string {
  return error.replace(/^(.{150}).{2,}(.{150})$/su, '$1…$2');
}

/** The note of a program that has started, but whose items are all open. */
export const allOpenNote = 'not graded: no item could be judged; the report says why';

/** The row of a grade. */
export function rowOf(grade: Grade): ClassRow {
  const { submission, scored, score, earned, open, possible, deductions } = gradeView(grade);
  const why = score === undefined ? [allOpenNote] : [];
  const warnings = grade.reports.flatMap((report) => report.warnings ?? []);
  const unbuilt = new Set(warnings.filter((warning) => warning.startsWith(unbuiltPrefix)));
  const startProblems = grade.reports[0]?.startProblems ?? [];
  // The peer of a student who has written only the seed ends at once, which needs no note.
  const hasPassed = grade.items.some(({ verdict }) => verdict === 'pass');
  const failures = startProblems
    .filter(({ cause, isInferred }) => !isInferred && (!hasPassed || cause === buildFailed))
    .map(({ cause, error }) => `${cause}: ${shortError(error)}`);
  const copies = copyWarningsOf(grade.reports);
  const note = [...(grade.notGraded ?? why), ...copies, ...unbuilt, ...failures].join(' · ');
  const items = scored.map(({ earned, lost, open, item, points, correction, label }) => {
    const { outcomes = [], isMarkedByStaff } = grade.items.find((one) => one.item === item) ?? {};
    const unknown =
      open > 0 && !grade.notGraded && outcomes.find(({ verdict }) => verdict === 'unknown');
    const reason = unknown && {
      openBecause: truncate(unknown.saw, sawCharactersMax),
      ...(label === 'inapplicable' && { isNotApplicable: true as const }),
    };
    return {
      earned,
      lost,
      open,
      item,
      points,
      isCorrected: correction !== undefined,
      ...(isMarkedByStaff && { isMarkedByStaff }),
      ...reason,
    };
  });
  const exposure = warnings.find((warning) => warning.startsWith(unconfinedPrefix));
  return {
    student: submission,
    earned,
    open,
    possible,
    items,
    ...(deductions && { deductions }),
    ...(note && { note }),
    ...(exposure && { exposure }),
    ...(startProblems.length > 0 && { startProblems }),
  };
}

/** Says once for the whole class that its submissions were not confined, if that is so. */
export function exposureWarnings(rows: readonly ClassRow[]): string[] {
  const warnings = new Set(rows.flatMap(({ exposure }) => exposure ?? []));
  return [...warnings].map((warning) => `Warning: ${escapeName(warning)}`);
}

/** Tells staff how to rule on the items that are open in a class because they do not apply. */
export function classRulingHint(rows: readonly ClassRow[], items: readonly RubricItem[]): string[] {
  const open = rows.flatMap((row) => row.items.filter(({ isNotApplicable }) => isNotApplicable));
  return rulingHint(items.filter(({ item }) => open.some((one) => one.item === item)));
}
