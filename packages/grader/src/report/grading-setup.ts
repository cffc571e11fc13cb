/** Weighs and writes the reports of a submission, whether it is graded alone or in a class. */

import { type Corrections, correctionsOf } from '../grade/corrections.js';
import { gradeOf } from '../grade/grade.js';
import type { GradedProgram, GradingMethod } from '../grade/grading-method.js';
import type { Rubric } from '../grade/rubric.js';
import type { ScenarioReport } from '../run/outcome.js';
import { gradeView } from './grade-view.js';
import { writeGrade } from './write-report.js';

/** What all submissions are graded by. */
export interface GradingSetup {
  readonly rubric: Rubric;
  readonly method: GradingMethod;
  readonly corrections: Corrections;
}

/** The same setup for a draft. All reports show the title of the rubric. */
export function asDraft(setup: GradingSetup): GradingSetup {
  const title = `${setup.rubric.title} (draft: failures are not confirmed)`;
  return { ...setup, rubric: { ...setup.rubric, title } };
}

/**
 * Calculates the grade, applies the corrections, and writes the report into a folder. `page` is the
 * path of its page, or why it could not be written.
 */
export function gradeAndWrite(
  name: string,
  { rubric, method, corrections }: GradingSetup,
  program: GradedProgram,
  reports: readonly ScenarioReport[],
  folder: string,
  { notGraded, replay } = method.explain(program, reports),
) {
  const grade = gradeOf(name, rubric, reports, correctionsOf(corrections, name), notGraded);
  const view = gradeView(grade, replay);
  return { grade, view, page: writeGrade(view, folder) };
}
