import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { lockFolder } from '../../src/class/folder-lock.js';

test('a folder is locked by one lab until its process ends', () => {
  const folder = scratchFolder();
  const file = join(folder, 'grading.pid');
  const first = lockFolder(folder);
  expect(first.ok).toBe(true);
  expect(lockFolder(folder)).toEqual({ ok: false, error: process.pid });

  // After a restart of the machine another process may have the same id.
  writeFileSync(file, readFileSync(file, 'utf8').replace(/ \d+/, ' 1'));
  const next = lockFolder(folder);
  expect(next.ok).toBe(true);
  if (next.ok) next.value();
  expect(readdirSync(folder)).toEqual([]);
});
