/**
 * Jobs that several machines do in parts, and `lab merge`, which puts the parts together.
 *
 * @module-tag core
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ShardFile, writeShardFile } from '@hearsay/grader/class/shard-file';
import { mergeCommand } from '@hearsay/lab/commands/merge';
import { itemsOfShard, joinShards, type Shard } from '@hearsay/runtime/cli/shard';
import { fuzzPlans } from '@hearsay/simulator/fuzz/fuzz-plans';
import type { Plan } from '@hearsay/simulator/plans/plan';
import * as fc from 'fast-check';
import { beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { readShards } from '../../src/read-shards.js';

let folder: string;

beforeEach(() => {
  folder = scratchFolder();
});

const shardsOf = (count: number): Shard[] =>
  Array.from({ length: count }, (_, index) => ({ number: index + 1, count }));

test('every item is in exactly one part, the parts are balanced, and joined they are the whole', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat()), fc.integer({ min: 1, max: 30 }), (items, count) => {
      const parts = shardsOf(count).map((shard) => itemsOfShard(items, shard));
      expect(joinShards(parts)).toEqual(items);
      const sizes = parts.map(({ length }) => length);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
  );
});

/** Writes a part of a job into a folder of its own. */
function part(name: string, shard: Shard, job: Partial<ShardFile> = {}): string {
  const path = join(folder, name);
  writeShardFile(path, {
    command: 'study',
    shard,
    job: { name: 'loss', rng: 1 },
    results: [],
    ...job,
  });
  return path;
}

function errorOf(folders: readonly string[]): string | undefined {
  const read = readShards(folders);
  return read.ok ? undefined : read.error.replaceAll(`${folder}/`, '');
}

test('a missing part, a part given twice and a part of another job are named', () => {
  const [one, , three] = shardsOf(3) as [Shard, Shard, Shard];
  const [a, b] = [part('a', one), part('b', three)];
  expect(errorOf([a, b])).toBe('of 3 parts, these are missing: 2');
  expect(errorOf([a, part('c', one), b])).toBe(
    'part 1 is given twice: a and c; of 3 parts, these are missing: 2',
  );
  expect(errorOf([a, part('d', three, { job: { name: 'loss', rng: 7 } })])).toBe(
    'a and d are not of one job: rng is 1 and 7',
  );
  expect(errorOf([a, part('e', { number: 2, count: 4 })])).toBe(
    'a and e are not of one job: number of parts is 3 and 4',
  );
  expect(errorOf([a, part('f', three, { command: 'fuzz' })])).toContain(
    'command is study and fuzz',
  );
  const classOf = (...students: string[]) => ({ job: { students } });
  expect(errorOf([part('g', one, classOf('Kim')), part('h', three, classOf('Kim', 'Li'))])).toBe(
    'g and h are not of one job: only one has `Li` among the students',
  );
  expect(errorOf([folder])).toContain('has no shard.json: name folders that were written with');
  writeFileSync(join(a, 'shard.json'), readFileSync(join(b, 'shard.json')).subarray(0, 40));
  expect(errorOf([a])).toBe('a/shard.json is damaged: copy it again, or repeat this part');
});

test('a file with more parts than --shard allows counts as damaged', () => {
  const errorFor = (count: number) => errorOf([part('a', { number: 1, count })]);
  expect(errorFor(10_000)).toContain('missing');
  for (const count of [10_001, 2 ** 31, 2 ** 40]) expect(errorFor(count)).toContain('damaged');
});

test('the merged plans of failed runs are those of one run, byte for byte', {
  tags: 'slow',
}, async () => {
  // A defect that appears in some of the random networks.
  const breach = { property: 'connected' as const, atMs: 1, nodes: [], found: 'two halves' };
  const run = async ({ plan }: { readonly plan: Plan }) =>
    ({ outcome: { breaches: plan.peers > 4 && plan.seeds > 1 ? [breach] : [] } }) as never;
  const fuzz = (name: string, shard?: Shard) =>
    fuzzPlans({
      ...{ pool: { run }, threads: 3, runsMax: 20, rng: 5, shard, corpus: join(folder, name) },
      ...{ signal: new AbortController().signal, mustEnd: () => false },
      ...{ onRun: () => {}, print: () => {} },
    });
  const whole = await fuzz('whole');
  expect(whole.runs).toBe(20);
  expect(whole.failures.length).toBeGreaterThan(3);
  const folders = [];
  for (const shard of shardsOf(3)) {
    const name = `part-${shard.number}`;
    const results = { ...(await fuzz(name, shard)), tookMs: 1 };
    const job = { runs: 20, forMs: null, rng: 5 };
    writeShardFile(join(folder, name), { command: 'fuzz', shard, job, results });
    folders.push(join(folder, name));
  }
  expect(await mergeCommand.run([...folders, '--out', join(folder, 'merged')])).toBe(1);
  const filesIn = (name: string) =>
    readdirSync(join(folder, name)).map((file) => [
      file,
      readFileSync(join(folder, name, file), 'utf8'),
    ]);
  expect(filesIn('merged')).toEqual(filesIn('whole'));
  expect(filesIn('merged')).toHaveLength(whole.failures.length);
});

test('a part without one of its files, or with a path for a name, is refused', async () => {
  let printed = '';
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    printed += text;
    return true;
  });
  const [shard] = shardsOf(1) as [Shard];
  const breach = { property: 'connected', atMs: 1, nodes: [], found: 'two halves' };
  const results = { runs: 1, failures: [{ rng: 7, breach }], tookMs: 1 };
  const fuzzed = part('fuzzed', shard, { command: 'fuzz', job: { rng: 7 }, results });
  const graded = part('graded', shard, { command: 'grade-all', job: { class: '../mine' } });
  const codes = [await mergeCommand.run([fuzzed, '--out', join(folder, 'out')])];
  codes.push(await mergeCommand.run([graded]));
  write.mockRestore();
  expect(codes).toEqual([2, 2]);
  expect(printed.replaceAll(`${folder}/`, '')).toBe(
    'lab: fuzzed/connected-7.yaml is missing: copy the whole folder\n' +
      'lab: graded: `../mine` cannot be the name of a class\n',
  );
});
