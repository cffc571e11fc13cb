/**
 * Fills grades into Moodle's grading worksheet, the table that staff downloads from an assignment,
 * edits and uploads again. The rows of students stay as they are, byte for byte where possible.
 * Lines that a spreadsheet or a person has added are left out, because Moodle needs the header in
 * the first line and the same number of cells in every row.
 *
 * Moodle translates the header, so columns are found by their contents: the participant's number is
 * at the end of the first column, and the grade stands before the maximum grade.
 */

import { html } from '@hearsay/common/html';
import { failure, type Result, success } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import {
  type CsvLayout,
  type CsvRow,
  cellOf,
  columnsMin,
  escapeFormula,
  numberOf,
  readTable,
  tableText,
  widthOf,
} from './csv-table.js';
import type { GradeSheet, Mark, WrittenSheet } from './grade-sheet.js';
import type { StudentRow } from './owners.js';

interface Worksheet extends CsvLayout {
  readonly header: CsvRow;
  readonly students: readonly StudentRow[];
  /** The column of the maximum grade; that of the grade is before it. */
  readonly maximumColumn: number;
  readonly feedbackColumn: number | undefined;
  /** The numbers of the lines that have text, but are neither the header nor a student's row. */
  readonly otherLines: readonly number[];
}

const nameColumn = 1;
const downloadFix = 'download the grading worksheet again';

/** Reads a worksheet. The error is a sentence that says what to do. */
export function readWorksheet(bytes: Buffer): Result<GradeSheet, string> {
  const table = readTable(bytes, downloadFix);
  if (!table.ok) return table;
  const { header, rows } = table.value;
  const isKept = (row: CsvRow) => row.line > header.line && isStudent(row);
  const kept = rows.filter(isKept);
  const [first] = kept;
  if (first === undefined) return failure(`has no students below its header: ${downloadFix}`);
  const maximumColumn = maximumColumnOf(header, kept);
  if (!maximumColumn.ok) {
    if (kept.some((row) => idOf(row) !== '')) return maximumColumn;
    return failure(`does not have the participants' numbers in its first column: ${downloadFix}`);
  }
  const students = kept.map((row) => studentOf(row, header, maximumColumn.value - 1));
  const worksheet: Worksheet = {
    ...table.value,
    students,
    maximumColumn: maximumColumn.value,
    feedbackColumn: feedbackColumnOf(header, students, maximumColumn.value),
    otherLines: rows.filter((row) => !isKept(row)).map(({ line }) => line),
  };
  return success({
    students,
    maximum: numberOf(cellOf(first, maximumColumn.value)),
    takesFeedback: worksheet.feedbackColumn !== undefined,
    // The students without a group form one, which has no number.
    uploadPattern: /^(?<name>.+?)(?:_(?<id>\d+))?_assignsubmission_/,
    passesGradesToTeams: false,
    write: (marks) => writeWorksheet(worksheet, marks),
  });
}

/** The status's title in many languages. */
const statusPattern = /^(stat|estad|estat|stav|durum|tila|статус|ステータス|状态)/i;
/** In any language, lateness is the part of a status with a duration. An extension has a year. */
const latePattern = / - ((?:(?! - )\D)*\d{1,3}\D(?:(?! - |\d{4}).)*)(?: - |$)/;

function studentOf(row: CsvRow, header: CsvRow, gradeColumn: number): StudentRow {
  // An anonymous assignment has no names, so its status may come first.
  const columns = [...header.cells.keys()].slice(nameColumn, gradeColumn);
  const status = columns.find((at) => statusPattern.test(cellOf(header, at)));
  const cellsAt = (some: readonly number[]) => some.map((at) => cellOf(row, at));
  const statuses = cellsAt(status === undefined ? columns : [status]);
  return {
    ...row,
    id: idOf(row),
    name: cellOf(row, nameColumn),
    details: cellsAt(columns.slice(1)),
    late: statuses.map((cell) => latePattern.exec(cell)?.[1]).find(Boolean),
  };
}

/** Returns false for a note or a row of sums below the table. */
function isStudent(row: CsvRow): boolean {
  return widthOf(row.cells) >= (idOf(row) === '' ? columnsMin : 2);
}

