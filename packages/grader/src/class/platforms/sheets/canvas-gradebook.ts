/**
 * Makes a file for the import of Canvas's gradebook from its export. The import overwrites every
 * cell that the file has, even with an empty or outdated value. So the file has only the column of
 * one assignment, and only the students who get a grade. Canvas does not translate the header.
 */

import { failure, type Result, success } from '@hearsay/common/result';
import { printable } from '@hearsay/runtime/cli/printable';
import { isSameName } from '../../../grade/rubric.js';
import {
  type CsvLayout,
  type CsvRow,
  cellOf,
  escapeFormula,
  numberOf,
  readTable,
  tableText,
  widthOf,
} from './csv-table.js';
import type { GradeSheet, Mark, WrittenSheet } from './grade-sheet.js';
import type { StudentRow } from './owners.js';

interface Gradebook {
  readonly header: CsvRow;
  readonly pointsRow: CsvRow;
  /** The last of the columns that identify a student. */
  readonly sectionColumn: number;
  /** The column of the assignment. */
  readonly column: number;
}

const exportFix = 'export the gradebook again';
/** Canvas reads this layout in every language. */
const layout: CsvLayout = {
  byteOrderMark: '',
  delimiter: ',',
  lineEnd: '\n',
  endsWithLineEnd: true,
};
/** An assignment's title is followed by its id. */
const assignmentPattern = / \(\d+\)$/;
/** NAME_ID_NUMBER_FILE, with LATE after the name. An anonymous id is not that of the user. */
const uploadPattern = /^(?!(?:late_)?anon_)(?<name>.*?)(?:_late)?_(?<id>\d+)_\d+_/i;

/** @param title chooses among several assignments. */
export function readGradebook(bytes: Buffer, title: string): Result<GradeSheet, string> {
  const table = readTable(bytes, exportFix);
  if (!table.ok) return table;
  const { header, rows } = table.value;
  const titles = header.cells.map((cell) => cell.trim());
  const [idColumn, sectionColumn] = [titles.indexOf('ID'), titles.indexOf('Section')];
  if (idColumn < 1 || sectionColumn < idColumn)
    return failure(`does not begin with the columns Student, ID and Section: ${exportFix}`);
  const long = rows.find(({ cells }) => widthOf(cells.slice(titles.length)) > 0);
  if (long) return failure(`has more cells in line ${long.line} than in its header: ${exportFix}`);
  const pointsRow = rows.find((row) => cellOf(row, 0) === 'Points Possible');
  if (pointsRow === undefined) return failure(`has no row "Points Possible": ${exportFix}`);
  const column = assignmentColumn(header, pointsRow, title);
  if (!column.ok) return column;
  const maximum = numberOf(cellOf(pointsRow, column.value));
  if (maximum === 0) {
    const name = printable(cellOf(header, column.value));
    return failure(`has no points for "${name}": set them in Canvas, and ${exportFix}`);
  }
  // The row "Manual Posting" has no id. The import ignores it, so it is left out.
  const students = rows.flatMap((row) => {
    const id = cellOf(row, idColumn);
    const name = row.cells.slice(0, idColumn).join(' ').replace(', ', ' ');
    return /^\d+$/.test(id) ? { ...row, id, name, details: [] } : [];
  });
  if (students.length === 0) return failure(`has no student with an ID: ${exportFix}`);
  const gradebook = { header, pointsRow, sectionColumn, column: column.value };
  return success({
    students,
    maximum,
    takesFeedback: false,
    uploadPattern,
    passesGradesToTeams: true,
    write: (marks) => writeGradebook(gradebook, marks),
  });
}

/** The only assignment, or the only one with this title. A guess could overwrite other grades. */
function assignmentColumn(
  header: CsvRow,
  pointsRow: CsvRow,
  title: string,
): Result<number, string> {
  // A total can end with a year in parentheses, but has "(read only)" in place of points.
  const all = [...header.cells.keys()].filter(
    (at) => assignmentPattern.test(cellOf(header, at)) && /^(\d|$)/.test(cellOf(pointsRow, at)),
  );
  if (all.length === 0) return failure(`has no assignment: publish it in Canvas, and ${exportFix}`);
  const nameOf = (at: number) => cellOf(header, at).replace(assignmentPattern, '');
  const isNamed = (at: number) => isSameName(nameOf(at).toLowerCase(), title.toLowerCase());
  const [column, other] = all.length === 1 ? all : all.filter(isNamed);
  if (column !== undefined && other === undefined) return success(column);
  const names = all.map((at) => `"${nameOf(at)}"`).join(', ');
  const fix = `delete the columns of the others, or give only yours the title "${title}"`;
  return failure(printable(`has several assignments (${names}): ${fix}`));
}

function writeGradebook(
  { header, pointsRow, sectionColumn, column }: Gradebook,
  marks: ReadonlyMap<StudentRow, Mark>,
): WrittenSheet {
  const cellsOf = (row: CsvRow, value: string | number): string[] => {
    const identity = Array.from({ length: sectionColumn + 1 }, (_, at) => cellOf(row, at));
    return [...identity, String(value)].map(escapeFormula);
  };
  const assignment = cellOf(header, column);
  const head = [
    cellsOf(header, assignment),
    cellsOf(pointsRow, numberOf(cellOf(pointsRow, column))),
  ];
  const rows: string[][] = [];
  const exempt: string[] = [];
  const replaced: string[] = [];
  for (const [row, { points }] of marks) {
    const before = cellOf(row, column);
    if (/^(EX|N\/A)$/i.test(before)) {
      exempt.push(row.name);
      continue;
    }
    if (before !== '' && numberOf(before) !== points) replaced.push(`${row.name} (${before})`);
    rows.push(cellsOf(row, points));
  }
  return {
    text: tableText(layout, [...head, ...rows]),
    filled: rows.length,
    notes: [
      ['for the assignment', [assignment]],
      ['the import will replace the grades of', replaced],
      ['left out, because Canvas has EX or N/A for', exempt],
    ],
  };
}
