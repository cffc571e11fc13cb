/**
 * Peers that accept connections but do not act as neighbors.
 *
 * @module-tag slow
 */
import type { Peer } from '@hearsay/peer/peer';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingPeer,
  hearsaySeed,
  idsOf,
  neighborsOf,
  peerWithCandidates,
  requestsAt,
  type Script,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const intervalMs = 1_000;

/** Ways to accept without acting as a neighbor. All answer probes at their address. */
const unstableScripts: Record<string, (id: string) => Script> = {
  'close at once': (id) => (text, client) => {
    const answer = acceptingPeer(id)(text, client) as string;
    client.send(answer);
    client.end();
    return undefined;
  },
  'answer once and close then': (id) => (text, client) => {
    const answer = acceptingPeer(id)(text, client);
    if (answer !== undefined) client.send(answer);
    if (text.startsWith('Liveness')) client.end();
    return undefined;
  },
  'say nothing more': (id) => answeringUpTo(id, 1),
  'answer once and say nothing more': (id) => answeringUpTo(id, 2),
};

/** Accepts, and then answers only the first `answersMax` texts of a connection. */
function answeringUpTo(id: string, answersMax: number): Script {
  const sentCounts = new Map<RawClient, number>();
  return (text, client) => {
    const isLink = text.startsWith('New Connect') || sentCounts.has(client);
    const count = sentCounts.get(client) ?? 0;
    if (isLink) sentCounts.set(client, count + 1);
    return count < answersMax ? acceptingPeer(id)(text, client) : undefined;
  };
}

describe('eight honest peers and six listed ones that accept connections but', () => {
  test.each(Object.keys(unstableScripts))(
    '%s: in the end every honest message reaches every honest peer',
    (way) => {
      for (let rng = 1; rng <= 3; rng += 1) {
        const cluster = new TestCluster({ rng, peer: { gossipCount: 0 } }).startSeeds();
        const { simulator } = cluster;
        simulator.run({ forMs: 100 });
        for (const id of idsOf(6)) {
          new ScriptedListener(simulator, id, unstableScripts[way]?.(id) as Script);
          for (const seed of cluster.seedAddresses) {
            simulator.connect(seed).send(`${id}:Hearsay/1`);
          }
        }
        simulator.run({ forMs: 1_000 });
        const honest = cluster.startPeers(8);
        simulator.run({ forMs: 60_000 });
        const sinceMs = simulator.wallMs;
        simulator.run({ forMs: 10_000 });
        expect(missed(honest, sinceMs, simulator.wallMs - 500)).toEqual([]);
        simulator.run({ forMs: 30_000 });
      }
    },
  );

  /** Messages created within a time, with the peers that did not receive them. */
  function missed(
    peers: readonly SimulatedProcess<Peer>[],
    fromMs: number,
    untilMs: number,
  ): string[] {
    const received = new Map(
      peers.map((peer) => [
        peer,
        new Set(recordsOf(peer, 'gossip-received').map(({ message }) => message)),
      ]),
    );
    return peers.flatMap((author) =>
      author.records.flatMap(({ record, wallMs }) => {
        if (record.event !== 'gossip-made' || wallMs < fromMs || wallMs > untilMs) return [];
        const others = peers.filter((peer) => peer !== author);
        const unreached = others.filter((peer) => !received.get(peer)?.has(record.message));
        return unreached.map((peer) => `${record.message} at ${peer.address.port}`);
      }),
    );
  }
});

describe('a neighbor that has not answered yet', () => {
  test('A11: is removed at once if its connection closes, without a report, and replaced', () => {
    let asked = 0;
    for (const rng of [1, 100_000, 200_000, 300_000, 400_000]) {
      const [unstablePeer = '', ...honest] = idsOf(5);
      const scriptOf = (id: string) =>
        (id === unstablePeer
          ? unstableScripts['close at once']?.(id)
          : acceptingPeer(id)) as Script;
      const { simulator, others, peer } = peerWithCandidates([unstablePeer, ...honest], scriptOf, {
        rng,
      });
      simulator.run({ forMs: 900 });
      const requests = requestsAt(others[0] as ScriptedListener).length;
      expect(recordsOf(peer, 'neighbor-lost')).toMatchObject(
        Array(requests).fill({ neighbor: unstablePeer, reason: 'closed before it answered' }),
      );
      simulator.run({ forMs: 1_100 });
      expect([...neighborsOf(peer)].sort()).toEqual(honest);
      simulator.run({ forMs: 10_000 });
      expect(recordsOf(peer, 'strike')).toEqual([]);
      expect(recordsOf(peer, 'dead-reported')).toEqual([]);
      asked += requests;
    }
    expect(asked).toBeGreaterThan(0);
  });

  test('A11: does not prove itself by accepting again and again: it is dead after the usual strikes', () => {
    const id = '127.0.0.1:7001';
    const { cluster, simulator, others, peer } = peerWithCandidates([id], acceptingPeer);
    simulator.run({ forMs: 5_500 });
    const [listener] = others;
    // Each connection stays open for longer than an interval, without any answer.
    if (listener)
      listener.script = (text) => (text.startsWith('New') ? 'New Connect Accepted\n' : undefined);
    const silentMs = simulator.nowMs;
    let breakAtMs = simulator.nowMs;
    cluster.runUntil(() => {
      if (simulator.nowMs >= breakAtMs) {
        listener?.clients.at(-1)?.reset();
        breakAtMs = simulator.nowMs + 1.3 * intervalMs;
      }
      return recordsOf(peer, 'neighbor-lost').length > 0;
    }, 20_000);
    expect(simulator.nowMs - silentMs).toBeLessThanOrEqual(4 * intervalMs);
    expect(recordsOf(peer, 'dead-reported')).toHaveLength(1);
  });
});

