/** A text without quotes is read to its end, or refused with an explanation of how to write it. */
import { expect, test } from 'vitest';
import { z } from 'zod';
import { formatProblem } from '../../src/yaml/problem.js';
import type { CommentStyle } from '../../src/yaml/unquoted-text.js';
import { parseYaml } from '../../src/yaml/yaml-file.js';

const reasons = z.record(
  z.string(),
  z.strictObject({
    because: z.string(),
    who: z.enum(['peer 1', 'everyone']).optional(),
    lines: z.union([z.string(), z.array(z.string())]).optional(),
    points: z.number().optional(),
  }),
);

/** The content of the file, or its problems. */
function read(text: string, comments?: CommentStyle): unknown {
  const document = parseYaml('a.yaml', text, reasons, undefined, comments);
  return document.ok ? document.value.value : document.error.map(formatProblem);
}

/** What is read if this text is the reason. */
function readReason(text: string, comments?: CommentStyle): unknown {
  const found = read(`One:\n  because: ${text}\n`, comments);
  return Array.isArray(found) ? found : (found as z.output<typeof reasons>).One?.because;
}

test.each([
  ...['007', '5', '1e3', '0x1F', 'no', 'Yes', 'Null', 'true', '12:30', '2026-12-21', '1.10'],
  ...['late, sorry', 'C#', 'Late:5 min', 'R&D', '– late', '“late”', "It's late", '5 min late!'],
])('%s is the text that was written', (text) => {
  expect(readReason(text)).toBe(text);
  expect(readReason(text, 'on their own lines')).toBe(text);
});

test.each([
  ...['Late: 5 min', 'See task #3, it was late', '#3 was late', 'late :', 'say "hi": ok'],
  ...['*very* late', '!late submission', '&c. is missing', '- late', '> 5 min', '@home', '50 #2'],
])('%s is refused with the text in quotes, which is then read', (text) => {
  const quoted = JSON.stringify(text);
  const [problem, ...more] = readReason(text) as string[];
  expect(problem).toMatch(/^a\.yaml:2:\d+: /);
  expect(problem).toContain(`: put the text in quotes: \`because: ${quoted}\``);
  expect(more.filter((other) => !other.includes(quoted))).toEqual([]);
  expect(readReason(quoted)).toBe(text);
});

test.each([
  ["'It's late'", 'put the text in quotes: `because: "It\'s late"`'],
  ['"late', 'this text has no closing quote: add it'],
  ['[late]', '`because`: put the text in quotes'],
  ['late\n    and #3 is missing', 'a part of this text is lost: put it in quotes'],
])('%s is refused with its line', (text, fix) => {
  expect(readReason(text)).toEqual([expect.stringMatching(/^a\.yaml:2:\d+: /)]);
  expect(readReason(text)).toEqual([expect.stringContaining(fix)]);
});

test('a comment after a space may follow a text, unless comments need their own lines', () => {
  expect(readReason('late  # he told me')).toBe('late');
  expect(readReason('late  # he told me', 'on their own lines')).toEqual([
    'a.yaml:2:12: put the text in quotes: `because: "late  # he told me"`',
  ]);
  expect(readReason('"late"  # he told me', 'on their own lines')).toBe('late');
  expect(readReason('late\n  # he told me', 'on their own lines')).toBe('late');
});

test('where only certain words are allowed, everything after a # is a comment', () => {
  const text = 'One:\n  because: late\n  who: everyone #1\n  points: 2 #half\n';
  const value = { One: { because: 'late', who: 'everyone', points: 2 } };
  expect(read(text)).toEqual(value);
  expect(read(text, 'on their own lines')).toEqual(value);
});

test('a text that may also be a list is kept as it was written', () => {
  expect(read('One: { because: x, lines: 007 }')).toEqual({ One: { because: 'x', lines: '007' } });
});

test.each(['0012345', '1.10', 'Null', '1e5', '12345678901234567890', 'true'])(
  '%s as a key is the name that was written',
  (name) => {
    expect(read(`${name}:\n  because: late\n`)).toEqual({ [name]: { because: 'late' } });
  },
);

test.each([
  ['line ends of old Macs', '# a\rOne:\r  because: late\r  points: 2\r'],
  ['Windows line ends', '# a\r\nOne:\r\n  because: late\r\n  points: 2\r\n'],
  ['no-break spaces', 'One:\n\u00A0 because:\u00A0late\n\u00A0\u00A0points:\u00A02\n'],
  ['a number in quotes', 'One:\n  because: late\n  points: "2"\n'],
])('%s change nothing', (_, text) => {
  expect(read(text)).toEqual({ One: { because: 'late', points: 2 } });
});

test('a file that was copied with Markdown fences is refused with that reason', () => {
  expect(read('```yaml\nOne:\n  because: late\n```\n')).toContain(
    'a.yaml:1:1: remove the lines with ```, which are Markdown',
  );
});

test('a line that begins with a tab is reported', () => {
  expect(read('One:\n  because: late\n\tpoints: 2\n')).toEqual([
    'a.yaml:3:1: this line begins with a tab: indent it with spaces',
  ]);
});

test.each([
  [
    'a text that continues with a colon',
    'One:\n  because: late\n   Reason: x\n',
    '2:3: put this text and the line below in quotes',
  ],
  [
    'a name without its colon',
    'A:\n  because: x\nOne\n  because: x\n',
    '3:1: put a colon after `One`',
  ],
  ['a colon without its blank', 'One:\n  points:3\n  because: x\n', '2:3: write `points: 3`'],
  ['a name that ends at a #', 'A #3:\n  because: x\n', '1:1: put the name in quotes: `"A #3":`'],
  [
    'a second name that ends at a #',
    'One:\n  because: x\nB #3:\n  points: 3\n  because: x\n',
    '3:1: put the name in quotes: `"B #3":`',
  ],
])('%s is the only problem that is reported', (_, text, problem) => {
  expect(read(text)).toEqual([`a.yaml:${problem}`]);
});

test('a no-break space stays in a name as it does in a text', () => {
  const name = 'It\u00A0registers';
  expect(read(`${name}\u00A0:\u00A0\u00A0{ because: ${name} }`)).toEqual({
    [name]: { because: name },
  });
});

test.each([
  '{ because: Late, but complete., points: 1 }',
  '{ points: 1, because: Late, but complete. }',
])('a text that a comma cuts in %s is shown in quotes', (entry) => {
  expect(read(`One: ${entry}\n`)).toEqual([
    expect.stringContaining('`because: "Late, but complete."`'),
  ]);
});
