/** The real code for data files, on a file system whose calls can fail. */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../test/kit/folders.js';
import { openLines } from './line-file.js';

followFakeTimers();

const disk = vi.hoisted(() => ({
  errorOf: undefined as ((call: string, values: unknown[]) => string | false) | undefined,
}));
vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<Record<string, (...values: unknown[]) => unknown>>();
  const calls = 'open write writeFile fsync fdatasync ftruncate rename mkdir utimes'.split(' ');
  const failing = calls.map((call) => [
    `${call}Sync`,
    (...values: unknown[]) => {
      const code = disk.errorOf?.(call, values);
      if (code) throw Object.assign(new Error(code), { code });
      // A full disk takes a part of a write before it reports an error.
      if (call === 'write' && Buffer.isBuffer(values[1]))
        values.push(Math.min(7, values[1].length - Number(values[2])));
      return real[`${call}Sync`]?.(...values);
    },
  ]);
  return { ...real, ...Object.fromEntries(failing) };
});
afterEach(() => {
  disk.errorOf = undefined;
  vi.useRealTimers();
});

async function fileWithLine() {
  const path = join(scratchFolder(), 'long'.repeat(40), 'data');
  const { save, file } = await openLines(path);
  save('old');
  file.close();
  return path;
}

const disks: Record<string, typeof disk.errorOf> = {
  'is healthy': undefined,
  'has no room for a second file': (call) => call === 'writeFile' && 'ENOSPC',
  'has no room for a lock': (call) => call === 'mkdir' && 'ENOSPC',
  'renames nothing': (call) => call === 'rename' && 'EBUSY',
  'has a fixed owner': (call) => call === 'utimes' && 'EPERM',
  'syncs no folder': (call, [file]) =>
    call === 'fsync' && fs.fstatSync(Number(file)).isDirectory() && 'EINVAL',
};

describe.each(Object.entries(disks))('on a disk that %s', (_, errorOf) => {
  test('exactly one of three nodes that start together saves', async () => {
    const path = await fileWithLine();
    disk.errorOf = errorOf;
    const starts = await Promise.allSettled([1, 2, 3].map(() => openLines(path)));
    const nodes = starts.flatMap((start) => ('value' in start ? start.value : []));
    const writers = nodes.filter(({ save, file }) => save('new') || file.replace('wrong\n'));
    expect(writers).toHaveLength(1);
    for (const { file } of nodes) file.close();
    expect((await openLines(path)).data).toEqual(['old', 'new']);
  });

  test.each([1, 3, 1_000])('no confirmed line is lost if any %i calls fail', async (length) => {
    for (let first = 0, calls = 1; first < calls; first += 1) {
      disk.errorOf = undefined;
      const path = await fileWithLine();
      calls = 0;
      disk.errorOf = (...call) =>
        calls++ >= first && calls <= first + length ? 'ENOSPC' : (errorOf?.(...call) ?? false);
      const { data, file, save, warnings } = await openLines(path);
      expect(data).toEqual(['old']);
      const confirmed = [...data, ...['the first line', 'the second line'].filter(save)];
      file.replace(`${confirmed.join('\n')}\n`);
      confirmed.push(...['the third line'].filter(save));
      expect(confirmed.length === 4 || warnings.length > 0).toBe(true);
      file.close();
      disk.errorOf = undefined;
      expect((await openLines(path)).data).toEqual(expect.arrayContaining(confirmed));
      expect(fs.readdirSync(dirname(path))).toEqual(['data', 'data.new']);
    }
  });
});

test.each(['runs', 'has closed'])('a frozen node leaves the file to one that %s', async (state) => {
  const path = await fileWithLine();
  disk.errorOf = disks['has a fixed owner'];
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const frozen = await openLines(path);
  const next = await openLines(path);
  next.save('new');
  if (state === 'has closed') next.file.close();
  expect([frozen.save('late'), frozen.file.replace('late\n')]).toEqual([false, false]);
  expect(frozen.warnings).toHaveLength(1);
  next.file.close();
  expect((await openLines(path)).data).toEqual(['old', 'new']);
});

test('a damaged file stays as it is while there is no room for a new one', async () => {
  const path = await fileWithLine();
  const damaged = fs.readFileSync(path, 'utf8').replace(/old.*/s, 'ol');
  fs.writeFileSync(path, damaged);
  disk.errorOf = disks['has no room for a second file'];
  expect((await openLines(path)).save('new')).toBe(false);
  expect(fs.readFileSync(path, 'utf8')).toBe(damaged);
});

test('a file that cannot be compacted never grows too large to be read', async () => {
  const path = await fileWithLine();
  const { save, file } = await openLines(path);
  expect(save('x'.repeat(1_000))).toBe(false);
  file.close();
  expect((await openLines(path)).data).toEqual(['old']);
});

test('a hole that a power failure has left after the last sync does not stop the start', async () => {
  const path = await fileWithLine();
  const { file } = await openLines(path);
  for (const line of ['hole\n', 'later\n']) file.append(line);
  file.close();
  fs.writeFileSync(path, fs.readFileSync(path, 'utf8').replace('hole', '\0\0\0\0'));
  expect((await openLines(path)).data).toEqual(['old']);
});
