/**
 * Fills grades into Moodle's grading worksheet, the table that staff downloads from an assignment,
 * edits and uploads again. The rows of students stay as they are, byte for byte where possible.
 * Lines that a spreadsheet or a person has added are left out, because Moodle needs the header in
 * the first line and the same number of cells in every row.
 *
 * Moodle translates the header, so columns are found by their contents: the participant's number is
 * at the end of the first column, and the grade stands before the maximum grade.
 */

import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, type Result, success } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import { decodeText } from '@hearsay/runtime/files/text-file';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import { hasGrade } from '../../grade/grade.js';
import { formatPoints, roundPoints } from '../../grade/points.js';
import type { NamedSubmission } from '../../grade/student-lookup.js';
import type { ClassRow } from '../marks-table.js';
import { replaceFile } from '../saved-grading.js';

/** A grade to fill in. */
export interface WorksheetGrade {
  readonly student: string;
  /** The participant's numbers, as in the names of downloaded files; they identify a row. */
  readonly ids: readonly string[];
  readonly earned: number;
  readonly possible: number;
}

/** A worksheet that was read. */
export interface Worksheet {
  readonly byteOrderMark: string;
  readonly delimiter: string;
  readonly lineEnd: string;
  readonly endsWithLineEnd: boolean;
  readonly rows: readonly WorksheetRow[];
  /** The column of the maximum grade; that of the grade is before it. */
  readonly maximumColumn: number;
  /** The numbers of the lines that have text, but are neither the header nor a student's row. */
  readonly otherLines: readonly number[];
}

interface WorksheetRow {
  readonly cells: readonly string[];
  /** This is the row as it is in the file, without its line end. */
  readonly raw: string;
  /** The number of its first line in the file. */
  readonly line: number;
}

/** The worksheet with grades. */
export interface FilledWorksheet {
  readonly text: string;
  /** Number of rows that have a grade now. */
  readonly filled: number;
  /** Students with a grade whose row was not found. */
  readonly missing: readonly string[];
  /** Students whose grade is 0, which recent versions of Moodle skip without a message. */
  readonly zeros: readonly string[];
  /** A maximum grade that differs from the possible points, to which grades were scaled. */
  readonly scaledTo: number | undefined;
}

/** Every worksheet has the participant's number, the name, the grade and the maximum grade. */
const columnsMin = 4;
const nameColumn = 1;
const delimiters = [',', ';', '\t'] as const;
const downloadFix = 'download the grading worksheet again';

/** Reads a worksheet. The error is a sentence that says what to do. */
export function readWorksheet(bytes: Buffer): Result<Worksheet, string> {
  if (/^(504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4))) {
    return failure(`is a workbook or an archive: save it as "CSV UTF-8", or ${downloadFix}`);
  }
  // A wrong guess of the encoding would damage the feedback, which Moodle reads again.
  const { text, legacyLine } = decodeText(bytes);
  if (legacyLine !== undefined) {
    return failure(`is not in UTF-8: save it as "CSV UTF-8", or ${downloadFix}`);
  }
  const delimiter = delimiterOf(text);
  const table = rowsOf(text, delimiter);
  if (!table.ok) return table;
  const header = table.value.find(({ cells }) => widthOf(cells) >= columnsMin);
  if (header === undefined) {
    return failure(`has no header with columns for the student and the grade: ${downloadFix}`);
  }
  const students = table.value.filter((row) => row.line > header.line && isStudent(row));
  if (students.length === 0) {
    return failure(`has no students below its header: ${downloadFix}`);
  }
  const maximumColumn = maximumColumnOf(header, students);
  if (!maximumColumn.ok) {
    if (students.some((row) => idOf(row) !== '')) return maximumColumn;
    return failure(`does not have the participants' numbers in its first column: ${downloadFix}`);
  }
  const rows = [header, ...students];
  const others = table.value.filter((row) => !rows.includes(row) && !/^"?sep=/i.test(row.raw));
  return success({
    byteOrderMark: /^(efbbbf|fffe|feff)/.test(bytes.toString('hex', 0, 3)) ? '\ufeff' : '',
    delimiter,
    lineEnd: text.includes('\r\n') ? '\r\n' : '\n',
    endsWithLineEnd: /[\r\n]$/.test(text),
    rows,
    maximumColumn: maximumColumn.value,
    otherLines: others.map(({ line }) => line),
  });
}

