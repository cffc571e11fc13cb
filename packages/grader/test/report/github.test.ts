/** What GitHub gets: the summary of a job, and the result file of Classroom 50. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { sampleReplay } from '../../../assisted/test/guides/sample-replay.js';
import type { Grade } from '../../src/grade/grade.js';
import { gradeView } from '../../src/report/grade-view.js';
import { jobSummary, writeJobSummary } from '../../src/report/job-summary.js';
import { classroom50Results } from '../../src/report/platform-results.js';
import { hostileTexts, sampleGrade } from './sample-reports.js';

/** A grade in which all texts come from outside. */
function gradeOfTexts(text: string): Grade {
  const grade = sampleGrade(text);
  const items = grade.items.map((item) => ({ ...item, item: text }));
  return { ...grade, items, rubric: text };
}

/**
 * The parts that Markdown finds in a text: headings, rows with their number of cells, blocks.
 * Throws at a character that begins markup or HTML.
 */
function partsOf(markdown: string): string[] {
  const parts: string[] = [];
  let fence: string | undefined;
  for (const line of markdown.split('\n')) {
    const [marks] = /^`{3,}/.exec(line) ?? [];
    if (fence !== undefined) {
      if (marks !== undefined && marks.length >= fence.length) fence = undefined;
      continue;
    }
    if (marks !== undefined) {
      fence = marks;
      parts.push('block');
      continue;
    }
    const own = line.replace(/\*\*not met\*\*|\*open\*/, '').replace(/&#\d+;/g, '');
    if (/[<>&`*_~[\]\\@]|www\.|:\/\//i.test(own.replace(/^\|[-: |]+$/, ''))) throw new Error(line);
    if (line.startsWith('#')) parts.push(`heading ${line.indexOf(' ')}`);
    if (line.startsWith('|')) parts.push(`${line.split('|').length} cells`);
  }
  if (fence !== undefined) throw new Error('a block without an end');
  return parts;
}

test('the summary of a job has the points, and what was expected and seen', () => {
  const lines = jobSummary(gradeView(sampleGrade())).split('\n');
  expect(lines[0]).toBe('## team-07-gossip: 10 points earned, 6.3 lost, 5 open');
  expect(lines).toContain('5 points are open: staff decides about them.');
  expect(lines).toContain(
    '| 0 of 4.2 | **not met** | The seeds remove a peer that was reported dead |',
  );
  expect(lines).toContain('saw: seed 3 still lists peer 1, 7.0 s after the first report');
});

const done = 'done: 3 seeds and 5 peers were started; peer 1 was killed after 5.0 s';

test('the summary says what was done before a failure', () => {
  const folder = scratchFolder();
  const file = join(folder, 'summary.md');
  const step = { GITHUB_STEP_SUMMARY: file };
  expect(writeJobSummary(gradeView(sampleGrade(), sampleReplay()), step)).toBeUndefined();
  expect(readFileSync(file, 'utf8').split('\n')).toContain(done);
});

test('the summary calls an item with a part of its points partly met', () => {
  const item = 'The seeds remove a peer that was reported dead';
  const grade = sampleGrade('half', new Map([[item, { points: 2, because: 'one seed does' }]]));
  expect(jobSummary(gradeView(grade))).toContain(`| 2 of 4.2 | partly met | ${item} |`);
});

test('no text of a submission becomes Markdown', { tags: 'slow' }, async () => {
  const parts = partsOf(jobSummary(gradeView(gradeOfTexts('plain'))));
  expect(parts.filter((part) => part === 'block')).toHaveLength(5);
  const markdown = fc.constantFrom('```', '````\n# x', '| a |', '[x](http://y)', '@all', 'www.x.y');
  await fc.assert(
    fc.property(fc.array(fc.oneof(hostileTexts, markdown)), (texts) => {
      expect(partsOf(jobSummary(gradeView(gradeOfTexts(`x${texts.join('')}`))))).toEqual(parts);
    }),
    { numRuns: 50 },
  );
});

test('the summary is appended to the file that GitHub names, and only there', () => {
  const folder = scratchFolder();
  const file = join(folder, 'summary.md');
  writeFileSync(file, 'before\n');
  expect(writeJobSummary(gradeView(sampleGrade()), {})).toBeUndefined();
  expect(writeJobSummary(gradeView(sampleGrade()), { GITHUB_STEP_SUMMARY: file })).toBeUndefined();
  expect(readFileSync(file, 'utf8')).toBe(`before\n${jobSummary(gradeView(sampleGrade()))}`);
  const gone = join(folder, 'gone', 'summary.md');
  expect(writeJobSummary(gradeView(sampleGrade()), { GITHUB_STEP_SUMMARY: gone })).toMatch(
    /ENOENT/,
  );
});

const runner = {
  CLASSROOM: 'networks',
  ASSIGNMENT: 'gossip',
  ASSIGNMENT_TYPE: 'group',
  SUBMISSION_TAG: 'submit/2026-06-01T14-32-05Z-a1b2c3d',
  OWNER: 'maria',
  COMMIT_URL: 'https://github.example/commit/a1b2c3d',
  RELEASE_URL: 'https://github.example/releases/tag/a1b2c3d',
};

const link = z.string().min(1);
const points = z.int().min(0);

/** The rules of `classroom50/result/v1`. */
const resultSchema = z.strictObject({
  schema: z.literal('classroom50/result/v1'),
  classroom: z.literal(runner.CLASSROOM),
  assignment: z.literal(runner.ASSIGNMENT),
  assignment_type: z.enum(['individual', 'group', 'team']),
  owner: z.literal(runner.OWNER),
  submission: z.string().startsWith('submit/'),
  commit: link,
  release: link,
  review: link,
  datetime: z.string().regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/),
  score: points,
  'max-score': points,
  tests: z.array(
    z.looseObject({
      'test-name': z.string().min(1),
      passed: z.boolean(),
      score: points,
      'max-score': points,
    }),
  ),
});

test('Classroom 50 gets whole points, in the same proportion', () => {
  const result = resultSchema.parse(classroom50Results(gradeView(sampleGrade()), runner));
  expect([result.score, result['max-score']]).toEqual([100, 213]);
  expect(result.tests.map((one) => [one.passed, one.score, one['max-score']])).toEqual([
    ...[
      [true, 60, 60],
      [true, 40, 40],
      [false, 0, 21],
    ],
    ...[
      [false, 0, 42],
      [false, 0, 30],
      [false, 0, 20],
    ],
  ]);
});

test('Classroom 50 gets what was done before a failure', () => {
  const results = classroom50Results(gradeView(sampleGrade(), sampleReplay()), runner);
  const { tests } = resultSchema.parse(results);
  const outputs = tests.map(({ output }) => String(output).split('\n')[0]);
  expect(outputs.slice(0, 4)).toEqual(['', '', done, done]);
});

test('without a grade, and outside of Classroom 50, there is no result for it', () => {
  const grade = sampleGrade();
  const open = grade.items.map((item) => ({ ...item, verdict: 'unknown' as const, earned: 0 }));
  expect(
    classroom50Results(gradeView({ ...grade, items: open, earned: 0 }), runner),
  ).toBeUndefined();
  expect(classroom50Results(gradeView(grade), { ...runner, SUBMISSION_TAG: '' })).toBeUndefined();
});
