/** Forged datagrams, garbage and spam, with gossip over UDP. */

import { formatLocalTime } from '@hearsay/common/protocol/local-time';
import { GossipRateLimits } from '@hearsay/peer/gossip/gossip-rate-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import {
  addressAt,
  idAt,
  lastRecordOf,
  recordsOf,
  sixNodeGraph,
  TestCluster,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../../src/limits.js';
import { BanList } from '../../../src/trust/ban-list.js';
import { encodeDatagram } from '../../../src/variants/udp/datagram.js';

/** A message with the current time, as a node of the same network would write it. */
function datedText(graph: TestCluster, text: string): string {
  return formatLocalTime(graph.simulator.wallMs, 3_600_000) + text;
}

describe('a forged datagram', () => {
  /** The six nodes, and the keys that 5000 gives to its neighbors, which only these see. */
  function formed() {
    const graph = new TestCluster();
    const keys = new Map<string, string>();
    graph.simulator.tapStreams(({ owner, counterpart }, bytes) => {
      const [, key] = /datagrams\/([0-9a-f]{16})/.exec(Buffer.from(bytes).toString()) ?? [];
      if (key !== undefined && owner.id === idAt(5000)) {
        keys.set(counterpart?.owner.id ?? '', key);
      }
    });
    graph.startGraph();
    const send = (from: number, bytes: Uint8Array) => {
      graph.peerAt(5000).node.datagramReceived(addressAt(from), bytes);
      graph.simulator.run({ forMs: 1_000 });
    };
    return { graph, keys, send };
  }

  test('in the name of a Hearsay neighbor counts as one of an unlisted peer, which has no key', {
    tags: 'slow',
  }, () => {
    const { graph, send } = formed();
    const text = datedText(graph, 'trust me');
    for (let n = 0; n < 5_000; n += 1) {
      graph
        .peerAt(5000)
        .node.datagramReceived(addressAt(5010), encodeDatagram(text.slice(0, 19) + n));
    }
    send(5010, encodeDatagram(text));
    expect(graph.receivedAt(5000).length).toBeLessThan(300);
    expect(recordsOf(graph.peerAt(5000), 'shut-out')).toEqual([]);
    graph.type(5010, 'the real one');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.receivedAt(5000)).toContain('the real one');
  });

  test('with a wrong key is dropped', () => {
    const { graph, send } = formed();
    const trailer = { key: '0123456789abcdef', author: idAt(5030) };
    send(5010, encodeDatagram(datedText(graph, 'trust me'), trailer));
    expect(graph.receivedAt(5000)).toEqual([]);
    expect(recordsOf(graph.peerAt(5000), 'dropped')).toMatchObject([
      { reason: 'unknown datagram key', from: idAt(5010) },
    ]);
  });

  test('each neighbor has its own key, and datagrams with it are that neighbor’s, from any address', () => {
    const { graph, keys, send } = formed();
    expect(new Set(keys.values()).size).toBe(3);
    const key = keys.get(idAt(5010)) as string;
    send(9999, encodeDatagram(datedText(graph, 'from another door'), { key, author: undefined }));
    expect(recordsOf(graph.peerAt(5000), 'gossip-received')).toMatchObject([{ from: idAt(5010) }]);
  });

  test('with the key of an earlier connection is dropped, because another peer may have seen that key', () => {
    const { graph, keys, send } = formed();
    const old = keys.get(idAt(5010)) as string;
    graph.peerAt(5000).disconnect(graph.peerAt(5010), true);
    graph.simulator.run({ forMs: 5_000 });
    expect(keys.get(idAt(5010))).not.toBe(old);
    send(5010, encodeDatagram(datedText(graph, 'it is still me'), { key: old, author: undefined }));
    expect(graph.receivedAt(5000)).toEqual([]);
  });

  test('in our own name is refused', () => {
    const { graph, keys, send } = formed();
    const key = keys.get(idAt(5010)) as string;
    send(5010, encodeDatagram(datedText(graph, 'I never said that'), { key, author: idAt(5000) }));
    expect(graph.receivedAt(5000)).toEqual([]);
    expect(recordsOf(graph.peerAt(5000), 'gossip-refused')).toMatchObject([
      { reason: "in this peer's name" },
    ]);
  });
});

