/** A new peer relays comparisons of the time before it joined between its neighbors. */
import { formatAddress } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { Peer } from '@hearsay/peer/peer';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import { peerWithDialers, quietSettings, sha256 } from '../helpers/scripted-nodes.js';

/** A peer that has just joined, and neighbors that have older messages. */
function peerWithRepairNeighbors(limits: Partial<AllLimits> = {}) {
  const { simulator, dialers } = peerWithDialers(4, { ...quietSettings, limits });
  for (const dialer of dialers) dialer.sendLine('Extensions:repair');
  simulator.run({ forMs: 10 });
  const beganMs = simulator.wallMs;
  /** A range that starts `agoS` seconds ago, and the answer to a comparison of it. */
  const rangeFrom = (agoS: number) => {
    const range = [beganMs - agoS * 1_000, beganMs - 5_000].map((ms) => (ms / 1_000).toFixed(3));
    const id = sha256(`${agoS}`).slice(0, 16);
    return {
      compare: `Compare:${range.join(':')}::${Array(16).fill('00000001')}`,
      holding: `Holding:${range.join(':')}::${id}`,
      id,
    };
  };
  /** The neighbors that get a text that another one sends. */
  const receiversOf = (sender: number, text: string) => {
    const before = dialers.map((dialer) => dialer.texts(text).length);
    dialers[sender]?.sendLine(text);
    simulator.run({ forMs: 10 });
    return dialers.flatMap((dialer, n) =>
      dialer.texts(text).length > (before[n] ?? 0) ? [n] : [],
    );
  };
  return { simulator, dialers, rangeFrom, receiversOf };
}

