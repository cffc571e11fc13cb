/** The `bench` command: measures Hearsay and other systems side by side. */
import { commandOutput, interruptible, jsonSetting } from '@hearsay/lab/commands/run-settings';
import { defineSubcommand } from '@hearsay/lab/commands/subcommand';
import { isWritable } from '@hearsay/lab/commands/writable';
import { integer, path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { closest } from 'fastest-levenshtein';
import { benchmarks } from './benchmarks.js';
import { evaluateGoal } from './goals.js';
import { benchmarkLines, goalLines } from './report.js';
import { machineText, writeResults } from './results.js';
import { type BenchmarkResults, runBenchmark } from './run-benchmark.js';

const names = Object.keys(benchmarks);

const program = {
  name: 'bench',
  version,
  meaning: 'Measures Hearsay and other systems side by side.',
  examples: [
    { command: 'npm run bench', does: 'runs all benchmarks' },
    { command: 'npm run bench -- parts', does: 'runs one benchmark' },
    { command: 'npm run bench -- --goals', does: 'checks that Hearsay is as fast as required' },
    {
      command: 'npm run bench -- --quick',
      does: 'runs all of them briefly, to see that they work',
    },
  ],
  args: {
    value: 'NAME',
    meaning: `benchmark to run: ${names.join(', ')} (default: all)`,
    isRequired: false,
    allowsMany: true,
  },
  settings: {
    goals: {
      flag: '--goals',
      meaning: 'run only what the speed goals need; exit with 1 unless all goals are met',
    },
    quick: { flag: '--quick', meaning: 'use tiny sizes, and run each trial once' },
    rounds: setting({
      flag: '--rounds',
      value: 'N',
      meaning: 'number of runs of each trial',
      parse: integer({ min: 1, max: 100, example: 3 }),
      fallback: 3,
      fallbackText: '3',
    }),
    out: setting({
      flag: '--out',
      value: 'DIR',
      meaning: 'folder for the results and the figures',
      parse: path,
      fallback: 'benchmarks',
      fallbackText: 'benchmarks',
    }),
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

const bench = defineSubcommand(program, async (values, words) => {
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) {
    const near = closest(unknown, names);
    process.stderr.write(`bench: there is no benchmark \`${unknown}\`; is it \`${near}\`?\n`);
    return 2;
  }
  if (!isWritable(values.out, '--out', program.name)) return 2;
  const { style, print } = commandOutput(values.json);
  const size = values.quick ? 'quick' : 'full';
  const rounds = values.quick ? 1 : values.rounds;
  return interruptible(async (signal) => {
    const all: BenchmarkResults[] = [];
    print([style.colors.dim(machineText()), '']);
    for (const name of words.length > 0 ? words : names) {
      const benchmark = benchmarks[name] as (typeof benchmarks)[string];
      print([style.colors.bold(benchmark.question)]);
      const options = { name, size, rounds, isOnlyForGoals: values.goals, signal } as const;
      const results = await runBenchmark(benchmark, options);
      if (signal.aborted) return 130;
      all.push(results);
      // With only a part of the trials there is no answer.
      if (values.goals) continue;
      print([...benchmarkLines(benchmark, results.rows, style), '']);
      print([(await writeResults(benchmark, results, values.out)).join(' '), '']);
    }
    const judgements = all.flatMap(({ name, rows }) =>
      (benchmarks[name]?.goals ?? []).map((goal) => evaluateGoal(goal, rows)),
    );
    if (values.goals) print(goalLines(judgements, style));
    if (values.json) process.stdout.write(`${JSON.stringify({ results: all, judgements })}\n`);
    return values.goals && judgements.some(({ isMet }) => !isMet) ? 1 : 0;
  });
});

process.exitCode = await bench.run(process.argv.slice(2));
// This also ends the processes of unfinished trials.
process.exit();
