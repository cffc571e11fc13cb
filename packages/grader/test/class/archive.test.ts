/** Archives, including malicious ones. */
import { existsSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { create, Header } from 'tar';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { extractArchive } from '../../src/class/uploads/archive.js';
import { type ZipEntry, zipOf } from './zip.js';

const link = 0o120777;

/** A tar archive with one file and this header. */
function tarOf(
  path: string,
  bytes: number,
  type: 'File' | 'SymbolicLink' = 'File',
  mode = 0o644,
): Buffer {
  const header = Buffer.alloc(512);
  const linkpath = type === 'File' ? '' : '/etc';
  new Header({ path, size: bytes, type, mode, linkpath }).encode(header);
  const body = Buffer.alloc(Math.ceil(Math.min(bytes, 512) / 512) * 512, 'x');
  return Buffer.concat([header, body, Buffer.alloc(1_024)]);
}

async function unpacked(archive: Buffer) {
  const folder = folderWith({ 'a/archive': archive });
  const to = join(folder, 'a/b/out');
  const result = await extractArchive(join(folder, 'a/archive'), to);
  return { result, to, folder, files: existsSync(to) ? readdirSync(to, { recursive: true }) : [] };
}

const zipped = (...entries: ZipEntry[]) => unpacked(zipOf(entries));

test('a zip archive is unpacked with its folders, and its programs can be started', async () => {
  const { result, to } = await zipped(
    { path: 'empty/' },
    { path: 'code/run.sh', text: '#!/bin/sh', mode: 0o100700 },
    { path: 'code/Zoé.txt', text: 'x'.repeat(100_000) },
  );
  expect(result).toMatchObject({ ok: true });
  expect(readFileSync(join(to, 'code/Zoé.txt'), 'utf8')).toHaveLength(100_000);
  expect(statSync(join(to, 'code/run.sh')).mode & 0o777).toBe(0o755);
  expect(statSync(join(to, 'code/Zoé.txt')).mode & 0o777).toBe(0o644);
  expect(readdirSync(join(to, 'empty'))).toEqual([]);
});

test.each([true, false])('a tar archive is unpacked, compressed or not (%s)', async (gzip) => {
  const folder = folderWith({ 'code/seed.py': 'print()', 'code/.DS_Store': 'x' });
  symlinkSync('/etc', join(folder, 'code/etc'));
  await create({ cwd: folder, file: join(folder, 'a.tgz'), gzip }, ['code']);
  expect(await extractArchive(join(folder, 'a.tgz'), join(folder, 'out'))).toMatchObject({
    ok: true,
  });
  expect(readdirSync(join(folder, 'out/code'))).toEqual(['seed.py']);
});

test('the first file of a tar archive may be called like the beginning of a zip', async () => {
  expect((await unpacked(tarOf('PK-seed.py', 3))).files).toEqual(['PK-seed.py']);
});

test('a zero byte ends a name in a tar archive, as it does for the tar program', async () => {
  expect((await unpacked(tarOf('peer.py\0\r', 3))).files).toEqual(['peer.py']);
});

test("a tar archive's programs can be started, and no other mode is kept", async () => {
  const modeAfter = async (mode: number) => {
    const { to } = await unpacked(tarOf('seed', 3, 'File', mode));
    return statSync(join(to, 'seed')).mode & 0o7722;
  };
  expect([await modeAfter(0o4777), await modeAfter(0o000)]).toEqual([0o700, 0o600]);
});

test('a zip archive with a zero byte within a name is refused, and the lab goes on', async () => {
  const { result, files } = await zipped({ path: 'peer.py\0\r', text: 'x' });
  expect(result).toMatchObject({ ok: false, error: expect.stringContaining('a zero byte') });
  expect(files).toEqual([]);
});

test('names are read as they were written on Windows and macOS', async () => {
  const { files } = await zipped(
    { path: 'Übung\\seed.py', text: 'x', isUnmarked: true },
    { path: 'Übung\\alt\\', isUnmarked: true },
    { path: '__MACOSX/Übung/._seed.py', text: 'x' },
  );
  expect(files.map(String).toSorted()).toEqual(['Übung', 'Übung/alt', 'Übung/seed.py']);
});

test('a name in the code page of Windows Explorer is read', async () => {
  const path = Buffer.from('M\x81ller Wei\xe1', 'latin1');
  expect((await zipped({ path, text: 'x', isUnmarked: true })).files).toEqual(['Müller Weiß']);
});

test('links and system files are skipped', async () => {
  const { result, files } = await zipped(
    { path: 'etc', text: '/etc', mode: link },
    { path: '__MACOSX/._seed.py', text: 'x' },
    { path: 'seed.py', text: 'x' },
  );
  expect(result).toMatchObject({ ok: true });
  expect(files).toEqual(['seed.py']);
  expect((await unpacked(tarOf('etc', 0, 'SymbolicLink'))).files).toEqual([]);
});

test.each([
  [
    'a zip',
    zipOf([
      { path: 'good', text: 'x' },
      { path: '../../evil', text: 'x' },
    ]),
  ],
  ['a zip, with the slashes of Windows', zipOf([{ path: '..\\..\\evil', text: 'x' }])],
  ['a zip, with a whole path', zipOf([{ path: '/tmp/evil', text: 'x' }])],
  ['a tar', tarOf('../../evil', 10)],
  ['a compressed tar', gzipSync(tarOf('a/../../../evil', 10))],
  ['a tar, with a whole path', tarOf('/tmp/evil', 10)],
])(
  '%s that is a path outside of its folder is refused, and writes nothing there',
  async (_, archive) => {
    const { result, folder } = await unpacked(archive);
    expect(result).toMatchObject({ ok: false });
    const found = readdirSync(folder, { recursive: true }).map(String);
    expect(found.filter((path) => path.endsWith('evil'))).toEqual([]);
    expect(existsSync('/tmp/evil')).toBe(false);
  },
);

test('gigabytes of zeros after the end of an archive are ignored', async () => {
  const zeros = gzipSync(Buffer.alloc(2 ** 26), { level: 1 });
  const archive = gzipSync(tarOf('seed.py', 10));
  const { files } = await unpacked(Buffer.concat([archive, ...Array(32).fill(zeros)]));
  expect(files).toEqual(['seed.py']);
});

const gibibyte = 2 ** 30;
const names = Array.from({ length: 20_001 }, (_, index) => ({ path: `${index}/` }));

test.each([
  ['that says so', zipOf([{ path: 'bomb', claimedBytes: gibibyte }]), /more than 256 MiB/],
  [
    'that lies about it',
    zipOf([{ path: 'bomb', text: Buffer.alloc(20_000_000), claimedBytes: 10 }]),
    /Invalid uncompressed size/,
  ],
  ['of very many files', zipOf(names), /more than 20000 files/],
  ['in a tar', tarOf('bomb', gibibyte), /more than 256 MiB/],
])('a bomb %s is refused before it fills the disk', async (_, archive, why) => {
  const { result, files, to } = await unpacked(archive);
  expect(result).toMatchObject({ ok: false, error: expect.stringMatching(why) });
  for (const file of files) expect(statSync(join(to, String(file))).size).toBeLessThan(1_000_000);
});

test.each([
  ['nothing at all', Buffer.alloc(0)],
  ['a text', Buffer.from('I will hand it in tomorrow')],
  ['random bytes', Buffer.from(Array.from({ length: 5_000 }, (_, index) => (index * 7_919) % 251))],
  ['an empty zip', zipOf([])],
  ['a RAR archive', Buffer.from('Rar!\x1a\x07\x01\0')],
  ['half of a zip', zipOf([{ path: 'seed.py', text: 'x'.repeat(9_000) }]).subarray(0, 60)],
  ['half of a tar', tarOf('seed.py', 512).subarray(0, 700)],
  ['half of a compressed tar', gzipSync(tarOf('seed.py', 512)).subarray(0, 60)],
])('%s is refused because it is not an archive', async (_, bytes) => {
  const { result } = await unpacked(bytes);
  expect(result).toMatchObject({ ok: false, error: expect.stringMatching(/^it (is|cannot)/) });
});

test('installed libraries do not count towards the limits of the source', async () => {
  const links = names.map(({ path }) => ({ path: `node_modules/${path}a`, mode: link }));
  expect((await zipped(...links, { path: 'seed.py', text: 'x' })).files).toEqual(['seed.py']);
});
