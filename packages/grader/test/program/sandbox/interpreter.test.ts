import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { resolveInterpreter } from '../../../src/program/sandbox/environment.js';

const executable = 'import sys; print(sys.executable)';
const python = execFileSync('python3', ['-c', executable], { encoding: 'utf8' }).trim();
let folder: string;

beforeEach(() => {
  folder = scratchFolder();
  mkdirSync(join(folder, 'shims'));
  vi.stubEnv('PATH', [join(folder, 'shims'), process.env.PATH].join(delimiter));
});

afterEach(() => {
  vi.unstubAllEnvs();
});

function writeShim(word: string, script: string): void {
  const path = join(folder, 'shims', word);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
}

test('the Python behind a version manager is found, depending on the folder', async () => {
  // `sys.executable` depends on the name with which Python was started.
  symlinkSync(python, join(folder, 'real-python'));
  writeShim('python3.99', `[ -f wanted ] && exec ${folder}/real-python "$@"; exec ${python} "$@"`);
  mkdirSync(join(folder, 'one'));
  writeFileSync(join(folder, 'one', 'wanted'), '');
  expect(await resolveInterpreter('python3.99', join(folder, 'one'))).toBe(`${folder}/real-python`);
  expect(await resolveInterpreter('python3.99', folder)).toBe(python);
  const own = { PATH: '/opt/venv/bin' };
  expect(await resolveInterpreter('python3.99', folder, own)).toBe('python3.99');
});

test('a command that is not a script is unchanged', async () => {
  symlinkSync(python, join(folder, 'shims', 'python3.98'));
  expect(await resolveInterpreter('python3.98', folder)).toBe('python3.98');
  expect(await resolveInterpreter('node', folder)).toBe('node');
});

test('a failing script is unchanged, so that its output is shown later', async () => {
  writeShim('python3.97', 'echo "not installed" >&2; exit 127');
  expect(await resolveInterpreter('python3.97', folder)).toBe('python3.97');
});
