/** How seeds that decide by majority list and remove peers (A16). */
import { LIMITS } from '@hearsay/common/limits';
import { recordsOf, toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SEED_LIMITS } from '../../src/limits.js';
import { Liar, peerId, seedId, VotingHarness } from './voting-harness.js';

const [first, second, third] = [peerId(1), peerId(2), peerId(3)];

describe('a round', () => {
  test('A16: a peer that registers with one seed is listed by all, after each has probed it', () => {
    const net = new VotingHarness();
    const peer = net.join(1);
    expect(net.lists()).toEqual([[first], [first], [first]]);
    const probers = peer.requests.map(({ text }) => text.trim().split(':').slice(2).join(':'));
    expect(probers.toSorted()).toEqual([1, 2, 3].map(seedId));
    expect(net.records(1, 'voted')).toMatchObject([{ peer: first, found: 'alive', step: 1 }]);
    expect(net.records(3, 'certified')).toMatchObject([{ step: 1, seeds: { length: 2 } }]);
  });

  test.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [15, 8],
  ])(
    'A16: of %i seeds, %i list a peer, and one fewer does not',
    { tags: 'slow' },
    (seeds, needed) => {
      const running = Array.from({ length: needed - 1 }, (_, index) => index + 1);
      const net = new VotingHarness({ seeds, running });
      net.startPeer(1);
      for (const seed of running) net.send(seed, `${first}\n`);
      net.run(60_000);
      expect(net.lists().flat()).toEqual([]);
      net.start(needed);
      net.send(needed, `${first}\n`);
      net.run(1_000);
      expect(net.lists()).toEqual(Array(needed).fill([first]));
      // A seed that comes later gets the certificate, however long it is.
      if (seeds === needed) return;
      net.start(seeds);
      net.run(1_000);
      expect(net.lists(seeds)).toEqual([[first]]);
      expect(net.records(seeds, 'dropped')).toEqual([]);
    },
  );

  test('A12, A16: a true report to one seed removes the peer from all lists', () => {
    const net = new VotingHarness();
    net.join(1).kill();
    net.run(1_000);
    net.report(2, first);
    net.run(100);
    expect(net.lists()).toEqual([[], [], []]);
    expect(net.records(2, 'removed')).toMatchObject([{ reason: 'reported', reporter: peerId(99) }]);
    expect([1, 2, 3].map((seed) => net.stepAt(seed, first))).toEqual([2, 2, 2]);
  });

  test('a report without a port removes only the dead peer at that IP', () => {
    const net = new VotingHarness();
    net.join(1).kill();
    net.join(2);
    net.run(1_000);
    net.report(1, '127.0.0.1');
    net.run(100);
    expect(net.lists()).toEqual([[second], [second], [second]]);
    expect(net.records(1, 'removed')).toMatchObject([{ peer: first, reason: 'reported' }]);
  });

  test('a peer that dies unreported is removed after the slow probes', () => {
    const net = new VotingHarness();
    net.join(1).kill();
    net.run(120_000);
    expect(net.lists()).toEqual([[first], [first], [first]]);
    net.run(120_000);
    expect(net.lists()).toEqual([[], [], []]);
  });

  test('A15, A16: false reports of many peers to all seeds remove no peer', () => {
    const net = new VotingHarness();
    net.join(1);
    for (const seed of [1, 2, 3]) for (const n of [7, 8, 9]) net.report(seed, first, peerId(n));
    net.run(10_000);
    expect(net.lists()).toEqual([[first], [first], [first]]);
    expect(net.records(1, 'report-refused')).toMatchObject(Array(3).fill({ reason: 'it answers' }));
  });

  test('A16: a seed that alone cannot reach a peer does not remove it', () => {
    const net = new VotingHarness();
    const peer = net.join(1);
    net.simulator.cut([net.seed(1)], [peer]);
    net.report(1, first);
    net.run(600_000);
    expect(net.lists()).toEqual([[first], [first], [first]]);
    expect(net.records(1, 'votes-missing')).toMatchObject([{ step: 2, votes: 1, needed: 2 }]);
    net.simulator.heal();
    net.run(40_000);
    expect(net.records(1, 'report-refused')).toMatchObject([{ reason: 'it answers' }]);
  });

  test.each([
    [2, [first]],
    [3, []],
  ])(
    'a seed without a report votes after three timeouts: after %i, %j is listed',
    (misses, list) => {
      const net = new VotingHarness({ running: [1, 2] });
      const peer = net.join(1);
      net.run(5_000);
      const { answer } = peer;
      let count = 0;
      peer.answer = (text, own) =>
        text.endsWith(seedId(2)) && count++ >= misses ? answer(text, own) : undefined;
      net.report(1, first);
      net.run(1_000 + 3 * SEED_LIMITS.routineProbeAnswerMs);
      expect(net.lists()).toEqual([list, list]);
    },
  );

  test('a round ends although the seed that opened it has crashed', () => {
    const net = new VotingHarness({ seeds: 5 });
    net.startPeer(1);
    net.send(1, `${first}\n`);
    net.runUntil(() => net.records(1, 'voted').length > 0, 100);
    net.seed(1).kill('silent');
    net.run(100);
    expect(net.lists()).toEqual(Array(4).fill([first]));
  });

  test('a peer that returns opens the next step', () => {
    const net = new VotingHarness();
    net.join(1).kill();
    net.run(1_000);
    net.report(1, first);
    net.run(100);
    net.join(1, 2);
    net.run(500);
    expect(net.lists()).toEqual([[first], [first], [first]]);
    expect(net.stepAt(3, first)).toBe(3);
  });

  test('a full list takes no further peer, and no seed makes room on its own', () => {
    const net = new VotingHarness({ limits: { peersMax: 2 } });
    for (const number of [1, 2, 3]) net.join(number);
    net.run(10_000);
    expect(net.lists()).toEqual(Array(3).fill([first, second]));
  });
});

