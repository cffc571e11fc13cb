import {
  DigestSet,
  type EvictedDigest,
  hashMessage,
  MessageHashCache,
  SlidingBitSet,
} from '@hearsay/peer/gossip/seen-messages';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('recentTextsMin: at least so many of the newest are found, and none older than twice as many', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 50 }), fc.nat(500), (min, count) => {
      const identities = new MessageHashCache(min);
      const all = Array.from({ length: count }, (_, n) => `message ${n}`);
      for (const text of all) identities.add(identities.hashOf(text));
      const numbers = all.slice(-min).map((text) => identities.find(text)?.number);
      expect(numbers).toEqual(all.map((_, n) => n).slice(-min));
      expect(all.slice(0, -2 * min).some((text) => identities.find(text))).toBe(false);
      expect(identities.find(`message ${count}`)).toBeUndefined();
    }),
  );
});

test('a message has the same hash and number, whether it is cached or not', () => {
  const identities = new MessageHashCache(4);
  const hashed = identities.hashOf('a');
  expect(hashed).toEqual(hashMessage('a'));
  expect(identities.find('a')).toBeUndefined();
  const kept = identities.add(hashed);
  expect(kept).toEqual({ ...hashMessage('a'), number: 0 });
  expect(identities.hashOf('a')).toBe(kept);
  expect(identities.add(hashMessage('a'))).toBe(kept);
  expect(identities.add(hashMessage('b')).number).toBe(1);
});

test('behaves like a set of the numbers up to the highest, and accepts no number older than its window', async () => {
  // A busy peer that runs for weeks counts beyond 32-bit integers.
  const firsts = fc.oneof(fc.nat(5_000), fc.constant(2 ** 32 - 100));
  const steps = fc.array(fc.integer({ min: -150, max: 200 }), { size: 'max', maxLength: 200 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 100 }), firsts, steps, (min, first, deltas) => {
      const numbers = new SlidingBitSet(min);
      const all = new Set<number>();
      let highest = first;
      for (const delta of [0, ...deltas]) {
        const number = Math.max(0, highest + delta);
        numbers.add(number);
        all.add(number);
        highest = Math.max(highest, number);
        for (let near = Math.max(0, highest - min + 1); near <= highest + 1; near += 1) {
          if (numbers.has(near) !== all.has(near)) {
            expect.fail(`${near} of ${highest}, after ${number}`);
          }
        }
      }
      // Lower numbers may be forgotten, but none may be invented.
      for (let number = Math.max(0, first - 200); number <= highest; number += 1) {
        if (numbers.has(number)) expect(all.has(number)).toBe(true);
      }
    }),
  );
});

/** A simple model: digests as texts in a Map, which keeps the order of arrival. */
class ModelDigestSet {
  private readonly entries = new Map<string, { readonly atMs: number; readonly stampMs: number }>();

  constructor(private readonly entriesMax: number) {}

  get size(): number {
    return this.entries.size;
  }

  has(key: string): boolean {
    return this.entries.has(key);
  }

  /** The keys, oldest first. */
  get keys(): string[] {
    return [...this.entries.keys()];
  }

  add(key: string, atMs: number, stampMs: number): EvictedDigest | undefined {
    const [oldest] = this.entries;
    const evicted = this.size === this.entriesMax ? oldest : undefined;
    if (evicted !== undefined) this.entries.delete(evicted[0]);
    this.entries.set(key, { atMs, stampMs });
    return (
      evicted && {
        stampMs: 1_000 * Math.ceil(evicted[1].stampMs / 1_000),
        addedAtMs: wholeSecondMs(evicted[1].atMs) + 1_000,
      }
    );
  }

  forgetBefore(beforeMs: number): number | undefined {
    const stampsMs: number[] = [];
    for (const [key, { atMs, stampMs }] of this.entries) {
      if (wholeSecondMs(atMs) >= wholeSecondMs(beforeMs)) continue;
      stampsMs.push(1_000 * Math.ceil(stampMs / 1_000));
      this.entries.delete(key);
    }
    return stampsMs.length === 0 ? undefined : Math.max(...stampsMs);
  }
}

function wholeSecondMs(ms: number): number {
  return 1_000 * Math.floor(ms / 1_000);
}

