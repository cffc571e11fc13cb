/** What a student sees of a grade before staff publishes it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { type Correction, gradeOf } from '../../src/grade/grade.js';
import { type GradeView, gradeView } from '../../src/report/grade-view.js';
import { gradescopeResults } from '../../src/report/gradescope-results.js';
import { writeJobSummary } from '../../src/report/job-summary.js';
import { gradePage } from '../../src/report/page.js';
import { writeGrade } from '../../src/report/write-report.js';
import { notOwnWork, type ScenarioReport } from '../../src/run/outcome.js';
import { outcome, report } from './sample-reports.js';

const items = [
  { id: 'first', item: 'It listens', points: 2, shownBy: ['first/passes'] },
  { id: 'secret', item: 'A secret', points: 37, shownBy: ['secret/passes'], isHidden: true },
];
const rubric = { title: 'Networks', items };

function viewOf(
  first: Partial<ScenarioReport>,
  secret: Partial<ScenarioReport>,
  corrections?: ReadonlyMap<string, Correction>,
): GradeView {
  const reports = Object.entries({ first, secret }).map(([id, more]) =>
    report(id, { outcomes: [outcome('passes')], events: [], ...more }),
  );
  return gradeView(gradeOf('student-a', rubric, reports, corrections));
}

/** All that Gradescope shows at once. */
function shownOf(view: GradeView): string {
  const { score: _, tests, ...rest } = gradescopeResults(view);
  return JSON.stringify([rest, tests.filter(({ visibility }) => visibility === 'visible')]);
}

/** The files for the platforms that cannot hold a result back. */
function otherFilesOf(view: GradeView): string[] {
  const folder = folderWith();
  writeGrade(view, folder);
  writeJobSummary(view, { GITHUB_STEP_SUMMARY: join(folder, 'summary.md') });
  const names = ['summary.md', 'junit.xml', 'classroom.json'];
  return names.map((name) => readFileSync(join(folder, name), 'utf8'));
}

test('a hidden stage counts on the other platforms too', () => {
  for (const text of otherFilesOf(viewOf({}, {}))) expect(text).toContain('secret');
});

test('a student sees the same whether a hidden stage passes or fails', () => {
  const error = { kind: 'errored', atMs: 1, node: 'peer 1', text: 'KeyError', printedAt: 'out:1' };
  const outcomes = [outcome('passes', { verdict: 'fail' })];
  const failed = viewOf({}, { outcomes, events: [error as never], tookMs: 90_000 });
  const passed = viewOf({}, {});
  expect(shownOf(failed)).toBe(shownOf(passed));
  expect(shownOf(passed)).toContain('2 of 2 points (Networks, without hidden stages)');
  expect(shownOf(passed)).not.toContain('secret');
  expect(gradescopeResults(passed).score).toBe(39);
  expect(gradescopeResults(failed).tests[1]?.output).toContain('KeyError');
});

test('a deduction that stops at 0 does not give hidden points away', () => {
  const late = new Map([['late', { points: 10, because: 'Late.', isDeduction: true as const }]]);
  const failed = { outcomes: [outcome('passes', { verdict: 'fail' })] };
  expect(shownOf(viewOf({}, failed, late))).toBe(shownOf(viewOf({}, {}, late)));
  expect(gradescopeResults(viewOf({}, {}, late)).score).toBe(29);
});

test('only staff reads why a hidden stage cannot run', () => {
  const reason = 'not graded: the stage `secret` cannot run';
  const view = gradeView(gradeOf('student-a', rubric, [], undefined, [reason]));
  expect(shownOf(view)).not.toContain('secret');
  expect(gradescopeResults(view).tests.at(-1)?.output).toBe(reason);
});

test('only staff reads a warning about a copy', () => {
  const view = viewOf({ warnings: [notOwnWork] }, {});
  expect(shownOf(view) + gradePage(view) + otherFilesOf(view).join()).not.toContain('own work');
  expect(gradescopeResults(view).tests.at(-1)).toMatchObject({
    visibility: 'hidden',
    output: `Warning: ${notOwnWork}`,
  });
});