describe('a minority', () => {
  test('A16: gives a newcomer the list but does not show it, and names the missing votes', () => {
    const net = new VotingHarness();
    net.join(1);
    for (const seed of [2, 3]) net.seed(seed).kill();
    const newcomer = net.join(2);
    net.run(3_600_000);
    expect(newcomer.connection?.received).toBe(`Extensions:majority\n${first},${second}\n`);
    expect(net.lists()).toEqual([[first]]);
    expect(net.records(1, 'votes-missing')).toEqual([
      {
        event: 'votes-missing',
        peer: second,
        step: 1,
        votes: 1,
        needed: 2,
        missing: [seedId(2), seedId(3)],
      },
    ]);
    net.start(3);
    net.run(500);
    expect(net.lists()).toEqual(Array(2).fill([first, second]));
  });

  test('repeats its round after pauses that double up to a limit', () => {
    const net = new VotingHarness({ running: [1] });
    const { requests } = net.join(1);
    // The slow probes begin after a minute.
    net.run(55_000);
    const { roundPauseMs, roundPauseMsMax } = SEED_LIMITS;
    const pauses = requests.slice(1, 5).map(({ atMs }, at) => atMs - (requests[at]?.atMs ?? 0));
    expect(pauses.map((ms) => Math.round(Math.log2(ms / roundPauseMs)) + 0)).toEqual([0, 1, 2, 3]);
    net.run(600_000);
    expect(net.simulator.nowMs - (requests.at(-1)?.atMs ?? 0)).toBeLessThan(1.2 * roundPauseMsMax);
  });

  test('opens no further round before its pause has ended, however often the peer registers', () => {
    const net = new VotingHarness({ running: [1] });
    const { heard } = new Liar(net, 3);
    const votes = () => heard.filter((line) => line.startsWith('Vote:'));
    const { requests } = net.join(1);
    net.send(1, `${first}\n`);
    net.run(1_000);
    expect(requests).toHaveLength(2);
    expect(votes()).toHaveLength(1);
    net.run(SEED_LIMITS.roundPauseMs);
    expect(votes()).toHaveLength(2);
  });

  test('A16: keeps a dead peer until a seed returns', () => {
    const net = new VotingHarness();
    net.join(1).kill();
    for (const seed of [2, 3]) net.seed(seed).kill();
    net.report(1, first);
    net.run(3_600_000);
    expect(net.lists()).toEqual([[first]]);
    net.start(2);
    net.run(500);
    expect(net.lists()).toEqual([[], []]);
  });

  test('a classic seed is an absent voter, and gets only one dead report about no peer', () => {
    const net = new VotingHarness({ running: [] });
    const classic = net.simulator.listen(toAddress(seedId(3)));
    net.start(1);
    net.start(2, 'new disk', 'alone');
    net.join(1);
    net.run(200_000);
    expect(net.records(1, 'voter-absent')).toMatchObject([
      { seed: seedId(2), reason: expect.stringContaining('--decide majority') },
      { seed: seedId(3), reason: expect.stringContaining('classic'), voters: 1, needed: 2 },
    ]);
    expect(net.lists(1)).toEqual([[]]);
    expect(classic.accepted.map(({ received, open }) => [received, open])).toEqual([
      [expect.stringMatching(/^Dead Node:0\.0\.0\.0:1:[\d.]+:127\.0\.0\.1:5001:Hearsay\/1$/), true],
    ]);
  });
});

test('a classic peer and a user get the list and nothing else', () => {
  const net = new VotingHarness();
  expect(net.join(1, 1, 'bare').connection?.received).toBe(`${first},${first}`);
  expect(net.join(2, 2, 'line').connection?.received).toBe(`${first},${second}\n`);
});

