/** `lab grade-all`: grades a class, from a folder of archives to a table of marks. */

import { existsSync, mkdirSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { file, unset } from '@hearsay/common/options/builders';
import { pluralize } from '@hearsay/common/pluralize';
import {
  lastSettingsLines,
  saveSettings,
  withLastSettings,
} from '@hearsay/grader/class/class-settings';
import { lockFolder } from '@hearsay/grader/class/folder-lock';
import { gradeClass } from '@hearsay/grader/class/grade-class';
import { examineHandIns, withHashes } from '@hearsay/grader/class/hand-in-facts';
import { classRulingHint } from '@hearsay/grader/class/marks-table';
import { keepFirstMarks, readFirstMarks } from '@hearsay/grader/class/migrations/first-marks';
import { loadSheets, writeSheets } from '@hearsay/grader/class/platforms/sheets/sheet-files';
import { ClassProgress, closingLines, ungradedCount } from '@hearsay/grader/class/progress';
import {
  findSubmissions,
  type StudentSubmission,
} from '@hearsay/grader/class/uploads/find-submissions';
import { defaultCorrectionsFile } from '@hearsay/grader/grade/corrections';
import { defaultCourseFile } from '@hearsay/grader/grade/course-file';
import { findStudent, unknownStudentFix } from '@hearsay/grader/grade/student-lookup';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { itemsOfShard, shardFolder, shardLine, shardOption } from '@hearsay/runtime/cli/shard';
import { orThrow, UsageError } from '@hearsay/runtime/cli/usage-error';
import { classUpgradeFor } from '../migrations/class-upgrade.js';
import {
  adapterOption,
  correctionsOption,
  gradingRngOption,
  impliedCourse,
  isFolder,
  processesOption,
  quickOption,
  refuseAdapter,
  rubricOption,
  rubricOrCourseOption,
} from './grading.js';
import { loadGradingSetup } from './grading-setup.js';
import { labCommand, rngOption } from './lab-command.js';

/** The default folder for the marks and reports of a class. */
export function classFolder(title: string): string {
  return join('runs', `class-${title}`);
}

export const sheetOptions = {
  moodle: file('--moodle FILE', unset('none'), {
    help: "Moodle's grading worksheet; a copy with grades and feedback is written beside the marks",
  }),
  canvas: file('--canvas FILE', unset('none'), {
    help: "export of Canvas's gradebook; a file for its import is written beside the marks",
  }),
};

const asLastTime = (otherwise: string) => `that of the last time, or ${otherwise}`;

/** The files that a class is graded by. */
export const classOptions = {
  rubric: rubricOrCourseOption(asLastTime),
  corrections: correctionsOption(asLastTime('corrections.yaml, if it exists')),
};

const program = {
  name: 'lab grade-all',
  summary:
    'Grades a class: every folder and archive (.zip, .tar, .tar.gz) in a folder. Started again, ' +
    'it continues where it stopped.',
  examples: {
    'lab grade-all ../class --rubric course.yaml': 'by the stages of a course',
    'lab grade-all ../class': 'each has its own adapter.yaml',
    'lab grade-all ../class --adapter ours.yaml': 'with an adapter for those that have none',
    'lab grade-all ../class --again "Garcia Maria"': 'runs one submission once more',
    'lab grade-all ../class --moodle worksheet.csv': "also fills in Moodle's grading worksheet",
  },
  args: { usage: 'DIR', help: 'the folder with the submissions' },
  options: {
    adapter: adapterOption(
      asLastTime('none'),
      'adapter for submissions without their own adapter.yaml',
    ),
    ...classOptions,
    quick: quickOption,
    out: file('--out DIR', unset('runs/class-<name of the folder>'), {
      help: 'folder for marks, reports and progress',
    }),
    again: file('--again NAME', unset('only what has changed'), {
      help: 'student whose submission is graded again, or `all`',
    }),
    ...sheetOptions,
    shard: shardOption,
    processesMax: processesOption,
    rng: gradingRngOption,
    json: jsonOption,
  },
};

/** Exits with 0 if every submission has a grade, and with 1 if not. */
export const gradeAllCommand = labCommand(program, async (values, cli) => {
  const { shard, again = '', processesMax } = values;
  const [given = ''] = cli.args;
  const folder = resolve(given);
  if (!isFolder(folder)) {
    throw new UsageError(`${given} is not a folder: name the folder with the submissions`);
  }
  const title = basename(folder);
  const out = resolve(
    values.out ?? (shard ? shardFolder(`class-${title}`, shard) : classFolder(title)),
  );
  const files = withLastSettings(values, out);
  cli.print(lastSettingsLines(values, files));
  if (files.adapter !== undefined)
    (await import('./assisted-inputs.js')).readAdapter(files.adapter);
  let submissions: StudentSubmission[];
  try {
    submissions = findSubmissions(folder, out);
  } catch (error) {
    throw new UsageError(`${given} cannot be read: ${(error as Error).message}`);
  }
  const correctable = { submissions, areAll: true, firstMarks: readFirstMarks(out) };
  const uploads = submissions.flatMap((one) => one.uploads.map(({ path }) => path));
  hideFromSubmissions([folder, ...uploads, out, values.moodle, values.canvas]);
  // A class that has been graded by the default rubric keeps it.
  const isSettled = files.rubric !== undefined || existsSync(join(out, 'reports'));
  const wasImplied =
    values.rubric === undefined && resolve(files.rubric ?? '') === defaultCourseFile;
  const course = isSettled && !wasImplied ? undefined : await impliedCourse(files.adapter, uploads);
  const rubric = course ?? files.rubric ?? rubricOption.fallback;
  const loaded = await loadGradingSetup({ ...files, rubric }, correctable);
  refuseAdapter(loaded.rubric, values.adapter);
  if (course !== undefined) cli.print([`grading by the course "${loaded.rubric.title}"`]);
  cli.note(loaded.warnings.map(formatProblem));
  const { length: count } = [...loaded.corrections.values()].flatMap((one) => [...one]);
  if (count > 0) {
    const source = files.corrections ?? defaultCorrectionsFile;
    cli.print([`${pluralize(count, 'correction')} from ${source}`]);
  }
  const sheets = orThrow(loadSheets(values, loaded.rubric));
  const isAll = again === 'all';
  const chosen = findStudent(again, submissions);
  if (again !== '' && !isAll && chosen === undefined) {
    throw new UsageError(`--again: ${unknownStudentFix(again, submissions)}`);
  }
  const ownSubmissions = itemsOfShard(submissions, shard);
  if (chosen !== undefined && !ownSubmissions.some(({ student }) => student === chosen)) {
    throw new UsageError(`--again: another part of the class has \`${again}\``);
  }
  const signal = cli.catchInterrupt();
  const progress = new ClassProgress(cli.out, cli.style);
  try {
    mkdirSync(out, { recursive: true });
    const lock = lockFolder(out);
    if (!lock.ok) {
      const fix = 'wait for it, or name another folder with --out';
      throw new UsageError(`process ${lock.error} grades into ${relative('', out)}: ${fix}`);
    }
    cli.atEnd(lock.value);
    keepFirstMarks(out);
    saveSettings({ ...files, rubric: course ?? files.rubric }, out, folder);

    const handIns = await withHashes(ownSubmissions);
    const { facts, corrections } = examineHandIns(handIns, loaded.corrections, out, sheets.moodle);
    const setup = { ...loaded, corrections };
    const rows = await gradeClass({
      folder,
      out,
      title,
      setup,
      facts,
      isDraft: values.quick && setup.method.confirmsFailures,
      part: shard && { shard, students: submissions.map(({ student }) => student) },
      processesMax,
      rng: values.rng ?? setup.rubric.course?.rng ?? rngOption.fallback,
      signal,
      mustRunAgain: (student) => isAll || student === chosen,
      upgrade: await classUpgradeFor(setup.rubric),
      progress,
    });
    progress.showStatus('');
    if (signal.aborted && rows.length === 0) return interruptedCode;
    progress.printCorrected(rows);
    progress.print([
      ...(signal.aborted ? ['interrupted: the same command continues'] : []),
      ...classRulingHint(rows, setup.rubric.items),
      ...closingLines(rows, out),
      ...(await writeSheets(sheets, { rows, submissions, setup, out })),
      ...(shard ? [shardLine(shard, relative('', out))] : []),
    ]);
    cli.printJson(rows);
    return ungradedCount(rows) > 0 ? 1 : 0;
  } catch (error) {
    progress.showStatus('');
    if (error instanceof UsageError) throw error;
    throw new UsageError(`the reports cannot be written: ${(error as Error).message}`);
  }
});
