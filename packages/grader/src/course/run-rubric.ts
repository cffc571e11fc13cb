/** Runs what a rubric asks for: the stages of a course, or scenarios with an adapter. */

import { resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { type Rubric, scoredExpectations } from '../grade/rubric.js';
import type { GradedProgram } from '../grade/start-problem.js';
import { isolated } from '../program/sandbox/namespace.js';
import { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import type { ScenarioReport } from '../run/outcome.js';
import type { ScheduleCallbacks } from '../run/schedule.js';
import { runSuite, type ScheduleOptions, type SuiteRun } from '../run/suite-run.js';
import { copyWarnings } from './copies.js';
import { runStages, type StagesRun } from './run-stages.js';

interface RubricRun
  extends GradedProgram,
    ScheduleOptions,
    Pick<SuiteRun, 'folder' | 'rng' | 'earlier'> {
  /** Whether the failures of scenarios are not confirmed by a second run. */
  readonly isDraft: boolean;
  readonly callbacks: Omit<ScheduleCallbacks, 'onFinish'> & Pick<StagesRun, 'onFinish'>;
}

/** The first report has the warning about a copy. Throws if the course's tester cannot run. */
export async function runRubric(rubric: Rubric, run: RubricRun): Promise<ScenarioReport[]> {
  const [first, ...others] = await reportsOf(rubric, run);
  if (first === undefined) return [];
  const copies = run.submission === resolve(projectFolder) ? [] : copyWarnings(run.submission);
  if (copies.length === 0) return [first, ...others];
  return [{ ...first, warnings: [...copies, ...(first.warnings ?? [])] }, ...others];
}

async function reportsOf(rubric: Rubric, run: RubricRun): Promise<ScenarioReport[]> {
  const { course, scenarios } = rubric;
  const { adapter, submission, folder, rng, signal, callbacks, isDraft } = run;
  if (course === undefined) {
    if (adapter === undefined) throw new Error('scenarios need an adapter');
    const scored = isDraft ? new Set<string>() : scoredExpectations(rubric);
    return runSuite({ ...run, adapter, scenarios, scored, isRecorded: true });
  }
  const supervisor = new ProcessSupervisor();
  const { onFinish } = callbacks;
  const options = { ...course, submission, folder, rng, supervisor, signal, onFinish };
  return isolated('runStages', runStages, options).finally(() => supervisor.close());
}
