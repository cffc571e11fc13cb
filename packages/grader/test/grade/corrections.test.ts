/** Corrections find their submissions, and none is ignored silently. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { loadCorrections } from '../../src/grade/corrections.js';
import type { Rubric } from '../../src/grade/rubric.js';
import { formatProblem } from '../../src/yaml/problem.js';

const rubric: Rubric = {
  title: 'Tiny',
  items: [
    { item: 'It\u00A0registers', points: 10, shownBy: ['a/b'] },
    { item: 'Its messages reach every peer of a large network', points: 5, shownBy: ['a/c'] },
  ],
};

const submissions = ['Müller Zoë', '0012345', 'Null', '=1+1', 'a\u202eb', 'c\u200f', '＋1'].map(
  (student) => ({
    student,
    aliases: [`${student}_4711_assignsubmission_file`],
  }),
);

/** The students that a file corrects, or all of its problems. */
function read(text: string, areAll = true): readonly string[] {
  const file = join(folderWith({ 'corrections.yaml': text }), 'corrections.yaml');
  const loaded = loadCorrections(file, rubric, { submissions, areAll });
  if (loaded.ok) return [...loaded.value.corrections.keys()];
  return loaded.error.map((one) => formatProblem(one).slice(file.length));
}

/** The same for a file with one correction of this name. */
function corrected(name: string, item = 'It registers', areAll = true): readonly string[] {
  return read(`${name}:\n  ${item}:\n    points: 1\n    because: late\n`, areAll);
}

test.each([
  ['Müller Zoë'.normalize('NFD'), 'Müller Zoë'],
  ['0012345', '0012345'],
  ['Null', 'Null'],
  ['"\'=1+1"', '=1+1'],
  ['a\\u{202e}b', 'a\u202eb'],
  ['c\\u{200f}', 'c\u200f'],
  ['"\'＋1"', '＋1'],
  ['Null_4711_assignsubmission_file', 'Null'],
])('the name %s finds its submission', (name, student) => {
  expect(corrected(name)).toEqual([student]);
});

test.each(['It registers', 'It\u00A0registers'])('%s is the item of the rubric', (item) => {
  expect(corrected('Null', item)).toEqual(['Null']);
});

test('two corrections of one student and item are refused if they differ', () => {
  const both = (points: number): string => {
    const item = (worth: number): string => `{ It registers: { points: ${worth}, because: late } }`;
    return `Null: ${item(1)}\nNull_4711_assignsubmission_file: ${item(points)}\n`;
  };
  expect(read(both(1))).toEqual(['Null']);
  expect(read(both(2))).toEqual([
    ':2:36: `Null` has two corrections of `It\u00A0registers`: keep one',
  ]);
});

test('a correction that matches nothing is refused with the most similar name', () => {
  expect(corrected('Muller Zoe')).toEqual([
    ':1:1: there is no submission of `Muller Zoe`: is it `Müller Zoë`?',
  ]);
  expect(corrected('Null', 'It register')).toEqual([
    ':2:3: the rubric has no such item: is it `It registers`?',
  ]);
  // The beginning of a long item has more letters in common with a short one.
  expect(corrected('Null', 'its messages')).toEqual([
    ':2:3: the rubric has no such item: is it `Its messages reach every peer of a large network`?',
  ]);
  // A class's file also contains submissions that `lab grade` is not grading.
  expect(corrected('Muller Zoe', 'It registers', false)).toEqual([]);
});

test('a missing file is refused if it was named, and the default one is optional', () => {
  const one = { submissions, areAll: true };
  expect(loadCorrections('/nowhere/corrections.yaml', rubric, one)).toMatchObject({
    error: [{ fix: 'there is no such file' }],
  });
  expect(loadCorrections(undefined, rubric, one)).toMatchObject({ ok: true });
});
