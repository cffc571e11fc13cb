import { readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { writeInside } from '../../../src/program/sandbox/inside-folder.js';
import { LogFollower } from '../../../src/program/sandbox/log-follower.js';
import { copyFiles, listFiles } from '../../../src/program/submission/file-list.js';

function linkedFolders() {
  const [staff, own] = [folderWith({ secret: 'SECRET\n' }), folderWith({ real: 'own\n' })];
  const links = {
    file: join(staff, 'secret'),
    new: join(staff, 'new'),
    folder: staff,
    latest: 'real',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(own, name));
  return { staff, own };
}

test("a log is read through a link only if that stays in the program's folder", () => {
  const lines: string[] = [];
  const names = ['file', 'folder/*', 'latest'];
  new LogFollower(linkedFolders().own, names, ({ text }) => lines.push(text)).finish();
  expect(lines).toEqual(['own']);
});

test.each(['file', 'new', 'folder/new'])(
  'the grader does not write through the link %s',
  (name) => {
    const { staff, own } = linkedFolders();
    expect(() => writeInside(own, join(own, name), 'changed')).toThrow();
    expect(readdirSync(staff)).toEqual(['secret']);
    expect(readFileSync(join(staff, 'secret'), 'utf8')).toBe('SECRET\n');
  },
);

test.runIf(process.platform === 'linux').each([
  ['data/secret', 'file'],
  ['data', 'folder'],
])('a copy is refused if %s becomes a link after it was listed', async (path, link) => {
  const [build, copy] = [folderWith({ 'data/secret': 'own\n' }), folderWith()];
  const entries = await listFiles(build, () => true);
  rmSync(join(build, path), { recursive: true });
  symlinkSync(join(linkedFolders().own, link), join(build, path));
  await expect(copyFiles(build, copy, entries)).rejects.toThrow();
  expect(readdirSync(join(copy, 'data'))).toEqual([]);
});
