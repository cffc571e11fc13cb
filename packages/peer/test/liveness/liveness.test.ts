import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import {
  lastRecordOf,
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  hearsaySeed,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const intervalMs = 1_000;

/** A peer with one scripted Hearsay neighbor, and a seed that gets dead reports. */
function peerWithDialer(options: TestClusterOptions = {}) {
  const cluster = new TestCluster({ seeds: 1, ...options });
  const { simulator } = cluster;
  const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed());
  const peer = cluster.startPeer();
  simulator.run({ forMs: 100 });
  const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
  simulator.run({ forMs: 10 });
  return { cluster, simulator, seed, peer, dialer };
}

/** The simulated time of the first record of one kind. */
function firstAtMs(
  cluster: TestCluster,
  peer: SimulatedProcess<ServicePeer>,
  event: string,
): number {
  const entry = peer.records.find(({ record }) => record.event === event);
  return (entry?.wallMs ?? Number.NaN) - (cluster.simulator.wallMs - cluster.simulator.nowMs);
}

/** The seeds that list a peer. */
function seedsListing(cluster: TestCluster, id: string): string[] {
  return [...cluster.seeds]
    .filter(([, seed]) => lastRecordOf(seed, 'seed-status')?.peers.includes(id))
    .map(([seed]) => seed);
}

const strikesOf = (peer: SimulatedProcess<ServicePeer>) =>
  recordsOf(peer, 'strike').map(({ strikes }) => strikes);