describe('a seed that finds most peers silent', () => {
  function fivePeers() {
    const net = new VotingHarness();
    const peers = [1, 2, 3, 4, 5].map((number) => net.join(number));
    net.run(1_000);
    return { net, peers };
  }

  test('abstains, so two seeds with a broken network remove no peer', () => {
    const { net, peers } = fivePeers();
    net.simulator.cut([net.seed(1), net.seed(2)], peers);
    for (const seed of [1, 2]) net.report(seed, first);
    net.run(100_000);
    expect(net.lists().map(({ length }) => length)).toEqual([5, 5, 5]);
    expect(net.records(1, 'abstained')).toEqual([{ event: 'abstained', peer: first }]);
  });

  test('probes again before it votes, if it was paused while it checked that', () => {
    const { net, peers } = fivePeers();
    peers[0]?.pause();
    net.report(1, first);
    net.run(LIMITS.probeMs + 6);
    net.seed(1).suspend();
    peers[0]?.resume();
    net.run(20_000);
    net.seed(1).resume();
    net.run(5_000);
    expect(net.records(1, 'voted').filter(({ found }) => found === 'silent')).toEqual([]);
  });

  test('finds that out by a few probes, however long its list is', () => {
    const net = new VotingHarness();
    const peers = Array.from({ length: 20 }, (_, index) => net.join(index + 1));
    net.run(5_000);
    net.simulator.cut([net.seed(1)], peers);
    net.report(1, first);
    net.run(LIMITS.dialMs + 100);
    const seedLinks = 4;
    const otherLinks = peers.length + 1 + seedLinks;
    expect(net.seed(1).node.status().links - otherLinks).toBe(SEED_LIMITS.controlProbesMax);
  });

  test('votes after two minutes, since most peers may really be gone', { tags: 'slow' }, () => {
    const { net, peers } = fivePeers();
    for (const peer of peers.slice(0, 3)) peer.pause();
    net.report(1, first);
    net.run(SEED_LIMITS.abstainMs - 1_000);
    expect(net.lists(1)[0]).toContain(first);
    net.run(200_000);
    expect(net.lists()).toEqual(Array(3).fill([peerId(4), peerId(5)]));
  });

  test('votes in the end on classic peers too, whose probes take longer', () => {
    const net = new VotingHarness();
    const peers = [1, 2, 3].map((number) => net.join(number, 1, 'bare'));
    for (const peer of peers) peer.pause();
    net.run(600_000);
    expect(net.lists()).toEqual([[], [], []]);
  });

  test.each([
    ['two of five are silent', 'pause', 2],
    ['all refuse the connection', 'kill', 5],
  ] as const)('is not one for which %s: it votes at once', (_, how, count) => {
    const { net, peers } = fivePeers();
    for (const peer of peers.slice(0, count)) peer[how]();
    net.report(1, first);
    net.run(1_000 + 3 * SEED_LIMITS.routineProbeAnswerMs);
    expect(net.lists().flat()).not.toContain(first);
  });
});

describe('with TLS', () => {
  test("the key of a vote is the node's, and a seed with another key does not vote", () => {
    const net = new VotingHarness({ isEncrypted: true, running: [1, 2] });
    net.join(1);
    expect(net.lists()).toEqual([[first], [first]]);
    net.seed(2).kill();
    net.seed(1).kill();
    net.start(1);
    net.start(2, 'new disk');
    net.join(2);
    net.run(60_000);
    expect(net.lists(1)).toEqual([[first]]);
    expect(recordsOf(net.seed(1), 'voter-absent').map(({ reason }) => reason)).toContainEqual(
      expect.stringContaining('another key'),
    );
  });

  test('a seed that has lost its key says once that each other seed refuses it, and what to do', () => {
    const net = new VotingHarness({ isEncrypted: true });
    net.join(1);
    net.seed(2).kill();
    net.start(2, 'new disk');
    net.run(120_000);
    const refusals = recordsOf(net.seed(2), 'own-key-refused');
    const bySeeds = refusals.filter(({ by }) => [seedId(1), seedId(3)].includes(by));
    expect(bySeeds.map(({ by }) => by).sort()).toEqual([seedId(1), seedId(3)]);
    expect(bySeeds[0]?.remedy).toContain(`remove the line 'voter ${seedId(2)}'`);
    expect(recordsOf(net.seed(2), 'voter-present')).toEqual([]);
    expect(recordsOf(net.seed(1), 'own-key-refused')).toEqual([]);
  });

  test('a seed says so when a peer refuses its key, but not at each retry', () => {
    const net = new VotingHarness({ isEncrypted: true });
    for (let retry = 0; retry < 3; retry += 1)
      net.send(1, 'New Connect Refused:another key is known there\n', 'key of a peer');
    net.run(1_000);
    expect(recordsOf(net.seed(1), 'own-key-refused')).toMatchObject([
      { remedy: expect.stringContaining(`/forget ${seedId(1)}`) },
    ]);
  });

  test.each([true, false])('the keys of other seeds are saved only then: %s', (isEncrypted) => {
    const net = new VotingHarness({ isEncrypted });
    expect(net.diskOf(1).text.includes(`voter ${seedId(2)} `)).toBe(isEncrypted);
  });

  test('a seed that has only the certificate of a peer refuses a registration with another key', () => {
    const net = new VotingHarness({ isEncrypted: true });
    net.join(3);
    const impostor = net.send(2, `${third}\n`, 'another key');
    net.run(1_000);
    expect(net.records(2, 'register-refused')).toMatchObject([{ answeredBy: 'key of peer 3' }]);
    expect(impostor.ended).toBe(true);
    expect(net.lists()).toEqual([[third], [third], [third]]);
  });
});
