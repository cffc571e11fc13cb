/** Corrections stay valid when the items of a rubric are reworded or split. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assistedMethod } from '@hearsay/assisted/grading/assisted-method';
import { loadRubric, type ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import { asReleased } from '@hearsay/assisted/migrations/released-scenarios';
import { loadVariations } from '@hearsay/assisted/selftest/selftest';
import type { Result } from '@hearsay/common/result';
import { classPage } from '@hearsay/grader/class/class-page';
import { type ClassShard, mergeClass } from '@hearsay/grader/class/class-shard';
import { updateGrade } from '@hearsay/grader/class/grade-submission';
import { gradingHashOf } from '@hearsay/grader/class/grading-hash';
import { rowOf } from '@hearsay/grader/class/marks-table';
import { upgradePoints } from '@hearsay/grader/class/migrations/former-points';
import {
  jsonHash,
  type SavedGrading,
  saveGrading,
  saveReports,
} from '@hearsay/grader/class/saved-grading';
import type { FoundShards } from '@hearsay/grader/class/shard-file';
import { loadCorrections } from '@hearsay/grader/grade/corrections';
import { gradeOf } from '@hearsay/grader/grade/grade';
import { withoutAddedExpectations } from '@hearsay/grader/grade/migrations/added-expectations';
import { type Rubric, withoutIds } from '@hearsay/grader/grade/rubric';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { folderWith } from '../../../../test/kit/folders.js';
import { samplePlayed } from '../../../assisted/test/guides/sample-replay.js';
import { outcome, report } from '../../../grader/test/report/sample-reports.js';
import { readShards } from '../../src/read-shards.js';

function shipped(name: string): ScenarioRubric {
  const rubric = loadRubric(join(projectFolder, 'rubrics', name));
  if (!rubric.ok) throw new Error(JSON.stringify(rubric.error));
  return rubric.value;
}

/** A rubric of staff's own. */
function own(...items: readonly object[]) {
  const all = items.map((item) => ({ points: 1, 'shown-by': ['gossip/gossip-count'], ...item }));
  const text = JSON.stringify({
    title: 'Ours',
    scenarios: join(projectFolder, 'scenarios'),
    items: all,
  });
  return loadRubric(join(folderWith({ 'ours.yaml': text }), 'ours.yaml'));
}

type Given = Readonly<Record<string, number>>;

/** The points that staff has decided for Ann, by id, and what the lab says about the file. */
function decided(rubric: Rubric, ann: Given, bo: Given = {}) {
  const of = (given: Given) =>
    Object.fromEntries(
      Object.entries(given).map(([name, points]) => [name, { points, because: 'seen' }]),
    );
  const text = JSON.stringify({ Ann: of(ann), Bo: of(bo) });
  const file = join(folderWith({ 'corrections.yaml': text }), 'corrections.yaml');
  const submissions = [{ student: 'Ann', aliases: [] }];
  const loaded = loadCorrections(file, rubric, { submissions, areAll: false });
  if (!loaded.ok) return { errors: loaded.error.map(({ fix }) => fix) };
  const { corrections, warnings } = loaded.value;
  const items = gradeOf('Ann', rubric, [], corrections.get('Ann')).items.filter(
    ({ correction }) => correction?.because === 'seen',
  );
  return {
    points: Object.fromEntries(items.map(({ id, item, earned }) => [id ?? item, earned])),
    ...(warnings.length > 0 && { warnings: warnings.map(({ fix }) => fix) }),
  };
}

const released: Record<string, Record<string, [id: string, points: number]>> = parse(
  readFileSync(new URL('released-items.yaml', import.meta.url), 'utf8'),
);
const rubric = shipped('2025.yaml');
const split = 'It tells all seeds that it is registered with';
const union = 'A peer takes the union of the peer lists that its seeds send';
const splitOff = 'It reports a death once, not again and again';

