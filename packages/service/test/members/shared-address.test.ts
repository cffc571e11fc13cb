/** Members whose address leads to another process, as the inner IP of a container can. */

import { Random } from '@hearsay/common/random';
import { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import { addressAt, idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

const namesAdvertise = { remedy: expect.stringContaining('--advertise') };

/** Starts a process at port 99 that gives itself the address of a member, and has its settings. */
function startTwin(cluster: LanCluster, of: number, way: 'connect' | 'neighbors', port: number) {
  const { self, settings } = cluster.peerAt(of).node.context;
  const options = { self, settings, random: new Random(99), [way]: [addressAt(port)] };
  const profile = { version: '1.2.3', name: 'twin' };
  return cluster.simulator.spawn(
    addressAt(99),
    (runtime) => new ServicePeer({ ...options, runtime, profile }),
  );
}

test('a peer whose address is taken by a neighbor of its contact is told to advertise', () => {
  const cluster = new LanCluster().form(2);
  const twin = startTwin(cluster, 2, 'connect', 1);
  cluster.wait(20_000);
  expect(recordsOf(twin, 'unreachable')).toMatchObject([namesAdvertise]);
  expect(cluster.toldAt(1)).toEqual([]);
});

test('two members with one address and different neighbors are told to advertise', () => {
  const cluster = new LanCluster();
  for (const port of [1, 2, 3])
    cluster.join(port, `m${port}`, [], { overlay: 'ranked' }, port > 1 ? [port - 1] : []);
  const twin = startTwin(cluster.wait(5_000), 1, 'neighbors', 3);
  cluster.wait(20_000);
  for (const one of [twin, cluster.peerAt(1)])
    expect(recordsOf(one, 'unreachable')).toMatchObject([namesAdvertise]);
});

test('a member whose address leads to another process is told to advertise', () => {
  const cluster = new LanCluster().join(1, 'm1', []).join(3, 'stranger', []).wait(50);
  cluster.simulator.forwards.set(idAt(2), () => idAt(3));
  cluster.join(2, 'm2', [1]).wait(20_000);
  expect(recordsOf(cluster.peerAt(2), 'unreachable')).toMatchObject([namesAdvertise]);
});

test('a member that restarts after a power cut is not told to advertise', () => {
  const cluster = new LanCluster().form(3);
  cluster.peerAt(3).kill('silent');
  cluster.join(3, 'm3', [1, 2]).wait(60_000);
  expect(recordsOf(cluster.peerAt(3), 'unreachable')).toEqual([]);
  expect(cluster.listAt(3)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
});
