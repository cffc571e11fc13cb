/**
 * What a lying seed can do, and what it cannot (A16).
 *
 * @module-tag slow
 */

import { keyFromSecret } from '@hearsay/common/signatures';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SEED_LIMITS } from '../../src/limits.js';
import { Liar, peerId, seedId, VotingHarness } from './voting-harness.js';

const [live, phantom] = [peerId(1), peerId(9)];

/** The last seed lies, and peer 1 is listed. */
function withLiar(seeds = 3) {
  const running = Array.from({ length: seeds - 1 }, (_, index) => index + 1);
  const net = new VotingHarness({ seeds, running });
  const liar = new Liar(net, seeds);
  const peer = net.join(1);
  net.run(5_000);
  return { net, liar, peer };
}

const dropReasons = (net: VotingHarness) => net.records(1, 'dropped').map(({ reason }) => reason);

describe('one lying seed', () => {
  test('A16: can neither remove a live peer nor list a dead address', () => {
    const { net, liar } = withLiar();
    liar.vote(live, 2);
    liar.vote(phantom, 1);
    net.run(60_000);
    expect(net.lists()).toEqual([[live], [live]]);
    expect(net.records(1, 'certified')).toHaveLength(1);
    expect(dropReasons(net)).toEqual([]);
  });

  test('cannot have a seed listed as a peer', () => {
    const { net, liar } = withLiar();
    for (const seed of [1, 2]) liar.vote(seedId(seed), 1);
    net.run(10_000);
    expect(net.lists()).toEqual([[live], [live]]);
  });

  test('has a vote like any other when it is true', () => {
    const net = new VotingHarness({ running: [1] });
    const liar = new Liar(net, 3);
    net.startPeer(1);
    liar.vote(live, 1);
    net.run(100);
    expect(net.lists()).toEqual([[live]]);
  });

  test.each([
    ['its own signature twice', (own: string) => own],
    [
      'the signature of an unknown key',
      (_: string, liar: Liar, fields: string) => liar.signature(fields, keyFromSecret('unknown')),
    ],
    [
      'an honest signature of another round',
      (_: string, liar: Liar) => liar.heard.find((line) => /^Vote/.test(line))?.slice(-138),
    ],
  ])('A16: cannot forge a certificate with %s', (_, second) => {
    const { net, liar } = withLiar();
    const fields = liar.fields(live, 2);
    const own = liar.signature(fields);
    liar.send(`Certificate:${fields}${own}${second(own, liar, fields)}`);
    net.run(1_000);
    expect(net.records(1, 'removed')).toEqual([]);
    expect(dropReasons(net)).not.toContain('unknown message');
  });

  test("cannot vote with an honest seed's key", () => {
    const { net, liar } = withLiar();
    const fields = liar.fields(live, 2);
    const forged = liar.heard.filter((line) => /^Vote/.test(line)).map((line) => line.slice(-138));
    liar.vote(live, 2);
    liar.send(...forged.map((signature) => `Vote:${fields}${signature}`));
    net.run(1_000);
    expect(net.records(1, 'removed')).toEqual([]);
    expect(dropReasons(net)).toContain('vote with a wrong signature');
  });

  test.each([
    [299_000, 1_700_000_000_001, []],
    [301_000, 3, ['vote of an old round, or the clocks of the seeds differ']],
    [-302_000, 3, ['vote of an old round, or the clocks of the seeds differ']],
    [0, 1_900_000_000_001, ['vote for a far step']],
  ])('sends a true vote that is %i ms old, for step %i: dropped as %j', (agoMs, step, reasons) => {
    const { net, liar } = withLiar();
    liar.vote(live, step, agoMs);
    net.run(1_000);
    expect(dropReasons(net)).toEqual(reasons);
    expect(net.stepAt(1, live)).toBe(reasons.length === 0 ? step : 1);
  });

  test('cannot block a removal by raising the step as far as it can', () => {
    const { net, liar, peer } = withLiar();
    let step = net.simulator.wallMs - (net.simulator.wallMs % 2) - 1;
    for (let times = 0; times < 20; times += 1, step += SEED_LIMITS.jumpStepsMax) {
      liar.vote(live, step);
      net.run(times === 0 ? 4 : 2);
    }
    net.run(1_000);
    expect(net.stepAt(1, live)).toBeGreaterThan(1_700_000_000_000);
    peer.kill();
    net.report(1, live);
    net.run(100);
    expect(net.lists()).toEqual([[], []]);
  });

  test('does not stop the honest majority by staying silent', () => {
    const { net, peer } = withLiar();
    peer.kill();
    net.report(1, live);
    net.run(100);
    expect(net.lists()).toEqual([[], []]);
  });

  test("cannot keep an honest seed's vote against a peer for later", () => {
    const { net, liar, peer } = withLiar();
    net.simulator.cut([net.seed(1)], [peer]);
    net.report(1, live);
    net.run(5_000);
    net.simulator.heal();
    net.run(10_000);
    const vote = liar.heard.find((line) => line.startsWith(`Vote:${live}:hearsay:2:`)) as string;
    const fields = vote.slice('Vote:'.length, -138);
    liar.send(`Certificate:${fields}${vote.slice(-138)}${liar.signature(fields)}`);
    net.run(1_000);
    expect(net.records(2, 'removed')).toEqual([]);
    expect(net.stepAt(2, live)).toBe(3);
  });

  test('causes a bounded number of probes and ballots', () => {
    const limits = { voterProbesMax: 20, voterProbesPerSecondMax: 1, ballotsMax: 10 };
    const net = new VotingHarness({ running: [1, 2], limits });
    const liar = new Liar(net, 3);
    for (let number = 1; number <= 50; number += 1) liar.vote(peerId(number), 1);
    net.run(100);
    expect(net.seed(1).node.voting?.ballotCount).toBe(10);
    expect(net.seed(1).node.status().dropped).toBe(30);
  });

  test('gets signatures only for its few highest steps when it sends many at once', () => {
    const { net, liar } = withLiar(5);
    const steps = Array.from({ length: 20 }, (_, index) => 3 + 2 * index);
    const fields = steps.map((step) => liar.fields(live, step));
    liar.heard.length = 0;
    liar.send(...fields.map((one) => `Vote:${one}${liar.signature(one)}`));
    net.run(100);
    const signed = liar.heard.filter((line) => line.startsWith('Vote:'));
    const signedSteps = new Set(signed.map((line) => Number(line.split(':')[4])));
    expect(signedSteps).toEqual(new Set(steps.slice(-SEED_LIMITS.votesPerSeedMax)));
  });

  test('cannot make a seed flood a peer with probes', () => {
    const { net, liar, peer } = withLiar();
    const before = peer.requests.length;
    for (let step = 2; step < 200; step += 2) {
      liar.vote(live, step);
      net.run(10);
    }
    // Two seeds, each at the start and after each half of the second.
    expect(peer.requests.length - before).toBeLessThanOrEqual(2 * 3);
  });

  test('changes no list with altered messages', async () => {
    const { net, liar } = withLiar();
    const lines = [...liar.heard];
    const change = fc.tuple(fc.constantFrom(...lines), fc.nat(60), fc.nat(3), fc.string());
    const changes = await fc.sample(change, { seed: 28, numRuns: 500 });
    const altered = changes.map(
      ([line, at, length, text]) => line.slice(0, at) + text + line.slice(at + length),
    );
    liar.send(...altered);
    net.run(10_000);
    expect(net.lists()).toEqual([[live], [live]]);
  });
});

