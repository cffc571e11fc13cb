import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { rotateAllLogs } from '../../src/log/log-rotation.js';
import type { NodeLog } from '../../src/log/node-log.js';
import {
  address,
  droppedRecord,
  linesOf,
  openLog,
  startedLine,
  writeOpenedByOther,
} from './open-log.js';

const otherAddress = '127.0.0.2:6001';
const moreLines = `1970-01-01T00:00:00.000Z [seed ${otherAddress}] woke-late lateMs=1\n`.repeat(
  2_000,
);
const stoppedLine = `1970-01-01T00:00:00.000Z [seed ${otherAddress}] stopped reason=SIGTERM\n`;

describe('old log files', () => {
  test('are kept as .1 (newest) to .5 (oldest)', async () => {
    const dir = scratchFolder();
    for (const run of [1, 2, 3, 4, 5, 6, 7]) {
      const log = openLog(dir);
      log.record(droppedRecord(run));
      await log.close();
    }
    const path = join(dir, 'peerlog_6001.txt');
    const names = [path, ...[1, 2, 3, 4, 5].map((number) => `${path}.${number}`)];
    const runs = names.map((name) => /bytes=(\d)/.exec(readFileSync(name, 'utf8'))?.[1]);
    expect(runs).toEqual(['7', '6', '5', '4', '3', '2']);
    expect(readdirSync(dir)).toHaveLength(6);
  });

  test('are not lost if the current log cannot be moved, which is then appended to', async () => {
    const dir = scratchFolder();
    const path = join(dir, 'peerlog_6001.txt');
    // A folder with the name `.0` prevents the log from being moved.
    mkdirSync(`${path}.0`);
    writeFileSync(path, 'old\n');
    writeFileSync(`${path}.1`, 'older\n');
    for (const run of [1, 2]) {
      const log = openLog(dir);
      log.record(droppedRecord(run));
      await log.close();
    }
    expect(linesOf(path)).toEqual(['old', expect.any(String), expect.any(String)]);
    expect(readFileSync(`${path}.1`, 'utf8')).toBe('older\n');
    expect(readdirSync(dir)).toHaveLength(3);
  });
});

describe('an existing log file', () => {
  function openOver(dir: string): { warnings: string[]; log: NodeLog } {
    const warnings: string[] = [];
    return { warnings, log: openLog(dir, { warn: (line) => warnings.push(line) }) };
  }

  test.each(['text', 'json'] as const)(
    'is not moved while another node is writing it (as %s)',
    async (format) => {
      const dir = scratchFolder();
      const path = join(dir, 'peerlog_6001.txt');
      const pid = writeOpenedByOther(
        path,
        (pid) => startedLine(otherAddress, pid, format) + moreLines,
      );
      const { warnings, log } = openOver(dir);
      log.record(droppedRecord(1));
      await log.close();
      expect(readdirSync(dir).sort()).toEqual(['peerlog_6001.txt', basename(log.path)].sort());
      expect(readFileSync(path, 'utf8')).toBe(startedLine(otherAddress, pid, format) + moreLines);
      expect([warnings, linesOf(log.path).length]).toEqual([[], 1]);
    },
  );

  test('is not moved if another node has begun it after this one chose the name', async () => {
    const dir = scratchFolder();
    const { warnings, log } = openOver(dir);
    const pid = writeOpenedByOther(log.path, (pid) => startedLine(otherAddress, pid));
    log.record(droppedRecord(1));
    await log.close();
    expect(readdirSync(dir)).toEqual(['peerlog_6001.txt']);
    expect(readFileSync(log.path, 'utf8')).toBe(startedLine(otherAddress, pid));
    expect(warnings).toEqual([
      `cannot write the log file ${log.path} (${otherAddress}, process ${pid}, is writing it: ` +
        'choose another folder with --log-dir); the node continues and will retry',
    ]);
  });

  const ended: [string, (pid: number) => string][] = [
    [
      'its node has stopped',
      (pid: number) => startedLine(otherAddress, pid) + moreLines + stoppedLine,
    ],
    ['its process is dead', () => startedLine(otherAddress, 2 ** 31 - 1)],
    ['its process had our own id', () => startedLine(otherAddress, process.pid)],
    ['it is of our own address', (pid: number) => startedLine(address, pid)],
    ['it names no process', () => 'hello\n'],
    ['it names an impossible one', () => startedLine(otherAddress, 0)],
    ['it is empty', () => ''],
  ];
  if (process.platform === 'linux') {
    ended.push(['its process has other files open', () => startedLine(otherAddress, process.ppid)]);
  }
  test.each(ended)('becomes .1 if %s', async (_, textOf) => {
    const dir = scratchFolder();
    const pid = writeOpenedByOther(join(dir, 'peerlog_6001.txt'), textOf);
    const { warnings, log } = openOver(dir);
    log.record(droppedRecord(1));
    await log.close();
    expect(warnings).toEqual([]);
    expect(readFileSync(`${log.path}.1`, 'utf8')).toBe(textOf(pid));
    expect(linesOf(log.path)).toHaveLength(1);
  });
});

test('starting a new network rotates all logs except those of running nodes', () => {
  const dir = scratchFolder();
  const write = (name: string) => writeFileSync(join(dir, name), name);
  for (const name of ['seedlog_5001.txt', 'seedlog_5001.txt.1', 'peerlog_6001.txt.1']) write(name);
  for (const name of ['notes.txt', 'peerlog_6002.txt.old']) write(name);
  for (const name of ['peerlog_6003.txt.1', 'peerlog_6003.txt']) write(name);
  writeOpenedByOther(join(dir, 'peerlog_6003.txt'), (pid) => startedLine('127.0.0.1:6003', pid));
  rotateAllLogs(dir);
  const moved = readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), 'utf8')]);
  expect(Object.fromEntries(moved)).toEqual({
    'seedlog_5001.txt.1': 'seedlog_5001.txt',
    'seedlog_5001.txt.2': 'seedlog_5001.txt.1',
    'peerlog_6001.txt.2': 'peerlog_6001.txt.1',
    'notes.txt': 'notes.txt',
    'peerlog_6002.txt.old': 'peerlog_6002.txt.old',
    'peerlog_6003.txt': expect.stringContaining('127.0.0.1:6003'),
    'peerlog_6003.txt.1': 'peerlog_6003.txt.1',
  });
});
