/** What a peer does while seeds are down (A3). */
import { lastRecordOf, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { hearsaySeed, ScriptedListener } from '../helpers/scripted-nodes.js';
import { clusterWithSeeds, registrationsAt, seedIds } from '../helpers/scripted-seeds.js';

test('with no seed available it logs it once, and keeps trying', () => {
  const { cluster, simulator } = clusterWithSeeds(3, () => undefined);
  const peer = cluster.startPeer();
  simulator.run({ forMs: 120_000 });
  expect(recordsOf(peer, 'majority-lacking')).toHaveLength(1);
  expect(lastRecordOf(peer, 'majority-lacking')?.registered).toBe(0);
});

test('once one seed has answered, the peer soon tries the others again', { tags: 'slow' }, () => {
  for (let rng = 0; rng < 8; rng += 1) {
    const { cluster, simulator } = clusterWithSeeds(3, () => undefined, { rng });
    const peer = cluster.startPeer();
    simulator.run({ forMs: 300_000 });
    const [first, second] = seedIds(2) as [string, string];
    new ScriptedListener(simulator, first, hearsaySeed());
    simulator.runUntil(() => recordsOf(peer, 'registered').length > 0, { withinMs: 40_000 });
    const late = new ScriptedListener(simulator, second, hearsaySeed());
    simulator.run({ forMs: 2_000 });
    expect(registrationsAt(late)).toHaveLength(1);
    expect(lastRecordOf(peer, 'majority-reached')).toMatchObject({ registered: 2 });
  }
});

test('seedBackoffMs: an unavailable seed is retried after about 1 s, then 2 s, up to 30 s', () => {
  const { cluster, simulator } = clusterWithSeeds(1, () => undefined);
  const peer = cluster.startPeer();
  simulator.run({ forMs: 300_000 });
  const pauses = recordsOf(peer, 'seed-lost').map(({ retryMs }) => retryMs);
  const nominal = [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000];
  expect(pauses.length).toBeGreaterThan(nominal.length);
  for (const [n, nominalMs] of nominal.entries()) {
    expect(pauses[n]).toBeGreaterThanOrEqual(0.8 * nominalMs);
    expect(pauses[n]).toBeLessThanOrEqual(1.2 * nominalMs);
  }
  const lost = peer.records.filter(({ record }) => record.event === 'seed-lost');
  const waitedMs = lost.slice(1).map(({ wallMs }, n) => wallMs - (lost[n]?.wallMs ?? 0));
  for (const [n, ms] of waitedMs.entries())
    expect(Math.abs(ms - (pauses[n] ?? 0))).toBeLessThan(10);
  // Pauses are randomized, so that nodes do not act in step.
  expect(pauses.filter((ms) => ms % 1_000 === 0)).toEqual([]);
});

test('A3: a chosen seed that returns gets the registration again', () => {
  const { cluster, simulator, seeds } = clusterWithSeeds(2, () => hearsaySeed());
  const peer = cluster.startPeer();
  simulator.run({ forMs: 40_000 });
  seeds[0]?.kill();
  simulator.run({ forMs: 20_000 });
  expect(lastRecordOf(peer, 'majority-lacking')).toMatchObject({ registered: 1, needed: 2 });
  const back = seeds[0]?.restart();
  simulator.run({ forMs: 40_000 });
  expect(registrationsAt(back)).toEqual(['127.0.0.1:6001:Hearsay/1']);
  expect(
    peer.records.filter(({ record }) => /majority/.test(record.event)).at(-1)?.record,
  ).toMatchObject({
    event: 'majority-reached',
    registered: 2,
  });
});

test('A3: a seed that closes the connection gets a new registration after a pause', () => {
  const { cluster, simulator, seeds } = clusterWithSeeds(1, () => hearsaySeed());
  const peer = cluster.startPeer();
  simulator.run({ forMs: 100 });
  seeds[0]?.clients[0]?.end();
  simulator.run({ forMs: 700 });
  expect(recordsOf(peer, 'seed-lost')).toMatchObject([{ reason: 'closed' }]);
  expect(seeds[0]?.clients).toHaveLength(1);
  simulator.run({ forMs: 700 });
  expect(registrationsAt(seeds[0])).toHaveLength(2);
  expect(seeds[0]?.clients.map(({ open }) => open)).toEqual([false, true]);
});

test('a seed that accepts connections and closes them at once is not retried faster and faster', () => {
  const { cluster, simulator, seeds } = clusterWithSeeds(1, () => (text, client) => {
    client.end();
    return hearsaySeed()(text, client);
  });
  cluster.startPeer();
  simulator.run({ forMs: 60_000 });
  const attempts = seeds[0]?.received.filter(({ text }) => text.endsWith('\n')) ?? [];
  expect(attempts.length).toBeLessThan(9);
  // Each attempt goes through the three bare forms too.
  expect(seeds[0]?.received).toHaveLength(4 * attempts.length);
});
