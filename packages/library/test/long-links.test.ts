/** A delay that a member's own data has not caused must not throttle that member. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { type Conditions, createNetwork } from '../src/testing/index.js';
import type { Peer } from '../src/types.js';

const jitter: Conditions = { delay: [10, 400] };

describe.each<[string, Conditions, Conditions]>([
  ['have heavy jitter', jitter, jitter],
  ['get heavy jitter', {}, jitter],
  ['become much longer', {}, { delay: 300 }],
])('if the links of six members %s', (_, before, after) => {
  async function form(rng: number) {
    const network = createNetwork({ rng, ...before });
    onTestFinished(() => network.close());
    const first = await network.createPeer({ profile: 'lan' });
    const join = () => network.createPeer({ profile: 'lan', connect: [first.address] });
    const others: Peer[] = [];
    while (others.length < 5) others.push(await join());
    await network.run('15s');
    network.setConditions(after);
    return { network, first, others, join };
  }

  test.each([1, 2, 3])('a megabyte reaches all subscribers (rng %i)', async (rng) => {
    const { network, first, others } = await form(rng);
    const lengths: number[] = [];
    for (const peer of others) peer.subscribe('t', ({ text }) => lengths.push(text.length));
    await network.run('2s');
    await first.publish('x'.repeat(1_000_000), { topic: 't' });
    await network.run('30s');
    expect(lengths).toEqual(Array(5).fill(1_000_000));
  });

  test('a newcomer gets a large map under steady writes', async () => {
    const { network, first, others, join } = await form(1);
    const maps = [first, ...others].map((peer) => peer.map('m'));
    for (const [at, map] of maps.entries()) {
      for (let key = 0; key < 2_000; key += 1) map.set(`${at}:${key}`, 0);
    }
    const copy = (await join()).map('m');
    for (let step = 0; step < 150; step += 1) {
      for (const [at, map] of maps.entries()) map.set(`${at}:0`, step);
      await network.run('100ms');
    }
    expect(copy.size).toBe(12_000);
  });
});
