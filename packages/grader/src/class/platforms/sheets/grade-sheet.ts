/**
 * A sheet is a table that staff downloads from a platform, and uploads again with the grades. This
 * file finds each student's row and scales the points, in the same way for every platform.
 */

import { roundPoints } from '../../../grade/points.js';
import type { CsvRow } from './csv-table.js';

export interface GradeSheet {
  readonly students: readonly StudentRow[];
  /** The assignment's points on the platform. */
  readonly maximum: number;
  readonly takesFeedback: boolean;
  /** Its first group is the student's id in the name of a downloaded submission. */
  readonly idPattern: RegExp;
  write(marks: ReadonlyMap<StudentRow, Mark>): WrittenSheet;
}

export interface StudentRow extends CsvRow {
  readonly id: string;
  readonly name: string;
}

export interface SheetGrade {
  readonly student: string;
  /** The ids in the names of the student's files. */
  readonly ids: readonly string[];
  readonly earned: number;
  readonly possible: number;
  /** Lines of plain text. */
  readonly feedback?: readonly string[] | undefined;
}

export interface Mark extends SheetGrade {
  /** The earned points on the platform's scale. */
  readonly points: number;
}

/** A remark for staff and the names that it concerns. Without names it is not shown. */
export type SheetNote = readonly [remark: string, names: readonly string[]];

export interface WrittenSheet {
  readonly text: string;
  /** The number of rows that have got a grade. */
  readonly filled: number;
  readonly notes: readonly SheetNote[];
}

export interface FilledSheet extends WrittenSheet {
  /** Students with a grade, but without a row that is clearly theirs. */
  readonly missing: readonly string[];
  /** The names in the rows for which there is no grade. */
  readonly unmarked: readonly string[];
  /** The sheet's maximum, if it differs from the possible points. */
  readonly scaledTo: number | undefined;
}

/** If two submissions lead to one row, staff must choose, so the row gets neither grade. */
export function fillSheet(sheet: GradeSheet, grades: readonly SheetGrade[]): FilledSheet {
  const { students, maximum } = sheet;
  const marks = new Map<StudentRow, Mark>();
  const missing: string[] = [];
  for (const [row, found] of Map.groupBy(grades, (grade) => rowOf(grade, students))) {
    for (const grade of found) {
      const points = roundPoints((grade.earned * maximum) / grade.possible);
      if (row === undefined || found.length > 1) missing.push(grade.student);
      else marks.set(row, { ...grade, points });
    }
  }
  return {
    ...sheet.write(marks),
    missing,
    unmarked: students.filter((row) => !marks.has(row)).map(({ name }) => name),
    scaledTo: grades.some(({ possible }) => possible !== maximum) ? maximum : undefined,
  };
}

/** The row with the student's id; without an id, the only one with the student's name. */
function rowOf({ student, ids }: SheetGrade, rows: readonly StudentRow[]): StudentRow | undefined {
  if (ids.length > 0) return rows.find(({ id }) => ids.includes(id));
  const sameName = rows.filter(({ name }) => nameKey(name) === nameKey(student));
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
