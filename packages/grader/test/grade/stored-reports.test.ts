/** A stored run that did not record why a program never started. */
import { expect, test } from 'vitest';
import { rowOf } from '../../src/class/marks-table.js';
import { gradeOf } from '../../src/grade/grade.js';
import { upgradeReports } from '../../src/grade/migrations/stored-reports.js';
import { outcome, report } from '../report/sample-reports.js';

const rubric = { title: 'Ours', items: [{ item: 'A', points: 1, shownBy: ['seed-listens/a'] }] };
const failure = outcome('a', { check: 'stage', verdict: 'fail', saw: 'connection refused' });
const problem = { cause: 'the seed does not listen', error: 'connection refused' };

test('the cause is inferred for the report, but the row keeps the note that it had', () => {
  const stored = report('seed-listens', { outcomes: [failure] });
  const upgraded = upgradeReports([stored]);
  expect(upgraded[0]?.startProblems).toMatchObject([problem]);
  expect(rowOf(gradeOf('Ann', rubric, upgraded)).note).toBeUndefined();
  const recorded = upgradeReports([{ ...stored, startProblems: [problem] }]);
  expect(rowOf(gradeOf('Ann', rubric, recorded)).note).toContain(problem.cause);
});
