/** Adapters, saved gradings, the table and the page of a class. */

import { execFileSync } from 'node:child_process';
import { readdirSync, symlinkSync, truncateSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { classPage } from '../../src/class/class-page.js';
import { DurationEstimator, formatRoughly } from '../../src/class/duration-estimator.js';
import { type ClassRow, marksTable, rowOf } from '../../src/class/marks-table.js';
import { prepareSubmission } from '../../src/class/prepared-submission.js';
import { loadReports, saveGrading, saveReports } from '../../src/class/saved-grading.js';
import { findSubmissions } from '../../src/class/uploads/find-submissions.js';
import { loadRubric } from '../../src/grade/rubric.js';
import { parseAdapter } from '../../src/program/adapters/load-adapter.js';
import { findProgramFolder, ownAdapterFile } from '../../src/program/submission/program-folder.js';
import { contentHash } from '../../src/program/submission/submission-files.js';
import { gradeView } from '../../src/report/grade-view.js';
import { gradePage } from '../../src/report/page.js';
import { structureOf } from '../report/markup.js';
import { hostileTexts, sampleGrade } from '../report/sample-reports.js';

const twoPrograms = 'seed: { run: python3 seed.py }\npeer: { run: python3 -u peer.py }\n';

/** An adapter file for all submissions. */
function commonAdapter(): string {
  return join(folderWith({ 'ours.yaml': `name: A\n${twoPrograms}` }), 'ours.yaml');
}

// macOS stores letters and accents separately, which led to different folder names in the past.
test.each([
  ['Kim Jun_1_assignsubmission_file', 'Kim-Jun_1_assignsubmission_file'],
  ['김_1_assignsubmission_file'.normalize('NFD'), '_1_assignsubmission_file-3fb1e2'],
  ['Đặng_2_assignsubmission_file'.normalize('NFD'), 'ang-ec863e'],
])('the marks of %s are found in the folder of an earlier version', async (name, old) => {
  const folder = folderWith({
    [`${name}/seed.py`]: 'x',
    [`${name.replace('file', 'onlinetext')}/onlinetext.html`]: 'x',
  });
  const out = join(folder, 'out');
  const options = { folder, out, adapterFile: commonAdapter(), scenarios: [] };
  const [submission] = findSubmissions(folder, out);
  const prepareAgain = async () => submission && (await prepareSubmission(submission, options));
  const first = await prepareAgain();
  if (!first?.runnable.ok) throw new Error('it cannot be run');
  const { runHash } = first.runnable.value;
  const graded = { tookMs: 1, weightHash: 'x', row: row('Kim') };
  // A version in between has tried the submission, but not graded it.
  saveGrading(first.reportFolder, { runHash, trouble: null });
  saveGrading(join(out, 'reports', old), { runHash, trouble: null, graded });
  expect((await prepareAgain())?.saved?.graded?.tookMs).toBe(1);
  expect(readdirSync(join(out, 'reports'))).toEqual([submission?.folderName]);
});

test('links that lead to themselves do not keep a submission from being read', async () => {
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  symlinkSync('.', join(folder, 'Kim/loop'));
  symlinkSync('itself', join(folder, 'Kim/itself'));
  const out = join(folder, 'out');
  const [submission] = findSubmissions(folder, out);
  const options = { folder, out, adapterFile: commonAdapter(), scenarios: [] };
  expect(submission && (await prepareSubmission(submission, options)).runnable.ok).toBe(true);
});

test('a grading stays valid when the texts of its scenarios are reworded', async () => {
  const loaded = loadRubric(join(projectFolder, 'rubrics/2025.yaml'));
  if (!loaded.ok) throw new Error('the scenarios cannot be read');
  const { scenarios } = loaded.value;
  const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
  const out = join(folder, 'out');
  const options = { folder, out, adapterFile: commonAdapter(), scenarios };
  const [submission] = findSubmissions(folder, out);
  const prepareAgain = async () => submission && (await prepareSubmission(submission, options));
  const first = await prepareAgain();
  if (!first?.runnable.ok) throw new Error('it cannot be run');
  const { earlierRunHashes } = first.runnable.value;
  // Today's scenarios, and the released ones with today's texts, the former texts and no texts.
  // Each form goes with the adapter as both earlier versions parsed it.
  expect(new Set(earlierRunHashes).size).toBe(4 * 2);
  for (const runHash of earlierRunHashes) {
    saveGrading(first.reportFolder, { runHash, trouble: null });
    expect((await prepareAgain())?.saved).toMatchObject({ trouble: null });
  }
  saveGrading(first.reportFolder, { runHash: 'another run', trouble: null });
  expect((await prepareAgain())?.saved).toBeUndefined();
});

test.each(['graph', 'files'])(
  'the first version hashed the former texts of the %s scenarios, and its gradings stay valid',
  async (name) => {
    const released = folderWith();
    const archive = join(projectFolder, 'test/released/files/f7b051c/shipped.tar.gz');
    execFileSync('tar', ['-xzf', archive, '-C', released]);
    const folder = folderWith({ 'Kim/seed.py': 'x', 'Kim/peer.py': 'x' });
    const options = { folder, out: join(folder, 'out'), adapterFile: commonAdapter() };
    const hashesIn = async (root: string, idOf: (id: string) => string) => {
      const rubric = loadRubric(join(root, `rubrics/${name}.yaml`));
      const [submission] = findSubmissions(folder, options.out);
      if (!rubric.ok || !submission) throw new Error('the class cannot be read');
      const scenarios = rubric.value.scenarios.map((one) => ({ ...one, id: idOf(one.id) }));
      const { runnable } = await prepareSubmission(submission, { ...options, scenarios });
      return runnable.ok ? runnable.value.earlierRunHashes : [];
    };
    // The ids have no folder if a rubric's `scenarios` names that folder.
    for (const idOf of [(id: string) => id, (id: string) => basename(id)]) {
      const [hashWithTexts] = await hashesIn(released, idOf);
      expect(await hashesIn(projectFolder, idOf)).toContain(hashWithTexts);
    }
  },
);

/** The path at which a program is found, by an adapter that names two of its files. */
async function programFolderIn(
  files: Readonly<Record<string, string>>,
  more = '',
): Promise<string> {
  const folder = folderWith(files);
  const adapter = parseAdapter('adapter.yaml', `name: A\n${twoPrograms}${more}`);
  if (!adapter.ok) throw new Error('the adapter cannot be read');
  return relative(folder, await findProgramFolder(folder, adapter.value));
}

test('a program beside a report is found if the adapter matches no other place', async () => {
  const files = { 'Report.pdf': 'x', 'p2p/code/seed.py': 'x', 'p2p/code/peer.py': 'x' };
  expect(await programFolderIn(files)).toBe('p2p/code');
  expect(await programFolderIn(files, 'build: make')).toBe('p2p/code');
});

test('two different copies of a program are refused', async () => {
  const copies = { 'a/seed.py': 'x', 'a/peer.py': 'x', 'b/seed.py': 'x', 'b/peer.py': 'x' };
  expect(await programFolderIn(copies)).toBe('a');
  expect(await programFolderIn({ ...copies, 'b/peer.py': 'y' })).toBe('');
  expect(await programFolderIn({ ...copies, 'seed.py': 'x', 'peer.py': 'y' })).toBe('');
  expect(await ownAdapterFile('/nowhere')).toBeUndefined();
  const adapters = folderWith({ 'a/adapter.yaml': 'x', 'b/adapter.yaml': 'y' });
  expect(await ownAdapterFile(adapters)).toBeUndefined();
});

test("the lab's own reference in a student's copy of this project is not the student's", async () => {
  const reference = 'packages/lab/reference';
  const copy = { [`${reference}/seed.py`]: 'x', [`${reference}/peer.py`]: 'x' };
  expect(await programFolderIn(copy)).toBe('');
  expect(await ownAdapterFile(folderWith({ [`${reference}/adapter.yaml`]: 'x' }))).toBeUndefined();
  expect(await ownAdapterFile(folderWith({ 'a/b/adapter.yaml': 'x' }))).toMatch(/a\/b\/adapter/);
});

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

test('the table has no raw control characters or direction marks, and keeps joiners', () => {
  fc.assert(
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

test('no name or note becomes markup or a link on the page of the class', () => {
  const structure = (text: string): string[] => {
    const rows = [{ ...row(text), note: text, page: `reports/${text}/report.html` }, row(text)];
    return structureOf(classPage(text, text, rows).replace(/<style>[\s\S]*?<\/style>/, ''), [
      'meta',
    ]);
  };
  const harmless = structure('plain');
  expect(harmless.filter((tag) => tag.startsWith('<a'))).toHaveLength(1);
  fc.assert(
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
