/** `lab merge` after `lab study` and `lab fuzz` with --shard, as people type them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { runWell } from '../kit/programs.js';
import { Session } from './documents-harness.js';

const lab = `node ${join(root, 'packages/lab/bin/lab.js')}`;
let folder: string;
let session: Session;

beforeEach(() => {
  folder = scratchFolder();
  session = new Session();
});

test('a study in three parts gives the table and the figure of one run, byte for byte', async () => {
  const study = `${lab} study duplicates --quick`;
  const whole = await session.run(`${study} --json`, folder);
  for (const shard of ['1/3', '2/3', '3/3']) {
    const { exit, transcript } = await session.run(`${study} --shard ${shard}`, folder);
    expect(exit, transcript).toBe(0);
  }
  const merged = await session.run(
    `${lab} merge runs/study-duplicates-*-of-3 --out merged --json`,
    folder,
  );
  expect(merged.exit, merged.transcript).toBe(0);
  for (const file of ['duplicates.csv', 'duplicates.svg']) {
    const [first, second] = ['studies', 'merged'].map((name) =>
      readFileSync(join(folder, name, file)),
    );
    expect(first?.equals(second as Buffer), file).toBe(true);
  }
  const files = merged.stdout.replaceAll('merged/', 'studies/');
  expect(JSON.parse(files)).toEqual(JSON.parse(whole.stdout));
});

test('parts of a fuzzing run are added up, and nothing is merged while one is missing', async () => {
  const fuzz = `${lab} fuzz --runs 5 --rng 50`;
  await session.run(`${fuzz} --shard 1/2`, folder);
  const alone = await session.run(`${lab} merge runs/fuzz-1-of-2`, folder);
  expect([alone.exit, alone.stderr]).toEqual([2, 'lab: of 2 parts, these are missing: 2\n']);
  await session.run(`${fuzz} --shard 2/2`, folder);
  const merged = await session.run(`${lab} merge runs/fuzz-* --json`, folder);
  expect(merged.exit, merged.transcript).toBe(0);
  expect(JSON.parse(merged.stdout)).toMatchObject({ runs: 5, failures: [] });
  expect(readdirSync(folder)).toEqual(['runs']);
  const onto = await session.run(`${lab} merge runs/fuzz-* --out runs/fuzz-1-of-2`, folder);
  expect([onto.exit, onto.stderr]).toEqual([2, expect.stringContaining('has one of the parts')]);
});

if (process.platform === 'linux')
  test('in a terminal, a part of a fuzzing run counts only its own runs', async (context) => {
    skipFor(context, whyMissing('script'));
    const fuzz = `stty cols 80; ${lab} fuzz --runs 5 --rng 50 --shard 2/2`;
    const { stdout } = await runWell(['script', '-qec', fuzz, '/dev/null'], { cwd: folder });
    expect(stdout).toMatch(/\b2 of 2 runs/);
  });
