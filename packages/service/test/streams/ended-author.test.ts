/**
 * A subscriber gets what an author has handed over, even if it must wait for the holder.
 *
 * @module-tag slow
 */

import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { Mesh, on } from '../helpers/mesh-cluster.js';
import { fast, numbered, StreamCluster, subscriber } from '../helpers/stream-cluster.js';

/** These do not fit into the window of a subscriber that does not read. */
const texts = on('a', 20, 50_000);
const numbersAt = (cluster: StreamCluster, port: number) =>
  cluster.streamAt(port).map((one) => (typeof one === 'string' ? one.split('.', 1)[0] : one));
const all = ['a0', ...on('a', 20)];

/** Peer 2 is frozen while the author publishes. */
function withFrozenSubscriber(others: readonly string[]): Mesh {
  const cluster = new Mesh(['a', ...others]).send('a0').wait(1_500);
  cluster.peerAt(2).suspend();
  return cluster;
}

function closeAuthor(cluster: StreamCluster): void {
  expect(cluster.finish((done) => cluster.agent(1).handOver(done))).toBe(undefined);
  cluster.agent(1).leave();
  cluster.until(() => cluster.peerAt(1).isDead);
}

describe('a subscriber that was behind when the author closed', () => {
  test.each([3_000, 12_000])('waits %i ms for a newcomer that it has not met yet', (forMs) => {
    const cluster = withFrozenSubscriber([]).cut([2], [3]).add(3, 'a').wait(200);
    closeAuthor(cluster.send(...texts).wait(100));
    cluster.peerAt(2).resume();
    expect(numbersAt(cluster.wait(forMs).heal().wait(20_000), 2)).toEqual(all);
  });

  test.each([2_000, 10_000])('waits for a holder that is frozen for %i ms', (forMs) => {
    const cluster = withFrozenSubscriber(['a']).cut([2], [3]);
    closeAuthor(cluster.send(...texts).wait(100));
    cluster.peerAt(3).suspend();
    cluster.peerAt(2).resume();
    cluster.wait(forMs).heal().peerAt(3).resume();
    expect(numbersAt(cluster.wait(20_000), 2)).toEqual(all);
  });

  test('waits for a way to the holder in a network that is no mesh', () => {
    const cluster = new StreamCluster();
    const description = { ...subscriber, settings: fast };
    cluster.start(1, [], description).start(2, [1], description).start(3, [1], description);
    cluster.wait(500).burst(1, ['0']).wait(1_500).peerAt(2).suspend();
    closeAuthor(cluster.burst(1, numbered(1, 20, 50_000)).wait(100));
    cluster.peerAt(2).resume();
    cluster.wait(3_000).start(4, [2, 3], description);
    expect(numbersAt(cluster.wait(20_000), 2)).toEqual(numbered(0, 20));
  });

  test.each([
    ['soon if the holder has crashed', 'reset', 0],
    ['after holderWaitMs if the holder stays silent', 'silent', SERVICE_LIMITS.holderWaitMs],
  ] as const)('gets an exact gap %s', (_, death, waitMs) => {
    const cluster = withFrozenSubscriber(['a']).cut([2], [3]);
    closeAuthor(cluster.send(...texts).wait(100));
    cluster.peerAt(3).kill(death);
    if (death === 'reset') cluster.heal();
    cluster.peerAt(2).resume();
    // This bystander must answer a probe too.
    cluster.add(4, '');
    expect(cluster.wait(waitMs).gapsAt(2)).toEqual([]);
    const missed = all.length - cluster.wait(5_000).textsAt(2).length;
    expect(cluster.gapsAt(2)).toMatchObject([{ exact: true, missed }]);
  });
});

test('a subscriber waits for the holder of flushed messages, although a neighbor has gone past them', () => {
  const cluster = new Mesh(['a', 'a', '']).send('a0').wait(1_500).cut([1, 3], [2]);
  cluster.peerAt(4).suspend();
  cluster.send(...texts);
  expect(cluster.finish((done) => cluster.agent(1).flush(done))).toMatchObject({ ok: true });
  cluster.peerAt(3).suspend();
  cluster.peerAt(1).kill('ended');
  cluster.heal().peerAt(4).resume();
  cluster.wait(10_000).peerAt(3).resume();
  expect(numbersAt(cluster.wait(20_000), 2)).toEqual(all);
});
