/** The adapters and rubrics that come with the lab are valid. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { classicProgram, loadAdapter } from '../../src/adapters/load-adapter.js';
import { loadRubric } from '../../src/grading/rubric-file.js';

const folder = join(projectFolder, 'adapters');
const rubrics = join(projectFolder, 'rubrics');

test('every adapter is valid', () => {
  const results = readdirSync(folder).map((name) => loadAdapter(join(folder, name)));
  expect(results.length).toBeGreaterThan(0);
  expect(results.filter(({ ok }) => !ok)).toEqual([]);
});

test('the adapter of the classic program for graphs is valid', () => {
  expect(classicProgram().adapter.transport).toBe('udp');
});

test('every rubric is valid, with its scenarios', { tags: 'slow' }, () => {
  const results = readdirSync(rubrics).map((name) => loadRubric(join(rubrics, name)));
  expect(results.length).toBeGreaterThan(0);
  expect(results.filter(({ ok }) => !ok)).toEqual([]);
});
