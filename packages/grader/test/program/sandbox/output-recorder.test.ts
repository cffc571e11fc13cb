import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import {
  acceptedBytesMax,
  lineBytesMax,
  linesBurstMax,
  type OutputLine,
  OutputRecorder,
  repeatsReportedMax,
} from '../../../src/program/sandbox/output-recorder.js';

let folder: string;
let path: string;
let received: OutputLine[];
let recorder: OutputRecorder;

beforeEach(() => {
  folder = scratchFolder();
  path = join(folder, 'output.txt');
  received = [];
  recorder = new OutputRecorder(path, (line) => received.push(line));
});

const recordedText = (): string => readFileSync(path, 'utf8');

test('every reported line has the same number in the file', async () => {
  const text = fc.constantFrom('a', 'a', 'b', 'long line', '');
  await fc.assert(
    fc.property(
      fc.array(text, { maxLength: 40 }),
      fc.integer({ min: 1, max: 9 }),
      (lines, size) => {
        received = [];
        const output = new OutputRecorder(path, (line) => received.push(line));
        const bytes = Buffer.from(lines.map((line) => `${line}\n`).join(''));
        for (let at = 0; at < bytes.length; at += size) output.write(bytes.subarray(at, at + size));
        output.finish();
        const file = recordedText().split('\n');
        expect(received.map((line) => line.text)).toEqual(lines);
        for (const line of received) expect(file[line.number - 1]).toBe(line.text);
      },
    ),
  );
});

test('repeated lines are stored once with a count, and reported a few times', () => {
  recorder.write(Buffer.from(`menu\n${'again\n'.repeat(100_000)}`));
  recorder.write(Buffer.from(`${'again\n'.repeat(100_000)}end\n`));
  recorder.finish();
  expect(recordedText()).toBe('menu\nagain\n[the last line was repeated 199999 times]\nend\n');
  expect(received.filter(({ text }) => text === 'again')).toHaveLength(1 + repeatsReportedMax);
  expect(recorder.skippedBytes).toBe(0);
});

test('too many lines are reduced to the first and last, and the rest is counted', () => {
  const line = (number: number): string => `line ${String(number).padStart(8, '0')}\n`;
  const count = 5 * linesBurstMax;
  const all = Array.from({ length: count }, (_, number) => line(number)).join('');
  for (let at = 0; at < all.length; at += 60_000)
    recorder.write(Buffer.from(all.slice(at, at + 60_000)));
  recorder.finish();
  const written = recordedText();
  expect(written.startsWith(line(0) + line(1))).toBe(true);
  expect(written.endsWith(line(count - 1))).toBe(true);
  expect(written).toMatch(/\n\[\d+ bytes skipped\]\n\[end of the output:\]\nline /);
  expect(received.length).toBeLessThan(2 * linesBurstMax);
  expect(received.length * line(0).length + recorder.skippedBytes).toBe(all.length);
});

test('a line whose start was skipped is counted completely', () => {
  let nowMs = 1_000;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const printed = Array.from({ length: 2 * linesBurstMax }, (_, n) => `${n}\n`);
  printed.push('a line that begins while output is skipped', ' and ends later\n', 'seen\n');
  recorder.write(Buffer.from(printed.slice(0, -3).join('')));
  for (const text of printed.slice(-3)) {
    recorder.write(Buffer.from(text));
    nowMs += 1_000;
  }
  recorder.finish();
  clock.mockRestore();
  expect(received.at(-1)?.text).toBe('seen');
  const heardBytes = received.reduce((sum, { text }) => sum + text.length + 1, 0);
  expect(heardBytes + recorder.skippedBytes).toBe(printed.join('').length);
});

test('the size of the file is limited', () => {
  for (let number = 0; number < 300; number += 1) {
    recorder.write(Buffer.from(`${number}${'x'.repeat(60_000)}\n`));
  }
  recorder.finish();
  expect(recordedText().length).toBeLessThan(acceptedBytesMax + 100_000);
  expect(recorder.skippedBytes).toBeGreaterThan(0);
});

test('an endless line takes no memory, and the lines after it are reported', () => {
  for (let piece = 0; piece < 100; piece += 1) recorder.write(Buffer.alloc(lineBytesMax, 'x'));
  recorder.write(Buffer.from('\nafter\n'));
  recorder.finish();
  expect(received.map(({ text }) => text)).toEqual(['after']);
  expect(recorder.skippedBytes).toBeGreaterThan(0);
});

test('binary output is stored unchanged, and reported in readable form', () => {
  const bytes = Buffer.from([0, 255, 254, 27, 91, 51, 49, 109, 65, 10]);
  recorder.write(bytes);
  recorder.finish();
  expect(readFileSync(path)).toEqual(bytes);
  expect(received[0]?.text).toBe('\0\ufffd\ufffdA');
});

test('an unfinished last line is reported as incomplete', () => {
  recorder.write(Buffer.from('whole\ncut of'));
  recorder.finish();
  expect(received.map(({ text, isComplete }) => [text, isComplete])).toEqual([
    ['whole', true],
    ['cut of', false],
  ]);
});