/** Lower halves that start in the same few slots of any table, including its last ones. */
const collidingLow = fc
  .tuple(fc.constantFrom(0, 1, 2, 0x3ff, 0x7fe, 0x7ff, 0xffff_ffff), fc.nat(7))
  .map(([slot, above]) => (slot ^ (above << 12)) >>> 0);

const digest = fc.tuple(fc.nat(40), collidingLow);

const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: fc.constant('add' as const), digest }) },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant('forget' as const), ageMs: fc.nat(30_000) }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('flood' as const),
        count: fc.nat(1_300),
        salt: fc.nat(5),
      }),
    },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.nat(4_000) }) },
  ),
  { maxLength: 60 },
);

test('A8: the digest set behaves like a set in order of arrival, with any collisions, growth, expiry and eviction', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(steps, fc.constantFrom(1_024, 2_048, 4_096), (script, entriesMax) => {
      const set = new DigestSet(entriesMax);
      const model = new ModelDigestSet(entriesMax);
      const seen: [number, number][] = [];
      let nowMs = 500;
      const add = (high: number, low: number) => {
        const key = `${high},${low}`;
        expect(set.has(high, low)).toBe(model.has(key));
        if (model.has(key)) return;
        seen.push([high, low]);
        const stampMs = nowMs + 700 * (high % 3);
        expect(set.add(high, low, nowMs, stampMs)).toEqual(model.add(key, nowMs, stampMs));
      };
      for (const step of script) {
        if (step.kind === 'add') add(...step.digest);
        else if (step.kind === 'pass') nowMs += step.ms;
        else if (step.kind === 'flood') {
          // Long chains: runs of neighboring slots, with a few digests per slot.
          for (let n = 0; n < step.count; n += 1) {
            add(1_000 * (1 + step.salt) + Math.floor(n / 300), (n * 7) % 300);
          }
        } else {
          const beforeMs = nowMs - step.ageMs;
          expect(set.forgetBefore(beforeMs)).toBe(model.forgetBefore(beforeMs));
        }
        expect(set.size).toBe(model.size);
      }
      const addedAfter = new Map(model.keys.toReversed().map((key, others) => [key, others]));
      for (const [high, low] of seen) {
        const key = `${high},${low}`;
        const isSame = set.addedAfter(high, low) === addedAfter.get(key);
        if (!isSame || set.has(high, low) !== model.has(key)) {
          throw new Error(`the two differ on ${key}`);
        }
      }
    }),
    { numRuns: 60 },
  );
});

test('messageHashesMax: the set holds exactly its limit, and evicts the oldest', () => {
  const set = new DigestSet(1_024);
  for (let n = 0; n < 1_024; n += 1) expect(set.add(n, n, 1_000 * n, 77_001 + n)).toBeUndefined();
  expect(set.size).toBe(1_024);
  expect(set.has(0, 0)).toBe(true);
  const evicted = set.add(5_000, 5_000, 2_000_000, 0);
  expect(evicted).toEqual({ stampMs: 78_000, addedAtMs: 1_000 });
  expect(set.size).toBe(1_024);
  expect([set.has(0, 0), set.has(1, 1), set.has(5_000, 5_000)]).toEqual([false, true, true]);
});

test('messageHashesMax: a limit that is not a power of two is rounded up', () => {
  const set = new DigestSet(1_500);
  for (let n = 0; n < 2_048; n += 1) expect(set.add(n, n, 0, 0)).toBeUndefined();
  expect(set.add(9_999, 9_999, 0, 0)).toEqual({ stampMs: 0, addedAtMs: 1_000 });
  expect(set.size).toBe(2_048);
});

test('A8: a set that grows after evictions loses no digest, and evicts in the same order', () => {
  const set = new DigestSet(4_096);
  for (let n = 0; n < 1_024; n += 1) set.add(n, n, 1_000 * n, 0);
  set.forgetBefore(600_000);
  for (let n = 1_024; n < 1_800; n += 1) set.add(n, n, 1_000 * n, 0);
  expect(set.size).toBe(1_200);
  set.forgetBefore(1_500_000);
  const held = Array.from({ length: 1_800 }, (_, n) => n).filter((n) => set.has(n, n));
  expect(held).toEqual(Array.from({ length: 300 }, (_, n) => 1_500 + n));
});

test('two digests that share 32 bits are different', () => {
  const set = new DigestSet(1_024);
  set.add(1, 2, 0, 0);
  expect([set.has(1, 2), set.has(2, 2), set.has(1, 1)]).toEqual([true, false, false]);
});
