/**
 * What grading one submission and grading a class have in common: reading the rubric, the
 * corrections and the adapter first, and weighing and writing the reports at the end.
 */

import { join } from 'node:path';
import { type Result, success } from '@hearsay/common/result';
import {
  type CorrectableSubmissions,
  type Corrections,
  type LoadedCorrections,
  loadCorrections,
} from '../grade/corrections.js';
import { type Grade, gradeOf } from '../grade/grade.js';
import { loadRubric, type Rubric } from '../grade/rubric.js';
import { type GradedProgram, startProblem } from '../grade/start-problem.js';
import { findFolderWith } from '../program/submission/program-folder.js';
import type { ScenarioReport } from '../run/outcome.js';
import type { Checked } from '../yaml/problem.js';
import type { PlayedProgram } from './page-replay.js';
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

/** The adapter file in the submission's folder; undefined if there is none. */
export async function ownAdapterFile(submission: string): Promise<string | undefined> {
  const folder = await findFolderWith(submission, ['adapter.yaml']);
  return folder && join(folder, 'adapter.yaml');
}

/** A grade, and the page that shows it. */
export interface WrittenGrade {
  readonly grade: Grade;
  /** How the submission was run. */
  readonly played: PlayedProgram;
  /** The path of the page, or why it could not be written. */
  readonly page: Result<string, string>;
}

/** Calculates the grade, applies the corrections, and writes the report into a folder. */
export function gradeAndWrite(
  name: string,
  { rubric, corrections }: GradingSetup,
  program: GradedProgram,
  reports: readonly ScenarioReport[],
  folder: string,
): WrittenGrade {
  const notGraded = startProblem(reports, rubric.scenarios, program);
  const grade = gradeOf(name, rubric, reports, corrections.get(name), notGraded);
  const played = { adapter: program.adapter, scenarios: rubric.scenarios };
  return { grade, played, page: writeGrade(grade, folder, played) };
}
