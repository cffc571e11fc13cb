/** The launcher's cache of compiled code, in an installation whose peer only prints a word. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { runWell } from '../kit/programs.js';

let home: string;
let dist: string;
const caches = () =>
  fs
    .readdirSync(dist)
    .filter((name) => name !== 'nodes.cjs')
    .map((name) => join(dist, name));

beforeEach(() => {
  home = scratchFolder();
  fs.chmodSync(home, 0o755);
  for (const folder of ['packages/runtime/bin', 'packages/peer/bin']) {
    fs.cpSync(join(root, folder), join(home, folder), { recursive: true });
  }
  dist = join(home, 'dist');
  fs.mkdirSync(dist);
  install('old');
});

afterEach(() => {
  fs.chmodSync(dist, 0o755);
});

function install(word: string): void {
  fs.writeFileSync(join(dist, 'nodes.cjs'), `exports.peer = () => console.log('${word}');`);
}

/** Returns the peer's word, and what has happened to the cache. */
async function start(flags: string[] = []): Promise<string> {
  const words = [...flags, 'packages/peer/bin/peer.js'];
  const options = { cwd: home, env: { NODE_DEBUG: 'hearsay', TMPDIR: home } };
  const { stdout, stderr } = await runWell([process.execPath, ...words], options);
  return `${stdout.trim()}, ${/cache: (used|stored)/.exec(stderr)?.[1] ?? 'none'}`;
}

test('peers that start together leave one cache, which the next peer uses', async () => {
  expect(await Promise.all([start(), start(), start(), start()])).toContain('old, stored');
  expect(caches()).toHaveLength(1);
  expect(await start()).toBe('old, used');
});

test('a peer that runs on also stores the functions that it has called meanwhile', async () => {
  const later = `function later() { ${'Math.random();'.repeat(500)} }`;
  fs.writeFileSync(join(dist, 'nodes.cjs'), `${later} exports.peer = () => setImmediate(later);`);
  // This makes the launcher's timer fire before the peer ends.
  const hurry = 'setTimeout = (work, _, value) => ({ unref: () => setImmediate(work, value) });';
  fs.writeFileSync(join(home, 'hurry.cjs'), hurry);
  await start();
  const [file = ''] = caches();
  const firstBytes = fs.statSync(file).size;
  fs.rmSync(file);
  await start(['--require', './hurry.cjs']);
  expect(fs.statSync(file).size).toBeGreaterThan(2 * firstBytes);
});

test('a new bundle of the same length does not run the code of the old one', async () => {
  await start();
  install('new');
  expect([await start(), await start()]).toEqual(['new, stored', 'new, used']);
});

test.each([
  ['empty', () => Buffer.of()],
  ['cut off', (bytes: Buffer) => bytes.subarray(0, -50)],
  ['overwritten in part', (bytes: Buffer) => bytes.fill(7, 100, 200)],
])('a cache that is %s is replaced', async (_, damage) => {
  await start();
  for (const file of caches()) fs.writeFileSync(file, damage(fs.readFileSync(file)));
  expect([await start(), await start()]).toEqual(['old, stored', 'old, used']);
});

test('a cache that was made with other flags of V8 is replaced', async () => {
  await start(['--no-lazy']);
  expect(await start()).toBe('old, stored');
});

test('a peer runs on and leaves no draft if the cache cannot be stored', async () => {
  await start();
  const [file = ''] = caches();
  fs.rmSync(file);
  fs.mkdirSync(file);
  expect([await start(), caches()]).toEqual(['old, none', [file]]);
});

test("a user who cannot write the installation runs without a cache, or with the owner's", async () => {
  fs.writeFileSync(join(home, 'guest.cjs'), 'if (process.getuid() === 0) process.setuid(65534);');
  const startAsGuest = () => {
    fs.chmodSync(dist, 0o555);
    return start(['--require', './guest.cjs']).finally(() => fs.chmodSync(dist, 0o755));
  };
  expect([await startAsGuest(), await start(), await startAsGuest()]).toEqual([
    'old, none',
    'old, stored',
    'old, used',
  ]);
});

describe('in an installation that it cannot write, a peer keeps compiled code', () => {
  const user = process.geteuid?.() === 0 ? 65534 : process.geteuid?.();
  const ownFolder = () => join(fs.realpathSync(home), `hearsay-code-${user}`);

  /** Returns the folders that the launcher gives to Node for its own cache. */
  async function cacheFolders(temporaryMode: number): Promise<string[]> {
    const guest = `if (process.getuid() === 0) process.setuid(${user});
      require('node:module').enableCompileCache = (folder) => console.log(folder);`;
    fs.writeFileSync(join(home, 'guest.cjs'), guest);
    fs.chmodSync(dist, 0o555);
    fs.chmodSync(home, temporaryMode);
    return (await start(['--require', './guest.cjs'])).split('\n').slice(0, -1);
  }

  test('in a folder of its own, which the next peer uses too', async () => {
    expect(await cacheFolders(0o1777)).toEqual([ownFolder()]);
    expect(fs.statSync(ownFolder()).mode & 0o777).toBe(0o700);
    expect(await cacheFolders(0o1777)).toEqual([ownFolder()]);
  });

  test('nowhere if others could replace that folder', async () => {
    expect(await cacheFolders(0o777)).toEqual([]);
  });

  test('nowhere if others can write to that folder', async () => {
    await cacheFolders(0o1777);
    fs.chmodSync(ownFolder(), 0o777);
    expect(await cacheFolders(0o1777)).toEqual([]);
  });

  test('nowhere if a link has taken the place of that folder', async () => {
    await cacheFolders(0o1777);
    fs.renameSync(ownFolder(), join(home, 'other'));
    fs.symlinkSync('other', ownFolder());
    expect(await cacheFolders(0o1777)).toEqual([]);
  });

  if (process.geteuid?.() === 0)
    test('nowhere if that folder belongs to another user', async () => {
      fs.mkdirSync(ownFolder(), { mode: 0o700 });
      expect(await cacheFolders(0o1777)).toEqual([]);
    });
});
