/** Course files, the handout, and the search for copies. */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { copyWarnings } from '../../src/class/solution-copies.js';
import { loadProgramFile, starterFolder } from '../../src/course/program-file.js';
import { handoutOf } from '../../src/course/student-files.js';
import { editions } from '../../src/grade/course-file.js';
import { sumOf } from '../../src/grade/points.js';
import { loadCourseRubric } from '../../src/grade/rubric.js';
import { courseOf, solutionWith } from './solution.js';

function rubricOf(content: string | Buffer) {
  const file = join(solutionWith(), 'ours.yaml');
  writeFileSync(file, content);
  return loadCourseRubric(file);
}

test.each(editions)('the handout of %i has only its own rules', (edition) => {
  const course = courseOf(edition);
  const [contract = ''] = handoutOf(course).split('## The stages');
  expect(contract.includes('Vote Request')).toBe(edition === 2026);
  expect(contract.includes('A6')).toBe(edition === 2025);
  expect(sumOf(course.stages, ({ points }) => points)).toBe(edition === 2026 ? 120 : 100);
});

test('a course file from Windows sets the points, and puts hidden stages last', () => {
  const text = '\ufeffedition: "2024"\r\npoints:\r\n  framing: 1.5\r\nhidden:\r\n- framing\r\n';
  const rubric = rubricOf(Buffer.from(text, 'utf16le'));
  expect(rubric.ok && rubric.value.items.at(-1)).toMatchObject({ id: 'framing', points: 1.5 });
  expect(rubric.ok && rubric.value.course?.edition).toBe(2024);
});

test.for([
  ['edition: 2023', 1, '2025'],
  ['edition: 2025\nhidden: [framming]', 2, '`framing`'],
  ['edition: 2025\npoints: { seeds-vote: 3 }', 2, 'seeds-vote'],
  ['edition: 2025\nversion: 2', 2, '1'],
  ['edition: 2025\nmanual: []', 2, 'items, handout'],
  ['edition: 2025\nitems: [{ id: logs, title: A, points: 1 }]', 2, 'rename'],
  ['edition: 2025\nhandout: notes.md', 2, 'the text itself'],
  ['edition: 2025\nstages: [{ id: a, file: a.mjs, title: A, about: B, points: 1 }]', 2, 'a.mjs'],
] as const)('the course file %j is refused at its line', ([text, line, named]) => {
  expect(rubricOf(text)).toMatchObject({
    error: [{ line, fix: expect.stringContaining(named) }],
  });
});

test('a stage in a legacy encoding is refused, since its texts would change', () => {
  const folder = solutionWith();
  writeFileSync(join(folder, 'a.mjs'), "export default (t) => t.fail('Zoë');", 'latin1');
  const stages = 'stages: [{ id: a, file: a.mjs, title: A, about: B, points: 1 }]';
  writeFileSync(join(folder, 'ours.yaml'), `edition: 2025\n${stages}`);
  expect(loadCourseRubric(join(folder, 'ours.yaml'))).toMatchObject({
    error: [{ line: 2, fix: expect.stringMatching(/^a\.mjs .* save the file as UTF-8$/) }],
  });
});

test("a submission without program.yaml gets its starter's commands", () => {
  const folder = solutionWith();
  rmSync(join(folder, 'program.yaml'));
  expect(loadProgramFile(folder)).toMatchObject({
    value: { peer: { run: ['python3', 'peer.py'] } },
  });
});

test('a copy is found in spite of new names, comments and layout', () => {
  const folder = solutionWith(
    ['peer.py', 'neighbor', 'friend'],
    ['peer.py', 'link', 'c'],
    ['peer.py', ':\n', ':  # mine\n\n'],
    ['peer.py', '    ', '\t'],
  );
  rmSync(join(folder, 'seed.py'));
  expect(copyWarnings(folder)).toEqual([expect.stringContaining('course/solution/peer.py')]);
  expect(copyWarnings(join(projectFolder, 'packages/lab/reference'))).toHaveLength(1);
});

test('the starter and independent programs are no copies', () => {
  const samples = join(projectFolder, 'packages/lab/submissions');
  const folders = [
    starterFolder('python'),
    ...readdirSync(samples).map((name) => join(samples, name)),
  ];
  expect(folders.flatMap(copyWarnings)).toEqual([]);
});
