/** Each problem in a file is reported with its position and its fix. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { scratchFile } from '../../../../test/kit/folders.js';
import { formatProblem } from '../../src/yaml/problem.js';
import { parseYaml, readYamlFile } from '../../src/yaml/yaml-file.js';

const schema = z.strictObject({
  title: z.string(),
  network: z.strictObject({ peers: z.int().max(64).default(5) }).prefault({}),
  steps: z.array(z.strictObject({ do: z.enum(['start', 'stop', 'kill']) })).default([]),
  faults: z
    .array(
      z.discriminatedUnion('kind', [
        z.strictObject({ kind: z.literal('stop'), node: z.string() }),
        z.strictObject({ kind: z.literal('weather') }),
      ]),
    )
    .default([]),
});

function problemsOf(text: string): string[] {
  const read = parseYaml('a.yaml', text, schema);
  return read.ok ? [] : read.error.map(formatProblem);
}

test('a valid file gives its value, with defaults', () => {
  const read = parseYaml('a.yaml', 'title: Hello\n', schema);
  expect(read.ok && read.value.value).toEqual({
    title: 'Hello',
    network: { peers: 5 },
    steps: [],
    faults: [],
  });
});

test.each([
  [
    'a key that is misspelt',
    'title: a\nnetwrok: {}\n',
    'a.yaml:2:1: `netwrok` is not known here; did you mean `network`?',
  ],
  [
    'a key in the wrong place',
    'title: a\npeers: 3\n',
    'a.yaml:2:1: `peers` belongs under `network`',
  ],
  [
    'a key that is not known',
    'title: a\nauthor: b\n',
    'a.yaml:2:1: `author` is not known here; remove it, or write one of network, steps, faults',
  ],
  ['a key that is missing', 'network: {}\n', 'a.yaml:1:1: `title` is missing: add it'],
  [
    'a value of the wrong kind',
    'title: a\nnetwork:\n  peers: many\n',
    'a.yaml:3:3: `peers`: write a number',
  ],
  [
    'a word that is nearly right',
    'title: a\nsteps:\n  - do: start\n  - do: kil\n',
    'a.yaml:4:5: `do`: there is no `kil`; did you mean `kill`?',
  ],
  [
    'a word that is like no other',
    'title: a\nsteps:\n  - do: wait\n',
    'a.yaml:3:5: `do`: write start or stop or kill',
  ],
  [
    'a wrong word that decides what the rest may be',
    'title: a\nfaults:\n  - { kind: stopp, node: x }\n',
    'a.yaml:3:7: `kind`: there is no `stopp`; did you mean `stop`?',
  ],
  [
    'a number that is too large',
    'title: a\nnetwork: { peers: 65 }\n',
    'a.yaml:2:12: `peers`: write 64 or less',
  ],
  [
    'a list without dashes',
    'title: a\nsteps:\n  do: start\n',
    'a.yaml:2:1: `steps`: begin each item with a dash and a space, `- `',
  ],
  [
    'a group with dashes',
    'title: a\nnetwork:\n  - peers: 3\n',
    'a.yaml:2:1: `network`: this is no list: remove its dashes or brackets',
  ],
  [
    'a name without its colon',
    'title: a\nsteps:\n  - do start\n',
    'a.yaml:3:5: put a colon after the name: `do: start`',
  ],
  ['a key without a value', 'title:\n', 'a.yaml:1:1: `title` is empty: write a text'],
  ['a text that is no YAML', 'title: "a\n', 'a.yaml:'],
  ['a key that stands twice', 'title: a\ntitle: b\n', 'a.yaml:2:1: `title` occurs twice'],
])('%s is reported with its line, its column and the fix', (_, text, beginning) => {
  const [first = ''] = problemsOf(text);
  expect(first.slice(0, beginning.length)).toBe(beginning);
});

test('a misspelt key is not reported as missing as well', () => {
  expect(problemsOf('titel: a\n')).toEqual([
    'a.yaml:1:1: `titel` is not known here; did you mean `title`?',
  ]);
});

test('if a list without dashes has a key twice, the dashes are reported first', () => {
  expect(problemsOf('title: a\nsteps:\n  do: start\n  do: stop\n')).toEqual([
    'a.yaml:2:1: `steps`: begin each item with a dash and a space, `- `',
    'a.yaml:4:3: `do` occurs twice',
  ]);
});

test('all problems are reported at once, in the order of their lines', () => {
  const problems = problemsOf('titel: a\nnetwork: { peers: x }\nsteps: [ { do: go } ]\n');
  expect(problems.map((problem) => problem.split(':')[1])).toEqual(['1', '2', '3']);
});

test('a missing file is reported, with one whose name is similar', () => {
  const read = readYamlFile('no-such-file.yaml', schema);
  expect(read.ok ? [] : read.error.map(formatProblem)).toEqual([
    'no-such-file.yaml: there is no such file',
  ]);
  const file = scratchFile('title: a\n');
  const misspelt = readYamlFile(file.replace('test', 'tset'), schema);
  expect(misspelt).toMatchObject({
    error: [{ fix: `there is no such file; did you mean ${file}?` }],
  });
});

/** Reads a file of these bytes. */
function readBytes(bytes: Buffer) {
  const file = scratchFile(bytes);
  const read = readYamlFile(file, schema);
  return read.ok ? read.value.value.title : read.error.map(formatProblem).join().replace(file, '');
}