test.each([
  ['no text', Buffer.from([0xff, 0xfe, 0xfd])],
  ['too long', Buffer.from(`20/12/2026 18:53:21${'x'.repeat(1_024)}`)],
  ['no time', Buffer.from('hello')],
  ['another message', Buffer.from('127.0.0.1:6001')],
])('garbage (%s) is dropped, and a sender that continues is banned', (_, bytes) => {
  const graph = new TestCluster({ limits: { offencesMax: 3 } });
  const neighbor = graph.simulator.listen(addressAt(5010));
  const peer = graph.startOnGraph(5000, [5010, 5020]);
  graph.startOnGraph(5020, [5000]);
  graph.simulator.run({ forMs: 1_000 });
  for (let n = 0; n < 4; n += 1) neighbor.sendDatagram(addressAt(5000), bytes);
  graph.simulator.run({ forMs: 10 });
  expect(recordsOf(peer, 'dropped')).toHaveLength(4);
  expect(recordsOf(peer, 'shut-out')).toEqual([
    {
      event: 'shut-out',
      peer: idAt(5010),
      reason: 'invalid messages',
      forMs: PEER_LIMITS.banMs,
    },
  ]);
  neighbor.sendDatagram(addressAt(5000), datedText(graph, 'and now in earnest'));
  graph.simulator.run({ forMs: PEER_LIMITS.banMs });
  expect(graph.receivedAt(5000)).toEqual([]);
  neighbor.sendDatagram(addressAt(5000), datedText(graph, 'I am sorry'));
  graph.simulator.run({ forMs: 1_000 });
  expect(graph.portsReached('I am sorry')).toEqual([5000, 5020]);
});

describe('a spammer', () => {
  /** 5020 types a hundred lines per second, and all others one now and then. */
  function spamCount() {
    const graph = new TestCluster().startGraph();
    const honest: string[] = [];
    const begunMs = graph.simulator.nowMs;
    for (let tenth = 0; tenth < 300; tenth += 1) {
      for (let n = 0; n < 10; n += 1) graph.type(5020, `buy ${tenth} ${n}`);
      if (tenth % 20 === 0) {
        honest.push(`honest ${tenth}`);
        graph.type(5030, `honest ${tenth}`);
      }
      graph.simulator.run({ forMs: 100 });
    }
    graph.simulator.run({ forMs: 5_000 });
    return { graph, honest, spamMs: graph.simulator.nowMs - begunMs };
  }

  test('is slowed down, then banned by its neighbors, and costs no other peer a message', {
    tags: 'slow',
  }, () => {
    const { graph, honest } = spamCount();
    for (const port of [5000, 5050]) {
      expect(recordsOf(graph.peerAt(port), 'shut-out')).toMatchObject([
        { peer: idAt(5020), reason: 'too many messages' },
      ]);
      expect(lastRecordOf(graph.peerAt(port), 'peer-status')?.neighbors).not.toContain(idAt(5020));
    }
    const spamAt = (port: number) =>
      graph.receivedAt(port).filter((text) => text.startsWith('buy')).length;
    // Of 3,000 messages: 200 at once and 20 per second, until both its neighbors have banned it.
    expect(spamAt(5040)).toBeGreaterThan(100);
    expect(spamAt(5040)).toBeLessThan(600);
    for (const text of honest)
      expect(graph.portsReached(text)).toEqual(expect.arrayContaining([5000, 5040]));
    for (const port of [5010, 5030, 5040]) {
      expect(recordsOf(graph.peerAt(port), 'shut-out'), 'who only passes it on').toEqual([]);
    }
  });

  test('cannot return before its ban ends, and can send afterwards', { tags: 'slow' }, () => {
    const { graph } = spamCount();
    graph.peerAt(5020).kill('ended');
    graph.startOnGraph(5020, sixNodeGraph[5020] ?? []);
    graph.simulator.run({ forMs: 10_000 });
    graph.type(5020, 'me again');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('me again')).toEqual([]);
    graph.simulator.run({ forMs: PEER_LIMITS.banMs + 40_000 });
    graph.type(5020, 'with apologies');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('with apologies')).toEqual([5000, 5010, 5030, 5040, 5050]);
  });
});

