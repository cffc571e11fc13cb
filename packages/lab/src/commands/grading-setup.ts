/**
 * Chooses the method of grading by the kind of the rubric. Assisted grading is large, so it is
 * loaded only for a rubric of scenarios.
 */

import { resolve } from 'node:path';
import type { ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import { courseMethod } from '@hearsay/grader/class/course-method';
import {
  type CorrectableSubmissions,
  defaultCorrectionsFile,
  type LoadedCorrections,
  loadCorrections,
} from '@hearsay/grader/grade/corrections';
import { isCourseFile } from '@hearsay/grader/grade/course-file';
import type { GradingMethod } from '@hearsay/grader/grade/grading-method';
import { loadCourseRubric, type Rubric } from '@hearsay/grader/grade/rubric';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import type { GradingSetup } from '@hearsay/grader/report/grading-setup';
import { loaded } from './lab-command.js';

/** Reads a course file or a rubric of scenarios. Throws a `UsageError`. */
export async function readRubric(file: string): Promise<Rubric> {
  if (isCourseFile(file)) return loaded(loadCourseRubric(file));
  const { loadRubric } = await import('@hearsay/assisted/grading/rubric-file');
  return loaded(loadRubric(file));
}

/** @param adapterFile is for the submissions of a class that have no adapter. */
export async function methodFor(rubric: Rubric, adapterFile?: string): Promise<GradingMethod> {
  if (rubric.course !== undefined) return courseMethod(rubric.course);
  const { assistedMethod } = await import('@hearsay/assisted/grading/assisted-method');
  return assistedMethod(rubric as ScenarioRubric, adapterFile && resolve(adapterFile));
}

interface GradingFiles {
  readonly rubric: string;
  readonly corrections: string | undefined;
  readonly adapter?: string | undefined;
}

/** Reads the rubric and the corrections. Throws a `UsageError`. */
export async function loadGradingSetup(
  files: GradingFiles,
  submissions: CorrectableSubmissions,
): Promise<GradingSetup & LoadedCorrections> {
  const rubric = await readRubric(files.rubric);
  const corrections = loaded(loadCorrections(files.corrections, rubric, submissions));
  const stageFiles = rubric.course?.ownStageFiles ?? [];
  hideFromSubmissions([files.rubric, files.corrections ?? defaultCorrectionsFile, ...stageFiles]);
  return { rubric, method: await methodFor(rubric, files.adapter), ...corrections };
}
