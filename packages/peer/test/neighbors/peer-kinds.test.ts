/** Messages in a peer's name do not prove its kind; answers from its address do. */
import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import type { Simulator } from '@hearsay/simulator/simulator';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  neighborsOf,
  peerWithCandidates,
  peerWithDialers,
  requestsAt,
  type Script,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const livenessIntervalMs = 13_000;
const id = '127.0.0.1:7001';

/** Sends a connect request like a classic program. */
function requestAsClassic(simulator: Simulator, peer: SimulatedProcess<Peer>, name: string): void {
  simulator.connect(peer.address).send(`New Connect Request From:${name}`);
  simulator.run({ forMs: 200 });
}

/** A peer with one classic neighbor, which connected to it. */
function peerWithClassicNeighbor() {
  const cluster = new TestCluster({ seeds: 1, peer: { livenessIntervalMs } });
  const { simulator } = cluster;
  const peer = cluster.startPeer();
  simulator.run({ forMs: 100 });
  const listener = new ScriptedListener(simulator, id, acceptingClassicPeer(id));
  requestAsClassic(simulator, peer, id);
  return { cluster, simulator, peer, listener };
}

/** The neighbors that a peer has had, with their kinds. */
const kindsOf = (peer: SimulatedProcess<Peer>) =>
  recordsOf(peer, 'neighbor').map(({ neighbor, kind, dialedBy }) => [neighbor, kind, dialedBy]);

describe('a Hearsay request in the name of a living classic neighbor', () => {
  test('makes a classic peer that restarted as a Hearsay peer a Hearsay neighbor at once', () => {
    const { simulator, peer, listener } = peerWithClassicNeighbor();
    listener.kill();
    const again = listener.restart(acceptingPeer(id));
    const dialer = new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 100 });
    expect(dialer.texts('New Connect')).toEqual(['New Connect Refused:duplicate']);
    expect(requestsAt(again)).toEqual(['New Connect Request From:127.0.0.1:6001:Hearsay/1']);
    expect(kindsOf(peer)).toEqual([
      [id, 'classic', 'it'],
      [id, 'hearsay', 'us'],
    ]);
    simulator.run({ forMs: 60_000 });
    expect(neighborsOf(peer)).toEqual([id]);
    expect(recordsOf(peer, 'strike')).toEqual([]);
  });

  test('from another peer changes nothing, and the neighbor is probed at most once per interval', () => {
    const { simulator, peer, listener } = peerWithClassicNeighbor();
    for (let n = 0; n < 260; n += 1) {
      const dialer = new ScriptedDialer(simulator, peer, id);
      simulator.run({ forMs: 100 });
      expect(dialer.texts('New Connect')).toEqual(['New Connect Refused:duplicate']);
    }
    expect(requestsAt(listener).length).toBeGreaterThan(0);
    expect(requestsAt(listener).length).toBeLessThanOrEqual(26_000 / livenessIntervalMs + 1);
    expect(kindsOf(peer)).toEqual([[id, 'classic', 'it']]);
    expect(neighborsOf(peer)).toEqual([id]);
    peer.type('/peers');
    simulator.run({ forMs: 0 });
    expect(peer.printed).toContain(`${id}  classic  connected to us  0/3 strikes`);
  });

  test('replaces no other connection that this peer has to make', () => {
    const other = '127.0.0.1:7002';
    const refusing: Script = () => 'New Connect Refused:leaving\n';
    const { cluster, simulator, others, peer } = peerWithCandidates(
      [id, other],
      (one) => (one === id ? acceptingClassicPeer(id) : refusing),
      { peer: { livenessIntervalMs, neighborsMin: 2 } },
    );
    simulator.run({ forMs: 1_000 });
    others[0]?.kill();
    others[0]?.restart(acceptingPeer(id));
    new ScriptedDialer(simulator, peer, id);
    new ScriptedDialer(simulator, peer, '127.0.0.1:7003');
    simulator.run({ forMs: 1_000 });
    expect(kindsOf(peer)).toEqual([
      [id, 'classic', 'us'],
      ['127.0.0.1:7003', 'hearsay', 'it'],
      [id, 'hearsay', 'us'],
    ]);
    if (others[1]) others[1].script = acceptingPeer(other);
    cluster.runUntil(() => neighborsOf(peer).includes(other), 60_000);
  });

  test('does not make a full and silent neighbor count as gone', () => {
    const { simulator, peer, listener } = peerWithClassicNeighbor();
    const answer = acceptingClassicPeer(id);
    listener.script = (text, client) =>
      text.startsWith('New Connect') ? undefined : answer(text, client);
    new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 30_000 });
    expect(requestsAt(listener)).toHaveLength(1);
    expect(neighborsOf(peer)).toEqual([id]);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });
});

