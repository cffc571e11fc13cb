/**
 * A peer whose seeds decide by majority trusts no single list (A16).
 *
 * @module-tag slow
 */
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import {
  acceptingPeer,
  hearsaySeed,
  idsOf,
  type Script,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';
import { clusterWithSeeds } from '../helpers/scripted-seeds.js';

const trueIds = idsOf(20);
const falseIds = idsOf(3_000, 20_001);
const randomSeeds = [1, 2, 3, 4, 5];

function seedWith(list: readonly string[], offer: string): Script {
  return (text, client) => {
    const answer = hearsaySeed(...list)(text, client);
    return answer && (text.endsWith(':Hearsay/1') ? offer : '') + answer;
  };
}

/** A peer joins through seeds with these lists; only the peers of `running` answer. */
function join(
  lists: readonly (readonly string[])[],
  { rng = 1, running = trueIds, offer = 'Extensions:majority\n', limits = {} } = {},
) {
  const scripts = lists.map((list) => seedWith(list, offer));
  const { cluster, simulator } = clusterWithSeeds(lists.length, (n) => scripts[n], { rng, limits });
  for (const id of running) new ScriptedListener(simulator, id, acceptingPeer(id));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 1_000 });
  const neighbors = recordsOf(peer, 'neighbor').map(({ neighbor }) => neighbor);
  return { peer, neighbors, failures: recordsOf(peer, 'connect-failed').length };
}

test.each(randomSeeds)('A16: names that only one seed gives are tried last (rng %d)', (rng) => {
  const { neighbors, failures } = join([trueIds, [...falseIds, ...trueIds]], { rng });
  expect(neighbors).toHaveLength(4);
  expect(failures).toBe(0);
});

test('A16: names that only one seed gives are tried when no others are left', () => {
  const { neighbors } = join([trueIds.slice(0, 2), trueIds]);
  expect(neighbors).toHaveLength(4);
  expect(neighbors).toEqual(expect.arrayContaining(trueIds.slice(0, 2)));
});

test('A16: a seed does not confirm a name by repeating it', () => {
  const repeated = falseIds.slice(0, 500).flatMap((id) => [id, id]);
  expect(join([trueIds, [...repeated, ...trueIds]]).failures).toBe(0);
});

test.each(randomSeeds)(
  'A16: a list of thousands of false names gets no more attempts than a true one (rng %d)',
  (rng) => {
    // All of them answer, so the first four picks stay.
    const running = [...trueIds, ...falseIds];
    const { neighbors } = join([trueIds, falseIds], { rng, running });
    expect(neighbors.filter((id) => trueIds.includes(id))).toHaveLength(2);
    expect(join([trueIds, falseIds], { rng }).neighbors).toHaveLength(4);
  },
);

test('A16: thousands of false names push no true one out of the union', () => {
  const { peer } = join([trueIds, falseIds], { limits: { peersMax: 100 } });
  const [union] = recordsOf(peer, 'union');
  expect(union?.peers).toHaveLength(100);
  expect(union?.peers).toEqual(expect.arrayContaining(trueIds));
});

test('A16: a peer with only one list picks from it as usual', () => {
  const { neighbors } = join([trueIds]);
  expect(neighbors).toHaveLength(4);
  expect(neighbors).toEqual(join([trueIds], { offer: '' }).neighbors);
});

test('A16: samples without a common name give neighbors from both', () => {
  const samples = [trueIds.slice(0, 10), trueIds.slice(10)];
  const { neighbors } = join(samples);
  expect(samples.map((ids) => neighbors.filter((id) => ids.includes(id)).length)).toEqual([2, 2]);
});

test('A4: with seeds that decide alone, one list is as good as two', () => {
  expect(join([trueIds, [...falseIds, ...trueIds]], { offer: '' }).failures).toBeGreaterThan(4);
});

test('A16: after a partition, a peer looks for the peers that two seeds name', () => {
  const [near, far] = [trueIds.slice(0, 4), trueIds.slice(4, 6)];
  const offer = 'Extensions:majority\n';
  const { cluster, simulator, seeds } = clusterWithSeeds(2, (n) =>
    n === 0 ? seedWith(near, offer) : undefined,
  );
  for (const id of trueIds) new ScriptedListener(simulator, id, acceptingPeer(id));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 1_000 });
  const [honest] = seeds as [ScriptedListener];
  honest.kill();
  honest.restart(seedWith([...near, ...far], offer));
  cluster.runUntil(() => recordsOf(peer, 'registered').length === 2);
  new ScriptedListener(simulator, '127.0.0.1:5002', seedWith([...falseIds, ...far], offer));
  simulator.run({ forMs: 40_000 });
  const neighbors = recordsOf(peer, 'neighbor').map(({ neighbor }) => neighbor);
  expect(neighbors).toEqual(expect.arrayContaining(far));
});
