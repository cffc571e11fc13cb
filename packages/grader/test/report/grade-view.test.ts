/** Every format tells the same verdict, points and reason, also after decisions of staff. */

import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { describe, expect, test } from 'vitest';
import { marksTable, rowOf } from '../../src/class/marks-table.js';
import { gradeOf } from '../../src/grade/grade.js';
import { gradeView } from '../../src/report/grade-view.js';
import { gradescopeResults } from '../../src/report/gradescope-results.js';
import { jobSummary } from '../../src/report/job-summary.js';
import { junitXml } from '../../src/report/junit.js';
import { gradePage } from '../../src/report/page.js';
import { classroom50Results, classroomResults } from '../../src/report/platform-results.js';
import { pointsTable } from '../../src/report/points-table.js';
import { sampleReports } from './sample-reports.js';

const runner = {
  ...{ CLASSROOM: 'networks', ASSIGNMENT: 'gossip', SUBMISSION_TAG: 'submit/1', OWNER: 'maria' },
  ...{ COMMIT_URL: 'https://github.example/c', RELEASE_URL: 'https://github.example/r' },
};

const passed = 'killed-peer/reports-dead';
const failed = 'killed-peer/removed';
const unknown = 'stopped-peer/receipts-logged';

/** The grade of an item of 4 points, beside one of 1 point that is met. */
function gradeWith(reference: string, points?: number, because = 'Seen by hand.') {
  const items = [
    { id: 'the-item', item: 'The item', points: 4, shownBy: [reference] },
    { item: 'Another', points: 1, shownBy: ['gossip/gossip-count'] },
  ];
  const corrections = new Map(points === undefined ? [] : [['The item', { points, because }]]);
  const rubric = { title: 'Tiny', items, scenarios: [] };
  return gradeOf('Ann', rubric, sampleReports('unreadable'), corrections);
}

const byStaff = 'Decided by staff: Seen by hand.';
const saw = 'saw: seed 3 still lists peer 1';

describe.each([
  {
    name: 'staff gave 0 points for an item that passed',
    grade: gradeWith(passed, 0),
    ...{ earned: 0, status: 'fail', word: 'not met', share: '0 of 4', texts: [byStaff] },
    row: 'FAIL             4        The item',
    marks: 'Ann,0,1,1,0,1,',
    junit: `<failure message="${byStaff} (0 of 4)">`,
  },
  {
    name: 'staff gave all points for an item that failed',
    grade: gradeWith(failed, 4),
    ...{ earned: 4, status: 'pass', word: 'met', share: '4 of 4', texts: [byStaff, saw] },
    row: 'PASS       4              The item',
    marks: 'Ann,4,1,5,0,1,',
    junit: `name="The item"><system-out>${byStaff} (4 of 4)<`,
  },
  {
    name: 'staff gave a part of the points',
    grade: gradeWith(failed, 3),
    ...{ earned: 3, status: 'fail', word: 'partly met', share: '3 of 4', texts: [byStaff, saw] },
    row: 'PART       3     1        The item',
    marks: 'Ann,3,1,4,0,1,',
    junit: `<failure message="${byStaff} (3 of 4)">`,
  },
  {
    name: 'an item is open',
    grade: gradeWith(unknown),
    ...{ earned: 0, status: 'error', word: 'open', share: '4 open' },
    texts: ['4 points are open: staff decides about them.', 'saw: unreadable'],
    row: 'OPEN                   4  The item',
    marks: 'Ann,,1,1,4,0,',
    junit: 'name="receipts-logged"><skipped message="unreadable"/>',
  },
])('when $name', ({ grade, earned, status, word, share, texts, row, marks, junit }) => {
  const view = gradeView(grade);
  const isPassed = status === 'pass';
  const [note = ''] = texts;
  const explanation = expect.stringMatching(new RegExp(`^${texts.join('.*')}`, 's'));

  test('Gradescope gets the points and the reason', () => {
    const { score, tests = [] } = gradescopeResults(view);
    expect(score).toBe(earned + 1);
    expect(tests[0]).toMatchObject({ score: earned, output: explanation });
    expect([tests[0]?.status, tests[0]?.max_score]).toEqual(
      word === 'open' ? [undefined, undefined] : [isPassed ? 'passed' : 'failed', 4],
    );
  });

  test('Classroom 50 gets them', () => {
    expect(classroom50Results(view, runner)).toMatchObject({
      score: earned + 1,
      tests: [{ passed: isPassed, score: earned, output: explanation }, { output: '' }],
    });
  });

  test('GitHub Classroom gets them', () => {
    expect(classroomResults(view)).toMatchObject({
      status,
      tests: [{ status, score: earned, message: explanation }, { message: null }],
    });
  });

  test('the summary of a job has them', () => {
    const [table, details] = jobSummary(view).split('### The item\n\n```text\n');
    expect(table?.replaceAll('*', '')).toContain(`| ${share} | ${word} | The item |`);
    expect(details).toEqual(explanation);
  });

  test('the table of points has them', () => {
    const lines = pointsTable(view, 'page', terminalStyleOf({}, {}));
    expect(lines).toContain(row);
    expect(lines[4]).toMatch(
      status === 'error' ? /1 point earned, 0 lost, 4 open$/ : /of 5 points$/,
    );
    const openLine = `${note} In corrections.yaml, name \`the-item\`.`;
    expect(lines.slice(5, -1)).toEqual(status === 'error' ? [openLine] : ['The item', `  ${note}`]);
  });

  test('the page shows them without a click', () => {
    const [summary = ''] =
      /<summary>(?:(?!<summary>).)*<h3>The item.*?<\/summary>/s.exec(gradePage(view)) ?? [];
    expect(summary).toContain(`>${word}</span><h3>The item<`);
    expect(summary).toContain(`<span class="points">${share}<`);
    expect(summary.includes(byStaff)).toBe(note === byStaff);
  });

  test('the JUnit file and the marks agree', () => {
    const xml = junitXml('Ann', view.reports, view);
    expect(xml).toContain(junit);
    const [, failures] = /failures="(\d+)"/.exec(xml) ?? [];
    expect(xml.split('<failure ').length - 1).toBe(Number(failures));
    expect(failures !== '0').toBe(status === 'fail');
    expect(marksTable([rowOf(grade)]).split('\n')[1]).toBe(marks);
  });
});

