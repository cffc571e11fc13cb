/**
 * @module-tag slow
 */
import type { NodeId } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import type { Peer } from '@hearsay/peer/peer';
import type { Seed } from '@hearsay/seed/seed';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import {
  lastRecordOf,
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  degreesOf,
  isConnected,
  mean,
  neighborGraphOf,
  oneSidedConnections,
} from '../helpers/neighbor-graph.js';

/** Starts one peer every `everyMs`. They create no messages. */
function growCluster(
  count: number,
  everyMs: number,
  options: TestClusterOptions = {},
): TestCluster {
  const peer = { gossipIntervalMs: 3_600_000, statusIntervalMs: 200, ...options.peer };
  const cluster = new TestCluster({ ...options, peer }).startSeeds();
  cluster.simulator.run({ forMs: 100 });
  for (let n = 0; n < count; n += 1) {
    cluster.startPeer();
    cluster.simulator.run({ forMs: everyMs });
  }
  return cluster;
}

/** The most neighbors that a peer had at the same time, from its records. */
function neighborsPeak(peer: SimulatedProcess<Peer>): number {
  const now = new Set<NodeId>();
  let most = 0;
  for (const { record } of peer.records) {
    if (record.event === 'neighbor') now.add(record.neighbor);
    if (record.event === 'neighbor-lost') now.delete(record.neighbor);
    most = Math.max(most, now.size);
  }
  return most;
}

describe('a growing overlay', () => {
  test('A6: forty peers are one connected graph, and old peers have more neighbors than new ones', () => {
    const ratios: number[] = [];
    for (let rng = 1; rng <= 4; rng += 1) {
      const cluster = growCluster(40, 300, { rng });
      cluster.simulator.run({ forMs: 3_000 });
      const graph = neighborGraphOf(cluster.peers);
      expect(isConnected(graph)).toBe(true);
      expect(oneSidedConnections(graph)).toEqual([]);
      const degrees = degreesOf(graph);
      expect(Math.min(...degrees)).toBeGreaterThanOrEqual(4);
      // Four connections per peer, each with two ends; later peers make up for the few choices of
      // the first ones.
      expect(mean(degrees)).toBeGreaterThan(7);
      expect(mean(degrees)).toBeLessThan(9);
      ratios.push(mean(degrees.slice(0, 10)) / mean(degrees.slice(30)));
    }
    // Uniform choices give 2.5, because old peers had more time; choosing the youngest gives 1.8.
    expect(mean(ratios)).toBeGreaterThan(2.8);
  });

  test.each([4, 6])(
    'neighborsMax: of thirty peers that start together none ever has more than %d',
    (neighborsMax) => {
      for (const rng of [1, 2]) {
        const cluster = growCluster(30, 0, { rng, latencyMs: [1, 15], peer: { neighborsMax } });
        cluster.simulator.run({ forMs: 20_000 });
        const graph = neighborGraphOf(cluster.peers);
        expect(Math.max(...[...cluster.peers.values()].map(neighborsPeak))).toBe(neighborsMax);
        expect(isConnected(graph)).toBe(true);
        expect(oneSidedConnections(graph)).toEqual([]);
        // Refused peers found other neighbors: nearly all have the four that they want.
        expect(degreesOf(graph).filter((degree) => degree < 4).length).toBeLessThanOrEqual(2);
        const refused = [...cluster.peers.values()].flatMap((peer) =>
          recordsOf(peer, 'neighbor-refused'),
        );
        expect(refused.some(({ reason }) => reason === 'full')).toBe(true);
      }
    },
  );

  test('A5: simultaneous connections leave one connection per pair, whatever the latencies', () => {
    let crossed = 0;
    for (let rng = 1; rng <= 40; rng += 1) {
      const cluster = growCluster(5, 0, { rng, latencyMs: [1, 40] });
      cluster.simulator.run({ forMs: 6_000 });
      expect(oneSidedConnections(neighborGraphOf(cluster.peers))).toEqual([]);
      for (const peer of cluster.peers.values()) {
        const status = lastRecordOf(peer, 'peer-status');
        expect(status?.neighbors).toHaveLength(4);
        // One open connection for each neighbor and each seed, and no other.
        expect(status?.links).toBe(4 + (status?.seeds.length ?? 0));
        expect(recordsOf(peer, 'neighbor')).toHaveLength(4);
        crossed += recordsOf(peer, 'neighbor-refused').filter(
          ({ reason }) => reason === 'duplicate',
        ).length;
      }
    }
    expect(crossed).toBeGreaterThan(20);
  });
});

