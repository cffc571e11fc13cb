/** Peers that no seed lists, and how many of them a peer accepts. */

import { lastRecordOf, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingPeer,
  hearsaySeed,
  idsOf,
  neighborsOf,
  registeringAddress,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

/** A peer whose seed lists some unavailable peers, and `guestCount` unlisted ones that connect. */
function peerWithUnlistedDialers(guestCount: number, neighborsMax = 64) {
  const cluster = new TestCluster({ seeds: 1, peer: { neighborsMax } });
  const { simulator } = cluster;
  const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...idsOf(3)));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 1_000 });
  const dialers = idsOf(guestCount, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
  simulator.run({ forMs: 100 });
  return { cluster, simulator, seed, peer, dialers };
}

/** The first answer that each received. */
function answersTo(dialers: readonly ScriptedDialer[]): (string | undefined)[] {
  return dialers.map((dialer) => dialer.texts('New Connect')[0]);
}

const accepted = 'New Connect Accepted';
const full = 'New Connect Refused:full';

describe('unlisted peers', () => {
  test.each([
    [64, 70, 32],
    [5, 6, 3],
    [1, 2, 1],
  ])('neighborsMax: of %d places they get half', (neighborsMax, count, half) => {
    const cluster = new TestCluster({
      seeds: 1,
      peer: { neighborsMax, neighborsMin: Math.min(4, neighborsMax) },
    });
    const { simulator } = cluster;
    new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed('127.0.0.1:7001'));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 1_000 });
    const dialers = idsOf(count, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    const answers = answersTo(dialers);
    expect(answers.slice(0, half)).toEqual(Array(half).fill(accepted));
    expect(answers.slice(half)).toEqual(Array(count - half).fill(full));
  });

  test('one that a seed lists later counts as listed, also when it reconnects', () => {
    const { cluster, simulator, seed, peer, dialers } = peerWithUnlistedDialers(3, 4);
    expect(answersTo(dialers)).toEqual([accepted, accepted, full]);
    seed.script = hearsaySeed(...idsOf(3), ...dialers.map(({ id }) => id));
    // It requests a new list because of the third.
    cluster.runUntil(
      () => lastRecordOf(peer, 'union')?.peers.includes('127.0.0.1:8003') === true,
      3_000,
    );
    const [, , third] = dialers as [ScriptedDialer, ScriptedDialer, ScriptedDialer];
    const again = new ScriptedDialer(simulator, peer, third.id);
    const fourth = new ScriptedDialer(simulator, peer, '127.0.0.1:8004');
    simulator.run({ forMs: 100 });
    expect(answersTo([again, fourth])).toEqual([accepted, accepted]);
  });

  test.each([
    [2, 0],
    [3, 1],
  ])('%d that connect together cause so many early refreshes: %d', (count, refreshes) => {
    const peerSettings = { neighborsMin: 1, neighborsMax: 4, livenessIntervalMs: 60_000 };
    const cluster = new TestCluster({ seeds: 1, peer: peerSettings });
    const { simulator } = cluster;
    const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed('127.0.0.1:7001'));
    new ScriptedListener(simulator, '127.0.0.1:7001', acceptingPeer('127.0.0.1:7001'));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 5_000 });
    const before = seed.received.length;
    for (const id of idsOf(count, 8_001)) new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 2_000 });
    expect(seed.received.length - before).toBe(refreshes);
  });

  test('A8: the first peer of a network, which all others connect to, soon accepts all their messages', {
    tags: 'slow',
  }, () => {
    // Its list is empty so far, and the next regular one would come after minutes.
    const peer = { gossipIntervalMs: 100, gossipCount: 150, livenessIntervalMs: 60_000 };
    const cluster = new TestCluster({ peer }).startSeeds();
    const first = cluster.startPeer();
    cluster.simulator.run({ forMs: 500 });
    cluster.startPeers(20);
    cluster.simulator.run({ forMs: 8_000 });
    const refusedBefore = lastRecordOf(first, 'peer-status')?.refused;
    cluster.simulator.run({ forMs: 10_000 });
    expect(lastRecordOf(first, 'peer-status')?.received).toBeGreaterThan(1_800);
    expect(lastRecordOf(first, 'peer-status')?.refused).toBe(refusedBefore);
  });

  test('one that a seed listed once stays listed, also when that seed restarts with a short list', () => {
    const { cluster, simulator, seed, peer, dialers } = peerWithUnlistedDialers(2, 4);
    const ids = dialers.map(({ id }) => id);
    expect(answersTo(dialers)).toEqual([accepted, accepted]);
    seed.script = hearsaySeed(...idsOf(3), ...ids);
    cluster.runUntil(() => lastRecordOf(peer, 'union')?.peers.length === 5, 10_000);
    seed.kill();
    seed.restart(hearsaySeed(...idsOf(3)));
    cluster.runUntil(() => lastRecordOf(peer, 'union')?.peers.length === 3, 60_000);
    const unlistedPeers = idsOf(3, 8_101).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    // They have the half for unlisted peers, and the two listed ones have the other half.
    expect(answersTo(unlistedPeers)).toEqual([accepted, accepted, full]);
    const known = idsOf(3).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    expect(answersTo(known)).toEqual([accepted, accepted, full]);
    expect(dialers.map(({ client }) => client.open)).toEqual([true, true]);
  });

  test('one that was listed when it connected stays listed, whatever the seed sends afterwards', () => {
    const { cluster, simulator, seed, peer } = peerWithUnlistedDialers(0, 4);
    const named = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 100 });
    seed.script = hearsaySeed('127.0.0.1:7002', '127.0.0.1:7003');
    cluster.runUntil(() => lastRecordOf(peer, 'union')?.peers.length === 2, 60_000);
    const unlistedPeers = idsOf(3, 8_101).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    expect(answersTo(unlistedPeers)).toEqual([accepted, accepted, full]);
    expect(named.client.open).toBe(true);
  });

  test('with classic seeds, whose lists are not refreshed, they can take all places', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { neighborsMax: 6 } });
    const { simulator } = cluster;
    new ScriptedListener(simulator, '127.0.0.1:5001', (text) =>
      registeringAddress(text) === undefined ? undefined : '127.0.0.1:7001,127.0.0.1:6001',
    );
    const peer = cluster.startPeer();
    simulator.run({ forMs: 3_000 });
    expect(lastRecordOf(peer, 'union')?.peers).toEqual(['127.0.0.1:7001']);
    const dialers = idsOf(7, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    expect(answersTo(dialers)).toEqual([...Array(6).fill(accepted), full]);
  });

  test('they can take all places of a peer that has no list yet', () => {
    const cluster = new TestCluster({ seeds: 1 });
    const peer = cluster.startPeer();
    cluster.simulator.run({ forMs: 1_000 });
    const dialers = idsOf(70).map((id) => new ScriptedDialer(cluster.simulator, peer, id));
    cluster.simulator.run({ forMs: 100 });
    expect(answersTo(dialers).filter((answer) => answer === accepted)).toHaveLength(64);
  });
});

