import { execFileSync } from 'node:child_process';
import { SetupError } from '@hearsay/grader/program/setup-error';
import { splitShellWords } from '@hearsay/grader/program/shell-words';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { adapterSchema } from '../../src/adapters/adapter.js';
import {
  commandWords,
  fillPlaceholders,
  usesPlaceholder,
} from '../../src/adapters/placeholders.js';

/** Splits a command line with a real shell. */
function splitByShell(line: string): string[] {
  const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
  return printed.split('\0').slice(0, -1);
}

test('a command line is split like in a shell', { tags: 'slow' }, async () => {
  const piece = fc.constantFrom(
    ...[
      'a',
      'b c',
      ' ',
      "' '",
      '"x y"',
      '"\\""',
      '\\ ',
      "\\'",
      '""',
      "''",
      '\\\n',
      '"\\a"',
      '\\\\',
    ],
    ...['"\\\\"', '"\\\n"', "'\"'", '\t', 'é', '{port}', '"\'"', '=', '-'],
  );
  await fc.assert(
    fc.property(fc.array(piece, { minLength: 1, maxLength: 8 }), (pieces) => {
      const line = `start ${pieces.join('')}`;
      expect(splitShellWords(line)).toEqual({ ok: true, value: splitByShell(line) });
    }),
    { numRuns: 60 },
  );
});

test.each(['a | b', 'cd src && make', 'echo $HOME', 'echo "$HOME"', 'a > b', 'a; b', '`a`', '(a)'])(
  'shell syntax gives an error that says so: %s',
  (line) => {
    const words = splitShellWords(line);
    expect(words).toEqual({ ok: false, error: expect.stringMatching(/needs a shell: .*sh -c/) });
  },
);

test('quoted and escaped shell syntax is accepted', () => {
  const line = `sh -c 'a | b' "\\$x" \\$y`;
  expect(splitShellWords(line)).toEqual({ ok: true, value: ['sh', '-c', 'a | b', '$x', '$y'] });
});

test.each([
  ["echo 'a", 'add the closing'],
  ['echo "a\\"', 'add the closing'],
  ['echo \\', 'add the closing'],
  [' \n', 'write the command'],
])('an unclosed quote or an empty line is an error: %j', (line, fix) => {
  expect(splitShellWords(line)).toEqual({ ok: false, error: expect.stringContaining(fix) });
});

test('a value with spaces and quotes stays one word', () => {
  const command = commandWords('python3 {submission}/peer.py --port={port}', {
    submission: "/tmp/Ann's work; rm",
    port: '6001',
  });
  expect(command).toEqual(['python3', "/tmp/Ann's work; rm/peer.py", '--port=6001']);
});

test('other braces are unchanged, and doubled ones produce a literal placeholder', () => {
  const text = '{"a": 1} {X} {} f"{{port}}" {port}';
  expect(fillPlaceholders(text, { port: '1' })).toBe('{"a": 1} {X} {} f"{port}" 1');
});

test('an unknown placeholder gives an error that lists the valid ones', () => {
  const fill = () => fillPlaceholders('{prot}', { port: '1' }, 'peer.py');
  expect(fill).toThrow(SetupError);
  expect(fill).toThrow(/^peer\.py: there is no placeholder \{prot\}.*\{port\}/);
});

test('a placeholder without a value gives an error that lists those with one', () => {
  const fill = () => fillPlaceholders('{port}', { ip: '127.0.0.1' });
  expect(fill).toThrow(/^\{port\} has no value here: use \{ip\},/);
});

test('a placeholder is found wherever the adapter passes it to the program', () => {
  const plain = { name: 'x', seed: { run: 'seed' }, peer: { run: 'peer' } };
  const adapterWith = (more: object) => adapterSchema.parse({ ...plain, ...more });
  const placeholder = 'gossip-seconds';
  const places = [
    { peer: { run: `peer {${placeholder}}` } },
    { seed: { run: 'seed', answers: [{ after: '?', type: `{${placeholder}}` }] } },
    { environment: { EVERY: `{${placeholder}}` } },
    { replace: [{ in: 'a', find: 'b', with: `{${placeholder}}` }] },
  ];
  for (const place of places) expect(usesPlaceholder(adapterWith(place), placeholder)).toBe(true);
  expect(
    usesPlaceholder(adapterWith({ peer: { run: `peer {{${placeholder}}} {port}` } }), placeholder),
  ).toBe(false);
});
