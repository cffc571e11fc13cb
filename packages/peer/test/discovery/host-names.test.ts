/** Host names in `--connect` and config.txt, whose records appear late and change. */

import { failure } from '@hearsay/common/result';
import { recordsOf, TestCluster, toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import { SEEDLESS_LIMITS } from '../../src/variants/seedless/limits.js';

const ipAt = (n: number) => `10.0.0.${n}`;
const idAt = (n: number) => `${ipAt(n)}:7000`;
const web = { host: 'web', port: 7000, ips: [] };

/** Hosts are numbered by the end of their IP, and all peers have the same port. */
function hostsOf(overlay: 'mesh' | 'ranked', rng = 1, livenessIntervalMs = 1_000) {
  let host = 0;
  const cluster = new TestCluster({ rng, ipOf: () => ipAt(host) });
  const { simulator } = cluster;
  const peerAt = (n: number) => cluster.peers.get(idAt(n)) ?? expect.fail(`no peer at ${n}`);
  const neighborsOf = (n: number) => [...peerAt(n).node.neighbors.ids()].sort();
  return {
    cluster,
    simulator,
    peerAt,
    neighborsOf,
    start: (
      n: number,
      parts: Parameters<TestCluster['startWithoutSeeds']>[1] = { connect: [web] },
    ) => {
      host = n;
      const settings = { overlay, livenessIntervalMs, neighborsMin: 2 };
      return cluster.startWithoutSeeds(7000, { ...parts, settings });
    },
    point: (...hosts: number[]) => simulator.hostNames.set('web', hosts.map(ipAt)),
    reachedFrom: (n: number) => {
      const reached = new Set([idAt(n)]);
      for (const id of reached)
        for (const next of cluster.peers.get(id)?.node.neighbors.ids() ?? []) reached.add(next);
      return reached.size;
    },
  };
}

describe.each(['mesh', 'ranked'] as const)(
  'a name in --connect, with the overlay %s,',
  (overlay) => {
    test('stands for all of its addresses, and the peer skips its own', () => {
      const { cluster, start, point, neighborsOf } = hostsOf(overlay);
      point(11, 13, 12);
      start(12, {});
      const peer = start(13);
      cluster.runUntil(() => neighborsOf(13).join() === idAt(12), 10_000);
      expect(recordsOf(peer, 'neighbor-refused')).toEqual([]);
    });

    test('causes one warning while it does not resolve, and is used soon after it does', () => {
      const { cluster, simulator, start, point, neighborsOf } = hostsOf(overlay);
      let lookups = 0;
      simulator.ipsOf = (host) => {
        lookups += 1;
        return simulator.hostNames.get(host);
      };
      const peer = start(11);
      start(12, {});
      simulator.run({ forMs: 600_000 });
      expect(recordsOf(peer, 'name-unresolved')).toMatchObject([
        { name: 'web', reason: 'ENOTFOUND' },
      ]);
      expect(lookups).toBeLessThan(250);
      point(12);
      cluster.runUntil(() => neighborsOf(11).length === 1, 4_000);
    });

    test('lookupIntervals, lookupNeededMs: is resolved more often while peers are needed', () => {
      const lookupsOf = (hosts: number[]) => {
        const { simulator, start } = hostsOf(overlay, 1, 10_000);
        for (const host of hosts) start(host, {});
        let lookups = 0;
        simulator.ipsOf = () => {
          lookups += 1;
          return hosts.map(ipAt);
        };
        start(11);
        simulator.run({ forMs: 60_000 });
        lookups = 0;
        simulator.run({ forMs: 600_000 });
        return lookups;
      };
      expect(lookupsOf([]) / (600_000 / SEEDLESS_LIMITS.lookupNeededMs)).toBeCloseTo(1, 0);
      expect(lookupsOf([12, 13]) / (60 / SEEDLESS_LIMITS.lookupIntervals)).toBeCloseTo(1, 0);
    });

    test('is logged when its addresses change, but not when their order does', () => {
      const { simulator, start, point } = hostsOf(overlay);
      const peer = start(11);
      for (const hosts of [[11, 12], [12, 11], [12]]) {
        point(...hosts);
        simulator.run({ forMs: 5_000 });
      }
      const logged = recordsOf(peer, 'name-resolved').map(({ addresses }) => addresses);
      expect(logged).toEqual([[idAt(11), idAt(12)], [idAt(12)]]);
    });

    test('leads to a member that has moved, whose old address is no longer dialed', () => {
      const { cluster, simulator, start, point, neighborsOf } = hostsOf(overlay);
      point(11);
      const first = start(11, {});
      start(12);
      cluster.runUntil(() => neighborsOf(12).length === 1);
      // Kubernetes removes the record before it stops the pod.
      point(31);
      simulator.run({ forMs: 5_000 });
      first.type('/leave');
      start(31, {});
      simulator.run({ forMs: 15_000 });
      expect(neighborsOf(12)).toEqual([idAt(31)]);
      const old = simulator.listen(toAddress(idAt(11)));
      simulator.run({ forMs: 2 * PEER_LIMITS.candidateBackoffMsMax });
      expect(old.accepted).toEqual([]);
    });

    test.each([1, 2, 3])(
      'merges islands that each have enough neighbors (random seed %d)',
      { tags: 'slow' },
      (rng) => {
        const { cluster, simulator, start, point, reachedFrom } = hostsOf(overlay, rng);
        const islands = [
          [11, 12, 13, 14],
          [21, 22, 23, 24],
        ] as const;
        // The peers start one after another, so that none of them still looks for a neighbor.
        for (const [first, ...others] of islands) {
          const connect = [web, toAddress(idAt(first))];
          start(first, { connect: [web] });
          for (const n of others) {
            start(n, { connect });
            simulator.run({ forMs: 3_000 });
          }
        }
        simulator.run({ forMs: 60_000 });
        expect([reachedFrom(11), reachedFrom(21)]).toEqual([4, 4]);
        // No peer runs at the first address after each island.
        point(...islands.flat(), 15, 25);
        cluster.runUntil(() => reachedFrom(11) === 8, 15_000);
        simulator.run({ forMs: 20_000 });
        const changes = () =>
          [...cluster.peers.values()].flatMap((one) => recordsOf(one, 'neighbor'));
        const settled = changes().length;
        simulator.run({ forMs: 60_000 });
        expect([changes().length, reachedFrom(11)]).toEqual([settled, 8]);
      },
    );

    test('keeps its addresses while the name server does not answer', () => {
      const { cluster, simulator, start, point, neighborsOf } = hostsOf(overlay);
      point(11);
      const peer = start(12);
      simulator.run({ forMs: 1_000 });
      simulator.resolve = () => failure('ETIMEOUT');
      simulator.run({ forMs: 10_000 });
      expect(peer.node.discovery.contacts).toMatchObject({ ids: [idAt(11)], isAnswered: false });
      start(11, {});
      cluster.runUntil(() => neighborsOf(12).length === 1);
    });

    test('says so once if it appears late, with addresses of the other family', () => {
      const { simulator, start } = hostsOf(overlay);
      const peer = start(12);
      simulator.run({ forMs: 10_000 });
      simulator.hostNames.set('web', ['fd00::1']);
      simulator.run({ forMs: 60_000 });
      expect(recordsOf(peer, 'name-unresolved')).toMatchObject([
        { reason: 'ENOTFOUND' },
        { reason: 'this node cannot connect to [fd00::1]' },
      ]);
    });

    test('says so if it has only addresses of the other family', () => {
      const { simulator, start } = hostsOf(overlay);
      simulator.hostNames.set('web', ['fd00::1']);
      const peer = start(12);
      simulator.run({ forMs: 10_000 });
      expect(recordsOf(peer, 'name-unresolved')).toMatchObject([
        { reason: 'this node cannot connect to [fd00::1]' },
      ]);
    });
  },
);

test('with --profile lan, a former member that no name ever had is dialed for an hour', {
  tags: 'slow',
}, () => {
  const cluster = new TestCluster({ peer: { preset: 'lan', livenessIntervalMs: 10_000 } });
  const { simulator } = cluster;
  cluster.startInMesh(7000, [7002]);
  const pod = cluster.startInMesh(7001, [7000]);
  simulator.run({ forMs: 60_000 });
  pod.kill('ended');
  const dialedAtMs = [7001, 7002].map((port) => {
    const timesMs: number[] = [];
    simulator.listen(cluster.addressOf(port), {
      onData: (client) => {
        timesMs.push(simulator.nowMs);
        client.reset();
      },
    });
    return timesMs;
  });
  simulator.run({ forMs: 2 * PEER_LIMITS.lostNeighborMs });
  const lastHours = dialedAtMs.map((all) =>
    Math.round((all.at(-1) ?? 0) / PEER_LIMITS.lostNeighborMs),
  );
  expect(lastHours, 'an IP in --connect does not expire').toEqual([1, 2]);
});

describe('a name in config.txt', () => {
  function withSeeds(...hosts: string[]) {
    const { cluster, simulator, start } = hostsOf('ranked');
    const peer = start(50, { seeds: hosts.map((host) => ({ host, port: 7000, ips: [] })) });
    return {
      simulator,
      peer,
      startSeed: (n: number) => cluster.startSeed(toAddress(idAt(n))),
      point: (name: string, ...at: number[]) => simulator.hostNames.set(name, at.map(ipAt)),
      registersWith: (...at: number[]) =>
        cluster.runUntil(
          () => peer.node.discovery.registeredSeeds.toSorted().join() === at.map(idAt).join(),
        ),
    };
  }

  test('may resolve late, and is resolved again when its seed fails', () => {
    const { simulator, peer, startSeed, point, registersWith } = withSeeds('hub');
    simulator.run({ forMs: 100_000 });
    expect(recordsOf(peer, 'name-unresolved')).toHaveLength(1);
    expect(recordsOf(peer, 'seed-lost')).toEqual([]);
    const first = startSeed(11);
    point('hub', 11);
    registersWith(11);
    first.kill('silent');
    startSeed(31);
    point('hub', 31);
    registersWith(31);
  });

  test('with several addresses is one seed, which is looked for at each of them', () => {
    const { startSeed, point, registersWith } = withSeeds('hub');
    startSeed(12);
    point('hub', 11, 12, 13);
    registersWith(12);
  });

  test('A3: does not count a seed twice that two names lead to', () => {
    const { simulator, peer, startSeed, point } = withSeeds('a', 'b', 'c');
    startSeed(11);
    point('a', 11);
    point('b', 11);
    simulator.run({ forMs: 100_000 });
    expect(peer.node.discovery.registeredSeeds).toEqual([idAt(11)]);
    expect(recordsOf(peer, 'majority-reached')).toEqual([]);
  });

  test('is followed if it takes over the address of another name', () => {
    const { startSeed, point, registersWith } = withSeeds('a', 'b');
    const [first] = [11, 12, 13].map(startSeed);
    point('a', 11);
    point('b', 12);
    registersWith(11, 12);
    first?.kill('ended');
    point('a', 12);
    point('b', 13);
    registersWith(12, 13);
  });
});