describe('when all places are taken', () => {
  /**
   * A peer whose places were taken by unlisted peers before it had a list, and whose seed now
   * answers.
   */
  function taken(...listed: string[]) {
    const cluster = new TestCluster({ seeds: 1, peer: { neighborsMax: 6 } });
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const dialers = idsOf(6, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    expect(answersTo(dialers)).toEqual(Array(6).fill(accepted));
    new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...listed));
    cluster.runUntil(() => lastRecordOf(peer, 'union')?.peers.length === listed.length, 60_000);
    return { cluster, simulator, peer, dialers };
  }

  test('a listed peer replaces the oldest unlisted one, which is told so', () => {
    const newcomer = '127.0.0.1:7001';
    const { simulator, peer, dialers } = taken(newcomer, '127.0.0.1:8001');
    simulator.run({ forMs: 100 });
    const known = new ScriptedDialer(simulator, peer, newcomer);
    const unlistedPeer = new ScriptedDialer(simulator, peer, '127.0.0.1:8009');
    simulator.run({ forMs: 3_000 });
    expect(answersTo([known, unlistedPeer])).toEqual([accepted, full]);
    expect(dialers.map((dialer) => dialer.texts('New Connect Refused').length)).toEqual([
      0, 1, 0, 0, 0, 0,
    ]);
    expect(dialers[1]?.texts('New Connect Refused')).toEqual(['New Connect Refused:surplus']);
    expect(dialers[1]?.client.ended).toBe(true);
    expect(recordsOf(peer, 'neighbor-lost')).toMatchObject([{ reason: 'surplus' }]);
    expect(neighborsOf(peer)).toHaveLength(6);
  });

  test('by unlisted peers, the peer’s own picks soon replace them, also if one refuses at first', () => {
    const ids = idsOf(4);
    const cluster = new TestCluster({
      seeds: 1,
      peer: { neighborsMax: 6, livenessIntervalMs: 60_000 },
    });
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    const picks = ids.map(
      (id) => new ScriptedListener(simulator, id, () => 'New Connect Refused:full\n'),
    );
    simulator.run({ forMs: 100 });
    for (const id of idsOf(6, 8_001)) new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 100 });
    new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...ids));
    cluster.runUntil(() => picks.every(({ received }) => received.length === 1), 40_000);
    for (const pick of picks) pick.script = acceptingPeer(pick.id);
    cluster.runUntil(() => ids.every((id) => neighborsOf(peer).includes(id)), 10_000);
    expect(neighborsOf(peer)).toHaveLength(6);
  });

  test('by peers that were unlisted when it sent a request itself, the accepted request is withdrawn', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { neighborsMax: 4, neighborsMin: 1 } });
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const dialers = idsOf(4, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
    const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed('127.0.0.1:7001'));
    const slow = new ScriptedListener(simulator, '127.0.0.1:7001', () => undefined);
    cluster.runUntil(() => slow.received.length > 0, 40_000);
    seed.script = hearsaySeed('127.0.0.1:7001', ...dialers.map(({ id }) => id));
    new ScriptedDialer(simulator, peer, '127.0.0.1:8009');
    cluster.runUntil(() => lastRecordOf(peer, 'union')?.peers.length === 5, 1_000);
    slow.clients[0]?.send('New Connect Accepted\n');
    simulator.run({ forMs: 100 });
    expect(slow.texts()).toEqual([expect.stringMatching(/^New Connect Request/), full]);
    expect(slow.clients[0]?.ended).toBe(true);
    simulator.run({ forMs: 1_500 });
    expect([...neighborsOf(peer)].sort()).toEqual(dialers.map(({ id }) => id));
  });

  test('refreshBackoffMsMax: by unlisted peers, a new peer is refused once, and accepted as soon as the seeds list it', () => {
    for (let rng = 1; rng <= 5; rng += 1) {
      const peerSettings = { neighborsMin: 2, neighborsMax: 4, livenessIntervalMs: 13_000 };
      const cluster = new TestCluster({ rng, peer: peerSettings }).startSeeds();
      const { simulator } = cluster;
      const peers = cluster.startPeers(3);
      simulator.run({ forMs: 30_000 });
      peers.forEach((peer, n) => {
        for (const id of idsOf(2, 8_001 + 10 * n)) new ScriptedDialer(simulator, peer, id);
      });
      // They have requested new lists because of these.
      simulator.run({ forMs: 5_000 });
      const newcomer = cluster.startPeer({ statusIntervalMs: 50 });
      cluster.runUntil(() => neighborsOf(newcomer).length >= 2, 3_900);
      const full = recordsOf(newcomer, 'neighbor-refused').filter(({ by }) => by !== 'us');
      expect(full).toMatchObject(full.map(() => ({ reason: 'full' })));
      expect(full.length).toBeGreaterThan(0);
    }
  });

  test('by seventy unlisted peers, a new peer that registers as usual is a neighbor within seconds', () => {
    const cluster = new TestCluster({ peer: { neighborsMin: 1 } }).startSeeds();
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    simulator.run({ forMs: 2_000 });
    const others = idsOf(70, 8_001).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 1_000 });
    expect(answersTo(others).filter((answer) => answer === accepted)).toHaveLength(64);
    cluster.startPeer({}, '127.0.0.1:6999');
    cluster.runUntil(() => neighborsOf(peer).includes('127.0.0.1:6999'), 10_000);
  });
});
