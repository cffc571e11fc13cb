/** Reads the sheets that staff has named, writes them beside the marks, and says what they have. */

import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, type Result, success } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import { hasGrade } from '../../../grade/grade.js';
import { formatPoints } from '../../../grade/points.js';
import type { Rubric } from '../../../grade/rubric.js';
import type { NamedSubmission } from '../../../grade/student-lookup.js';
import { type ClassRow, unreadableCause } from '../../marks-table.js';
import { replaceFile } from '../../saved-grading.js';
import { readGradebook } from './canvas-gradebook.js';
import { type FeedbackSetup, feedbackOf } from './feedback.js';
import { fillSheet, type GradeSheet, type SheetGrade, type SheetNote } from './grade-sheet.js';
import { readWorksheet } from './moodle-worksheet.js';
import { claimOf } from './owners.js';

/** The key is also the name of the flag and of the written file. */
const platforms = [
  { key: 'moodle', name: 'Moodle', read: readWorksheet },
  { key: 'canvas', name: 'Canvas', read: readGradebook },
] as const;

type ByPlatform<T> = { [Key in (typeof platforms)[number]['key']]?: T | undefined };

interface GradedClass {
  readonly rows: readonly ClassRow[];
  readonly submissions: readonly NamedSubmission[];
  readonly setup: FeedbackSetup;
  /** The folder of the class's reports. */
  readonly out: string;
}

/** The error says which file, what is wrong, and what to do. */
export function loadSheets(
  files: ByPlatform<string>,
  { course, title }: Rubric,
): Result<ByPlatform<GradeSheet>, string> {
  const sheets: ByPlatform<GradeSheet> = {};
  for (const { key, read } of platforms) {
    const file = files[key];
    if (file === undefined) continue;
    try {
      const sheet = read(readFileSync(file), course?.title ?? title);
      if (!sheet.ok) return failure(`${file} ${sheet.error}`);
      sheets[key] = sheet.value;
    } catch (error) {
      return failure(`${file} cannot be read: ${(error as Error).message}`);
    }
  }
  return success(sheets);
}

/** Returns lines for the terminal. They also name an earlier file, whose grades may be outdated. */
export async function writeSheets(
  sheets: ByPlatform<GradeSheet>,
  graded: GradedClass,
): Promise<string[]> {
  const lines: string[] = [];
  for (const { key, name } of platforms) {
    const sheet = sheets[key];
    const file = join(graded.out, `${key}.csv`);
    const subject = `${name}: ${relative('', file)}`;
    if (sheet !== undefined) lines.push(...(await writeSheet(sheet, graded, file, subject)));
    else if (existsSync(file))
      lines.push(`${subject} is from an earlier time; renew it with --${key}`);
  }
  return lines;
}

async function writeSheet(
  sheet: GradeSheet,
  { rows, submissions, setup, out }: GradedClass,
  file: string,
  subject: string,
): Promise<string[]> {
  const grades: SheetGrade[] = [];
  const unexplained: string[] = [];
  const claimFor = ({ student }: ClassRow) =>
    claimOf(submissions.find((one) => one.student === student) ?? { student, aliases: [] }, sheet);
  for (const row of rows.filter(hasGrade)) {
    const feedback = sheet.takesFeedback ? await feedbackOf(row, setup, out) : undefined;
    if (feedback?.lacksReasons) unexplained.push(row.student);
    grades.push({ ...row, ...claimFor(row), feedback: feedback?.lines });
  }
  // A report that was uploaded beside the program does not compete for its row.
  const ungraded = rows
    .filter((row) => !hasGrade(row) && row.startProblems?.[0]?.cause !== unreadableCause)
    .map(claimFor);
  const written = fillSheet(sheet, grades, ungraded);
  const { text, filled, missing, contradicted, teams, unmarked, notes, scaledTo } = written;
  replaceFile(file, text);
  const open = rows.filter((row) => row.open > 0 && hasGrade(row));
  const possible = formatPoints(grades[0]?.possible ?? 0);
  const scale = scaledTo === undefined ? '' : `, scaled from ${possible} to ${scaledTo} points`;
  const allNotes: SheetNote[] = [
    ...notes,
    ['open points count as 0 there', open.map(({ student }) => student)],
    ['no row is clearly that of', missing],
    ['no grade is written, because the id and the name disagree', contradicted],
    ['taken for teams, whose grade the platform passes from one member to the others', teams],
    [
      `these students get no grade${teams.length > 0 ? ', unless they are in a team' : ''}`,
      unmarked,
    ],
    ['the feedback lacks reasons until you grade with --again', unexplained],
  ];
  return [
    `${subject} has ${pluralize(filled, 'grade')}${scale}`,
    ...allNotes
      .filter(([, names]) => names.length > 0)
      .map(([note, names]) => `  ${note}: ${names.map(printable).join(', ')}`),
  ];
}
