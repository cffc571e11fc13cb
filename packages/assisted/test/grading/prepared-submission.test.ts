/** Finds the program and the adapter of a submission. */

import { symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { prepareSubmission } from '@hearsay/grader/class/prepared-submission';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { parseAdapter } from '../../src/adapters/load-adapter.js';
import { assistedMethod } from '../../src/grading/assisted-method.js';
import { findProgramFolder } from '../../src/submission/adapter-files.js';

const twoPrograms = 'seed: { run: python3 seed.py }\npeer: { run: python3 -u peer.py }\n';

test('links that lead to themselves do not keep a submission from being read', async () => {
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  symlinkSync('.', join(folder, 'Kim/loop'));
  symlinkSync('itself', join(folder, 'Kim/itself'));
  const out = join(folder, 'out');
  const [submission] = findSubmissions(folder, out);
  const adapter = join(folderWith({ 'ours.yaml': `name: A\n${twoPrograms}` }), 'ours.yaml');
  const method = assistedMethod({ title: 'Ours', items: [], scenarios: [] }, adapter);
  const options = { folder, out, method };
  expect(submission && (await prepareSubmission(submission, options)).runnable.ok).toBe(true);
});

/** The path at which a program is found, by an adapter that names two of its files. */
async function programFolderIn(
  files: Readonly<Record<string, string>>,
  more = '',
): Promise<string> {
  const folder = folderWith(files);
  const adapter = parseAdapter('adapter.yaml', `name: A\n${twoPrograms}${more}`);
  if (!adapter.ok) throw new Error('the adapter cannot be read');
  return relative(folder, await findProgramFolder(folder, adapter.value));
}

test('a program beside a report is found if the adapter matches no other place', async () => {
  const files = { 'Report.pdf': 'x', 'p2p/code/seed.py': 'x', 'p2p/code/peer.py': 'x' };
  expect(await programFolderIn(files)).toBe('p2p/code');
  expect(await programFolderIn(files, 'build: make')).toBe('p2p/code');
});

test('two different copies of a program are refused', async () => {
  const copies = { 'a/seed.py': 'x', 'a/peer.py': 'x', 'b/seed.py': 'x', 'b/peer.py': 'x' };
  expect(await programFolderIn(copies)).toBe('a');
  expect(await programFolderIn({ ...copies, 'b/peer.py': 'y' })).toBe('');
  expect(await programFolderIn({ ...copies, 'seed.py': 'x', 'peer.py': 'y' })).toBe('');
  expect(await ownAdapterFile('/nowhere')).toBeUndefined();
  const adapters = folderWith({ 'a/adapter.yaml': 'x', 'b/adapter.yaml': 'y' });
  expect(await ownAdapterFile(adapters)).toBeUndefined();
});

test("the lab's own reference in a student's copy of this project is not the student's", async () => {
  const reference = 'packages/lab/reference';
  const copy = { [`${reference}/seed.py`]: 'x', [`${reference}/peer.py`]: 'x' };
  expect(await programFolderIn(copy)).toBe('');
  expect(await ownAdapterFile(folderWith({ [`${reference}/adapter.yaml`]: 'x' }))).toBeUndefined();
  expect(await ownAdapterFile(folderWith({ 'a/b/adapter.yaml': 'x' }))).toMatch(/a\/b\/adapter/);
});
