import { LIMITS } from '@hearsay/common/limits';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import { startDiscoveryNode } from '../helpers/discovery-node.js';
import { hearsaySeed, idsOf, type ScriptedListener } from '../helpers/scripted-nodes.js';

/** The times of the refreshes that a seed received. */
function refreshesAt(seed: ScriptedListener): number[] {
  return seed.received.filter(({ text }) => text === '127.0.0.1:6001\n').map(({ atMs }) => atMs);
}

test('knows: true for exactly the peers on the merged list, without this peer', () => {
  const { simulator, seeds, node } = startDiscoveryNode([
    hearsaySeed('127.0.0.1:7001'),
    hearsaySeed('127.0.0.1:7002'),
  ]);
  const known = () =>
    [...idsOf(3), '127.0.0.1:6001'].filter((id) => node.discovery.knows(id)).join();
  expect(known()).toBe('');
  simulator.run({ forMs: 100 });
  expect(known()).toBe('127.0.0.1:7001,127.0.0.1:7002');
  for (const seed of seeds) seed.script = hearsaySeed('127.0.0.1:7003');
  simulator.run({ forMs: 61_000 });
  expect(known()).toBe('127.0.0.1:7003');
});

describe('refreshSoon', () => {
  test('asks each seed for its list once, soon, and long before the next refresh', () => {
    const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed(), hearsaySeed()]);
    simulator.run({ forMs: 1_000 });
    instance.type('soon');
    simulator.run({ forMs: 1.2 * PEER_LIMITS.refreshBackoffMs + 10 });
    expect(seeds.map((seed) => refreshesAt(seed).length)).toEqual([1, 1]);
    simulator.run({ forMs: 30_000 });
    expect(seeds.map((seed) => refreshesAt(seed).length)).toEqual([1, 1]);
  });

  test('however often it is called, seeds are not asked more often than with too few neighbors', () => {
    const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed()]);
    for (let n = 0; n < 1_000; n += 1) {
      instance.type('soon');
      simulator.run({ forMs: 20 });
    }
    const times = refreshesAt(seeds[0]);
    const gaps = times.slice(1).map((ms, n) => ms - (times[n] as number));
    expect(gaps.length).toBeGreaterThan(9);
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(LIMITS.refreshBackoffMsMax);
  });

  test('not even with too few neighbors are seeds asked more often than that', () => {
    const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed()]);
    simulator.run({ forMs: 10 });
    instance.type('lacking');
    simulator.run({ forMs: 5_000 });
    for (let n = 0; n < 500; n += 1) {
      instance.type('soon');
      simulator.run({ forMs: 20 });
    }
    const times = refreshesAt(seeds[0]).filter((ms) => ms > 5_000);
    const gaps = times.slice(1).map((ms, n) => ms - (times[n] as number));
    expect(gaps.length).toBeGreaterThan(5);
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0.8 * LIMITS.refreshBackoffMsMax);
  });

  test('stays pending when there are enough neighbors in the meantime', () => {
    const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed()]);
    simulator.run({ forMs: 1_000 });
    instance.type('soon');
    simulator.run({ forMs: 10 });
    instance.type('lacking');
    instance.type('enough');
    simulator.run({ forMs: 1_000 });
    expect(refreshesAt(seeds[0])).toHaveLength(1);
  });
});

describe('refreshBackoffMs: with too few neighbors, seeds are asked', () => {
  test.each([100, 250, 1_000])(
    'for the first time after %i ms, give or take a fifth',
    (refreshBackoffMs) => {
      const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed()], {
        refreshBackoffMs,
      });
      simulator.run({ forMs: 10 });
      const startMs = simulator.nowMs;
      instance.type('lacking');
      simulator.run({ forMs: 1.2 * refreshBackoffMs + 5 });
      const [firstMs = 0, ...more] = refreshesAt(seeds[0]);
      expect(firstMs - startMs).toBeGreaterThanOrEqual(0.8 * refreshBackoffMs);
      // The request takes a millisecond to reach the seed.
      expect(firstMs - startMs).toBeLessThanOrEqual(1.2 * refreshBackoffMs + 2);
      expect(more).toEqual([]);
    },
  );
});

describe('classicSpacingMs: a classic seed', () => {
  test.each([
    ['below', -1, 1],
    ['at', 0, 2],
    ['above', 1, 2],
  ])('%s the limit: receives the second of two messages or not', (_, moreMs, count) => {
    const { simulator, seeds, instance } = startDiscoveryNode([
      () => '127.0.0.1:7001,127.0.0.1:6001',
    ]);
    simulator.run({ forMs: 1_000 });
    for (let n = 0; n < 2; n += 1) instance.type('dead');
    const reports = () => seeds[0].texts('Dead Node:').length;
    expect(simulator.runUntil(() => reports() === 1, { withinMs: 10 })).toBe(true);
    simulator.run({ forMs: LIMITS.classicSpacingMs + moreMs });
    expect(reports()).toBe(count);
  });
});
