/** Large messages: their sizes, their receipts, and their way over a slow link. */

import { createHash } from 'node:crypto';
import type { PublishProgress } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf, patternBytes } from '../helpers/agent-cluster.js';

const topic = 'config';
const subscriber = { topics: { config: {} } };
const content = patternBytes(100_000);

const hashOf = (bytes: Uint8Array = Buffer.alloc(0)) =>
  createHash('sha256').update(bytes).digest('hex');
const hashesAt = (cluster: AgentCluster, port: number) =>
  cluster.messagesAt(port).map(({ data }) => hashOf(data));

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('bytes arrive unchanged, and the publisher learns of progress and of who has them', () => {
    const cluster = new AgentCluster({ transport }).line({}, {}, {});
    const progress: PublishProgress[] = [];
    const result = cluster.publish(1, content, { onProgress: (one) => progress.push(one) });
    expect(result).toEqual({ sentTo: 1, recipients: 2, deliveredTo: 2, missing: [] });
    for (const port of [2, 3]) expect(hashesAt(cluster, port)).toEqual([hashOf(content)]);
    const bytes = content.length;
    expect([progress[0], progress.at(-1)]).toEqual([
      { bytes, sentBytes: 0, deliveredTo: 0, recipients: 2 },
      { bytes, sentBytes: bytes, deliveredTo: 2, recipients: 2 },
    ]);
  });
});

describe('the size of a message', () => {
  test('decides how a text travels, and every length around the limit arrives', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster().line({}, subscriber);
    const { textBytesMax } = cluster.peerAt(1).node.agent;
    const texts = Array.from({ length: 120 }, (_, n) => 'x'.repeat(920 + n));
    for (const text of texts) {
      cluster.publish(1, text);
      cluster.wait(30).publish(1, text, { topic });
      cluster.wait(30);
    }
    expect(cluster.textsAt(2)).toEqual(texts.flatMap((text) => [text, text]));
    const plainCount = texts.filter(({ length }) => length <= textBytesMax).length;
    expect(recordsOf(cluster.peerAt(2), 'gossip-received')).toHaveLength(plainCount);
  });

  test('on a topic decides alone whether a text also arrives as bytes', () => {
    const cluster = new AgentCluster().line({}, subscriber);
    const { textBytesMax } = cluster.agent(1);
    for (const length of [textBytesMax, textBytesMax + 1])
      cluster.publish(1, '"'.repeat(length), { topic });
    const sizes = cluster
      .wait(50)
      .messagesAt(2)
      .map(({ text, data }) => [text.length, data?.length]);
    expect(sizes).toEqual([
      [textBytesMax, undefined],
      [textBytesMax + 1, textBytesMax + 1],
    ]);
  });

  test('largeMessageBytesMax: 16 MB arrive, and one byte more is an error', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster().line({}, {});
    const largest = Buffer.alloc(LIMITS.largeMessageBytesMax, content);
    expect(cluster.publish(1, largest).deliveredTo).toBe(1);
    expect(hashesAt(cluster, 2)).toEqual([hashOf(largest)]);
    expect(errorOf(cluster.tryPublish(1, Buffer.alloc(largest.length + 1)))).toEqual({
      code: 'TEXT_TOO_LONG',
      message: expect.stringContaining('16777217 bytes, but the limit is 16 MB'),
    });
  });
});

describe('the way of the content', () => {
  test('a peer without the topic carries it, and does not see it', () => {
    const cluster = new AgentCluster().line({}, {}, subscriber);
    expect(cluster.publish(1, content, { topic })).toMatchObject({ recipients: 1, deliveredTo: 1 });
    expect(hashesAt(cluster, 3)).toEqual([hashOf(content)]);
    expect(cluster.messagesAt(2)).toEqual([]);
  });

  test('if the neighbor on the way dies, another one brings it', () => {
    const cluster = new AgentCluster().line({}, {}, subscriber).start(4, [1]).start(5, [3, 4]);
    cluster.wait(2_500);
    cluster.agent(1).publish(content, { topic }, () => {});
    cluster.wait(2).peerAt(2).kill('silent');
    expect(hashesAt(cluster.wait(3_000), 3)).toEqual([hashOf(content)]);
  });

  test('deliveryMs: a peer behind a split is named as missing, and gets it after the healing', () => {
    const cluster = new AgentCluster({ peer: { livenessIntervalMs: 13_000 } });
    cluster.line({}, {}, { name: 'far' }).wait(10_000).cut([1, 2], [3]);
    const startMs = cluster.simulator.nowMs;
    expect(cluster.publish(1, content)).toMatchObject({
      deliveredTo: 1,
      missing: [{ name: 'far', reason: 'silent' }],
    });
    expect(cluster.simulator.nowMs - startMs).toBe(SERVICE_LIMITS.deliveryMs);
    cluster.wait(60_000).simulator.heal();
    expect(hashesAt(cluster.wait(60_000), 3)).toEqual([hashOf(content)]);
  });

  test('a classic neighbor is named as missing, at once', () => {
    const cluster = new AgentCluster().line({}, {});
    cluster.script(9, 1, 'repair');
    expect(cluster.publish(1, content)).toMatchObject({
      recipients: 2,
      deliveredTo: 1,
      missing: [{ address: idAt(9), reason: expect.stringContaining('classic program') }],
    });
  });

  test('a program that changes the bytes afterwards harms no other peer', () => {
    const cluster = new AgentCluster().line({}, {}, {});
    cluster.agent(2).listen((event) => 'message' in event && event.message.data?.fill(0));
    const own = Buffer.from(content);
    cluster.agent(1).publish(own, {}, () => {});
    own.fill(0);
    expect(hashesAt(cluster.wait(1_000), 3)).toEqual([hashOf(content)]);
  });

  test('a validator sees the content; a rejected one goes no further, and the publisher hears why', () => {
    const cluster = new AgentCluster().line({}, subscriber, subscriber);
    cluster.agent(2).validate(topic, ({ data }, decide) => decide(data?.[0] ? 'accept' : 'reject'));
    expect(cluster.publish(1, content, { topic, timeoutMs: 5_000 }).missing).toMatchObject([
      { address: idAt(2), reason: 'rejected by the validator' },
      { address: idAt(3), reason: 'refused on the way' },
    ]);
    expect(cluster.publish(1, patternBytes(5, 1), { topic }).deliveredTo).toBe(2);
    expect(cluster.messagesAt(3)).toHaveLength(1);
  });
});

describe('a slow link', () => {
  test('below sourceBytesPerSecondMin brings the content if there is no better one', () => {
    const peer = { livenessIntervalMs: 13_000 };
    const cluster = new AgentCluster({ bytesPerSecond: 30_000, peer }).line({}, {});
    expect(cluster.publish(1, patternBytes(1_000_000), { timeoutMs: 60_000 }).deliveredTo).toBe(1);
    expect(cluster.gapsAt(2)).toEqual([]);
  });

  test('A10: neighbors answer liveness requests in time while a slow link carries content', () => {
    const cluster = new AgentCluster({ bytesPerSecond: 250_000 }).line({}, {});
    expect(cluster.publish(1, patternBytes(3_000_000)).deliveredTo).toBe(1);
    expect(recordsOf(cluster.peerAt(2), 'neighbor-lost')).toEqual([]);
  });
});
