import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { until } from '../../../../../test/kit/until.js';
import { type LogFileLine, LogFollower } from '../../../src/program/sandbox/log-follower.js';
import { repeatsReportedMax } from '../../../src/program/sandbox/output-recorder.js';

let folder: string;
let lines: LogFileLine[];
let follower: LogFollower;

const follow = (...names: string[]): void => {
  follower = new LogFollower(folder, names, (line) => lines.push(line));
};
const path = (name: string): string => join(folder, name);
const formatLines = (): string[] =>
  lines.map(({ file, number, text }) => `${file}:${number} ${text}`);

beforeEach(() => {
  folder = scratchFolder();
  lines = [];
});

afterEach(() => {
  follower.finish();
});

test('a file that is created late is followed', async () => {
  follow('logs/peer.txt');
  mkdirSync(path('logs'));
  writeFileSync(path('logs/peer.txt'), 'one\ntwo\nhal');
  await until(() => lines.length === 2);
  appendFileSync(path('logs/peer.txt'), 'f\r\n');
  await until(() => lines.length === 3);
  expect(formatLines()).toEqual([
    'logs/peer.txt:1 one',
    'logs/peer.txt:2 two',
    'logs/peer.txt:3 half',
  ]);
});

test('a truncated or renamed file is followed from its new beginning', () => {
  follow('log');
  writeFileSync(path('log'), 'a long first line\nsecond\n');
  follower.poll();
  writeFileSync(path('log'), 'new\n');
  follower.poll();
  renameSync(path('log'), path('log.1'));
  writeFileSync(path('log'), 'newer\n');
  follower.poll();
  expect(formatLines()).toEqual([
    'log:1 a long first line',
    'log:2 second',
    'log:1 new',
    'log:1 newer',
  ]);
});

test('a star matches names that the program chooses', () => {
  follow('peer_*.txt');
  writeFileSync(path('peer_1.txt'), 'a\n');
  writeFileSync(path('peer_1xtxt'), 'no\n');
  follower.poll();
  writeFileSync(path('peer_22.txt'), 'b\n');
  follower.poll();
  expect(formatLines()).toEqual(['peer_1.txt:1 a', 'peer_22.txt:1 b']);
});

test('a last line without an end is reported as incomplete', () => {
  follow('log');
  writeFileSync(path('log'), 'whole\nunfinished');
  follower.poll();
  expect(lines).toHaveLength(1);
  follower.finish();
  expect(lines.map(({ text, isComplete }) => [text, isComplete])).toEqual([
    ['whole', true],
    ['unfinished', false],
  ]);
});

test('named pipes, folders and devices are ignored, and do not block', () => {
  execFileSync('mkfifo', [path('pipe')]);
  mkdirSync(path('folder'));
  symlinkSync('/dev/zero', path('device'));
  follow('pipe', 'folder', 'device');
  follower.finish();
  expect(lines).toEqual([]);
  expect(follower.skippedBytes).toBe(0);
});

test('endless output is limited, and line numbers stay correct', () => {
  follow('log');
  writeFileSync(path('log'), `${'spin\n'.repeat(1_000_000)}after\n`);
  follower.poll();
  follower.poll();
  expect(formatLines().at(-1)).toBe('log:1000001 after');
  expect(lines.length).toBeLessThan(200 * repeatsReportedMax);
  const moreLines = Array.from({ length: 200_000 }, (_, number) => `line ${number}\n`).join('');
  appendFileSync(path('log'), moreLines);
  follower.poll();
  expect(lines.length).toBeLessThan(20_000);
  expect(follower.skippedBytes).toBeGreaterThan(1_000_000);
});

test('binary data is read as lines', () => {
  follow('log');
  writeFileSync(path('log'), Buffer.from([255, 0, 10, 65, 10, 128]));
  follower.finish();
  expect(lines.map(({ text }) => text)).toEqual(['\ufffd\0', 'A', '\ufffd']);
});
