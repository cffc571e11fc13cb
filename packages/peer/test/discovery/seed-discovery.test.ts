import { LIMITS } from '@hearsay/common/limits';
import { lastRecordOf, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import { startDiscoveryNode } from '../helpers/discovery-node.js';
import {
  acceptingPeer,
  hearsaySeed,
  type Script,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';
import { clusterWithSeeds, registrationsAt } from '../helpers/scripted-seeds.js';

describe('registration', () => {
  test('A3: a peer registers with ⌊n/2⌋+1 of n seeds, once with each, and keeps the connections open', () => {
    for (let count = 1; count <= 9; count += 1) {
      const { cluster, simulator, seeds } = clusterWithSeeds(count, () => hearsaySeed());
      const peer = cluster.startPeer();
      simulator.run({ forMs: 60_000 });
      const asked = seeds.filter((seed) => registrationsAt(seed).length > 0);
      expect(asked).toHaveLength(Math.floor(count / 2) + 1);
      for (const seed of asked) {
        expect(registrationsAt(seed)).toEqual(['127.0.0.1:6001:Hearsay/1']);
        expect(seed?.clients.map(({ open }) => open)).toEqual([true]);
      }
      expect(lastRecordOf(peer, 'majority-reached')).toMatchObject({ needed: asked.length });
      expect(
        recordsOf(peer, 'registered')
          .map(({ seed }) => seed)
          .sort(),
      ).toEqual(asked.map((seed) => seed?.id));
    }
  });

  test('A3: seeds are chosen at random: over many runs each of five equally often', () => {
    const chosen = new Map<string, number>();
    for (let rng = 0; rng < 60; rng += 1) {
      const { cluster, simulator, seeds } = clusterWithSeeds(5, () => hearsaySeed(), { rng });
      cluster.startPeer();
      simulator.run({ forMs: 100 });
      for (const seed of seeds) {
        if (seed && seed.received.length > 0) chosen.set(seed.id, (chosen.get(seed.id) ?? 0) + 1);
      }
    }
    expect(chosen.size).toBe(5);
    // Three of five, sixty times: 36 each on average, with a standard deviation below four.
    for (const times of chosen.values()) expect(Math.abs(times - 36)).toBeLessThan(16);
  });

  const silent: Script = () => undefined;
  const invalidAnswer: Script = () => 'HTTP/1.1 400 Bad Request\r\n\r\n';
  const bareInvalidAnswer: Script = () => 'what?';
  test.each([
    ['refuses the connection', undefined],
    ['never answers', silent],
    ['answers garbage in lines', invalidAnswer],
    ['answers garbage without a line end', bareInvalidAnswer],
  ])('A3: another seed replaces one that %s', (_, bad) => {
    for (let rng = 0; rng < 12; rng += 1) {
      const { cluster, simulator, seeds } = clusterWithSeeds(
        5,
        (n) => (n < 2 ? bad : hearsaySeed()),
        { rng },
      );
      const peer = cluster.startPeer();
      simulator.run({ forMs: 10_000 });
      const good = seeds.slice(2);
      expect(good.map((seed) => registrationsAt(seed).length)).toEqual([1, 1, 1]);
      expect(lastRecordOf(peer, 'majority-reached')).toMatchObject({ registered: 3, needed: 3 });
    }
  });

  test.each([
    [3, 3, 2],
    [3, 4, 3],
    [3, 5, 3],
  ])(
    'A3: with %d known IPs for %d configured seeds, it registers with %d',
    (known, seedCount, needed) => {
      const { simulator, instance, seeds } = startDiscoveryNode(
        Array(known).fill(hearsaySeed()),
        {},
        seedCount,
      );
      simulator.run({ forMs: 100 });
      expect(lastRecordOf(instance, 'majority-reached')).toMatchObject({
        registered: needed,
        needed,
      });
      expect(seeds.filter((seed) => registrationsAt(seed).length > 0)).toHaveLength(needed);
    },
  );

  test('A3: with fewer seeds than a majority the peer logs it, and takes part anyway', () => {
    const { cluster, simulator } = clusterWithSeeds(5, (n) =>
      n < 2 ? hearsaySeed('127.0.0.1:7001') : undefined,
    );
    const other = new ScriptedListener(
      simulator,
      '127.0.0.1:7001',
      acceptingPeer('127.0.0.1:7001'),
    );
    const peer = cluster.startPeer();
    simulator.run({ forMs: 3_000 });
    expect(recordsOf(peer, 'majority-lacking')).toEqual([
      { event: 'majority-lacking', registered: 2, needed: 3, seeds: expect.any(Array) },
    ]);
    expect(recordsOf(peer, 'majority-reached')).toEqual([]);
    expect(other.texts('New Connect Request')).toHaveLength(1);
    expect(recordsOf(peer, 'gossip-made').length).toBeGreaterThan(0);
  });
});

describe('refreshing the peer list', () => {
  const refreshesAt = (seed: ScriptedListener | undefined) =>
    seed?.received.filter(({ text }) => text === '127.0.0.1:6001\n').map(({ atMs }) => atMs) ?? [];
  const gapsOf = (times: readonly number[]) =>
    times.slice(1).map((ms, n) => ms - (times[n] as number));

  /** One seed that lists `count` living peers. The peer wants four neighbors. */
  function withOthers(count: number) {
    const ids = Array.from({ length: count }, (_, n) => `127.0.0.1:${7_001 + n}`);
    const stage = clusterWithSeeds(1, () => hearsaySeed(...ids));
    for (const id of ids) new ScriptedListener(stage.simulator, id, acceptingPeer(id));
    stage.cluster.startPeer();
    return stage;
  }

  test('refreshIntervals: with enough neighbors, every five liveness intervals', () => {
    const { simulator, seeds } = withOthers(4);
    simulator.run({ forMs: 60_000 });
    const gaps = gapsOf(refreshesAt(seeds[0]));
    expect(gaps.length).toBeGreaterThan(8);
    for (const ms of gaps) {
      expect(ms).toBeGreaterThanOrEqual(4_000);
      expect(ms).toBeLessThanOrEqual(6_010);
    }
  });

  test('refreshBackoffMsMax: with too few neighbors, after 250 ms, and then every one or two seconds', () => {
    const { simulator, seeds } = withOthers(3);
    simulator.run({ forMs: 20_000 });
    const times = refreshesAt(seeds[0]);
    const gaps = gapsOf(times);
    expect(times[0]).toBeLessThan(1.2 * PEER_LIMITS.refreshBackoffMs + 20);
    expect(gaps.slice(3).every((ms) => ms >= 1_200 && ms <= 1_800)).toBe(true);
    expect(gaps.length).toBeGreaterThan(10);
  });

  test('A3: a seed that does not answer a refresh counts as gone, and another replaces it', () => {
    const { cluster, simulator, seeds } = clusterWithSeeds(3, () => hearsaySeed());
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const [chosen] = seeds.filter((seed) => seed && seed.received.length > 0);
    const spare = seeds.find((seed) => seed?.received.length === 0);
    if (chosen) chosen.script = () => undefined;
    simulator.run({ forMs: LIMITS.registerAnswerMs + 500 });
    expect(recordsOf(peer, 'seed-lost')).toMatchObject([
      { seed: chosen?.id, reason: 'unanswered' },
    ]);
    expect(registrationsAt(spare)).toHaveLength(1);
    expect(chosen?.clients[0]?.ended).toBe(true);
  });

  test('a late answer within the timeout loses no seed', () => {
    const { cluster, simulator, seeds } = clusterWithSeeds(1, () => hearsaySeed());
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const [seed] = seeds;
    if (seed) seed.script = () => undefined;
    cluster.runUntil(() => refreshesAt(seed).length > 0);
    simulator.run({ forMs: LIMITS.registerAnswerMs - 10 });
    seed?.clients[0]?.send('127.0.0.1:6001\n');
    simulator.run({ forMs: 500 });
    expect(recordsOf(peer, 'seed-lost')).toEqual([]);
  });
});

describe('lists and the merged list', () => {
  test('A4, A14: every list is logged as received; the merged list is ordered by smallest position, then address', () => {
    const lists = [
      ['127.0.0.1:7003', '127.0.0.1:7001', '127.0.0.1:7005'],
      ['127.0.0.1:7002', '127.0.0.1:7003', '127.0.0.1:7002', '127.0.0.1:7004'],
    ];
    const { cluster, simulator } = clusterWithSeeds(2, (n) =>
      hearsaySeed(...(lists[n] as string[])),
    );
    const peer = cluster.startPeer();
    simulator.run({ forMs: 100 });
    const logged = recordsOf(peer, 'list').sort((a, b) => (a.from < b.from ? -1 : 1));
    expect(logged.map(({ peers, from }) => [from, peers])).toEqual([
      ['127.0.0.1:5001', [...(lists[0] as string[]), '127.0.0.1:6001']],
      ['127.0.0.1:5002', [...(lists[1] as string[]), '127.0.0.1:6001']],
    ]);
    expect(recordsOf(peer, 'union').map(({ peers }) => peers)).toEqual([
      // 7002 and 7003 are first on a list, 7001 is second, 7004 and 7005 are third.
      ['127.0.0.1:7002', '127.0.0.1:7003', '127.0.0.1:7001', '127.0.0.1:7004', '127.0.0.1:7005'],
    ]);
  });

  test('A4: lists are merged when all asked seeds have answered, including slow ones', () => {
    const { cluster, simulator } = clusterWithSeeds(2, (n) =>
      n === 0 ? hearsaySeed('127.0.0.1:7001') : () => undefined,
    );
    const peer = cluster.startPeer();
    simulator.run({ forMs: 2_900 });
    expect(recordsOf(peer, 'union')).toEqual([]);
    simulator.run({ forMs: 200 });
    expect(recordsOf(peer, 'union')).toMatchObject([{ peers: ['127.0.0.1:7001'] }]);
  });

  test('A4: a refreshed list is logged only if it has changed', () => {
    const { cluster, simulator, seeds } = clusterWithSeeds(1, () => hearsaySeed('127.0.0.1:7001'));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 10_000 });
    expect(recordsOf(peer, 'list')).toHaveLength(1);
    if (seeds[0]) seeds[0].script = hearsaySeed('127.0.0.1:7001', '127.0.0.1:7002');
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'list')).toHaveLength(2);
    expect(lastRecordOf(peer, 'union')?.peers).toEqual(['127.0.0.1:7001', '127.0.0.1:7002']);
  });

  test('A4: after a refresh the lists are merged once, when all have answered', () => {
    const { cluster, simulator, seeds } = clusterWithSeeds(2, () => hearsaySeed('127.0.0.1:7001'));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 10_000 });
    seeds.forEach((seed, n) => {
      if (seed) seed.script = hearsaySeed('127.0.0.1:7001', `127.0.0.1:700${n + 2}`);
    });
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'union').map(({ peers }) => peers)).toEqual([
      ['127.0.0.1:7001'],
      ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'],
    ]);
  });

  test('A4: when the last seed is gone, its last list is kept', () => {
    const { cluster, simulator, seeds } = clusterWithSeeds(1, () => hearsaySeed('127.0.0.1:7001'));
    const peer = cluster.startPeer();
    simulator.run({ forMs: 1_000 });
    seeds[0]?.kill();
    simulator.run({ forMs: 20_000 });
    expect(lastRecordOf(peer, 'union')?.peers).toEqual(['127.0.0.1:7001']);
  });
});

