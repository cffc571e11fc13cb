/** The warning about a link that connects, but makes no progress. */

import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

const warningsOf = (cluster: LanCluster) => recordsOf(cluster.peerAt(1), 'link-stalled');

test.each(['tcp', 'tls'] as const)(
  'over %s, a listener that never answers is named once',
  (transport) => {
    const cluster = new LanCluster().form(2, { transport });
    cluster.peerAt(2).suspend();
    expect(warningsOf(cluster.wait(10_000))).toEqual([]);
    expect(warningsOf(cluster.wait(120_000))).toMatchObject([
      { neighbor: idAt(2), reason: 'connections get no answer' },
    ]);
  },
);

test('a member whose connections fall silent right after they open is named', () => {
  const cluster = new LanCluster().form(2);
  for (let round = 0; round < 3; round += 1) {
    cluster.wait(50).cut([1], [2]).wait(9_000).simulator.heal();
    cluster.until(() => cluster.agent(1).neighbors().length > 0);
  }
  expect(warningsOf(cluster)).toMatchObject([
    { neighbor: idAt(2), reason: 'connections fall silent' },
  ]);
});

test('a member whose connections close again and again is named', () => {
  const cluster = new LanCluster().form(2);
  for (let round = 0; round < 60; round += 1)
    for (const link of cluster.wait(500).serviceAt(2).links.open.values()) link.close();
  expect(warningsOf(cluster)).toMatchObject([
    { neighbor: idAt(2), reason: 'connections close at once' },
  ]);
});

test('partitions and restarts cause no such warning', () => {
  const cluster = new LanCluster().form(2);
  for (let round = 0; round < 4; round += 1)
    cluster.wait(40_000).cut([1], [2]).wait(20_000).simulator.heal();
  for (let round = 0; round < 6; round += 1) {
    cluster.peerAt(2).kill();
    cluster.wait(100).join(2, 'm2', [1]).wait(500);
  }
  expect(warningsOf(cluster)).toEqual([]);
});
