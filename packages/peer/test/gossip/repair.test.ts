/** A peer gets missed messages later, from neighbors that have them. */
import { LIMITS } from '@hearsay/common/limits';
import { wasRequested } from '@hearsay/common/log/records';
import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import {
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  peerWithDialers,
  quietSettings,
  type ScriptedDialer,
  sha256,
} from '../helpers/scripted-nodes.js';

const idOf = (text: string) => sha256(text).slice(0, 16);
const receivedBy = (peer: SimulatedProcess<Peer>) =>
  recordsOf(peer, 'gossip-received').map((r) => r.message);

/** Two connected peers that create no messages themselves. */
function peerPair(options: TestClusterOptions = {}) {
  const peer = {
    ...quietSettings.peer,
    forwardsOnly: true,
    livenessIntervalMs: 60_000,
    ...options.peer,
  };
  const cluster = new TestCluster({ ...options, peer }).startSeeds();
  const one = cluster.startPeer();
  cluster.simulator.run({ forMs: 1_000 });
  const other = cluster.startPeer();
  cluster.simulator.run({ forMs: 2_000 });
  return { cluster, simulator: cluster.simulator, one, other };
}

/** Disconnects two peers, and sends messages from one before they reconnect. */
function sendWhileDisconnected(
  one: SimulatedProcess<Peer>,
  other: SimulatedProcess<Peer>,
  texts: readonly string[],
): void {
  one.disconnect(other, true);
  other.disconnect(one, true);
  for (const text of texts) one.type(text);
}

