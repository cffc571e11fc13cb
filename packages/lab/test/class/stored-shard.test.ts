/** A stored part of a class names the hashes under which its results may have been saved. */

import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { upgradeShard } from '../../src/migrations/stored-shard.js';

test.each([
  ['one of its earlier hashes', 'earlier', 'earlier'],
  ['the hash of another run', 'foreign', 'current'],
])('a part whose results have %s accepts only its own', (_, saved, expected) => {
  const folder = folderWith({ 'reports/Kim/memory.json': JSON.stringify({ runHash: saved }) });
  const value = { runHash: 'current', earlierRunHashes: ['first', 'earlier'] };
  const { results } = upgradeShard({
    command: 'grade-all',
    shard: { number: 1, count: 1 },
    job: { rubric: { title: 'Ours', items: [] } },
    results: [{ folderName: 'Kim', runnable: { ok: true, value } }],
    folder,
  });
  expect(results).toEqual([
    { folderName: 'Kim', runnable: { ok: true, value: { runHash: expected } } },
  ]);
});
