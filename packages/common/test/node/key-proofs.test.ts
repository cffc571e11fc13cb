import { expect, test } from 'vitest';
import { proveKeysAgain } from '../../src/node/key-proofs.js';
import { ConnectionsHarness, RecordingHandler } from './connections-harness.js';
import { outgoingInfo } from './fake-runtime.js';

test('up to probesMax nodes with unproven keys get one more connection, which closes at once', () => {
  const harness = new ConnectionsHarness({ probesMax: 2 });
  const { connections, limits } = harness;
  for (const port of [6001, 6002, 6002, 6003, 6004]) {
    const { id } = connections.dial({ ip: '127.0.0.1', port }, new RecordingHandler());
    connections.opened(id, { ...outgoingInfo, fingerprint: `key ${port}` });
  }
  proveKeysAgain(harness, limits, new Set(['key 6002', 'key 6003', 'key 6004']));
  harness.advance(limits.dialMs);
  expect([6, 7, 8].map((id) => connections.get(id)?.remote.port)).toEqual([6002, 6003, undefined]);
  connections.opened(6, outgoingInfo);
  expect(harness.closedAmong([1, 2, 3, 4, 5, 6, 7])).toEqual([6]);
});
