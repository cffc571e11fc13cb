/** Warnings of a peer about itself: a wrong clock, and an address that cannot be reached. */

import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { Peer } from '@hearsay/peer/peer';
import { recordsOf, TestCluster, toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  hearsaySeed,
  peerWithDialers,
  type ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const minuteMs = 60_000;
const settings = {
  gossipIntervalMs: 1_000,
  gossipCount: 10,
  livenessIntervalMs: 1_000,
  strikesMax: 3,
  neighborsMin: 4,
  neighborsMax: 64,
  statusIntervalMs: 1_000,
};

/** Sends liveness requests from neighbors whose clocks differ by so many minutes. */
function clockReportsAfter(...minutes: readonly number[]) {
  const { simulator, peer, dialers } = peerWithDialers(minutes.length);
  for (const [n, ahead] of minutes.entries()) {
    const { id } = dialers[n] as ScriptedDialer;
    const stamp = ((simulator.wallMs + ahead * minuteMs) / 1_000).toFixed(3);
    dialers[n]?.sendLine(`Liveness Request:${stamp}:${id}`);
  }
  simulator.run({ forMs: 5_000 });
  return recordsOf(peer, 'clock-differs');
}

describe('a peer warns that its clock is wrong', () => {
  test('once, if it is more than 5 minutes ahead of most others', () => {
    const [said, ...more] = clockReportsAfter(-6, -6, 0);
    expect(said).toMatchObject({ others: ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'] });
    expect(said?.aheadMs).toBeGreaterThanOrEqual(6 * minuteMs);
    expect(said?.remedy).toMatch(/^set the clock of this machine/);
    expect(more).toEqual([]);
  });

  test('or more than 10 minutes behind', () => {
    expect(clockReportsAfter(11, 11)).toMatchObject([
      { aheadMs: expect.closeTo(-11 * minuteMs, -2) },
    ]);
  });

  test.each([
    ['one other alone', [-60]],
    ['half of the others', [-60, -60, 0, 0]],
    ['two that are wrong both ways', [-60, 60]],
    ['most others by as much as messages may differ', [-4.9, -4.9, 9.9, 9.9]],
  ])('but not if it differs from %s', (_, minutes) => {
    expect(clockReportsAfter(...minutes)).toEqual([]);
  });

  test('nor after a pause of its own process, when it reads old messages late', () => {
    const { simulator, peer, dialers } = peerWithDialers(3);
    peer.suspend();
    for (const dialer of dialers) {
      dialer.sendLine(`Liveness Request:${(simulator.wallMs / 1_000).toFixed(3)}:${dialer.id}`);
    }
    simulator.run({ forMs: 6 * minuteMs });
    peer.resume();
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'woke-late')).toHaveLength(1);
    expect(recordsOf(peer, 'clock-differs')).toEqual([]);
  });

  test('nor because of unlisted peers', () => {
    const { simulator, peer } = peerWithDialers(1);
    for (const port of [7_101, 7_102, 7_103]) {
      simulator.connect(peer.address).send(`Liveness Request:1700000000.5:127.0.0.1:${port}\n`);
    }
    simulator.run({ forMs: 5_000 });
    expect(recordsOf(peer, 'clock-differs')).toEqual([]);
  });
});

describe('a peer warns that it cannot be reached', () => {
  test('reachedMs: if no seed has connected to it, and it cannot do so either', () => {
    const cluster = new TestCluster({ seeds: 2 });
    cluster.startSeeds();
    const make = (runtime: Runtime) =>
      new Peer({
        runtime,
        random: new Random(1),
        self: toAddress('127.0.0.9:6999'),
        seeds: cluster.seedAddresses,
        settings,
      });
    const peer = cluster.simulator.spawn(toAddress('127.0.0.1:6001'), make, 'peer');
    cluster.simulator.run({ forMs: PEER_LIMITS.reachedMs - 100 });
    expect(recordsOf(peer, 'unreachable')).toEqual([]);
    cluster.simulator.run({ forMs: 60_000 });
    const [said, ...more] = recordsOf(peer, 'unreachable');
    expect(said).toMatchObject({ advertised: '127.0.0.9:6999' });
    expect(said?.seeds).toHaveLength(2);
    expect(said?.remedy).toContain('--advertise');
    expect(more).toEqual([]);
  });

  test('reachedByAnyMs: if only the peer itself can connect to it, as in a container', () => {
    const cluster = new TestCluster({ seeds: 0 });
    const seeds = [toAddress('10.0.0.1:5001')];
    Object.assign(cluster, { seedAddresses: seeds }).startSeeds();
    const peer = cluster.startPeer({}, '172.17.0.2:6001');
    const reachable = cluster.startPeer({}, '10.0.0.2:6002');
    cluster.simulator.forwards.set(peer.id, (from) => (from === peer.id ? peer.id : 'unused'));
    cluster.simulator.run({ forMs: 120_000 });
    const remedy = expect.stringContaining('--advertise');
    expect(recordsOf(peer, 'unreachable')).toMatchObject([{ remedy }]);
    expect(recordsOf(reachable, 'unreachable')).toEqual([]);
  });

  test('but not if a seed has, or if the peer itself can', () => {
    const cluster = new TestCluster({ seeds: 2 });
    cluster.startSeeds();
    const listed = cluster.startPeer();
    cluster.simulator.run({ forMs: 60_000 });
    expect(recordsOf(listed, 'unreachable')).toEqual([]);
    const other = new TestCluster({ seeds: 1 });
    // The seed knows the peer from before, and does not probe it.
    new ScriptedListener(other.simulator, '127.0.0.1:5001', hearsaySeed());
    const again = other.startPeer();
    other.simulator.run({ forMs: 60_000 });
    expect(recordsOf(again, 'unreachable')).toEqual([]);
  });
});
