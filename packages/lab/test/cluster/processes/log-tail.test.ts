import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import * as fc from 'fast-check';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { LogTail } from '../../../src/cluster/processes/node-process.js';

let folder: string;
let path: string;

beforeEach(() => {
  folder = scratchFolder();
  path = join(folder, 'peerlog_1.txt');
});

function entry(reason: string): LogEntry {
  const record = { event: 'stopped', reason } as const;
  return { wallMs: 1_700_000_000_000, role: 'peer', address: '127.0.0.1:1', record };
}

function line(reason: string): string {
  return `${formatLogLine(entry(reason))}\n`;
}

test('a missing file has no entries until it is created', () => {
  const tail = new LogTail(path);
  expect(tail.poll()).toEqual([]);
  writeFileSync(path, line('a'));
  expect(tail.poll()).toEqual([entry('a')]);
  expect(tail.poll()).toEqual([]);
  tail.close();
});

test('an entry is returned once its line is complete, however it was written', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.string({ unit: 'binary' }), { maxLength: 5 }),
      fc.iterator(fc.integer({ min: 1, max: 40 }), { minLength: Infinity }),
      (reasons, sizes) => {
        writeFileSync(path, '');
        const tail = new LogTail(path);
        const bytes = Buffer.from(reasons.map(line).join(''));
        const read: LogEntry[] = [];
        for (let at = 0; at < bytes.length;) {
          const size = sizes.next().value as number;
          appendFileSync(path, bytes.subarray(at, at + size));
          at += size;
          read.push(...tail.poll());
        }
        tail.close();
        expect(read).toEqual(reasons.map(entry));
      },
    ),
    { numRuns: 50 },
  );
});

test('a renamed file is read to its end before the new one', () => {
  const tail = new LogTail(path);
  writeFileSync(path, line('old 1'));
  expect(tail.poll()).toEqual([entry('old 1')]);
  appendFileSync(path, line('old 2'));
  renameSync(path, `${path}.1`);
  expect(tail.poll()).toEqual([entry('old 2')]);
  appendFileSync(`${path}.1`, line('old 3'));
  writeFileSync(path, line('new'));
  expect(tail.poll()).toEqual([entry('old 3'), entry('new')]);
  tail.close();
});

test('a line that repeats the one before is an entry of its own', () => {
  const tail = new LogTail(path);
  writeFileSync(path, line('a').repeat(3));
  expect(tail.poll()).toEqual(Array(3).fill(entry('a')));
  tail.close();
});

test('a truncated file is read from its beginning', () => {
  const tail = new LogTail(path);
  writeFileSync(path, line('a long reason, longer than what follows'));
  tail.poll();
  writeFileSync(path, line('b'));
  expect(tail.poll()).toEqual([entry('b')]);
  tail.close();
});

test('invalid lines of any length are skipped', () => {
  const tail = new LogTail(path);
  writeFileSync(path, `rubbish\n\n${line('a')}${'x'.repeat(5_000_000)}\n${line('b')}`);
  const entries = [...tail.poll(), ...tail.poll(), ...tail.poll()];
  expect(entries).toEqual([entry('a'), entry('b')]);
  tail.close();
});
