/** An adapter that names a wrong path is recognized before the program runs. */
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { startProblem } from '../../src/grading/start-problem.js';
import { adapterMisfit } from '../../src/submission/adapter-files.js';

function misfit(paths: readonly string[], more: object = {}): string | undefined {
  const submission = folderWith(Object.fromEntries(paths.map((path) => [path, 'x'])));
  return adapterMisfit(submission, adapterOf(more));
}

function adapterOf(more: object) {
  const programs = { seed: { run: 'python3 seed.py {port}' }, peer: { run: 'python3 ./peer.py' } };
  return adapterSchema.parse({ name: 'A', ...programs, dialect: {}, ...more });
}

const replace = [{ in: 'Peer.java', find: '5', with: '{port}' }];

test.each([
  ['in another folder', ['src/seed.py', 'peer.py'], {}, 'found src/seed.py, but it names seed.py'],
  [
    'in two folders',
    ['a/seed.py', 'b/peer.py'],
    {},
    'found a/seed.py and b/peer.py, but it names seed.py and peer.py',
  ],
  ['spelt in another way', ['Seed.py', 'peer.py'], {}, 'found Seed.py, but it names seed.py'],
  ['mistyped', ['seeds.py', 'peer.py'], {}, 'found seeds.py, but it names seed.py'],
  ['built', ['src/A.java'], { build: 'javac A.java' }, 'found src/A.java, but it names A.java'],
  [
    'changed',
    ['src/Peer.java'],
    { build: 'make', replace },
    'found src/Peer.java, but it names Peer.java',
  ],
])('a file that is %s is found', (_, paths, more, text) => {
  expect(misfit(paths, more)).toBe(`adapter does not fit: ${text}`);
});

test.each([
  ['all files are there', ['seed.py', 'peer.py'], {}],
  ['nothing is similar', ['main.py'], {}],
  ['the file is created later', ['x/seed.py', 'x/peer.py'], { prepare: 'make' }],
  [
    'the grader writes the file',
    ['x/config.txt'],
    { peer: { run: './peer config.txt' }, seed: undefined },
  ],
])('the program is tried if %s', (_, paths, more) => {
  expect(misfit(paths, more)).toBeUndefined();
});

test('a submission that was graded on another machine may be missing', () => {
  expect(adapterMisfit('/missing', adapterOf({}))).toBeUndefined();
});

test('a submission whose adapter does not fit is not graded', () => {
  const submission = folderWith({ 'src/seed.py': 'x', 'peer.py': 'x' });
  expect(startProblem([], [], { adapter: adapterOf({}), submission })).toEqual([
    'not graded: adapter does not fit: found src/seed.py, but it names seed.py',
  ]);
});
