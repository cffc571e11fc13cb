import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  unwatchFile,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { describe, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { Program } from '../../../../test/kit/programs.js';
import { until } from '../../../../test/kit/until.js';
import { Screen } from '../../src/cli/terminal.js';
import type { NodeLog } from '../../src/log/node-log.js';
import {
  address,
  droppedRecord,
  linesOf,
  openLog,
  startedLine,
  writeOpenedByOther,
} from './open-log.js';

followFakeTimers();

test('the first line is written at once, since it names the node that owns the file', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const log = openLog(scratchFolder());
  log.record(droppedRecord(1));
  await nextTurn();
  log.record(droppedRecord(2));
  const endMs = performance.now() + 30_000;
  while (linesOf(log.path).length === 0 && performance.now() < endMs) await nextTurn();
  vi.useRealTimers();
  expect(linesOf(log.path)).toHaveLength(1);
  await log.close();
  expect(linesOf(log.path)).toHaveLength(2);
});

describe('the log file', () => {
  test.each(['text', 'json'] as const)('as %s contains one record per line', async (format) => {
    const dir = join(scratchFolder(), 'made', 'when missing');
    const log = openLog(dir, { format });
    expect(log.path).toBe(join(dir, 'peerlog_6001.txt'));
    log.record(droppedRecord(1));
    log.record({ event: 'stopped', reason: 'SIGTERM' });
    await log.close();
    const parsed = linesOf(log.path).map((line) => parseLogLine(line));
    expect(parsed.map((entry) => entry.ok && entry.value)).toEqual([
      { wallMs: expect.any(Number), role: 'peer', address, record: droppedRecord(1) },
      {
        wallMs: expect.any(Number),
        role: 'peer',
        address,
        record: { event: 'stopped', reason: 'SIGTERM' },
      },
    ]);
  });

  test('can be read before it is closed', async () => {
    const log = openLog(scratchFolder());
    log.record(droppedRecord(1));
    await until(() => existsSync(log.path) && linesOf(log.path).length === 1);
    await log.close();
  });

  test('has all of 100,000 records that were written just before it was closed', async () => {
    const log = openLog(scratchFolder());
    for (let bytes = 1; bytes <= 100_000; bytes += 1) log.record(droppedRecord(bytes));
    await log.close();
    const lines = linesOf(log.path);
    expect(lines).toHaveLength(100_000);
    expect(lines.findIndex((line, index) => !line.includes(` bytes=${index + 1} `))).toBe(-1);
  });

  test('has the time of each record, also of those written together', async () => {
    const log = openLog(scratchFolder());
    for (const moment of [1_000, 2_000]) {
      vi.setSystemTime(moment);
      log.record(droppedRecord(1));
    }
    vi.useRealTimers();
    await log.close();
    const entries = linesOf(log.path).map((line) => parseLogLine(line));
    expect(entries.map((entry) => entry.ok && entry.value.wallMs)).toEqual([1_000, 2_000]);
  });

  test('ignores records after it was closed, and can be closed twice', async () => {
    const log = openLog(scratchFolder());
    log.record(droppedRecord(1));
    await log.close();
    log.record(droppedRecord(2));
    await log.close();
    expect(linesOf(log.path)).toHaveLength(1);
  });
});

