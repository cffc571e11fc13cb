/** A class that a release has graded keeps its marks, though the scenarios have gained checks. */

import { jsonHash } from '@hearsay/grader/class/saved-grading';
import { gradeOf } from '@hearsay/grader/grade/grade';
import { withoutAddedExpectations } from '@hearsay/grader/grade/migrations/added-expectations';
import { upgradeReports } from '@hearsay/grader/grade/migrations/stored-reports';
import { expect, test } from 'vitest';
import { outcome, report } from '../../../grader/test/report/sample-reports.js';
import { loadRubric } from '../../src/grading/rubric-file.js';
import { withoutTexts } from '../../src/grading/run-hash.js';
import { asReleased } from '../../src/migrations/released-scenarios.js';

// The release 29134f90 has computed these hashes from its own files.
test.each([
  ['2024', '2ec4a5415c0c5873'],
  ['2025', 'e7029664ca2eb552'],
  ['2026', '2766318940992883'],
  ['files', '13f654655ebdf4f1'],
  ['graph', '680f38a0b943dd79'],
])(
  'the grader knows every change of rubrics/%s.yaml and its scenarios since the release',
  { tags: 'slow' },
  (name, hash) => {
    const rubric = loadRubric(`rubrics/${name}.yaml`);
    if (!rubric.ok) throw new Error(JSON.stringify(rubric.error));
    const { scenarios } = rubric.value;
    const shown = withoutAddedExpectations(rubric.value).items.map(({ shownBy }) => shownBy);
    expect(jsonHash([scenarios.map(asReleased).map(withoutTexts), shown]).slice(0, 16)).toBe(hash);
  },
);

test('an added expectation may be missing from an old report, but its scenario must have run', () => {
  const shownBy = ['quiet/not-reported', 'stopped-peer/three-misses-first'];
  const misses = { item: 'misses', points: 4, shownBy };
  const rubric = { title: 'Ours', items: [misses] };
  const quiet = report('quiet', { outcomes: [outcome('not-reported', { verdict: 'pass' })] });
  const stopped = report('stopped-peer', {
    outcomes: [outcome('reports-dead', { verdict: 'pass' })],
  });
  // The report must not say that the added expectation's scenario did not run.
  const items = [{ shownBy: ['quiet/not-reported'] }];
  const grade = gradeOf('student-a', rubric, upgradeReports([quiet, stopped]));
  expect(grade).toMatchObject({ earned: 4, open: 0, items });
  expect(gradeOf('student-a', rubric, upgradeReports([quiet]))).toMatchObject({
    earned: 0,
    open: 4,
  });
});
