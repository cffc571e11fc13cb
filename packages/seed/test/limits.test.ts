import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { ScriptedPeer, SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';

describe('peersMax', () => {
  const limits = { peersMax: 3 };
  const addresses = [6001, 6002, 6003].map((port) => `127.0.0.1:${port}`);

  test.each([
    ['below', 2],
    ['at', 3],
  ])(
    '%s the limit no peer is evicted, and registering again takes no further place',
    (_, count) => {
      const harness = new SeedHarness({ limits });
      const joined = addresses.slice(0, count);
      for (const address of joined) harness.join(address);
      for (const address of joined) harness.register(address);
      harness.run(100);
      expect(harness.records('evicted')).toEqual([]);
      expect(harness.listed).toEqual(joined);
    },
  );

  test('above the limit the peer with the oldest answer is evicted, even if it sends', () => {
    const harness = new SeedHarness({ limits });
    const peers = addresses.map((address) => harness.join(address));
    harness.run(1_000);
    for (const n of [0, 2]) harness.report(peers[n]?.id ?? '');
    peers[1]?.connection?.send(`${peers[1].id}\n`);
    harness.run(1_000);
    harness.join('127.0.0.1:6004');
    harness.run(10);
    expect(harness.records('evicted')).toEqual([
      { event: 'evicted', bound: 'peersMax', from: '127.0.0.1:6002' },
    ]);
    expect(harness.removals).toEqual(['127.0.0.1:6002 evicted']);
    expect(peers.map(({ connection }) => connection?.ended)).toEqual([false, true, false]);
  });

  test('unverified peers take no place on the list, and none from a new peer that answers', () => {
    const harness = new SeedHarness({ limits });
    for (const address of addresses) harness.join(address);
    harness.run(5_000);
    for (let port = 7001; port <= 7020; port += 1) harness.register(`127.0.0.1:${port}`);
    harness.run(1_000);
    expect(harness.listed).toEqual(addresses);
    harness.join('127.0.0.1:6004');
    expect(harness.removals).toEqual(['127.0.0.1:6001 evicted']);
    expect(harness.listed).toEqual([...addresses.slice(1), '127.0.0.1:6004']);
  });
});

describe('probesMax', () => {
  /** Silent listed peers, all reported at once. */
  function reported(count: number) {
    const harness = new SeedHarness({ limits: { probesMax: 2 } });
    const addresses = Array.from({ length: count }, (_, n) => `127.0.0.1:${6001 + n}`);
    const peers = addresses.map((address) => harness.join(address));
    harness.run(1_000);
    for (const peer of peers) peer.answer = () => undefined;
    const sinceMs = harness.simulator.nowMs;
    for (const address of addresses) harness.report(address);
    return { harness, peers, sinceMs };
  }

  test.each([
    ['below', 1, 1],
    ['at', 2, 1],
    ['above', 3, 2],
    ['far above', 7, 4],
  ])('%s the limit: further probes wait in order', (_, count, rounds) => {
    const { harness, peers, sinceMs } = reported(count);
    const { probeMs } = harness.limits;
    harness.run(rounds * (probeMs + 10));
    expect(harness.removals).toEqual(peers.map(({ id }) => `${id} reported`));
    const turns = peers.map(({ requests }) =>
      Math.floor(((requests[1]?.atMs ?? 0) - sinceMs) / probeMs),
    );
    expect(turns).toEqual(peers.map((_peer, n) => Math.floor(n / 2)));
  });

  test('listed peers are probed before unverified ones, so that these delay no report', () => {
    const harness = new SeedHarness({ limits: { probesMax: 2, newcomerProbesMax: 1 } });
    const peer = harness.join(one);
    harness.run(1_000);
    for (let port = 1; port <= 300; port += 1) {
      harness.simulator.listen(toAddress(`127.0.0.3:${port}`));
      harness.connectAndSend(`127.0.0.3:${port}\n`);
    }
    harness.run(10);
    peer.kill();
    harness.report(one);
    harness.run(harness.limits.probeMs + 20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test.each([
    ['below', 1, 1],
    ['at', 2, 2],
    ['above', 5, 2],
  ])(
    'newcomerProbesMax: %s the limit: of %d new peers %d are probed before all reported ones',
    (_, count, first) => {
      const harness = new SeedHarness({ limits: { probesMax: 4, newcomerProbesMax: 2 } });
      const others = Array.from({ length: 40 }, (_none, n) =>
        harness.join(`127.0.0.2:${6001 + n}`),
      );
      harness.run(1_000);
      for (const peer of others) peer.pause();
      for (const { id } of others) harness.report(id);
      harness.run(10);
      const newcomers = Array.from({ length: count }, (_none, n) => {
        const peer = new ScriptedPeer(harness.simulator, `127.0.0.4:${7001 + n}`, () => undefined);

        harness.connectAndSend(`${peer.id}\n`);
        return peer;
      });
      harness.run(harness.limits.probeMs + 20);
      const asked = newcomers.filter((peer) => peer.requests.length > 0);
      expect(asked).toHaveLength(first);
      expect(harness.removals.length).toBeGreaterThan(0);
    },
  );

  test('reported peers that have just answered are probed last, so that they delay no dead one', () => {
    const harness = new SeedHarness({ limits: { probesMax: 2, refutedMs: 10 } });
    const responsive = Array.from({ length: 20 }, (_, n) => harness.join(`127.0.0.2:${6001 + n}`));
    const dead = harness.join(one);
    harness.run(1_000);
    // Each takes nearly the whole timeout to answer, and is reported again at once.
    const accuse = () => {
      for (const { id } of responsive) harness.report(id);
    };
    for (const peer of responsive) peer.pause();
    accuse();
    harness.run(500);
    for (const peer of responsive) peer.resume();
    harness.run(100);
    for (const peer of responsive) peer.pause();
    accuse();
    dead.kill();
    harness.report(one);
    harness.run(2 * harness.limits.probeMs);
    expect(harness.removals).toContain(`${one} reported`);
  });

  test('a peer that is reported again keeps its place in the queue', () => {
    const harness = new SeedHarness({ limits: { probesMax: 1 } });
    const ids = [6001, 6002, 6003].map((port) => `127.0.0.1:${port}`);
    for (const peer of ids.map((id) => harness.join(id))) peer.pause();
    harness.run(1_000);
    for (const id of [...ids, ids[1] as string]) harness.report(id);
    harness.run(2 * (harness.limits.probeMs + 10));
    expect(harness.removals).toEqual(ids.slice(0, 2).map((id) => `${id} reported`));
  });

  test('a peer that is probed again because of a report does not wait for a whole IP', () => {
    const harness = new SeedHarness({ limits: { probesMax: 2 } });
    const peer = harness.join(one);
    const others = Array.from({ length: 50 }, (_, n) => harness.join(`127.0.0.2:${6001 + n}`));
    harness.run(1_000);
    harness.report(one);
    harness.runUntil(() => harness.refusals.length === 1);
    for (const other of [peer, ...others]) other.pause();
    harness.report(one);
    harness.report('127.0.0.2');
    harness.run(harness.limits.refutedMs + 3 * harness.limits.probeMs);
    expect(harness.removals).toContain(`${one} reported`);
  });

  test('peers that are no longer listed are not probed, and delay no others', () => {
    const harness = new SeedHarness({ limits: { probesMax: 1, unlistedPeersMax: 5 } });
    for (let port = 1; port <= 200; port += 1) {
      harness.simulator.listen(toAddress(`127.0.0.3:${port}`));
      harness.connectAndSend(`127.0.0.3:${port}\n`);
    }
    harness.run(50);
    new ScriptedPeer(harness.simulator, one);
    harness.register(one);
    harness.run(5 * (harness.limits.probeMs + 10));
    expect(harness.list).toEqual([one]);
  });
});

describe('a flood leaves a real peer registered and served', () => {
  /** Checks that a peer's own connection still gets answers, and that a new peer is listed. */
  function expectServed(harness: SeedHarness, peer: ScriptedPeer): void {
    const before = peer.connection?.received ?? '';
    peer.connection?.send(`${peer.id}\n`);
    harness.run(20);
    expect(peer.connection?.received.slice(before.length)).toMatch(new RegExp(`${peer.id}\n$`));
    const newcomer = harness.join('127.0.0.1:6002');
    expect(newcomer.connection?.received).toContain(peer.id);
    expect(harness.listed).toEqual([peer.id, newcomer.id]);
  }

  test('of a thousand silent connections', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    for (let n = 0; n < 1_000; n += 1) harness.simulator.connect(harness.seed.address);
    harness.run(1_100);
    expectServed(harness, peer);
    expect(harness.records('seed-status').at(-1)?.links).toBeGreaterThan(1_000);
    harness.run(harness.limits.firstBytesMs + 2_000);
    expect(harness.records('seed-status').at(-1)?.links).toBeLessThan(10);
  });

  test.each([
    ['silent connections', ''],
    ['connections of garbage', 'garbage\n'],
    ['half a registration', '127.0.0.1'],
    ['false reports', `Dead Node:${one}:1700000000.5:127.0.0.1:6099\n`],
  ])('of more %s than seedConnectionsMax', (_, text) => {
    const harness = new SeedHarness({ limits: { seedConnectionsMax: 40 } });
    const peer = harness.join(one);
    const flood = Array.from({ length: 200 }, () => {
      harness.run(1);
      return harness.connectAndSend(text);
    });
    harness.run(100);
    expect(flood.filter((connection) => !connection.ended).length).toBeLessThanOrEqual(39);
    expectServed(harness, peer);
    expect(harness.removals).toEqual([]);
  });

  test('of more false registrations than seedConnectionsMax, held open and repeated', {
    tags: 'slow',
  }, () => {
    const harness = new SeedHarness({ limits: { seedConnectionsMax: 40 } });
    const peer = harness.join(one);
    harness.run(10_000);
    for (let port = 1; port <= 400; port += 1) {
      const text = `127.0.0.9:${port}\n`;
      harness.connectAndSend(text).send(text);
      harness.run(2);
    }
    expectServed(harness, peer);
    expect(harness.removals).toEqual([]);
    harness.run(30_000);
    expect(harness.records('seed-status').at(-1)?.unlisted).toEqual([]);
    expect(harness.listed).toEqual([one, '127.0.0.1:6002']);
  });

  test.each([
    ['below', 39, 0],
    ['at', 40, 0],
    ['above', 41, 1],
  ])('seedConnectionsMax: %s the limit', (_, count, evicted) => {
    const harness = new SeedHarness({ limits: { seedConnectionsMax: 40 } });
    const connections = Array.from({ length: count }, () => harness.connectAndSend(''));
    harness.run(10);
    expect(harness.records('evicted')).toHaveLength(evicted);
    expect(connections.filter((connection) => connection.ended)).toEqual(
      connections.slice(0, evicted),
    );
  });

  test('A13: each refused registration is logged, however many arrive', () => {
    const harness = new SeedHarness();
    harness.connectAndSend('127.0.0.1:5001\n'.repeat(50));
    harness.run(10);
    expect(harness.records('register-refused')).toHaveLength(50);
  });

  test('messageBytesMax: an oversized line is dropped, and the next one is read', () => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend(`${'1'.repeat(5_000)}\n127.0.0.1:6001\n`);
    harness.run(10);
    expect(harness.records('dropped').map(({ reason, bytes }) => [reason, bytes])).toEqual([
      ['too long', 5_000],
    ]);
    expect(client.received).toBe('127.0.0.1:6001\n');
  });
});
