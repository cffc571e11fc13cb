/** `lab fuzz`: simulates random networks, and shrinks the plan of each run that fails. */

import { choice, count, file, time, unset } from '@hearsay/common/options/builders';
import { decideOption, randomSeedMax } from '@hearsay/common/options/node-options';
import { type ShardFile, writeShardFile } from '@hearsay/grader/class/shard-file';
import { jsonOption } from '@hearsay/runtime/cli/command';
import { shardFolder, shardLine, shardOption } from '@hearsay/runtime/cli/shard';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { requireWritable } from '@hearsay/runtime/cli/writable';
import { type FuzzResult, fuzzPlans, fuzzSummary } from '@hearsay/simulator/fuzz/fuzz-plans';
import { labCommand } from './lab-command.js';
import { startThreads, threadsOption } from './threads.js';

/** A small network without progress for this long will never finish. */
const timeoutMs = 60_000;

/** The default folder for the plans of failed runs. */
export const corpusFolder = 'corpus';

/** What a part of the runs writes for `lab merge`. */
export type FuzzShard = ShardFile<
  {
    readonly runs: number | null;
    readonly forMs: number | null;
    readonly rng: number;
    readonly decide?: string;
    readonly profile?: string;
  },
  FuzzResult & { readonly tookMs: number }
>;

const program = {
  name: 'lab fuzz',
  summary: 'Runs simulations with random faults, and reduces each failure to a small example.',
  examples: {
    'lab fuzz': '200 runs',
    'lab fuzz --for 10m --rng 1000': 'other runs, for ten minutes',
  },
  options: {
    runs: count('--runs N', unset('200; with --for, no limit'), [1, 100_000_000, 1_000], {
      help: 'number of runs',
    }),
    forMs: time('--for TIME', unset('none'), ['1s', '168h', '10m'], {
      help: 'time after which no new run begins',
    }),
    rng: count('--rng N', '1', [0, randomSeedMax, 1_000], {
      help: 'random seed of the first run; each further run adds 1',
    }),
    decide: {
      ...decideOption,
      help: 'alone: networks of every kind; majority: seeds that vote, lie and restart',
    },
    profile: choice('--profile NAME', 'course', ['course', 'lan', 'streams', 'maps'], {
      help:
        'lan: closed clusters that move and replace their secret; streams: order and gaps; ' +
        'maps: shared state',
    }),
    threads: threadsOption,
    shard: shardOption,
    corpus: file('--corpus DIR', unset(corpusFolder), {
      help: 'folder for the plans of failed runs; `npm run test:all` repeats those in `corpus`',
    }),
    json: jsonOption,
  },
};

export const fuzzCommand = labCommand(program, async (values, cli) => {
  const { rng, shard, forMs, threads, profile } = values;
  const isMajority = values.decide === 'majority';
  if (profile !== 'course' && isMajority) {
    throw new UsageError(`--profile ${profile} has no seeds that could vote: leave --decide out`);
  }
  const corpus = values.corpus ?? (shard ? shardFolder('fuzz', shard) : corpusFolder);
  requireWritable(corpus, '--corpus');
  const runsMax = values.runs ?? (forMs === undefined ? 200 : Number.POSITIVE_INFINITY);
  const ownRunsMax = shard ? Math.ceil((runsMax - shard.number + 1) / shard.count) : runsMax;
  const { pool, signal } = startThreads(cli, threads, timeoutMs);
  const startMs = performance.now();
  const untilMs = startMs + (forMs ?? Number.POSITIVE_INFINITY);
  const result = await fuzzPlans({
    pool,
    threads,
    runsMax,
    rng,
    shard,
    corpus,
    signal,
    isMajority,
    profile,
    mustEnd: () => performance.now() >= untilMs,
    onRun: (done, failed) =>
      cli.progress.show(progressText(done, ownRunsMax, failed, performance.now() - startMs)),
    print: ([title = '', ...lines]) => cli.print([cli.style.colors.red(title), ...lines]),
  });
  const tookMs = performance.now() - startMs;
  if (shard !== undefined && !signal.aborted) {
    const job = {
      runs: Number.isFinite(runsMax) ? runsMax : null,
      forMs: forMs ?? null,
      rng,
      ...(isMajority && { decide: 'majority' }),
      ...(profile !== 'course' && { profile }),
    };
    const part: FuzzShard = { command: 'fuzz', shard, job, results: { ...result, tookMs } };
    writeShardFile(corpus, part);
  }
  const summary = fuzzSummary(result, { rng, tookMs, corpus });
  cli.print([...summary.table, summary.line, ...(shard ? [shardLine(shard, corpus)] : [])]);
  cli.printJson(summary.json);
  return result.failures.length === 0 ? 0 : 1;
});

function progressText(done: number, runsMax: number, failed: number, tookMs: number): string {
  const all = Number.isFinite(runsMax) ? ` of ${runsMax}` : '';
  return `${done}${all} runs · ${((1_000 * done) / tookMs).toFixed(1)} a second · ${failed} failed`;
}
