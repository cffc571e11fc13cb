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

test('a peer without neighbors does not call a suspect dead that answers its probes', () => {
  const given = { overlay: 'ranked', neighborsMin: 1 } as const;
  const cluster = new LanCluster()
    .join(2, 'middle', [], given, [])
    .join(1, 'prober', [], given, [2])
    .join(3, 'hidden', [], given, [2]);
  cluster.wait(10_000).blockDialsTo(3).peerAt(2).interrupt();
  cluster.until(() => cluster.toldAt(1).includes('suspect hidden'));
  cluster.simulator.firewalled.clear();
  expect(cluster.wait(30_000).toldAt(1)).not.toContain('dead hidden');
  cluster.peerAt(3).kill();
  expect(cluster.wait(8_000).toldAt(1)).toContain('dead hidden');
});
