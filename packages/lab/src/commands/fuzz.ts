/** `lab fuzz`: simulates random networks, and shrinks the plan of each run that fails. */
import { availableParallelism } from 'node:os';
import { type ShardFile, writeShardFile } from '@hearsay/grader/class/shard-file';
import { duration, integer, path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { shardFolder, shardLine, shardSetting } from '@hearsay/runtime/cli/shard';
import { version } from '@hearsay/runtime/version';
import { type FuzzResult, fuzzPlans, fuzzSummary } from '@hearsay/simulator/fuzz/fuzz-plans';
import { WorkerPool } from '@hearsay/simulator/threads/worker-pool';
import {
  commandOutput,
  decideSetting,
  interruptible,
  jsonSetting,
  threadsSetting,
} from './run-settings.js';
import { defineSubcommand } from './subcommand.js';
import { isWritable } from './writable.js';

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
  },
  FuzzResult & { readonly tookMs: number }
>;

const program = {
  name: 'lab fuzz',
  version,
  meaning: 'Runs random simulations with random faults, and shrinks the plan of each that fails.',
  examples: [
    { command: 'npx --no-install lab fuzz', does: '200 runs' },
    {
      command: 'npx --no-install lab fuzz --for 10m --rng 1000',
      does: 'other runs, for ten minutes',
    },
  ],
  settings: {
    runs: setting<number | undefined>({
      flag: '--runs',
      value: 'N',
      meaning: 'number of runs',
      parse: integer({ min: 1, max: 100_000_000, example: 1_000 }),
      fallback: undefined,
      fallbackText: '200; with --for, no limit',
    }),
    forMs: setting<number | undefined>({
      flag: '--for',
      value: 'TIME',
      meaning: 'time after which no new run begins',
      parse: duration({ min: 1_000, max: 604_800_000, example: 600_000 }),
      fallback: undefined,
      fallbackText: 'none',
    }),
    rng: setting({
      flag: '--rng',
      value: 'N',
      meaning: 'random seed of the first run; each further run adds 1',
      parse: integer({ min: 0, max: 2 ** 31 - 1, example: 1_000 }),
      fallback: 1,
      fallbackText: '1',
    }),
    decide: decideSetting(
      'alone: networks of every kind; majority: seeds that vote, lie and restart',
    ),
    threads: threadsSetting,
    shard: shardSetting,
    corpus: setting<string | undefined>({
      flag: '--corpus',
      value: 'DIR',
      meaning: 'folder for the plans of failed runs; `npm test` repeats those in `corpus`',
      parse: path,
      fallback: undefined,
      fallbackText: corpusFolder,
    }),
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

export const fuzzCommand = defineSubcommand(program, async (values) => {
  const { rng, shard, forMs } = values;
  const isMajority = values.decide === 'majority';
  const corpus = values.corpus ?? (shard ? shardFolder('fuzz', shard) : corpusFolder);
  if (!isWritable(corpus, '--corpus')) return 2;
  const threads = values.threads ?? availableParallelism();
  const runsMax = values.runs ?? (forMs === undefined ? 200 : Number.POSITIVE_INFINITY);
  const ownRunsMax = shard ? Math.ceil((runsMax - shard.number + 1) / shard.count) : runsMax;
  const { style, print } = commandOutput(values.json);
  const line = new ProgressLine(process.stderr, () => performance.now());
  return interruptible(async (signal) => {
    const pool = new WorkerPool(threads, timeoutMs);
    signal.addEventListener('abort', () => void pool.close());
    const startMs = performance.now();
    const untilMs = startMs + (forMs ?? Number.POSITIVE_INFINITY);
    const result = await fuzzPlans({
      ...{ pool, threads, runsMax, rng, shard, corpus, signal, isMajority },
      mustEnd: () => performance.now() >= untilMs,
      onRun: (done, failed) =>
        line.show(progressText(done, ownRunsMax, failed, performance.now() - startMs)),
      print: ([title = '', ...lines]) => {
        line.clear();
        print([style.colors.red(title), ...lines]);
      },
    });
    line.clear();
    await pool.close();
    const tookMs = performance.now() - startMs;
    if (shard !== undefined && !signal.aborted) {
      const job = {
        runs: Number.isFinite(runsMax) ? runsMax : null,
        forMs: forMs ?? null,
        rng,
        ...(isMajority && { decide: 'majority' }),
      };
      const file: FuzzShard = { command: 'fuzz', shard, job, results: { ...result, tookMs } };
      writeShardFile(corpus, file);
    }
    const summary = fuzzSummary(result, { rng, tookMs, corpus });
    print([summary.line, ...(shard ? [shardLine(shard, corpus)] : [])]);
    if (values.json) process.stdout.write(`${JSON.stringify(summary.json)}\n`);
    return result.failures.length === 0 ? 0 : 1;
  });
});

function progressText(done: number, runsMax: number, failed: number, tookMs: number): string {
  const all = Number.isFinite(runsMax) ? ` of ${runsMax}` : '';
  return `${done}${all} runs · ${((1_000 * done) / tookMs).toFixed(1)} a second · ${failed} failed`;
}
