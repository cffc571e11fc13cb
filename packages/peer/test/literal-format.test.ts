/** `--format literal`: the assignment's messages, which name a node by its IP alone. */
import { conflictIn, peerDefaults } from '@hearsay/peer/settings/options';
import {
  recordsOf,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  peerWithCandidates,
  ScriptedListener,
} from './helpers/scripted-nodes.js';

const literal = { format: 'literal' } as const;

function formedNetwork(count: number, options: TestClusterOptions = {}) {
  const cluster = new TestCluster({ peer: literal, ...options }).startSeeds();
  const peers = cluster.startPeers(count);
  cluster.simulator.run({ forMs: 15_000 });
  return { cluster, simulator: cluster.simulator, peers, seeds: [...cluster.seeds.values()] };
}

describe('literal peers that share an IP', () => {
  test('A8: lose no message, even if they send the same number in the same millisecond', () => {
    const { peers } = formedNetwork(5);
    const made = peers.flatMap((peer) => recordsOf(peer, 'gossip-made'));
    const inMilliseconds = made.map(({ message }) => message.replace(/\d{5}:/, ':'));
    expect(new Set(inMilliseconds).size).toBeLessThan(50);
    for (const peer of peers) expect(recordsOf(peer, 'gossip-received')).toHaveLength(40);
  });

  test.each([
    [2, true],
    [5, true],
    [5, false],
  ])(
    'A12: of %d, only the killed one is removed (trustReports: %s)',
    { tags: 'slow' },
    (count, trustReports) => {
      for (let rng = 1; rng <= 5; rng += 1) {
        const { cluster, simulator, seeds } = formedNetwork(count, { rng, seed: { trustReports } });
        const listedAt = seeds.filter(({ node }) => node.listedPeers.includes('127.0.0.1:6002'));
        cluster.peerAt(6_002).kill();
        simulator.run({ forMs: 10_000 });
        const removed = seeds.flatMap((seed) => recordsOf(seed, 'removed')).map(({ peer }) => peer);
        expect(removed).toEqual(listedAt.map(() => '127.0.0.1:6002'));
        const [report] = recordsOf(cluster.peerAt(6_001), 'dead-reported');
        expect(report?.message).toMatch(/^Dead Node:127\.0\.0\.1:\d+\.\d+:127\.0\.0\.1$/);
      }
    },
  );

  test('A12: are both removed if one dies just after the other was reported', () => {
    const peer = { ...literal, detect: 'fast' } as const;
    const { cluster, simulator, seeds } = formedNetwork(4, { seeds: 1, peer });
    cluster.peerAt(6_003).kill();
    simulator.run({ forMs: 1_000 });
    cluster.peerAt(6_004).kill();
    simulator.run({ forMs: 5_000 });
    expect(seeds[0]?.node.listedPeers.toSorted()).toEqual(['127.0.0.1:6001', '127.0.0.1:6002']);
  });

  test('name themselves exactly when they leave', () => {
    const { cluster, simulator, seeds } = formedNetwork(3, { seeds: 1 });
    cluster.type(6_002, '/leave');
    simulator.run({ forMs: 2_000 });
    expect(seeds.flatMap((seed) => recordsOf(seed, 'removed'))).toMatchObject([
      { peer: '127.0.0.1:6002', reporter: '127.0.0.1:6002' },
    ]);
  });
});

test.each([
  ['127.0.0.1:7001', /^Dead Node:127\.0\.0\.1:7001:[\d.]+:127\.0\.0\.1$/],
  ['127.0.0.2:7001', /^Dead Node:127\.0\.0\.2:[\d.]+:127\.0\.0\.1$/],
])('A11: a seed that does not probe gets a port only for a shared IP: %s', (id, form) => {
  const { simulator, others, peer } = peerWithCandidates([id], acceptingPeer, { peer: literal });
  simulator.run({ forMs: 2_000 });
  others[0]?.kill();
  simulator.run({ forMs: 6_000 });
  expect(recordsOf(peer, 'dead-reported')[0]?.message).toMatch(form);
});

test('A7: a classic neighbor gets the literal messages', () => {
  const ids = ['127.0.0.2:7001'];
  const { simulator, others } = peerWithCandidates(ids, acceptingClassicPeer, { peer: literal });
  simulator.run({ forMs: 2_000 });
  expect(others[0]?.texts()).toContainEqual(expect.stringMatching(/^[\d.]+:127\.0\.0\.1:1$/));
});

test('a typed text reaches a peer of the default format, which is heard too', () => {
  const { cluster, simulator } = formedNetwork(1);
  const other = cluster.startPeer({ format: 'ports' });
  simulator.run({ forMs: 12_000 });
  cluster.type(6_001, 'hello');
  simulator.run({ forMs: 100 });
  expect(recordsOf(other, 'gossip-received')[10]?.message).toMatch(/:hello$/);
  expect(recordsOf(cluster.peerAt(6_001), 'gossip-received')).toHaveLength(10);
});

test('A2: a seed without the flag lists a program that reads only literal requests', () => {
  const { cluster, simulator, seeds } = formedNetwork(0, { seeds: 1 });
  new ScriptedListener(simulator, '127.0.0.2:7001', (text) =>
    text.split(':').length === 3 ? `${text.replace('Request', 'Reply')}:127.0.0.2\n` : undefined,
  );
  simulator.connect(cluster.addressOf(5_001)).send('127.0.0.2:7001\n');
  for (const forMs of [1_500, 400_000]) {
    simulator.run({ forMs });
    expect(seeds[0]?.node.listedPeers).toEqual(['127.0.0.2:7001']);
  }
});

test.each([{ transport: 'tls' }, { transport: 'udp' }, { secretFile: 'secret' }] as const)(
  'the format is refused together with %o',
  (other) => expect(conflictIn({ ...peerDefaults, ...literal, ...other })).toContain('--format'),
);
