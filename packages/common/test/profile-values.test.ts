import { expect, test } from 'vitest';
import { mergeTags, mergeTopics, parseTopic } from '../src/options/profile.js';
import { bytesOf, bytesText, exactBytesText } from '../src/sizes.js';

test.each(['16MB', '1.5MB', '0.9MB', '64kB', '1.3kB', '2GB'])(
  'the limit %s keeps its value',
  (typed) => {
    const printed = exactBytesText(bytesOf(typed));
    expect(printed).toBe(typed === '0.9MB' ? '921.6 kB' : typed.replace(/[kMG]B/, ' $&'));
    expect(bytesOf(printed)).toBe(bytesOf(typed));
  },
);

test.each([
  [0, '0 bytes', '0 bytes'],
  [1_023, '1023 bytes', '1023 bytes'],
  [1_500, '1.5 kB', '1500 bytes'],
  [16_777_216, '16 MB', '16 MB'],
  [2 ** 53, '8192 TB', '9007199254740992 bytes'],
])('%d bytes are shown as %s, and as a limit as %s', (bytes, ...texts) => {
  expect([bytesText(bytes), exactBytesText(bytes)]).toEqual(texts);
});

test('of several values for an own tag the last counts, and a warning names the other', () => {
  const warnings: string[] = [];
  const entries = ['role=web', 'dc=eu', 'role=db', 'dc=eu'].map((one) => one.split('='));
  const tags = mergeTags(entries as [string, string][], (line) => warnings.push(line));
  expect(tags).toEqual({ role: 'db', dc: 'eu' });
  expect(warnings).toEqual([expect.stringContaining('role=db replaces role=web')]);
});

test.each([
  [['a,rate=5', 'b', 'a,size=1kB', 'a'], { a: { rate: 5, size: 1_024 }, b: {} }, []],
  [['a,rate=5,rate=6'], { a: { rate: 6 } }, ['one rate, so 6 replaces 5']],
  [['a,size=1MB', 'a,size=2kB'], { a: { size: 2_048 } }, ['one size, so 2 kB replaces 1 MB']],
])('the topics %j lose no limit in silence', (texts, topics, parts) => {
  const warnings: string[] = [];
  const entries = texts.map(parseTopic).flatMap((parsed) => (parsed.ok ? parsed.value : []));
  expect(mergeTopics(entries, (line) => warnings.push(line))).toEqual(topics);
  expect(warnings).toEqual(parts.map((part) => expect.stringContaining(part)));
});
