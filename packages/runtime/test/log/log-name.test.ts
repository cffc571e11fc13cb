/** The names of the logs in a folder that several machines share. */
import { appendFileSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { ownPlace, type Writer } from '../../src/log/log-owner.js';
import { rotateAllLogs } from '../../src/log/log-rotation.js';
import { droppedRecord, openLog, startedLine } from './open-log.js';

const usual = 'peerlog_6001.txt';
const long = 'peerlog_10.0.0.5_6001.txt';
const reservation = `.${usual}.starting`;
const own = { address: '10.0.0.5:6001', process: 2 ** 31 - 1, ...ownPlace() };
const other = { ...own, address: '10.0.0.6:6001', machine: 'pc6', processTable: 'of-pc6' };
let dir: string;

beforeEach(() => {
  dir = scratchFolder();
});

/** Leaves the log of a node that runs, or that was killed. @returns its text. */
function writeLogOf({ address, process, machine, processTable }: Writer, name = usual): string {
  const place = ` machine=${machine} processTable=${processTable} config=`;
  const text = startedLine(address, process).replace(' config=', place);
  writeFileSync(join(dir, name), text);
  return text;
}

/** Runs a node, and returns the name of its log. */
async function run(address = own.address): Promise<string> {
  const log = openLog(dir, { address });
  log.record(droppedRecord(1));
  await log.close();
  return basename(log.path);
}

test.each<[string, Writer, string, RegExp | string]>([
  ['machine', other, own.address, long],
  ['container with this host name', { ...other, machine: own.machine }, own.address, long],
  ['machine, beside one with IPv6', other, '[fd00::5]:6001', 'peerlog_fd00--5_6001.txt'],
  [
    'machine with the same loopback address',
    { ...other, address: '127.0.0.1:6001' },
    '127.0.0.1:6001',
    /^peerlog_.+_127\.0\.0\.1_6001\.txt$/,
  ],
])('the log of a node on another %s stays as it is', async (_, writer, address, name) => {
  const text = writeLogOf(writer);
  expect(await run(address)).toMatch(name);
  expect(readFileSync(join(dir, usual), 'utf8')).toBe(text);
  expect(readdirSync(dir)).toHaveLength(2);
});

test.each<[string, Writer]>([
  ['on the same machine', own],
  ['in a new container', { ...other, address: own.address }],
  ['on loopback, with new process IDs', { ...own, address: '127.0.0.1:6001', processTable: 'x' }],
])('a killed node keeps the usual name if it restarts %s', async (_, writer) => {
  writeLogOf(writer);
  expect(await run(writer.address)).toBe(usual);
  expect(readdirSync(dir).sort()).toEqual([usual, `${usual}.1`]);
});

test('the usual name is free once the node of another machine has stopped', async () => {
  writeLogOf(other);
  const line = `1970-01-01T00:00:00.000Z [seed ${other.address}] stopped reason=SIGTERM\n`;
  appendFileSync(join(dir, usual), line);
  expect(await run()).toBe(usual);
});

test('the usual name is free after a power failure has given this machine another IP', async () => {
  writeLogOf({ ...other, machine: own.machine });
  utimesSync(join(dir, usual), 1, 1);
  expect(await run()).toBe(usual);
});

test('a node keeps the long name, and its old logs, although the usual name is free', async () => {
  writeLogOf(own, long);
  expect(await run()).toBe(long);
  expect(readdirSync(dir).sort()).toEqual([long, `${long}.1`]);
});

test('a node that has not written its first line yet has reserved the usual name', async () => {
  const starting = openLog(dir, { address: other.address });
  const reserved = JSON.parse(readFileSync(join(dir, reservation), 'utf8'));
  writeFileSync(join(dir, reservation), JSON.stringify({ ...reserved, processTable: 'of-pc6' }));
  expect(await run()).toBe(long);
  starting.record(droppedRecord(1));
  await expect.poll(() => readdirSync(dir).sort()).toEqual([long, usual]);
  await starting.close();
});

test('a node that was killed during its start leaves the usual name free', async () => {
  writeFileSync(join(dir, reservation), JSON.stringify(own));
  expect(await run()).toBe(usual);
  expect(readdirSync(dir)).toEqual([usual]);
});

test('starting a new network rotates long names too, but no log of another machine', () => {
  writeLogOf(other);
  writeLogOf(own, long);
  rotateAllLogs(dir);
  expect(readdirSync(dir).sort()).toEqual([`${long}.1`, usual]);
});
