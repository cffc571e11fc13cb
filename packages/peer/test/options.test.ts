/** The flags for names, tags, topics and handlers. */

import { setFlagsFromString } from 'node:v8';
import { readCommandLine } from '@hearsay/runtime/cli/command-line';
import { expect, test } from 'vitest';
import { peerProgram } from '../src/cli/run-peer.js';
import { completeSettings, conflictIn, peerDefaults } from '../src/settings/options.js';

const read = (...words: string[]) => readCommandLine(peerProgram, words);

test('tags, topics and handlers can be given several times', () => {
  const words = [
    ...['--tag', 'role=web', '--tag', 'query=a=b,c', '--tag', 'empty='],
    ...['--topic', 'builds,rate=0.5,size=1.5kB', '--topic', 'news'],
    ...['--on', 'message:builds=A=1 ./deploy.sh', '--on', 'dead=./restart.sh'],
  ];
  expect(read(...words)).toMatchObject({
    values: {
      tags: Object.entries({ role: 'web', query: 'a=b,c', empty: '' }),
      topics: [
        ['builds', { rate: 0.5 }],
        ['builds', { size: 1_536 }],
        ['news', {}],
      ],
      on: [
        { event: 'message', filter: 'builds', command: 'A=1 ./deploy.sh' },
        { event: 'dead', filter: undefined, command: './restart.sh' },
      ],
    },
  });
});

test.each([
  ['--name', 'a\x1b[2J', 'use 1 to 64 printable characters'],
  ['--tag', 'web', 'Use KEY=VALUE'],
  ['--tag', '=web', 'cannot be the name of a tag'],
  ['--topic', 'builds,news', 'one topic for each flag'],
  ['--topic', 'builds,rate=0', 'invalid rate'],
  ['--topic', 'builds,size=17MB', 'invalid size'],
  ['--topic', 'builds,size=big', 'invalid size'],
  ['--on', './deploy.sh', 'Use EVENT=COMMAND'],
  ['--on', 'member-failed=x', 'Did you mean dead?'],
  ['--on', 'mesage=x', 'Did you mean message?'],
  ['--on', 'dead:web=x', 'write dead=COMMAND'],
  ['--on', 'message:=x', 'cannot be the name of a topic'],
  ['--on', 'query:disk free=df', 'one word'],
])('%s %j is refused: %s', (flag, value, advice) => {
  expect(read(flag, value)).toMatchObject({ code: 2, stderr: expect.stringContaining(advice) });
});

test('a tag of 10 kB is a usage error that names the limit and does not repeat the tag', () => {
  expect(read('--tag', `notes=${'x'.repeat(10_240)}`)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^.{0,400}768 bytes together, but the tag notes has 10240/),
  });
});

test('two handlers for the same queries exclude each other, and two for messages do not', () => {
  const conflictOf = (on: string) => {
    const line = read('--on', `${on}=a`, '--on', `${on}=b`);
    return line.kind === 'run' ? conflictIn(line.values) : line;
  };
  expect(conflictOf('query')).toContain('only one handler can answer');
  expect(conflictOf('message')).toBeUndefined();
});

test('the settings of all peers have one shape in V8, however they were given', () => {
  setFlagsFromString('--allow-natives-syntax');
  const haveSameShape = new Function('a', 'b', 'return %HaveSameMap(a, b)');
  const [first, ...others] = Array.from({ length: 100 }, (_, n) =>
    completeSettings(n % 2 === 0 ? { forwardsOnly: true, strikesMax: n } : peerDefaults),
  ).slice(50);
  expect(others.filter((one) => !haveSameShape(first, one))).toEqual([]);
});
