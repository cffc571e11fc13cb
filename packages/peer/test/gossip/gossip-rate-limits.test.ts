import { GossipRateLimits } from '@hearsay/peer/gossip/gossip-rate-limits';
import type { Peer } from '@hearsay/peer/peer';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import type { Simulator } from '@hearsay/simulator/simulator';
import { lastRecordOf, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { madeSince, startNetwork, undelivered } from '../helpers/deliveries.js';
import { peerWithDialers, quietSettings, ScriptedDialer } from '../helpers/scripted-nodes.js';

/** A listed neighbor, as far as the limits need it. */
const listedSender = (id: string) => ({ id, isUnlisted: false, kind: 'hearsay' }) as const;
const a = listedSender('a');

const limits = {
  unlistedMessagesMax: 5,
  unlistedMessagesPerSecondMax: 2,
  neighborMessagesMax: 60,
  neighborMessagesPerSecondMax: 20,
};

/** A forged message with a time `aheadMs` in the future. */
function forgedMessage(simulator: Simulator, number: number, aheadMs = 0): string {
  const stamp = ((simulator.wallMs + aheadMs) / 1_000).toFixed(3);
  return `${stamp}:127.0.0.9:9001:GOSSIP${number}`;
}

const numbersOf = (peer: SimulatedProcess<Peer>) =>
  recordsOf(peer, 'gossip-received').map(({ message }) => Number(message.split('GOSSIP')[1]));

describe('new messages from peers that are not neighbors', () => {
  /** A peer with two neighbors, and a client that has sent `count` messages at once. */
  function visited(count: number) {
    const setup = peerWithDialers(2, { ...quietSettings, limits }, true);
    const { simulator, peer } = setup;
    const client = simulator.connect(peer.address);
    const messages = Array.from({ length: count }, (_, n) => forgedMessage(simulator, n + 1));
    for (const message of messages) client.send(`${message}\n`);
    simulator.run({ forMs: 10 });
    return { ...setup, client, messages };
  }

  test.each([
    ['below', 4, 4],
    ['at', 5, 5],
    ['above', 6, 5],
  ])('unlistedMessagesMax: %s the limit: of %d at once %d are accepted', (_, count, taken) => {
    const { peer, messages } = visited(count);
    expect(numbersOf(peer)).toHaveLength(taken);
    expect(recordsOf(peer, 'gossip-refused')).toMatchObject(
      messages.slice(taken).map((message) => ({ message, reason: 'too many new messages' })),
    );
  });

  test('unlistedMessagesPerSecondMax: after that, so many per second over all connections together', () => {
    const { simulator, peer } = visited(5);
    for (let n = 0; n < 100; n += 1) {
      simulator.connect(peer.address).send(`${forgedMessage(simulator, 100 + n)}\n`);
      simulator.run({ forMs: 50 });
    }
    simulator.run({ forMs: 1_000 });
    expect(Math.abs(numbersOf(peer).length - 5 - 2 * 5)).toBeLessThanOrEqual(1);
    const { received, refused } = lastRecordOf(peer, 'peer-status') ?? {};
    expect([received, refused]).toEqual([numbersOf(peer).length, 105 - numbersOf(peer).length]);
  });

  test('a refused message is new when a neighbor sends it, and is forwarded', () => {
    const { simulator, peer, dialers, messages } = visited(7);
    const last = messages.at(-1) as string;
    expect(dialers[1].gossip).not.toContain(last);
    dialers[0].sendLine(last);
    simulator.run({ forMs: 10 });
    expect(dialers[1].gossip).toContain(last);
    expect(recordsOf(peer, 'gossip-received').at(-1)?.from).toBe(dialers[0].id);
  });

  test('duplicates and invalid messages do not count towards the limit', () => {
    const { simulator, peer, client, messages } = visited(4);
    const anHourMs = 3_600_000;
    for (let n = 0; n < 20; n += 1) {
      client.send(`${messages[0]}\n`);
      for (const aheadMs of [anHourMs, -anHourMs])
        client.send(`${forgedMessage(simulator, n, aheadMs)}\n`);
      client.send(`${forgedMessage(simulator, n).replace('127.0.0.9:9001', '127.0.0.1:6001')}\n`);
    }
    client.send(`${forgedMessage(simulator, 99)}\n`);
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer)).toEqual([1, 2, 3, 4, 99]);
  });

  test('unlisted neighbors share the same limit, however many there are', () => {
    const { simulator, peer, dialers } = peerWithDialers(4, { ...quietSettings, limits });
    for (const dialer of dialers)
      for (let n = 1; n <= 5; n += 1) dialer.sendLine(dialer.message(n));
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer)).toHaveLength(5);
    expect(recordsOf(peer, 'gossip-refused')).toHaveLength(15);
  });

  test('messages of listed neighbors do not count towards it', () => {
    const { simulator, peer, dialers } = visited(9);
    for (let n = 1; n <= 50; n += 1) dialers[0].sendLine(dialers[0].message(n));
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer)).toHaveLength(5 + 50);
  });
});

