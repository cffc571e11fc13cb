/** `lab study`: answers a question about gossip with simulations. */

import { count, file, flag, unset } from '@hearsay/common/options/builders';
import { pluralize } from '@hearsay/common/pluralize';
import { type ShardFile, writeShardFile } from '@hearsay/grader/class/shard-file';
import { interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { shardFolder, shardLine, shardOption } from '@hearsay/runtime/cli/shard';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { requireWritable } from '@hearsay/runtime/cli/writable';
import { closest } from 'fastest-levenshtein';
import { runStudy } from '../studies/run-study.js';
import { studies } from '../studies/studies.js';
import type { Row } from '../studies/study.js';
import { studyListLines, writeStudy } from '../studies/write-study.js';
import { labCommand } from './lab-command.js';
import { startThreads, threadsOption } from './threads.js';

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
  summary: 'Answers a question about gossip by simulations, with a table and a figure.',
  examples: {
    'lab study': 'lists the studies and their questions',
    'lab study loss': 'writes studies/loss.csv and loss.svg',
    'lab study loss --quick': 'a smaller version that takes seconds',
  },
  args: { usage: '[NAME]', help: 'name of a study; without one, all are listed' },
  options: {
    out: file('--out DIR', unset(studiesFolder), { help: 'folder for the table and the figure' }),
    isQuick: flag('--quick', { help: 'run fewer and smaller networks, each once' }),
    rng: count('--rng N', '1', [0, 2 ** 30, 1_000], {
      help: 'random seed of the first run of each point; each further run adds 1',
    }),
    shard: shardOption,
    threads: threadsOption,
    json: jsonOption,
  },
};

export const studyCommand = labCommand(program, async (values, cli) => {
  const { isQuick, rng, shard } = values;
  const { style } = cli;
  const [name] = cli.args;
  if (name === undefined) {
    cli.print(studyListLines(studies, style));
    cli.printJson(Object.entries(studies).map(([one, { question }]) => ({ name: one, question })));
    return 0;
  }
  const study = Object.hasOwn(studies, name) ? studies[name] : undefined;
  if (study === undefined) {
    const fix = `is it \`${closest(name, Object.keys(studies))}\`?\n(lab study lists all of them)`;
    throw new UsageError(`there is no study \`${name}\`; ${fix}`);
  }
  const out = values.out ?? (shard ? shardFolder(`study-${name}`, shard) : studiesFolder);
  requireWritable(out, '--out');
  const { pool, signal } = startThreads(cli, values.threads);
  cli.print([style.colors.bold(study.question), '']);
  const onProgress = (done: number, all: number) =>
    cli.progress.show(`${done} of ${pluralize(all, 'run')}`);
  const runs = await runStudy(study, pool, { isQuick, rng, shard, onProgress }).catch(
    (error: Error) => error,
  );
  // The threads free their memory before the figure is drawn.
  await pool.close();
  if (signal.aborted) return interruptedCode;
  if (runs instanceof Error) {
    cli.tell(`the study failed: ${runs.message}`);
    return 1;
  }
  if (shard !== undefined) {
    const job = { name, quick: isQuick, rng };
    writeShardFile(out, { command: 'study', shard, job, results: runs } satisfies StudyShard);
    cli.print([pluralize(runs.length, 'run'), shardLine(shard, out)]);
    cli.printJson({ name, shard, runs });
    return 0;
  }
  await writeStudy(study, runs.flat(), { name, isQuick, out }, cli);
  return 0;
});
