/**
 * What the members of a mesh retain, and that reused memory never changes a message.
 *
 * @module-tag slow
 */

import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { patternBytes } from '../helpers/agent-cluster.js';
import { Mesh, on } from '../helpers/mesh-cluster.js';

/** These are three times what a subscriber holds besides the author. */
const texts = on('a', 60, SERVICE_LIMITS.spareBytesMax / 20);

function retainedBytesAt(cluster: Mesh, port: number): number {
  return cluster.retainedAt(port).reduce((sum, { size }) => sum + size, 0);
}

test('spareBytesMax: a subscriber retains only the latest messages of an author that it hears', () => {
  const cluster = new Mesh(['a']).send(...texts).wait(3_000);
  expect(cluster.messagesAt(2)).toHaveLength(texts.length);
  expect(retainedBytesAt(cluster, 2)).toBeLessThanOrEqual(SERVICE_LIMITS.spareBytesMax);
  expect(retainedBytesAt(cluster, 1)).toBeGreaterThan(2 * SERVICE_LIMITS.spareBytesMax);
});

test('a keeper retains more than that, also while the messages of another author flow', () => {
  const cluster = new Mesh(['a', 'ab', 'b']).send('a0').wait(1_500).cut([2], [1, 3, 4]);
  cluster.send(...texts).wait(5_000);
  cluster.burst(4, texts, { topic: 'b' }).wait(5_000).peerAt(1).kill();
  cluster.wait(5_000).heal().wait(30_000);
  expect([cluster.gapsAt(2), cluster.messagesAt(2).length]).toEqual([[], texts.length + 1]);
});

test('the messages of an author that has left outlast those that another author sends', () => {
  const cluster = new Mesh(['ab', 'ab', '']).send('a0').wait(1_500);
  cluster.agent(1).leave();
  cluster.wait(1_000).burst(4, texts, { topic: 'b' }).wait(5_000);
  expect(cluster.add(5, 'a', { wantsHistory: true }).wait(5_000).streamAt(5)).toEqual(['a0']);
});

test('a message that waits for a narrow link stays as it was when the retention is reused', () => {
  const cluster = new Mesh(['a', 'a'], { retentionBytes: 600_000 }).send('a0').wait(3_000);
  cluster.simulator.narrow(cluster.peerAt(2), 20_000);
  const sent = Array.from({ length: 60 }, (_, n) => patternBytes(50_000, n));
  cluster.burst(1, sent, { topic: 'a' }).wait(120_000);
  const received = cluster.messagesAt(2).flatMap(({ data }) => data ?? []);
  expect(sent[0]?.equals(received[0] ?? Buffer.alloc(0))).toBe(true);
  expect(received.filter((data) => !sent.some((one) => one.equals(data))).length).toBe(0);
  expect(
    cluster.messagesAt(2).length + cluster.gapsAt(2).reduce((n, gap) => n + gap.missed, 0),
  ).toBe(61);
});