describe('what remains possible', () => {
  test('of three seeds, a liar and one that is cut off remove a peer until it registers again', () => {
    const { net, liar, peer } = withLiar(3);
    net.simulator.cut([net.seed(1)], [peer]);
    liar.vote(live, 2);
    net.run(10_000);
    expect(net.lists()).toEqual([[], []]);
    net.simulator.heal();
    net.send(1, `${live}\n`);
    net.run(1_000);
    expect(net.lists()).toEqual([[live], [live]]);
  });

  test('of four seeds, a liar and one that is cut off remove no peer', () => {
    const { net, liar, peer } = withLiar(4);
    net.simulator.cut([net.seed(1)], [peer]);
    liar.vote(live, 2);
    net.run(10_000);
    expect(net.records(2, 'removed')).toEqual([]);
    expect(net.records(1, 'voted')).toContainEqual(expect.objectContaining({ found: 'silent' }));
  });

  test('over TCP, an attacker that answers at the addresses of most seeds decides alone', () => {
    const net = new VotingHarness({ running: [1] });
    const [one, other] = [new Liar(net, 2), new Liar(net, 3)];
    const fields = one.fields(phantom, 1);
    one.send(`Certificate:${fields}${one.signature(fields)}${other.signature(fields)}`);
    net.run(100);
    expect(net.lists()).toEqual([[phantom]]);
  });

  test('an attacker that answers at many addresses gets them all listed, but no vote', () => {
    const { net, liar } = withLiar();
    for (let number = 2; number <= 20; number += 1) net.join(number);
    const fields = liar.fields(live, 2);
    const keys = ['a', 'b', 'c'].map(keyFromSecret);
    liar.send(...keys.map((key) => `Vote:${fields}${liar.signature(fields, key)}`));
    net.run(1_000);
    expect(net.lists().map(({ length }) => length)).toEqual([20, 20]);
    expect(dropReasons(net)).toEqual(Array(3).fill('vote with an unknown key'));
  });
});
