/** @module-tag slow */
import { TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import {
  degreesOf,
  isConnected,
  neighborGraphOf,
} from '../../../../peer/test/helpers/neighbor-graph.js';
import { neighborsMinFor } from '../../../src/cluster/start/sparse-graph.js';

test.each([
  [5, 30],
  [6, 3],
  [9, 3],
])('%i peers stay connected, but never all to all, as each is replaced', (count, runs) => {
  for (let rng = 1; rng <= runs; rng += 1) {
    const cluster = new TestCluster({ rng, peer: { gossipCount: 1 } }).startSeeds();
    const start = (place: number) => {
      const neighborsMin = neighborsMinFor(count, place === 0);
      cluster.simulator.run({ forMs: rng * 7 });
      return cluster.startPeer(neighborsMin === undefined ? {} : { neighborsMin });
    };
    const peers = Array.from({ length: count }, (_, place) => start(place));
    for (const [place, victim] of peers.entries()) {
      cluster.simulator.run({ forMs: 4_000 });
      const graph = neighborGraphOf([...cluster.peers].filter(([, one]) => peers.includes(one)));
      expect(isConnected(graph)).toBe(true);
      expect(Math.min(...degreesOf(graph))).toBeLessThan(count - 1);
      victim.kill();
      cluster.simulator.run({ forMs: 4_200 });
      peers[place] = start(place);
    }
  }
});
