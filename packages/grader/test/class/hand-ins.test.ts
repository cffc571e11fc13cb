/** A correction judges one hand-in, and the review page shows what the student has written. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { examineHandIns } from '../../src/class/hand-in-facts.js';
import { writtenAnswer } from '../../src/class/review/written-answer.js';
import { handInHash } from '../../src/class/uploads/hand-in-hash.js';
import type { Correction } from '../../src/grade/grade.js';

const hashOf = (files: Record<string, string>) =>
  handInHash([{ path: folderWith(files), kind: 'folder' }]);

test('the hash of a hand-in follows its files, but not what a trial by staff leaves', async () => {
  const left = { 'hearsay-report/a': '', 'seedlog_1.txt': '', 'a.o': '', '.DS_Store': '' };
  // Files of corrections store such hashes.
  expect(await hashOf({ 'seed.py': 'one', ...left })).toBe('975d0ad7ee1a');
  expect(await hashOf({ 'seed.py': 'one' })).toBe('975d0ad7ee1a');
  expect(await hashOf({ 'seed.py': 'one', 'ANSWER.pdf': '' })).not.toBe('975d0ad7ee1a');
});

test('after a new hand-in, only tied points stop counting, and all corrections are named', () => {
  const out = folderWith();
  const own = new Map<string, Correction>([
    ['tied', { points: 1, because: 'Seen.', handIn: 'first' }],
    ['late', { points: 1, because: 'Late.', handIn: 'first', isDeduction: true }],
  ]);
  const grade = (handIn: string) => {
    const all = new Map([['Ann', own]]);
    const { facts, corrections } = examineHandIns(
      [{ student: 'Ann', aliases: [], handIn }],
      all,
      out,
    );
    return [[...(corrections.get('Ann')?.keys() ?? [])], facts.get('Ann')?.outdated];
  };
  expect(grade('first')).toEqual([['tied', 'late'], []]);
  // Staff types this one while looking at the first hand-in, and then downloads the class again.
  own.set('typed', { points: 1, because: 'Seen.' });
  const named = ['tied (no longer counts)', 'late (still counts)', 'typed (still counts)'];
  for (const _ of [1, 2]) expect(grade('second')).toEqual([['late', 'typed'], named]);
  own.set('typed', { points: 1, because: 'Seen again.' });
  own.set('tied', { points: 1, because: 'Seen.', handIn: 'second' });
  expect(grade('second')).toEqual([['tied', 'late', 'typed'], ['late (still counts)']]);
});

const items = [
  { id: 'answer', title: 'Question', points: 1, about: 'Answer A15.' },
  { id: 'design', title: 'Design', points: 1, about: 'Describe it in NOTES.md.' },
];

test.each([
  ['code/ANSWER.md', 'é'],
  ['answers.txt', Buffer.from('\ufeffé', 'utf16le')],
  ['Answer.md.txt', '\ufeffé'],
])('the answer in %s stands beside its own item', (path, content) => {
  const folder = folderWith({ [path]: content, 'notes.pdf': '%PDF', 'answer.py': 'code' });
  expect(writtenAnswer('answer', items, [folder]).files).toMatchObject([{ path, text: 'é' }]);
  expect(writtenAnswer('design', items, [folder]).files).toMatchObject([{ path: 'notes.pdf' }]);
});

test('an answer in a legacy encoding is shown with a mark for each unknown character', () => {
  const folder = folderWith({ 'ANSWER.md': Buffer.from('A café votes.', 'latin1') });
  const { files } = writtenAnswer('answer', items, [folder]);
  expect(files).toMatchObject([{ text: 'A caf\ufffd votes.' }]);
});

test('an answer that was uploaded beside the archive is found too', () => {
  const name = 'kim_11_902_ANSWER-1.md';
  const upload = join(folderWith({ [name]: 'Vote.' }), name);
  expect(writtenAnswer('answer', items, [upload]).files).toMatchObject([{ text: 'Vote.' }]);
});
