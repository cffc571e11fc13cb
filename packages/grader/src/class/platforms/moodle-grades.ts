/** Connects a class's marks with Moodle's grading worksheet (`moodle-worksheet.ts`). */
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, type Result } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import { formatPoints, scoreOf } from '../../grade/points.js';
import type { ClassRow } from '../marks-table.js';
import { replaceFile } from '../saved-grading.js';
import type { StudentSubmission } from '../uploads/find-submissions.js';
import {
  fillWorksheet,
  readWorksheet,
  type Worksheet,
  type WorksheetGrade,
} from './moodle-worksheet.js';

/** The participant's number in the name of a file that Moodle exported. */
const idPattern = /_(\d+)_assignsubmission_/;

/** Reads the worksheet. The error says which file, what is wrong, and what to do. */
export function loadWorksheet(file: string): Result<Worksheet, string> {
  try {
    const read = readWorksheet(readFileSync(file));
    return read.ok ? read : failure(`${file} ${read.error}`);
  } catch (error) {
    return failure(`${file} cannot be read: ${(error as Error).message}`);
  }
}

/** The grades of a class; submissions without one are left out. */
export function worksheetGradesOf(
  rows: readonly ClassRow[],
  submissions: readonly Pick<StudentSubmission, 'student' | 'aliases'>[],
): WorksheetGrade[] {
  return rows
    .filter(({ items, earned }) => scoreOf(items, earned) !== undefined)
    .map(({ student, earned, possible }) => {
      const aliases = submissions.find((one) => one.student === student)?.aliases ?? [];
      const ids = aliases.flatMap((name) => idPattern.exec(name)?.[1] ?? []);
      return { student, ids, earned, possible };
    });
}

/** Writes the worksheet with the grades. Returns lines for the terminal. */
export function writeMoodleGrades(
  worksheet: Worksheet,
  rows: readonly ClassRow[],
  submissions: readonly Pick<StudentSubmission, 'student' | 'aliases'>[],
  file: string,
): string[] {
  const grades = worksheetGradesOf(rows, submissions);
  const { text, filled, missing, zeros, scaledTo } = fillWorksheet(worksheet, grades);
  replaceFile(file, text);
  const open = rows.filter((row) => row.open > 0 && scoreOf(row.items, row.earned) !== undefined);
  const possible = formatPoints(grades[0]?.possible ?? 0);
  const scale = scaledTo === undefined ? '' : `, scaled from ${possible} to ${scaledTo} points`;
  const notes: [string, readonly string[]][] = [
    ['open points count as 0 there', open.map(({ student }) => student)],
    ['not there, or there several times', missing],
    ['Moodle may skip a grade of 0, so enter it by hand for', zeros],
    ['lines without a student, which are left out', worksheet.otherLines.map(String)],
  ];
  return [
    `Moodle: ${relative('', file)} has ${pluralize(filled, 'grade')}${scale}`,
    ...notes
      .filter(([, names]) => names.length > 0)
      .map(([note, names]) => `  ${note}: ${names.map(printable).join(', ')}`),
  ];
}

/** A line if an earlier worksheet is left there, whose grades may have changed since. */
export function oldWorksheetLines(file: string): string[] {
  const isOld = existsSync(file);
  return isOld
    ? [`Moodle: ${relative('', file)} is from an earlier time; renew it with --moodle`]
    : [];
}
