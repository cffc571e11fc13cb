import { LIMITS } from '@hearsay/common/limits';
import {
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  acceptingClassicPeer,
  acceptingPeer,
  idsOf,
  neighborsOf,
  peerWithCandidates,
  requestsAt,
  type Script,
  ScriptedDialer,
} from '../helpers/scripted-nodes.js';

/** A peer without seeds, which has no neighbors until another peer connects. */
function peerWithoutNeighbors(options: TestClusterOptions = {}) {
  const cluster = new TestCluster({ seeds: 1, ...options });
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs: 10 });
  return { cluster, simulator: cluster.simulator, peer };
}

describe('the first connect requests', () => {
  test.each([1, 3, 4, 9])('A5: of %d known peers it asks four, or all there are', (count) => {
    const { simulator, others, peer } = peerWithCandidates(idsOf(count), acceptingPeer);
    simulator.run({ forMs: 60_000 });
    const asked = others.filter((other) => other.clients.length > 0);
    expect(asked).toHaveLength(Math.min(4, count));
    expect(asked.flatMap(requestsAt)).toEqual(
      asked.map(() => 'New Connect Request From:127.0.0.1:6001:Hearsay/1'),
    );
    expect(recordsOf(peer, 'neighbor')).toHaveLength(asked.length);
  });

  test('A5: another peer is asked in place of one that refuses, is full and silent, or is unavailable', () => {
    const answers: Record<string, Script> = {
      '127.0.0.1:7001': () => 'New Connect Refused:full\n',
      '127.0.0.1:7002': () => undefined,
      '127.0.0.1:7003': (_, client) => {
        client.end();
        return undefined;
      },
    };
    for (let rng = 0; rng < 10; rng += 1) {
      const ids = idsOf(7);
      const { simulator, peer } = peerWithCandidates(
        ids,
        (id) => answers[id] ?? acceptingPeer(id),
        { rng },
      );
      simulator.run({ forMs: 4_000 });
      expect([...neighborsOf(peer)].sort()).toEqual(ids.slice(3));
    }
  });

  test('a classic peer that accepts gets no further message over that connection', () => {
    const { simulator, others, peer } = peerWithCandidates(idsOf(1), acceptingClassicPeer);
    simulator.run({ forMs: 300 });
    expect(recordsOf(peer, 'neighbor')).toMatchObject([{ kind: 'classic', dialedBy: 'us' }]);
    expect(others[0]?.clients[0]?.ended).toBe(true);
    expect(others[0]?.clients[0]?.received).toBe(
      'New Connect Request From:127.0.0.1:6001:Hearsay/1\n',
    );
  });

  test('connectAnswerMs: an answer in time counts, a late one does not', () => {
    for (const [waitMs, isNeighbor] of [
      [PEER_LIMITS.connectAnswerMs - 20, true],
      [PEER_LIMITS.connectAnswerMs + 20, false],
    ] as const) {
      const { cluster, simulator, others, peer } = peerWithCandidates(
        idsOf(1),
        () => () => undefined,
      );
      cluster.runUntil(() => others[0]?.received.length === 1);
      simulator.run({ forMs: waitMs });
      others[0]?.clients[0]?.send('New Connect Accepted\n');
      simulator.run({ forMs: 50 });
      expect(recordsOf(peer, 'neighbor')).toHaveLength(isNeighbor ? 1 : 0);
    }
  });
});

