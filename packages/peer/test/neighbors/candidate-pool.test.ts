/** The rate of connect requests, whatever lists a peer receives. */

import { ReconnectQueue } from '@hearsay/peer/neighbors/candidate-pool';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { TestCluster, type TestClusterOptions } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  acceptingPeer,
  hearsaySeed,
  idsOf,
  neighborsOf,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

/**
 * A peer whose seed lists many addresses that close every connection, and the times of its
 * attempts.
 */
function peerWithDeadCandidates(
  count: number,
  honest: readonly string[] = [],
  options: TestClusterOptions = {},
) {
  const cluster = new TestCluster({ seeds: 1, ...options });
  const { simulator } = cluster;
  const ids = idsOf(count, 10_001);
  new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed(...honest, ...ids));
  for (const id of honest) new ScriptedListener(simulator, id, acceptingPeer(id));
  const dialedAtMs: number[] = [];
  for (const id of ids) {
    simulator.listen(
      { ip: '127.0.0.1', port: Number(id.split(':')[1]) },
      {
        onAccept: (client) => {
          dialedAtMs.push(simulator.nowMs);
          client.reset();
        },
      },
    );
  }
  const peer = cluster.startPeer();
  return { cluster, simulator, peer, dialedAtMs };
}

describe('the rate of connect requests', () => {
  test.each([
    [PEER_LIMITS.connectRequestsMax, PEER_LIMITS.connectRequestsPerSecondMax],
    [8, 2],
  ])(
    'connectRequestsMax, connectRequestsPerSecondMax: %d at once, and then %d per second',
    { tags: 'slow' },
    (connectRequestsMax, connectRequestsPerSecondMax) => {
      const limits = { connectRequestsMax, connectRequestsPerSecondMax };
      const { simulator, dialedAtMs } = peerWithDeadCandidates(2_000, [], { limits });
      simulator.run({ forMs: 20_000 });
      const boundOf = (seconds: number) =>
        connectRequestsMax + seconds * connectRequestsPerSecondMax;
      for (const seconds of [1, 5, 10, 20]) {
        const dials = dialedAtMs.filter((atMs) => atMs <= 1_000 * seconds).length;
        expect(dials).toBeLessThanOrEqual(boundOf(seconds));
      }
      // Nor does it stop when the first candidates are used up.
      expect(dialedAtMs.length).toBeGreaterThan(boundOf(18));
      const later = dialedAtMs.filter((atMs) => atMs > 5_000);
      const pauses = later.slice(1).map((atMs, n) => atMs - (later[n] as number));
      expect(Math.max(...pauses)).toBeLessThan(2 * (1_000 / connectRequestsPerSecondMax));
    },
  );

  test.each([
    ['below', 7, 7],
    ['at', 8, 8],
    ['above', 9, 8],
  ])(
    'connectRequestsMax: %s the limit: of %i candidates so many are asked at once',
    (_, count, asked) => {
      const limits = { connectRequestsMax: 8, connectRequestsPerSecondMax: 1 };
      // Such a peer tries no other forms, so each dial is a candidate.
      const options = { limits, peer: { refusesClassic: true } };
      const { cluster, simulator, dialedAtMs } = peerWithDeadCandidates(count, [], options);
      cluster.runUntil(() => dialedAtMs.length > 0, 1_000);
      simulator.run({ forMs: 999 });
      expect(dialedAtMs).toHaveLength(asked);
      // One attempt per second becomes possible again, rounded up; no candidate is asked twice so
      // soon.
      simulator.run({ forMs: 2 });
      expect(dialedAtMs).toHaveLength(count);
    },
  );

  test('A5: four honest peers are found among two hundred addresses that accept and hang up', () => {
    const honest = idsOf(4);
    const { cluster, peer } = peerWithDeadCandidates(200, honest, { rng: 7 });
    cluster.runUntil(() => honest.every((id) => neighborsOf(peer).includes(id)), 60_000);
  });
});

const anyPeer = () => true;

