/** Which peers a seed names, if the list is too long to name all. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { PeerSampler } from '../src/membership/peer-sampler.js';
import { SeedHarness } from './seed-harness.js';

const idOf = (n: number) => `10.0.${n >> 8}.${n & 255}:6001`;

function samplerWith(count: number, namedMax: number, secret = 'a'): PeerSampler {
  const rooms = new PeerSampler(namedMax, secret);
  for (let n = 0; n < count; n += 1) rooms.add(idOf(n));
  return rooms;
}

describe('the groups of a long list', () => {
  test('after any changes, a peer gets a few listed peers of its group, in order, and they get it too', async () => {
    const change = fc.tuple(fc.nat(60), fc.boolean());
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 200 }), fc.string(), (changes, secret) => {
        const rooms = new PeerSampler(10, secret);
        const listed = new Set<string>();
        for (const [n, comes] of changes) {
          if (comes === listed.has(idOf(n))) continue;
          if (comes) rooms.add(idOf(n));
          else rooms.delete(idOf(n));
          if (comes) listed.add(idOf(n));
          else listed.delete(idOf(n));
        }
        const order = [...listed];
        for (const id of listed) {
          const sample = rooms.sampleFor(id);
          expect(new Set(sample).size).toBe(sample.length);
          expect(sample.length).toBeLessThanOrEqual(10);
          const places = sample.map((other) => order.indexOf(other));
          expect(places).toEqual(places.toSorted((a, b) => a - b));
          expect(places[0] ?? 0).toBeGreaterThanOrEqual(0);
          if (sample.length === 10) continue; // Peers beyond the limit are not named.
          expect(sample).toContain(id);
          for (const other of sample) {
            const back = rooms.sampleFor(other);
            expect(back.length === 10 || back.includes(id)).toBe(true);
          }
        }
      }),
    );
  });

  test('are nearly as large as a list allows, and all pairs of peers are equally often in one', {
    tags: 'slow',
  }, () => {
    const rooms = samplerWith(20_000, 1_000);
    const counts = Array.from({ length: 200 }, (_, n) => rooms.sampleFor(idOf(97 * n)).length);
    expect(Math.max(...counts)).toBeLessThan(1_000);
    expect(Math.min(...counts)).toBeGreaterThan(250);
    const all = Array.from({ length: 200 }, (_, n) => rooms.sampleFor(idOf(97 * n))).flat();
    const older = new Set(Array.from({ length: 10_000 }, (_, n) => idOf(n)));
    const share = all.filter((id) => older.has(id)).length / all.length;
    expect(share).toBeCloseTo(0.5, 1);
  });

  test('A6: keep the network connected, and are different with another secret', {
    tags: 'slow',
  }, () => {
    const rooms = samplerWith(5_000, 100);
    const reached = new Set([idOf(0)]);
    for (const id of reached) for (const other of rooms.sampleFor(id)) reached.add(other);
    expect(reached.size).toBe(5_000);
    const others = samplerWith(5_000, 100, 'b').sampleFor(idOf(0));
    expect(others.filter((id) => rooms.sampleFor(idOf(0)).includes(id)).length).toBeLessThan(20);
  });
});

describe('peersPerListMax, sampledPeersMax: a seed', () => {
  const ids = Array.from({ length: 24 }, (_, n) => `127.0.0.1:${6_001 + n}`);

  test.each([
    ['at', 24, 24],
    ['above', 10, 8],
  ])('with as many peers as a list holds, or more (%s the limit)', (_, peersPerListMax, most) => {
    const harness = new SeedHarness({ limits: { peersPerListMax, sampledPeersMax: 8 } });
    const peers = ids.map((id) => harness.join(id));
    const lists = peers.map(({ connection }) => {
      const before = connection?.received.length ?? 0;
      connection?.send(`${ids[peers.findIndex((peer) => peer.connection === connection)]}\n`);
      harness.run(10);
      return connection?.received.slice(before).trimEnd().split(',') ?? [];
    });
    expect(Math.max(...lists.map((list) => list.length))).toBeLessThanOrEqual(most + 1);
    if (most === 24) expect(lists[0]?.toSorted()).toEqual(ids);
    expect(new Set(lists.flat()).size).toBe(24);
    expect(lists.map((list) => list.at(-1))).toEqual(ids);
    harness.run(1_000);
    const status = harness.records('seed-status').at(-1);
    expect(status?.peers).toEqual(ids.slice(0, peersPerListMax));
    expect(status?.listed).toBe(most === 24 ? undefined : 24);
  });
});

test.each([
  ['at', 5, 0],
  ['above', 6, 1],
])(
  'seedUnidentifiedMax: %s the limit of visitors the registered peers stay connected',
  (_, count, evicted) => {
    const harness = new SeedHarness({ limits: { seedUnidentifiedMax: 5 } });
    const peers = ['127.0.0.1:6001', '127.0.0.1:6002'].map((id) => harness.join(id));
    harness.run(10);
    const unidentified = Array.from({ length: count }, () => harness.connectAndSend(''));
    harness.run(10);
    expect(unidentified.filter(({ ended }) => ended)).toHaveLength(evicted);
    expect(peers.every(({ connection }) => connection?.open)).toBe(true);
  },
);