test('a file in UTF-16 is read like one in UTF-8', () => {
  const utf16 = Buffer.from('\uFEFFtitle: Zoë\r\n', 'utf16le');
  expect(readBytes(utf16)).toBe('Zoë');
  expect(readBytes(utf16.swap16())).toBe('Zoë');
});

test('a file in a legacy encoding is refused with the line, not misread', () => {
  expect(readBytes(Buffer.from('# a\ntitle: Zoë\n', 'latin1'))).toBe(
    ':2:1: is not UTF-8, but a legacy encoding such as Windows-1252: save the file as UTF-8',
  );
});

test('aliases that expand exponentially are refused', () => {
  const levels = Array.from({ length: 12 }, (_, level) => {
    const items = Array(9).fill(level === 0 ? 'x' : `*a${level - 1}`);
    return `a${level}: &a${level} [${items.join(', ')}]`;
  });
  expect(problemsOf(levels.join('\n'))[0]).toContain('cannot be read as YAML');
});

const tooDeep = ['a.yaml:1:1: has too many nested levels'];

test.each(['a: ', '<<: ', '? ', '- ', '[', '{', '{a: ', '[\n', ': ', '["]", ', '[ # ]\n '])(
  'thousands of levels of %j are refused without being read',
  { tags: 'slow' },
  (level) => {
    for (let levels = 101; levels < 20_000; levels = Math.ceil(1.3 * levels)) {
      expect(problemsOf(level.repeat(levels))).toEqual(tooDeep);
    }
  },
);

test('too many levels by indentation or of several kinds are refused', () => {
  const lines = (begin: string, step: number) =>
    Array.from({ length: 60 }, (_, line) => ' '.repeat(step * line) + begin).join('\n');
  expect(problemsOf(lines('- a:', 2))).toEqual(tooDeep);
  expect(problemsOf(lines('- - -', 6))).toEqual(tooDeep);
  expect(problemsOf('- '.repeat(60) + '['.repeat(60))).toEqual(tooDeep);
});

test('a long file is not a deeply nested one', { tags: 'slow' }, () => {
  const steps = Array(5_000).fill('  - { do: start } # - what: [it is - [for').join('\n');
  expect(problemsOf(`title: a\nsteps:\n${steps}\n`)).toEqual([]);
});

test('no text makes it throw', async () => {
  await fc.assert(
    fc.property(fc.string({ maxLength: 60, unit: 'grapheme' }), (text) => {
      const read = parseYaml('a.yaml', text, schema);
      return read.ok || read.error.every(({ line, column }) => line >= 1 && column >= 1);
    }),
  );
});

test('a device without an end is refused like a file that is too long', () => {
  const read = readYamlFile('/dev/zero', schema);
  expect(read).toMatchObject({ error: [{ fix: 'is too long for such a file' }] });
});