describe('offences', () => {
  let nowMs = 0;
  const banList = (limits = {}) => {
    nowMs = 0;
    return new BanList({ monotonicMs: () => nowMs }, { ...ALL_LIMITS, ...limits });
  };

  test.each([
    ['below', 2, false],
    ['at', 3, false],
    ['above', 4, true],
  ])('offencesMax: %s the limit, banned or not', (_, count, isBanned) => {
    const names = banList({ offencesMax: 3 });
    for (let n = 0; n < count; n += 1) names.recordOffence('a');
    expect(names.isBanned('a')).toBe(isBanned);
    expect(names.isBanned('b')).toBe(false);
  });

  test('offencesPerSecondMax: so many are forgiven', () => {
    const names = banList({ offencesMax: 1, offencesPerSecondMax: 2 });
    for (let n = 0; n < 100; n += 1) {
      expect(names.recordOffence('a')).toBeUndefined();
      nowMs += 500;
    }
    expect(names.recordOffence('a')).toBeUndefined();
    expect(names.recordOffence('a')).toBe(PEER_LIMITS.banMs);
  });

  test('banMs, banMsMax: each ban is twice as long as the last, up to the limit', () => {
    const names = banList({ offencesMax: 1, banMs: 1_000, banMsMax: 5_000 });
    const times = Array.from({ length: 5 }, () => {
      names.recordOffence('a');
      const forMs = names.recordOffence('a') ?? 0;
      nowMs += forMs - 1;
      expect(names.isBanned('a')).toBe(true);
      nowMs += 1;
      expect(names.isBanned('a')).toBe(false);
      nowMs += 1_000;
      return forMs;
    });
    expect(times).toEqual([1_000, 2_000, 4_000, 5_000, 5_000]);
  });
});

describe('with typed messages each author has a limit', () => {
  const bounds = { ownMessagesMax: 2, ownMessagesPerSecondMax: 1 };
  const senderNamed = (id: string) => ({ id, isUnlisted: false, kind: 'hearsay' }) as const;

  test('for each neighbor that forwards its messages, so a forged name does no harm elsewhere', () => {
    const rateLimits = new GossipRateLimits({ ...ALL_LIMITS, ...bounds }, true);
    const take = (neighbor: string, author: string) =>
      rateLimits.take(senderNamed(neighbor), author, 0);
    expect([take('a', 'x'), take('a', 'x'), take('a', 'x')]).toEqual([true, true, false]);
    expect([take('b', 'x'), take('a', 'y'), take('a', 'a')]).toEqual([true, true, true]);
  });

  test('and unlisted senders share one, whatever names they give', () => {
    const rateLimits = new GossipRateLimits({ ...ALL_LIMITS, ...bounds }, true);
    const taken = ['x', 'y', 'z'].map((author) => rateLimits.take(undefined, author, 0));
    expect(taken).toEqual([true, true, false]);
  });

  test.each([
    ['below', 2, false],
    ['at', 3, false],
    ['above', 4, true],
  ])(
    'countedAuthorsMax: %s the limit the first author is still counted or not',
    (_, count, isForgotten) => {
      const rateLimits = new GossipRateLimits(
        { ...ALL_LIMITS, ownMessagesMax: 1, countedAuthorsMax: 3 },
        true,
      );
      for (let n = 0; n < count; n += 1)
        expect(rateLimits.take(senderNamed('a'), `${n}`, 0)).toBe(true);
      expect(rateLimits.take(senderNamed('a'), '0', 0)).toBe(isForgotten);
    },
  );
});