function queueOf(ids: readonly string[], lostNeighborsMax: number = PEER_LIMITS.lostNeighborsMax) {
  const queue = new ReconnectQueue({ ...ALL_LIMITS, lostNeighborsMax });
  for (const id of ids) queue.setNewest(id, 0);
  return queue;
}

describe('lost neighbors', () => {
  test('A6: are retried in turn, again and again', () => {
    const queue = queueOf(['a', 'b', 'c']);
    const turns = Array.from({ length: 7 }, () => queue.next(1, anyPeer));
    expect(turns).toEqual(['a', 'b', 'c', 'a', 'b', 'c', 'a']);
  });

  test('one that is not eligible loses its turn but is kept', () => {
    const queue = queueOf(['a', 'b']);
    expect(queue.next(1, (id) => id !== 'a')).toBe('b');
    expect(queue.next(1, anyPeer)).toBe('a');
    expect(queue.next(1, () => false)).toBeUndefined();
    expect(queue.next(1, anyPeer)).toBe('b');
  });

  test('lostNeighborMs: one is retried for that long, and then forgotten', () => {
    const queue = queueOf(['a']);
    expect(queue.next(PEER_LIMITS.lostNeighborMs - 1, anyPeer)).toBe('a');
    expect(queue.next(PEER_LIMITS.lostNeighborMs, anyPeer)).toBe('a');
    expect(queue.next(PEER_LIMITS.lostNeighborMs + 1, anyPeer)).toBeUndefined();
    expect(queue.has('a')).toBe(false);
  });

  test('one that is lost again is retried for the full time again', () => {
    const queue = queueOf(['a']);
    queue.setNewest('a', 1_000);
    expect(queue.next(PEER_LIMITS.lostNeighborMs + 1_000, anyPeer)).toBe('a');
  });

  test('lostNeighborsMax: so many are kept, and the next in turn is evicted', () => {
    const kept = (count: number) => {
      const queue = queueOf(['a', 'b', 'c', 'd'].slice(0, count), 3);
      return ['a', 'b', 'c', 'd'].filter((id) => queue.has(id));
    };
    expect(kept(2)).toEqual(['a', 'b']);
    expect(kept(3)).toEqual(['a', 'b', 'c']);
    expect(kept(4)).toEqual(['b', 'c', 'd']);
  });

  test('one that returned is not retried', () => {
    const queue = queueOf(['a', 'b']);
    queue.delete('a');
    expect([queue.has('a'), queue.next(1, anyPeer), queue.next(1, anyPeer)]).toEqual([
      false,
      'b',
      'b',
    ]);
  });
});

describe('a member that stayed much longer than the others', () => {
  function queueAfterJobs(count: number) {
    const queue = queueOf([], 4);
    queue.addEnded('server', 0, 60_000);
    for (let job = 1; job <= count; job += 1) queue.addEnded(`job ${job}`, 0, 100 + job);
    return queue;
  }

  test('is not evicted by them', () => {
    expect([...queueAfterJobs(9).keys()]).toEqual(['server', 'job 7', 'job 8', 'job 9']);
  });

  test('gets turns of its own, which take none from them', () => {
    const queue = queueAfterJobs(2);
    const turns = [1, 2, 3].flatMap(() => [
      queue.nextLongLived(1, anyPeer),
      queue.next(1, anyPeer),
    ]);
    expect(turns).toEqual(['server', 'job 1', 'server', 'job 2', 'server', 'job 1']);
  });

  test('does not share these turns with a job that was only slower than most', () => {
    const queue = queueOf([]);
    const staysMs = { server: 60_000, slow: 500, a: 100, b: 100, c: 100 };
    for (const [id, stayedMs] of Object.entries(staysMs)) queue.addEnded(id, 0, stayedMs);
    expect([1, 2].map(() => queue.nextLongLived(1, anyPeer))).toEqual(['server', 'server']);
  });

  test('is forgotten after the same time', () => {
    const queue = queueAfterJobs(2);
    expect(queue.nextLongLived(PEER_LIMITS.lostNeighborMs + 1, anyPeer)).toBeUndefined();
    expect(queue.has('server')).toBe(false);
  });
});
