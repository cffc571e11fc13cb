import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { splitPlainName } from '../../src/files/folder-file.js';

test('a plain name in any script is split at its slashes', () => {
  expect(splitPlainName('a/b c/Übung 1.tar.gz', 'linux')).toEqual(['a', 'b c', 'Übung 1.tar.gz']);
  expect(splitPlainName('映画/👩‍🚀.mp4', 'linux')).toEqual(['映画', '👩‍🚀.mp4']);
  expect(splitPlainName('con: a|b?.', 'linux')).toEqual(['con: a|b?.']);
});

test.each([
  ...['', '/', '/a', 'a/', 'a//b', '.', '..', 'a/..', '../a', '.a', 'a/.b/c', 'a\\b', '..\\a'],
  ...['a\0', 'a\nb', '\x1b[2J', '\x7f', '\x9b', 'a\ud800', 'txt\u202eexe'],
])('%j is not a plain name', (name) => {
  expect(splitPlainName(name, 'linux')).toBeUndefined();
});

test.each([
  ...['C:', 'C:a', 'a:stream', 'con', 'a/NUL', 'aux.txt', 'com1', 'LPT9.x', 'a.', 'a ', 'a. /b'],
  ...['a*', 'a?', '"a"', '<a', 'conin$', 'nul .txt'],
])('%j is not plain on Windows, but elsewhere', (name) => {
  expect(splitPlainName(name, 'win32')).toBeUndefined();
  expect(splitPlainName(name, 'linux')).toBeDefined();
});

test('the components of a plain name never lead to a parent folder', async () => {
  const piece = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('.', '..', '/', '\\', 'a'));
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const parts = splitPlainName(pieces.join(''), 'linux') ?? ['a'];
      expect(parts.filter((part) => part === '' || /^\.|[/\\\0]/.test(part))).toEqual([]);
    }),
  );
});
