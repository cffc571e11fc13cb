import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { folderWith, scratchFolder } from '../../../../../test/kit/folders.js';
import { removeFolder } from '../../../src/program/submission/submission-files.js';
import { makeCopy, planCopy } from '../../../src/program/submission/working-copy.js';

const folder = scratchFolder();
const owner = process.geteuid?.();

// Root may do everything, so the test runs as another user.
const switchUser = (user: number | undefined): void => {
  if (owner === 0 && user !== undefined) process.seteuid?.(user);
};

afterEach(() => {
  switchUser(owner);
});

test('a folder is removed even if a program made parts of it read-only', async () => {
  chmodSync(folder, 0o777);
  switchUser(65_534);
  const target = join(folder, 'home');
  // With many files, one half is still being removed when the other half fails.
  for (let n = 0; n < 200; n += 1) {
    const inner = join(target, `cache/${n}/module`);
    mkdirSync(inner, { recursive: true });
    writeFileSync(join(inner, 'file'), 'text');
    if (n % 2 === 0) chmodSync(inner, 0o500);
  }
  await expect(rm(target, { recursive: true })).rejects.toThrow('EACCES');
  await removeFolder(target);
  expect(existsSync(target)).toBe(false);
  await removeFolder(target);
});

test('a copy into a folder of the submission leaves out the runs, but not the files beside them', async () => {
  const run = 'src/runs/2026-02-01T09-30-00-ann';
  const submission = folderWith({ 'src/peer.py': '', [`${run}/seed-1/src/peer.py`]: '' });
  const copy = join(submission, run, 'seed-2');
  await makeCopy(await planCopy(submission, copy), copy);
  const copied = await readdir(copy, { recursive: true });
  expect(copied.sort()).toEqual(['src', join('src', 'peer.py'), join('src', 'runs')]);
});
