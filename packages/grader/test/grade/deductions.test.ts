/** Corrections that take points from the total. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { loadCorrections } from '../../src/grade/corrections.js';
import { gradeOf } from '../../src/grade/grade.js';
import { gradeView } from '../../src/report/grade-view.js';
import { classroom50Results } from '../../src/report/platform-results.js';
import { sampleRubric } from '../class/sample-results.js';

function load(text: string) {
  const file = join(folderWith({ 'ours.yaml': text }), 'ours.yaml');
  const submissions = [{ student: 'a', aliases: [] }];
  return loadCorrections(file, sampleRubric, { submissions, areAll: true });
}

function viewOf(...entries: string[]) {
  const loaded = load(['a:', ...entries].join('\n  '));
  if (!loaded.ok) throw new Error(loaded.error[0]?.fix);
  return gradeView(gradeOf('a', sampleRubric, [], loaded.value.corrections.get('a')));
}

const late = 'late: { deduct: 1.5, because: One day. }';

test('deductions count as lost points, and stop at a total of 0', () => {
  const earned = 'lists: { points: 4, because: Seen. }';
  expect(viewOf(earned, late)).toMatchObject({ score: 2.5, lost: 2.5, open: 3, possible: 8 });
  expect(viewOf(earned, late, 'copy: { deduct: 50, because: Admitted. }')).toMatchObject({
    score: 0,
    lost: 5,
    deductionItems: [{ lost: 1.5 }, { lost: 2.5, staffNote: expect.stringContaining('at 0') }],
  });
});

test('in Classroom 50, a deduction lowers the total, and no score is negative', () => {
  const names = ['CLASSROOM', 'ASSIGNMENT', 'SUBMISSION_TAG', 'COMMIT_URL', 'RELEASE_URL', 'OWNER'];
  const environment = Object.fromEntries(names.map((name) => [name, 'x']));
  const view = viewOf(
    'lists: { points: 4, because: Seen. }',
    'late: { deduct: 1, because: Late. }',
  );
  const results = classroom50Results(view, environment);
  expect(results).toMatchObject({ score: 3, 'max-score': 8 });
  expect(results?.tests.at(-1)).toMatchObject({ score: 0, 'max-score': 0, passed: false });
});

test('a deduction alone makes no grade', () => {
  expect(viewOf(late).score).toBeUndefined();
});

test.for([
  ['a: { late: { deduct: 2 } }', '`because` is missing'],
  ['a: { late: { deduct: -2, because: X } }', 'minus'],
  ['a: { late: { deduct: 10%, because: X } }', 'a number'],
  ['a: { late: { points: -2, because: X } }', 'deduct: 10'],
  ['a: { penalty: { points: 2, because: X } }', 'deduct: 10'],
  ['a: { deduct: 2, because: X }', 'deduct: 10'],
  ['a: { late: { points: 2, deduct: 2, because: X } }', 'either'],
  ['a: { lists: { deduct: 2, because: X } }', 'is an item'],
  ['N/A: { late: { deduct: 2, because: X } }', "student's name"],
] as const)('%j is refused with a remedy', ([text, remedy]) => {
  expect(load(text)).toMatchObject({ error: { 0: { fix: expect.stringContaining(remedy) } } });
});
