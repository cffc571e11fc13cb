/** Writes the results of a benchmark as JSON and as a figure. */
import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem, type } from 'node:os';
import { join } from 'node:path';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import type { Benchmark } from './benchmark.js';
import { versionsIn } from './installed.js';
import type { BenchmarkResults } from './run-benchmark.js';

export interface SavedResults extends BenchmarkResults {
  /** The machine, with the versions of the other systems. */
  readonly machine: string;
  /** The day of the measurement, such as `2026-12-20`. */
  readonly date: string;
}

/** Returns the paths of the files. */
export async function writeResults(
  benchmark: Benchmark,
  results: BenchmarkResults,
  folder: string,
): Promise<readonly string[]> {
  const machine = [machineText(), ...versionsIn(results.rows)].join(', ');
  const saved: SavedResults = { ...results, machine, date: new Date().toISOString().slice(0, 10) };
  const files = { json: resultsJson(benchmark, saved), svg: await drawResults(benchmark, saved) };
  makeFolder(folder);
  return Object.entries(files).map(([ending, text]) => {
    const path = join(folder, `${results.name}.${ending}`);
    writeFileSync(path, text);
    return path;
  });
}

/** The text of the JSON file. The explanations come first, and the many rows last. */
export function resultsJson(benchmark: Benchmark, saved: SavedResults): string {
  const { question, setting, columns } = benchmark;
  const { name, machine, date, size, rounds, leftOut, rows } = saved;
  const { answer } = benchmark.conclude(rows);
  const about = { name, question, answer, setting, machine, date, size, rounds, leftOut };
  return `${JSON.stringify({ ...about, columns, rows }, undefined, 1)}\n`;
}

/** The figure as SVG. */
export async function drawResults(
  benchmark: Benchmark,
  { rows, rounds, size, machine, date }: SavedResults,
): Promise<string> {
  // Vega is loaded only here, so that the help and the first trial need not wait for it.
  const { drawFigure } = await import('@hearsay/lab/studies/figure');
  const setting = `${benchmark.setting} Measured on ${date} with ${machine}.`;
  const measured = { ...benchmark, setting, repetitions: rounds };
  return drawFigure(measured, rows, benchmark.conclude(rows), size === 'quick');
}

/** The machine in a few words, since figures mean nothing without it. */
export function machineText(): string {
  const memoryGb = Math.round(totalmem() / 2 ** 30);
  const model = cpus()[0]?.model.trim() ?? 'unknown';
  const system = `${type()} ${release().split('.', 2).join('.')}`;
  const processors = availableParallelism();
  return `${processors} processors (${model}), ${memoryGb} GB, ${system}, Node ${process.version}`;
}
