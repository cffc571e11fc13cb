/**
 * A network of 33 real processes, which needs the whole machine.
 *
 * @module-tag alone
 */
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { afterAll, expect, test } from 'vitest';
import { RealNetwork } from './real-network.js';

// Each peer receives a message some eight times; shorter intervals would only load the machine.
const flags = ['--gossip-interval', '1s', '--liveness-interval', '1s', '--quiet'];
flags.push('--gossip-count', '0');

const network = new RealNetwork();
let first: NodeProcess[];

afterAll(() => network.end());

test('A8: every message reaches all 30 peers, and each logs it once', async () => {
  await network.startSeeds(3);
  first = await network.startPeers(30, flags);
  await network.untilFormed(first, 4);

  const formedMs = Date.now();
  await network.until('each peer makes three messages', () =>
    first.every((peer) => network.generatedSince([peer], formedMs).size >= 3),
  );
  const made = network.generatedSince(first, formedMs);
  expect(made.size).toBeGreaterThanOrEqual(90);
  await network.until('all of them reach all', () =>
    first.every((peer) => network.hasAll(peer, made)),
  );
  for (const peer of first) {
    const received = network.received(peer);
    expect(new Set(received).size, `${peer.address} logs each once`).toBe(received.length);
  }
});

test('a late peer receives all new messages, and all peers receive its own', async () => {
  const [late] = (await network.startPeers(1, flags)) as [NodeProcess];
  await network.until('all receive a message of the late peer', () =>
    first.every((peer) => network.received(peer).some((m) => m.includes(`:${late.address}:`))),
  );
  const since = Date.now();
  await network.until('the late peer receives all messages', () => {
    const fresh = network.generatedSince(first, since);
    return fresh.size >= 30 && network.hasAll(late, fresh);
  });
});

test('A3: with two of three seeds dead, a new peer logs that it lacks a majority, and joins by the third', async () => {
  for (const seed of network.seeds.slice(0, 2)) seed.kill();
  const [newcomer] = (await network.startPeers(1, flags)) as [NodeProcess];
  await network.until('the new peer lacks a majority, and joins', () => {
    const [lacking] = network.records(newcomer, 'majority-lacking');
    const joined = network.records(newcomer, 'neighbor').length >= 4;
    return lacking?.registered === 1 && lacking.needed === 2 && joined;
  });
  const alone = Date.now();
  await network.until('gossip continues with one seed', () => {
    const all = network.peers;
    const fresh = network.generatedSince(all, alone);
    return (
      fresh.size >= 64 && all.every((peer) => network.received(peer).some((m) => fresh.has(m)))
    );
  });
  for (const seed of network.seeds) expect(network.records(seed, 'removed')).toEqual([]);
});
