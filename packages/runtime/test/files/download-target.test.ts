import { createHash } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { DownloadTarget, FileCheck, PartialFile } from '@hearsay/common/node/file-store';
import * as fc from 'fast-check';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { until } from '../../../../test/kit/until.js';
import { fileTarget, folderTarget } from '../../src/files/download-target.js';

vi.mock('node:fs', async (load) => {
  const fs = await load<typeof import('node:fs')>();
  return { ...fs, writeSync: vi.fn(fs.writeSync), linkSync: vi.fn(fs.linkSync) };
});

const isUnix = process.platform !== 'win32';

let dir: string;
let downloadTarget: DownloadTarget;
beforeEach(() => {
  dir = join(scratchFolder(), 'into');
  mkdirSync(dir);
  downloadTarget = folderTarget(dir);
});

const contents = Buffer.from('all that there is to say');

function remoteFile(name = 'a.txt', bytes: Buffer = contents) {
  return { name, size: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
}

function open(file = remoteFile(), into = downloadTarget): PartialFile {
  const opened = into.open(file);
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

function refusal(file = remoteFile(), into = downloadTarget): string {
  const opened = into.open(file);
  return opened.ok ? 'none' : opened.error.replace(dir, 'DIR');
}

async function finalState(partial: PartialFile): Promise<FileCheck> {
  await until(() => partial.check() !== 'checking');
  return partial.check();
}

const partName = `.a.txt.${remoteFile().sha256.slice(0, 8)}.part`;

describe('a downloaded file', () => {
  test('gets its name when it is complete, and nothing else remains', async () => {
    const partial = open();
    expect(partial.resumeOffset).toBe(0);
    expect(partial.append(contents.subarray(0, 5))).toBeUndefined();
    expect(readdirSync(dir)).toEqual([partName]);
    expect(partial.check()).toBe('checking');
    expect(partial.append(contents.subarray(5))).toBeUndefined();
    expect(await finalState(partial)).toBe('whole');
    expect(readdirSync(dir)).toEqual(['a.txt']);
    expect(readFileSync(join(dir, 'a.txt'))).toEqual(contents);
  });

  test('resumes after any interruption', async () => {
    const first = open();
    first.append(contents.subarray(0, 5));
    // Not closed, as if the process had been killed.
    const second = open();
    expect(second.resumeOffset).toBe(5);
    second.append(contents.subarray(5));
    second.close();
    const third = open();
    expect(third.resumeOffset).toBe(contents.length);
    expect(await finalState(third)).toBe('whole');
  });

  test('with a wrong hash is deleted, and can be downloaded again', async () => {
    const partial = open();
    partial.append(Buffer.alloc(contents.length));
    expect(await finalState(partial)).toBe('wrong');
    expect(readdirSync(dir)).toEqual([]);
    expect(open().resumeOffset).toBe(0);
  });

  test('is never larger than declared', () => {
    const partial = open();
    expect(partial.append(Buffer.alloc(contents.length + 1))).toContain('more bytes');
    expect(statSync(join(dir, partName)).size).toBe(0);
  });

  test('can be empty, or large enough to be hashed in chunks', async () => {
    expect(await finalState(open(remoteFile('empty', Buffer.alloc(0))))).toBe('whole');
    const large = Buffer.alloc(3_000_001, 'abcdefg');
    const partial = open(remoteFile('large', large));
    for (let offset = 0; offset < large.length; offset += 50_000) {
      partial.append(large.subarray(offset, offset + 50_000));
      if (offset % 500_000 === 0) await new Promise(setImmediate);
    }
    expect(await finalState(partial)).toBe('whole');
    expect(readFileSync(join(dir, 'large')).equals(large)).toBe(true);
  });

  test('can have the longest possible name', async () => {
    const name = 'ü'.repeat(127);
    const partial = open(remoteFile(name));
    partial.append(contents);
    expect(await finalState(partial)).toBe('whole');
    expect(existsSync(join(dir, name))).toBe(true);
    expect(refusal(remoteFile('ü'.repeat(128)))).toContain('the name is too long: name another');
  });
});

describe('an existing file', () => {
  test('completes the download if it is identical', async () => {
    writeFileSync(join(dir, 'a.txt'), contents);
    const partial = open();
    expect(partial.resumeOffset).toBe(contents.length);
    expect(await finalState(partial)).toBe('whole');
  });

  test('is never overwritten if it differs', async () => {
    const path = join(dir, 'a.txt');
    const occupied = 'DIR/a.txt: another file already exists, and is not overwritten: ';
    writeFileSync(path, 'short');
    expect(refusal()).toBe(`${occupied}name another file with -o`);
    expect(refusal(remoteFile(), folderTarget(dir, 'move that away'))).toBe(
      `${occupied}move that away`,
    );
    writeFileSync(path, Buffer.alloc(contents.length));
    const partial = open();
    expect(await finalState(partial)).toEqual({
      error: `${occupied.replace('DIR', dir)}name another file with -o`,
    });
    expect(readFileSync(path)).toEqual(Buffer.alloc(contents.length));
  });

  test('is never overwritten even if it was created during the download', async () => {
    const partial = open();
    partial.append(contents.subarray(0, 5));
    writeFileSync(join(dir, 'a.txt'), 'mine');
    partial.append(contents.subarray(5));
    expect(await finalState(partial)).toEqual({ error: expect.stringContaining('already') });
    expect(readFileSync(join(dir, 'a.txt'), 'utf8')).toBe('mine');
  });

  test.runIf(isUnix)('is not written through a symbolic or hard link', async () => {
    const outside = join(dir, '..', 'outside.txt');
    writeFileSync(outside, 'mine');
    for (const link of [symlinkSync, linkSync]) {
      link(outside, join(dir, partName));
      const partial = open(remoteFile());
      expect(partial.resumeOffset).toBe(0);
      partial.append(contents.subarray(0, 5));
      partial.append(Buffer.alloc(contents.length - 5));
      expect(await finalState(partial)).toBe('wrong');
    }
    for (const target of [outside, 'nowhere']) {
      symlinkSync(target, join(dir, 'a.txt'));
      expect(refusal()).toContain('already');
      rmSync(join(dir, 'a.txt'));
    }
    expect(readFileSync(outside, 'utf8')).toBe('mine');
  });

  test('is replaced if it is an invalid partial file', () => {
    writeFileSync(join(dir, partName), Buffer.alloc(contents.length + 1));
    expect(open().resumeOffset).toBe(0);
  });
});

describe('two downloads of the same file', () => {
  test('do not damage each other: one continues, the other stops', async () => {
    const [one, other] = [open(), open()];
    expect(one.append(contents.subarray(0, 5))).toBeUndefined();
    expect(other.append(Buffer.alloc(7))).toContain('another process is fetching it: wait for it');
    expect(one.append(contents.subarray(5))).toBeUndefined();
    expect(await finalState(one)).toBe('whole');
    expect(other.append(Buffer.alloc(7))).toContain('another process');
    expect(readFileSync(join(dir, 'a.txt'))).toEqual(contents);
  });

  test('both succeed if both are complete', async () => {
    open().append(contents);
    const partials = [open(), open()];
    expect(await Promise.all(partials.map(finalState))).toEqual(['whole', 'whole']);
    expect(readdirSync(dir)).toEqual(['a.txt']);
  });

  test('do not mix if one of them starts again', async () => {
    const one = open();
    one.append(contents.subarray(0, 5));
    appendFileSync(join(dir, partName), Buffer.alloc(contents.length));
    const other = open();
    expect(other.resumeOffset).toBe(0);
    other.append(contents.subarray(0, 5));
    expect(one.append(contents.subarray(5))).toContain('another process');
  });

  test('never publish content that the other has not verified', async () => {
    const partial = open();
    partial.append(contents);
    rmSync(join(dir, partName));
    writeFileSync(join(dir, partName), 'unchecked');
    expect(await finalState(partial)).toEqual({ error: expect.any(String) });
    expect(readdirSync(dir)).toEqual([partName]);
  });

  test('stop if the partial file was removed', () => {
    const partial = open();
    rmSync(join(dir, partName));
    expect(partial.append(contents)).toContain('another process');
  });
});

describe('a destination', () => {
  test('is always inside the folder, whatever the name', async () => {
    const partial = open(remoteFile('up/and/away.txt'));
    partial.append(contents);
    expect(await finalState(partial)).toBe('whole');
    expect(readdirSync(dir)).toEqual(['away.txt']);
    const piece = fc.oneof(
      fc.constantFrom('..', '.', '/', '\\', '.ssh', 'a'),
      fc.string({ unit: 'binary', maxLength: 3 }),
    );
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        const opened = downloadTarget.open(remoteFile(pieces.join('')));
        if (opened.ok) opened.value.close();
        expect(readdirSync(join(dir, '..'))).toEqual(['into']);
        const shown = readdirSync(dir).filter((name) => !name.endsWith('.part'));
        expect(shown).toEqual(['away.txt']);
      }),
    );
  });

  test.each(['../a', '.profile', 'a/.b', 'a\\b', 'a\n', ''])('is refused for %j', (name) => {
    expect(refusal(remoteFile(name))).toBe(
      `${JSON.stringify(name)} is not a valid file name here: name another file with -o`,
    );
  });

  test('chosen by the user is used as it is', async () => {
    const partial = open(remoteFile('../.odd'), fileTarget(join(dir, '.mine')));
    partial.append(contents);
    expect(await finalState(partial)).toBe('whole');
    expect(readdirSync(dir)).toEqual(['.mine']);
  });

  test('that cannot be used is refused with a reason and a fix', () => {
    expect(refusal(remoteFile(), fileTarget(dir))).toBe(
      'DIR: this is a folder: name another file with -o',
    );
    expect(refusal(remoteFile(), fileTarget(join(dir, 'absent', 'a')))).toBe(
      'DIR/absent/a: there is no such folder: make it, or name another file with -o',
    );
  });
});

