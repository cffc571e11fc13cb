/** `course test`: runs the stages against the program in a student's folder. */
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { count, file, flag, unset } from '@hearsay/common/options/builders';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import { pluralize } from '@hearsay/common/pluralize';
import { nextSave, testFolder } from '@hearsay/grader/course/own-folder';
import { loadProgramFile, programFileName } from '@hearsay/grader/course/program-file';
import { hasPassed } from '@hearsay/grader/course/run-stages';
import { stageLines } from '@hearsay/grader/course/stage-lines';
import { handoutName } from '@hearsay/grader/course/student-files';
import {
  type Course,
  courseFileName,
  isCourseFile,
  type Stage,
} from '@hearsay/grader/grade/course-file';
import { testReportFolder } from '@hearsay/grader/program/submission/submission-files';
import { networkPageName } from '@hearsay/grader/report/network-page';
import { errorGroups } from '@hearsay/grader/report/program-faults';
import { warningsOf } from '@hearsay/grader/report/run-notes';
import { hasReplay, type ScenarioReport } from '@hearsay/grader/run/outcome';
import { type Cli, command, jsonOption } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { chosenCourse, courseCommand, courseOptions } from './course-options.js';
import { isWholePackage } from './package-kind.js';

const program = {
  name: 'course test',
  summary: 'Tests your seed and peer stage by stage, and stops at the first stage that fails.',
  examples: {
    'course test': 'the program in the current folder',
    'course test --watch': 'again whenever you save a file',
    'course test --stage 8 --rng 4711': 'one stage, with the values of an earlier run',
  },
  args: { usage: '[DIR]', help: 'the folder with program.yaml (default: the current one)' },
  options: {
    stage: file('--stage N', unset('all'), { help: 'number or id of the only stage to run' }),
    all: flag('--all', { help: 'go on after a stage has failed' }),
    watch: flag('--watch', { help: 'test again after each change, the failed stage first' }),
    rng: count('--rng N', unset('random'), [0, randomSeedMax, 7], {
      help: "random seed for the grader's addresses, counts and texts",
    }),
    ...courseOptions,
    json: jsonOption,
  },
};

/** Exits with 0 if all stages pass, with 1 if one fails, and with 2 if the grader cannot run. */
export const testCommand = command(program, async (values, cli) => {
  const [submission = '.'] = cli.args;
  if (!existsSync(join(submission, programFileName)) && !loadProgramFile(submission).ok) {
    const fix = `go to your program's folder, or begin with: ${courseCommand('init mine')}`;
    throw new UsageError(`there is no ${join(submission, programFileName)}: ${fix}`);
  }
  const interrupt = cli.catchInterrupt();
  let failed: Stage | undefined;

  const test = async (signal: AbortSignal): Promise<number> => {
    // The course file of staff comes before that in a submission. A kit cannot read it.
    const isStaff = isWholePackage && isCourseFile(courseFileName);
    const course = chosenCourse(values, isStaff ? '' : submission);
    const own = join(submission, courseFileName);
    if (isStaff && !values.course && existsSync(own) && relative('', submission) !== '')
      cli.tell(
        `using ./${courseFileName}, edition ${course.edition}, instead of ${own}: --course chooses the file`,
      );
    const chosen = chosenStages(course, values.stage);
    const rng = values.rng ?? randomInt(100_000);
    const stages = chosen.toSorted(
      (a, b) => Number(b.id === failed?.id) - Number(a.id === failed?.id),
    );
    const onFinish = (report: ScenarioReport) => cli.print(stageLines(report, course, cli.style));
    const run = { ...course, stages, submission, rng, signal, onFinish };
    const reports = await testFolder({ ...run, stopsAtFailure: !values.all }, (why) =>
      cli.tell(why),
    );
    if (!reports.ok) cli.tell(reports.error);
    if (!reports.ok || signal.aborted) return 2;
    failed = chosen.find(({ id }) => reports.value.some((one) => one.id === id && !hasPassed(one)));
    printResult(cli, { ...run, stages: chosen }, reports.value, failed);
    return failed === undefined ? 0 : 1;
  };

  if (!values.watch) return test(interrupt);
  while (!interrupt.aborted) {
    // A save during a run makes its results stale, so it ends that run.
    const stale = new AbortController();
    const saved = nextSave(submission, interrupt).then(() => stale.abort());
    await test(stale.signal).catch((error: Error) => cli.tell(error.message));
    cli.note(stale.signal.aborted ? [''] : ['Save a file to test again. Ctrl-C ends.', '']);
    await saved;
  }
  return 0;
});

function chosenStages({ stages }: Course, name: string | undefined): readonly Stage[] {
  if (name === undefined) return stages;
  const stage = stages.find(({ id, number }) => id === name || number === Number(name));
  if (stage !== undefined) return [stage];
  throw new UsageError(`there is no stage ${name}: use a number from 1 to ${stages.length}`);
}

function printResult(
  cli: Cli,
  { stages, edition, submission, rng }: Course & { submission: string; rng: number },
  reports: readonly ScenarioReport[],
  failed: Stage | undefined,
): void {
  const passed = reports.filter(hasPassed).length;
  const folder = join(submission, testReportFolder);
  const replay = reports.some(hasReplay) ? join(folder, networkPageName) : undefined;
  // With --watch, the stage that has failed last runs before the earlier ones.
  const sum = reports.some(({ id }) => id === stages[0]?.id)
    ? `${passed} of ${pluralize(stages.length, 'stage')} ${passed === 1 ? 'passes' : 'pass'}.`
    : 'This stage still fails.';
  const details = [
    `--rng ${rng} repeats this run. The logs are in ${join(folder, failed?.id ?? '')}.`,
    ...(replay ? [`To watch the whole network, open ${replay}.`] : []),
  ];
  cli.print([
    ...warningsOf(reports).map(cli.style.colors.yellow),
    ...details.map(cli.style.colors.dim),
    failed && !failed.isHidden ? `${sum} ${handoutName} explains stage ${failed.number}.` : sum,
  ]);
  const results = reports.map((report) => {
    const { id, title, tookMs, outcomes } = report;
    const { verdict, points, rule, saw, conversation, hint } = outcomes[0] ?? {};
    const number = stages.find((stage) => stage.id === id)?.number;
    const errors = errorGroups([report]).groups.map(({ head }) => head);
    return { number, id, title, verdict, points, tookMs, errors, rule, saw, conversation, hint };
  });
  const total = stages.length;
  cli.printJson({ version: 1, edition, rng, passed, total, stages: results, replay });
}