/** The most frequent delimiter in the first line that has enough of one to be the header. */
function delimiterOf(text: string): string {
  for (const line of text.replace(/"[^"]*"/g, 'x').split(/[\r\n]+/)) {
    const count = (one: string): number => line.split(one).filter((cell) => cell.trim()).length;
    const [best = ','] = delimiters.toSorted((a, b) => count(b) - count(a));
    if (count(best) >= columnsMin) return best;
  }
  return ',';
}

/** All rows that have any text. */
function rowsOf(text: string, delimiter: string): Result<WorksheetRow[], string> {
  try {
    const records: { record: string[]; raw: string }[] = parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      raw: true,
      relax_column_count: true,
    }) as never;
    let line = 1;
    const rows = records.map(({ record, raw }) => {
      // With the line ends of Windows, a part of them is at the beginning of the next record.
      const row = { cells: record, raw: raw.replace(/^[\r\n]+|[\r\n]+$/g, ''), line };
      line += row.raw.split(/\r\n?|\n/).length;
      return row;
    });
    return success(rows.filter(({ cells }) => widthOf(cells) > 0));
  } catch (error) {
    return failure(`is not valid CSV (${printable((error as Error).message)}): ${downloadFix}`);
  }
}

/** The number of cells that have text. */
function widthOf(cells: readonly string[]): number {
  return cells.filter((cell) => cell.trim() !== '').length;
}

/** Returns false for a note or a row of sums below the table. */
function isStudent(row: WorksheetRow): boolean {
  return widthOf(row.cells) >= (idOf(row) === '' ? columnsMin : 2);
}

/** The participant's number; empty if the row has none. */
function idOf(row: WorksheetRow): string {
  return /\d+$/.exec(cellOf(row, 0))?.[0] ?? '';
}

function cellOf({ cells }: WorksheetRow, column: number): string {
  return cells[column]?.trim() ?? '';
}

/**
 * The last column that has the same positive number in all rows, and grades before it. If there is
 * none, the error names the first row that does not fit the column which most rows fit.
 */
function maximumColumnOf(
  header: WorksheetRow,
  rows: readonly WorksheetRow[],
): Result<number, string> {
  const long = rows.find(({ cells }) => widthOf(cells.slice(header.cells.length)) > 0);
  if (long !== undefined) {
    return failure(`has more cells in line ${long.line} than in its header: ${downloadFix}`);
  }
  const candidates = [...header.cells.keys()].slice(columnsMin - 1).map((column) => {
    const maximum = rows.map((row) => numberOf(cellOf(row, column))).find((one) => one > 0);
    const fits = (row: WorksheetRow): boolean =>
      numberOf(cellOf(row, column)) === maximum &&
      /^(-?|\d+([.,]\d+)?)$/.test(cellOf(row, column - 1));
    return { column, misfits: rows.filter((row) => !fits(row)) };
  });
  const best = candidates.toSorted((a, b) => b.misfits.length - a.misfits.length).at(-1);
  if (best === undefined || best.misfits.length === rows.length) {
    const fix = header.cells.some((title) => /^(s[ck]al[ae]|escala|barème)$/i.test(title))
      ? 'the assignment must be graded with points, not with a scale'
      : `it must follow a column of numeric or empty grades; ${downloadFix}`;
    return failure(`has no column with the maximum grade: ${fix}`);
  }
  const [misfit] = best.misfits;
  if (misfit === undefined) return success(best.column);
  const [grade, maximum] = [-1, 0].map((at) => printable(cellOf(misfit, best.column + at)));
  return failure(
    `has the grade "${grade}" and the maximum "${maximum}" in line ${misfit.line}: ` +
      'the grade must be a number or empty, and the maximum must be the same in all rows',
  );
}

/** A number in any language's format; 0 for other texts. */
function numberOf(text: string): number {
  return /^\d+([.,]\d+)?$/.test(text) ? Number(text.replace(',', '.')) : 0;
}