describe('liveness requests', () => {
  /** The liveness requests that a neighbor received, with their simulated times. */
  const requestsTo = (dialer: ScriptedDialer) =>
    dialer.received.filter(({ text }) => text.startsWith('Liveness Request:'));

  test('A10: every neighbor gets one at once, then one per interval, in the format of the assignment', () => {
    const { simulator, dialer } = peerWithDialer();
    const metMs = simulator.nowMs - 10;
    simulator.run({ forMs: 20_500 });
    const requests = requestsTo(dialer);
    for (const { text } of requests) {
      expect(text).toMatch(/^Liveness Request:\d{10}\.\d{3}:127\.0\.0\.1:6001\n$/);
    }
    const [first = 0, second = 0, ...others] = requests.map(({ atMs }) => atMs);
    expect(first - metMs).toBeLessThan(10);
    expect(second - first).toBeLessThanOrEqual(intervalMs);
    expect(others.length).toBeGreaterThanOrEqual(19);
    expect(others.map((ms) => ms - second)).toEqual(others.map((_, n) => (n + 1) * intervalMs));
  });

  test('neighbors that connect together are probed at different times, so that a death is found sooner', () => {
    const { simulator, peer } = peerWithDialer();
    const ports = [7002, 7003, 7004, 7005, 7006];
    const dialers = ports.map((port) => new ScriptedDialer(simulator, peer, `127.0.0.1:${port}`));
    simulator.run({ forMs: 2_000 });
    const secondMs = dialers.map((dialer) => requestsTo(dialer)[1]?.atMs ?? Number.NaN);
    expect(Math.max(...secondMs) - Math.min(...secondMs)).toBeGreaterThan(intervalMs / 4);
  });

  test('A10: a classic neighbor is probed over a new connection, without a line end, and answers there', () => {
    const { simulator, peer } = peerWithDialer();
    const listener = new ScriptedListener(
      simulator,
      '127.0.0.1:7101',
      acceptingClassicPeer('127.0.0.1:7101'),
    );
    simulator.connect(peer.address).send('New Connect Request From:127.0.0.1:7101');
    simulator.run({ forMs: 10_200 });
    const asked = listener.clients.filter(({ received }) =>
      received.startsWith('Liveness Request:'),
    );
    expect(asked).toHaveLength(10);
    for (const { received, ended } of asked) {
      expect(received).toMatch(/^Liveness Request:[\d.]+:127\.0\.0\.1:6001$/);
      expect(ended).toBe(true);
    }
    expect(strikesOf(peer)).toEqual([]);
  });

  test('A11: a classic neighbor that takes more than two intervals for each answer is not dead', () => {
    const { simulator, peer } = peerWithDialer();
    const answer = acceptingClassicPeer('127.0.0.1:7101');
    new ScriptedListener(simulator, '127.0.0.1:7101', (text, client) => {
      simulator.at(simulator.nowMs + 2.5 * intervalMs, () =>
        client.send(answer(text, client) ?? ''),
      );
      return undefined;
    });
    simulator.connect(peer.address).send('New Connect Request From:127.0.0.1:7101');
    simulator.run({ forMs: 60 * intervalMs });
    expect(strikesOf(peer)).toContain(2);
    expect(strikesOf(peer)).not.toContain(3);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('A11: a classic neighbor that is silent or gone is detected like any other', () => {
    const { cluster, simulator, seed, peer } = peerWithDialer();
    const listener = new ScriptedListener(
      simulator,
      '127.0.0.1:7101',
      acceptingClassicPeer('127.0.0.1:7101'),
    );
    simulator.connect(peer.address).send('New Connect Request From:127.0.0.1:7101');
    simulator.run({ forMs: 3_000 });
    listener.script = () => undefined;
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 5_000);
    simulator.run({ forMs: 10 });
    expect(strikesOf(peer)).toEqual([1, 2, 3]);
    expect(seed.texts('Dead Node:127.0.0.1:7101:')).toHaveLength(1);
  });
});

describe('liveness replies', () => {
  const requestAsClassic = (
    peer: SimulatedProcess<ServicePeer>,
    cluster: TestCluster,
    text: string,
    lineEnd = '',
  ) => {
    const client = cluster.simulator.connect(peer.address);
    client.send(text + lineEnd);
    cluster.simulator.run({ forMs: 300 });
    return client.received;
  };

  test.each([
    [
      'with a port',
      'Liveness Request:1700000000.250:10.0.0.7:9999',
      '1700000000.250:10.0.0.7:9999',
    ],
    ['without a port', 'Liveness Request:1700000000.25:10.0.0.7', '1700000000.25:10.0.0.7'],
    ['with a whole timestamp', 'Liveness Request:1700000000:10.0.0.7', '1700000000:10.0.0.7'],
  ])(
    'A10: a request %s from a peer that is not a neighbor is answered with its own fields',
    (_, request, fields) => {
      const { cluster, peer } = peerWithDialer();
      const reply = `Liveness Reply:${fields}:127.0.0.1:6001`;
      expect(requestAsClassic(peer, cluster, request)).toBe(reply);
      expect(requestAsClassic(peer, cluster, request, '\n')).toBe(`${reply}\n`);
    },
  );

  test('A10: a neighbor’s request is answered over its connection', () => {
    const { simulator, dialer } = peerWithDialer();
    dialer.sendLine('Liveness Request:5.5:127.0.0.1:7001');
    simulator.run({ forMs: 10 });
    expect(dialer.texts('Liveness Reply:')).toEqual([
      'Liveness Reply:5.5:127.0.0.1:7001:127.0.0.1:6001',
    ]);
  });
});

describe('strikes', () => {
  test('A11: an answer after two missed requests resets the strikes', () => {
    const { cluster, simulator, peer, dialer } = peerWithDialer();
    for (let round = 0; round < 3; round += 1) {
      dialer.isAlive = false;
      cluster.runUntil(() => strikesOf(peer).length === 2 * (round + 1), 5_000);
      expect(lastRecordOf(peer, 'neighbor-lost')).toBeUndefined();
      dialer.isAlive = true;
      simulator.run({ forMs: 3_000 });
    }
    expect(strikesOf(peer)).toEqual([1, 2, 1, 2, 1, 2]);
    expect(lastRecordOf(peer, 'peer-status')?.struck).toEqual([]);
    expect(dialer.client.ended).toBe(false);
  });

  test('A11: a late answer before the next request costs nothing', () => {
    const { cluster, simulator, peer, dialer } = peerWithDialer();
    dialer.isAlive = false;
    for (let round = 1; round <= 4; round += 1) {
      cluster.runUntil(() => dialer.texts('Liveness Request:').length === round, 5_000);
      simulator.run({ forMs: 900 });
      dialer.sendLine('Liveness Reply:1.0:127.0.0.1:6001:127.0.0.1:7001');
    }
    expect(strikesOf(peer)).toEqual([]);
  });

  test('A11: the third closes the connection, reports the peer to every connected seed, and removes the neighbor', () => {
    const { cluster, simulator, seed, peer, dialer } = peerWithDialer();
    simulator.run({ forMs: 2_500 });
    dialer.isAlive = false;
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 10_000);
    simulator.run({ forMs: 1_000 });
    expect(strikesOf(peer)).toEqual([1, 2, 3]);
    expect(dialer.client.ended).toBe(true);
    const [report] = seed.texts('Dead Node:');
    expect(report).toMatch(/^Dead Node:127\.0\.0\.1:7001:\d{10}\.\d{3}:127\.0\.0\.1:6001$/);
    expect(recordsOf(peer, 'dead-reported')).toMatchObject([
      { peer: '127.0.0.1:7001', message: report, seeds: ['127.0.0.1:5001'] },
    ]);
    expect(lastRecordOf(peer, 'peer-status')).toMatchObject({ neighbors: [], reports: 1 });
    expect(recordsOf(peer, 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });

  test.each([1, 2, 5])('A11: with %d strikes allowed it takes as many', (strikesMax) => {
    const { cluster, peer, dialer } = peerWithDialer({ peer: { strikesMax } });
    dialer.isAlive = false;
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 20_000);
    expect(strikesOf(peer)).toHaveLength(strikesMax);
  });

  /** Ways to fail, and the reason that a neighbor logs. */
  const deaths = {
    'killed, its connections reset': (instance: SimulatedProcess<ServicePeer>) =>
      instance.kill('reset'),
    'killed, its connections ended': (instance: SimulatedProcess<ServicePeer>) =>
      instance.kill('ended'),
    stopped: (instance: SimulatedProcess<ServicePeer>) => instance.suspend(),
  };

  test.each(Object.keys(deaths) as (keyof typeof deaths)[])(
    'A11: a neighbor that is %s is detected within strikes + 1 intervals of its last answer, and not before strikes intervals',
    { tags: 'slow' },
    (death) => {
      for (const strikesMax of [1, 3]) {
        for (let offsetMs = 50; offsetMs < intervalMs; offsetMs += 190) {
          const cluster = new TestCluster({ peer: { strikesMax } }).startSeeds();
          const { simulator } = cluster;
          const [watcher, victim] = cluster.startPeers(2) as [
            SimulatedProcess<ServicePeer>,
            SimulatedProcess<ServicePeer>,
          ];
          const id = '127.0.0.1:6002';
          simulator.run({ forMs: 5_000 + offsetMs });
          deaths[death](victim);
          const diedAtMs = simulator.nowMs;
          cluster.runUntil(() => recordsOf(watcher, 'neighbor-lost').length > 0, 20_000);
          const foundAtMs = firstAtMs(cluster, watcher, 'neighbor-lost');
          // The last answer arrived at most an interval before the death.
          expect(foundAtMs - diedAtMs).toBeLessThanOrEqual((strikesMax + 1) * intervalMs);
          expect(foundAtMs - diedAtMs).toBeGreaterThanOrEqual(strikesMax * intervalMs);
          // One seed probes the victim, then another; their lists are logged later.
          cluster.runUntil(() => seedsListing(cluster, id).length === 0, 3_000);
          expect(recordsOf(watcher, 'dead-reported')).toMatchObject([{ peer: id }]);
        }
      }
    },
  );
});

describe('a process that was paused', () => {
  test('A11: counts no strikes against others, and gets its neighbors and seeds back', {
    tags: 'slow',
  }, () => {
    const cluster = new TestCluster({ peer: { gossipCount: 0 } }).startSeeds();
    const { simulator } = cluster;
    const peers = cluster.startPeers(8);
    simulator.run({ forMs: 5_000 });
    const [, , , pausedPeer] = peers as [
      SimulatedProcess<ServicePeer>,
      SimulatedProcess<ServicePeer>,
      SimulatedProcess<ServicePeer>,
      SimulatedProcess<ServicePeer>,
    ];
    const id = '127.0.0.1:6004';
    pausedPeer.suspend();
    simulator.run({ forMs: 20_000 });
    expect(seedsListing(cluster, id)).toEqual([]);
    const struckBefore = recordsOf(pausedPeer, 'strike').length;
    pausedPeer.resume();
    simulator.run({ forMs: 10_000 });
    expect(recordsOf(pausedPeer, 'woke-late')).toHaveLength(1);
    expect(recordsOf(pausedPeer, 'strike')).toHaveLength(struckBefore);
    expect(recordsOf(pausedPeer, 'dead-reported')).toEqual([]);
    const status = lastRecordOf(pausedPeer, 'peer-status');
    expect(status?.neighbors.length).toBeGreaterThanOrEqual(4);
    expect(status?.seeds.length).toBeGreaterThanOrEqual(2);
    for (const neighbor of status?.neighbors ?? []) {
      const other = cluster.peers.get(neighbor) as SimulatedProcess<ServicePeer>;
      expect(lastRecordOf(other, 'peer-status')?.neighbors).toContain(id);
    }
    expect(seedsListing(cluster, id).length).toBeGreaterThanOrEqual(2);
    // Messages from now on reach it.
    peers[0]?.type('welcome back');
    simulator.run({ forMs: 500 });
    const received = recordsOf(pausedPeer, 'gossip-received').map(({ message }) => message);
    expect(received.filter((message) => message.endsWith(':welcome back'))).toHaveLength(1);
  });

  test('A11: does not count as late after a pause shorter than an interval', () => {
    const { simulator, peer } = peerWithDialer();
    simulator.run({ forMs: 2_100 });
    peer.suspend();
    simulator.run({ forMs: 950 });
    peer.resume();
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'woke-late')).toEqual([]);
    expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
  });

  test('A11: counts no strike for a request that went unanswered during the pause', () => {
    const { cluster, simulator, peer, dialer } = peerWithDialer();
    simulator.run({ forMs: 2_500 });
    dialer.isAlive = false;
    const asked = dialer.texts('Liveness Request:').length;
    cluster.runUntil(() => dialer.texts('Liveness Request:').length > asked, 2_000);
    peer.suspend();
    simulator.run({ forMs: 20_000 });
    dialer.isAlive = true;
    peer.resume();
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'woke-late')).toHaveLength(1);
    expect(strikesOf(peer)).toEqual([]);
  });

  test('A11: does not drop a seed whose answer was due during the pause', () => {
    const { cluster, simulator, seed, peer } = peerWithDialer();
    simulator.run({ forMs: 1_000 });
    const answering = seed.script;
    seed.script = () => undefined;
    const asked = seed.received.length;
    cluster.runUntil(() => seed.received.length > asked, 5_000);
    peer.suspend();
    simulator.run({ forMs: 60_000 });
    peer.resume();
    simulator.run({ forMs: 500 });
    seed.clients[0]?.send('127.0.0.1:6001\n');
    seed.script = answering;
    simulator.run({ forMs: 10_000 });
    expect(recordsOf(peer, 'seed-lost')).toEqual([]);
  });
});

test('A11: a dead neighbor is replaced', () => {
  const cluster = new TestCluster({ seeds: 1 });
  const { simulator } = cluster;
  const ids = [
    '127.0.0.1:7001',
    '127.0.0.1:7002',
    '127.0.0.1:7003',
    '127.0.0.1:7004',
    '127.0.0.1:7005',
  ];
  new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...ids));
  const others = ids.map((id) => new ScriptedListener(simulator, id, acceptingPeer(id)));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 1_500 });
  const victim = others.find(({ id }) => lastRecordOf(peer, 'peer-status')?.neighbors.includes(id));
  if (victim) victim.script = () => undefined;
  simulator.run({ forMs: 6_500 });
  const expected = ids.filter((id) => id !== victim?.id);
  expect([...(lastRecordOf(peer, 'peer-status')?.neighbors ?? [])].sort()).toEqual(expected);
});
