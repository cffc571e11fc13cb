/** The misses before a report may be countable only for a frozen peer, or only for a killed one. */
import { expect, test } from 'vitest';
import { gradeOf } from '../../src/grade/grade.js';
import { outcome, report } from '../report/sample-reports.js';

const results = {
  three: { verdict: 'pass' },
  two: { verdict: 'fail' },
  'two or three': { verdict: 'unknown', isUncounted: true },
  'no report': { verdict: 'fail', isUncounted: true },
  'too busy': { verdict: 'unknown' },
} as const;

test.each([
  ['two or three', 'three', 'pass'],
  ['three', 'no report', 'pass'],
  ['two or three', 'two', 'fail'],
  ['two or three', 'no report', 'unknown'],
  ['too busy', 'three', 'unknown'],
] as const)('"%s" after a kill and "%s" after a freeze give %s', (killed, frozen, verdict) => {
  const check = 'three-misses-first';
  const item = { item: check, points: 4, shownBy: [`killed/${check}`, `frozen/${check}`] };
  const reports = [
    report('killed', { outcomes: [outcome(check, results[killed])] }),
    report('frozen', { outcomes: [outcome(check, results[frozen])] }),
  ];
  const { items } = gradeOf('Ann', { title: 'Ours', items: [item] }, reports);
  expect(items).toMatchObject([{ verdict }]);
});
