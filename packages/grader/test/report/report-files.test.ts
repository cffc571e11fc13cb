/** The report's files for other programs, and how all files are written. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { sampleReplay } from '../../../assisted/test/guides/sample-replay.js';
import type { RunEvent } from '../../src/history/run-event.js';
import { gradeView } from '../../src/report/grade-view.js';
import { gradescopeResults } from '../../src/report/gradescope-results.js';
import { classroomResults } from '../../src/report/platform-results.js';
import { writeGrade, writeRun } from '../../src/report/write-report.js';
import { eventsOfRun, outcome, report, sampleGrade, sampleReports } from './sample-reports.js';

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

test('all points add up: earned, lost and open are what was possible', () => {
  const grade = sampleGrade();
  const points = gradeView(grade).items;
  expect(sum(points.map(({ earned }) => earned))).toBeCloseTo(grade.earned);
  expect(sum(points.map(({ open }) => open))).toBeCloseTo(grade.open);
  const all = sum(points.flatMap(({ earned, lost, open }) => [earned, lost, open]));
  expect(all).toBeCloseTo(grade.possible);
});

test('Gradescope gets the points of each item, and reads which of them are open', () => {
  const { tests = [], ...results } = gradescopeResults(gradeView(sampleGrade()));
  expect(results.score).toBe(10);
  expect(sum(tests.map(({ score }) => score))).toBe(results.score);
  expect(sum(tests.map(({ max_score = 0 }) => max_score))).toBeCloseTo(21.3 - 5);
  expect(results.execution_time).toBe(14);
  expect(results.output).toMatch(
    /^10 points earned, 6.3 lost, 5 open .*\nOpen points are not lost/,
  );
  const open = tests.filter(({ tags }) => tags.includes('open'));
  expect(open.map(({ name, score, max_score }) => [name, score, max_score])).toEqual([
    ['OPEN: Each message is logged when it comes first', 0, undefined],
    ['OPEN: A peer that only pauses is not reported', 0, undefined],
  ]);
  expect(tests.map(({ status }) => status)).toEqual([
    ...['passed', 'passed', 'failed', 'failed', undefined, undefined, 'failed'],
  ]);
});

const shown = {
  output: z.string(),
  output_format: z.enum(['text', 'html', 'simple_format', 'md', 'ansi']),
  visibility: z.enum(['hidden', 'after_due_date', 'after_published', 'visible']),
};

/** The fields that Gradescope documents, as far as the lab uses them. */
const gradescopeSchema = z.strictObject({
  ...shown,
  score: z.number().optional(),
  execution_time: z.number(),
  stdout_visibility: z.literal('hidden'),
  tests: z
    .array(
      z.strictObject({
        ...shown,
        name: z.string(),
        score: z.number(),
        max_score: z.number().optional(),
        status: z.enum(['passed', 'failed']).optional(),
        tags: z.array(z.string()),
      }),
    )
    .optional(),
});

test('Gradescope gets its documented fields, and without a grade tests that hold the total back', () => {
  const grade = sampleGrade();
  expect(gradescopeSchema.parse(gradescopeResults(gradeView(grade))).tests).toHaveLength(7);
  const items = grade.items.map((item) => ({ ...item, verdict: 'unknown' as const, earned: 0 }));
  const notGraded = ['not graded: it does not start'];
  const results = gradescopeResults(
    gradeView({ ...grade, items, earned: 0, open: 21.3, notGraded }),
  );
  expect(gradescopeSchema.parse(results).score).toBeUndefined();
  expect(results.tests).toMatchObject([
    { name: 'NOT GRADED', visibility: 'visible', output: expect.stringContaining('not start') },
    { name: expect.stringContaining('not a mark'), visibility: 'after_published' },
    { name: 'For staff', visibility: 'hidden' },
  ]);
});

test('without a grade Gradescope reads that there is none yet, and why', () => {
  const grade = sampleGrade();
  const items = grade.items.map((item) => ({ ...item, verdict: 'unknown' as const, earned: 0 }));
  const open = { ...grade, items, earned: 0, open: 21.3 };
  const noGrade =
    'There is no grade yet. This does not mean 0 points: the teaching staff will decide.\n';
  const notGraded = ['not graded: it does not start', 'tried: python3 seed.py'];
  expect(gradescopeResults(gradeView({ ...open, notGraded })).output).toBe(
    `${noGrade}Reason: it does not start\ntried: python3 seed.py`,
  );
  expect(gradescopeResults(gradeView(open)).output).toBe(
    `${noGrade}Reason: the evidence was not sufficient for any item`,
  );
});

