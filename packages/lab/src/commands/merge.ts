/** `lab merge`: puts the parts of a class, a study or a fuzzing run together. */

import { copyFileSync, existsSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { file, unset, type Values } from '@hearsay/common/options/builders';
import {
  appliedCorrections,
  type ClassShard,
  mergeClass,
  uncomparedLines,
  unfinishedLines,
} from '@hearsay/grader/class/class-shard';
import { lockFolder } from '@hearsay/grader/class/folder-lock';
import { examineHandIns } from '@hearsay/grader/class/hand-in-facts';
import { classRulingHint } from '@hearsay/grader/class/marks-table';
import { loadSheets, writeSheets } from '@hearsay/grader/class/platforms/sheets/sheet-files';
import { ClassProgress, closingLines, ungradedCount } from '@hearsay/grader/class/progress';
import type { FoundShards } from '@hearsay/grader/class/shard-file';
import { defaultCorrectionsFile, loadCorrections } from '@hearsay/grader/grade/corrections';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { type Cli, jsonOption } from '@hearsay/runtime/cli/command';
import { joinShards } from '@hearsay/runtime/cli/shard';
import { orThrow, UsageError } from '@hearsay/runtime/cli/usage-error';
import { requireWritable } from '@hearsay/runtime/cli/writable';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { sumOfCounts } from '@hearsay/simulator/fuzz/excuse-counts';
import { fuzzSummary, planFileOf, sortFailures } from '@hearsay/simulator/fuzz/fuzz-plans';
import { readShards } from '../read-shards.js';
import { studies } from '../studies/studies.js';
import { writeStudy } from '../studies/write-study.js';
import { corpusFolder, type FuzzShard } from './fuzz.js';
import { classFolder, sheetOptions } from './grade-all.js';
import { correctionsOption } from './grading.js';
import { methodFor } from './grading-setup.js';
import { labCommand, loaded } from './lab-command.js';
import { type StudyShard, studiesFolder } from './study.js';

const program = {
  name: 'lab merge',
  summary: 'Combines the results of a `grade-all`, `study` or `fuzz` run that --shard has split.',
  examples: {
    'lab merge runs/class-2026-*-of-20': 'writes runs/class-2026 with all marks and reports',
    'lab merge runs/study-loss-*-of-4': 'writes studies/loss.csv and loss.svg',
  },
  args: { usage: 'FOLDER...', help: 'the folders of all parts' },
  options: {
    out: file('--out DIR', unset('as without --shard'), { help: 'folder for the result' }),
    corrections: correctionsOption('corrections.yaml, if it exists; else those of the parts'),
    ...sheetOptions,
    json: jsonOption,
  },
};

type MergeValues = Values<typeof program.options>;

/** Its exit codes are those of the command that did the parts. */
export const mergeCommand = labCommand(program, async (values, cli) => {
  const shards = orThrow(readShards(cli.args));
  const mergers = { 'grade-all': mergeClassShards, study: mergeStudyShards, fuzz: mergeFuzzShards };
  return mergers[shards[0].command](shards, values, cli);
});

async function mergeClassShards(found: FoundShards, values: MergeValues, cli: Cli) {
  const shards = found as FoundShards<ClassShard>;
  const { class: title, rubric } = shards[0].job;
  // A submission may have changed the file, and folders are replaced in the class's folder.
  if (basename(title) !== title) {
    throw new UsageError(`${shards[0].folder}: \`${title}\` cannot be the name of a class`);
  }
  const out = resolve(values.out ?? classFolder(title));
  checkOut(out, found);
  const submissions = shards.flatMap(({ results }) => results);
  const corrections =
    values.corrections !== undefined || existsSync(defaultCorrectionsFile)
      ? loaded(loadCorrections(values.corrections, rubric, { submissions, areAll: true }))
      : undefined;
  cli.note(corrections?.warnings.map(formatProblem) ?? []);
  const sheets = orThrow(loadSheets(values, rubric));
  makeFolder(out);
  const lock = lockFolder(out);
  if (!lock.ok) throw new UsageError(`process ${lock.error} grades into ${relative('', out)}`);
  cli.atEnd(lock.value);
  try {
    const method = await methodFor(rubric);
    const given = corrections?.corrections ?? appliedCorrections(shards, rubric);
    // The file may have changed since the parts read it.
    const handIns = submissions.map((one) => (corrections ? { ...one, outdated: [] } : one));
    const { facts, corrections: applied } = examineHandIns(handIns, given, out, sheets.moodle);
    const rows = orThrow(await mergeClass(shards, out, method, applied, facts));
    new ClassProgress(cli.out, cli.style).printCorrected(rows);
    cli.print([
      ...unfinishedLines(shards),
      ...uncomparedLines(shards),
      ...classRulingHint(rows, rubric.items),
      ...closingLines(rows, out),
    ]);
    const setup = { rubric, corrections: applied };
    cli.print(await writeSheets(sheets, { rows, submissions, setup, out }));
    cli.printJson(rows);
    return ungradedCount(rows) > 0 ? 1 : 0;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`the reports cannot be written: ${(error as Error).message}`);
  }
}

async function mergeStudyShards(found: FoundShards, values: MergeValues, cli: Cli) {
  const shards = found as FoundShards<StudyShard>;
  const { out = studiesFolder } = values;
  const { name, quick: isQuick } = shards[0].job;
  const study = Object.hasOwn(studies, name) ? studies[name] : undefined;
  if (study === undefined) throw new UsageError(`there is no study \`${name}\` in this version`);
  checkOut(out, found);
  const rows = joinShards(shards.map(({ results }) => results)).flat();
  cli.print([cli.style.colors.bold(study.question), '']);
  await writeStudy(study, rows, { name, isQuick, out }, cli);
  return 0;
}

async function mergeFuzzShards(found: FoundShards, values: MergeValues, cli: Cli) {
  const shards = found as FoundShards<FuzzShard>;
  const { out: corpus = corpusFolder } = values;
  checkOut(corpus, found);
  const plans = shards.flatMap(({ folder, results }) =>
    results.failures.map((one) => join(folder, basename(planFileOf(one)))),
  );
  const lost = plans.find((plan) => !existsSync(plan));
  if (lost !== undefined) throw new UsageError(`${lost} is missing: copy the whole folder`);
  if (plans.length > 0) makeFolder(corpus);
  for (const plan of plans) copyFileSync(plan, join(corpus, basename(plan)));
  const results = shards.map((one) => one.results);
  const failures = sortFailures(results.flatMap((one) => one.failures));
  const runs = results.reduce((sum, one) => sum + one.runs, 0);
  const tookMs = Math.max(...results.map((one) => one.tookMs));
  const { rng } = shards[0].job;
  const excuses = sumOfCounts(results.map((one) => one.excuses));
  const { table, line, json } = fuzzSummary({ runs, failures, excuses }, { rng, tookMs, corpus });
  cli.print([...table, line]);
  cli.printJson(json);
  return failures.length === 0 ? 0 : 1;
}

/** Throws if the result cannot be written, or would replace one of the parts. */
function checkOut(out: string, shards: FoundShards): void {
  if (shards.some(({ folder }) => resolve(folder) === resolve(out))) {
    throw new UsageError(`${out} has one of the parts: name another --out`);
  }
  requireWritable(out, '--out');
}
