/** Grades a program by the stages of a course. */

import { success } from '@hearsay/common/result';
import { MachineTrials, type Play } from '../course/known-good.js';
import { findCourseFolder, loadProgramFile } from '../course/program-file.js';
import { runStages, type StagesRun } from '../course/run-stages.js';
import { stageLines } from '../course/stage-lines.js';
import type { Course } from '../grade/course-file.js';
import { type GradingMethod, unreadable } from '../grade/grading-method.js';
import { confined } from '../program/confinement/confined.js';
import { SharedDownloads } from '../program/confinement/shared-downloads.js';
import { isolated } from '../program/sandbox/namespace.js';
import { contentHash } from '../program/submission/submission-files.js';
import { formatProblem } from '../yaml/problem.js';
import { courseHashes } from './course-hashes.js';

/** About how long all stages take. */
const courseMs = 15_000;

export function courseMethod(course: Course): GradingMethod {
  const trials = new MachineTrials();
  const downloads = new SharedDownloads();
  return {
    judgeName: 'the stages',
    reportCount: course.stages.length,
    confirmsFailures: false,
    async prepare({ folder }) {
      const submission = await findCourseFolder(folder);
      const program = loadProgramFile(submission);
      if (!program.ok) return unreadable(program.error.map(formatProblem).join('\n'));
      return success({ submission, ...courseHashes(await contentHash(submission), course) });
    },
    estimate: () => ({ firstMs: courseMs, confirmationMs: 0 }),
    async run({ submission }, { folder, rng, signal, callbacks: { onFinish } }) {
      const play = (run: Pick<StagesRun, 'submission' | 'stages' | 'folder' | 'onFinish'>) =>
        confined(
          { submission: run.submission, results: [run.folder], signal, downloads },
          (supervisor) =>
            isolated('runStages', runStages, { ...course, ...run, rng, signal, supervisor }),
        );
      const trial: Play = (run) => play({ ...run, onFinish: () => {} });
      await trials.trySandbox(trial);
      const reports = await play({ submission, stages: course.stages, folder, onFinish });
      if (reports[0]?.startProblems?.length) await trials.tryToolsOf(submission, trial);
      return reports;
    },
    // A stage's report has the conversation that explains its failure.
    explain: () => ({ notGraded: [] }),
    reportLines: (report, style) => stageLines(report, course, style),
  };
}
