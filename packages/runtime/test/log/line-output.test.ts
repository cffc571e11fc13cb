import { LIMITS } from '@hearsay/common/limits';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { LineOutput } from '../../src/log/line-output.js';

followFakeTimers();

/** Writes batches of lines to an output that is blocked until the test accepts bytes. */
function createOutput() {
  const written: string[] = [];
  let waiting = 0;
  let complaints = 0;
  const output = new LineOutput({
    render: (lines) => lines.map(({ text }) => text),
    write: (lines) => {
      written.push(lines);
      waiting += lines.length;
    },
    waitingBytes: () => waiting,
    end: () => Promise.resolve(),
    onFallenBehind: () => {
      complaints += 1;
    },
    lineOf: (record) => ({
      record,
      wallMs: 0,
      text: `${'count' in record && record.count} missing`,
    }),
  });
  return {
    written,
    complaints: () => complaints,
    log: (text: string) =>
      output.add({ record: { event: 'stopped', reason: text }, wallMs: 0, text }),
    pass: () => vi.advanceTimersByTime(LIMITS.logBatchMs),
    taken: (bytes: number) => {
      waiting = Math.max(0, waiting - bytes);
    },
    finish: () => output.end(),
  };
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
});
afterEach(() => {
  vi.useRealTimers();
});

const mebibyte = 1_048_576;
const queueMax = LIMITS.outputQueueBytesMax;
const longLine = 'x'.repeat(mebibyte - 1);

test('lines of one batch are written together', () => {
  const { written, log, pass } = createOutput();
  log('one');
  log('two');
  vi.advanceTimersByTime(LIMITS.logBatchMs - 1);
  expect(written).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(written).toEqual(['one\ntwo\n']);
  pass();
  expect(written).toHaveLength(1);
});

test('large batches are written early, and lines stay in order', () => {
  const { written, log, pass } = createOutput();
  const lines = Array.from({ length: 100_000 }, (_, index) => `line ${index}\n`);
  for (const line of lines) log(line.trimEnd());
  const all = lines.join('');
  expect(all.length - written.join('').length).toBeLessThan(mebibyte / 8);
  pass();
  expect(written.join('') === all).toBe(true);
  expect(Math.max(...written.map(({ length }) => length))).toBeLessThan(mebibyte / 8);
});

test('more lines than fit into a string are written in parts', () => {
  const { written, log, pass, taken, complaints } = createOutput();
  for (let lines = 0; lines < 600; lines += 1) {
    log(longLine);
    taken(mebibyte);
  }
  pass();
  expect(written.reduce((sum, { length }) => sum + length, 0)).toBe(600 * mebibyte);
  expect(complaints()).toBe(0);
});

test('a blocked output has a limited queue, and is reported once', () => {
  const { written, log, pass, taken, complaints } = createOutput();
  for (let round = 0; round < 3; round += 1) {
    for (let lines = 0; lines < 100; lines += 1) log(longLine);
    pass();
    expect(written.join('').length).toBeLessThanOrEqual((round + 1) * (queueMax + mebibyte));
    taken(queueMax);
  }
  expect(complaints()).toBe(1);
});

test('when the output continues, a line reports how many are missing', () => {
  const { written, log, pass, taken } = createOutput();
  const roomFor = queueMax / mebibyte;
  for (let lines = 0; lines < roomFor + 5; lines += 1) log(longLine);
  pass();
  expect(written).toHaveLength(roomFor);
  taken(1);
  log('still too much');
  pass();
  expect(written).toHaveLength(roomFor);
  taken(queueMax / 2);
  log('again');
  pass();
  log('and again');
  pass();
  expect(written.slice(roomFor)).toEqual(['6 missing\nagain\n', 'and again\n']);
});

test('lines missing at the end are reported at the end', async () => {
  const { written, log, taken, finish } = createOutput();
  for (let lines = 0; lines < 20; lines += 1) log(longLine);
  taken(queueMax);
  await finish();
  expect(written.at(-1)).toBe('4 missing\n');
});

test('the last lines are written even if the queue is full, after the number of missing ones', async () => {
  const { written, log, pass, finish } = createOutput();
  while (written.length < queueMax / mebibyte) log(longLine);
  log('left out');
  pass();
  const before = written.length;
  log('the last words');
  await finish();
  expect(written.slice(before)).toEqual(['1 missing\nthe last words\n']);
});