describe('an overlay under churn', () => {
  test('A6: after many deaths and joins it is connected, and the degrees have not grown', () => {
    const cluster = growCluster(24, 100);
    const { simulator } = cluster;
    const random = new Random(5);
    for (let round = 0; round < 50; round += 1) {
      const [id, victim] = random.shuffle([...cluster.peers])[0] as [
        NodeId,
        SimulatedProcess<Peer>,
      ];
      victim.kill(round % 2 === 0 ? 'reset' : 'ended');
      cluster.peers.delete(id);
      cluster.startPeer();
      simulator.run({ forMs: 2_500 });
    }
    simulator.run({ forMs: 10_000 });
    const graph = neighborGraphOf(cluster.peers);
    expect(isConnected(graph)).toBe(true);
    expect(oneSidedConnections(graph)).toEqual([]);
    const degrees = degreesOf(graph);
    expect(Math.min(...degrees)).toBeGreaterThanOrEqual(4);
    expect(mean(degrees)).toBeLessThan(10);
  });
});

describe('a partition', () => {
  /** Splits a cluster of sixteen until both sides have reported each other dead. */
  function split(rng: number, seedsOnBothSides: boolean) {
    const cluster = growCluster(16, 100, { rng });
    const { simulator } = cluster;
    simulator.run({ forMs: 3_000 });
    const peers = [...cluster.peers.values()];
    const [left, right] = [peers.slice(0, 8), peers.slice(8)];
    simulator.cut(seedsOnBothSides ? left : [...left, ...cluster.seeds.values()], right);
    simulator.run({ forMs: 30_000 });
    const graph = neighborGraphOf(cluster.peers);
    for (const [id, neighbors] of graph) {
      const isLeft = left.some((peer) => peer === cluster.peers.get(id));
      for (const other of neighbors) {
        expect(left.some((peer) => peer === cluster.peers.get(other))).toBe(isLeft);
      }
    }
    return { cluster, simulator };
  }

  test.each([
    ['both sides reach', true],
    ['one side has', false],
  ])(
    'A6: with seeds that %s heals within a few intervals after the network is whole again',
    (_, seedsOnBothSides) => {
      for (let rng = 1; rng <= 3; rng += 1) {
        const { cluster, simulator } = split(rng, seedsOnBothSides);
        simulator.heal();
        simulator.run({ forMs: 6_000 });
        const graph = neighborGraphOf(cluster.peers);
        expect(isConnected(graph)).toBe(true);
        cluster.peers.get('127.0.0.1:6001')?.type('is everybody here?');
        simulator.run({ forMs: 500 });
        const received = [...cluster.peers.values()].flatMap((peer) =>
          recordsOf(peer, 'gossip-received'),
        );
        expect(
          received.filter(({ message }) => message.endsWith('is everybody here?')),
        ).toHaveLength(15);
      }
    },
  );

  test('A6: in which peers join on both sides heals completely', () => {
    for (let rng = 1; rng <= 3; rng += 1) {
      const cluster = new TestCluster({ rng, seeds: 2 }).startSeeds();
      const { simulator, seeds, peers } = cluster;
      for (let n = 0; n < 30; n += 1) cluster.startPeer();
      const [left, right] = [[...peers.values()].slice(0, 15), [...peers.values()].slice(15)];
      const [one, other] = [...seeds.values()] as [SimulatedProcess<Seed>, SimulatedProcess<Seed>];
      simulator.cut([one, ...left], [other, ...right]);
      simulator.run({ forMs: 30_000 });
      expect(isConnected(neighborGraphOf(peers))).toBe(false);
      simulator.heal();
      simulator.run({ forMs: 60_000 });
      expect(isConnected(neighborGraphOf(peers))).toBe(true);
    }
  });
});
