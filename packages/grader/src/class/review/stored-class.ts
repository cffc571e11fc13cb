/** Reads the table of marks of a class, and finds the stored grade behind each of its rows. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { parse } from 'csv-parse/sync';
import { formatPoints } from '../../grade/points.js';
import { isNamed, type Rubric, wasNamed } from '../../grade/rubric.js';
import { normalizeName } from '../../grade/student-lookup.js';
import { classFiles } from '../class-overview.js';
import type { ClassRow } from '../marks-table.js';
import { readSavedGrading, type SavedGrading } from '../saved-grading.js';

type StoredGrade = NonNullable<SavedGrading['graded']> & { readonly folder: string };

interface StoredStudent {
  readonly student: string;
  /** The note in the table, which says why a student has no grade. */
  readonly note: string;
  readonly found: StoredGrade | undefined;
}

/** @param out the folder of the results. */
export function readStoredClass(out: string, rubric: Rubric): Result<StoredStudent[], string> {
  const table = join(out, classFiles.table);
  const marks = attempt<Record<string, string>[]>(() =>
    parse(readFileSync(table), { bom: true, columns: true }),
  );
  if (marks?.[0]?.student === undefined)
    return failure(`${table} is damaged or has no student: grade the class again`);
  const titles = Object.keys(marks[0]).flatMap((one) => /^(.*) \([\d.]+\)$/s.exec(one)?.[1] ?? []);
  const strange = titles.find(
    (title) => !rubric.items.some((item) => isNamed(item, title) || wasNamed(item, title)),
  );
  if (strange !== undefined) {
    const fix = 'name the rubric of this class with --rubric, or grade it again';
    return failure(`the rubric "${rubric.title}" lacks the item "${strange}": ${fix}`);
  }
  const stored = storedGrades(join(out, 'reports'));
  return success(
    marks.map((listed) => {
      const { student = '', note = '' } = listed;
      const saved = stored.get(normalizeName(student));
      const found = saved && isInTable(saved.row, listed) ? saved : undefined;
      return { student: saved?.row.student ?? student, note, found };
    }),
  );
}

/** The saved grades by the names of their students. */
function storedGrades(reports: string) {
  const folders = existsSync(reports) ? readdirSync(reports) : [];
  return new Map(
    folders.flatMap((name) => {
      const folder = join(reports, name);
      const graded = readSavedGrading(folder)?.graded;
      return graded ? [[normalizeName(graded.row.student), { ...graded, folder }] as const] : [];
    }),
  );
}

/** The report of an earlier hand-in stays in its folder until the new one has a grade. */
function isInTable({ items }: ClassRow, listed: Readonly<Record<string, string>>): boolean {
  const judged = items.filter(({ open, isCorrected }) => open === 0 && !isCorrected);
  return judged.every(({ item, points }) => listed[`${item} (${formatPoints(points)})`] !== '');
}
