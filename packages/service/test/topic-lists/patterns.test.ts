/**
 * Patterns follow the rules of Redis. test/e2e/redis.test.ts compares them with a real server.
 *
 * @module-tag slow
 */
import { LIMITS } from '@hearsay/common/limits';
import { bytesOfName, isNameUpTo, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import { matchesTopic, PatternMap } from '@hearsay/service/topic-lists/patterns';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const seeded = { seed: 67, numRuns: 500 };
const textsOf = (characters: string, minLength = 1) =>
  fc.string({ unit: fc.constantFrom(...characters), minLength, maxLength: 7 });

test.each([
  ['user:*', ['user:', 'user:a/b.c\nd'], ['user', 'a user:1']],
  ['h?llo', ['hello', 'h/llo'], ['hllo', 'héllo']],
  ['h[ae]llo', ['hallo', 'hello'], ['hillo', 'haello']],
  ['h[^e]llo', ['hallo'], ['hello', 'hllo']],
  ['[c-a]', ['a', 'b', 'c'], ['d', '-']],
  ['a\\*', ['a*'], ['ab', 'a\\*']],
  ['[\\]]\\', [']\\'], [']']],
  ['[ab', ['a', 'b'], ['[ab']],
  ['*é*ß', ['café groß'], ['cafe groß']],
])('the pattern %s matches %j, but not %j', (pattern, matching, others) => {
  expect([...matching, ...others].filter((one) => matchesTopic(pattern, one))).toEqual(matching);
});

test('stars and question marks match as they do in a regular expression', async () => {
  const property = fc.property(textsOf('ab*?'), textsOf('ab'), (pattern, topic) => {
    const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
    expect(matchesTopic(pattern, topic)).toBe(expression.test(topic));
  });
  await fc.assert(property, seeded);
});

test('the longest patterns end even if they would make a regular expression backtrack for ever', () => {
  const topic = 'a'.repeat(LIMITS.topicBytesMax);
  for (const part of ['*a', '*?', '*[a]']) {
    const pattern = part.repeat(LIMITS.patternBytesMax / part.length - 1);
    expect([matchesTopic(`${pattern}b`, topic), matchesTopic(pattern, topic)]).toEqual([
      false,
      true,
    ]);
  }
});

test.each([
  ['ab*', 'ab'],
  ['ab**?', 'ab'],
  ['aé*?[]^-\\', 'aé*[]-\\'],
])(
  'a map of patterns from %s finds exactly those that match, after any changes',
  async (from, of) => {
    const texts = (characters: string) =>
      textsOf(characters, 0).map((one) => one || nameOfBytes(''));
    const change = fc.tuple(texts(from), fc.option(fc.nat(), { freq: 2 }), texts(of));
    const property = fc.property(fc.array(change, { minLength: 40, maxLength: 60 }), (changes) => {
      const [map, plain] = [new PatternMap<number>(), new Map<string, number>()];
      for (const [value, [pattern, place, topic]] of changes.entries()) {
        map.matching(topic);
        expect(map.get(pattern)).toBe(plain.get(pattern));
        const removed = place === null ? topic : [...plain.keys()][place % plain.size];
        for (const one of [map, plain]) {
          one.delete(removed ?? topic);
          one.set(pattern, value);
        }
        const expected = [...plain].flatMap(([one, its]) => (matchesTopic(one, topic) ? its : []));
        expect([map.size, map.matching(topic).toSorted()]).toEqual([plain.size, expected.sort()]);
      }
      expect([...map.values()].sort()).toEqual([...plain.values()].sort());
      for (const pattern of plain.keys()) map.delete(pattern);
      expect([map.size, map.weight, ...map.values()]).toEqual([0, 0]);
    });
    await fc.assert(property, { ...seeded, numRuns: 100 });
  },
);

test.each([
  ['events.*.user#', 'events.paid.user#'],
  ['*.user#', 'paid.user#'],
  ['*:user#:*', 'paid:user#:today'],
  ['a.*.user#.*.b', 'a.paid.user#.today.b'],
  ['user#.*', 'user#.paid'],
  ['room:?:#', 'room:a:#'],
  ['[ab]x#y*', 'bx#yz'],
  [`${'long.'.repeat(20)}*.#`, `${'long.'.repeat(20)}a.#`],
  [`*.#${'.long'.repeat(20)}`, `a.#${'.long'.repeat(20)}`],
])('a search among thousands of patterns like %s reads few of them', (pattern, topic) => {
  const map = new PatternMap<number>();
  for (let n = 0; n < 3_000; n += 1) map.set(pattern.replace('#', `${n}`), n);
  expect(map.matching(topic.replace('#', '1717'))).toEqual([1717]);
  expect(map.steps).toBeLessThan(5 * topic.length + 100);
});

test('many stars or a long ending cost a search no more than their weight', () => {
  for (const pattern of [`${'*a'.repeat(500)}*b*`, `*${'a'.repeat(1_000)}b`]) {
    const map = new PatternMap<true>();
    map.set(pattern, true);
    expect(map.matching('a'.repeat(LIMITS.topicBytesMax))).toEqual([]);
    expect(map.steps).toBeLessThan(map.weight * LIMITS.topicBytesMax + 2 * pattern.length);
  }
});

test('any bytes are a valid name of their own, and well-formed text is its UTF-8', async () => {
  const bytes = fc.oneof(
    fc.uint8Array().map((one) => Buffer.from(one)),
    fc.string({ unit: 'binary' }).map((one) => Buffer.from(one)),
  );
  const property = fc.property(bytes, bytes, (first, second) => {
    const given = Buffer.concat([first, second]).toString('latin1');
    expect(bytesOfName(nameOfBytes(given))).toBe(given);
    expect(isNameUpTo(nameOfBytes(given), LIMITS.topicBytesMax)).toBe(true);
  });
  await fc.assert(property, seeded);
  expect(nameOfBytes(Buffer.from('\ufeffé💀').toString('latin1'))).toBe('\ufeffé💀');
  // The first is not text, and the second has the bytes of é.
  expect(['\ud83d', '\udcc3\udca9'].map((one) => isNameUpTo(one, 10))).toEqual([false, false]);
});
