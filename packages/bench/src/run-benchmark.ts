/** Runs all trials of a benchmark, round by round, and shows the progress. */

import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark, Size, Trial } from './benchmark.js';
import { roundColumn } from './figures.js';
import { measureInChild } from './trial-process.js';

export interface BenchmarkOptions {
  readonly name: string;
  readonly size: Size;
  /** The number of rounds. */
  readonly rounds: number;
  /** Whether to run only the trials that the goals need. */
  readonly isOnlyForGoals: boolean;
  /** Aborts the benchmark. */
  readonly signal: AbortSignal;
}

export interface BenchmarkResults {
  readonly name: string;
  readonly size: Size;
  readonly rounds: number;
  /** Trials that could not run, with the reasons. */
  readonly leftOut: readonly string[];
  /** Each row has the number of its round, from 1. */
  readonly rows: readonly Row[];
}

/** Quick trials run concurrently, since they mostly wait and their figures mean nothing. */
const trialsAtOnce = { full: 1, quick: 3 } as const;

/**
 * The order reverses from round to round, so that no system always follows the same other one.
 * @param measure replaces the child process in tests.
 */
export async function runBenchmark(
  { varied, columns, derived = [], isNeededForGoals, trials }: Benchmark,
  { name, size, rounds, isOnlyForGoals, signal }: BenchmarkOptions,
  measure = measureInChild,
): Promise<BenchmarkResults> {
  const leftOut = new Set<string>();
  const line = new ProgressLine(process.stderr, () => performance.now());
  const skip = (trial: string, reason: string): void => {
    const text = `${trial}: ${reason}`;
    if (leftOut.has(text)) return;
    leftOut.add(text);
    line.clear();
    process.stderr.write(`bench: skipped: ${text}\n`);
  };
  const wanted = trials(size).filter(({ point }) => !isOnlyForGoals || isNeededForGoals(point));
  const runnable = wanted.filter((trial) => {
    const missing = trial.missingRequirement?.();
    if (missing !== undefined) skip(nameOf(varied, trial), `this machine lacks ${missing}`);
    return missing === undefined;
  });
  // After an abort the running trial is not awaited, since its process ends with this one.
  const interrupted = new Promise<readonly Row[]>((resolve) => {
    if (signal.aborted) resolve([]);
    signal.addEventListener('abort', () => resolve([]), { once: true });
  });
  const all = Array.from({ length: rounds }, (_, n) =>
    (n % 2 === 0 ? runnable : runnable.toReversed()).map((trial) => ({ trial, round: n + 1 })),
  ).flat();
  // Every row has all measured columns, also those that its trial does not measure.
  const blanks = Object.fromEntries(
    Object.keys(columns)
      .filter((column) => !varied.includes(column) && !derived.includes(column))
      .map((column) => [column, null]),
  );
  const rows: Row[][] = all.map(() => []);
  const queue = all.entries();
  const measureOneByOne = async (): Promise<void> => {
    for (const [n, { trial, round }] of queue) {
      if (signal.aborted) return;
      const title = nameOf(varied, trial);
      line.show(`${n} of ${all.length}: ${title}`);
      const { point } = trial;
      const measured = await Promise.race([interrupted, measure({ name, size, point })]).catch(
        (error: Error) => error,
      );
      if (measured instanceof Error) skip(title, measured.message);
      else rows[n] = measured.map((row) => ({ ...point, ...blanks, ...row, [roundColumn]: round }));
    }
  };
  await Promise.all(Array.from({ length: trialsAtOnce[size] }, measureOneByOne));
  line.clear();
  return { name, size, rounds, leftOut: [...leftOut], rows: rows.flat() };
}

function nameOf(varied: readonly string[], { point }: Trial): string {
  return varied.flatMap((name) => (name in point ? [`${name} ${point[name]}`] : [])).join(', ');
}
