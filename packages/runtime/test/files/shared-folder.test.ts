import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  linkSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { FileStore } from '@hearsay/common/node/file-store';
import * as fc from 'fast-check';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { until } from '../../../../test/kit/until.js';
import { FileDigest } from '../../src/files/file-digest.js';
import { openSharedFolder } from '../../src/files/shared-folder.js';

const isUnix = process.platform !== 'win32';

let dir: string;
let store: FileStore;
let warnings: string[];
beforeEach(() => {
  dir = join(scratchFolder(), 'shared');
  mkdirSync(join(dir, 'sub', 'deep'), { recursive: true });
  writeFileSync(join(dir, 'a.txt'), 'hello');
  writeFileSync(join(dir, 'sub', 'deep', 'b.txt'), 'below');
  writeFileSync(join(dir, '.hidden'), 'secret');
  writeFileSync(join(dir, '..', 'outside.txt'), 'secret');
  warnings = [];
  const opened = openSharedFolder(dir, (line) => warnings.push(line));
  if (!opened.ok) throw new Error(opened.error);
  store = opened.value;
});

function sha256(contents: string | Buffer): string {
  return createHash('sha256').update(contents).digest('hex');
}

function textOf(name: string): string | undefined {
  const bytes = store.read(name, 0, 65_536);
  return bytes && Buffer.from(bytes).toString();
}

/** Waits until the digest has been computed. */
async function digestOf(name: string): Promise<string | undefined> {
  await until(() => store.find(name)?.sha256 !== undefined);
  return store.find(name)?.sha256;
}

describe('shared files', () => {
  test('are found in the folder and its subfolders, with size and SHA-256', async () => {
    expect(store.find('a.txt')).toEqual({ size: 5, sha256: undefined });
    expect(await digestOf('a.txt')).toBe(sha256('hello'));
    expect(await digestOf('sub/deep/b.txt')).toBe(sha256('below'));
    expect(textOf('sub/deep/b.txt')).toBe('below');
  });

  test('are hashed without waiting for large ones', async () => {
    const large = join(dir, 'large.iso');
    writeFileSync(large, '');
    truncateSync(large, 2 ** 31);
    expect(store.find('large.iso')).toEqual({ size: 2 ** 31, sha256: undefined });
    expect(await digestOf('a.txt')).toBe(sha256('hello'));
    expect(store.find('large.iso')?.sha256).toBeUndefined();
  });

  test('are read in blocks from any offset', () => {
    const read = (offset: number, length: number) =>
      Buffer.from(store.read('a.txt', offset, length) ?? 'none').toString();
    expect([read(0, 2), read(2, 2), read(4, 2), read(5, 2), read(9, 2)]).toEqual([
      ...['he', 'll', 'o', '', ''],
    ]);
    expect(read(0, 2 ** 40)).toBe('none');
  });

  test.each([
    ...['.hidden', 'sub', 'sub/', 'absent', 'a.txt/x', '../outside.txt', 'sub/../../outside.txt'],
    ...['sub/../a.txt', './a.txt', '', '/', 'a.txt\0', 'x'.repeat(5_000), '/etc/passwd'],
  ])('do not include %j', (name) => {
    expect([store.find(name), store.read(name, 0, 10)]).toEqual([undefined, undefined]);
    expect(warnings).toEqual([]);
  });

  test.runIf(isUnix)('include the targets of links, if these are shared themselves', () => {
    symlinkSync('sub/deep/b.txt', join(dir, 'inside'));
    symlinkSync('sub', join(dir, 'folder'));
    symlinkSync('../outside.txt', join(dir, 'outside'));
    symlinkSync('..', join(dir, 'up'));
    symlinkSync('.hidden', join(dir, 'shown'));
    symlinkSync('nowhere', join(dir, 'dangling'));
    symlinkSync('loop', join(dir, 'loop'));
    symlinkSync('/dev/zero', join(dir, 'device'));
    expect([textOf('inside'), textOf('folder/deep/b.txt')]).toEqual(['below', 'below']);
    const others = ['outside', 'up/outside.txt', 'up/shared/a.txt', 'shown', 'dangling', 'loop'];
    expect(others.filter((name) => textOf(name) === 'secret')).toEqual([]);
    expect([store.find('outside'), store.find('shown'), store.find('device')]).toEqual([
      ...[undefined, undefined, undefined],
    ]);
  });

  test.runIf(isUnix)('do not include FIFOs, which would block the node', () => {
    execFileSync('mkfifo', [join(dir, 'fifo')]);
    expect([store.find('fifo'), store.read('fifo', 0, 1)]).toEqual([undefined, undefined]);
  });

  test('never include hidden files or files outside the folder, whatever the name', async () => {
    if (isUnix) symlinkSync('..', join(dir, 'up'));
    const words = ['..', '.', '/', '\\', 'up', 'sub', 'outside.txt', '.hidden', 'a.txt', 'shared'];
    const piece = fc.oneof(
      { weight: 9, arbitrary: fc.constantFrom(...words) },
      fc.string({ unit: 'binary', maxLength: 3 }),
    );
    await fc.assert(
      fc.property(fc.array(piece), fc.constantFrom('', '/'), (pieces, between) => {
        expect([undefined, 'hello', 'below']).toContain(textOf(pieces.join(between)));
      }),
      { numRuns: 2_000 },
    );
  });
});

