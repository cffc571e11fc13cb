/** A member that others cannot connect to blames its firewall only if no connection arrives. */
import { addressOf } from '@hearsay/common/address';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

test.each([
  [undefined, 'firewall'],
  ['hung-up', 'slow or lossy link'],
  ['own-certificate-expired', 'has expired'],
] as const)('after handshakes that failed with %s, the remedy says "%s"', (reason, words) => {
  const cluster = new LanCluster().form(3, { transport: 'tls' });
  cluster.blockDialsTo(1);
  for (let round = 0; round < 12; round += 1) {
    if (reason !== undefined) cluster.peerAt(1).node.handshakeFailed(addressOf(idAt(2)), reason);
    cluster.wait(10_000);
  }
  const [warning] = recordsOf(cluster.peerAt(1), 'unreachable');
  expect(warning?.remedy).toContain(words);
});
