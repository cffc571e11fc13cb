/**
 * A sheet is a table that staff downloads from a platform, and uploads again with the grades. This
 * file fills in each owner's row and scales the points, in the same way for every platform.
 */

import { roundPoints } from '../../../grade/points.js';
import { type Claim, ownersOf, type Roster, type StudentRow } from './owners.js';

export interface GradeSheet extends Roster {
  /** The assignment's points on the platform. */
  readonly maximum: number;
  readonly takesFeedback: boolean;
  write(marks: ReadonlyMap<StudentRow, Mark>): WrittenSheet;
}

export interface SheetGrade extends Claim {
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
  /** Hand-ins whose id is that of a student with another name, each with that name. */
  readonly contradicted: readonly string[];
  /** Hand-ins of teams, each with the member whose row has got the grade. */
  readonly teams: readonly string[];
  /** The names in the rows for which there is no grade. */
  readonly unmarked: readonly string[];
  /** The sheet's maximum, if it differs from the possible points. */
  readonly scaledTo: number | undefined;
}

/** @param ungraded the other hand-ins, which may lead to the same rows. */
export function fillSheet(
  sheet: GradeSheet,
  grades: readonly SheetGrade[],
  ungraded: readonly Claim[] = [],
): FilledSheet {
  const { students, maximum } = sheet;
  const owners = ownersOf([...grades, ...ungraded], sheet);
  const marks = new Map<StudentRow, Mark>();
  const [missing, contradicted, teams]: [string[], string[], string[]] = [[], [], []];
  for (const [index, grade] of grades.entries()) {
    const { rows = [], contradicted: other, isForTeam } = owners[index] ?? {};
    const points = roundPoints((grade.earned * maximum) / grade.possible);
    for (const row of rows) marks.set(row, { ...grade, points });
    if (isForTeam) teams.push(`${grade.student} (${rows[0]?.name})`);
    if (other !== undefined) contradicted.push(`${grade.student} (${other.id} is ${other.name})`);
    else if (rows.length === 0) missing.push(grade.student);
  }
  return {
    ...sheet.write(marks),
    missing,
    contradicted,
    teams,
    unmarked: students.filter((row) => !marks.has(row)).map(({ name }) => name),
    scaledTo: grades.some(({ possible }) => possible !== maximum) ? maximum : undefined,
  };
}
