/** One quick run of all benchmarks, also of other systems if their programs are installed. */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { benchmarks } from '@hearsay/bench/benchmarks';
import { missingRequirementOf } from '@hearsay/bench/installed';
import { shapes } from '@hearsay/bench/measuring/shapes';
import type { BenchmarkResults } from '@hearsay/bench/run-benchmark';
import { rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Session } from '../e2e/documents-harness.js';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import { until } from '../kit/until.js';

const bench = `node ${join(root, 'packages/bench/bin/bench.js')}`;
const all = Object.entries(benchmarks);
const folder = scratchFolder();
const session = new Session();
/** This only ends a run that hangs. A slow machine needs over four minutes for all benchmarks. */
const allMs = 720_000;

afterAll(async () => {
  await session.end();
});

/** The columns of a row without a plausible figure. */
function oddFigures(name: string, row: Row): string[] {
  const { columns = {}, varied = [], derived = [] } = benchmarks[name] ?? {};
  const measured = Object.keys(columns).filter((column) => !varied.includes(column));
  if (measured.every((column) => row[column] === null)) return ['all'];
  return Object.entries(columns).flatMap(([column, { isShare }]) => {
    if (derived.includes(column)) return [];
    const value = row[column];
    if (varied.includes(column)) return value === undefined || value === null ? [column] : [];
    if (value === null) return [];
    // A process has several threads, and a quick trial is short.
    const most = /cpu/i.test(column) ? availableParallelism() + 1 : 1;
    const isSensible = typeof value === 'number' && value >= 0 && (!isShare || value <= most);
    return isSensible ? [] : [`${column}: ${value}`];
  });
}

describe('a quick run of all benchmarks', () => {
  let results: readonly BenchmarkResults[];

  let stderrText: string;

  beforeAll(async () => {
    const outcome = await session.run(`${bench} --quick --json --out ${folder}`, undefined, allMs);
    stderrText = outcome.stderr;
    expect(outcome.exit, stderrText).toBe(0);
    results = JSON.parse(outcome.stdout).results;
  }, allMs + 60_000);

  test('measures each, and writes its figures and its picture', () => {
    expect(results.map(({ name }) => name)).toEqual(all.map(([name]) => name));
    const files = all.flatMap(([name]) => [`${name}.json`, `${name}.svg`]);
    expect(readdirSync(folder).toSorted()).toEqual(files.toSorted());
    for (const { name, rows } of results) {
      expect(JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8')).rows).toEqual(rows);
      expect(readFileSync(join(folder, `${name}.svg`), 'utf8')).toMatch(/^<svg .*<\/svg>\n$/s);
    }
  });

  test('finds every delivery among processes, in the logs or in what the agents report', () => {
    const rows = results.find(({ name }) => name === 'processes')?.rows ?? [];
    expect(rowsWith(rows, { system: 'hearsay' }).map(({ lost }) => lost)).toEqual([0, 0]);
    // Serf may lose a message, or deliver it after a quick trial has ended.
    expect(rowsWith(rows, { lost: 1, when: 'just started' })).toEqual([]);
  });

  test('finds that all messages of pubsub arrive in order, also at the frozen subscriber', () => {
    const rows = results.find(({ name }) => name === 'pubsub')?.rows ?? [];
    const own = rows.filter(({ system }) => String(system).startsWith('hearsay'));
    expect(rowsWith(own, { setup: 'shapes' })).toHaveLength(2 * Object.keys(shapes).length);
    const setups = new Set(own.map(({ setup }) => setup));
    expect([...setups]).toEqual(['steady', 'shapes', 'container', 'frozen', 'network']);
    for (const row of own)
      expect(row, JSON.stringify(row)).toMatchObject({ lost: 0, inGaps: 0, disordered: 0 });
    // The other systems get the same messages, so that the comparison is fair.
    for (const row of rowsWith(rows, { setup: 'shapes' }))
      expect(row, JSON.stringify(row)).toMatchObject({ lost: 0, disordered: 0 });
  });

  test.for(all)('has plausible figures for every trial of %s', ([name, benchmark], context) => {
    const { rows = [], leftOut = [] } = results.find((one) => one.name === name) ?? {};
    const trials = benchmark.points('quick');
    const lacking = trials.filter((trial) => missingRequirementOf(trial) !== undefined);
    expect(leftOut, leftOut.join('\n')).toHaveLength(lacking.length);
    for (const trial of trials) {
      const own = rowsWith(rows, trial);
      const title = `${JSON.stringify(trial)}\n${stderrText}`;
      expect(own.length > 0, title).toBe(!lacking.includes(trial));
      expect(
        own.flatMap((row) => oddFigures(name, row)),
        title,
      ).toEqual([]);
    }
    skipFor(context, lacking[0] && `a rival is not installed: ${missingRequirementOf(lacking[0])}`);
    const measured = Object.keys(benchmark.columns).filter((column) => {
      return rows.some((row) => row[column] !== null);
    });
    expect(measured, 'no column is empty').toEqual(Object.keys(benchmark.columns));
  });
});

test('a wrong name gets a suggestion, and nothing is measured', async () => {
  const { exit, stdout, stderr } = await session.run(`${bench} part --quick --out ${folder}/no`);
  expect([exit, stdout]).toEqual([2, '']);
  expect(stderr).toBe('bench: there is no benchmark `part`; is it `parts`?\n');
});

test('Ctrl-C ends the measured nodes, and removes their logs', async () => {
  const logs = scratchFolder();
  const command = `TMPDIR=${logs} exec ${bench} dissemination --quick --out ${folder}/no`;
  const running = session.start(command);
  const transcript = () => running.transcript();
  const files = () => readdirSync(logs, { recursive: true }).map(String);
  const isRunning = () => files().some((path) => path.includes('peerlog'));
  await until('peers that write their logs', isRunning, { transcript });
  expect(await running.interrupt(), transcript()).toBe(130);
  // The trial's process removes its files when it notices that its parent has ended.
  await until('an empty folder', () => files().length === 0, { transcript });
});
