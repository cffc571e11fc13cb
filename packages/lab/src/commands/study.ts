/** `lab study`: answers a question about gossip with simulations. */
import { availableParallelism } from 'node:os';
import { pluralize } from '@hearsay/common/pluralize';
import { type ShardFile, writeShardFile } from '@hearsay/grader/class/shard-file';
import { integer, path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { shardFolder, shardLine, shardSetting } from '@hearsay/runtime/cli/shard';
import { version } from '@hearsay/runtime/version';
import { WorkerPool } from '@hearsay/simulator/threads/worker-pool';
import { runStudy } from '@hearsay/studies/run-study';
import { studies } from '@hearsay/studies/studies';
import type { Row } from '@hearsay/studies/study';
import { studyListLines } from '@hearsay/studies/study-lines';
import { writeStudy } from '@hearsay/studies/write-study';
import { closest } from 'fastest-levenshtein';
import { commandOutput, interruptible, jsonSetting, threadsSetting } from './run-settings.js';
import { defineSubcommand } from './subcommand.js';
import { isWritable } from './writable.js';

/** The default folder for tables and figures. */
export const studiesFolder = 'studies';

/** What a part of a study writes for `lab merge`. */
export type StudyShard = ShardFile<
  { readonly name: string; readonly quick: boolean; readonly rng: number },
  /** The rows of each run. */
  readonly (readonly Row[])[]
>;

const program = {
  name: 'lab study',
  version,
  meaning: 'Answers a question about gossip by simulations, with a table and a figure.',
  examples: [
    { command: 'npx --no-install lab study', does: 'lists the studies and their questions' },
    { command: 'npx --no-install lab study loss', does: 'writes studies/loss.csv and loss.svg' },
    {
      command: 'npx --no-install lab study loss --quick',
      does: 'a smaller version that takes seconds',
    },
  ],
  args: {
    value: 'NAME',
    meaning: 'name of a study; without one, all are listed',
    isRequired: false,
    allowsMany: false,
  },
  settings: {
    out: setting<string | undefined>({
      flag: '--out',
      value: 'DIR',
      meaning: 'folder for the table and the figure',
      parse: path,
      fallback: undefined,
      fallbackText: studiesFolder,
    }),
    quick: {
      flag: '--quick',
      meaning: 'run fewer and smaller networks, each once',
    },
    rng: setting({
      flag: '--rng',
      value: 'N',
      meaning: 'random seed of the first run of each point; each further run adds 1',
      parse: integer({ min: 0, max: 2 ** 30, example: 1_000 }),
      fallback: 1,
      fallbackText: '1',
    }),
    shard: shardSetting,
    threads: threadsSetting,
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

export const studyCommand = defineSubcommand(program, async (values, [name]) => {
  const { style, print } = commandOutput(values.json);
  if (name === undefined) {
    print(studyListLines(studies, style));
    if (values.json)
      printJson(Object.entries(studies).map(([one, { question }]) => ({ name: one, question })));
    return 0;
  }
  const study = Object.hasOwn(studies, name) ? studies[name] : undefined;
  if (study === undefined) {
    const nearest = closest(name, Object.keys(studies));
    process.stderr.write(`lab: there is no study \`${name}\`; is it \`${nearest}\`?\n`);
    process.stderr.write('(lab study lists all of them)\n');
    return 2;
  }
  const { quick: isQuick, rng, shard } = values;
  const out = values.out ?? (shard ? shardFolder(`study-${name}`, shard) : studiesFolder);
  if (!isWritable(out, '--out')) return 2;
  return interruptible(async (signal) => {
    print([style.colors.bold(study.question), '']);
    const pool = new WorkerPool(values.threads ?? availableParallelism());
    signal.addEventListener('abort', () => void pool.close());
    const line = new ProgressLine(process.stderr, () => performance.now());
    const onProgress = (done: number, all: number) =>
      line.show(`${done} of ${pluralize(all, 'run')}`);
    const runs = await runStudy(study, pool, { isQuick, rng, shard, onProgress }).catch(
      (error: Error) => error,
    );
    line.clear();
    await pool.close();
    if (signal.aborted) return 130;
    if (runs instanceof Error) {
      process.stderr.write(`lab: the study failed: ${runs.message}\n`);
      return 1;
    }
    if (shard !== undefined) {
      const job = { name, quick: isQuick, rng };
      const file: StudyShard = { command: 'study', shard, job, results: runs };
      writeShardFile(out, file);
      print([pluralize(runs.length, 'run'), shardLine(shard, out)]);
      if (values.json) printJson({ name, shard, runs });
      return 0;
    }
    const { lines, json } = await writeStudy(study, runs.flat(), { name, isQuick, out, style });
    print(lines);
    if (values.json) printJson(json);
    return 0;
  });
});

function printJson(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}