describe('dead reports', () => {
  const reportsAt = (seed: ScriptedListener | undefined) => seed?.texts('Dead Node:') ?? [];
  const neighborIds = ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003', '127.0.0.1:7004'];

  /** Three seeds, and `count` neighbors that can die. */
  function withNeighbors(count: number, reportsPendingMax = 64) {
    const ids = neighborIds.slice(0, count);
    const stage = clusterWithSeeds(3, () => hearsaySeed(...ids), { limits: { reportsPendingMax } });
    const neighbors = ids.map((id) => new ScriptedListener(stage.simulator, id, acceptingPeer(id)));
    const peer = stage.cluster.startPeer();
    stage.simulator.run({ forMs: 2_000 });
    expect(lastRecordOf(peer, 'peer-status')?.neighbors).toHaveLength(count);
    return { ...stage, neighbors, peer };
  }

  test('A11, A14: a dead report goes to every connected seed, in the format of the assignment, and is logged', () => {
    const { cluster, simulator, seeds, neighbors, peer } = withNeighbors(1);
    neighbors[0]?.kill();
    cluster.runUntil(() => recordsOf(peer, 'dead-reported').length > 0, 10_000);
    simulator.run({ forMs: 10 });
    const connected = seeds.filter((seed) => seed?.clients.some(({ open }) => open));
    const [record] = recordsOf(peer, 'dead-reported');
    expect(connected).toHaveLength(2);
    expect(record?.message).toMatch(/^Dead Node:127\.0\.0\.1:7001:\d+\.\d{3}:127\.0\.0\.1:6001$/);
    for (const seed of connected) expect(reportsAt(seed)).toEqual([record?.message]);
    expect([...(record?.seeds ?? [])].sort()).toEqual(connected.map((seed) => seed?.id));
  });

  test('A11: a report without a connected seed is sent after the next registration', () => {
    const { cluster, simulator, seeds, neighbors, peer } = withNeighbors(1);
    for (const seed of seeds) seed?.kill();
    neighbors[0]?.kill();
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length > 0, 10_000);
    expect(recordsOf(peer, 'dead-reported')).toEqual([]);
    const back = seeds.map((seed) => seed?.restart(hearsaySeed()));
    simulator.run({ forMs: 40_000 });
    expect(back.flatMap(reportsAt)[0]).toMatch(/^Dead Node:127\.0\.0\.1:7001:/);
    expect(recordsOf(peer, 'dead-reported')).toHaveLength(1);
  });

  test.each([2, 3, 4])(
    'reportsPendingMax: of %d pending reports the newest three are kept',
    (count) => {
      const { cluster, simulator, seeds, neighbors, peer } = withNeighbors(count, 3);
      for (const seed of seeds) seed?.kill();
      for (const neighbor of neighbors) {
        neighbor.kill();
        simulator.run({ forMs: 1_000 });
      }
      cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === count, 20_000);
      const reportedCount = recordsOf(peer, 'neighbor-lost').map(({ neighbor }) => neighbor);
      for (const seed of seeds) seed?.restart(hearsaySeed());
      simulator.run({ forMs: 60_000 });
      expect(recordsOf(peer, 'dead-reported').map(({ peer: dead }) => dead)).toEqual(
        reportedCount.slice(-3),
      );
    },
  );
});