describe('a neighbor with a broken connection', () => {
  test('A11: that reconnects just before the next request gets a whole interval to answer', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { strikesMax: 1 } });
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const before = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 0.9 * intervalMs });
    before.client.reset();
    const again = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    again.isAlive = false;
    simulator.run({ forMs: 0.8 * intervalMs });
    again.sendLine('Liveness Reply:1.0:127.0.0.1:6001:127.0.0.1:7001');
    again.isAlive = true;
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'strike')).toEqual([]);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('A11: is probed over the new connection at once, and an answer resets its strikes', () => {
    const { cluster, simulator, others, peer } = peerWithCandidates(
      ['127.0.0.1:7001'],
      acceptingPeer,
    );
    simulator.run({ forMs: 3_200 });
    others[0]?.kill();
    cluster.runUntil(() => recordsOf(peer, 'strike').length === 2, 10_000);
    const again = others[0]?.restart();
    simulator.run({ forMs: 5_000 });
    expect(again?.texts()[0]).toMatch(/^New Connect Request/);
    const [dialed] = again?.received ?? [];
    const asked = again?.received.find(({ text }) => text.startsWith('Liveness Request'));
    expect((asked?.atMs ?? Number.NaN) - (dialed?.atMs ?? 0)).toBeLessThan(10);
    expect(recordsOf(peer, 'strike')).toHaveLength(2);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('brokenConnectionsMax: is removed at the third break in a row soon after connecting, without a report', () => {
    const cluster = new TestCluster({ seeds: 1, peer: { livenessIntervalMs: 13_000 } });
    const { simulator } = cluster;
    const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed());
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    for (let round = 1; round <= 3; round += 1) {
      expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
      const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
      simulator.run({ forMs: 100 });
      dialer.client.reset();
      simulator.run({ forMs: 100 });
    }
    expect(recordsOf(peer, 'neighbor-lost')).toMatchObject([
      { reason: 'connection breaks again and again' },
    ]);
    expect(recordsOf(peer, 'strike')).toEqual([]);
    expect(seed.texts('Dead Node:')).toEqual([]);
  });

  test('brokenConnectionsMax: gets a new count after one connection that lasts an interval', () => {
    const cluster = new TestCluster({ seeds: 1 });
    const { simulator } = cluster;
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    for (const holdsMs of [100, 100, 1_500, 100, 100]) {
      const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
      simulator.run({ forMs: holdsMs });
      dialer.client.reset();
      simulator.run({ forMs: 100 });
    }
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });
});

