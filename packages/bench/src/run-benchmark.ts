/** Runs all trials of a benchmark, round by round, and shows the progress. */

import type { Row } from '@hearsay/lab/studies/study';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import type { Benchmark, Size } from './benchmark.js';
import { roundColumn } from './goals.js';
import { missingRequirementOf } from './installed.js';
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

/** The points that `--only` selects. Several values of one column are alternatives. */
export function pointsWith(points: readonly Row[], wanted: readonly string[]): Row[] {
  const cells = points.flatMap((point) => Object.entries(point));
  const columns = wanted.map((word) => {
    const [column] = cells.find(([, value]) => String(value) === word) ?? [];
    if (column !== undefined) return column;
    const known = [...new Set(cells.map(([, value]) => value))].join(', ');
    throw new UsageError(`no trial has the value \`${word}\`: give --only some of ${known}`);
  });
  const selected = points.filter((point) => columns.every((at) => wanted.includes(`${point[at]}`)));
  if (selected.length > 0) return selected;
  throw new UsageError('no trial has all the values of --only: leave one of them out');
}

/** This many quick trials run at once. They disturb each other, but their figures mean nothing. */
const quickTrialsAtOnce = 3;

/**
 * The order reverses from round to round, so that no system always follows the same other one.
 * Tests replace the child process and the check of the machine through the last parameter.
 */
export async function runBenchmark(
  { varied, columns, derived = [], mostlyWaits, isNeededForGoals, points, runsOnce }: Benchmark,
  { name, size, rounds, isOnlyForGoals, signal }: BenchmarkOptions,
  { measure, missingFor } = { measure: measureInChild, missingFor: missingRequirementOf },
): Promise<BenchmarkResults> {
  const leftOut = new Set<string>();
  const line = new ProgressLine(process.stderr);
  const titleOf = (point: Row) =>
    varied.flatMap((name) => (name in point ? [`${name} ${point[name]}`] : [])).join(', ');
  const skip = (point: Row, reason: string): void => {
    const text = `${titleOf(point)}: ${reason}`;
    if (leftOut.has(text)) return;
    leftOut.add(text);
    line.clear();
    process.stderr.write(`bench: skipped: ${text}\n`);
  };
  const wanted = points(size).filter((point) => !isOnlyForGoals || isNeededForGoals(point));
  const runnable = wanted.filter((point) => {
    const missing = missingFor(point);
    if (missing !== undefined) skip(point, `this machine lacks ${missing}`);
    return missing === undefined;
  });
  // After an abort the running trial is not awaited, since its process ends with this one.
  const { promise: interrupted, resolve } = Promise.withResolvers<readonly Row[]>();
  const interrupt = (): void => resolve([]);
  signal.addEventListener('abort', interrupt);
  const all = Array.from({ length: rounds }, (_, n) =>
    (n % 2 === 0 ? runnable : runnable.toReversed()).map((point) => ({ point, round: n + 1 })),
  )
    .flat()
    .filter(({ point, round }) => round === 1 || !runsOnce?.(point));
  // A row has exactly the columns of its benchmark, whichever figures its trial returns.
  const names = Object.keys(columns).filter((column) => !derived.includes(column));
  const rowOf = (values: Row, round: number): Row => ({
    ...Object.fromEntries(names.map((column) => [column, values[column] ?? null])),
    [roundColumn]: round,
  });
  const rows: Row[][] = all.map(() => []);
  const queue = all.entries();
  const measureOneByOne = async (): Promise<void> => {
    for (const [n, { point, round }] of queue) {
      if (signal.aborted) return;
      line.show(`${n} of ${all.length}: ${titleOf(point)}`);
      const measured = await Promise.race([interrupted, measure({ name, size, point })]).catch(
        (error: Error) => error,
      );
      if (measured instanceof Error) skip(point, measured.message);
      else rows[n] = measured.map((row) => rowOf({ ...point, ...row }, round));
    }
  };
  const atOnce = size === 'full' ? 1 : mostlyWaits ? all.length : quickTrialsAtOnce;
  await Promise.all(Array.from({ length: atOnce }, measureOneByOne));
  signal.removeEventListener('abort', interrupt);
  line.clear();
  return { name, size, rounds, leftOut: [...leftOut], rows: rows.flat() };
}