describe('two Hearsay neighbors', () => {
  test('exchange the messages sent while they were disconnected', () => {
    const { simulator, one, other } = peerPair();
    simulator.run({ forMs: 70_000 });
    sendWhileDisconnected(one, other, ['missed']);
    simulator.run({ forMs: 1_000 });
    expect(receivedBy(other)).toEqual([]);
    simulator.run({ forMs: LIMITS.repairIntervalMs * 3 });
    expect(receivedBy(other)).toEqual([expect.stringMatching(/:missed$/)]);
    expect(recordsOf(one, 'gossip-received')).toEqual([]);
  });

  test('mark the messages that they have requested', () => {
    const { simulator, one, other } = peerPair();
    one.type('in time');
    simulator.run({ forMs: 70_000 });
    sendWhileDisconnected(one, other, ['missed']);
    simulator.run({ forMs: LIMITS.repairIntervalMs * 3 });
    const marks = recordsOf(other, 'gossip-received').map((record) => wasRequested in record);
    expect(marks).toEqual([false, true]);
  });

  test('deliver what was typed at a new peer before it had a neighbor', () => {
    const { cluster, simulator, one, other } = peerPair();
    const newcomer = cluster.startPeer();
    newcomer.type('too early');
    simulator.run({ forMs: 1 });
    expect(newcomer.printed).toEqual(['no neighbors yet: no peer has received it']);
    simulator.run({ forMs: 1_000 });
    expect(receivedBy(one)).toEqual([]);
    simulator.run({ forMs: PEER_LIMITS.repairSettleMs * 4 });
    for (const peer of [one, other]) {
      expect(receivedBy(peer)).toEqual([expect.stringMatching(/:too early$/)]);
    }
  });

  test('find one missing message among thousands, in both directions', { tags: 'slow' }, () => {
    const { simulator, one, other } = peerPair();
    simulator.run({ forMs: 70_000 });
    for (let n = 0; n < 2_000; n += 1) (n % 2 === 0 ? one : other).type(`${n}`);
    simulator.run({ forMs: 1_000 });
    expect(receivedBy(other)).toHaveLength(1_000);
    sendWhileDisconnected(one, other, ['from one']);
    other.type('from the other');
    simulator.run({ forMs: LIMITS.repairIntervalMs * 3 });
    expect([receivedBy(one).at(-1), receivedBy(other).at(-1)]).toEqual([
      expect.stringContaining('from the other'),
      expect.stringContaining('from one'),
    ]);
    expect([receivedBy(one).length, receivedBy(other).length]).toEqual([1_001, 1_001]);
  });

  test.each([
    ['handed over', 20_000, 1],
    ['let go', -20_000, 0],
  ])('repairWindowMs: a missing message inside it is %s', { tags: 'slow' }, (_, spareMs, count) => {
    const limits = { repairWindowMs: 100_000 };
    const longInterval = { livenessIntervalMs: 5_000, strikesMax: 100 };
    const { simulator, one, other } = peerPair({ limits, peer: longInterval });
    simulator.run({ forMs: 70_000 });
    simulator.cut([one], [other]);
    sendWhileDisconnected(one, other, ['long ago']);
    // They reconnect within an interval after the network heals, and compare ten seconds later.
    simulator.run({
      forMs: limits.repairWindowMs - spareMs - 2 * PEER_LIMITS.repairSettleMs - 5_000,
    });
    simulator.heal();
    simulator.run({ forMs: 200_000 });
    expect(receivedBy(other)).toHaveLength(count);
  });

  test.each([
    [undefined, 0],
    [true, 3],
  ])(
    'a new peer that requests the history (%s) gets %d messages from before',
    (wantsHistory, count) => {
      const { cluster, simulator, one } = peerPair();
      for (const text of ['a', 'b', 'c']) one.type(text);
      simulator.run({ forMs: 20_000 });
      const peer = cluster.startPeer(wantsHistory === undefined ? {} : { wantsHistory });
      simulator.run({ forMs: LIMITS.repairIntervalMs * 3 });
      expect(receivedBy(peer)).toHaveLength(count);
      one.type('d');
      simulator.run({ forMs: 1_000 });
      expect(receivedBy(peer)).toHaveLength(count + 1);
      const marks = recordsOf(peer, 'gossip-received').map((record) => wasRequested in record);
      expect(marks).toEqual([...Array(count).fill(true), false]);
    },
  );

  test('get missed messages through new peers in a row, which accept those and no others', () => {
    const peer = { neighborsMin: 1, livenessIntervalMs: 5_000, strikesMax: 100 };
    const { cluster, simulator, one, other } = peerPair({ peer });
    other.type('known to both');
    // A peer that joins sooner counts as one of them.
    simulator.run({ forMs: 2 * PEER_LIMITS.repairSettleMs });
    simulator.cut([one], [other]);
    sendWhileDisconnected(one, other, ['said in the split']);
    const between: SimulatedProcess<Peer>[] = [];
    for (let n = 0; n < 4; n += 1) {
      const newcomer = cluster.startPeer({ neighborsMin: 2 });
      // In a row: each peer can reach only the ones next to it.
      const remote = n < 3 ? [other, ...between.slice(0, -1)] : between.slice(0, -1);
      simulator.cut([newcomer], n === 0 ? remote : [one, ...remote]);
      between.push(newcomer);
      simulator.run({ forMs: 10_000 });
    }
    simulator.run({ forMs: 120_000 });
    expect(receivedBy(other)).toEqual([expect.stringMatching(/:said in the split$/)]);
    for (const newcomer of between) expect(receivedBy(newcomer)).toEqual(receivedBy(other));
  });

  test('recentMessagesMax: if more are missing than are kept, the newest are sent', () => {
    // Without the oldest five seconds: more may expire while two peers compare.
    const peer = { livenessIntervalMs: 5_000, strikesMax: 100 };
    const { simulator, one, other } = peerPair({ limits: { recentMessagesMax: 10 }, peer });
    simulator.run({ forMs: 70_000 });
    simulator.cut([one], [other]);
    sendWhileDisconnected(one, other, []);
    for (let n = 1; n <= 15; n += 1) {
      one.type(`m${n}`);
      simulator.run({ forMs: 1_000 });
    }
    simulator.heal();
    simulator.run({ forMs: LIMITS.repairIntervalMs * 4 });
    const texts = receivedBy(other).map((message) => message.split(':').at(-1));
    expect(texts.toSorted()).toEqual([11, 12, 13, 14, 15].map((n) => `m${n}`));
  });
});