test('a long reason of several lines reaches the student whole, and stays text', () => {
  const words = 'late '.repeat(200);
  const grade = gradeWith(passed, 0, `${words}\n<b>\u001b end\n`);
  const view = gradeView(grade);
  const note = `Decided by staff: ${words}<b>\\u{1b} end`;
  expect(classroomResults(view).tests[0]?.message).toBe(note);
  expect(jobSummary(view).split('\n')).toContain(note);
  for (const markup of [gradePage(gradeView(grade)), junitXml('Ann', view.reports, view)]) {
    expect(markup).toContain(note.replace('<b>', '&lt;b&gt;'));
  }
});

test('an item whose scenario did not run says so', () => {
  expect(classroomResults(gradeView(gradeWith('gone/listed'))).tests[0]?.message).toContain(
    '1 expectation could not be checked, since the scenario did not run.',
  );
});

test('an unmet expectation costs points until staff gives its item all of them', () => {
  const isFree = (reference: string, points?: number) => {
    const { costs, items } = gradeView(gradeWith(reference, points));
    return items[0]?.outcomes.map((outcome) => costs.isFree(outcome.scenario, outcome));
  };
  expect([isFree(failed), isFree(unknown), isFree(failed, 3)]).toEqual([[false], [false], [false]]);
  expect([isFree(failed, 4), isFree(unknown, 4)]).toEqual([[true], [true]]);
});

test('each format shows a warning once, and a report names the weakest protection', () => {
  const grade = gradeWith(passed);
  const reports = grade.reports.map((report, index) => ({
    ...report,
    warnings: ['Go is too old'],
    protection: index === 1 ? ('limits' as const) : ('namespace' as const),
  }));
  const view = gradeView({ ...grade, reports });
  const table = pointsTable(view, 'page', terminalStyleOf({}, {})).join('\n');
  for (const text of [gradePage(view), jobSummary(view), gradescopeResults(view).output, table])
    expect(text.split('Go is too old')).toHaveLength(2);
  for (const text of [gradePage(view), jobSummary(view), gradescopeResults(view).output])
    expect(text.match(/but with access to the machine|and without access/g)).toEqual([
      'but with access to the machine',
    ]);
  expect(gradePage(gradeView(grade))).not.toContain('resource limits');
});