describe('connect requests of others', () => {
  test('a Hearsay peer is accepted with a line, a classic one without a line end', () => {
    const { simulator, peer } = peerWithoutNeighbors();
    const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    const bare = simulator.connect(peer.address);
    bare.send('New Connect Request From:127.0.0.1:7002');
    simulator.run({ forMs: 200 });
    expect(dialer.client.received).toMatch(
      /^New Connect Accepted\nExtensions:repair\nLiveness Request:[^\n]*\n$/,
    );
    expect(bare.received).toBe('New Connect Accepted');
    expect(recordsOf(peer, 'neighbor')).toMatchObject([
      { neighbor: '127.0.0.1:7001', kind: 'hearsay', dialedBy: 'it' },
      { neighbor: '127.0.0.1:7002', kind: 'classic', dialedBy: 'it' },
    ]);
  });

  test('the IP of a classic peer is that of its socket', () => {
    const { simulator, peer } = peerWithoutNeighbors();
    simulator
      .connect(peer.address, { fromIp: '127.0.0.77' })
      .send('New Connect Request From:10.1.2.3:7002');
    simulator.run({ forMs: 200 });
    expect(recordsOf(peer, 'neighbor')).toMatchObject([{ neighbor: '127.0.0.77:7002' }]);
  });

  test('neighborsMax: so many are accepted; one more is refused, with a message if it is Hearsay', () => {
    const { simulator, peer } = peerWithoutNeighbors({ peer: { neighborsMax: 6 } });
    const dialers = idsOf(6).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 50 });
    expect(dialers.map(({ client }) => client.received.split('\n')[0])).toEqual(
      dialers.map(() => 'New Connect Accepted'),
    );
    const late = new ScriptedDialer(simulator, peer, '127.0.0.1:7009');
    const bare = simulator.connect(peer.address);
    bare.send('New Connect Request From:127.0.0.1:7010');
    simulator.run({ forMs: 1_500 });
    expect(late.client.received).toBe('New Connect Refused:full\n');
    expect(late.client.ended).toBe(true);
    expect([bare.received, bare.ended]).toEqual(['', true]);
    expect(
      recordsOf(peer, 'neighbor-refused').map(({ neighbor, reason, by }) => [neighbor, reason, by]),
    ).toEqual([
      ['127.0.0.1:7009', 'full', 'us'],
      ['127.0.0.1:7010', 'full', 'us'],
    ]);
    expect(neighborsOf(peer)).toHaveLength(6);
  });

  test('neighborsMax: own pending requests have reserved places', () => {
    const ids = idsOf(4);
    const { cluster, simulator, others, peer } = peerWithCandidates(ids, () => () => undefined, {
      peer: { neighborsMax: 4 },
    });
    cluster.runUntil(() => others.every(({ received }) => received.length === 1));
    const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7009');
    simulator.run({ forMs: 10 });
    expect(dialer.client.received).toBe('New Connect Refused:full\n');
  });

  test('a second connection of the same peer is refused as a duplicate, and so is a request from itself', () => {
    const { simulator, peer } = peerWithoutNeighbors();
    new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 10 });
    const second = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    const itself = new ScriptedDialer(simulator, peer, '127.0.0.1:6001');
    simulator.run({ forMs: 10 });
    expect(second.client.received).toBe('New Connect Refused:duplicate\n');
    expect(itself.client.received).toBe('New Connect Refused:self\n');
  });

  test('an unlisted peer cannot replace a working connection by a classic request in the neighbor’s name', () => {
    const { simulator, peer } = peerWithoutNeighbors();
    const neighbor = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 10 });
    const client = simulator.connect(peer.address);
    client.send('New Connect Request From:127.0.0.1:7001');
    simulator.run({ forMs: 1_500 });
    expect(client.received).toBe('');
    expect(client.ended).toBe(true);
    expect(neighbor.client.open).toBe(true);
    expect(recordsOf(peer, 'neighbor').map(({ kind }) => kind)).toEqual(['hearsay']);
  });

  test('requests that alternate between the two kinds make one neighbor and few records', () => {
    const { simulator, peer } = peerWithoutNeighbors({ peer: { livenessIntervalMs: 13_000 } });
    for (let n = 0; n < 1_000; n += 1) {
      const client = simulator.connect(peer.address);
      client.send(`New Connect Request From:127.0.0.1:7001${n % 2 === 0 ? '' : ':Hearsay/1'}`);
      simulator.run({ forMs: 5 });
      if (n % 2 === 1) client.reset();
      // A text without a line end is complete only after a moment of silence.
      if (n % 2 === 0) simulator.run({ forMs: LIMITS.validTextSilenceMs });
    }
    expect(neighborsOf(peer)).toEqual(['127.0.0.1:7001']);
    // A new kind, and a new neighbor, at most once per interval.
    expect(recordsOf(peer, 'neighbor').length).toBeLessThan(20);
  });

  test('requiredRecordsMax: joins and leaves of peers that connected are logged up to a limit, then counted', () => {
    const limits = { requiredRecordsMax: 30, requiredRecordsPerSecondMax: 5 };
    const { simulator, peer } = peerWithoutNeighbors({ limits });
    for (let n = 0; n < 500; n += 1) {
      const { client } = new ScriptedDialer(simulator, peer, `127.0.0.1:${7_001 + n}`);
      simulator.run({ forMs: 5 });
      client.reset();
      simulator.run({ forMs: 5 });
    }
    simulator.run({ forMs: 2_000 });
    for (const event of ['neighbor', 'neighbor-lost'] as const) {
      expect(recordsOf(peer, event).length).toBeGreaterThanOrEqual(30);
      expect(recordsOf(peer, event).length).toBeLessThanOrEqual(30 + 5 * 10);
    }
    expect(recordsOf(peer, 'dropped-more').length).toBeGreaterThan(0);
  });

  test('a neighbor that restarts as the other kind is still one neighbor', () => {
    const { simulator, peer } = peerWithoutNeighbors();
    const before = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 10 });
    before.client.reset();
    simulator.run({ forMs: 1_500 });
    simulator.connect(peer.address).send('New Connect Request From:127.0.0.1:7001');
    simulator.run({ forMs: 1_500 });
    expect(neighborsOf(peer)).toEqual(['127.0.0.1:7001']);
    expect(recordsOf(peer, 'neighbor').map(({ kind }) => kind)).toEqual(['hearsay', 'classic']);
  });
});