test.each(Object.entries(released))(
  'each released title of %s takes the points that it had, and its id names the same item',
  { tags: 'slow' },
  (name, items) => {
    const today = shipped(name);
    expect(today.items.filter(({ id }) => id === undefined)).toEqual([]);
    for (const [title, [id, most]] of Object.entries(items)) {
      const expected = title === split ? { [id]: 2, 'reports-once': 1 } : { [id]: most };
      expect(decided(today, { [title]: most }), title).toEqual({ points: expected });
      expect(decided(today, { [id]: 0 }), id).toEqual({ points: { [id]: 0 } });
    }
  },
);

test('more points than the split item has today fill both parts, and no more', () => {
  expect(decided(rubric, { [split]: 2.1 })).toEqual({
    points: { 'reports-to-all-seeds': 2, 'reports-once': 0.1 },
  });
  expect(decided(rubric, { [split]: 3.5 }).errors).toEqual(['the item is worth 3 points at most']);
  for (const given of [{ 'reports-to-all-seeds': 3 }, { [split]: 3, [splitOff]: 1 }]) {
    expect(decided(rubric, given).errors).toEqual(['the item is worth 2 points at most']);
  }
});

test('beside a correction of the other part, the title means its own part', () => {
  expect(decided(rubric, { [split]: 0, [splitOff]: 1 })).toEqual({
    points: { 'reports-to-all-seeds': 0, 'reports-once': 1 },
  });
});

test.each([0, 2])('%d points for the split title count, and staff is asked for ids', (points) => {
  const warning = (of: number) =>
    'this item had 3 points before `reports-once` was split off, and has 2 now. The grader reads ' +
    `the correction as ${points} of ${of}. Replace the title by \`reports-to-all-seeds\`; if you ` +
    `mean ${points} of 3, also give \`reports-once\` 0 points`;
  expect(decided(rubric, { [split]: points })).toEqual({
    points: { 'reports-to-all-seeds': points },
    warnings: [warning(2)],
  });
  // Bo's 3 points show that the file is older than the split.
  const both = { 'reports-to-all-seeds': points, 'reports-once': 0 };
  expect(decided(rubric, { [split]: points }, { [split]: 3 })).toEqual({
    points: both,
    warnings: [warning(3)],
  });
  expect(decided(rubric, both)).toEqual({ points: both });
});

test.each([
  ['has-neighbors', 'connects-to-peers'],
  ['gossip/gossip-count', 'gossips-on-time'],
  ['union', 'takes-the-union'],
  ['connected-graph', 'overlay-connected'],
])('`%s`, a check or words of an item, is answered with the id %s', (typed, id) => {
  expect(decided(rubric, { [typed]: 1 }).errors).toEqual([expect.stringContaining(`it \`${id}\``)]);
});

test('a mistyped title or id is answered with the id', () => {
  const former = ['It takes the onion of their lists', 'It takes the union'];
  for (const typed of [...former, 'A peer takes the union', 'take-the-union']) {
    expect(decided(rubric, { [typed]: 1 }).errors).toEqual([
      `the rubric has no such item: is it \`takes-the-union\` (${union})?`,
    ]);
  }
});

test("today's title of the item that was split means only its own part, without a warning", () => {
  const title = 'A peer sends its dead-node message to every seed that it is registered with';
  expect(decided(rubric, { [title]: 1 })).toEqual({ points: { 'reports-to-all-seeds': 1 } });
  expect(decided(rubric, { [title]: 3 }).errors).toEqual(['the item is worth 2 points at most']);
});

test('different corrections by the id and by the title of one item are refused', () => {
  expect(decided(rubric, { 'reports-once': 0, [splitOff]: 1 }).errors).toEqual([
    '`Ann` has two corrections of `reports-once`: keep one',
  ]);
});

test('staff can reword and split their own items, and need no ids', () => {
  const ours = own(
    { id: 'new', item: 'New words', formerly: ['Old words'] },
    { id: 'first', item: 'First half', points: 0.7, formerly: ['whole'] },
    { id: 'second', item: 'Second half', points: 0.1, formerly: ['whole'] },
    { item: 'Twice' },
    { item: 'Twice' },
  );
  if (!ours.ok) throw new Error(JSON.stringify(ours.error));
  expect(decided(ours.value, { 'Old words': 1, whole: 0.8, Twice: 1 })).toEqual({
    points: { new: 1, first: 0.7, second: 0.1, Twice: 1 },
  });
  expect(decided(ours.value, { whole: 0 })).toEqual({ points: { first: 0, second: 0 } });
});

