import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { success } from '@hearsay/common/result';
import { setupFailure } from '@hearsay/grader/program/setup-error';
import { copiedBytesMax } from '@hearsay/grader/program/submission/size-limit';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { type Adapter, adapterSchema } from '../../src/adapters/adapter.js';
import { createNodeFolder, rosterValues } from '../../src/submission/node-folders.js';

let root: string;
let submission: string;
let folder: string;

beforeEach(() => {
  root = scratchFolder();
  submission = join(root, 'submission');
  folder = join(root, 'node');
  write('peer.py', 'SEED = ("10.0.0.1", 5000)\r\nprint(SEED)\r\n');
});

function write(name: string, text: string): void {
  mkdirSync(dirname(join(submission, name)), { recursive: true });
  writeFileSync(join(submission, name), text);
}

const read = (name: string): string => readFileSync(join(folder, name), 'latin1');
const seeds = [
  { ip: '127.0.0.1', port: 5001 },
  { ip: '127.0.0.2', port: 5002 },
];

function createFolder(more: object = {}) {
  const plain = { name: 'x', seed: { run: 'seed' }, peer: { run: 'peer' } };
  const adapter: Adapter = adapterSchema.parse({ ...plain, ...more });
  return createNodeFolder({ submission, folder, adapter, values: { port: '6001' }, seeds }).then(
    success,
    setupFailure,
  );
}

test('a node gets a copy of the submission, its own config, and the paths of both', async () => {
  write('config.txt', 'old');
  write('src/deep/file', 'x');
  const made = await createFolder();
  expect(read('src/deep/file')).toBe('x');
  expect(read('config.txt')).toBe('127.0.0.1:5001\n127.0.0.2:5002\n');
  expect(readFileSync(join(submission, 'config.txt'), 'utf8')).toBe('old');
  const places = { 'config-file': join(folder, 'config.txt'), shared: join(folder, 'shared') };
  const values = { port: '6001', submission, folder, ...places };
  expect(made).toEqual({ ok: true, value: values });
});

test('the config has the format of the adapter', async () => {
  const config = { file: 'conf/s.csv', line: '{ip},{port}', first: 'IP,Port' };
  await createFolder({ config: { ...config, 'last-newline': false } });
  expect(read('conf/s.csv')).toBe('IP,Port\n127.0.0.1,5001\n127.0.0.2,5002');
});

test('replacements change every occurrence and no other bytes', async () => {
  writeFileSync(join(submission, 'b'), Buffer.from([255, 65, 0, 65, 254]));
  const replace = [
    { in: 'peer.py', find: '5000)\nprint', with: '{port})\nprint' },
    { in: 'b', find: 'A', with: 'é' },
  ];
  expect((await createFolder({ replace })).ok).toBe(true);
  expect(read('peer.py')).toContain('("10.0.0.1", 6001)');
  expect(Buffer.from(read('b'), 'latin1')).toEqual(
    Buffer.from([255, 0xc3, 0xa9, 0, 0xc3, 0xa9, 254]),
  );
});

test.each([
  [{ in: 'peer.py', find: 'SEEDS', with: '' }, ['peer.py', '"SEEDS"']],
  [{ in: 'pear.py', find: 'SEED', with: '' }, ['pear.py']],
  [{ in: '../submission/peer.py', find: 'SEED', with: '' }, ['../submission/peer.py']],
  [{ in: 'peer.py', find: 'SEED', with: '{prot}' }, ['peer.py', '{prot}']],
])('an impossible replacement gives an error that names the place: %j', async (one, words) => {
  const made = await createFolder({ replace: [one] });
  expect(made.ok).toBe(false);
  for (const word of words) expect(made.ok ? '' : made.error.fix).toContain(word);
  expect(readFileSync(join(submission, 'peer.py'), 'utf8')).toContain('SEED');
});

test('links stay inside the copy', async () => {
  writeFileSync(join(root, 'secret'), 'x');
  symlinkSync(join(submission, 'peer.py'), join(submission, 'inside'));
  symlinkSync('../secret', join(submission, 'outside'));
  symlinkSync('/', join(submission, 'root'));
  await createFolder();
  writeFileSync(join(folder, 'inside'), 'changed');
  expect(read('peer.py')).toBe('changed');
  expect(readFileSync(join(submission, 'peer.py'), 'utf8')).toContain('SEED');
  expect(['outside', 'root'].filter((name) => existsSync(join(folder, name)))).toEqual([]);
});

