/** A seed with a data file, in a simulated network with a disk that can lose power or be full. */
import { LIMITS } from '@hearsay/common/limits';
import { Random } from '@hearsay/common/random';
import { describe, expect, test, vi } from 'vitest';
import { parseSeedData, seedDataHeader } from '../../src/store/seed-data.js';
import { peerId, VotingHarness } from '../voting/voting-harness.js';

const [first, second, third] = [peerId(1), peerId(2), peerId(3)];

describe.each(['alone', 'majority'] as const)('a seed that decides %s', (decide) => {
  test('lists its 1,000 living peers within a second of a restart, in their order', {
    tags: 'slow',
  }, () => {
    const net = new VotingHarness({ seeds: 1, decide });
    for (let number = 1; number <= 1_000; number += 1) net.send(1, `${net.startPeer(number).id}\n`);
    net.run(1_000);
    const before = net.seed(1).node.listedPeers;
    net.seed(1).kill();
    net.start(1);
    net.run(1_000);
    expect(before).toHaveLength(1_000);
    expect(net.seed(1).node.listedPeers).toEqual(before);
  });

  test.each([false, true])('lists no peer that died meanwhile (TLS: %s)', (isEncrypted) => {
    const net = new VotingHarness({ seeds: 1, decide, isEncrypted });
    const dead = net.join(1);
    net.join(2);
    net.seed(1).kill();
    dead.kill();
    net.start(1);
    net.run(1_000);
    expect(net.lists()).toEqual([[second]]);
  });

  test('probes a classic peer as one after a restart', () => {
    const net = new VotingHarness({ seeds: 1, decide });
    const { requests } = net.join(1, 1, 'bare');
    net.seed(1).kill();
    requests.length = 0;
    net.start(1);
    net.run(5_000);
    expect(net.lists()).toEqual([[first]]);
    expect(new Set(requests.map(({ text }) => text.endsWith('\n')))).toEqual(new Set([false]));
  });

  test('loses no acknowledged registration when the power fails after any event', {
    tags: 'slow',
  }, () => {
    let acknowledged = 0;
    for (let events = 1; events < 60; events += 1) {
      const net = new VotingHarness({ seeds: 1, decide });
      const clients = [1, 2, 3].map((n) => net.send(1, `${net.startPeer(n).id}\n`));
      let left = events;
      net.simulator.runUntil(() => left-- === 0, { withinMs: 100 });
      net.seed(1).kill('silent');
      net.diskOf(1).losePower(new Random(events));
      net.run(100);
      const answered = [first, second, third].filter((_, at) => clients[at]?.received !== '');
      acknowledged += answered.length;
      net.start(1);
      net.run(1_000);
      expect(net.lists()[0]).toEqual(expect.arrayContaining(answered));
    }
    expect(acknowledged).toBeGreaterThan(30);
  });

  test('refuses new peers while the disk is full, serves known ones, and loses nothing', () => {
    const net = new VotingHarness({ seeds: 1, decide });
    net.join(1);
    net.diskOf(1).isFull = true;
    const refused = [net.join(2), net.join(3)];
    const known = net.send(1, `${first}\n`);
    net.run(5_000);
    expect(refused.filter(({ connection }) => connection?.received.includes(first))).toEqual([]);
    expect(known.received).toContain(first);
    expect(net.records(1, 'register-refused')).toMatchObject(
      Array(2).fill({ reason: 'the data file cannot be written' }),
    );
    net.diskOf(1).isFull = false;
    net.run(LIMITS.saveRetryMs);
    net.send(1, `${third}\n`);
    net.run(100);
    net.seed(1).kill();
    net.start(1);
    net.run(1_000);
    expect(net.lists()[0]).toEqual(expect.arrayContaining([first, third]));
  });
});

test('a disk without room for a second file still takes registrations, also after it was full', {
  tags: 'slow',
}, () => {
  const net = new VotingHarness({ seeds: 1, decide: 'alone', limits: { unlistedPeersMax: 5 } });
  Object.assign(net.diskOf(1), { isNearlyFull: true, isFull: true });
  net.join(1);
  net.diskOf(1).isFull = false;
  net.run(LIMITS.saveRetryMs);
  for (let number = 2; number < 600; number += 1) {
    net.send(1, `${peerId(number)}\n`).end();
    net.run(2);
  }
  net.run(100);
  expect(net.records(1, 'register-refused')).toHaveLength(1);
  expect(net.diskOf(1).open().data.get('peer', peerId(599))).toBe('hearsay');
});

test('changes that were too many to keep wait until the whole file can be written', () => {
  const net = new VotingHarness({ seeds: 1, decide: 'alone', limits: { unsavedCharactersMax: 1 } });
  const disk = Object.assign(net.diskOf(1), { isNearlyFull: true, isFull: true });
  net.join(1);
  disk.isFull = false;
  net.run(LIMITS.saveRetryMs);
  net.join(2);
  disk.isNearlyFull = false;
  net.run(LIMITS.saveRetryMs);
  net.join(3);
  expect(net.records(1, 'register-refused')).toHaveLength(2);
  expect(disk.open().data.get('peer', third)).toBe('hearsay');
});

test('a client that half-closes at once still gets the list', () => {
  const net = new VotingHarness({ seeds: 1, decide: 'alone' });
  const client = net.send(1, `${first}\n`);
  client.end();
  net.run(100);
  expect(client.received).toBe(`${first}\n`);
});

test('a known peer that asks for the list and hangs up causes no sync', () => {
  const net = new VotingHarness({ seeds: 1, decide: 'alone' });
  const sync = vi.spyOn(net.diskOf(1), 'sync');
  net.join(1);
  net.send(1, `${first}\n`).end();
  net.run(100);
  expect(sync).toHaveBeenCalledTimes(1);
});

test('the file stays short although addresses come and go', { tags: 'slow' }, () => {
  const net = new VotingHarness({ seeds: 1, decide: 'alone', limits: { unlistedPeersMax: 5 } });
  net.join(1);
  for (let number = 2; number < 3_000; number += 1) {
    net.send(1, `${peerId(number)}\n`).end();
    net.run(2);
  }
  expect(net.diskOf(1).text.split('\n').length).toBeLessThan(1_100);
  expect(net.diskOf(1).text).toContain(`peer ${first} hearsay\n`);
});

test('a file that is cut off anywhere gives the entries of its whole lines', {
  tags: 'slow',
}, () => {
  const net = new VotingHarness({ limits: { removalsMax: 1 } });
  for (const number of [1, 2, 10, 1]) {
    const peer = net.join(number);
    if (number === 10) continue;
    peer.kill();
    net.run(1_000);
    net.report(1, peer.id);
    net.run(1_000);
  }
  const { text } = net.diskOf(1);
  expect(text).toMatch(/own floor 2\n.* deleted\n/);
  const summary = (part: string) => {
    const parsed = parseSeedData(part);
    if (!parsed.ok) return parsed.error;
    const { peers, certificates, floor } = parsed.value.data;
    return { peers, floor, steps: certificates.map(({ peer, step }) => [peer, step]) };
  };
  for (let length = seedDataHeader.length; length < text.length; length += 1) {
    const before = text.slice(0, text.lastIndexOf('\n', length - 1) + 1);
    const after = text.slice(0, text.indexOf('\n', length) + 1);
    expect([summary(before), summary(after)]).toContainEqual(summary(text.slice(0, length)));
  }
});
