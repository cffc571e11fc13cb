/**
 * How seeds that decide by majority come to the same list again.
 *
 * @module-tag slow
 */

import { expect, test } from 'vitest';
import { SEED_LIMITS } from '../../src/limits.js';
import { Liar, peerId, VotingHarness } from './voting-harness.js';

const [first, second, third] = [peerId(1), peerId(2), peerId(3)];
const minutes = 60_000;

/** Kills a peer and reports it. */
function remove(net: VotingHarness, peer: { id: string; kill(): void }): void {
  peer.kill();
  net.run(1_000);
  net.report(1, peer.id);
  net.run(1_000);
}

test('a seed that was down gets the listings and removals that it has missed', () => {
  const net = new VotingHarness();
  const dead = net.join(1);
  net.seed(3).kill();
  remove(net, dead);
  net.join(2);
  net.run(60 * minutes);
  net.start(3);
  expect(net.lists(3)).toEqual([[first]]);
  net.run(100);
  expect(net.lists(3)).toEqual([[second]]);
});

test('a certificate that was lost on the way arrives with the next comparison', () => {
  const net = new VotingHarness();
  // Each message goes to seed 3 second.
  let count = 0;
  const sending = (text: string) =>
    /^(Vote|Certificate):/.test(text) && count++ % 2 === 1 ? undefined : text;
  net.run(5_000);
  for (const seed of [1, 2]) net.seed(seed).intercept({ sending, received: () => {} });
  net.join(1);
  for (const seed of [1, 2]) net.seed(seed).intercept(undefined);
  net.run(SEED_LIMITS.digestIntervalMs - 6_000);
  expect(net.lists()).toEqual([[first], [first], []]);
  net.run(1_000);
  expect(net.lists(3)).toEqual([[first]]);
});

test('the list survives when all seeds lose their keys and data, one after the other', () => {
  const net = new VotingHarness();
  for (const number of [1, 2, 3]) net.join(number);
  for (const seed of [1, 2, 3]) {
    net.seed(seed).kill('silent');
    net.start(seed, 'new disk');
    net.run(5_000);
    expect(net.lists()).toEqual(Array(3).fill([first, second, third]));
  }
});

test('a seed without data catches up with a high step, although only one other seed runs', () => {
  const net = new VotingHarness({ running: [1, 2] });
  for (let times = 0; times < 3; times += 1) remove(net, net.join(1));
  const peer = net.join(1);
  net.seed(2).kill();
  net.start(3);
  net.run(1_000);
  expect(net.stepAt(3, first)).toBe(7);
  remove(net, peer);
  expect(net.lists()).toEqual([[], []]);
});

test('five hundred missed certificates arrive in portions, in the order of the list', () => {
  const net = new VotingHarness({ running: [1, 2] });
  for (let number = 1; number <= 500; number += 1) net.send(1, `${net.startPeer(number).id}\n`);
  net.run(1_000);
  net.start(3);
  net.run(SEED_LIMITS.certificatePauseMs);
  expect(net.seed(3).node.listedPeers).toHaveLength(SEED_LIMITS.certificatesAtOnceMax);
  net.run(500);
  expect(net.seed(3).node.listedPeers).toHaveLength(500);
  expect(net.seed(3).node.listedPeers).toEqual(net.seed(1).node.listedPeers);
});

test.each([
  [SEED_LIMITS.recheckMs / minutes - 1, [first]],
  [SEED_LIMITS.recheckMs / minutes + 1, []],
])('a removed classic peer that answers again after %i minutes: %j is listed', (after, list) => {
  const net = new VotingHarness();
  const peer = net.join(1, 1, 'bare');
  peer.pause();
  net.report(1, first);
  net.run(after * minutes);
  expect(net.lists()).toEqual([[], [], []]);
  peer.resume();
  net.run(2 * minutes);
  expect(net.lists()).toEqual([list, list, list]);
  expect(peer.requests.filter(({ text }) => text.endsWith('\n'))).toEqual([]);
});

test('a removal is forgotten only when all seeds hold it', () => {
  const net = new VotingHarness({ running: [1, 2] });
  const removals = () => net.seed(1).node.voting?.certificates.removalCount;
  remove(net, net.join(1));
  net.run(60 * minutes);
  expect(removals()).toBe(1);
  net.start(3);
  net.run(minutes);
  expect(removals()).toBe(0);
  expect(net.stepAt(1, first)).toBe(2);
});

test('A16: replayed votes and certificates change nothing, even after a removal is forgotten', () => {
  const net = new VotingHarness({ running: [1, 2] });
  const liar = new Liar(net, 3);
  liar.confirmsRemovals = true;
  const replayAll = () => {
    liar.send(...liar.heard.filter((line) => /^(Vote|Certificate):/.test(line)));
    net.run(10_000);
  };
  remove(net, net.join(1));
  replayAll();
  net.run(15 * minutes);
  expect(net.seed(1).node.voting?.certificates.get(first)).toBeUndefined();
  net.seed(1).kill();
  net.start(1);
  replayAll();
  expect(net.records(1, 'listed')).toEqual([]);
  net.join(1);
  replayAll();
  expect(net.lists()).toEqual([[first], [first]]);
  expect(net.records(2, 'certified').map(({ step }) => step)).toEqual([1, 2, 3]);
});

test('a seed gets a listing that is below its floor by a new round', () => {
  const net = new VotingHarness({ limits: { removalsMax: 1 } });
  for (const number of [2, 3]) remove(net, net.join(number));
  net.seed(1).kill();
  for (const seed of [2, 3]) {
    net.seed(seed).kill();
    net.start(seed, 'new disk');
  }
  net.join(1, 2);
  net.run(1_000);
  expect(net.stepAt(2, first)).toBe(1);
  net.start(1);
  net.run(1_000);
  expect(net.lists()).toEqual([[first], [first], [first]]);
  expect(net.stepAt(2, first)).toBe(3);
});

test('settled seeds keep no ballots, and send only digests', () => {
  const net = new VotingHarness();
  net.join(1);
  remove(net, net.join(2));
  net.run(12 * minutes);
  const titles = new Set<string>();
  net.simulator.tapStreams((_, bytes) => titles.add(String(bytes).split(':')[0] as string));
  net.run(5 * minutes);
  expect(titles).toEqual(new Set(['Digest', 'Differences', 'Liveness Request', 'Liveness Reply']));
  expect(net.seed(1).node.voting?.ballotCount).toBe(0);
});
