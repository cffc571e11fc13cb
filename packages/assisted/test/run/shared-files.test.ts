/** The files that the lab creates, and how it notices that a file has arrived. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateContent } from '@hearsay/simulator/cluster/generated-content';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { until } from '../../../../test/kit/until.js';
import type { UntimedEvent } from '../../src/run/event-recorder.js';
import { SharedFiles } from '../../src/run/guests/shared-files.js';

let folder: string;
let events: UntimedEvent[];
let files: SharedFiles;

beforeEach(() => {
  folder = scratchFolder();
  events = [];
  const given = [{ name: 'notes.txt', bytes: 2_000, at: ['peer 1'] }];
  files = new SharedFiles(given, { add: (event) => events.push(event) });
});

afterEach(async () => {
  await files.close();
});

test('the contents of a file depend only on its name', () => {
  // python3 -c "import hashlib; print(hashlib.shake_256(b'notes.txt').hexdigest(8))"
  expect(generateContent('notes.txt', 8).toString('hex')).toBe('f86400423cc250a2');
  expect(generateContent('notes.txt', 2_000).subarray(0, 8)).toEqual(
    generateContent('notes.txt', 8),
  );
  expect(generateContent('empty.txt', 0)).toHaveLength(0);
});

test('fetched files are detected when they are complete, even with wrong contents', async () => {
  await files.copyTo('peer 1', join(folder, 'one'));
  await files.copyTo('peer 2', join(folder, 'two'));
  const begun = { kind: 'has-file', file: 'notes.txt', bytes: 2_000, isRight: true };
  expect(events).toEqual([{ ...begun, node: 'peer 1' }]);
  files.expectFile('peer 2', 'notes.txt');
  const path = join(folder, 'two', 'notes.txt');
  writeFileSync(path, generateContent('notes.txt', 1_000));
  await until('something else is there', () => events.length === 3);
  writeFileSync(path, generateContent('notes.txt', 2_000));
  await until('it is whole', () => events.length === 4);
  expect(events.slice(1)).toEqual([
    { kind: 'wants-file', node: 'peer 2', file: 'notes.txt' },
    { ...begun, node: 'peer 2', bytes: 1_000, isRight: false },
    { ...begun, node: 'peer 2' },
  ]);
  await files.close();
  expect(existsSync(path), 'what anybody can make again is taken away').toBe(false);
});
