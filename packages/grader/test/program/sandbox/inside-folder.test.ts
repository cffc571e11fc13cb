import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { writeInside } from '../../../src/program/sandbox/inside-folder.js';
import { LogFollower } from '../../../src/program/sandbox/log-follower.js';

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
