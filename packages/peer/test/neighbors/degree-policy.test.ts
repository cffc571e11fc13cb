import type { RawClient } from '@hearsay/simulator/network/raw-client';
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

describe('replacing a lost neighbor', () => {
  test('A6: the end that made the connection replaces it', () => {
    const { cluster, simulator, others, peer } = peerWithCandidates(idsOf(9), acceptingPeer);
    simulator.run({ forMs: 1_500 });
    for (const id of idsOf(4, 7_101)) new ScriptedDialer(simulator, peer, id);
    simulator.run({ forMs: 500 });
    const victim = others.find(({ id }) => neighborsOf(peer).includes(id));
    victim?.kill();
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 10_000);
    simulator.run({ forMs: 100 });
    expect(recordsOf(peer, 'neighbor').filter(({ dialedBy }) => dialedBy === 'us')).toHaveLength(5);
  });

  test('A6: the other end does not, unless it has fewer than the minimum', () => {
    const { simulator, peer } = peerWithCandidates(idsOf(9), acceptingPeer);
    simulator.run({ forMs: 500 });
    const dialers = idsOf(3, 7_101).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 1_500 });
    expect(neighborsOf(peer)).toHaveLength(7);
    for (const dialer of dialers) dialer.client.reset();
    simulator.run({ forMs: 20_000 });
    expect(recordsOf(peer, 'neighbor-lost')).toHaveLength(3);
    expect(recordsOf(peer, 'neighbor').filter(({ dialedBy }) => dialedBy === 'us')).toHaveLength(4);
  });

  test('A6: below the minimum a peer replaces it, whichever end had connected', () => {
    const cluster = new TestCluster({ seeds: 1 });
    const { simulator } = cluster;
    const [first = '', ...spareIds] = idsOf(4);
    const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(first));
    new ScriptedListener(simulator, first, acceptingPeer(first));
    const peer = cluster.startPeer();
    const spares = spareIds.map((id) => new ScriptedListener(simulator, id, acceptingPeer(id)));
    simulator.run({ forMs: 100 });
    const dialers = idsOf(3, 7_101).map((id) => new ScriptedDialer(simulator, peer, id));
    simulator.run({ forMs: 100 });
    seed.script = hearsaySeed(first, ...spareIds);
    simulator.run({ forMs: 10_000 });
    expect(spares.flatMap(requestsAt)).toEqual([]);
    dialers[0]?.client.reset();
    simulator.run({ forMs: 10_000 });
    expect(spares.flatMap(requestsAt)).toHaveLength(1);
  });

  test('neighborsMax: a lost neighbor that is retried and its replacement together do not exceed it', {
    tags: 'slow',
  }, () => {
    // Candidates accept slowly, so that several requests are pending at once.
    const slowly =
      (cluster: TestCluster, delayedCalls: Later[]) =>
      (id: string) =>
      (text: string, client: RawClient) => {
        const answer = acceptingPeer(id)(text, client);
        if (!text.startsWith('New Connect')) return answer;
        delayedCalls.push({
          atMs: cluster.simulator.nowMs + 900,
          act: () => client.send(answer as string),
        });
        return undefined;
      };
    interface Later {
      readonly atMs: number;
      readonly act: () => void;
    }
    let mostAtOnce = 0;
    for (let rng = 0; rng < 10; rng += 1) {
      const ids = idsOf(8);
      const delayedCalls: Later[] = [];
      const cluster = new TestCluster({
        seeds: 1,
        rng,
        peer: { neighborsMax: 4, statusIntervalMs: 50 },
      });
      const { simulator } = cluster;
      new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...ids));
      const others = new Map(
        ids.map((id) => [
          id,
          new ScriptedListener(simulator, id, slowly(cluster, delayedCalls)(id)),
        ]),
      );
      const peer = cluster.startPeer();
      let victim: ScriptedListener | undefined;
      for (let tick = 1; tick <= 1_000; tick += 1) {
        simulator.run({ forMs: 50 });
        for (const one of delayedCalls.splice(0))
          if (one.atMs <= simulator.nowMs) one.act();
          else delayedCalls.push(one);
        if (tick % 120 > 0) continue;
        if (victim !== undefined) others.set(victim.id, victim.restart());
        victim = others.get(neighborsOf(peer)[0] as string);
        victim?.kill();
      }
      const sizes = recordsOf(peer, 'peer-status').map(({ neighbors }) => neighbors.length);
      mostAtOnce = Math.max(mostAtOnce, ...sizes);
      expect(recordsOf(peer, 'neighbor-lost').length).toBeGreaterThan(4);
    }
    expect(mostAtOnce).toBe(4);
  });
});