describe('a file that changes', () => {
  test('is noticed at once when it is written, and gets a new SHA-256', async () => {
    expect(await digestOf('a.txt')).toBe(sha256('hello'));
    appendFileSync(join(dir, 'a.txt'), ' you');
    expect(store.find('a.txt')).toEqual({ size: 9, sha256: undefined });
    expect(textOf('a.txt')).toBe('hello you');
    expect(await digestOf('a.txt')).toBe(sha256('hello you'));
  });

  test('in place with its old time restored is noticed', async () => {
    const path = join(dir, 'a.txt');
    utimesSync(path, 1, 1);
    expect(await digestOf('a.txt')).toBe(sha256('hello'));
    writeFileSync(path, 'HELLO');
    utimesSync(path, 1, 1);
    expect(await digestOf('a.txt')).toBe(sha256('HELLO'));
  });

  test('by being replaced or deleted is noticed soon', async () => {
    expect(textOf('a.txt')).toBe('hello');
    writeFileSync(join(dir, 'new'), 'other');
    renameSync(join(dir, 'new'), join(dir, 'a.txt'));
    await until(() => textOf('a.txt') === 'other');
    rmSync(join(dir, 'a.txt'));
    await until(() => store.find('a.txt') === undefined);
  });

  test('during hashing does not keep the old SHA-256', async () => {
    const path = join(dir, 'a.txt');
    meanwhile((found) => {
      writeFileSync(path, 'HELLO');
      return found;
    });
    expect(await digestOf('a.txt')).toBe(sha256('HELLO'));
  });

  // A second change within one clock tick cannot be detected.
  test('is hashed only after the clock has advanced since it was found', async () => {
    const seenAtMs = performance.now();
    let readAtMs = 0;
    meanwhile((found) => {
      readAtMs = performance.now();
      return found;
    });
    await digestOf('a.txt');
    expect(readAtMs - seenAtMs).toBeGreaterThan(15);
  });

  /** Changes the result of the next digest computation. */
  function meanwhile(happens: (found: string | undefined) => string | undefined): void {
    const compute = FileDigest.prototype.digest;
    const computing = vi.spyOn(FileDigest.prototype, 'digest');
    onTestFinished(() => computing.mockRestore());
    computing.mockImplementationOnce(async function (this: FileDigest) {
      return happens(await compute.call(this));
    });
  }
});

test('a large file is hashed without blocking the node', async () => {
  truncateSync(join(dir, 'a.txt'), 100_000_000);
  let turns = 0;
  const turning = setInterval(() => {
    turns += 1;
  }, 1);
  await digestOf('a.txt');
  clearInterval(turning);
  expect(turns).toBeGreaterThan(20);
});

