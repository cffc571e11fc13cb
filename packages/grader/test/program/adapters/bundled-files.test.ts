/** The adapters and rubrics that come with the lab are valid. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { loadRubric } from '../../../src/grade/rubric.js';
import { classicProgram, loadAdapter } from '../../../src/program/adapters/load-adapter.js';

const folder = join(projectFolder, 'adapters');
const rubrics = join(projectFolder, 'rubrics');

test.each(readdirSync(folder))('%s is valid, and begins by saying what it is for', (name) => {
  const file = join(folder, name);
  expect(loadAdapter(file)).toMatchObject({ ok: true });
  expect(readFileSync(file, 'utf8')).toMatch(/^# \w/);
});

test('the adapter of the classic program for graphs is valid', () => {
  expect(classicProgram().adapter.transport).toBe('udp');
});

test.each(readdirSync(rubrics))('the rubric %s and its scenarios are valid', (name) => {
  expect(loadRubric(join(rubrics, name))).toMatchObject({ ok: true });
});
