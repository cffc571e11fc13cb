/** `lab grade-all`: grades a class, from a folder of archives to a table of marks. */

import { mkdirSync, statSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import {
  keepFirstMarks,
  lastSettingsLines,
  readFirstMarks,
  saveSettings,
  withLastSettings,
} from '@hearsay/grader/class/class-settings';
import { formatRoughly } from '@hearsay/grader/class/duration-estimator';
import { lockFolder } from '@hearsay/grader/class/folder-lock';
import { gradeClass } from '@hearsay/grader/class/grade-class';
import {
  loadWorksheet,
  oldWorksheetLines,
  writeMoodleGrades,
} from '@hearsay/grader/class/platforms/moodle-grades';
import {
  closingLines,
  ProgressPrinter,
  preparationLines,
  rowLine,
  ungradedCount,
} from '@hearsay/grader/class/progress';
import {
  findSubmissions,
  type StudentSubmission,
} from '@hearsay/grader/class/uploads/find-submissions';
import { defaultCorrectionsFile } from '@hearsay/grader/grade/corrections';
import { findStudent, unknownStudentFix } from '@hearsay/grader/grade/student-lookup';
import { loadAdapter } from '@hearsay/grader/program/adapters/load-adapter';
import { loadGradingSetup } from '@hearsay/grader/report/grading-setup';
import { terminalStyleOf } from '@hearsay/grader/report/scenario-lines';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { itemsOfShard, shardFolder, shardLine, shardSetting } from '@hearsay/runtime/cli/shard';
import { version } from '@hearsay/runtime/version';
import { correctionsSetting, quickSetting, rubricSetting } from './grade.js';
import {
  failWith,
  interruptible,
  jsonSetting,
  printProblems,
  processesSetting,
  rngSetting,
} from './run-settings.js';
import { shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';

/** The default folder for the marks and reports of a class. */
export function classFolder(title: string): string {
  return join('runs', `class-${title}`);
}

/** `--moodle` */
export const moodleSetting = setting<string | undefined>({
  flag: '--moodle',
  value: 'FILE',
  meaning: "Moodle's grading worksheet; a copy with the grades is written beside the marks",
  parse: path,
  fallback: undefined,
  fallbackText: 'none',
});

const program = {
  name: 'lab grade-all',
  version,
  meaning:
    'Grades a class: every folder and archive (.zip, .tar, .tar.gz) in a folder. Started again, ' +
    'it continues where it stopped.',
  examples: [
    { command: 'npx --no-install lab grade-all ../class', does: 'each has its own adapter.yaml' },
    {
      command: 'npx --no-install lab grade-all ../class --adapter ours.yaml',
      does: 'with an adapter for those that have none',
    },
    {
      command: 'npx --no-install lab grade-all ../class --again "Garcia Maria"',
      does: 'runs one submission once more',
    },
    {
      command: 'npx --no-install lab grade-all ../class --moodle worksheet.csv',
      does: "also fills in Moodle's grading worksheet",
    },
  ],
  args: {
    value: 'DIR',
    meaning: 'the folder with the submissions',
    isRequired: true,
    allowsMany: false,
  },
  settings: {
    adapter: setting<string | undefined>({
      flag: '--adapter',
      value: 'FILE',
      meaning: 'adapter for submissions without their own adapter.yaml',
      parse: shippedPath,
      fallback: undefined,
      fallbackText: 'that of the last time, or none',
    }),
    rubric: setting<string | undefined>({
      ...rubricSetting,
      fallback: undefined,
      fallbackText: `that of the last time, or ${rubricSetting.fallbackText}`,
    }),
    corrections: {
      ...correctionsSetting,
      fallbackText: `that of the last time, or ${correctionsSetting.fallbackText}`,
    },
    quick: quickSetting,
    out: setting<string | undefined>({
      flag: '--out',
      value: 'DIR',
      meaning: 'folder for marks, reports and progress',
      parse: path,
      fallback: undefined,
      fallbackText: 'runs/class-<name of the folder>',
    }),
    again: setting<string | undefined>({
      flag: '--again',
      value: 'NAME',
      meaning: 'student whose submission is graded again, or `all`',
      parse: path,
      fallback: undefined,
      fallbackText: 'only what has changed',
    }),
    moodle: moodleSetting,
    shard: shardSetting,
    processes: processesSetting,
    rng: rngSetting,
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

/** The subcommand. Its exit code is 0 if every submission has a grade, and 1 if not. */
export const gradeAllCommand = defineSubcommand(
  program,
  async (settings, [folderArgument = '']) => {
    const folder = resolve(folderArgument);
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) {
      return failWith(`${folderArgument} is not a folder: name the folder with the submissions`);
    }
    const title = basename(folder);
    const { shard } = settings;
    const out = resolve(
      settings.out ?? (shard ? shardFolder(`class-${title}`, shard) : classFolder(title)),
    );
    const output = settings.json ? process.stderr : process.stdout;
    const style = terminalStyleOf(output, process.env);
    const progress = new ProgressPrinter(output, style);
    const files = withLastSettings(settings, out);
    progress.print(lastSettingsLines(settings, files));
    const moodleFile = join(out, 'moodle.csv');
    const adapter = files.adapter === undefined ? undefined : loadAdapter(files.adapter);
    if (adapter?.ok === false) return printProblems(adapter.error);
    let submissions: StudentSubmission[];
    try {
      submissions = findSubmissions(folder, out);
    } catch (error) {
      return failWith(`${folderArgument} cannot be read: ${(error as Error).message}`);
    }
    const setup = loadGradingSetup(files.rubric ?? rubricSetting.fallback, files.corrections, {
      submissions,
      areAll: true,
      firstMarks: readFirstMarks(out),
    });
    if (!setup.ok) return printProblems(setup.error);
    printProblems(setup.value.warnings);
    const corrections = [...setup.value.corrections.values()].flatMap((one) => [...one]);
    if (corrections.length > 0) {
      const source = files.corrections ?? defaultCorrectionsFile;
      progress.print([`${pluralize(corrections.length, 'correction')} from ${source}`]);
    }
    const worksheet = settings.moodle === undefined ? undefined : loadWorksheet(settings.moodle);
    if (worksheet?.ok === false) return failWith(worksheet.error);
    const { again = '' } = settings;
    const isAll = again === 'all';
    const chosen = findStudent(again, submissions);
    if (again !== '' && !isAll && chosen === undefined) {
      return failWith(`--again: ${unknownStudentFix(again, submissions)}`);
    }
    const ownSubmissions = itemsOfShard(submissions, shard);
    if (chosen !== undefined && !ownSubmissions.some(({ student }) => student === chosen)) {
      return failWith(`--again: another part of the class has \`${again}\``);
    }
    const { processes: processesMax, rng } = settings;
    return interruptible(async (signal) => {
      let unlock = (): void => {};
      try {
        mkdirSync(out, { recursive: true });
        const lock = lockFolder(out);
        if (!lock.ok) {
          const fix = 'wait for it, or name another folder with --out';
          return failWith(`process ${lock.error} grades into ${relative('', out)}: ${fix}`);
        }
        unlock = lock.value;
        keepFirstMarks(out);
        saveSettings(files, out);
        let graded = 0;
        let all = 0;
        const rows = await gradeClass({
          folder,
          out,
          title,
          setup: setup.value,
          isDraft: settings.quick,
          part: shard && { shard, students: submissions.map(({ student }) => student) },
          adapterFile: files.adapter && resolve(files.adapter),
          processesMax,
          rng,
          signal,
          mustRunAgain: (student) => isAll || student === chosen,
          callbacks: {
            onPrepared: (done, count) => progress.showStatus(`prepared ${done} of ${count}`),
            onAllPrepared: (prepared, pending, leftMs, longestMs) => {
              all = pending.length;
              progress.showStatus('');
              progress.print(preparationLines(prepared, pending, leftMs, longestMs, style));
            },
            onProgress: ({ folderName }, share, leftMs) => {
              const done = `${Math.round(share * 100)} % of ${folderName}`;
              progress.showStatus(
                `${graded + 1} of ${all} · ${done} · about ${formatRoughly(leftMs)} left`,
              );
            },
            onConfirming: ({ folderName }, scenario, expectations) => {
              const what = `${expectations.join(', ')} of ${scenario}`;
              progress.showStatus(`${graded + 1} of ${all} · ${folderName}: confirming ${what}`);
            },
            onGraded: (row) => {
              graded += 1;
              progress.print([rowLine(row, style)]);
            },
          },
        });
        progress.showStatus('');
        if (signal.aborted && rows.length === 0) return 130;
        progress.print([
          ...(signal.aborted ? ['interrupted: the same command continues'] : []),
          ...closingLines(rows, out),
          ...(worksheet === undefined
            ? oldWorksheetLines(moodleFile)
            : writeMoodleGrades(worksheet.value, rows, submissions, moodleFile)),
          ...(shard ? [shardLine(shard, relative('', out))] : []),
        ]);
        if (settings.json) process.stdout.write(`${JSON.stringify(rows)}\n`);
        return ungradedCount(rows) > 0 ? 1 : 0;
      } catch (error) {
        progress.showStatus('');
        return failWith(`the reports cannot be written: ${(error as Error).message}`);
      } finally {
        unlock();
      }
    });
  },
);