test.runIf(process.platform === 'linux')(
  'few files stay open, for a short time, however many are read',
  async () => {
    const opened = () =>
      readdirSync('/proc/self/fd').filter((file) => {
        const stats = statSync(`/proc/self/fd/${file}`, { throwIfNoEntry: false });
        return stats?.size === 777;
      }).length;
    for (let file = 0; file < 100; file += 1) {
      writeFileSync(join(dir, `${file}`), Buffer.alloc(777));
      expect(store.read(`${file}`, 0, 1)).toHaveLength(1);
    }
    expect(opened()).toBeGreaterThan(4);
    expect(opened()).toBeLessThanOrEqual(16);
    await until(() => opened() === 0);
  },
);

describe('the list', () => {
  test('contains all shared files by name, and nothing else', () => {
    if (isUnix) {
      symlinkSync('..', join(dir, 'up'));
      symlinkSync('../outside.txt', join(dir, 'outside'));
      writeFileSync(join(dir, 'odd\nname'), '');
      linkSync(join(dir, 'a.txt'), join(dir, 'A.TXT'));
    }
    mkdirSync(join(dir, '.git'));
    writeFileSync(join(dir, '.git', 'config'), '');
    const { files, isComplete } = store.list();
    expect(isComplete).toBe(true);
    expect(files).toEqual([
      ...(isUnix ? [{ name: 'A.TXT', size: 5 }] : []),
      { name: 'a.txt', size: 5 },
      { name: 'sub/deep/b.txt', size: 5 },
    ]);
    expect(files.every(({ name, size }) => store.find(name)?.size === size)).toBe(true);
  });

  test('is limited, and shows whether it is complete', () => {
    for (let file = 0; file < 1_100; file += 1) writeFileSync(join(dir, `${file}`), '');
    expect(store.list()).toMatchObject({ files: { length: 1_000 }, isComplete: false });
    for (let file = 0; file < 1_100; file += 1) rmSync(join(dir, `${file}`));
    for (let folder = 0; folder < 5_100; folder += 1) mkdirSync(join(dir, `${folder}`));
    expect(store.list().isComplete).toBe(false);
  });
});

describe('a folder that cannot be shared', () => {
  function refusal(path: string): string {
    const opened = openSharedFolder(path, () => {});
    return opened.ok ? 'none' : opened.error;
  }

  test('is refused with a reason and a fix', () => {
    expect(refusal(join(dir, 'absent'))).toBe(
      `${join(dir, 'absent')}: there is no such folder: make it, or name another with --share`,
    );
    expect(refusal(join(dir, 'a.txt'))).toBe(
      `${join(dir, 'a.txt')}: this is not a folder: name another with --share`,
    );
  });

  test.runIf(isUnix)('is refused if it is not readable, and so is a file', () => {
    const module = new URL('../../dist/files/shared-folder.js', import.meta.url);
    // Root can read everything, so a child process tries it as another user.
    const program = `import { openSharedFolder } from '${module}';
      if (process.getuid() === 0) process.setuid(65534);
      console.log(openSharedFolder('sub', console.log).error);
      const store = openSharedFolder('.', console.log).value;
      console.log(store.read('a.txt', 0, 5), store.read('a.txt', 0, 5));`;
    for (const name of ['..', '.']) chmodSync(join(dir, name), 0o755);
    for (const name of ['sub', 'a.txt']) chmodSync(join(dir, name), 0);
    onTestFinished(() => chmodSync(join(dir, 'sub'), 0o755));
    const words = ['--input-type=module', '-e', program];
    const printed = execFileSync(process.execPath, words, { cwd: dir, env: {}, encoding: 'utf8' });
    expect(printed.trim().split('\n')).toEqual([
      expect.stringContaining('it cannot be read (EACCES): name another'),
      expect.stringContaining('a.txt, and it cannot be read (EACCES)'),
      'undefined undefined',
    ]);
  });
});