/** The participant's number; empty if the row has none. */
function idOf(row: CsvRow): string {
  return /\d+$/.exec(cellOf(row, 0))?.[0] ?? '';
}

/**
 * The last column that has the same positive number in all rows, and grades before it. If there is
 * none, the error names the first row that does not fit the column which most rows fit.
 */
function maximumColumnOf(header: CsvRow, rows: readonly CsvRow[]): Result<number, string> {
  const long = rows.find(({ cells }) => widthOf(cells.slice(header.cells.length)) > 0);
  if (long !== undefined) {
    return failure(`has more cells in line ${long.line} than in its header: ${downloadFix}`);
  }
  const candidates = [...header.cells.keys()].slice(columnsMin - 1).map((column) => {
    const maximum = rows.map((row) => numberOf(cellOf(row, column))).find((one) => one > 0);
    const fits = (row: CsvRow): boolean =>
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

/** The feedback's title in many languages. */
const feedbackPattern = /^(feedback|[ck]omm?ent)/i;
/** A date with its year and time of day, or the dash that stands for none. */
const timePattern = /^(-|(?=.*\d{4})(?=.*\d[:.]\d\d).{0,60})$/;

/** In any language, the feedback follows the last column of times, that of the grade's change. */
function feedbackColumnOf(
  header: CsvRow,
  rows: readonly CsvRow[],
  maximumColumn: number,
): number | undefined {
  const columns = [...header.cells.keys()].filter((at) => at > maximumColumn && cellOf(header, at));
  const hasTimes = (at: number) => rows.every((row) => timePattern.test(cellOf(row, at)));
  const hasTitle = (at: number) => feedbackPattern.test(cellOf(header, at));
  const time = columns.findLast((at) => hasTimes(at) && !hasTitle(at));
  if (time === undefined) return columns.find(hasTitle);
  const later = columns.filter((at) => at > time);
  return later.find(hasTitle) ?? later[0];
}

/** Rows without a mark stay as they are. */
function writeWorksheet(worksheet: Worksheet, marks: ReadonlyMap<StudentRow, Mark>): WrittenSheet {
  const { header, students, maximumColumn, feedbackColumn, otherLines } = worksheet;
  const rows = students.map((row) => {
    const mark = marks.get(row);
    return header.cells.map((_, column) => {
      const cell = row.cells[column] ?? '';
      // Moodle reads the feedback again, so an apostrophe there would reach the student.
      if (column === feedbackColumn)
        return mark?.feedback ? withFeedback(cell, mark.feedback) : cell;
      if (column !== maximumColumn - 1 || mark === undefined) return escapeFormula(cell);
      const hasComma = /,\d+$/.test(cellOf(row, maximumColumn));
      return String(mark.points).replace('.', hasComma ? ',' : '.');
    });
  });
  const zeros = new Set(
    [...marks.values()].flatMap((one) => (one.points === 0 ? one.student : [])),
  );
  const feedbackFix = `enable "Feedback comments" in the assignment, and ${downloadFix}`;
  return {
    text: tableText(worksheet, [header.cells, ...rows], [header, ...students]),
    filled: marks.size,
    notes: [
      ['Moodle may skip a grade of 0, so enter it by hand for', [...zeros]],
      ['lines without a student, which are left out', otherLines.map(String)],
      ['it has no column for feedback', feedbackColumn === undefined ? [feedbackFix] : []],
    ],
  };
}

/** These words mark the grader's part, also in a worksheet that has lost the HTML tags. */
const [opening, closing] = ['Feedback from the grader:', 'End of the feedback from the grader.'];
const earlierPattern = new RegExp(String.raw`${opening}.*${closing}(\s|<br ?/?>)*`, 's');

/**
 * Replaces the grader's earlier feedback, and keeps what staff has typed. Moodle shows the cell as
 * HTML. It begins with the grader's words, so it is never a formula.
 */
function withFeedback(cell: string, lines: readonly string[]): string {
  const own = [opening, ...lines, closing].map((line) => html`${line}`.text);
  const typed = cell.replace(earlierPattern, '').trim();
  return [...own, ...(typed === '' ? [] : [typed])].join('<br> ');
}
