/** The review page changes a file of corrections without harming what staff wrote. */
import {
  chmodSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { CorrectionsFile } from '../../src/class/review/corrections-file.js';
import type { Correction } from '../../src/grade/grade.js';
import { hostileTexts } from '../report/sample-reports.js';

const registers = { id: 'registers', item: 'It registers', points: 5, shownBy: [] };
const logs = { id: 'logs', item: 'It logs', formerly: ['It writes'], points: 2, shownBy: [] };
const rubric = { title: 'A', scenarios: [], items: [registers, logs] };
const students = ['Kim Jun', 'Müller Zoë', '0012345', 'Ann: #1'];
const seen = { points: 2, because: 'Late: see task #3' };

function fileWith(content?: string | Buffer) {
  const folder = folderWith(content === undefined ? {} : { 'corrections.yaml': content });
  const path = join(folder, 'corrections.yaml');
  const file = new CorrectionsFile(path, rubric, students);
  const decisionOf = (student: string, title: string) => {
    const read = file.read();
    return read.ok ? read.value.get(student)?.get(title) : undefined;
  };
  const decide = (student: string, item: typeof registers, after?: Correction) =>
    file.write([{ student, item, before: decisionOf(student, item.item), after }]);
  return { folder, path, file, decide, decisionOf, text: () => readFileSync(path, 'utf8') };
}

const byStaff = `# Agreed on Monday.
'Kim Jun':   # asked twice
    It registers:
        because: >
            Only the first
            seed.
        points: 2.50 # half

# The second group
Mu\u0308ller Zoe\u0308.zip:
  It writes: { points: 1, because: 'one line' }
# End
`;

test('a missing file is created', () => {
  const { decide, text, folder } = fileWith();
  expect(decide('0012345', logs, seen)).toBeUndefined();
  expect(text()).toBe('"0012345":\n  logs:\n    points: 2\n    because: "Late: see task #3"\n');
  expect(readdirSync(folder)).toEqual(['corrections.yaml']);
});

test("a decision joins the student's others, with their indentation", () => {
  const { decide, text } = fileWith(byStaff);
  expect(decide('Kim Jun', logs, seen)).toBeUndefined();
  const added = '    logs:\n      points: 2\n      because: "Late: see task #3"\n';
  expect(text()).toBe(byStaff.replace('# half\n', `# half\n${added}`));
});

test('a changed decision replaces only the values that differ, under any name of the item', () => {
  const { decide, text } = fileWith(byStaff);
  expect(decide('Müller Zoë', logs, { points: 0, because: 'one line' })).toBeUndefined();
  expect(decide('Kim Jun', registers, { points: 2.5, because: 'No.' })).toBeUndefined();
  expect(text()).toBe(byStaff.replace('points: 1', 'points: 0').replace(/>.*seed\./s, '"No."'));
});

test('a withdrawn decision leaves its comments', () => {
  const { decide, text } = fileWith(byStaff);
  expect(decide('Kim Jun', registers)).toBeUndefined();
  expect(text()).toBe(byStaff.replace(/'Kim.*half/s, '# asked twice\n# half'));
});

const utf16 = (text: string) => Buffer.from(text, 'utf16le');
test.each([
  ['UTF-8', Buffer.from(byStaff)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${byStaff}`)],
  ['UTF-16', utf16(`\ufeff${byStaff}`)],
  ['big-endian UTF-16 without a mark', utf16(byStaff).swap16()],
  ['the line ends of Windows', Buffer.from(byStaff.replaceAll('\n', '\r\n'))],
  ['the line ends of old Macs', Buffer.from(byStaff.replaceAll('\n', '\r'))],
  ['JSON', Buffer.from('{"Kim Jun": {"registers": {"points": 1, "because": "a"}}}\n')],
  ['nothing but a comment', Buffer.from('# None yet.\n')],
])('a file in %s has the same bytes after decisions are made and withdrawn', (_, bytes) => {
  const { file, path, decisionOf } = fileWith(bytes);
  const changes = ['Kim Jun', '0012345', 'Ann: #1'].map((student) => ({ student, item: logs }));
  const write = (before?: Correction, after?: Correction) =>
    file.write(changes.map((one) => ({ ...one, before, after })));
  expect(write(undefined, seen)).toBeUndefined();
  expect(changes.map(({ student }) => decisionOf(student, logs.item))).toEqual([seen, seen, seen]);
  expect(write(seen, undefined)).toBeUndefined();
  expect(readFileSync(path)).toEqual(bytes);
});

test('new lines have the line ends of the file, also if its last line has none', () => {
  const { decide, text } = fileWith('Kim Jun:\r\n  logs: { points: 1, because: a }');
  expect(decide('Kim Jun', registers, seen)).toBeUndefined();
  expect(text().split('\r\n').slice(1, 4)).toEqual([
    ...['  logs: { points: 1, because: a }', '  registers:', '    points: 2'],
  ]);
});

test('each item gets its own copy of a shared reason, on one line', () => {
  const { file, text } = fileWith();
  const after = { points: 1, because: `${'Very late. '.repeat(12)}\nSee task 3.` };
  const student = 'Kim Jun';
  file.write([logs, registers].map((item) => ({ student, item, before: undefined, after })));
  const fields = `    points: 1\n    because: ${JSON.stringify(after.because)}\n`;
  expect(text()).toBe(`Kim Jun:\n  logs:\n${fields}  registers:\n${fields}`);
});

test('any reason is read back as it was given', async () => {
  const { decide, decisionOf } = fileWith(byStaff);
  await fc.assert(
    fc.property(hostileTexts, (text) => {
      const decision = { points: 1, because: `x${text}` };
      expect(decide('Kim Jun', logs, decision)).toBeUndefined();
      expect(decisionOf('Kim Jun', logs.item)).toEqual(decision);
    }),
    { numRuns: 20 },
  );
});

test.each([
  ['Kim Jun:\n  logs:\n    points: 1\n    because: Zu sp\xe4t\n', ':4:1: is not UTF-8'],
  ['Kim Jun:\n  logs:\n    points: 1\n    because: See task #3\n', 'put the text in quotes'],
  [
    'Kim Jun: &both\n  logs: { points: 1, because: a }\n"0012345": *both\n',
    'cannot make this change without changing others',
  ],
])('a file that a change would harm stays as it is: %j', (content, problem) => {
  const bytes = Buffer.from(content, 'latin1');
  const { decide, path, folder } = fileWith(bytes);
  expect(decide('Kim Jun', registers, seen)).toContain(problem);
  expect(readFileSync(path)).toEqual(bytes);
  expect(readdirSync(folder)).toEqual(['corrections.yaml']);
});

test('a decision that staff has written meanwhile is not replaced', () => {
  const { file, path, text } = fileWith('');
  writeFileSync(path, byStaff);
  const changes = [logs, registers].map((item) => ({ student: 'Kim Jun', item }));
  expect(file.write(changes.map((one) => ({ ...one, before: undefined, after: seen })))).toContain(
    'was changed meanwhile',
  );
  expect(text()).toBe(byStaff);
});

test('a link stays a link, and a private file stays private', () => {
  const { folder, path, decide } = fileWith();
  const target = join(folder, 'shared.yaml');
  writeFileSync(target, byStaff);
  chmodSync(target, 0o600);
  symlinkSync(target, path);
  expect(decide('Kim Jun', logs, seen)).toBeUndefined();
  expect(lstatSync(path).isSymbolicLink()).toBe(true);
  expect(readFileSync(target, 'utf8')).toContain(seen.because);
  expect(statSync(target).mode & 0o777).toBe(0o600);
});

test.each([
  ['lines', 'Kim Jun:\n  registers:\n    points: 1\n    because: "Seen."\n'],
  ['braces', 'Kim Jun:\n  registers: { points: 1, because: "Seen." }\n'],
])(
  'a correction in %s gets its hand-in beside a new deduction, and loses both again',
  (_, start) => {
    const { file, text, decisionOf } = fileWith(start);
    const typed = { points: 1, because: 'Seen.' };
    const late = { id: 'late', item: 'late', points: 7, shownBy: [] };
    const changes = [
      { item: registers, before: typed, after: { ...typed, handIn: '0123' } },
      {
        item: late,
        before: undefined,
        after: { ...seen, isDeduction: true, handIn: '0123' } as const,
      },
    ].map((change) => ({ ...change, student: 'Kim Jun' }));
    expect(file.write(changes)).toBeUndefined();
    expect(decisionOf('Kim Jun', 'late')).toEqual(changes[1]?.after);
    const undone = changes.map((one) => ({ ...one, before: one.after, after: one.before }));
    expect(file.write(undone)).toBeUndefined();
    expect(text()).toBe(start);
  },
);
