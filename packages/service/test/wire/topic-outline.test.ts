import { Random } from '@hearsay/common/random';
import { mayMatchStarts } from '@hearsay/service/topic-lists/patterns';
import { keyOf, nameStartsOf } from '@hearsay/service/wire/topic-key';
import { outlineOf, PastTopics } from '@hearsay/service/wire/topic-outline';
import { expect, test } from 'vitest';

const covers = (outline: readonly string[], key: string) =>
  outline.some((one) => (one.endsWith('*') ? key.startsWith(one.slice(0, -1)) : one === key));

test('an outline covers all its keys within its bounds, also when it is shortened again', () => {
  const random = new Random(1);
  const anyKey = () => Array.from({ length: random.below(6) }, () => random.below(4)).join('');
  for (let round = 0; round < 200; round += 1) {
    const keys = Array.from({ length: random.below(100) }, anyKey);
    const [countMax, bytesMax] = [2 + random.below(40), 8 + random.below(300)];
    const outline = outlineOf(outlineOf(keys, countMax), Infinity, bytesMax);
    expect(keys.filter((key) => !covers(outline, key))).toEqual([]);
    expect(outline.length).toBeLessThanOrEqual(countMax);
    expect(JSON.stringify(outline).length).toBeLessThanOrEqual(bytesMax + 1);
    expect(outlineOf(keys, keys.length)).toEqual([...new Set(keys)]);
  }
});

test('the latest topics are known by their keys, and the older ones by a short outline', () => {
  const past = new PastTopics();
  for (let n = 1; n <= 10_000; n += 1) past.add(`user:${n}`, n);
  expect(past.since(9_999)).toEqual(['user:9999', 'user:10000']);
  expect(['user:7', 'news'].map((key) => covers(past.since(7), key))).toEqual([true, false]);
  past.condense();
  expect(past.since(1).length).toBeLessThan(100);
  expect(covers(past.since(10_000), 'user:10000')).toBe(true);
  expect(past.since(10_001)).toEqual([]);
});

test.each(['room:1', 'socket.io#/#é', 'hearsay:t:a.b', 'long '.repeat(30)])(
  'a pattern that matches a name may match each beginning of its key (%#)',
  (name) => {
    const key = keyOf(name);
    for (let length = 0; length <= key.length; length += 1)
      expect(mayMatchStarts(`${name}*`, nameStartsOf(key.slice(0, length)))).toBe(true);
    expect(mayMatchStarts('other*', nameStartsOf(key))).toBe(name.startsWith('long'));
  },
);
