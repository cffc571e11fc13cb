/**
 * Fast probes after a closed connection. By default the liveness interval is an hour, so that
 * regular probes detect nothing.
 */
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { KillMode, SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import {
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingPeer,
  idsOf,
  neighborsOf,
  peerWithDialers,
  quietSettings,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const fastDetection = { ...quietSettings.peer, detect: 'fast' } as const;

/** Two neighbors; the second connected to the first. */
function peerPair(options: TestClusterOptions = {}) {
  const cluster = new TestCluster({ peer: fastDetection, ...options }).startSeeds();
  const peers = cluster.startPeers(2) as [
    SimulatedProcess<ServicePeer>,
    SimulatedProcess<ServicePeer>,
  ];
  cluster.simulator.run({ forMs: 5_000 });
  return { cluster, simulator: cluster.simulator, peers };
}

/** A peer with `count` neighbors that connected to it. */
function peerWithNeighbors(count: number, options: TestClusterOptions = {}) {
  return peerWithDialers(count, { peer: fastDetection, ...options }, true);
}

/** The times at which a peer logged its strikes, in milliseconds since `sinceMs`. */
function strikeTimes(peer: SimulatedProcess<ServicePeer>, sinceMs: number): number[] {
  const strikes = peer.records.filter(({ record }) => record.event === 'strike');
  return strikes.map(({ wallMs }) => wallMs - sinceMs);
}

const removalReasonsOf = (peer: SimulatedProcess<ServicePeer>) =>
  recordsOf(peer, 'neighbor-lost').map(({ reason }) => reason);

describe('a neighbor that is killed', () => {
  test.each([
    ['had dialed the link', 'reset', 0],
    ['had dialed the link', 'ended', 0],
    ['had accepted the link', 'reset', 1],
    ['had accepted the link', 'ended', 1],
  ] as const)(
    'A11, fastProbePauseMs: and %s (%s) has its three strikes within 207 ms, and is reported then',
    (_, death: KillMode, watching) => {
      const { simulator, peers } = peerPair();
      const [watcher, victim] = [peers[watching], peers[1 - watching]] as typeof peers;
      const diedMs = simulator.wallMs;
      victim.kill(death);
      simulator.run({ forMs: 206 });
      expect(recordsOf(watcher, 'dead-reported')).toEqual([]);
      simulator.run({ forMs: 1 });
      // The end of the connection takes 1 ms to arrive, and each refusal 2 ms.
      expect(strikeTimes(watcher, diedMs)).toEqual([3, 105, 207]);
      expect(recordsOf(watcher, 'strike').map(({ strikes }) => strikes)).toEqual([1, 2, 3]);
      expect(recordsOf(watcher, 'dead-reported')).toHaveLength(1);
      expect(removalReasonsOf(watcher)).toEqual(['dead']);
    },
  );

  test('A11: and still accepts one connection while it ends, is detected too', () => {
    const { simulator, peer, dialers } = peerWithNeighbors(1);
    const listener = new ScriptedListener(simulator, dialers[0].id, (_, client) => {
      client.reset();
      listener.kill();
      return undefined;
    });
    dialers[0].client.reset();
    simulator.run({ forMs: 400 });
    expect(listener.received).toHaveLength(1);
    expect(recordsOf(peer, 'strike')).toHaveLength(3);
    expect(recordsOf(peer, 'dead-reported')).toHaveLength(1);
  });
});

test.each([
  [
    'is killed and reported by many',
    (victim: SimulatedProcess<ServicePeer>) => victim.kill(),
    true,
  ],
  [
    'leaves, so that only it reports',
    (victim: SimulatedProcess<ServicePeer>) => victim.type('/leave'),
  ],
])(
  'A12: a peer that %s is off every list within 220 ms, with one record each',
  { tags: 'slow' },
  (_, end, isReported = false) => {
    const cluster = new TestCluster({ peer: fastDetection }).startSeeds();
    const { simulator } = cluster;
    const peers = cluster.startPeers(12);
    simulator.run({ forMs: 5_000 });
    const [victim] = peers as [SimulatedProcess<ServicePeer>];
    const seeds = [...cluster.seeds.values()];
    const listing = seeds.filter((seed) =>
      recordsOf(seed, 'listed').some(({ peer }) => peer === '127.0.0.1:6001'),
    );
    expect(listing.length).toBeGreaterThanOrEqual(2);
    end(victim);
    simulator.run({ forMs: 220 });
    for (const seed of listing) expect(recordsOf(seed, 'removed')).toHaveLength(1);
    simulator.run({ forMs: 600_000 });
    const removed = seeds.flatMap((seed) => recordsOf(seed, 'removed').map(({ peer }) => peer));
    expect(removed).toEqual(listing.map(() => '127.0.0.1:6001'));
    const reporters = peers.filter((peer) => recordsOf(peer, 'dead-reported').length > 0);
    if (isReported) expect(reporters.length).toBeGreaterThan(4);
    else expect(reporters).toEqual([victim]);
  },
);

describe('a neighbor that closes its connection although its process runs', () => {
  test('A11: gets no strike, and is reconnected as usual', () => {
    const intervalMs = 1_000;
    const { simulator, peers } = peerPair({
      peer: { ...fastDetection, livenessIntervalMs: intervalMs },
    });
    const [first, second] = peers;
    first.disconnect(second, true);
    simulator.run({ forMs: 3 * intervalMs });
    for (const peer of peers) {
      expect(recordsOf(peer, 'strike')).toEqual([]);
      expect(removalReasonsOf(peer)).toEqual([]);
    }
    expect(neighborsOf(first)).toEqual(['127.0.0.1:6002']);
  });

  test('A11: and is paused, is left to the regular probes', () => {
    const intervalMs = 10_000;
    const { cluster, simulator, peers } = peerPair({
      peer: { ...fastDetection, livenessIntervalMs: intervalMs },
    });
    const [watcher, victim] = peers;
    victim.suspend();
    victim.disconnect(watcher, true);
    const stoppedMs = simulator.wallMs;
    cluster.runUntil(() => removalReasonsOf(watcher).length > 0, 5 * intervalMs);
    const [first = 0, second = 0, third = 0] = strikeTimes(watcher, stoppedMs);
    expect(first).toBeGreaterThan(intervalMs / 2);
    expect([second - first, third - second]).toEqual([intervalMs, intervalMs]);
  });

  test('A11: because it was restarted at once, is not reported', () => {
    const { cluster, simulator, peers } = peerPair();
    const [watcher, victim] = peers;
    victim.kill();
    simulator.run({ forMs: 150 });
    expect(recordsOf(watcher, 'strike')).toHaveLength(2);
    cluster.startPeer({}, '127.0.0.1:6002');
    simulator.run({ forMs: 60_000 });
    expect(recordsOf(watcher, 'strike')).toHaveLength(2);
    expect(recordsOf(watcher, 'dead-reported')).toEqual([]);
    expect(neighborsOf(watcher)).toEqual(['127.0.0.1:6002']);
  });

  test('A11: and closes every connection at once, gets one probe more than the allowed strikes, and no strike', () => {
    const { simulator, peer, dialers } = peerWithNeighbors(1);
    const listener = new ScriptedListener(simulator, dialers[0].id, (_, client) => {
      client.end();
      return undefined;
    });
    dialers[0].client.reset();
    simulator.run({ forMs: 60_000 });
    expect(listener.texts('Liveness Request:')).toHaveLength(4);
    expect(recordsOf(peer, 'strike')).toEqual([]);
  });

  test('A11: and reconnects, gets no further fast probes', () => {
    const { simulator, peer, dialers } = peerWithNeighbors(1);
    dialers[0].client.reset();
    simulator.run({ forMs: 50 });
    // It does not listen at its address, but connects again itself.
    const again = simulator.connect(peer.address);
    again.send(`New Connect Request From:${dialers[0].id}:Hearsay/1`);
    simulator.run({ forMs: 60_000 });
    expect(recordsOf(peer, 'strike')).toHaveLength(1);
    expect(removalReasonsOf(peer)).toEqual([]);
  });
});

test('fastProbesMax, fastProbesPerSecondMax: of many lost neighbors the first are probed at once, then so many per second', () => {
  const limits = { fastProbesMax: 3, fastProbesPerSecondMax: 1 };
  const { simulator, peer, dialers } = peerWithNeighbors(6, { limits });
  for (const dialer of dialers.slice(0, 5)) dialer.client.reset();
  simulator.run({ forMs: 1_000 });
  const dead = () => recordsOf(peer, 'dead-reported').map((record) => record.peer);
  expect(dead()).toEqual(idsOf(3));
  dialers[5]?.client.reset();
  simulator.run({ forMs: 60_000 });
  expect(dead()).toEqual([...idsOf(3), dialers[5]?.id]);
});

test('A11: a peer that leaves during a fast probe reports only itself', () => {
  const { simulator, peer, dialers } = peerWithNeighbors(1);
  dialers[0].client.reset();
  simulator.run({ forMs: 50 });
  peer.type('/leave');
  simulator.run({ forMs: 400 });
  expect(recordsOf(peer, 'strike')).toHaveLength(1);
  expect(recordsOf(peer, 'dead-reported').map((record) => record.peer)).toEqual(['127.0.0.1:6001']);
});

test('A11: a neighbor that closes its connection in good order is neither probed nor reported', () => {
  const { simulator, peer, dialers } = peerWithNeighbors(1);
  const listener = new ScriptedListener(simulator, dialers[0].id, acceptingPeer(dialers[0].id));
  dialers[0].sendLine('New Connect Refused:surplus');
  dialers[0].client.end();
  simulator.run({ forMs: 1_000 });
  expect(listener.texts('Liveness Request:')).toEqual([]);
  expect(recordsOf(peer, 'dead-reported')).toEqual([]);
  expect(removalReasonsOf(peer)).toEqual(['refused: surplus']);
});

test('A11, repeatedRefusalMs: a refusal that Windows reports after two seconds is three strikes', () => {
  const dialMs = 3_000;
  const peer = { ...fastDetection, livenessIntervalMs: 1_000 };
  const { simulator, peers } = peerPair({ peer, limits: { dialMs } });
  const [watcher, victim] = peers;
  simulator.dialLimits = { dialMs, refusalMs: 2_000 };
  victim.kill('reset');
  simulator.run({ forMs: 2_000 });
  expect(recordsOf(watcher, 'dead-reported')).toEqual([]);
  simulator.run({ forMs: 10 });
  expect(recordsOf(watcher, 'dead-reported')).toHaveLength(1);
});
