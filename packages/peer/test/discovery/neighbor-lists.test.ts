/** Joining with --connect, through each kind of peer. */

import { Random } from '@hearsay/common/random';
import { Peer } from '@hearsay/peer/peer';
import type { PeerOptions } from '@hearsay/peer/peer-options';
import { addressAt, idAt, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { acceptingPeer, ScriptedListener } from '../helpers/scripted-nodes.js';

function startPeer({ simulator }: TestCluster, port: number, options: Partial<PeerOptions>) {
  const self = addressAt(port);
  const random = new Random(port);
  const peer = simulator.spawn(
    self,
    (runtime) => new Peer({ ...options, runtime, random, self }),
    'peer',
  );
  simulator.run({ forMs: 1_000 });
  return peer;
}

const neighborsOf = (peer: ReturnType<typeof startPeer>) =>
  recordsOf(peer, 'neighbor').map(({ neighbor }) => neighbor);

test.each<[string, Partial<PeerOptions>]>([
  ['uses seeds', { seeds: [addressAt(5001)] }],
  ['uses seeds that do not run', { seeds: [addressAt(5009)] }],
  ['forms a mesh', { settings: { overlay: 'mesh' } }],
  ['has no seeds', {}],
])('a newcomer joins through a peer that %s, and finds its neighbors', (_, options) => {
  const cluster = new TestCluster({ seeds: 1 }).startSeeds();
  const first = startPeer(cluster, 8080, options);
  const second = startPeer(cluster, 8081, { connect: [addressAt(8080)] });
  expect(neighborsOf(second)).toEqual([idAt(8080)]);
  const third = startPeer(cluster, 8082, { connect: [addressAt(8080)] });
  expect(neighborsOf(third).sort()).toEqual([idAt(8080), idAt(8081)]);
  expect(recordsOf(first, 'dropped')).toEqual([]);
});

test('a newcomer joins through a peer that sends no list', () => {
  const cluster = new TestCluster();
  new ScriptedListener(cluster.simulator, idAt(8080), acceptingPeer(idAt(8080)));
  const peer = startPeer(cluster, 8081, { connect: [addressAt(8080)] });
  cluster.simulator.run({ forMs: 10_000 });
  expect(neighborsOf(peer)).toEqual([idAt(8080)]);
});

test.each<[string, Partial<PeerOptions>]>([
  ['uses seeds', { seeds: [addressAt(5001)] }],
  ['forms a mesh', { settings: { overlay: 'mesh' } }],
])('A3: a peer that %s is no seed, even if a config.txt names it', (_, options) => {
  const cluster = new TestCluster({ seeds: 1 }).startSeeds();
  const named = startPeer(cluster, 6001, options);
  const peer = startPeer(cluster, 6002, { seeds: [addressAt(6001)] });
  const classicAnswers: string[] = [];
  const onData = (_client: unknown, text: string) => classicAnswers.push(text);
  cluster.simulator.connect(named.address, { onData }).send(idAt(6003));
  cluster.simulator.run({ forMs: 20_000 });
  expect(recordsOf(peer, 'seed-lost')[0]?.reason).toBe('it is a peer, not a seed');
  expect(recordsOf(peer, 'majority-lacking')).toHaveLength(1);
  expect(recordsOf(peer, 'registered')).toEqual([]);
  expect(classicAnswers).toEqual([]);
});
