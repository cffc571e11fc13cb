/**
 * @module-tag slow
 */
import { lastRecordOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';

/** The mean number of neighbors, from the last status of each peer. */
function meanDegree(cluster: TestCluster): number {
  const degrees = [...cluster.peers.values()].map(
    (peer) => lastRecordOf(peer, 'peer-status')?.neighbors.length ?? 0,
  );
  return degrees.reduce((sum, degree) => sum + degree, 0) / degrees.length;
}

function formedCluster(peers: number): TestCluster {
  const cluster = new TestCluster({ rng: 5, peer: { gossipCount: 1 } }).startSeeds();
  cluster.startPeers(peers);
  cluster.simulator.run({ forMs: 10_000 });
  expect(meanDegree(cluster)).toBeCloseTo(8, 0);
  return cluster;
}

describe('A6: degrees do not change, because an end replaces only the connections that it made', () => {
  test('when peers are paused, reported dead, and continue', () => {
    const cluster = formedCluster(30);
    for (const peer of cluster.peers.values()) {
      peer.suspend();
      cluster.simulator.run({ forMs: 8_000 });
      peer.resume();
      cluster.simulator.run({ forMs: 10_000 });
    }
    expect(meanDegree(cluster)).toBeGreaterThan(7);
    expect(meanDegree(cluster)).toBeLessThan(9);
  });

  test('when a partition lasts until both sides report each other dead, and heals', () => {
    const cluster = formedCluster(30);
    const peers = [...cluster.peers.values()];
    for (let round = 0; round < 5; round += 1) {
      cluster.simulator.cut(peers.slice(0, 15), peers.slice(15));
      cluster.simulator.run({ forMs: 10_000 });
      cluster.simulator.heal();
      cluster.simulator.run({ forMs: 30_000 });
    }
    expect(meanDegree(cluster)).toBeGreaterThan(6.5);
    expect(meanDegree(cluster)).toBeLessThan(9);
  });

  test('when peers are killed and restart at the same address', () => {
    const cluster = formedCluster(30);
    for (const [id, peer] of [...cluster.peers]) {
      peer.kill('ended');
      cluster.simulator.run({ forMs: 6_000 });
      cluster.startPeer({}, id);
      cluster.simulator.run({ forMs: 4_000 });
    }
    cluster.simulator.run({ forMs: 5_000 });
    expect(meanDegree(cluster)).toBeGreaterThan(7);
    expect(meanDegree(cluster)).toBeLessThan(9);
  });
});
