/** The `bench` command: measures Hearsay and other systems side by side. */
import { count, file, flag, list, unset } from '@hearsay/common/options/builders';
import { success } from '@hearsay/common/result';
import { command, interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { requireWritable } from '@hearsay/runtime/cli/writable';
import { system } from '@hearsay/runtime/system/system';
import { closest } from 'fastest-levenshtein';
import { benchmarks } from './benchmarks.js';
import { evaluateGoal } from './goals.js';
import { benchmarkLines, goalLines } from './report.js';
import { machineText, writeResults } from './results.js';
import { type BenchmarkResults, pointsWith, runBenchmark } from './run-benchmark.js';

const names = Object.keys(benchmarks);

const program = {
  name: 'bench',
  summary: 'Measures Hearsay and other systems side by side.',
  examples: {
    'npm run bench': 'runs all benchmarks',
    'npm run bench -- parts': 'runs one benchmark',
    'npm run bench -- pubsub --only shapes': 'runs some trials of one benchmark',
    'npm run bench -- --goals': 'checks that Hearsay is as fast as required',
    'npm run bench -- --quick': 'runs all of them briefly, to see that they work',
  },
  args: { usage: '[NAME...]', help: `benchmark to run: ${names.join(', ')} (default: all)` },
  options: {
    goals: flag('--goals', {
      help: 'run only what the speed goals need; exit with 1 unless all goals are met',
    }),
    quick: flag('--quick', { help: 'use tiny sizes, and run each trial once' }),
    rounds: count('--rounds N', unset('3'), [1, 100, 3], {
      help: 'number of runs of each trial',
    }),
    only: list('--only VALUES', 'all trials', (text) => success(text.split(',')), {
      help: 'run only the trials with these values, like shapes,hearsay,nats; write no files',
      isNeverGuessed: true,
    }),
    out: file('--out DIR', 'benchmarks', { help: 'folder for the results and the figures' }),
    json: jsonOption,
  },
};

const bench = command(program, async (values, cli) => {
  const { args: words, style } = cli;
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) {
    throw new UsageError(
      `there is no benchmark \`${unknown}\`; is it \`${closest(unknown, names)}\`?`,
    );
  }
  if (!system.hasProc)
    throw new UsageError(`the benchmarks read their figures from /proc: ${system.linuxAdvice}`);
  requireWritable(values.out, '--out');
  const size = values.quick ? 'quick' : 'full';
  const isWhole = values.only.length === 0;
  const signal = cli.catchInterrupt();
  const all: BenchmarkResults[] = [];
  cli.print([style.colors.dim(machineText()), '']);
  for (const name of words.length > 0 ? words : names) {
    const whole = benchmarks[name] as (typeof benchmarks)[string];
    const points = pointsWith(whole.points(size), values.only);
    const benchmark = { ...whole, points: () => points };
    const rounds = values.quick ? 1 : (values.rounds ?? 3);
    cli.print([style.colors.bold(benchmark.question)]);
    const options = { name, size, rounds, isOnlyForGoals: values.goals, signal } as const;
    const results = await runBenchmark(benchmark, options);
    if (signal.aborted) return interruptedCode;
    all.push(results);
    // With only a part of the trials there is no answer.
    if (values.goals) continue;
    cli.print([...benchmarkLines(benchmark, results, style), '']);
    const goals = benchmark.goals.map((goal) => evaluateGoal(goal, results.rows));
    const shown = goals.filter(({ figure }) => isWhole || figure !== undefined);
    if (size === 'full' && shown.length > 0) cli.print([...goalLines(shown, style), '']);
    if (!isWhole) continue;
    cli.print([(await writeResults(benchmark, results, values.out)).join(' '), '']);
  }
  const judgements = all.flatMap(({ name, rows }) =>
    (benchmarks[name]?.goals ?? []).map((goal) => evaluateGoal(goal, rows)),
  );
  if (values.goals) cli.print(goalLines(judgements, style));
  cli.printJson({ results: all, judgements });
  return values.goals && judgements.some(({ isMet }) => !isMet) ? 1 : 0;
});

process.exitCode = await bench.run(process.argv.slice(2));
// This also ends the processes of unfinished trials.
process.exit();