describe('new messages from a listed neighbor', () => {
  function neighbors() {
    const setup = peerWithDialers(3, { ...quietSettings, limits }, true);
    const flood = (count: number) => {
      for (let n = 0; n < count; n += 1)
        setup.dialers[0].sendLine(forgedMessage(setup.simulator, n + 1));
      setup.simulator.run({ forMs: 10 });
    };
    return { ...setup, flood };
  }

  test.each([
    ['below', 59, 59],
    ['at', 60, 60],
    ['above', 75, 60],
  ])('neighborMessagesMax: %s the limit: of %d at once %d are accepted', (_, count, taken) => {
    const { peer, flood } = neighbors();
    flood(count);
    expect(numbersOf(peer)).toHaveLength(taken);
    expect(lastRecordOf(peer, 'peer-status')?.refused ?? 0).toBe(0);
  });

  test('neighborMessagesPerSecondMax: after that, so many per second', () => {
    const { simulator, peer, dialers, flood } = neighbors();
    flood(60);
    for (let n = 0; n < 100; n += 1) {
      dialers[0].sendLine(forgedMessage(simulator, 100 + n));
      simulator.run({ forMs: 30 });
    }
    expect(Math.abs(numbersOf(peer).length - 60 - 20 * 3)).toBeLessThanOrEqual(1);
  });

  test('other neighbors may send the refused ones, and as many of their own', () => {
    const { simulator, peer, dialers, flood } = neighbors();
    flood(70);
    dialers[1].sendLine(forgedMessage(simulator, 70));
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer).at(-1)).toBe(70);
    for (let n = 0; n < 59; n += 1) dialers[1].sendLine(forgedMessage(simulator, 200 + n));
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer)).toHaveLength(120);
  });

  test('reconnecting does not reset the limit', () => {
    const { simulator, peer, dialers, flood } = neighbors();
    flood(60);
    const [{ id, client }] = dialers;
    client.reset();
    simulator.run({ forMs: 10 });
    const again = new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 10 });
    for (let n = 0; n < 50; n += 1) again.sendLine(forgedMessage(simulator, 300 + n));
    simulator.run({ forMs: 10 });
    expect(numbersOf(peer)).toHaveLength(60);
  });
});

