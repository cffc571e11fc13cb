/** Members behind proxies that accept each connection, and hang up if their member is gone. */

import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import { addressAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

/** Each member names all members in `--connect`. */
function clusterOf(count: number, given: Parameters<LanCluster['join']>[3] = {}) {
  const cluster = new LanCluster();
  const ports = Array.from({ length: count }, (_, index) => index + 1);
  for (const port of ports) cluster.join(port, `m${port}`, ports, given).wait(50);
  return cluster.wait(10_000);
}

function whyNotReady(cluster: LanCluster, port: number): string | undefined {
  const monitor = new PeerMonitor();
  monitor.watch(cluster.peerAt(port).node);
  cluster.wait(3_000);
  return monitor.whyNotReady();
}

describe.each(['end', 'reset'] as const)('if the proxies %s their connections', (how) => {
  const onAccept = (client: RawClient) => client[how]();
  const hangUpAt = (cluster: LanCluster, port: number) =>
    cluster.simulator.listen(addressAt(port), { onAccept });

  test.each([2, 4])('each kill among %i is known in a second, and the last is ready', (count) => {
    const cluster = clusterOf(count);
    for (let port = count; port > 1; port -= 1) {
      cluster.peerAt(port).kill('ended');
      hangUpAt(cluster, port);
      expect(cluster.wait(900).toldAt(1).at(-1)).toBe(`dead m${port}`);
    }
    expect(whyNotReady(cluster, 1)).toBeUndefined();
  });

  test('new members do not wait for the maps of a contact that does not run', () => {
    const cluster = new LanCluster();
    hangUpAt(cluster, 3);
    for (const port of [1, 2])
      cluster.join(port, `m${port}`, [1, 2, 3]).serviceAt(port).links.activate();
    expect(whyNotReady(cluster, 1)).toBeUndefined();
    expect(recordsOf(cluster.wait(60_000).peerAt(1), 'maps-incomplete')).toEqual([]);
  });

  test.each([1, 2])('the live member %i dials back, and is not even suspected', (port) => {
    const cluster = clusterOf(2);
    const [full, other] = [cluster.peerAt(port), cluster.peerAt(3 - port)];
    full.stopListening();
    hangUpAt(cluster, port);
    for (let round = 0; round < 3; round += 1) {
      full.disconnect(other, true);
      cluster.wait(5_300);
    }
    expect(recordsOf(other, 'neighbor-lost')).toEqual([]);
    expect(cluster.toldAt(3 - port)).toEqual([`join m${port}`]);
  });
});

test('hangUpMsMax: a proxy that gives up late, as for a frozen machine, causes no early death', () => {
  const cluster = clusterOf(2);
  const { simulator } = cluster;
  cluster.peerAt(2).kill('ended');
  simulator.listen(addressAt(2), {
    onAccept: (client) => simulator.clock.after(500, () => client.end()),
  });
  expect(recordsOf(cluster.wait(5_000).peerAt(1), 'neighbor-lost')).toEqual([]);
});