describe('a peer with a neighbor that supports repair', () => {
  /** A scripted neighbor that supports repair and lacks three messages of the peer. */
  function peerWithRepairNeighbor(limits: TestClusterOptions['limits'] = {}) {
    const silent = { ...quietSettings.peer, forwardsOnly: true };
    const { simulator, peer, dialers } = peerWithDialers(1, {
      peer: silent,
      limits: { ...limits },
    });
    const [dialer] = dialers;
    expect(dialer.texts('Extensions:')).toEqual(['Extensions:repair']);
    simulator.run({ forMs: 60_000 });
    return { simulator, peer, dialer };
  }

  const compares = (dialer: ScriptedDialer) => dialer.texts('Compare:').length;

  test('repairIntervalMs: compares that often, and never with a neighbor without that extension', () => {
    const { simulator, dialer } = peerWithRepairNeighbor();
    expect(compares(dialer)).toBe(0);
    dialer.sendLine('Extensions:repair');
    simulator.run({ forMs: 10 * LIMITS.repairIntervalMs });
    expect(compares(dialer)).toBeGreaterThanOrEqual(8);
    expect(compares(dialer)).toBeLessThanOrEqual(13);
    expect(dialer.texts('Compare:')[0]?.length).toBeLessThan(200);
  });

  test('compares with neighbors that connected together one after the other, within a second', () => {
    const { simulator, dialers } = peerWithDialers(4, {
      peer: { ...quietSettings.peer, forwardsOnly: true },
    });
    for (const dialer of dialers) dialer.sendLine('Extensions:repair');
    simulator.run({ forMs: 4 * PEER_LIMITS.repairSettleMs });
    const firstAtMs = dialers.map(
      ({ received }) =>
        received.find(({ text }) => text.startsWith('Compare:'))?.atMs ?? Number.NaN,
    );
    // A new peer recognizes by the range of time which neighbor an answer is for.
    const ranges = dialers.map((dialer) => dialer.texts('Compare:')[0]?.split(':')[2]);
    expect(new Set(ranges).size).toBe(4);
    expect(Math.max(...firstAtMs) - Math.min(...firstAtMs)).toBeLessThan(1_000);
  });

  test('repairSettleMs: leaves out messages that may still be on their way', () => {
    const { simulator, dialer } = peerWithRepairNeighbor();
    dialer.sendLine('Extensions:repair');
    simulator.run({ forMs: 2 * LIMITS.repairIntervalMs });
    const received = dialer.received.find(({ text }) => text.startsWith('Compare:'));
    const [, , to] = received?.text.split(':') ?? [];
    const saidMs = simulator.wallMs - (simulator.nowMs - (received?.atMs ?? 0));
    expect(saidMs - Number(to) * 1_000).toBeCloseTo(PEER_LIMITS.repairSettleMs, -2);
  });

  test('requests what it lacks, offers what the neighbor lacks, and sends what is requested', () => {
    const { simulator, peer, dialer } = peerWithRepairNeighbor();
    dialer.sendLine('Extensions:repair');
    peer.type('mine');
    simulator.run({ forMs: 10 });
    const [mine = ''] = dialer.gossip;
    const theirs = dialer.message(7);
    simulator.run({ forMs: 20_000 });
    const range = `${(simulator.wallMs - 30_000) / 1_000}`.replace(/^(\d+)$/, '$1.0');
    const now = (simulator.wallMs / 1_000).toFixed(3);
    dialer.sendLine(`Holding:${range}:${now}::${idOf(theirs)}`);
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Wanted:')).toEqual([`Wanted:${idOf(theirs)}`]);
    expect(dialer.texts('Offered:')).toEqual([`Offered:${idOf(mine)}`]);
    dialer.sendLine(`Wanted:${idOf(mine)},${idOf('nothing')}`);
    simulator.run({ forMs: 10 });
    expect(dialer.gossip).toEqual([mine, mine]);
  });

  test('A9: gets a message once if it arrives at the moment of the request', () => {
    const { simulator, dialers } = peerWithDialers(2, {
      peer: { ...quietSettings.peer, forwardsOnly: true },
    });
    const [giver, taker] = dialers as unknown as [ScriptedDialer, ScriptedDialer];
    for (const dialer of dialers) dialer.sendLine('Extensions:repair');
    simulator.run({ forMs: 10 });
    const message = giver.message(1);
    giver.sendLine(message);
    taker.sendLine(`Wanted:${idOf(message)}`);
    simulator.run({ forMs: 100 });
    expect(taker.gossip).toEqual([message]);
  });

  test('is not harmed by a neighbor that offers messages and does not send them', () => {
    const silent = { ...quietSettings.peer, forwardsOnly: true };
    const { simulator, dialers } = peerWithDialers(2, { peer: silent });
    const [attacker, honest] = dialers as unknown as [ScriptedDialer, ScriptedDialer];
    for (const dialer of dialers) dialer.sendLine('Extensions:repair');
    const id = idOf('missed');
    for (let second = 0; second < 60; second += 1) {
      attacker.sendLine(`Offered:${id}`);
      simulator.run({ forMs: 1_000 });
    }
    honest.sendLine(`Offered:${id}`);
    simulator.run({ forMs: 10 });
    expect([attacker.texts('Wanted:').length, honest.texts('Wanted:').length]).toEqual([1, 1]);
  });

  test('requests a message again that it refused for lack of space', () => {
    const { simulator, dialer } = peerWithRepairNeighbor({
      unlistedMessagesMax: 1,
      unlistedMessagesPerSecondMax: 0.001,
    });
    dialer.sendLine('Extensions:repair');
    const [first, second] = [dialer.message(1), dialer.message(2)];
    dialer.sendLine(first);
    const offer = `Offered:${idOf(second)}`;
    dialer.sendLine(offer);
    dialer.sendLine(offer);
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Wanted:')).toHaveLength(1);
    dialer.sendLine(second);
    dialer.sendLine(offer);
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Wanted:')).toHaveLength(2);
  });

  test('does not request it twice if another neighbor sent it during the lack of space', () => {
    const limits = { unlistedMessagesMax: 1, unlistedMessagesPerSecondMax: 0.001 };
    const silent = { ...quietSettings.peer, forwardsOnly: true };
    const { simulator, dialers } = peerWithDialers(2, { peer: silent, limits });
    const [asked, other] = dialers as unknown as [ScriptedDialer, ScriptedDialer];
    for (const dialer of dialers) dialer.sendLine('Extensions:repair');
    other.sendLine(other.message(1));
    const message = other.message(2);
    const offer = `Offered:${idOf(message)}`;
    asked.sendLine(offer);
    simulator.run({ forMs: 10 });
    other.sendLine(message);
    simulator.run({ forMs: 10 });
    asked.sendLine(offer);
    simulator.run({ forMs: 10 });
    expect(asked.texts('Wanted:')).toHaveLength(1);
  });

  test.each([
    ['at', 50, 1],
    ['above', 51, 2],
  ])('idsPerRepairMax: %s the limit it uses so many lines to name them', (_, count, messages) => {
    const { simulator, dialer } = peerWithRepairNeighbor();
    const ids = Array.from({ length: count }, (_id, n) => idOf(`${n}`));
    for (let at = 0; at < count; at += 50) dialer.sendLine(`Offered:${ids.slice(at, at + 50)}`);
    simulator.run({ forMs: 10 });
    const wanted = dialer.texts('Wanted:');
    expect(wanted).toHaveLength(messages);
    expect(wanted.every((text) => text.length <= LIMITS.messageBytesMax)).toBe(true);
    expect(wanted.flatMap((text) => text.slice(7).split(','))).toEqual(ids);
  });

  test('repairedMessagesMax, repairedMessagesPerSecondMax: sends no more, whatever is requested', () => {
    const { simulator, peer, dialer } = peerWithRepairNeighbor({
      repairedMessagesMax: 5,
      repairedMessagesPerSecondMax: 2,
    });
    peer.type('again and again');
    simulator.run({ forMs: 10 });
    const id = idOf(dialer.gossip[0] ?? '');
    simulator.run({ forMs: PEER_LIMITS.repairSettleMs });
    dialer.sendLine('Extensions:repair');
    for (let n = 0; n < 20; n += 1) dialer.sendLine(`Wanted:${id}`);
    simulator.run({ forMs: 10 });
    expect(dialer.gossip).toHaveLength(1 + 5);
    simulator.run({ forMs: 1_000 });
    for (let n = 0; n < 20; n += 1) dialer.sendLine(`Wanted:${id}`);
    simulator.run({ forMs: 10 });
    expect(dialer.gossip).toHaveLength(1 + 5 + 2);
  });

  test('comparisonRequestsMax, comparisonRequestsPerSecondMax: answers no more comparisons', () => {
    const limits = { comparisonRequestsMax: 4, comparisonRequestsPerSecondMax: 1 };
    const { simulator, dialer } = peerWithRepairNeighbor(limits);
    const [from, to] = [simulator.wallMs - 9_000, simulator.wallMs].map((ms) =>
      (ms / 1_000).toFixed(3),
    );
    const different = `Compare:${from}:${to}::${Array(16).fill('00000001')}`;
    dialer.sendLine('Extensions:repair');
    for (let n = 0; n < 9; n += 1) dialer.sendLine(different);
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Holding:')).toHaveLength(4 * 16);
    simulator.run({ forMs: 1_000 });
    for (let n = 0; n < 9; n += 1) dialer.sendLine(different);
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Holding:')).toHaveLength(5 * 16);
  });
});
