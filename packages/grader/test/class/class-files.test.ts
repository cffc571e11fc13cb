/** Saved gradings, the table and the page of a class. */

import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { classPage } from '../../src/class/class-page.js';
import { DurationEstimator, formatRoughly } from '../../src/class/duration-estimator.js';
import { type ClassRow, marksTable, rowOf } from '../../src/class/marks-table.js';
import { loadReports, saveReports } from '../../src/class/saved-grading.js';
import { contentHash } from '../../src/program/submission/submission-files.js';
import { gradeView } from '../../src/report/grade-view.js';
import { gradePage } from '../../src/report/page.js';
import { structureOf } from '../report/markup.js';
import { hostileTexts, sampleGrade } from '../report/sample-reports.js';

test('a submission counts as changed when a file changes, but not because it was run', async () => {
  const before = await contentHash(folderWith({ 'a/seed.py': 'x', 'peer.py': 'y' }));
  const ran = { 'a/seed.py': 'x', 'peer.py': 'y', 'a/__pycache__/seed.pyc': 'z' };
  expect(await contentHash(folderWith(ran))).toBe(before);
  expect(await contentHash(folderWith({ 'a/seed.py': 'x', 'peer.py': 'z' }))).not.toBe(before);
  expect(await contentHash(folderWith({ 'seed.py': 'x', 'peer.py': 'y' }))).not.toBe(before);
});

test('a file of a terabyte is not read', async () => {
  const folder = folderWith({ core: '' });
  truncateSync(join(folder, 'core'), 1e12);
  await expect(contentHash(folder)).rejects.toThrow('it has more than 1024 MiB');
});

const sampleRow = rowOf(sampleGrade());
const row = (student: string): ClassRow => ({ ...sampleRow, student });

test('the table quotes texts with commas, and no name becomes a formula', () => {
  const evil = ['=HYPERLINK("http://evil")', '+1', '-1', '@SUM(A1)', '\tx', 'Wu, "Li"\nx', 'a;=1'];
  const table = marksTable([...evil.map(row), { ...row('last'), note: '=1+1' }]);
  expect(table.startsWith('\u{feff}student,')).toBe(true);
  expect(table).toContain(`"'=HYPERLINK(""http://evil"")",6,`);
  expect(table).toContain('\n"Wu, ""Li""\\u{a}x",6,');
  expect(table).toContain('\n"a;=1",6,');
  expect(table).toContain(`,'=1+1\n`);
  expect(table).not.toMatch(/(^|[,\n"])[=+\-@\t]/);
});

test('the table has no raw control characters or direction marks, and keeps joiners', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const table = marksTable([{ ...row(`x${text}`), note: text }]).slice(1);
      expect(table).not.toMatch(/(?!\n)[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/u);
      expect(table.trim().split('\n')).toHaveLength(2);
    }),
    { numRuns: 50 },
  );
  expect(marksTable([row('a\u202eb\u200f')])).toContain('\na\\u{202e}b\\u{200f},');
  expect(marksTable([row('می\u200cخواهم')])).toContain('\nمی\u200cخواهم,');
});

test('an open item has an empty cell, and the others add up to the total', () => {
  const [header = '', line = ''] = marksTable([row('a')])
    .trim()
    .split('\n');
  expect(header).toContain('Each message is logged when it comes first (3)');
  // Earned 6 and 4, lost two, open two; total, open, corrected, note.
  expect(line).toBe('a,6,4,0,0,,,10,5,0,');
});

test('a submission whose items are all open has a note why it has no grade', () => {
  const { notGraded: _, ...grade } = sampleGrade();
  const items = grade.items.map((item) => ({ ...item, verdict: 'unknown' as const, earned: 0 }));
  expect(rowOf({ ...grade, items, earned: 0 }).note).toContain('no item could be judged');
  expect(rowOf(grade).note).toBeUndefined();
});

test('saved reports give the same page, with the same evidence', async () => {
  const grade = sampleGrade();
  const folder = folderWith();
  await saveReports(grade.reports, folder);
  const reports = await loadReports(folder);
  expect(reports.map(({ events }) => events.length)).toEqual(
    grade.reports.map(({ events }) => events.length),
  );
  const among = reports.flatMap(({ outcomes, events }) =>
    outcomes.flatMap(({ evidence }) => evidence.map((event) => events.includes(event))),
  );
  expect(among.length).toBeGreaterThan(5);
  expect(new Set(among)).toEqual(new Set([true]));
  expect(gradePage(gradeView({ ...grade, reports }))).toBe(gradePage(gradeView(grade)));
});

test('no name or note becomes markup or a link on the page of the class', async () => {
  const structure = (text: string): string[] => {
    const rows = [{ ...row(text), note: text, page: `reports/${text}/report.html` }, row(text)];
    return structureOf(classPage(text, text, rows).replace(/<style>[\s\S]*?<\/style>/, ''), [
      'meta',
    ]);
  };
  const harmless = structure('plain');
  expect(harmless.filter((tag) => tag.startsWith('<a'))).toHaveLength(1);
  await fc.assert(
    fc.property(hostileTexts, (text) => {
      expect(structure(`x${text}`)).toEqual(harmless);
    }),
    { numRuns: 30 },
  );
  expect(classPage('empty', 'rubric', [])).toContain('</b> of 0 submissions graded');
});

test('measured durations correct the estimates for the others', () => {
  const estimator = new DurationEstimator();
  expect(estimator.remainingMs([60_000, 60_000])).toBe(120_000);
  estimator.addMeasurement(60_000, 90_000);
  expect(estimator.remainingMs([60_000, 60_000])).toBe(180_000);
  expect([1, 41_000, 180_000, 7_000_000].map(formatRoughly)).toEqual([
    ...['10 s', '50 s', '3 min', '1 h 57 min'],
  ]);
});

test('the page of the class says that the number beside an item is what students lost', () => {
  const withLost = (lost: number): ClassRow => {
    const [item] = row('Kim').items;
    const items = [{ ...item, item: 'Forwards', points: 4, earned: 4 - lost, lost, open: 0 }];
    return { ...row('Kim'), items } as ClassRow;
  };
  expect(classPage('class', 'rubric', [withLost(3), withLost(0)])).toContain('>1.5 of 4 lost<');
});

test('the page of the class gives no median while points are open, and says why they are', () => {
  const saw = 'the adapter has no pattern for this log line';
  const page = classPage('class', 'rubric', [rowOf(sampleGrade(saw))]);
  expect(page).toMatch(/<b>10<\/b> earned .*>6.3<\/b>\slost .*>5<\/b> open, on average/);
  expect(page).toContain(`Why points are open</summary>\n<p>${saw}</p>`);
  // Two of the six items cost nothing.
  expect(page).toContain('<summary>2 other items</summary>');
});