describe('a request in the name of a neighbor that is connected', () => {
  test('if the neighbor had connected: the peer that answers at that address gets the connection', () => {
    const { simulator, peer, dialers } = peerWithDialers(1, { peer: { livenessIntervalMs } });
    const [attacker] = dialers;
    const listener = new ScriptedListener(simulator, id, acceptingPeer(id));
    const real = new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 100 });
    expect(real.texts('New Connect')).toEqual(['New Connect Refused:duplicate']);
    expect(requestsAt(listener)).toEqual(['New Connect Request From:127.0.0.1:6001:Hearsay/1']);
    expect(attacker.client.ended).toBe(true);
    simulator.run({ forMs: 60_000 });
    expect(neighborsOf(peer)).toEqual([id]);
    expect([recordsOf(peer, 'strike'), recordsOf(peer, 'neighbor-lost')]).toEqual([[], []]);
  });

  test('if the neighbor says that it is connected: it keeps its connection', () => {
    const { simulator, peer, dialers } = peerWithDialers(1, { peer: { livenessIntervalMs } });
    const listener = new ScriptedListener(simulator, id, (text) =>
      text.startsWith('New Connect') ? 'New Connect Refused:duplicate\n' : undefined,
    );
    for (let n = 0; n < 50; n += 1) {
      new ScriptedDialer(simulator, peer, id);
      simulator.run({ forMs: 100 });
    }
    expect(requestsAt(listener)).toHaveLength(1);
    expect(dialers[0].client.ended).toBe(false);
    expect(neighborsOf(peer)).toEqual([id]);
  });

  test('if this peer had connected to it there: no probe is needed', () => {
    const { simulator, others, peer } = peerWithCandidates([id], acceptingPeer, {
      peer: { livenessIntervalMs },
    });
    simulator.run({ forMs: 1_000 });
    for (let n = 0; n < 5; n += 1) {
      new ScriptedDialer(simulator, peer, id);
      simulator.run({ forMs: 100 });
    }
    expect(requestsAt(others[0] as ScriptedListener)).toHaveLength(1);
    expect(neighborsOf(peer)).toEqual([id]);
  });
});

test('A5: a new peer in whose name all others got classic requests has its neighbors within seconds', {
  tags: 'slow',
}, () => {
  for (let rng = 1; rng <= 5; rng += 1) {
    const cluster = new TestCluster({
      rng,
      peer: { livenessIntervalMs, gossipCount: 0 },
    }).startSeeds();
    const { simulator } = cluster;
    const others = cluster.startPeers(5);
    simulator.run({ forMs: 20_000 });
    for (const peer of others) requestAsClassic(simulator, peer, '127.0.0.1:6006');
    const newcomer = cluster.startPeer();
    cluster.runUntil(() => recordsOf(newcomer, 'neighbor').length >= 4, 5_000);
    simulator.run({ forMs: 100 });
    const linked = others.filter((peer) =>
      kindsOf(peer).some(([name, kind]) => name === '127.0.0.1:6006' && kind === 'hearsay'),
    );
    expect(linked.length).toBeGreaterThanOrEqual(4);
    cluster.runUntil(() => recordsOf(newcomer, 'gossip-made').length > 0, 5_000);
    const made = recordsOf(newcomer, 'gossip-made')[0]?.message;
    const hasIt = (peer: SimulatedProcess<Peer>) =>
      recordsOf(peer, 'gossip-received').some(({ message }) => message === made);
    cluster.runUntil(() => others.every(hasIt), 1_000);
  }
});

test('queued messages for a classic neighbor are dropped when it is removed', () => {
  const { simulator, peer, dialers } = peerWithDialers(1, {
    peer: { livenessIntervalMs, gossipCount: 1 },
  });
  const listener = new ScriptedListener(simulator, id, acceptingPeer(id));
  const [dialer] = dialers;
  const other = '127.0.0.1:7900';
  const late = new ScriptedListener(simulator, other, acceptingClassicPeer(other));
  requestAsClassic(simulator, peer, other);
  simulator.options.latencyMs = 100;
  for (let number = 1; number <= 40; number += 1) dialer.sendLine(dialer.message(number));
  simulator.run({ forMs: 101 });
  late.kill();
  const again = late.restart(acceptingPeer(other));
  new ScriptedDialer(simulator, peer, other);
  simulator.run({ forMs: 10_000 });
  expect(kindsOf(peer).slice(1)).toEqual([
    [other, 'classic', 'it'],
    [other, 'hearsay', 'us'],
  ]);
  // Only those that were being sent when it restarted.
  expect(again.texts().filter((text) => /^\d/.test(text)).length).toBeLessThan(20);
  expect(listener.received).toEqual([]);
});

test.each(['', ' 127.0.0.1', '0.0.0.0'])(
  'A5: a classic request from "%s" counts as one from the IP of its connection, whatever follows the address',
  (ip) => {
    const { simulator, peer } = peerWithClassicNeighbor();
    const other = new ScriptedListener(
      simulator,
      '127.0.0.1:7002',
      acceptingClassicPeer('127.0.0.1:7002'),
    );
    requestAsClassic(simulator, peer, `${ip}:${other.id.split(':')[1]}:3`);
    expect(kindsOf(peer).at(-1)).toEqual([other.id, 'classic', 'it']);
  },
);

test('an unidentified connection that sends an unknown text without a line end is closed', () => {
  const { simulator, peer } = peerWithClassicNeighbor();
  const asker = simulator.connect(peer.address);
  const client = simulator.connect(peer.address);
  asker.send('Ping Request:1:127.0.0.1');
  client.send('what?\n');
  simulator.run({ forMs: 6_000 });
  expect([asker.ended, client.ended]).toEqual([true, false]);
});