test('neighborsMax: a peer with all places taken does not ask its seeds for more often', () => {
  const cluster = new TestCluster({ seeds: 1, peer: { neighborsMax: 4 } });
  const { simulator } = cluster;
  const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed());
  const peer = cluster.startPeer();
  simulator.run({ forMs: 10 });
  const dialers = idsOf(4, 7_101).map((id) => new ScriptedDialer(simulator, peer, id));
  seed.script = hearsaySeed(...idsOf(5), ...dialers.map(({ id }) => id));
  simulator.run({ forMs: 10_000 });
  const before = seed.received.length;
  simulator.run({ forMs: 30_000 });
  expect(seed.received.length - before).toBeLessThan(9);
});

describe('resting candidates', () => {
  const refusing: Script = () => 'New Connect Refused:leaving\n';
  const asksOf = (count: number, candidateBackoffsMax: number, forMs = 3_900) => {
    const { simulator, others } = peerWithCandidates(idsOf(count), () => refusing, {
      limits: { candidateBackoffsMax },
    });
    simulator.run({ forMs });
    return others.map((other) => requestsAt(other).length);
  };

  test('candidateBackoffMs: one that refused is left alone for about five seconds, and then asked again', () => {
    expect(asksOf(1, 4_096, 3_900)).toEqual([1]);
    expect(asksOf(1, 4_096, 8_500)).toEqual([2]);
  });

  test('candidateBackoffsMax: so many are remembered; above the limit the oldest are asked again sooner', () => {
    expect(asksOf(2, 3)).toEqual([1, 1]);
    expect(asksOf(3, 3)).toEqual([1, 1, 1]);
    expect(Math.max(...asksOf(4, 3))).toBeGreaterThan(1);
  });
});

describe('lost neighbors', () => {
  test('lostNeighborsMax: so many are retried, above the limit the last ones', () => {
    const triedAgain = (count: number) => {
      const { simulator, others } = peerWithCandidates(idsOf(count), acceptingPeer, {
        limits: { lostNeighborsMax: 2 },
      });
      simulator.run({ forMs: 1_000 });
      for (const other of others) other.kill();
      simulator.run({ forMs: 20_000 });
      const knocks = new Map(others.map(({ id }) => [id, 0]));
      for (const { id } of others) {
        simulator.listen(
          { ip: '127.0.0.1', port: Number(id.split(':')[1]) },
          { onAccept: () => knocks.set(id, (knocks.get(id) ?? 0) + 1) },
        );
      }
      // Each accepts connections and stays silent, and the seed still lists it. So it is asked
      // about every five seconds as a resting candidate, and in turn every interval as a lost
      // neighbor.
      simulator.run({ forMs: 30_000 });
      return [...knocks.values()].filter((times) => times > 7).length;
    };
    expect([1, 2, 3].map(triedAgain)).toEqual([1, 2, 2]);
  });

  test('A6: one that returns is a neighbor again', () => {
    const { cluster, simulator, others, peer } = peerWithCandidates(idsOf(1), acceptingPeer);
    simulator.run({ forMs: 1_000 });
    others[0]?.kill();
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 10_000);
    others[0]?.restart();
    simulator.run({ forMs: 1_500 });
    expect(recordsOf(peer, 'neighbor')).toHaveLength(2);
  });
});
