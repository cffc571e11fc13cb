import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { hearsaySeed, idsOf, ScriptedListener } from './helpers/scripted-nodes.js';

describe('listBytesMax: a list from a seed', () => {
  // Three addresses of 14 characters with their commas, and the requester's 14.
  const listBytes = 3 * 15 + 14;

  test.each([
    ['below', listBytes + 1, true],
    ['at', listBytes, true],
    ['above', listBytes - 1, false],
  ])('%s the limit', (_, listBytesMax, isTaken) => {
    const cluster = new TestCluster({ seeds: 1, limits: { listBytesMax } });
    new ScriptedListener(cluster.simulator, '127.0.0.1:5001', hearsaySeed(...idsOf(3)));
    const peer = cluster.startPeer();
    cluster.simulator.run({ forMs: 1_000 });
    expect(recordsOf(peer, 'list')).toHaveLength(isTaken ? 1 : 0);
    expect(recordsOf(peer, 'dropped').map(({ reason }) => reason)).toEqual(
      isTaken ? [] : ['too long'],
    );
  });
});

describe('peerConnectionsMax: unlisted peers at a peer', () => {
  test.each([
    ['below', 4, 0],
    ['at', 5, 0],
    ['above', 8, 3],
  ])('%s the limit, the connections that were silent longest are evicted', (_, count, evicted) => {
    const cluster = new TestCluster({ seeds: 1, limits: { peerConnectionsMax: 6 } });
    new ScriptedListener(cluster.simulator, '127.0.0.1:5001', hearsaySeed());
    const peer = cluster.startPeer();
    cluster.simulator.run({ forMs: 100 });
    const clients = Array.from({ length: count }, () => cluster.simulator.connect(peer.address));
    cluster.simulator.run({ forMs: 100 });
    expect(recordsOf(peer, 'evicted')).toHaveLength(evicted);
    expect(clients.filter(({ ended }) => ended)).toEqual(clients.slice(0, evicted));
    expect(recordsOf(peer, 'seed-lost'), 'the registration stays').toEqual([]);
  });
});

test('leaveMs: a peer that leaves ends after exactly that time', () => {
  const cluster = new TestCluster({ limits: { leaveMs: 700 } }).startSeeds();
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs: 2_000 });
  peer.type('/leave');
  cluster.simulator.run({ forMs: 699 });
  expect(peer.hasExited).toBe(false);
  cluster.simulator.run({ forMs: 2 });
  expect(peer.hasExited).toBe(true);
});

test('seedBackoffMs, seedBackoffMsMax: pauses for an unavailable seed double up to the limit', () => {
  const cluster = new TestCluster({
    seeds: 1,
    limits: { seedBackoffMs: 100, seedBackoffMsMax: 800 },
  });
  const peer = cluster.startPeer();
  cluster.simulator.run({ forMs: 10_000 });
  const pauses = recordsOf(peer, 'seed-lost').map(({ retryMs }) => retryMs);
  const expected = [100, 200, 400, ...pauses.slice(3).map(() => 800)];
  pauses.forEach((pauseMs, n) => {
    expect(Math.abs(pauseMs - (expected[n] as number))).toBeLessThanOrEqual(
      0.2 * (expected[n] as number) + 1,
    );
  });
  expect(pauses.length).toBeGreaterThan(8);
});
