import { describe, expect, test } from 'vitest';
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

  test('creates only a value that is missing', () => {
    const { map } = fullMap();
    expect([map.getOrCreate('a', () => 9), map.getOrCreate('c', () => 3)]).toEqual([1, 3]);
    expect([...map.keys()]).toEqual(['b', 'c']);
  });
});
