import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { copySubmission, removeFolder } from '../../src/submission/submission-files.js';
import { folderWith } from '../class-grading/temporary-folder.js';

const folder = mkdtempSync(join(tmpdir(), 'remove-'));
const owner = process.geteuid?.();

// Root may do everything, so the test runs as another user.
const switchUser = (user: number | undefined): void => {
  if (owner === 0 && user !== undefined) process.seteuid?.(user);
};

afterEach(() => {
  switchUser(owner);
  rmSync(folder, { recursive: true, force: true });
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

test('a copy into a folder of the submission leaves out that folder, with all other copies', async () => {
  const submission = folderWith({ 'peer.py': '', 'runs/first/seed-1/peer.py': '' });
  const copy = join(submission, 'runs/first/seed-2');
  expect(await copySubmission(submission, copy)).toMatchObject({ ok: true });
  expect(await readdir(copy)).toEqual(['peer.py']);
});