describe('a neighbor’s own messages', () => {
  const own = { ownMessagesMax: 3, ownMessagesPerSecondMax: 2 };
  const spent = { neighborMessagesMax: 1, neighborMessagesPerSecondMax: 1 };

  test.each([
    ['below', 2, 2],
    ['at', 3, 3],
    ['above', 5, 3],
  ])('ownMessagesMax: %s the limit: of %d so many are accepted in addition', (_, count, taken) => {
    const sources = new GossipRateLimits({ ...ALL_LIMITS, ...own, ...spent });
    expect([sources.take(a, 'z', 0), sources.take(a, 'z', 0)]).toEqual([true, false]);
    const tries = Array.from({ length: count }, () => sources.take(a, 'a', 0));
    expect(tries.filter(Boolean)).toHaveLength(taken);
  });

  test.each([
    ['below', 499, 0],
    ['at', 500, 1],
    ['above', 999, 1],
    ['at twice', 1_000, 3],
  ])('ownMessagesPerSecondMax: %s the limit, after %d ms: %d', (_, atMs, taken) => {
    const sources = new GossipRateLimits({ ...ALL_LIMITS, ...own, ...spent });
    for (let n = 0; n < 4; n += 1) sources.take(a, 'a', 0);
    // After a second, one from the limit of all authors is available too.
    const tries = Array.from({ length: 9 }, () => sources.take(a, 'a', atMs));
    expect(tries.filter(Boolean)).toHaveLength(taken);
  });

  test('are accepted from a neighbor that forwards a flood', () => {
    const { simulator, peer, dialers } = peerWithDialers(
      2,
      { ...quietSettings, limits: { ...limits, ...own } },
      true,
    );
    for (let n = 0; n < 100; n += 1) dialers[0].sendLine(forgedMessage(simulator, n + 1));
    const ownMessage = dialers[0].message(7);
    dialers[0].sendLine(ownMessage);
    simulator.run({ forMs: 10 });
    expect(dialers[1].gossip).toContain(ownMessage);
    expect(numbersOf(peer)).toHaveLength(61);
  });
});

test('countedNeighborsMax: above the limit the oldest entry is forgotten', () => {
  const sources = new GossipRateLimits({
    ...ALL_LIMITS,
    neighborMessagesMax: 1,
    countedNeighborsMax: 2,
  });
  const taken = ['a', 'b', 'a', 'c', 'a', 'c'].map((id) => sources.take(listedSender(id), 'z', 0));
  expect(taken).toEqual([true, true, false, true, true, false]);
});

test.each([
  ['below', 2, false],
  ['at', 3, false],
  ['above', 4, true],
])(
  'countedNeighborsMax: %s the limit the first neighbor is still counted or not',
  (_, count, isForgotten) => {
    const sources = new GossipRateLimits({
      ...ALL_LIMITS,
      neighborMessagesMax: 1,
      countedNeighborsMax: 3,
    });
    const author = '127.0.0.9:9001';
    const names = ['a', 'b', 'c', 'd'].slice(0, count);
    expect(names.map((id) => sources.take(listedSender(id), author, 0))).toEqual(
      names.map(() => true),
    );
    expect(sources.take(a, author, 0)).toBe(isForgotten);
  },
);

test('A8: a flood of invented messages over forty connections loses no real message and duplicates none', {
  tags: 'slow',
}, () => {
  const cluster = startNetwork(10, {
    latencyMs: [1, 30],
    peer: { gossipCount: 0 },
    limits: { messageHashesMax: 1_024, unlistedMessagesMax: 100, unlistedMessagesPerSecondMax: 10 },
  });
  const { simulator } = cluster;
  const [target] = cluster.peers.values() as Iterable<SimulatedProcess<Peer>>;
  if (target === undefined) throw new Error('no peer');
  const clients = Array.from({ length: 40 }, () => simulator.connect(target.address));
  const sinceMs = simulator.wallMs;
  let number = 0;
  for (let n = 0; n < 50; n += 1) {
    for (const client of clients) {
      const messages = Array.from({ length: 10 }, (_, m) =>
        forgedMessage(simulator, number + m, 10_000),
      );
      client.send(messages.map((message) => `${message}\n`).join(''));
      number += messages.length;
    }
    simulator.run({ forMs: 100 });
  }
  simulator.run({ forMs: 2_000 });
  const made = madeSince(cluster, sinceMs);
  expect(made.length).toBeGreaterThan(40);
  expect(undelivered(made, cluster.peers.values())).toEqual([]);
  for (const peer of cluster.peers.values()) {
    const messages = recordsOf(peer, 'gossip-received').map(({ message }) => message);
    expect(new Set(messages).size).toBe(messages.length);
    const ofFlood = messages.filter((message) => message.includes(':127.0.0.9:'));
    // The burst, and ten per second for five seconds.
    expect(ofFlood.length).toBeLessThanOrEqual(100 + 10 * 6);
  }
  expect(lastRecordOf(target, 'peer-status')?.refused).toBeGreaterThan(19_000);
});
