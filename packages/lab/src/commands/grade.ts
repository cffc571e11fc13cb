/** `lab grade`: grades one submission by a rubric. */

import { join, relative } from 'node:path';
import {
  durationText,
  estimateConfirmationMs,
  estimateDurationMs,
  formatRoughly,
} from '@hearsay/grader/class/duration-estimator';
import { parseFileName } from '@hearsay/grader/class/uploads/student-names';
import { scoredExpectations } from '@hearsay/grader/grade/rubric';
import { adapterMisfit } from '@hearsay/grader/program/submission/program-folder';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { asDraft, gradeAndWrite, loadGradingSetup } from '@hearsay/grader/report/grading-setup';
import { writeJobSummary } from '@hearsay/grader/report/job-summary';
import { pointsTable } from '@hearsay/grader/report/points-table';
import { failureLines, scenarioLines } from '@hearsay/grader/report/scenario-lines';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { runSuite } from '@hearsay/grader/run/suite-run';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { version } from '@hearsay/runtime/version';
import {
  commandOutput,
  interruptible,
  jsonSetting,
  printProblems,
  processesSetting,
  rngSetting,
  runsSetting,
} from './run-settings.js';
import { shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';
import { loadSubmission } from './submission.js';

/** `--rubric` */
export const rubricSetting = setting({
  flag: '--rubric',
  value: 'FILE',
  meaning: 'rubric with the requirements and their points',
  parse: shippedPath,
  fallback: join(projectFolder, 'rubrics/2025.yaml'),
  fallbackText: 'rubrics/2025.yaml',
});

/** `--corrections` */
export const correctionsSetting = setting<string | undefined>({
  flag: '--corrections',
  value: 'FILE',
  meaning: 'corrections by staff',
  parse: path,
  fallback: undefined,
  fallbackText: 'corrections.yaml, if it exists',
});

/** `--quick` */
export const quickSetting = {
  flag: '--quick',
  meaning: 'a draft: failures are not confirmed by a second run',
} as const;

const program = {
  name: 'lab grade',
  version,
  meaning: 'Grades one submission: runs the scenarios of a rubric and adds up the points.',
  examples: [
    { command: 'npx --no-install lab grade ../submission', does: 'it has its own adapter.yaml' },
    {
      command: 'npx --no-install lab grade ../submission --adapter my.yaml',
      does: 'with an adapter of yours',
    },
    {
      command: 'npx --no-install lab grade ../submission --rubric rubrics/2024.yaml',
      does: 'by another edition of the assignment',
    },
  ],
  args: {
    value: 'PATH',
    meaning: "the submission's folder",
    isRequired: true,
    allowsMany: false,
  },
  settings: {
    adapter: setting<string | undefined>({
      flag: '--adapter',
      value: 'FILE',
      meaning: 'adapter: how to start the program and read its output',
      parse: shippedPath,
      fallback: undefined,
      fallbackText: "the submission's own adapter.yaml",
    }),
    rubric: rubricSetting,
    corrections: correctionsSetting,
    quick: quickSetting,
    runs: runsSetting,
    processes: processesSetting,
    rng: rngSetting,
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

/** The subcommand. Its exit code is 0 if there is a grade, whatever it is, and 1 if not. */
export const gradeCommand = defineSubcommand(program, async (settings, [folderArgument = '']) => {
  const loaded = await loadSubmission(folderArgument, settings.adapter);
  if (loaded === undefined) return 2;
  const { name, submission, adapter } = loaded;
  // In the corrections of a class, a student can have the platform's name.
  const submissions = [{ student: name, aliases: [parseFileName(name).student] }];
  const correctable = { submissions, areAll: false };
  const loadedSetup = loadGradingSetup(settings.rubric, settings.corrections, correctable);
  if (!loadedSetup.ok) return printProblems(loadedSetup.error);
  printProblems(loadedSetup.value.warnings);
  const setup = settings.quick ? asDraft(loadedSetup.value) : loadedSetup.value;
  const folder = createRunFolder(settings.runs, name, Date.now());
  const { style, print } = commandOutput(settings.json);
  const isFit = adapterMisfit(submission, adapter) === undefined;
  const { rubric } = setup;
  const { quick, processes: processesMax } = settings;
  const firstMs = estimateDurationMs(adapter, rubric.scenarios, processesMax);
  const duration = quick
    ? `takes about ${formatRoughly(firstMs)}, without confirming failures`
    : durationText(firstMs, estimateConfirmationMs(adapter, rubric));
  const run = (signal: AbortSignal) => {
    print([duration]);
    return runSuite({
      adapter,
      submission,
      folder,
      signal,
      processesMax,
      rng: settings.rng,
      scenarios: rubric.scenarios,
      scored: quick ? new Set() : scoredExpectations(rubric),
      callbacks: {
        onFinish: (report) => print(scenarioLines(report, style)),
        onRetry: ({ id }, _, doubts) =>
          print([`${id}: not confirmed yet: ${doubts.join(', ')}; it will be repeated alone`]),
        onRepeat: ({ id }, doubts, left) =>
          print([`confirming ${doubts.join(', ')} of ${id}, alone; ${left} more to confirm`]),
      },
    });
  };
  return interruptible(async (signal) => {
    const reports = isFit ? await run(signal) : [];
    // Interrupted: report the finished scenarios, and leave all else open.
    if (isFit && reports.length === 0) return 2;
    const { grade, played, page } = gradeAndWrite(name, setup, loaded, reports, folder);
    // Otherwise each expectation would repeat why the program does not start.
    if (grade.notGraded === undefined) print(failureLines(reports, style));
    if (!page.ok) process.stderr.write(`lab: ${page.error}\n`);
    const view = gradeView(grade, played);
    const summaryError = writeJobSummary(view, process.env);
    if (summaryError !== undefined) process.stderr.write(`lab: ${summaryError}\n`);
    print(pointsTable(view, page.ok ? relative('', page.value) : folder, style));
    if (settings.json) {
      const { reports: _, ...rest } = grade;
      process.stdout.write(`${JSON.stringify(rest)}\n`);
    }
    if (!page.ok) return 2;
    return view.score === undefined ? 1 : 0;
  });
});
