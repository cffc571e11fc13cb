import { describe, expect, test, vi } from 'vitest';
import { BoundedMap } from '../src/bounded-map.js';

function fullMap(): { map: BoundedMap<string, number>; evicted: string[] } {
  const evicted: string[] = [];
  const map = new BoundedMap<string, number>(2, (value, key) => {
    evicted.push(`${key}=${value} leaves ${[...map.keys()]}`);
  });
  map.set('a', 1).set('b', 2);
  return { map, evicted };
}

describe('a full bounded map', () => {
  test('evicts its oldest entry for a new key, and reports that before it adds the key', () => {
    const { map, evicted } = fullMap();
    map.set('c', 3);
    expect([...map.keys()]).toEqual(['b', 'c']);
    expect(evicted).toEqual(['a=1 leaves b']);
  });

  test('evicts nothing for a known key, which keeps its age', () => {
    const { map, evicted } = fullMap();
    map.set('b', 8).set('a', 9);
    expect([...map.values()]).toEqual([9, 8]);
    expect(evicted).toEqual([]);
  });

  test('evicts last the entry that was made the newest', () => {
    const { map } = fullMap();
    map.setNewest('a', 9);
    map.set('c', 3);
    expect([...map.values()]).toEqual([9, 3]);
  });

  test('keeps its bound in getOrInsert, which inserts only a missing key', () => {
    const { map, evicted } = fullMap();
    expect([map.getOrInsert('a', 9), map.getOrInsert('c', 3)]).toEqual([1, 3]);
    expect([...map.keys()]).toEqual(['b', 'c']);
    expect(evicted).toEqual(['a=1 leaves b']);
  });

  test('keeps its bound in getOrInsertComputed, which computes only a missing value', () => {
    const { map, evicted } = fullMap();
    const lengthOf = vi.fn((key: string) => key.length);
    expect(['a', 'new'].map((key) => map.getOrInsertComputed(key, lengthOf))).toEqual([1, 3]);
    expect(lengthOf.mock.calls).toEqual([['new']]);
    expect([...map.keys()]).toEqual(['b', 'new']);
    expect(evicted).toEqual(['a=1 leaves b']);
  });
});

test('a bounded map takes a stored undefined for a value, as every map does', () => {
  const map = new BoundedMap<string, number | undefined>(2).set('a', undefined);
  expect(map.getOrInsert('a', 1)).toBeUndefined();
});