/** Fills in the grades. Rows without one stay as they are. */
export function fillWorksheet(
  { byteOrderMark, delimiter, lineEnd, endsWithLineEnd, rows, maximumColumn }: Worksheet,
  grades: readonly WorksheetGrade[],
): FilledWorksheet {
  const [header, ...participants] = rows;
  const found = new Map<WorksheetRow, WorksheetGrade>();
  for (const grade of grades) {
    const row = rowOf(grade, participants);
    if (row !== undefined) found.set(row, grade);
  }
  let scaledTo: number | undefined;
  const zeros: string[] = [];
  const titles = header?.cells ?? [];
  // Staff writes the last column, the feedback, and Moodle reads it again.
  const feedbackColumn = titles.findLastIndex((title) => title.trim() !== '');
  const lines = participants.map((row) => {
    const grade = found.get(row);
    const cells = titles.map((_, column) => {
      const cell = row.cells[column] ?? '';
      return column === feedbackColumn ? cell : escapeFormula(cell);
    });
    if (grade !== undefined) {
      const maximumCell = cellOf(row, maximumColumn);
      const maximum = numberOf(maximumCell);
      if (maximum !== grade.possible) scaledTo = maximum;
      const points = roundPoints((grade.earned * maximum) / grade.possible);
      if (points === 0) zeros.push(grade.student);
      const comma = maximumCell.includes(',') ? ',' : '.';
      cells[maximumColumn - 1] = String(points).replace('.', comma);
    }
    const isSame = isDeepStrictEqual(cells, row.cells);
    return isSame ? row.raw : stringify([cells], { delimiter, eof: false });
  });
  const placed = new Set(found.values());
  return {
    text: byteOrderMark + [header?.raw, ...lines].join(lineEnd) + (endsWithLineEnd ? lineEnd : ''),
    filled: found.size,
    missing: grades.filter((grade) => !placed.has(grade)).map(({ student }) => student),
    zeros,
    scaledTo,
  };
}

/** The row with the student's number; otherwise the only one with the student's name. */
function rowOf(
  { student, ids }: WorksheetGrade,
  rows: readonly WorksheetRow[],
): WorksheetRow | undefined {
  const byId = rows.find((row) => ids.includes(idOf(row)));
  if (byId !== undefined || ids.length > 0) return byId;
  const sameName = rows.filter(
    ({ cells }) => nameKey(cells[nameColumn] ?? '') === nameKey(student),
  );
  return sameName.length === 1 ? sameName[0] : undefined;
}

/** Returns the same key for `Maria Garcia`, `Garcia Maria` and `GARCIA, Maria`. */
function nameKey(name: string): string {
  const words =
    name
      .normalize('NFKC')
      .toLowerCase()
      .match(/[\p{L}\p{M}\p{N}'-]+/gu) ?? [];
  return words.toSorted().join(' ');
}

/**
 * Puts an apostrophe before text that a spreadsheet would calculate. A single character, such as
 * the `-` of a missing grade, and numbers are harmless.
 */
function escapeFormula(cell: string): string {
  const isFormula = /^[=+\-@\t\r]./s.test(cell) && !/^[+-][\d.,]+$/.test(cell);
  return isFormula ? `'${cell}` : cell;
}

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
  submissions: readonly NamedSubmission[],
): WorksheetGrade[] {
  return rows.filter(hasGrade).map(({ student, earned, possible }) => {
    const aliases = submissions.find((one) => one.student === student)?.aliases ?? [];
    const ids = aliases.flatMap((name) => idPattern.exec(name)?.[1] ?? []);
    return { student, ids, earned, possible };
  });
}

/** Writes the worksheet with the grades. Returns lines for the terminal. */
export function writeMoodleGrades(
  worksheet: Worksheet,
  rows: readonly ClassRow[],
  submissions: readonly NamedSubmission[],
  file: string,
): string[] {
  const grades = worksheetGradesOf(rows, submissions);
  const { text, filled, missing, zeros, scaledTo } = fillWorksheet(worksheet, grades);
  replaceFile(file, text);
  const open = rows.filter((row) => row.open > 0 && hasGrade(row));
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
  if (!existsSync(file)) return [];
  return [`Moodle: ${relative('', file)} is from an earlier time; renew it with --moodle`];
}