describe('a new peer', () => {
  test('connects two neighbors for repair, and the missing message is delivered', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const { compare, holding } = rangeFrom(60);
    const text = dialers[1].message(1, -30_000);
    const id = sha256(text).slice(0, 16);
    expect(receiversOf(0, compare)).toEqual([1]);
    expect(receiversOf(1, holding.replace(/[0-9a-f]{16}$/, id))).toEqual([0]);
    dialers[0].sendLine(`Wanted:${id}`);
    simulator.run({ forMs: 10 });
    expect(dialers.map((dialer) => dialer.texts('Wanted:').length)).toEqual([0, 1, 0, 0]);
    dialers[1].sendLine(text);
    simulator.run({ forMs: 10 });
    expect(dialers[0].gossip).toContain(text);
  });

  test('asks for a message while other neighbors compare', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const [first, second, third] = [rangeFrom(60), rangeFrom(61), rangeFrom(62)];
    expect(receiversOf(0, first.compare)).toEqual([1]);
    expect(receiversOf(1, second.compare)).toEqual([0]);
    expect(receiversOf(2, third.compare)).toEqual([1]);
    expect(receiversOf(0, second.holding)).toEqual([1]);
    dialers[1].sendLine(`Wanted:${second.id}`);
    simulator.run({ forMs: 10 });
    expect(dialers.map((dialer) => dialer.texts('Wanted:').length)).toEqual([1, 0, 0, 0]);
  });

  test('sends no request for a message that was not announced', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const { compare, holding } = rangeFrom(60);
    expect(receiversOf(0, compare)).toEqual([1]);
    expect(receiversOf(1, holding)).toEqual([0]);
    dialers[0].sendLine(`Wanted:${rangeFrom(61).id}`);
    simulator.run({ forMs: 10 });
    expect(dialers.flatMap((dialer) => dialer.texts('Wanted:'))).toEqual([]);
  });

  test('connects all requests in a row: each with the previous one', () => {
    const { rangeFrom, receiversOf } = peerWithRepairNeighbors();
    expect(receiversOf(3, rangeFrom(60).compare)).toEqual([0]);
    expect(receiversOf(2, rangeFrom(61).compare)).toEqual([3]);
    expect(receiversOf(1, rangeFrom(62).compare)).toEqual([2]);
  });

  test('repairSettleMs: answers requests of peers that joined up to that time before it', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const joinedS = (simulator.wallMs - 110) / 1_000;
    const { compare } = rangeFrom(60);
    const from = (agoS: number) => compare.replace(/:[\d.]+:/, `:${(joinedS - agoS).toFixed(3)}:`);
    const settleS = PEER_LIMITS.repairSettleMs / 1_000;
    expect(receiversOf(0, from(settleS + 1))).toEqual([1]);
    expect(dialers[0].texts('Holding:')).toEqual([]);
    expect(receiversOf(0, from(settleS - 1))).toEqual([]);
    expect(dialers[0].texts('Holding:')).toHaveLength(16);
  });

  test('drops a request that returns in a circle of new peers', () => {
    const { rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const { compare, holding } = rangeFrom(60);
    expect(receiversOf(0, compare)).toEqual([1]);
    expect(receiversOf(2, compare)).toEqual([]);
    expect(receiversOf(2, holding)).toEqual([]);
    expect(receiversOf(1, holding)).toEqual([0]);
  });

  test('uses another neighbor if one is disconnected', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    expect(receiversOf(1, rangeFrom(60).compare)).toEqual([0]);
    dialers[1].client.reset();
    simulator.run({ forMs: 10 });
    expect(receiversOf(2, rangeFrom(61).compare)).toEqual([0]);
  });

  test('stops acting as a proxy after repairWindowMs: from then on it has all messages to compare', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    expect(receiversOf(0, rangeFrom(60).compare)).toEqual([1]);
    simulator.run({ forMs: LIMITS.repairWindowMs });
    expect(receiversOf(0, rangeFrom(61).compare)).toEqual([]);
    expect(dialers[0].texts('Compare:')).not.toEqual([]);
  });

  test('forwardedComparisonsMax: accepts no more at a time from one neighbor', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors({
      forwardedComparisonsMax: 3,
    });
    const passed = () => dialers[1].texts('Compare:').length;
    for (let agoS = 10; agoS < 20; agoS += 1) dialers[0].sendLine(rangeFrom(agoS).compare);
    simulator.run({ forMs: 10 });
    expect(passed()).toBe(3);
    simulator.run({ forMs: 2 * PEER_LIMITS.repairSettleMs });
    for (let agoS = 20; agoS < 30; agoS += 1) dialers[0].sendLine(rangeFrom(agoS).compare);
    simulator.run({ forMs: 10 });
    expect(passed()).toBe(5);
    expect(receiversOf(2, rangeFrom(30).compare)).toEqual([0]);
  });

  test('forwardedComparisonsMax: remembers the routes of only the newest requests', () => {
    const { rangeFrom, receiversOf } = peerWithRepairNeighbors({ forwardedComparisonsMax: 2 });
    expect(receiversOf(0, rangeFrom(60).compare)).toEqual([1]);
    expect(receiversOf(2, rangeFrom(61).compare)).toEqual([0]);
    expect(receiversOf(3, rangeFrom(62).compare)).toEqual([2]);
    expect(receiversOf(1, rangeFrom(60).holding)).toEqual([]);
    expect(receiversOf(0, rangeFrom(61).holding)).toEqual([2]);
  });

  test('recentMessagesMax: remembers which neighbor has only the newest messages', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors({
      recentMessagesMax: 2,
    });
    const { compare, holding } = rangeFrom(60);
    const ids = [61, 62, 63].map((agoS) => rangeFrom(agoS).id);
    expect(receiversOf(0, compare)).toEqual([1]);
    expect(receiversOf(1, holding.replace(/[0-9a-f]{16}$/, ids.join()))).toEqual([0]);
    dialers[0].sendLine(`Wanted:${ids}`);
    simulator.run({ forMs: 10 });
    expect(dialers[1].texts('Wanted:')).toEqual([`Wanted:${ids.slice(1)}`]);
  });

  test('forgets former neighbors', () => {
    const { simulator, dialers, rangeFrom, receiversOf } = peerWithRepairNeighbors();
    const { compare, holding, id } = rangeFrom(60);
    expect(receiversOf(0, compare)).toEqual([1]);
    expect(receiversOf(1, holding)).toEqual([0]);
    expect(receiversOf(1, rangeFrom(61).compare)).toEqual([0]);
    dialers[1].sendLine('New Connect Refused:I am leaving');
    simulator.run({ forMs: 10 });
    // Neither the last requester, nor the neighbor of the same comparison.
    expect(receiversOf(2, rangeFrom(62).compare)).toEqual([0]);
    expect(receiversOf(0, compare)).toEqual([2]);
    // It is not asked for what it had announced: that would keep others from being asked.
    dialers[0].sendLine(`Wanted:${id}`);
    dialers[2].sendLine(`Offered:${id}`);
    simulator.run({ forMs: 10 });
    expect(dialers[2].texts('Wanted:')).toEqual([`Wanted:${id}`]);
  });
});

