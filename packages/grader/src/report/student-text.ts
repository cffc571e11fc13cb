/**
 * Removes advice for staff from what a student reads. The adapter belongs to staff, so a sentence
 * of the lab loses the clause that mentions it. This also works for reports that are stored.
 */
import type { Grade } from '../grade/grade.js';
import { notOwnWork, type Outcome } from '../run/outcome.js';

/** They are applied in this order. */
const rewordings: readonly (readonly [RegExp, string])[] = [
  [/ with this adapter\b/g, ''],
  [/\bthe adapter says that /g, ''],
  [/\bthe adapter has no (?:pattern|template) for\b/g, 'the grader cannot read'],
  [/\bthe adapter is marked `not-fit`/g, 'the grader may have misread the program'],
  // A clause ends at a semicolon.
  [/(?:^|[;:,] )(?:(?![;:,] ).){0,200}?(?:\b(?:the|this|its|an) |--)adapter\b[^;]*/gi, ''],
  [/^; /, ''],
];

/** A sentence of the lab, as a student reads it. */
export function studentText(text: string): string {
  if (!/adapter/i.test(text)) return text;
  const rest = rewordings.reduce((one, [pattern, by]) => one.replace(pattern, by), text);
  return rest === ''
    ? "the grader could not observe this in the program's messages and logs"
    : rest;
}

/** The same grade as a student reads it. Only staff is told that it may be a copy. */
export function forStudent(grade: Grade): Grade {
  const reworded = <T extends Outcome>(outcomes: readonly T[]): T[] =>
    outcomes.map((outcome) => ({ ...outcome, saw: studentText(outcome.saw) }));
  return {
    ...grade,
    items: grade.items.map((item) => ({ ...item, outcomes: reworded(item.outcomes) })),
    reports: grade.reports.map((report) => ({
      ...report,
      outcomes: reworded(report.outcomes),
      notes: report.notes.map(studentText),
      warnings: (report.warnings ?? []).filter((warning) => !warning.startsWith(notOwnWork)),
    })),
    notGraded: (grade.notGraded ?? []).map(studentText),
  };
}
