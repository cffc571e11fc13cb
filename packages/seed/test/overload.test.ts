/** A seed with TLS that lacks processor time must not blame the peers for its own timeouts. */
import { testSigner } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { SeedHarness } from './seed-harness.js';

test('a seed that woke late removes silent peers only when it has recovered', () => {
  const harness = new SeedHarness();
  const addresses = ['127.0.0.1:6001', '127.0.0.1:6002'];
  const peers = addresses.map((one) => harness.join(one, 'line', testSigner(one).fingerprint));
  harness.run(1_000);
  for (const peer of peers) peer.pause();
  harness.seed.suspend();
  harness.run(15_000);
  harness.seed.resume();
  for (const address of addresses) harness.report(address);
  harness.run(harness.limits.overloadMs - 100);
  expect(harness.removals).toEqual([]);
  harness.run(3_000);
  expect(harness.list).toEqual([]);
});
