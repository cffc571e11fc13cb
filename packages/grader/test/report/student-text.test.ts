/** Advice about the adapter is for staff, and reaches no student. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { gradeOf } from '../../src/grade/grade.js';
import { gradeView } from '../../src/report/grade-view.js';
import { jobSummary } from '../../src/report/job-summary.js';
import { studentText } from '../../src/report/student-text.js';
import { writeGrade } from '../../src/report/write-report.js';
import { outcome, report } from './sample-reports.js';

test.each([
  ['the adapter has no pattern for this log line', 'the grader cannot read this log line'],
  ['the adapter says that the program does not log this', 'the program does not log this'],
  ['it does not start with this adapter: seed 1 ended', 'it does not start: seed 1 ended'],
  ['it used 2 GB: raise `limits` in the adapter; peer 2 too', 'it used 2 GB; peer 2 too'],
  ['the scenario has no seeds: add --adapter a.yaml', 'the scenario has no seeds'],
  [
    'the adapter is marked `not-fit`: no gossip',
    'the grader may have misread the program: no gossip',
  ],
  ['peer 1 printed "no network adapter"', 'peer 1 printed "no network adapter"'],
  [
    'the adapter does not say where the time is',
    "the grader could not observe this in the program's messages and logs",
  ],
])('a student reads "%s" as "%s"', (text, expected) => {
  expect(studentText(text)).toBe(expected);
});

test('no file of a report has the advice for staff', () => {
  const saw = "the guest could not join: add an example to the adapter's `examples.register`";
  const outcomes = [outcome('removed', { verdict: 'unknown', saw }), outcome('listed')];
  const items = outcomes.map(({ name }) => ({ item: name, points: 1, shownBy: [`one/${name}`] }));
  const reports = [report('one', { outcomes, notes: [`went on: ${saw}`] })];
  const view = gradeView(gradeOf('Ann', { title: 'A', items }, reports));
  const folder = folderWith();
  writeGrade(view, folder);
  const texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
  const all = [...texts, jobSummary(view)];
  expect(all.filter((text) => text.includes('the guest could not join')).length).toBeGreaterThan(5);
  expect(all.filter((text) => text.includes('examples.register'))).toHaveLength(0);
});
