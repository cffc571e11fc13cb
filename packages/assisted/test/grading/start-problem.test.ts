/** A program that never started gets no grade, in any format. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { marksTable, rowOf } from '@hearsay/grader/class/marks-table';
import { gradeOf } from '@hearsay/grader/grade/grade';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { gradescopeResults } from '@hearsay/grader/report/gradescope-results';
import { junitXml } from '@hearsay/grader/report/junit';
import { gradePage } from '@hearsay/grader/report/page';
import { classroomResults } from '@hearsay/grader/report/platform-results';
import { pointsTable } from '@hearsay/grader/report/points-table';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { outcome, report } from '../../../grader/test/report/sample-reports.js';
import { parseAdapter } from '../../src/adapters/load-adapter.js';
import type { ScenarioRubric } from '../../src/grading/rubric-file.js';
import { startProblem } from '../../src/grading/start-problem.js';
import { parseScenario } from '../../src/run/scenario/load-scenarios.js';

const parsedAdapter = parseAdapter(
  'adapter.yaml',
  'name: A\nseed: { run: python3 src/seed.py }\npeer: { run: python3 src/peer.py }\n',
);
if (!parsedAdapter.ok) throw new Error('the adapter cannot be read');
const adapter = parsedAdapter.value;

const parsed = parseScenario(
  'gossip',
  'title: T\nnetwork: { peers: 3, links: [1-2, 2-3], classic: peer 3 }\n' +
    'steps: [{ start: everything }, { expect: keeps-running, rule: A8 }]',
);
if (!parsed.ok) throw new Error('the scenario cannot be read');

const rubric: ScenarioRubric = {
  title: 'Tiny',
  items: [{ item: 'It gossips', points: 10, shownBy: ['gossip/gossip-count'] }],
  scenarios: [parsed.value],
};

const event = (kind: 'started' | 'listening', node: string): RunEvent => ({ atMs: 1, kind, node });
const why = "seed 1 ended: can't open file '/old/out/gossip/seed-1/src/seed.py'";

/** A scenario with these events, in which no expectation was met. */
function failed(...events: RunEvent[]): ScenarioReport {
  const outcomes = [outcome('gossip-count', { verdict: 'fail', saw: why })];
  return report('gossip', { events, outcomes, notes: [why] });
}

const submission = () =>
  folderWith({ 'seed.py': 'x', 'lib/util.py': 'x', '._seed.py': 'x', 'lib/a/b/c.py': 'x' });

function problemOf(reports: readonly ScenarioReport[], folder = submission()): readonly string[] {
  return startProblem(reports, rubric.scenarios, { adapter, submission: folder });
}

test('a program that never starts is reported with its command line and its files', () => {
  const folder = submission();
  symlinkSync('.', join(folder, 'loop'));
  mkdirSync(join(folder, 'empty'));
  expect(problemOf([failed(event('started', 'seed 1'))], folder)).toEqual([
    'not graded: it does not start with this adapter: ' +
      "seed 1 ended: can't open file 'src/seed.py'",
    'tried: python3 src/seed.py',
    'the folder holds seed.py, lib/util.py, lib/a/b/c.py',
  ]);
});

const bothStarted = [event('started', 'peer 1'), event('started', 'seed 1')];

test.each([
  ['only its seeds listen', bothStarted, ['seed 1'], 1],
  ["only the grader's own program listens", [event('started', 'peer 1')], ['peer 3'], 1],
  ["only its peers and the grader's own seeds listen", bothStarted, ['peer 1', 'seed 2'], 1],
  ['one node of each kind listens', bothStarted, ['peer 1', 'seed 1'], 0],
])('where %s, it has started or not', (_, started, listening, problems) => {
  const events = [...started, ...listening.map((node) => event('listening', node))];
  const lines = problemOf([failed(event('started', 'peer 1')), failed(...events)]);
  expect(lines.filter((line) => line.startsWith('not graded'))).toHaveLength(problems);
});

test("seeds that never start are reported, even if peers start with the lab's seeds", () => {
  const passed = outcome('takes-the-union', { verdict: 'pass' });
  const events = [
    event('started', 'peer 1'),
    event('listening', 'peer 1'),
    event('listening', 'seed 1'),
  ];
  const union = report('union', { events, outcomes: [passed] });
  expect(problemOf([union, failed(event('started', 'seed 1'))]).slice(0, 2)).toEqual([
    expect.stringContaining("seed 1 ended: can't open file 'src/seed.py'"),
    'tried: python3 src/seed.py',
  ]);
  expect(problemOf([union])).toEqual([]);
});

const ungraded = (corrections = new Map()) => {
  const reports = [failed(event('started', 'seed 1'))];
  return gradeOf('Ann', rubric, reports, corrections, problemOf(reports));
};

test('no format has a zero for a submission that was not graded', () => {
  const grade = ungraded();
  const [, cells = ''] = marksTable([rowOf(grade)]).split('\n');
  expect(cells).toMatch(/^Ann,,,10,0,"?not graded: /);
  const { score, tests, output } = gradescopeResults(gradeView(grade));
  expect([score, tests[0]?.name]).toEqual([undefined, 'NOT GRADED']);
  expect(output).toContain('tried: python3 src/seed.py');
  // The reporter of GitHub Classroom skips a runner whose `max_score` is zero.
  expect(classroomResults(gradeView(grade))).toMatchObject({ status: 'error', max_score: 0 });
  expect(junitXml('Ann', grade.reports)).toMatch(/failures="0" errors="0"\s+skipped="1"/);
  expect(gradePage(gradeView(grade))).toContain('<b>no grade</b> yet');
  expect(gradePage(gradeView(grade))).toContain('the folder holds');
  expect(pointsTable(gradeView(grade), 'page', terminalStyleOf({}, {})).join('\n')).toMatch(
    /\n +- +- +10 +of 10 points/,
  );
});

test('points from staff become the grade of a submission that was not graded', () => {
  const grade = ungraded(new Map([['It gossips', { points: 0, because: 'it is a poem' }]]));
  expect(grade.notGraded).toBeUndefined();
  expect(gradescopeResults(gradeView(grade)).score).toBe(0);
  expect(marksTable([rowOf(grade)])).toContain('\nAnn,0,0,0,1,');
});
