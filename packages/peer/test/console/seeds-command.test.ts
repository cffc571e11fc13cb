import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { hearsaySeed, type Script, ScriptedListener } from '../helpers/scripted-nodes.js';

/** A peer whose seed lists what `listed` holds, and is silent while `listed` is undefined. */
function peerWithSeed() {
  const cluster = new TestCluster({ seeds: 1 });
  const seed: { listed: string[] | undefined } = { listed: [] };
  const script: Script = (...request) => seed.listed && hearsaySeed(...seed.listed)(...request);
  new ScriptedListener(cluster.simulator, '127.0.0.1:5001', script);
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs: 100 });
  return { cluster, seed, peer };
}

const row = '127.0.0.1:5001  registered  hearsay  lists';

test('/seeds counts what a seed lists now, with this peer', () => {
  const { cluster, seed, peer } = peerWithSeed();
  seed.listed = ['127.0.0.1:7001', '127.0.0.1:7002'];
  peer.type('/seeds');
  cluster.simulator.run({ forMs: 50 });
  expect(peer.printed).toEqual(['1 registered, 1 needed', `${row} 3`]);
});

test('/seeds says if the count is old, because the seed does not answer', () => {
  const { cluster, seed, peer } = peerWithSeed();
  seed.listed = undefined;
  peer.type('/seeds');
  cluster.simulator.run({ forMs: 1_000 });
  expect(peer.printed.at(-1)).toBe(`${row} 1 (an older list: it has not answered yet)`);
});

test('/seeds is answered although /quit follows at once', () => {
  const { cluster, peer } = peerWithSeed();
  for (const line of ['/seeds', '/quit']) peer.type(line);
  cluster.simulator.run({ forMs: 0 });
  expect(peer.printed[0]).toBe('1 registered, 1 needed');
});

test('a flood of /seeds does not cost the peer its seed', () => {
  const cluster = new TestCluster({ seeds: 1 });
  cluster.startSeeds();
  const peer = cluster.startPeer();
  for (let n = 0; n < 500; n += 1) {
    cluster.simulator.run({ forMs: 20 });
    peer.type('/seeds');
  }
  cluster.simulator.run({ forMs: 5_000 });
  expect(recordsOf(peer, 'seed-lost')).toEqual([]);
  expect(peer.printed.filter((line) => line === `${row} 1`).length).toBeGreaterThan(490);
});
