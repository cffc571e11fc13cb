/**
 * One small network of real processes, from the first seed to a killed peer that comes back: each
 * test is a chapter, and its log files are the evidence. The intervals are short, so that all of it
 * takes some ten seconds.
 *
 * @module-tag core
 */
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { beforeAll, expect, test } from 'vitest';
import { RealNetwork } from './real-network.js';

const livenessMs = 400;
const flags = ['--gossip-interval', '250ms', '--liveness-interval', `${livenessMs}ms`, '--quiet'];
const seedCount = 3;
const majority = 2;

const scene = new RealNetwork();
let peers: NodeProcess[];

beforeAll(async () => {
  await scene.startSeeds(seedCount);
  peers = await scene.startPeers(5, [...flags, '--gossip-count', '4']);
  await scene.untilFormed(peers, 2);
});

test('A3: each peer registers with ⌊n/2⌋+1 seeds, which list it', () => {
  for (const peer of peers) {
    const [reached] = scene.records(peer, 'majority-reached');
    expect(reached).toMatchObject({ registered: majority });
    const listing = scene.seeds.filter((seed) =>
      scene.records(seed, 'listed').some((record) => record.peer === peer.address),
    );
    expect(listing.length, peer.address).toBeGreaterThanOrEqual(majority);
  }
});

test('A4, A5: each peer logs the lists that it received, and connects to peers in them', () => {
  for (const peer of peers) {
    expect(scene.records(peer, 'list').length).toBeGreaterThanOrEqual(majority);
    const others = new Set(peers.map(({ address }) => address));
    for (const { neighbor } of scene.records(peer, 'neighbor')) {
      expect(others).toContain(neighbor);
      expect(neighbor).not.toBe(peer.address);
    }
  }
});

test('A7 to A9: each peer makes as many messages as it was told, and every peer logs each of the others once', async () => {
  await scene.until('each peer has made all its messages', () =>
    peers.every((peer) => scene.records(peer, 'gossip-made').length === 4),
  );
  const made = scene.generatedSince(peers, 0);
  expect(made.size).toBe(4 * peers.length);
  await scene.until('every message reaches every peer', () =>
    peers.every((peer) => scene.hasAll(peer, made)),
  );
  for (const peer of peers) {
    const received = scene.received(peer);
    expect(new Set(received).size).toBe(received.length);
    expect(received.filter((message) => message.includes(`:${peer.address}:`))).toEqual([]);
  }
});

test('A10 to A12: a killed peer is reported after three strikes, and each seed that lists it removes it and no other', async () => {
  const [victim, ...others] = peers as [NodeProcess, ...NodeProcess[]];
  const listing = scene.seeds.filter((seed) =>
    scene.records(seed, 'listed').some(({ peer }) => peer === victim.address),
  );
  victim.kill();
  await scene.until('every seed that lists it removes it', () =>
    listing.every((seed) => scene.records(seed, 'removed').length > 0),
  );
  for (const seed of listing) {
    expect(scene.records(seed, 'removed').map(({ peer }) => peer)).toEqual([victim.address]);
  }
  const reporters = others.filter((peer) => scene.records(peer, 'dead-reported').length > 0);
  expect(reporters.length).toBeGreaterThan(0);
  for (const reporter of reporters) {
    const strikes = scene.records(reporter, 'strike').map((record) => record.strikes);
    expect(strikes.slice(-3)).toEqual([1, 2, 3]);
  }
});

test('a newcomer takes the place of the killed peer, and gossips with the others', async () => {
  const [newcomer] = (await scene.startPeers(1, flags)) as [NodeProcess];
  await scene.until('its messages reach all living peers', () =>
    peers
      .slice(1)
      .every((peer) => scene.received(peer).some((m) => m.includes(`:${newcomer.address}:`))),
  );
});