describe('rest times', () => {
  /** The pauses between the connect requests to one candidate. */
  function pausesOf(node: ScriptedListener | undefined): number[] {
    const times = node?.received
      .filter(({ text }) => text.startsWith('New Connect Request'))
      .map(({ atMs }) => atMs);
    return (times ?? []).slice(1).map((atMs, n) => atMs - (times?.[n] as number));
  }

  const limits = {
    candidateBackoffMs: 5_000,
    candidateBackoffMsMax: 30_000,
    unprovenBackoffMsMax: 300_000,
  };

  test.each([
    [
      'unprovenBackoffMsMax: of one that closes at once',
      'close at once',
      [5, 10, 20, 40, 80, 160, 300, 300],
    ],
    ['candidateBackoffMsMax: of one that refuses', 'leaving', [5, 10, 20, 30, 30, 30, 30, 30]],
    ['refreshBackoffMsMax: of one that is full', 'full', [1.5, 3, 6, 12, 24, 30, 30, 30]],
  ])('%s double up to the limit', (_, way, seconds) => {
    const script: Script = () => `New Connect Refused:${way}\n`;
    const { simulator, others } = peerWithCandidates(
      ['127.0.0.1:7001'],
      unstableScripts[way] ?? (() => script),
      {
        limits,
      },
    );
    simulator.run({ forMs: 3_000_000 });
    const pauses = pausesOf(others[0]).slice(0, seconds.length);
    expect(pauses).toHaveLength(seconds.length);
    pauses.forEach((pauseMs, n) => {
      const expectedMs = 1_000 * (seconds[n] as number);
      // Give or take a fifth, and until the next list of the seed.
      expect(pauseMs).toBeGreaterThan(0.79 * expectedMs);
      expect(pauseMs).toBeLessThan(1.21 * expectedMs + 2_000);
    });
  });

  test('candidateBackoffMs: one with a broken connection that refuses has one reason for a rest, and one record', () => {
    const { simulator, others, peer } = peerWithCandidates(['127.0.0.1:7001'], acceptingPeer, {
      limits,
      peer: { livenessIntervalMs: 13_000 },
    });
    const [listener] = others;
    simulator.run({ forMs: 1_000 });
    if (listener) listener.script = () => 'New Connect Refused:leaving\n';
    // Probed once more, at the next liveness request.
    listener?.clients.at(-1)?.reset();
    simulator.run({ forMs: 100_000 });
    const pauses = pausesOf(listener).slice(1, 5);
    [5, 10, 20, 30].forEach((seconds, n) => {
      expect(pauses[n]).toBeGreaterThan(790 * seconds);
      expect(pauses[n]).toBeLessThan(1_210 * seconds + 2_000);
    });
    const lost = recordsOf(peer, 'neighbor-lost');
    expect(lost).toMatchObject([{ reason: 'refused: leaving' }]);
    expect(recordsOf(peer, 'neighbor-refused')).toHaveLength(
      requestsAt(listener as ScriptedListener).length - 2,
    );
  });

  test('candidateBackoffMs: one that has proven itself as a neighbor has a short rest again', () => {
    const { simulator, others } = peerWithCandidates(
      ['127.0.0.1:7001'],
      unstableScripts['close at once'] as () => Script,
    );
    const [listener] = others;
    simulator.run({ forMs: 100_000 });
    if (listener) listener.script = acceptingPeer(listener.id);
    simulator.run({ forMs: 300_000 });
    const before = requestsAt(listener as ScriptedListener).length;
    if (listener) listener.script = () => 'New Connect Refused:full\n';
    listener?.clients.at(-1)?.send('New Connect Refused:surplus\n');
    simulator.run({ forMs: 16_000 });
    expect(requestsAt(listener as ScriptedListener).length - before).toBeGreaterThanOrEqual(2);
  });

  test.each([
    ['never answer', 1],
    ['answer once', 2],
  ])(
    'unprovenBackoffMsMax: dead ones that accept and %s are asked less and less often',
    (_, count) => {
      const script: Script = (text, client) => {
        const isLink = client.received.startsWith('New Connect');
        const texts = client.received.match(/New|Liveness Request/g) ?? [];
        return isLink && texts.length <= count
          ? acceptingPeer('127.0.0.1:7001')(text, client)
          : undefined;
      };
      const { simulator, others, peer } = peerWithCandidates(['127.0.0.1:7001'], () => script, {
        limits,
      });
      simulator.run({ forMs: 3_000_000 });
      expect(requestsAt(others[0] as ScriptedListener).length).toBeLessThan(25);
      expect(recordsOf(peer, 'dead-reported').length).toBeGreaterThan(10);
    },
  );

  test('A6: one that dies and returns twice is a neighbor within two intervals', () => {
    const { cluster, simulator, others, peer } = peerWithCandidates(
      ['127.0.0.1:7001'],
      acceptingPeer,
    );
    let [node] = others;
    simulator.run({ forMs: 5_000 });
    for (let times = 1; times <= 4; times += 1) {
      node?.kill();
      simulator.run({ forMs: 100_000 });
      node = node?.restart();
      cluster.runUntil(() => recordsOf(peer, 'neighbor').length === times + 1, 2_500);
      simulator.run({ forMs: 2_500 });
    }
    expect(recordsOf(peer, 'connect-failed')).toEqual([]);
  });

  test('A6: a neighbor that was dead for a long time is one again within two intervals of its return', () => {
    const { cluster, simulator, others, peer } = peerWithCandidates(
      ['127.0.0.1:7001'],
      acceptingPeer,
    );
    simulator.run({ forMs: 5_000 });
    others[0]?.kill();
    simulator.run({ forMs: 600_000 });
    others[0]?.restart();
    cluster.runUntil(() => recordsOf(peer, 'neighbor').length === 2, 2_500);
  });

  test('A6: peers that are killed and restart soon have all their connections within seconds', () => {
    const cluster = new TestCluster({ rng: 3, peer: { gossipCount: 0 } }).startSeeds();
    const { simulator } = cluster;
    cluster.startPeers(6);
    simulator.run({ forMs: 10_000 });
    const id = '127.0.0.1:6003';
    for (let round = 0; round < 8; round += 1) {
      cluster.peers.get(id)?.kill('reset');
      simulator.run({ forMs: round % 2 === 0 ? 700 : 6_000 });
      const again = cluster.startPeer({}, id);
      cluster.runUntil(() => recordsOf(again, 'neighbor').length >= 4, 3_000);
      cluster.runUntil(() => recordsOf(again, 'gossip-made').length > 0, 3_000);
      simulator.run({ forMs: 2_000 });
      expect(neighborsOf(again).length).toBeGreaterThanOrEqual(4);
    }
  });
});