test('installed libraries are linked, and the Git history is left out', async () => {
  write('node_modules/a/index.js', 'x');
  write('.git/config', 'x');
  await createFolder();
  expect(lstatSync(join(folder, 'node_modules')).isSymbolicLink()).toBe(true);
  expect(read('node_modules/a/index.js')).toBe('x');
  expect(existsSync(join(folder, '.git'))).toBe(false);
});

test('a config path that leads out of the copy through a link is rejected', async () => {
  write('node_modules/config.txt', 'x');
  const made = await createFolder({ config: { file: 'node_modules/config.txt' } });
  expect(made).toMatchObject({
    ok: false,
    error: { fix: expect.stringContaining('lies outside the folder') },
  });
  expect(readFileSync(join(submission, 'node_modules/config.txt'), 'utf8')).toBe('x');
});

test('a link to its own folder also works in the copy', async () => {
  symlinkSync('.', join(submission, 'loop'));
  expect(await createFolder()).toMatchObject({ ok: true });
  expect(realpathSync(join(folder, 'loop'))).toBe(realpathSync(folder));
});

test('a submission that is too large is not copied', async () => {
  write('large', '');
  truncateSync(join(submission, 'large'), copiedBytesMax + 1);
  expect(await createFolder()).toMatchObject({
    ok: false,
    error: { fix: expect.stringContaining('it has more than 256 MiB') },
  });
});

test('logs that came with the submission are cleared', async () => {
  write('peerlog_6001.txt', 'an old line\n');
  write('seed.log', 'an old line\n');
  await createFolder({
    peer: { run: 'peer', log: 'peerlog_{port}.txt' },
    seed: { run: 'seed', log: ['stdout', '*.log'] },
  });
  expect([read('peerlog_6001.txt'), read('seed.log')]).toEqual(['', '']);
});

test('logs of other ports are cleared too, and other files with a similar name are not', async () => {
  write('16324.txt', 'an old line\n');
  write('words.txt', 'a word\n');
  await createFolder({ peer: { run: 'peer', log: '{port}.txt' } });
  expect([read('16324.txt'), read('words.txt')]).toEqual(['', 'a word\n']);
});

test('a program that needs no copy gets an empty folder', async () => {
  await createFolder({ copy: false });
  expect(existsSync(join(folder, 'peer.py'))).toBe(false);
  expect(read('config.txt')).toContain('127.0.0.1:5001');
  const replace = [{ in: 'peer.py', find: 'SEED', with: '' }];
  expect(await createFolder({ copy: false, replace })).toMatchObject({
    error: { fix: expect.stringContaining('only a copy can be changed') },
  });
});

test('a missing submission gives an error that names it', async () => {
  rmSync(submission, { recursive: true });
  const made = await createFolder();
  expect(made.ok ? '' : made.error.fix).toContain(submission);
});

test.each(['latin1', 'utf16le'] as const)('a template keeps its encoding, %s', async (encoding) => {
  const mark = encoding === 'latin1' ? '' : '\ufeff';
  const bytesWith = (rows: string) => Buffer.from(`${mark}# Übung\r\n${rows}`, encoding);
  writeFileSync(join(submission, 'config.txt'), bytesWith('10.0.0.1,4000,a\r\n'));
  await createFolder({ config: { templates: ['config.txt'] } });
  expect(readFileSync(join(folder, 'config.txt'))).toEqual(
    bytesWith('127.0.0.1,5001,a\r\n127.0.0.2,5002,a\r\n'),
  );
});

test('a template without an address is an error that names it', async () => {
  write('config.txt', 'nothing');
  expect(await createFolder({ config: { templates: ['config.txt'] } })).toMatchObject({
    error: { fix: expect.stringContaining("config.txt lists no seed's address") },
  });
});

test('a peer that stands in for the lab or a guest has a number that no other peer has', () => {
  const numbers = ['peer 1', 'lab', 'guest 1'].map((name) => rosterValues(name, []).number);
  expect(numbers).toEqual(['1', '90', '91']);
});