test.each([
  ['two of sixteen', 2, 16],
  ['one half', 8, 4],
])(
  'messages that %s sent during a partition reach the others through one new peer',
  { tags: 'slow' },
  (_, count, neighborsMin) => {
    let tried = 0;
    for (let rng = 1; rng <= 10; rng += 1) {
      const peer = { ...quietSettings.peer, forwardsOnly: true };
      const cluster = new TestCluster({ rng, latencyMs: [1, 20], peer }).startSeeds();
      const { simulator } = cluster;
      simulator.run({ forMs: 100 });
      const peers = cluster.startPeers(16);
      simulator.run({ forMs: 60_000 });
      const [some, others] = [peers.slice(0, count), peers.slice(count)];
      simulator.cut(some, others);
      for (const one of some) for (const other of others) one.disconnect(other, true);
      simulator.run({ forMs: 1_000 });
      some[0]?.type('said in the split');
      simulator.run({ forMs: 5_000 });
      const newcomer = cluster.startPeer({ neighborsMin });
      simulator.run({ forMs: 2_000 });
      const near = new Set(recordsOf(newcomer, 'neighbor').map(({ neighbor }) => neighbor));
      const isNear = ({ address }: SimulatedProcess<Peer>) => near.has(formatAddress(address));
      const hasHeard = (one: SimulatedProcess<Peer>) =>
        recordsOf(one, 'gossip-received').length > 0;
      // A new peer without a neighbor on each side, or without one that has the messages, cannot
      // help.
      const knows = some.filter((one, n) => n === 0 || hasHeard(one));
      if (!knows.some(isNear) || !others.some(isNear)) continue;
      tried += 1;
      simulator.run({ forMs: 4 * PEER_LIMITS.repairSettleMs });
      expect([rng, others.some(hasHeard)]).toEqual([rng, true]);
    }
    expect(tried).toBeGreaterThan(5);
  },
);

test('hundreds of messages of a partition get from three nodes to three others, through two new peers', {
  tags: 'slow',
}, () => {
  for (let rng = 1; rng <= 5; rng += 1) {
    const peer = {
      ...quietSettings.peer,
      forwardsOnly: true,
      livenessIntervalMs: 5_000,
      strikesMax: 1_000,
    };
    const cluster = new TestCluster({ rng, latencyMs: [1, 20], peer }).startSeeds();
    const { simulator } = cluster;
    simulator.run({ forMs: 100 });
    const peers = cluster.startPeers(6);
    simulator.run({ forMs: 60_000 });
    const [some, others] = [peers.slice(0, 3), peers.slice(3)];
    simulator.cut(some, others);
    for (const one of some) for (const other of others) one.disconnect(other, true);
    for (let n = 0; n < 300; n += 1) some[n % 3]?.type(`said in the split, ${n}`);
    simulator.run({ forMs: 2 * PEER_LIMITS.repairSettleMs });
    simulator.cut([cluster.startPeer()], others);
    simulator.run({ forMs: 2 * PEER_LIMITS.repairSettleMs });
    simulator.cut([cluster.startPeer()], some);
    simulator.run({ forMs: LIMITS.repairWindowMs - 6 * PEER_LIMITS.repairSettleMs });
    const received = others.map((one) => recordsOf(one, 'gossip-received').length);
    expect([rng, ...received]).toEqual([rng, 300, 300, 300]);
  }
});