test('a download that does not fit on the disk is not started', () => {
  const opened = folderTarget(dir).open({ ...remoteFile(), size: 2 ** 52 });
  expect(opened).toMatchObject({ ok: false, error: expect.stringContaining('disk is full') });
  expect(readdirSync(dir)).toEqual([]);
});

test('a full disk is reported, and the partial file is kept', () => {
  const partial = open();
  partial.append(contents.subarray(0, 5));
  // The disk has three bytes left.
  vi.mocked(writeSync)
    .mockImplementationOnce((file) => {
      ftruncateSync(file, 8);
      return 3;
    })
    .mockImplementationOnce(() => {
      throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    });
  const rest = contents.subarray(5);
  expect(partial.append(rest)).toContain(
    'a.txt: the disk is full: free some space and fetch it again',
  );
  expect(statSync(join(dir, partName)).size).toBe(5);
  expect(partial.append(rest)).toBeUndefined();
});

test('downloads work on file systems without hard links', async () => {
  vi.mocked(linkSync).mockImplementationOnce(() => {
    throw Object.assign(new Error('FAT'), { code: 'EPERM' });
  });
  const partial = open();
  partial.append(contents);
  expect(await finalState(partial)).toBe('whole');
  expect(readdirSync(dir)).toEqual(['a.txt']);
});