test.each([
  [{ id: 'a', item: 'B' }, 'another item is also called `a`: rename one of them'],
  [{ id: 'b', item: 'A' }, 'another item is also called `A`: rename one of them'],
  [{ item: 'B', formerly: ['a'] }, '`a` still names another item: give that item a new `id`'],
  [{ item: 'B', 'split-from': 'c' }, 'no other item has the id `c`: correct `split-from`'],
])('a rubric is refused if a name could mean two items, or none: %o', (second, fix) => {
  const ours = own({ id: 'a', item: 'A' }, second);
  expect(!ours.ok && ours.error.at(-1)?.fix).toBe(fix);
});

/** The rubric as version 0.1.2 stored it: without ids, and with the titles of that time. */
function releasedRubric(): ScenarioRubric {
  const titles = Object.keys(released['2025.yaml'] ?? {});
  const items = withoutIds(withoutAddedExpectations(rubric).items).map((one, index) => ({
    ...one,
    item: `${titles[index]}`,
  }));
  const scenarios = rubric.scenarios.map(asReleased).map((one) => ({
    ...one,
    scenario: { ...one.scenario, title: 'Other words' },
  }));
  return { title: rubric.title, items, scenarios };
}

const method = assistedMethod(rubric);
const seen = { points: 1, because: 'seen' };

test.each([5, 6])(
  'a grade that version %d saved with the former titles is kept, even without its reports',
  async (weighing) => {
    const { title, items } = releasedRubric();
    const corrections = [['It takes the union of their lists', seen]];
    const weightHash = jsonHash({ student: 'Ann', title, items, corrections, weighing });
    const graded = { tookMs: 1, weightHash, row: rowOf(gradeOf('Ann', rubric, [])) };
    const saved = { runHash: 'same', trouble: null, graded };
    const ann = { student: 'Ann', reportFolder: folderWith({}) };
    const program = { adapter: samplePlayed().adapter, submission: ann.reportFolder };
    const setup = { rubric, method, corrections: new Map([['Ann', new Map([[union, seen]])]]) };
    const upgraded = upgradePoints(saved, 'Ann', setup) as SavedGrading;
    const today = { weightHash: gradingHashOf('Ann', setup), isReportOutdated: true };
    expect(upgraded).toEqual({ ...saved, graded: { ...graded, ...today } });
    expect(await updateGrade(ann, program, setup, upgraded)).toBe(upgraded);
    const other = { rubric, method, corrections: new Map() };
    expect(upgradePoints(saved, 'Ann', other)).toBe(saved);
    expect((await updateGrade(ann, program, other, saved)).graded).toBeUndefined();
  },
);

/** Reads parts of a class. Each has one student, with a correction of the third item. */
function partsGradedBy(...rubrics: readonly Rubric[]) {
  const folders = rubrics.map((one, index) => {
    const [student, corrections] = [`s${index}`, [[one.items[2]?.item, seen]]];
    const runnable = { ok: false, error: { why: 'it has no adapter' } };
    const results = [{ student, folderName: student, runnable, corrections }];
    const shard = { number: index + 1, count: rubrics.length };
    const file = { command: 'grade-all', shard, job: { class: 'A', rubric: one }, results };
    return folderWith({ 'shard.json': JSON.stringify(file) });
  });
  return readShards(folders) as Result<FoundShards<ClassShard>, string>;
}

test('parts of a class from before and after the rewording merge with all corrections', {
  tags: 'slow',
}, async () => {
  for (const rubrics of [
    [releasedRubric(), rubric],
    [rubric, releasedRubric()],
  ]) {
    const parts = partsGradedBy(...rubrics);
    if (!parts.ok) throw new Error(parts.error);
    const rows = await mergeClass(parts.value, folderWith({}), method);
    const item = { item: rubrics[0]?.items[2]?.item, earned: 1, isCorrected: true };
    expect(rows.ok && rows.value.map(({ items }) => items[2])).toMatchObject([item, item]);
  }
});

