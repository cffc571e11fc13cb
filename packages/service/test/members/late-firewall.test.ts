/** A firewall that appears later leaves open connections alone, until one of them breaks. */
import { expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

test.each([
  ['smaller', 1, 2],
  ['larger', 2, 1],
])('the member behind it restores the connection if its address is the %s', (_, hidden, dialer) => {
  const cluster = new LanCluster().join(hidden, 'hidden', []).join(dialer, 'dialer', [hidden]);
  cluster.wait(10_000).blockDialsTo(hidden);
  cluster.peerAt(dialer).disconnect(cluster.peerAt(hidden), true);
  expect(cluster.wait(20_000).toldAt(dialer)).toEqual(['join hidden']);
  expect(cluster.agent(dialer).neighbors()).toHaveLength(1);
});
