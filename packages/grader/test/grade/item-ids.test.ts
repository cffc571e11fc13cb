/** Corrections stay valid when the items of a rubric are reworded or split. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { classPage } from '../../src/class/class-page.js';
import { updateGrade } from '../../src/class/grade-submission.js';
import { rowOf } from '../../src/class/marks-table.js';
import { jsonHash } from '../../src/class/saved-grading.js';
import { readShards } from '../../src/class/shard-file.js';
import { loadCorrections } from '../../src/grade/corrections.js';
import { gradeOf } from '../../src/grade/grade.js';
import { loadRubric, type Rubric, withoutIds } from '../../src/grade/rubric.js';
import { folderWith } from '../class/temporary-folder.js';
import { outcome, report, samplePlayed } from '../report/sample-reports.js';

function shipped(name: string): Rubric {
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
const splitOff = 'It reports a death once, not again and again';

test.each(Object.entries(released))(
  'each released title of %s takes the points that it had, and its id names the same item',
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
    'this item had 3 points before `reports-once` was split off, and has 2 now. The lab reads ' +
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

test('a mistyped title or id is answered with the id', () => {
  for (const typed of ['It takes the onion of their lists', 'take-the-union']) {
    expect(decided(rubric, { [typed]: 1 }).errors).toEqual([
      'the rubric has no such item: is it `takes-the-union` (It takes the union of their lists)?',
    ]);
  }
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
])('a rubric is refused if a name could mean two items: %o', (second, fix) => {
  const ours = own({ id: 'a', item: 'A' }, second);
  expect(!ours.ok && ours.error.at(-1)?.fix).toBe(fix);
});

test('a grade that was saved before items had ids is kept, even without its reports', async () => {
  const { title, items } = rubric;
  const before = items.map(({ item, points, shownBy }) => ({ item, points, shownBy }));
  const weights = { student: 'Ann', title, items: before, corrections: [], weighing: 5 };
  const row = rowOf(gradeOf('Ann', rubric, []));
  const graded = { tookMs: 1, weightHash: jsonHash(weights), row };
  const saved = { runHash: 'same', trouble: null, graded };
  const reportFolder = folderWith({});
  const program = { adapter: samplePlayed().adapter, submission: reportFolder };
  const setup = { rubric, corrections: new Map() };
  expect(await updateGrade({ student: 'Ann', reportFolder }, program, setup, saved)).toBe(saved);
});

test('parts of a class from before and after the ids are one job, which has the ids', () => {
  const folders = [withoutIds(rubric.items), rubric.items].map((items, index) => {
    const shard = { number: index + 1, count: 2 };
    const file = { command: 'grade-all', shard, job: { rubric: { items } }, results: [] };
    return folderWith({ 'shard.json': JSON.stringify(file) });
  });
  const shards = readShards(folders);
  expect(shards.ok && shards.value[0].job).toEqual({ rubric: { items: rubric.items } });
});

test('the page of a class shows the id beside each item', () => {
  const reports = [report('union', { outcomes: [outcome('takes-the-union')] })];
  const page = classPage('class', 'A', [rowOf(gradeOf('Ann', rubric, reports))], rubric.items);
  expect(page).toMatch(/It takes the union of their lists <code[^>]*>takes-the-union</);
});