test.each([
  ['keeps a grade of an earlier version whose reports are lost', false],
  ['writes the report of an earlier version again', true],
])('a merge %s', { tags: 'slow' }, async (_, hasReports) => {
  const program = { adapter: samplePlayed().adapter, submission: '.', runHash: 'same' };
  const runnable = { ok: true, value: program };
  const results = [{ student: 'Ann', folderName: 'Ann', runnable, corrections: [] }];
  const shard = { number: 1, count: 1 };
  const file = { command: 'grade-all', shard, job: { class: 'A', rubric }, results };
  const part = folderWith({ 'shard.json': JSON.stringify(file) });
  const weightHash = gradingHashOf('Ann', { rubric, method, corrections: new Map() }, 6);
  const row = { ...rowOf(gradeOf('Ann', rubric, [])), note: 'as saved' };
  const reportFolder = join(part, 'reports', 'Ann');
  const graded = { tookMs: 1, weightHash, row };
  saveGrading(reportFolder, { runHash: 'same', trouble: null, graded });
  if (hasReports) await saveReports([report('quiet')], reportFolder);
  const parts = readShards([part]) as Result<FoundShards<ClassShard>, string>;
  if (!parts.ok) throw new Error(parts.error);
  const out = folderWith({});
  const rows = await mergeClass(parts.value, out, method);
  if (!rows.ok) throw new Error(rows.error);
  expect(rows.value[0]?.note === 'as saved').toBe(!hasReports);
  expect(existsSync(join(out, 'reports', 'Ann', 'report.html'))).toBe(hasReports);
});

test('parts of a class that were graded with other points do not merge', { tags: 'slow' }, () => {
  const items = rubric.items.map((item) => ({ ...item, points: item.points * 2 }));
  expect(partsGradedBy(rubric, { ...rubric, items })).toMatchObject({
    error: expect.stringContaining('each has another rubric'),
  });
});

test.each([true, false])(
  'corrections find the items of a stored part (ids: %s)',
  { tags: 'slow' },
  (hasIds) => {
    const before = releasedRubric();
    const items = before.items.map((one, index) => ({ ...one, id: rubric.items[index]?.id }));
    const parts = partsGradedBy(hasIds ? { ...before, items } : before, rubric);
    if (!parts.ok) throw new Error(parts.error);
    const stored = parts.value[0].job.rubric;
    for (const name of ['takes-the-union', 'It takes the union of their lists', union])
      expect(decided(stored, { [name]: 1 })).toEqual({ points: { 'takes-the-union': 1 } });
    expect(decided(stored, { [split]: 3 })).toEqual(decided(rubric, { [split]: 3 }));
  },
);

test("today's mutants work with a released rubric, and released mutants with today's", {
  tags: 'slow',
}, () => {
  const [former, today] = [releasedRubric(), rubric].map(({ items }) => items[2]?.item);
  const losesOf = (name: string | undefined, by: ScenarioRubric) => {
    const replace = [{ in: 'peer.py', find: 'a', with: 'b' }];
    const mutants = [{ name: 'mutant', defect: 'No union.', loses: [name], replace }];
    const folder = folderWith({ 'mutants.yaml': JSON.stringify({ mutants, controls: [] }) });
    const loaded = loadVariations(join(folder, 'mutants.yaml'), by);
    return loaded.ok ? loaded.value.at(-1)?.loses : loaded.error.map(({ fix }) => fix);
  };
  expect(losesOf('takes-the-union', releasedRubric())).toEqual([former]);
  expect(losesOf(former, rubric)).toEqual([today]);
  expect(losesOf('takes-the-onion', rubric)).toEqual(['the rubric has no item "takes-the-onion"']);
});

test('the page of a class shows the id beside each item', () => {
  const reports = [report('union', { outcomes: [outcome('takes-the-union')] })];
  const page = classPage('class', 'A', [rowOf(gradeOf('Ann', rubric, reports))], rubric.items);
  expect(page).toMatch(new RegExp(`${union} <code[^>]*>takes-the-union<`));
});
