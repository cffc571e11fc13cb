/**
 * The process of a trial returns an answer, or the reason why it has none.
 *
 * @module-tag slow
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { measureInChild } from '@hearsay/bench/trial-process';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';

const trial = { name: 'pace', size: 'quick', point: { nodes: 3 } } as const;

let folder: string;
beforeEach(() => {
  folder = scratchFolder();
});

/** Runs a program as the child process. */
function ask(program: string): Promise<unknown> {
  const file = join(folder, 'child.mjs');
  writeFileSync(file, program);
  return measureInChild(trial, pathToFileURL(file));
}

test('a child process gets the name of its trial, and its answer is returned', async () => {
  const program = 'process.send(JSON.parse(process.argv[2]), () => process.disconnect());';
  expect(await ask(program)).toEqual(trial);
});

test('an error of a child process is reported as its message, without a local path', async () => {
  await expect(ask("throw new Error('no port was free');")).rejects.toThrow(/^no port was free$/);
});

test('if a child process ends without an answer, its last output is reported', async () => {
  await expect(ask("process.stderr.write('bye\\n');")).rejects.toThrow(/^bye$/);
  await expect(ask('process.exit();')).rejects.toThrow(
    'the process ended without an error message',
  );
});
