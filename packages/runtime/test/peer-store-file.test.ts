import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fingerprintOf } from '@hearsay/common/fingerprint';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../test/kit/folders.js';
import { Program } from '../../../test/kit/programs.js';
import { openPeerStoreFile } from '../src/files/peer-store-file.js';

followFakeTimers();

const fingerprint = fingerprintOf(Buffer.from('one'));
const one = { id: '127.0.0.1:8081', fingerprint };
const two = { id: '127.0.0.1:8082', fingerprint };

let path: string;
let warnings: string[];
beforeEach(() => {
  path = join(scratchFolder(), 'made', 'known-peers.txt');
  warnings = [];
});

/** Opens the file as a new run of the peer would. */
function open(limits: Partial<Limits> = {}): PeerStore {
  const opened = openPeerStoreFile(path, (line) => warnings.push(line), { ...LIMITS, ...limits });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

/** The reason why the file is refused. It must not change. */
function refusal(limits: Partial<Limits> = {}): string {
  const before = statSync(path);
  const opened = openPeerStoreFile(path, () => {}, { ...LIMITS, ...limits });
  expect(statSync(path)).toMatchObject({ ino: before.ino, size: before.size });
  return opened.ok ? 'none' : opened.error.replace(path, 'FILE');
}

function messageOfNow(number: number) {
  return { hash: String(number).padStart(64, '0'), stampMs: Date.now() };
}

test('a file that PowerShell has saved as UTF-16 is read, and written as UTF-8 again', () => {
  open().savePeer(one);
  writeFileSync(path, `\uFEFF${readFileSync(path, 'utf8')}`, 'utf16le');
  expect(open().peers).toEqual([one]);
  expect(readFileSync(path, 'utf8')).toContain(`peer ${one.id}`);
});

test('the next run knows what was saved, however the run has ended', () => {
  const first = open();
  expect([first.peers, first.messages]).toEqual([[], []]);
  const message = messageOfNow(1);
  first.savePeer(one);
  first.savePeer(two);
  first.saveMessage(message);
  first.removePeer(one.id);
  // Not closed, as if the process had been killed.
  const second = open();
  expect([second.peers, second.messages]).toEqual([[two], [message]]);
  expect(open().peers).toEqual([two]);
});

test('the file is private, and a link to it stays a link', () => {
  const target = join(scratchFolder(), 'kept.txt');
  writeFileSync(target, '');
  rmSync(target);
  mkdirSync(join(path, '..'));
  open().savePeer(one);
  renameSync(path, target);
  chmodSync(target, 0o644);
  symlinkSync(target, path);
  expect(open().peers).toEqual([one]);
  expect(statSync(target).mode & 0o777).toBe(0o600);
  expect(readFileSync(target, 'utf8')).toContain(one.id);
});

test('a line cut by a crash does not damage later ones', () => {
  open().savePeer(one);
  appendFileSync(path, 'peer 127.0.0.1:80');
  open().savePeer(two);
  expect(open().peers).toEqual([one, two]);
});

test('a crash while rewriting the file leaves the old one intact', () => {
  open().savePeer(one);
  writeFileSync(`${path}.new`, 'half of it');
  expect(open().peers).toEqual([one]);
  expect(readdirSync(join(path, '..'))).toEqual(['known-peers.txt']);
});

describe('a file that is refused and not changed', () => {
  test.each([
    ['a config', '127.0.0.1:5001\n', 'FILE:1: "127.0.0.1:5001" is not valid: '],
    ['a picture', 'GIF89a\x01\x02', 'FILE:1: "GIF89a\\u0001\\u0002" is not valid: '],
  ])('%s', (_, text, error) => {
    mkdirSync(join(path, '..'));
    writeFileSync(path, text);
    expect(refusal()).toBe(`${error}this is not a known-peers file; name another`);
  });

  test('one with an invalid line, which is reported with a fix', () => {
    open().savePeer(one);
    appendFileSync(path, 'peer unknown\npeer 127.0.0.1:1\n');
    expect(refusal()).toBe(
      'FILE:6: "peer unknown" is not valid: write "peer IP:port FINGERPRINT", or delete this line',
    );
  });

  test('a folder', () => {
    mkdirSync(path, { recursive: true });
    expect(refusal()).toBe('FILE: this is not a file: name another with --known-peers');
  });

  test('one larger than knownPeersFileBytesMax', () => {
    open();
    const { size } = statSync(path);
    expect(refusal({ knownPeersFileBytesMax: size - 1 })).toBe(
      `FILE: larger than ${size - 1} bytes: name another with --known-peers`,
    );
    expect(open({ knownPeersFileBytesMax: size }).peers).toEqual([]);
  });

  test('one that another process is writing, but not if its process ID was reused', async () => {
    open().savePeer(one);
    const script = 'require("fs").openSync(process.argv[1], "a"); console.log("open")';
    const start = async (opens: string) => {
      const args = ['-e', `${script}; setInterval(() => {}, 1000)`, opens];
      const program = new Program([process.execPath, ...args]);
      await program.printed();
      const other = program.child;
      const text = readFileSync(path, 'utf8');
      writeFileSync(path, text.replace(/# Process \d+/, `# Process ${other.pid}`));
      return other;
    };
    const writer = await start(path);
    expect(refusal()).toBe(
      `FILE: process ${writer.pid} is writing this file: stop it, or name another with --known-peers`,
    );
    writer.kill('SIGKILL');
    await once(writer, 'exit');
    expect(open().peers).toEqual([one]);
    if (process.platform !== 'linux') return;
    await start(join(scratchFolder(), 'another'));
    expect(open().peers).toEqual([one]);
  });
});

describe('a growing file', () => {
  afterEach(() => void vi.useRealTimers());

  test('is rewritten after a third of knownPeersFileBytesMax was appended, and keeps that third', () => {
    const knownPeersFileBytesMax = 30_000;
    const store = open({ knownPeersFileBytesMax });
    store.savePeer(one);
    store.savePeer(two);
    store.removePeer(one.id);
    const sizes = Array.from({ length: 1_000 }, (_, n) => {
      store.saveMessage(messageOfNow(n));
      return statSync(path).size;
    });
    expect(Math.max(...sizes)).toBeLessThan(knownPeersFileBytesMax);
    const next = open({ knownPeersFileBytesMax });
    const numbers = next.messages.map(({ hash }) => Number(hash));
    expect(numbers.length).toBeGreaterThan(knownPeersFileBytesMax / 3 / 100);
    expect(numbers).toEqual(numbers.map((_, index) => 1_000 - numbers.length + index));
    expect([next.peers, warnings]).toEqual([[two], []]);
  });

  test('loses messages as soon as they are too old to be accepted', () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const oldMs = LIMITS.messageWindowMs + 2 * LIMITS.clockSkewMs;
    const store = open();
    store.saveMessage(messageOfNow(1));
    vi.advanceTimersByTime(oldMs);
    store.saveMessage(messageOfNow(2));
    const hashOf = (number: number) => messageOfNow(number).hash;
    expect(readFileSync(path, 'utf8')).toContain(hashOf(1));
    vi.advanceTimersByTime(1);
    store.saveMessage(messageOfNow(3));
    vi.advanceTimersByTime(oldMs + 1);
    store.saveMessage(messageOfNow(4));
    const text = readFileSync(path, 'utf8');
    expect([1, 2, 3, 4].filter((number) => text.includes(hashOf(number)))).toEqual([4]);
  });

  test('that was replaced meanwhile is not touched, which is reported once; the peer continues', () => {
    const store = open({ knownPeersFileBytesMax: 3_000 });
    writeFileSync(`${path}.mine`, 'mine');
    renameSync(`${path}.mine`, path);
    for (let n = 0; n < 100; n += 1) store.saveMessage(messageOfNow(n));
    expect(readFileSync(path, 'utf8')).toBe('mine');
    expect(warnings).toEqual([
      `${path}: the file was removed or replaced: ` +
        'new peers and messages will be forgotten when this peer ends',
    ]);
  });
});

test('a folder that cannot be created is reported with the reason', () => {
  const file = join(scratchFolder(), 'file');
  writeFileSync(file, '');
  const opened = openPeerStoreFile(join(file, 'known-peers.txt'), () => {});
  expect(opened).toMatchObject({ ok: false });
  expect(opened.ok || opened.error).toMatch(/known-peers\.txt: E\w+: .*: change that, or name /);
});
