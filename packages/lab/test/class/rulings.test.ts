/** Staff decides once for a course about items that do not apply. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClassShard, mergeClass } from '@hearsay/grader/class/class-shard';
import { classRulingHint } from '@hearsay/grader/class/marks-table';
import { CorrectionsFile } from '@hearsay/grader/class/review/corrections-file';
import { readQuestions } from '@hearsay/grader/class/review/questions';
import { serveReview } from '@hearsay/grader/class/review/review-server';
import type { FoundShards } from '@hearsay/grader/class/shard-file';
import { correctionsOf, rulingsKey } from '@hearsay/grader/grade/corrections';
import { gradeOf } from '@hearsay/grader/grade/grade';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { junitXml } from '@hearsay/grader/report/junit';
import type { Outcome } from '@hearsay/grader/run/outcome';
import { expect, onTestFinished, test } from 'vitest';
import { outcome, report } from '../../../grader/test/report/sample-reports.js';
import { readShards } from '../../src/read-shards.js';
import { ClassFixture, timeoutMs } from './class-fixture.js';

const items = [{ item: 'Lists', points: 5, shownBy: ['one/listed', 'one/has-neighbors'] }];
const rubric = { title: 'Tiny', items, scenarios: [] };
const inapplicable = { verdict: 'unknown', isNotApplicable: true } as const;
const corrections = new Map([
  [rulingsKey, new Map([['Lists', { points: 4, because: 'Allowed.' }]])],
  ['student-b', new Map([['Lists', { points: 1, because: 'Seen.' }]])],
]);

function grade(results: readonly Partial<Outcome>[], student = 'student-a', why: string[] = []) {
  const outcomes = results.map((one, at) => outcome(at === 0 ? 'listed' : 'has-neighbors', one));
  return gradeOf(
    student,
    rubric,
    [report('one', { outcomes })],
    correctionsOf(corrections, student),
    why,
  );
}

test.each([
  ['decides an item that does not apply', grade([inapplicable, {}]), 4, 0],
  ['leaves a passed item alone', grade([{}, {}]), 5, 0],
  ['leaves a failure alone', grade([inapplicable, { verdict: 'fail' }]), 0, 0],
  ['leaves another doubt open', grade([inapplicable, { verdict: 'unknown' }]), 0, 5],
  ['leaves an item open that did not run in full', grade([inapplicable]), 0, 5],
  ['gives an ungraded program no grade', grade([inapplicable, inapplicable], 'c', ['no']), 0, 5],
  ["yields to the student's own correction", grade([inapplicable, {}], 'student-b'), 1, 0],
])('a ruling %s', (_, graded, earned, open) => {
  expect(graded).toMatchObject({ earned, open });
});

test('JUnit skips a failure that the grade leaves open', () => {
  const crash = { verdict: 'fail', isCrash: true } as const;
  const view = gradeView(grade([crash, crash]));
  expect(junitXml('a', view.reports, view).match(/<failure|<skipped/g)).toEqual([
    '<failure',
    '<skipped',
  ]);
});

test(
  'the ruling that the grader suggests counts without another run, also in a merge and a review',
  async () => {
    const fixture = new ClassFixture();
    fixture.addSubmission('student-a');
    // Of two seeds, a majority is both, so the peers have no choice.
    writeFileSync(
      join(fixture.folder, 'register.yaml'),
      `title: No choice
network: { seeds: 2, peers: 2, messages: 1 }
steps:
  - start: everything
  - { expect: registers-with-majority, rule: A3, name: registered, within: 20s }
  - { expect: chooses-seeds-at-random, rule: A3, name: registers-with-majority }
`,
    );
    const rows = [...(await fixture.grade()).values()];
    expect(rows).toMatchObject([{ open: 10 }]);
    const hint = classRulingHint(rows, (await fixture.setup()).rubric.items).join('\n');
    const setup = await fixture.setup(hint);
    const part = { shard: { number: 1, count: 1 }, students: ['student-a'] };
    const ruled = await fixture.grade({ setup, part });
    expect([fixture.gradedStudents, ruled.get('student-a')?.earned]).toEqual([[], 10]);
    const shards = readShards([fixture.out]);
    if (!shards.ok) throw new Error(shards.error);
    const merged = await mergeClass(
      shards.value as FoundShards<ClassShard>,
      join(fixture.folder, 'all'),
      (await fixture.setup()).method,
    );
    expect(merged).toMatchObject({ value: [{ earned: 10, open: 0 }] });

    const read = await readQuestions(fixture.out, setup.rubric);
    if (!read.ok) throw new Error(read.error);
    const file = new CorrectionsFile(
      join(fixture.folder, 'corrections.yaml'),
      setup.rubric,
      part.students,
    );
    const { url, close } = await serveReview(
      read.value.questions,
      file,
      { title: '', command: '' },
      0,
    );
    onTestFinished(close);
    const body = JSON.stringify([{ index: 0, after: { points: 1, because: 'Seen.' } }]);
    const answer = await fetch(url, {
      method: 'POST',
      body,
      headers: { origin: new URL(url).origin },
    });
    expect(await answer.json()).toMatchObject({
      decisions: [{ points: 1 }],
      rulings: [{ points: 10 }],
    });
  },
  timeoutMs,
);
