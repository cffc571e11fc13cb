/** `lab adapt` and `lab check` say what is wrong with what they are given. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { adaptCommand } from '../../src/commands/adapt.js';
import { checkCommand } from '../../src/commands/check.js';

let said = '';
let folder = '';

beforeEach(() => {
  said = '';
  folder = scratchFolder('adapt ');
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    said += text;
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

const adapt = (...words: string[]) =>
  adaptCommand.run([...words, '--runs-dir', join(folder, 'runs')]);

test('a path that is no submission is refused with what to name instead', async () => {
  expect(await adapt('nowhere')).toBe(2);
  expect(said).toContain('nowhere is neither a folder nor an archive');
});

test('a file that is there already is never overwritten', async () => {
  const out = join(folder, 'mine.yaml');
  writeFileSync(out, 'mine');
  expect(await adapt(folder, '--out', out)).toBe(2);
  expect(said).toContain('mine.yaml is there already: name a new file');
});

test('a program that does not start is named with what was tried and what it said', async () => {
  const submission = join(folder, 'mine');
  mkdirSync(submission);
  writeFileSync(join(submission, 'seed.py'), 'import sys\nsys.exit("not finished")\n');
  writeFileSync(join(submission, 'peer.py'), 'print("not finished")\n');
  expect(await adapt(submission)).toBe(2);
  expect(said).toContain('python3 seed.py\n  ended: not finished');
});

test('a submission without an adapter gets a command that can be pasted', async () => {
  expect(await checkCommand.run([folder])).toBe(2);
  expect(said).toContain(`lab adapt '${folder}'`);
});

test('the adapter that a class has beside a submission is checked if the student has none', async () => {
  mkdirSync(join(folder, 'ada'));
  writeFileSync(join(folder, 'ada.yaml'), 'name: beside\n');
  expect(await checkCommand.run([join(folder, 'ada')])).toBe(2);
  expect(said).toContain('ada.yaml:1:');
  writeFileSync(join(folder, 'ada', 'adapter.yaml'), 'name: own\n');
  expect(await checkCommand.run([join(folder, 'ada')])).toBe(2);
  expect(said).toMatch(/a class is graded with .*ada\.yaml: check it[\s\S]*adapter\.yaml:1:/);
});
