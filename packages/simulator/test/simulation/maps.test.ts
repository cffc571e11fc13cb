/**
 * Runs in which users change shared maps, and defects of the maps that such runs find.
 *
 * @module-tag slow
 */
import { CatchUp } from '@hearsay/service/maps/catch-up';
import { MapCopy } from '@hearsay/service/maps/map-copy';
import { Replica } from '@hearsay/service/maps/replica';
import { Replication } from '@hearsay/service/maps/replication';
import { Clocks } from '@hearsay/service/members/clocks';
import { type Plan, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { randomMapsPlan } from '@hearsay/simulator/plans/random-plan';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

/** Peer 1 is cut off for a while, peer 3 restarts, and peer 4 dies for good. */
const plan: Plan = parsePlan({
  peers: 4,
  seeds: 1,
  forMs: 30_000,
  talkers: 0,
  peer: { livenessIntervalMs: 1_000 },
  maps: { keys: 20, callIntervalMs: 200, dataDir: true },
  limits: { mapTombstonesMax: 2 },
  faults: [
    {
      kind: 'cut',
      atMs: 10_000,
      forMs: 15_000,
      from: ['peer 1'],
      to: ['peer 2', 'peer 3', 'peer 4'],
    },
    { kind: 'crash', atMs: 16_000, forMs: 1_000, node: 'peer 3' },
    { kind: 'crash', atMs: 29_000, forMs: null, node: 'peer 4', death: 'silent' },
  ],
});

test('all properties hold in a plan with a partition and crashes, and in random plans', () => {
  for (const one of [plan, ...[1, 2, 3, 4, 5].map(randomMapsPlan)])
    expect(play(one).breaches.flatMap(breachLines)).toEqual([]);
});

test.each<[Property, string, () => void]>([
  ['maps-agree', 'never fetch', () => replace(Replication.prototype, 'dueMsOf', () => Infinity)],
  [
    'maps-agree',
    'ignore the deletions that others have forgotten',
    () => replace(Replica.prototype, 'removeRanges', () => {}),
  ],
  [
    'deleted-stays-deleted',
    'rely on tombstones alone',
    () => {
      replace(Replica.prototype, 'deltaAfter', (real) => real(new Map()));
      replace(Replica.prototype, 'lastOf', () => 0);
      const { merge } = Replica.prototype;
      vi.spyOn(Replica.prototype, 'merge').mockImplementation(function (
        this: Replica,
        delta,
        stampNow,
      ) {
        for (const writer of this.writers.values()) writer.last = 0;
        return merge.call(this, delta, stampNow);
      });
    },
  ],
  [
    'ephemeral-if-held',
    'keep the entries of dead members',
    () => replace(MapCopy.prototype, 'accepts', () => true),
  ],
  [
    'last-writer-wins',
    'keep the first value of a key',
    () =>
      replace(Replica.prototype, 'add', (real, entry: { write: { stamp: number } }) =>
        real({ ...entry, write: { ...entry.write, stamp: -entry.write.stamp } }),
      ),
  ],
])('%s finds peers that %s', (property, _, addDefect) => {
  addDefect();
  expect(play(plan).breaches[0]?.property).toBe(property);
});

const apart = {
  kind: 'cut' as const,
  atMs: 3_000,
  forMs: 9_000,
  from: ['peer 1'],
  to: ['peer 2', 'peer 3'],
};
const ahead = { kind: 'clock', atMs: 0, node: 'peer 3', jumpMs: 3_600_000 } as const;

test.each<[Property, string, PlanInput, () => void]>([
  [
    'ready-means-caught-up',
    'are ready before the maps have arrived',
    { faults: [{ kind: 'deploy', atMs: 9_000, nodes: ['peer 1', 'peer 2'] }] },
    () => replace(CatchUp.prototype, 'whyNot', () => undefined),
  ],
  [
    'one-owner',
    'own keys with a refused clock',
    { faults: [{ ...ahead, forMs: 12_000 }] },
    () => replace(Clocks.prototype, 'read', () => {}),
  ],
  [
    'last-writer-wins',
    'let a future deletion raise the stamps of all keys',
    { limits: { mapTombstonesMax: 8 }, faults: [{ ...ahead, forMs: 2_000 }, apart] },
    () => replace(MapCopy.prototype, 'stampNow', () => Infinity),
  ],
  [
    'ephemeral-if-held',
    'evict as soon as the maps are full',
    { limits: { mapEntriesMax: 80 }, faults: [apart] },
    () =>
      vi
        .spyOn(Replica.prototype as unknown as { hasTooMany: boolean }, 'hasTooMany', 'get')
        .mockImplementation(function (this: Replica) {
          return this.count > 80;
        }),
  ],
])('%s finds peers that %s, and passes without that defect', (property, _, own, addDefect) => {
  const one = parsePlan({
    peers: 3,
    seeds: 1,
    joinMs: 0,
    forMs: 12_000,
    talkers: 0,
    peer: { livenessIntervalMs: 1_000 },
    maps: { keys: 60, callIntervalMs: 100 },
    ...own,
    limits: { framePartBytesMax: 100, streamWindowBytes: 1_000, ...own.limits },
  });
  expect(play(one).breaches.flatMap(breachLines)).toEqual([]);
  addDefect();
  expect(play(one).breaches[0]?.property).toBe(property);
});
