/** The command `lab study`. packages/lab/test/studies runs every study. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { studies } from '@hearsay/lab/studies/studies';
import { beforeEach, expect, test } from 'vitest';
import { Session } from '../e2e/documents-harness.js';
import { root, scratchFolder } from '../kit/folders.js';

const lab = `node ${join(root, 'packages/lab/bin/lab.js')}`;
let folder: string;
let session: Session;

beforeEach(() => {
  folder = scratchFolder();
  session = new Session();
});

test('the same command writes the same table and figure with any number of threads', async () => {
  const command = `${lab} study duplicates --quick`;
  const one = await session.run(`${command} --threads 1`, folder);
  const other = await session.run(`${command} --threads 3 --out again --json`, folder);
  expect([one.exit, other.exit], one.transcript + other.transcript).toEqual([0, 0]);
  expect(readdirSync(join(folder, 'studies'))).toEqual(['duplicates.csv', 'duplicates.svg']);
  for (const file of ['duplicates.csv', 'duplicates.svg']) {
    const [first, second] = ['studies', 'again'].map((name) =>
      readFileSync(join(folder, name, file)),
    );
    expect(first?.equals(second as Buffer), file).toBe(true);
  }
  const { answer, rows } = JSON.parse(other.stdout);
  expect(rows).toHaveLength(3);
  expect(one.stdout).toContain(`${answer}\nA quick run`);
  const another = await session.run(`${command} --rng 9 --out others`, folder);
  expect(another.stdout).not.toContain(answer);
});

test('without a name it lists the studies, and for a wrong name it suggests the nearest', async () => {
  const { exit, stdout } = await session.run(`${lab} study`, folder);
  expect(exit).toBe(0);
  for (const [name, { question }] of Object.entries(studies)) {
    expect(stdout).toMatch(new RegExp(`^${name} +${question.replace('?', '\\?')}$`, 'm'));
  }
  const wrong = await session.run(`${lab} study degree`, folder);
  expect([wrong.exit, wrong.stderr]).toEqual([2, expect.stringContaining('is it `degrees`?')]);
  const inherited = await session.run(`${lab} study constructor`, folder);
  expect([inherited.exit, inherited.stderr]).toEqual([2, expect.stringContaining('no study')]);
  expect(readdirSync(folder)).toEqual([]);
});

test('it reports a folder that it cannot write before it runs anything', async () => {
  writeFileSync(join(folder, 'file'), '');
  const { exit, stdout, stderr } = await session.run(`${lab} study loss --out file/in`, folder);
  expect([exit, stdout]).toEqual([2, '']);
  expect(stderr).toBe('lab: nothing can be written to file/in (ENOTDIR): name another --out\n');
});

test('Ctrl-C ends a study, which writes no files', async () => {
  const running = session.start(`exec ${lab} study loss`, folder);
  await running.printed(/Delivery under packet loss/);
  expect(await running.interrupt(), running.transcript()).toBe(130);
  expect(existsSync(join(folder, 'studies'))).toBe(false);
});
