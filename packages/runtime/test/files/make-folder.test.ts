import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { makeFolder } from '../../src/files/make-folder.js';

vi.mock('node:fs', async (load) => {
  const fs = await load<typeof import('node:fs')>();
  return { ...fs, mkdirSync: vi.fn(fs.mkdirSync) };
});

/** Runs just before the folder is created. */
function meanwhile(puts: (path: string) => unknown): void {
  vi.mocked(mkdirSync).mockImplementationOnce((path) => {
    puts(`${path}`);
    mkdirSync(path);
    return undefined;
  });
}

test('a folder created by another node at the same time is accepted', () => {
  const above = join(scratchFolder(), 'above');
  meanwhile((path) => mkdirSync(path));
  makeFolder(join(above, 'logs'));
  expect(statSync(join(above, 'logs')).isDirectory()).toBe(true);
});

test('a file created there at the same time is an error', () => {
  const path = join(scratchFolder(), 'logs');
  meanwhile((there) => writeFileSync(there, ''));
  expect(() => makeFolder(path)).toThrow('EEXIST');
});
