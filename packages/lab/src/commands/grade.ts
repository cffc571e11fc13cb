/** `lab grade`: grades one submission by a rubric. */

import { basename, relative } from 'node:path';
import { file, unset } from '@hearsay/common/options/builders';
import { durationText, formatRoughly } from '@hearsay/grader/class/duration-estimator';
import { withCopyWarnings } from '@hearsay/grader/class/solution-copies';
import { handInHash } from '@hearsay/grader/class/uploads/hand-in-hash';
import { parseFileName } from '@hearsay/grader/class/uploads/student-names';
import { findCourseFolder } from '@hearsay/grader/course/program-file';
import { countsFor, withoutVoid } from '@hearsay/grader/grade/corrections';
import type { Explanation } from '@hearsay/grader/grade/grading-method';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import { asDraft, gradeAndWrite } from '@hearsay/grader/report/grading-setup';
import { writeJobSummary } from '@hearsay/grader/report/job-summary';
import { pointsTable } from '@hearsay/grader/report/points-table';
import { failureLines, programFaultLines } from '@hearsay/grader/report/scenario-lines';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { jsonOption } from '@hearsay/runtime/cli/command';
import { printable } from '@hearsay/runtime/cli/printable';
import {
  adapterOption,
  correctionsOption,
  gradingRngOption,
  impliedCourse,
  processesOption,
  quickOption,
  refuseAdapter,
  rubricOption,
  rubricOrCourseOption,
  runsOption,
  submissionFolder,
} from './grading.js';
import { loadGradingSetup } from './grading-setup.js';
import { labCommand, rngOption } from './lab-command.js';
import { isWholePackage } from './package-kind.js';

const program = {
  name: 'lab grade',
  summary: 'Grades one submission: runs the scenarios of a rubric and adds up the points.',
  examples: {
    'lab grade ../submission --rubric course.yaml': 'by the stages of a course',
    'lab grade ../submission': 'it has its own adapter.yaml',
    'lab grade ../submission --adapter my.yaml': 'with an adapter of yours',
    'lab grade ../submission --from runs/latest': 'after a correction',
    'lab grade ../submission --rubric rubrics/2024.yaml': 'by another edition of the assignment',
  },
  args: { usage: 'PATH', help: "the submission's folder" },
  options: {
    adapter: adapterOption(),
    rubric: rubricOrCourseOption(),
    corrections: correctionsOption('corrections.yaml, if it exists'),
    quick: quickOption,
    from: file('--from DIR', unset('none'), {
      help: 'folder of an earlier grading, whose recordings are judged again where that is sound',
    }),
    runs: runsOption,
    processesMax: processesOption,
    rng: gradingRngOption,
    json: jsonOption,
  },
};

const assistedInputs = () => import('./assisted-inputs.js');

/** Exits with 0 if there is a grade, whatever it is, and with 1 if not. */
export const gradeCommand = labCommand(program, async (values, cli) => {
  const { quick, processesMax } = values;
  const [given = ''] = cli.args;
  const root = submissionFolder(given);
  const name = basename(root);
  const rubricFile =
    values.rubric ?? (await impliedCourse(values.adapter, [root])) ?? rubricOption.fallback;
  // In the corrections of a class, a student can have the platform's name.
  const submissions = [{ student: name, aliases: [parseFileName(name).student] }];
  const correctable = { submissions, areAll: false };
  const loaded = await loadGradingSetup({ ...values, rubric: rubricFile }, correctable);
  cli.note(loaded.warnings.map(formatProblem));
  const handIn = await handInHash([{ path: root, kind: 'folder' }]);
  const fullSetup = { ...loaded, corrections: withoutVoid(loaded.corrections, () => handIn) };
  for (const [item, correction] of loaded.corrections.get(name) ?? []) {
    if (countsFor(correction, handIn)) continue;
    cli.tell(`the correction of "${printable(item)}" is for another hand-in, and does not count`);
  }
  const { course } = fullSetup.rubric;
  const rng = values.rng ?? course?.rng ?? rngOption.fallback;
  refuseAdapter(fullSetup.rubric, values.adapter);
  const opened = course
    ? { submission: await findCourseFolder(root) }
    : await (await assistedInputs()).loadSubmission(given, values.adapter);
  const setup = quick && fullSetup.method.confirmsFailures ? asDraft(fullSetup) : fullSetup;
  const { rubric, method } = setup;
  const earlier = values.from && (await assistedInputs()).earlierGrading(values.from);
  hideFromSubmissions([values.runs, earlier]);
  const folder = createRunFolder(values.runs, name, Date.now());
  const signal = cli.catchInterrupt();
  const run = () => {
    const { firstMs, confirmationMs } = method.estimate(opened, processesMax);
    const duration = quick
      ? `takes about ${formatRoughly(firstMs)}, without confirming failures`
      : durationText(firstMs, confirmationMs);
    const plan = earlier ? 'judging the recordings, and running only what needs it' : duration;
    cli.print([course ? `grading by the course "${rubric.title}"` : plan]);
    return method.run(opened, {
      folder,
      signal,
      processesMax,
      rng,
      isDraft: quick,
      earlier,
      callbacks: {
        onFinish: (report) => cli.print(method.reportLines(report, cli.style)),
        onRetry: ({ id }, doubts) =>
          cli.print([`${id}: not confirmed yet: ${doubts.join(', ')}; it will be repeated`]),
        onRepeat: (id, doubts, left) =>
          cli.print([`confirming ${doubts.join(', ')} of ${id}; ${left} more to confirm`]),
      },
    });
  };
  // If the course's tester cannot run, the platform's files still have to say why.
  let explanation: Explanation | undefined;
  const withoutGrade = (error: Error): [] => {
    if (!course) throw error;
    explanation = { notGraded: `not graded: ${error.message}`.split('\n') };
    return [];
  };
  const reports = withCopyWarnings(await run().catch(withoutGrade), opened.submission);
  explanation ??= method.explain(opened, reports);
  const replayed = reports.filter(({ isReplayed }) => isReplayed).length;
  if (earlier)
    cli.print([`${replayed} of ${reports.length} scenarios were judged from recordings`]);
  // After Ctrl-C the finished scenarios are graded, if there are any, and all else stays open.
  if (explanation.notGraded.length === 0 && reports.length === 0) return 2;
  const { grade, view, page } = gradeAndWrite(name, setup, opened, reports, folder, explanation);
  if (!course) cli.print(programFaultLines(reports, cli.style));
  // If the program does not start, each failed expectation would only repeat the reason.
  if (!course && grade.notGraded === undefined) cli.print(failureLines(reports, cli.style));
  if (!page.ok) cli.tell(page.error);

  const summaryError = writeJobSummary(view, process.env);
  if (summaryError !== undefined) cli.tell(summaryError);
  // Students can read what an autograder prints in the log of a job.
  const printed = isWholePackage ? view : { ...view, warningsForStaff: [] };
  cli.print(pointsTable(printed, page.ok ? relative('', page.value) : folder, cli.style));
  cli.printJson({ ...grade, reports: undefined });
  if (!page.ok) return 2;
  return view.score === undefined ? 1 : 0;
});
