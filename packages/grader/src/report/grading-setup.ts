/**
 * What grading one submission and grading a class have in common: reading the rubric and the
 * corrections first, and weighing and writing the reports at the end.
 */

import { success } from '@hearsay/common/result';
import {
  type CorrectableSubmissions,
  type Corrections,
  correctionsOf,
  type LoadedCorrections,
  loadCorrections,
} from '../grade/corrections.js';
import { gradeOf } from '../grade/grade.js';
import { loadRubric, type Rubric } from '../grade/rubric.js';
import { type GradedProgram, startProblem } from '../grade/start-problem.js';
import type { ScenarioReport } from '../run/outcome.js';
import type { Checked } from '../yaml/problem.js';
import { gradeView } from './grade-view.js';
import { writeGrade } from './write-report.js';

/** What all submissions are graded by. */
export interface GradingSetup {
  readonly rubric: Rubric;
  readonly corrections: Corrections;
}

/** Reads the rubric and the corrections. */
export function loadGradingSetup(
  rubricFile: string,
  correctionsFile: string | undefined,
  submissions: CorrectableSubmissions,
): Checked<GradingSetup & LoadedCorrections> {
  const rubric = loadRubric(rubricFile);
  if (!rubric.ok) return rubric;
  const corrections = loadCorrections(correctionsFile, rubric.value, submissions);
  if (!corrections.ok) return corrections;
  return success({ rubric: rubric.value, ...corrections.value });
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
  { rubric, corrections }: GradingSetup,
  program: GradedProgram,
  reports: readonly ScenarioReport[],
  folder: string,
  notGraded = startProblem(reports, rubric.scenarios, program),
) {
  const grade = gradeOf(name, rubric, reports, correctionsOf(corrections, name), notGraded);
  const { adapter } = program;
  const view = gradeView(grade, adapter && { adapter, scenarios: rubric.scenarios });
  return { grade, view, page: writeGrade(view, folder) };
}
