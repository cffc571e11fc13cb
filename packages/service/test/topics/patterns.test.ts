/** Patterns follow the rules of Redis. test/e2e/redis.test.ts compares them with a real server. */
import { LIMITS } from '@hearsay/common/limits';
import { bytesOfName, isNameUpTo, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import { matchesTopic, PatternMap } from '@hearsay/service/topics/patterns';
import fc from 'fast-check';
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

test('stars and question marks match as they do in a regular expression', () => {
  const property = fc.property(textsOf('ab*?'), textsOf('ab'), (pattern, topic) => {
    const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
    expect(matchesTopic(pattern, topic)).toBe(expression.test(topic));
  });
  fc.assert(property, seeded);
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

test('a map finds exactly the patterns that match, after any changes', { tags: 'slow' }, () => {
  const changes = fc.array(fc.tuple(textsOf('ab*?[\\'), fc.boolean(), textsOf('ab')), {
    maxLength: 40,
  });
  const property = fc.property(changes, (steps) => {
    const [map, present] = [new PatternMap<string>(), new Set<string>()];
    for (const [pattern, isAdded, topic] of steps) {
      map.matching(topic);
      const [oldest = pattern] = present;
      if (isAdded) map.set(pattern, pattern);
      else map.delete(oldest);
      if (isAdded) present.add(pattern);
      else present.delete(oldest);
      const expected = [...present].filter((one) => matchesTopic(one, topic));
      expect([map.size, map.matching(topic).toSorted()]).toEqual([present.size, expected.sort()]);
    }
  });
  fc.assert(property, seeded);
});

test('any bytes are a valid name of their own, and well-formed text is its UTF-8', {
  tags: 'slow',
}, () => {
  const bytes = fc.oneof(
    fc.uint8Array().map((one) => Buffer.from(one)),
    fc.string({ unit: 'binary' }).map((one) => Buffer.from(one)),
  );
  const property = fc.property(bytes, bytes, (first, second) => {
    const given = Buffer.concat([first, second]).toString('latin1');
    expect(bytesOfName(nameOfBytes(given))).toBe(given);
    expect(isNameUpTo(nameOfBytes(given), LIMITS.topicBytesMax)).toBe(true);
  });
  fc.assert(property, seeded);
  expect(nameOfBytes(Buffer.from('\ufeffé💀').toString('latin1'))).toBe('\ufeffé💀');
  // The first is not text, and the second has the bytes of é.
  expect(['\ud83d', '\udcc3\udca9'].map((one) => isNameUpTo(one, 10))).toEqual([false, false]);
});
