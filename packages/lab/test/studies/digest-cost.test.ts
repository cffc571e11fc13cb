/**
 * The calculated bytes in digests.csv for 16 checksums equal those that two real peers send.
 *
 * @module-tag slow
 */
import { messageIdOf } from '@hearsay/common/protocol/message';
import { hashMessage } from '@hearsay/peer/gossip/seen-messages';
import { Neighbor } from '@hearsay/peer/neighbors/neighbor';
import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { afterEach, expect, test, vi } from 'vitest';
import { bytesToAgree, digests } from '../../../../test/digest-cost.js';

afterEach(() => void vi.restoreAllMocks());

/** The IDs of all messages that a peer has. */
function idsOf(peer: SimulatedProcess<Peer>): string[] {
  const records = [...recordsOf(peer, 'gossip-made'), ...recordsOf(peer, 'gossip-received')];
  return records.map(({ message }) => messageIdOf(hashMessage(message).hash));
}

test.each([
  [300, 0],
  [300, 1],
  [300, 50],
  [2_000, 50],
])('two neighbors compare %d messages, of which one neighbor lacks %d', (messages, missed) => {
  const peer = { forwardsOnly: true, livenessIntervalMs: 60_000 };
  const limits = { ownMessagesMax: messages, repairIntervalMs: 600_000 };
  const cluster = new TestCluster({ peer, limits }).startSeeds();
  const { simulator } = cluster;
  const pair = [cluster.startPeer(), cluster.startPeer()] as const;
  simulator.run({ forMs: 70_000 });
  const send = (count: number) => {
    for (let n = 0; n < count; n += 1) pair[n % 2 === 0 ? 0 : 1].type(`${n} of ${count}`);
  };
  send(messages - missed);
  simulator.run({ forMs: 1_000 });
  pair[0].disconnect(pair[1], true);
  pair[1].disconnect(pair[0], true);
  send(missed);
  simulator.run({ forMs: 1 });
  const [one, other] = pair.map(idsOf) as [string[], string[]];
  const sent = vi.spyOn(Neighbor.prototype, 'send');
  // The new connection is compared after ten seconds, and the next comparison is minutes later.
  simulator.run({ forMs: 12_000 });
  const texts = sent.mock.calls.map(([text]) => text);
  const bytes = texts
    .filter((text) => /^(Compare|Holding|Offered|Wanted):/.test(text))
    .reduce((sum, text) => sum + text.length + 1, 0);
  const ways = [
    bytesToAgree(digests['16 sums'], [one, other]),
    bytesToAgree(digests['16 sums'], [other, one]),
  ];
  expect(ways).toContain(bytes);
});