describe('a log file that cannot be written causes one warning, and the node keeps running', () => {
  test.runIf(existsSync('/dev/full'))('when the disk is full', async () => {
    const dir = scratchFolder();
    symlinkSync('/dev/full', join(dir, 'peerlog_6001.txt'));
    const warnings: string[] = [];
    const printed = new PassThrough();
    const log = openLog(dir, {
      warn: (line) => warnings.push(line),
      screen: new Screen(printed),
    });
    for (let round = 0; round < 10; round += 1) {
      log.record(droppedRecord(round));
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
    await until(() => warnings.length > 0);
    for (let round = 10; round < 20; round += 1) log.record(droppedRecord(round));
    await log.close();
    expect(warnings).toHaveLength(1);
    expect(warnings[0]).toMatch(
      /^cannot write the log file .*peerlog_6001\.txt \(ENOSPC.*will retry/,
    );
    // The link is kept, and the screen is not affected.
    expect(`${printed.read(printed.readableLength)}`.split('\n')).toHaveLength(21);
  });

  test.runIf(existsSync('/dev/full'))('when the disk is full only at the end', async () => {
    const dir = scratchFolder();
    symlinkSync('/dev/full', join(dir, 'peerlog_6001.txt'));
    const warnings: string[] = [];
    const log = openLog(dir, { warn: (line) => warnings.push(line) });
    log.record(droppedRecord(1));
    await log.close();
    expect(warnings).toHaveLength(1);
  });

  test('when the folder cannot be created', async () => {
    const inTheWay = join(scratchFolder(), 'logs');
    writeFileSync(inTheWay, '');
    const warnings: string[] = [];
    const log = openLog(inTheWay, { warn: (line) => warnings.push(line) });
    for (let bytes = 1; bytes <= 1_000; bytes += 1) log.record(droppedRecord(bytes));
    await log.close();
    expect(warnings).toEqual([expect.stringContaining(`cannot write the log file ${log.path}`)]);
  });

  test('if a folder has its name', async () => {
    const dir = scratchFolder();
    mkdirSync(join(dir, 'peerlog_6001.txt'));
    const warnings: string[] = [];
    const log = openLog(dir, { warn: (line) => warnings.push(line) });
    log.record(droppedRecord(1));
    await until(() => warnings.length > 0);
    await log.close();
    expect(warnings).toEqual([expect.stringContaining('EISDIR')]);
  });
});

describe('a log file that is moved or removed while the node runs', () => {
  async function openAndWrite(): Promise<{ dir: string; warnings: string[]; log: NodeLog }> {
    const dir = join(scratchFolder(), 'logs');
    const warnings: string[] = [];
    const log = openLog(dir, { warn: (line) => warnings.push(line) });
    log.record(droppedRecord(1));
    await until(() => linesOf(log.path).length === 1);
    return { dir, warnings, log };
  }

  test.each([
    ['was removed', ({ path }: NodeLog) => rmSync(path)],
    ['was removed with its folder', (_: NodeLog, dir: string) => rmSync(dir, { recursive: true })],
    ['was moved away', ({ path }: NodeLog) => renameSync(path, `${path}.old`)],
    [
      'was moved away, with an empty one in its place',
      ({ path }: NodeLog) => {
        renameSync(path, `${path}.old`);
        writeFileSync(path, '');
      },
    ],
  ])(
    '%s: a new file starts with the first line of the run, and a warning says so',
    async (_, lose) => {
      const { dir, warnings, log } = await openAndWrite();
      lose(log, dir);
      await until(() => warnings.length > 0);
      expect(warnings).toEqual([
        `the log file ${log.path} was removed or moved; a new one was created`,
      ]);
      log.record(droppedRecord(2));
      await log.close();
      const [first, second, ...rest] = linesOf(log.path);
      expect([first, second]).toEqual([
        expect.stringContaining('bytes=1'),
        expect.stringContaining('bytes=2'),
      ]);
      expect(rest).toEqual([]);
    },
  );

  test('is replaced at once by reopen', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    const { warnings, log } = await openAndWrite();
    unwatchFile(log.path);
    renameSync(log.path, `${log.path}.old`);
    log.reopen();
    // `until` would advance the fake timers.
    while (warnings.length === 0) await nextTurn();
    vi.useRealTimers();
    await log.close();
    expect(linesOf(log.path)).toHaveLength(1);
  });

  test('has the line that names its node again after it was truncated', async () => {
    const { log } = await openAndWrite();
    truncateSync(log.path);
    log.record(droppedRecord(2));
    await until(() => linesOf(log.path).some((line) => line.includes('bytes=1')));
    await log.close();
    expect(linesOf(log.path)).toHaveLength(2);
  });

  test('can be moved repeatedly, and each record is in one of the files', async () => {
    const { warnings, log } = await openAndWrite();
    const count = 5;
    for (let moved = 1; moved <= count; moved += 1) {
      log.record(droppedRecord(moved + 1));
      renameSync(log.path, `${log.path}.${moved}`);
      await until(() => warnings.length === moved);
    }
    await log.close();
    const all = Array.from({ length: count }, (_, n) => linesOf(`${log.path}.${n + 1}`)).flat();
    for (let moved = 1; moved <= count; moved += 1) {
      expect(all.some((line) => line.includes(`bytes=${moved + 1} `))).toBe(true);
    }
  });

  test('is left to another node that writes it now', async () => {
    const { warnings, log } = await openAndWrite();
    const other = `${log.path}.new`;
    writeOpenedByOther(other, (pid) => startedLine('127.0.0.2:6001', pid));
    renameSync(other, log.path);
    await until(() => warnings.length > 0);
    log.record(droppedRecord(2));
    await log.close();
    expect(warnings).toEqual([expect.stringContaining('127.0.0.2:6001, process')]);
    expect(linesOf(log.path)).toHaveLength(1);
  });

  test('without a place for a new one causes one warning, and the node keeps running', async () => {
    const { dir, warnings, log } = await openAndWrite();
    rmSync(dir, { recursive: true });
    writeFileSync(dir, 'in the way');
    await until(() => warnings.length > 0);
    log.record(droppedRecord(2));
    await log.close();
    expect(warnings).toEqual([expect.stringContaining('the node continues')]);
  });
});

test.runIf(process.platform === 'linux')(
  'the reader of a named pipe as log file gets every line',
  async () => {
    const dir = scratchFolder();
    const path = join(dir, 'peerlog_6001.txt');
    spawnSync('mkfifo', [path]);
    const log = openLog(dir);
    for (let bytes = 1; bytes <= 10_000; bytes += 1) log.record(droppedRecord(bytes));
    const reader = new Program(['cat', path]);
    await log.close();
    await reader.ended;
    const read = reader.stdout;
    expect(read.trimEnd().split('\n')).toHaveLength(10_000);
  },
);
