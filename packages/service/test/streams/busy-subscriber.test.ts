/**
 * A subscriber that is slow but still reads loses nothing while its publisher can wait for it.
 * @module-tag slow
 */

import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { Mesh } from '../helpers/mesh-cluster.js';

const mebibyte = 2 ** 20;
const smallRetention = { retentionBytes: 24 * mebibyte };

/** The peer reads only five times a second. @returns a function that freezes it for good. */
function keepBusy(cluster: Mesh, port: number): () => void {
  const [peer, { simulator }] = [cluster.peerAt(port), cluster];
  let isFrozen = false;
  const block = () => {
    peer.suspend();
    simulator.at(simulator.nowMs + 200, () => {
      if (isFrozen) return;
      peer.resume();
      simulator.at(simulator.nowMs + 1, block);
    });
  };
  block();
  return () => {
    isFrozen = true;
  };
}

/** Peer 1 publishes like a loop that awaits each call. @returns the number of its messages. */
function flood(cluster: Mesh, topic: string, forMs: number): number {
  const content = Buffer.alloc(500_000);
  let [count, isWaiting] = [0, false];
  for (let ms = 0; ms < forMs; ms += 20) {
    if (!isWaiting) {
      [count, isWaiting] = [count + 1, true];
      cluster.agent(1).publish(content, { receipts: false, topic }, () => (isWaiting = false));
    }
    cluster.wait(20);
  }
  return count;
}

/** Peer 4 freezes, and peer 1 stops waiting for it on the topic `b`. */
function freezeSubscriberOfB(cluster: Mesh): void {
  cluster.peerAt(4).suspend();
  flood(cluster, 'b', SERVICE_LIMITS.stuckMs);
}

/** Waits until peer 2 has so many messages, or a gap. @returns the gaps. */
function gapsBefore(cluster: Mesh, count: number) {
  cluster.until(() => cluster.gapsAt(2).length > 0 || cluster.messagesAt(2).length === count);
  return cluster.gapsAt(2);
}

describe('a publisher that must wait until the large messages of others have arrived', () => {
  function sendLargeMessages() {
    const cluster = new Mesh(['a', '', ''], smallRetention);
    const freeze = keepBusy(cluster, 2);
    cluster.sharesAt(2).incoming.bytesMax = mebibyte;
    for (const port of [3, 4]) cluster.burst(port, [Buffer.alloc(8 * mebibyte)], { topic: 'a' });
    return { cluster: cluster.wait(1_000), freeze };
  }

  test('slows its program down, and loses nothing', () => {
    const { cluster } = sendLargeMessages();
    expect(gapsBefore(cluster, 2 + flood(cluster, 'a', 6_000))).toEqual([]);
  });

  test('hears from the subscriber well before it would take that for stopped', () => {
    const { cluster } = sendLargeMessages();
    flood(cluster, 'a', 1_000);
    const link = cluster.serviceAt(1).streams.senders.to(cluster.idOf(2))?.link;
    for (let second = 0; second < 3; second += 1) {
      const beforeMs = link?.acknowledgedMs ?? Infinity;
      cluster.wait(1_000);
      expect(link?.acknowledgedMs).toBeGreaterThan(beforeMs);
    }
  });

  test('goes on if the subscriber freezes meanwhile', () => {
    const { cluster, freeze } = sendLargeMessages();
    const slowedCount = flood(cluster, 'a', 3_000);
    freeze();
    flood(cluster, 'a', SERVICE_LIMITS.stuckMs);
    expect(flood(cluster, 'a', 4_000)).toBeGreaterThan(2 * slowedCount);
  });
});

test('the copies that a publisher holds for another do not evict its own unsent messages', () => {
  const cluster = new Mesh(['a', '', 'b'], smallRetention);
  freezeSubscriberOfB(cluster);
  keepBusy(cluster, 2);
  for (let count = 0; count < 8; count += 1)
    cluster.burst(3, [Buffer.alloc(mebibyte)], { topic: 'a' });
  flood(cluster, 'b', 4_000);
  expect(cluster.sharesAt(3).retained.bytes).toBeGreaterThan(16 * mebibyte);
  expect(gapsBefore(cluster, 8)).toEqual([]);
});

describe('a publisher whose retention fills with copies', () => {
  /** Peer 3 publishes, and holds copies of the topic `b` for the frozen peer 4. */
  function publishBeforeCopies(mebibytes: number, isUnsent: boolean) {
    const cluster = new Mesh(['a', '', 'b'], smallRetention);
    freezeSubscriberOfB(cluster);
    if (isUnsent) keepBusy(cluster, 2);
    cluster.burst(3, [Buffer.alloc(mebibytes * mebibyte)], { topic: 'a' });
    return { cluster, retention: cluster.serviceAt(3).streams.retention };
  }

  test.each([
    ['keeps an unsent message within half of it', 10, true, 1],
    ['keeps an unsent message beyond half of it', 12, true, 1],
    ['evicts a message that all have read', 10, false, 0],
  ])('%s', (_, mebibytes, isUnsent, count) => {
    const { cluster, retention } = publishBeforeCopies(mebibytes, isUnsent);
    flood(cluster, 'b', 3_000);
    expect(cluster.messagesAt(2)).toHaveLength(isUnsent ? 0 : 1);
    expect(retention.own.batches.length).toBe(count);
  });

  test('keeps the newest copy, beside an unsent message', () => {
    const { cluster, retention } = publishBeforeCopies(10, true);
    cluster.burst(1, ['b'], { topic: 'b' }).wait(2_000);
    cluster.burst(1, [Buffer.alloc(14 * mebibyte)], { topic: 'b' }).wait(1_000);
    expect(cluster.messagesAt(2)).toEqual([]);
    expect(retention.kept.bytes).toBeGreaterThan(14 * mebibyte);
    expect(gapsBefore(cluster, 1)).toEqual([]);
  });
});

test.each([80, 100, 120])(
  'a subscriber stays with the authors that it has held back, at a latency of %i ms',
  (latencyMs) => {
    const cluster = new Mesh(['a', '', '', ''], {}, {}, { latencyMs });
    cluster.sharesAt(2).incoming.bytesMax = mebibyte;
    const authors = [1, 3, 4, 5];
    for (const port of authors) cluster.burst(port, [Buffer.alloc(8 * mebibyte)], { topic: 'a' });
    expect(gapsBefore(cluster, authors.length)).toEqual([]);
    const relayed = cluster.messagesAt(2).filter((one) => one.receivedFrom !== one.author);
    expect(relayed.map(({ author }) => author)).toEqual([]);
  },
);
