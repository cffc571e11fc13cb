/** `lab merge`: puts the parts of a class, a study or a fuzzing run together. */
import { copyFileSync, existsSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import {
  type ClassShard,
  mergeClass,
  submissionsIn,
  unfinishedLines,
} from '@hearsay/grader/class/class-shard';
import { lockFolder } from '@hearsay/grader/class/folder-lock';
import { loadWorksheet, writeMoodleGrades } from '@hearsay/grader/class/platforms/moodle-grades';
import { closingLines, ungradedCount } from '@hearsay/grader/class/progress';
import { type FoundShards, readShards } from '@hearsay/grader/class/shard-file';
import { defaultCorrectionsFile, loadCorrections } from '@hearsay/grader/grade/corrections';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { joinShards } from '@hearsay/runtime/cli/shard';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { version } from '@hearsay/runtime/version';
import { fuzzSummary, planFileOf, sortFailures } from '@hearsay/simulator/fuzz/fuzz-plans';
import { studies } from '@hearsay/studies/studies';
import { writeStudy } from '@hearsay/studies/write-study';
import { corpusFolder, type FuzzShard } from './fuzz.js';
import { correctionsSetting } from './grade.js';
import { classFolder, moodleSetting } from './grade-all.js';
import {
  type CommandOutput,
  commandOutput,
  failWith,
  jsonSetting,
  printProblems,
} from './run-settings.js';
import { type StudyShard, studiesFolder } from './study.js';
import { defineSubcommand } from './subcommand.js';
import { isWritable } from './writable.js';

const program = {
  name: 'lab merge',
  version,
  meaning: 'Puts the parts together that `grade-all`, `study` or `fuzz` did with --shard.',
  examples: [
    {
      command: 'npx --no-install lab merge runs/class-2026-*-of-20',
      does: 'writes runs/class-2026 with all marks and reports',
    },
    {
      command: 'npx --no-install lab merge runs/study-loss-*-of-4',
      does: 'writes studies/loss.csv and loss.svg',
    },
  ],
  args: {
    value: 'FOLDER',
    meaning: 'the folders of all parts',
    isRequired: true,
    allowsMany: true,
  },
  settings: {
    out: setting<string | undefined>({
      flag: '--out',
      value: 'DIR',
      meaning: 'folder for the result',
      parse: path,
      fallback: undefined,
      fallbackText: 'as without --shard',
    }),
    corrections: {
      ...correctionsSetting,
      fallbackText: 'corrections.yaml, if it exists; else those of the parts',
    },
    moodle: moodleSetting,
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

interface MergeOptions {
  /** `--out` */
  readonly out: string | undefined;
  /** `--corrections` */
  readonly corrections: string | undefined;
  /** `--moodle` */
  readonly moodle: string | undefined;
  readonly output: CommandOutput;
}

/** The exit code, and what `--json` prints. */
interface Merged {
  readonly code: number;
  readonly json?: unknown;
}

/** The subcommand. Its exit codes are those of the command that did the parts. */
export const mergeCommand = defineSubcommand(program, async ({ json, ...settings }, folders) => {
  const shards = readShards(folders);
  if (!shards.ok) return failWith(shards.error);
  const options = { ...settings, output: commandOutput(json) };
  const merged = await mergers[shards.value[0].command](shards.value, options);
  if (typeof merged === 'string') return failWith(merged);
  const { code, json: result } = merged;
  if (json && result !== undefined) process.stdout.write(`${JSON.stringify(result)}\n`);
  return code;
});

/** Returns a sentence if the parts cannot be put together. */
type Merger = (shards: FoundShards, options: MergeOptions) => Promise<Merged | string>;

const mergers: Readonly<Record<FoundShards[0]['command'], Merger>> = {
  'grade-all': mergeClassShards,
  study: mergeStudyShards,
  fuzz: mergeFuzzShards,
};

async function mergeClassShards(
  found: FoundShards,
  { out: given, corrections: file, moodle, output }: MergeOptions,
): Promise<Merged | string> {
  const shards = found as FoundShards<ClassShard>;
  const { class: title, rubric } = shards[0].job;
  // A submission may have changed the file, and folders are replaced in the class's folder.
  if (basename(title) !== title) {
    return `${shards[0].folder}: \`${title}\` cannot be the name of a class`;
  }
  const out = resolve(given ?? classFolder(title));
  if (!canWrite(out, found)) return { code: 2 };
  const hasCorrections = file !== undefined || existsSync(defaultCorrectionsFile);
  const submissions = submissionsIn(shards);
  const correctable = { submissions, areAll: true };
  const corrections = hasCorrections ? loadCorrections(file, rubric, correctable) : undefined;
  if (corrections?.ok === false) return { code: printProblems(corrections.error) };
  printProblems(corrections?.value.warnings ?? []);
  const worksheet = moodle === undefined ? undefined : loadWorksheet(moodle);
  if (worksheet?.ok === false) return worksheet.error;
  makeFolder(out);
  const lock = lockFolder(out);
  if (!lock.ok) return `process ${lock.error} grades into ${relative('', out)}`;
  try {
    const rows = await mergeClass(shards, out, corrections?.value.corrections);
    if (!rows.ok) return rows.error;
    output.print([
      ...unfinishedLines(shards),
      ...closingLines(rows.value, out),
      ...(worksheet === undefined
        ? []
        : writeMoodleGrades(worksheet.value, rows.value, submissions, join(out, 'moodle.csv'))),
    ]);
    return { code: ungradedCount(rows.value) > 0 ? 1 : 0, json: rows.value };
  } catch (error) {
    return `the reports cannot be written: ${(error as Error).message}`;
  } finally {
    lock.value();
  }
}

async function mergeStudyShards(
  found: FoundShards,
  { out = studiesFolder, output }: MergeOptions,
): Promise<Merged | string> {
  const shards = found as FoundShards<StudyShard>;
  const { name, quick: isQuick } = shards[0].job;
  const study = Object.hasOwn(studies, name) ? studies[name] : undefined;
  if (study === undefined) return `there is no study \`${name}\` in this version`;
  if (!canWrite(out, found)) return { code: 2 };
  const rows = joinShards(shards.map(({ results }) => results)).flat();
  const { style, print } = output;
  const { lines, json } = await writeStudy(study, rows, { name, isQuick, out, style });
  print([style.colors.bold(study.question), '', ...lines]);
  return { code: 0, json };
}

async function mergeFuzzShards(
  found: FoundShards,
  { out: corpus = corpusFolder, output }: MergeOptions,
): Promise<Merged | string> {
  const shards = found as FoundShards<FuzzShard>;
  if (!canWrite(corpus, found)) return { code: 2 };
  const plans = shards.flatMap(({ folder, results }) =>
    results.failures.map((one) => join(folder, basename(planFileOf(one)))),
  );
  const lost = plans.find((plan) => !existsSync(plan));
  if (lost !== undefined) return `${lost} is missing: copy the whole folder`;
  if (plans.length > 0) makeFolder(corpus);
  for (const plan of plans) copyFileSync(plan, join(corpus, basename(plan)));
  const results = shards.map((one) => one.results);
  const failures = sortFailures(results.flatMap((one) => one.failures));
  const runs = results.reduce((sum, one) => sum + one.runs, 0);
  const tookMs = Math.max(...results.map((one) => one.tookMs));
  const { rng } = shards[0].job;
  const { line, json } = fuzzSummary({ runs, failures }, { rng, tookMs, corpus });
  output.print([line]);
  return { code: failures.length === 0 ? 0 : 1, json };
}

/** Whether the result can be written, and would not replace one of the parts. */
function canWrite(out: string, shards: FoundShards): boolean {
  if (!shards.some(({ folder }) => resolve(folder) === resolve(out))) {
    return isWritable(out, '--out');
  }
  failWith(`${out} has one of the parts: name another --out`);
  return false;
}
