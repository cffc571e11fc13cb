/** The lines of a watched program are those that its nodes have written, and no older ones. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { folderMark, linesWritten } from '../../src/adapt/lines-written.js';

test('a log that the submission contains goes on, and a flood is cut', () => {
  const root = scratchFolder();
  const [folder, submission] = [join(root, 'run'), join(root, 'mine')];
  mkdirSync(join(folder, 'seed-1'), { recursive: true });
  mkdirSync(submission);
  const old = 'an old line\nanother\n';
  writeFileSync(join(submission, 'out.log'), old);
  writeFileSync(
    join(folder, 'seed-1', 'out.log'),
    `${old}a new line\n${folder}/seed-1/seed.py:7: another\n`,
  );
  writeFileSync(join(folder, 'seed-1', 'seeds.txt'), '127.0.0.1:5000\n');
  writeFileSync(join(submission, 'seed.py'), 'port = 5000\n');
  writeFileSync(join(folder, 'seed-1', 'seed.py'), 'port = 20100\n');
  writeFileSync(join(folder, 'seed-1.output.txt'), 'again and again\n'.repeat(300_000));
  const lines = linesWritten({
    ...{ folder, submission, nodes: ['seed 1'], changed: ['seeds.txt'] },
    ownText: (text) => text,
  });
  expect(lines[0]).toEqual({ node: 'seed 1', file: 'out.log', line: 3, text: 'a new line' });
  // The next run has another folder.
  expect(lines[1]?.text).toBe(`${folderMark}/seed.py:7: another`);
  expect(new Set(lines.slice(2).map(({ text }) => text))).toEqual(new Set(['again and again']));
  expect(lines.length).toBeLessThan(10_000);
});

test('logs are found in any folder, a table is none, and one in a buffer is marked', () => {
  const folder = scratchFolder();
  const files = {
    'seed-1/logs/seeds/all.log': 'whole\n',
    'seed-1/built.lst': 'the same\n',
    'seed-1/degrees.csv': 'port,degree\n6001,2\n',
    'seed-1/output.csv': 'registered,6001\n',
    'peer-1/built.lst': 'the same\n',
    'peer-1/empty.txt': '',
    'peer-1/half.txt': 'half a li',
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  const lines = linesWritten({
    ...{ folder, submission: join(folder, 'mine'), nodes: ['seed 1', 'peer 1'], changed: [] },
    ownText: (text) => text,
  });
  expect(lines.map(({ file, isUnfinished }) => [file, isUnfinished])).toEqual([
    ['output.csv', undefined],
    ['logs/seeds/all.log', undefined],
    ['empty.txt', true],
    ['half.txt', true],
  ]);
});