test('what staff has decided is neither open nor lost, and says why', () => {
  const item = 'Each message is logged when it comes first';
  const grade = sampleGrade(
    undefined,
    new Map([[item, { points: 3, because: 'it is in out.log' }]]),
  );
  const results = gradescopeResults(gradeView(grade));
  const test = results.tests?.find(({ name }) => name === item);
  expect(test).toMatchObject({ score: 3, status: 'passed', tags: [] });
  expect(test?.output).toMatch(/^Decided by staff: it is in out\.log\n/);
  expect(
    classroomResults(gradeView(grade)).tests.filter(({ status }) => status === 'error'),
  ).toHaveLength(1);
});

test('GitHub Classroom gets the same points, and an open item as one that could not be tested', () => {
  const results = classroomResults(gradeView(sampleGrade()));
  expect(results).toMatchObject({ version: 1, status: 'fail', max_score: 21.3 });
  expect(results.tests.map(({ status, score }) => [status, score])).toEqual([
    ...[
      ['pass', 6],
      ['pass', 4],
      ['fail', 0],
      ['fail', 0],
      ['error', 0],
      ['error', 0],
    ],
  ]);
  expect(results.tests[0]?.message).toBeNull();
  expect(results.tests[3]?.message).toContain('saw: seed 3 still lists peer 1');
});

test('a graded run writes all files, and a run without a rubric those that need none', {
  tags: 'slow',
}, () => {
  const folder = scratchFolder();
  expect(writeGrade(gradeView(sampleGrade()), folder)).toEqual({
    ok: true,
    value: join(folder, 'report.html'),
  });
  expect(readdirSync(folder).sort()).toEqual([
    ...[
      'classroom.json',
      'events.ndjson',
      'junit.xml',
      'network.html',
      'report.html',
      'results.json',
      'timeline.txt',
    ],
  ]);
  const results = JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8'));
  expect(results).toEqual(gradescopeResults(gradeView(sampleGrade())));
  const other = scratchFolder();
  expect(writeRun('hearsay', sampleReports(), other).ok).toBe(true);
  expect(readdirSync(other).sort()).toEqual([
    'events.ndjson',
    'junit.xml',
    'network.html',
    'report.html',
    'timeline.txt',
  ]);
});

test('each file for a platform says what was done before a point was lost', {
  tags: 'slow',
}, () => {
  const folder = scratchFolder();
  writeGrade(gradeView(sampleGrade(), sampleReplay()), folder);
  const done = 'done: 3 seeds and 5 peers were started; peer 1 was killed after 5.0 s';
  const expected = 'expected: The seeds remove a peer that was reported dead.';
  const readJson = (name: string) => JSON.parse(readFileSync(join(folder, name), 'utf8'));
  const results = gradescopeSchema.parse(readJson('results.json'));
  expect(results.tests?.[3]?.output).toContain(`${done}\n${expected}`);
  expect(results.tests?.[1]?.output).not.toContain('done:');
  expect(readJson('classroom.json').tests[3].message).toContain(`${done}\n${expected}`);
  expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).toContain(`>${done}\n${expected}`);
});

test('a missing folder is an error with its reason', () => {
  const written = writeRun('hearsay', sampleReports(), join(scratchFolder(), 'gone'));
  expect(written).toMatchObject({ ok: false, error: expect.stringContaining('ENOENT') });
});

test('the timeline shows a log line once, though it means two events', () => {
  const folder = scratchFolder();
  const line = { kind: 'logged', node: 'peer 1', file: 'peer-1/log.txt', line: 3, text: 'got x' };
  const received = { ...line, atMs: 5, event: 'received', from: 'peer 2' } as const;
  const events = [received, { ...line, atMs: 6, event: 'ml-entry' }] as RunEvent[];
  const outcomes = [outcome('messages-in-list', { evidence: events.slice(1) })];
  writeRun('hearsay', [report('one', { events, outcomes })], folder);
  expect(readFileSync(join(folder, 'timeline.txt'), 'utf8').trim().split('\n').slice(1)).toEqual([
    '   0.0 s  peer-1/log.txt:3: got x (from peer 2)  ← evidence',
  ]);
});

test('the timeline has a line for each event, up to its limit', { tags: 'slow' }, () => {
  const folder = scratchFolder();
  const reports = [...sampleReports(), report('flood', { events: eventsOfRun({ gossipMs: 5 }) })];
  writeRun('hearsay', reports, folder);
  const text = readFileSync(join(folder, 'timeline.txt'), 'utf8');
  const [killed = [], flood = []] = ['killed-peer', 'flood'].map((id) =>
    (text.split('\n\n').find((part) => part.startsWith(`== ${id}:`)) ?? '').trim().split('\n'),
  );
  expect(killed).toHaveLength(1 + (reports[1]?.events.length ?? 0));
  expect(killed.filter((line) => line.endsWith('← evidence'))).toHaveLength(7);
  expect(flood).toHaveLength(2 + 10_000);
  expect(flood[1]).toMatch(/^\(\d+ more events are left out/);
});
