/**
 * Large messages. Older versions flood a hash, and fetch the content from neighbors that have it.
 * The tests with `OlderCluster` check that way, which a peer still uses for their sake.
 */

import { createHash } from 'node:crypto';
import type { PublishProgress } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { withoutStreams } from '@hearsay/simulator/cluster/without-streams';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { type ScriptedDialer, sha256 } from '../../../peer/test/helpers/scripted-nodes.js';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf, patternBytes } from '../helpers/agent-cluster.js';

const topic = 'config';
const subscriber = { topics: { config: {} } };
const content = patternBytes(3 * SERVICE_LIMITS.contentBlockBytes + 1);
class OlderCluster extends AgentCluster {
  protected override readonly carriers = withoutStreams;
}

const hashOf = (bytes: Uint8Array = Buffer.alloc(0)) =>
  createHash('sha256').update(bytes).digest('hex');
const hashesAt = (cluster: AgentCluster, port: number) =>
  cluster.messagesAt(port).map(({ data }) => hashOf(data));
const failuresAt = (cluster: AgentCluster, port: number) =>
  recordsOf(cluster.peerAt(port), 'content-failed').map(({ from, reason }) => `${from} ${reason}`);

/** A scripted neighbor announces a message and says that it has the content. @returns its ID. */
function promise(cluster: AgentCluster, liar: ScriptedDialer, number = 1, bytes = content): string {
  const line = cluster.broadcast('Large', 9, number, { sha256: hashOf(bytes), size: bytes.length });
  const id = sha256(line).slice(0, 16);
  liar.sendLine(`${line}\nContent Held:${id}`);
  return id;
}

/** Peer 1 is the neighbor of a liar, and of peer 2, whose content arrives later than the liar's. */
function racedByLiar() {
  const cluster = new OlderCluster().line({}, {}, {});
  const liar = cluster.script(9, 1);
  cluster.wait(2_500);
  const lines = cluster.tapLines();
  cluster.agent(3).publish(content, {}, () => {});
  const line = lines.find((one) => one.startsWith('Large:')) as string;
  const id = sha256(line).slice(0, 16);
  liar.sendLine(`${line}\nContent Held:${id}`);
  return { cluster: cluster.wait(50), liar, id };
}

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

  test('contentBytesMax: 16 MB arrive, and one byte more is an error', { tags: 'slow' }, () => {
    const cluster = new AgentCluster().line({}, {});
    const largest = Buffer.alloc(LIMITS.contentBytesMax, content);
    expect(cluster.publish(1, largest).deliveredTo).toBe(1);
    expect(hashesAt(cluster, 2)).toEqual([hashOf(largest)]);
    expect(errorOf(cluster.tryPublish(1, Buffer.alloc(largest.length + 1)))).toEqual({
      code: 'TEXT_TOO_LONG',
      message: expect.stringContaining('16777217 bytes, but the limit is 16 MB'),
    });
  });

  test('other messages stay short on a connection that brings blocks', () => {
    const cluster = new AgentCluster().line({});
    const neighbor = cluster.script(9, 1);
    promise(cluster, neighbor);
    cluster.wait(50);
    neighbor.sendLine(`${neighbor.message(1)}:${'x'.repeat(1_024)}`);
    expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')).toMatchObject([
      { reason: 'too long' },
    ]);
    expect(cluster.textsAt(1)).toEqual([]);
  });
});

describe('the way of the content', () => {
  test('each of twelve well connected peers gets each block once', { tags: 'slow' }, () => {
    const cluster = new OlderCluster({ latencyMs: 5 });
    for (let port = 1; port <= 12; port += 1) {
      cluster.start(
        port,
        [port - 1, port - 2, port - 5].filter((other) => other > 0),
      );
    }
    const lines = cluster.wait(500).tapLines();
    expect(cluster.publish(6, content).deliveredTo).toBe(11);
    expect(lines.filter((line) => /^Block:\w+:\d+:/.test(line))).toHaveLength(11 * 4);
  });

  test('a peer without the topic carries it only if it is on the way, and does not see it', () => {
    const cluster = new OlderCluster().line({}, {}, subscriber, {}).start(5, [1]).wait(500);
    expect(cluster.publish(1, content, { topic })).toMatchObject({ recipients: 1, deliveredTo: 1 });
    const fetchCount = (port: number) => recordsOf(cluster.peerAt(port), 'content-fetched').length;
    cluster.wait(60_000);
    expect([2, 3, 4, 5].map(fetchCount)).toEqual([1, 1, 0, 0]);
    expect(cluster.messagesAt(2)).toEqual([]);
  });

  test('contentPauseMs: if the neighbor on the way dies, another one brings it', () => {
    const cluster = new OlderCluster().line({}, {}, subscriber).start(4, [1]).start(5, [3, 4]);
    cluster
      .wait(2_500)
      .agent(1)
      .publish(content, { topic }, () => {});
    cluster.wait(2).peerAt(2).kill('silent');
    expect(hashesAt(cluster.wait(SERVICE_LIMITS.contentPauseMs + 100), 3)).toEqual([
      hashOf(content),
    ]);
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

  test('a neighbor without the agent is named as missing, at once', () => {
    const cluster = new AgentCluster().line({}, {});
    cluster.script(9, 1, 'repair');
    expect(cluster.publish(1, content)).toMatchObject({
      recipients: 2,
      deliveredTo: 1,
      missing: [{ address: idAt(9), reason: expect.stringContaining('older program') }],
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

describe('a peer that promises content', () => {
  test('blockSilenceMs: and never delivers is named, and another neighbor brings it', () => {
    const { cluster, liar } = racedByLiar();
    expect(liar.texts('Block:')).toHaveLength(4);
    expect(hashesAt(cluster.wait(SERVICE_LIMITS.blockSilenceMs + 100), 1)).toEqual([
      hashOf(content),
    ]);
    expect(failuresAt(cluster, 1)).toEqual([`${idAt(9)} sends nothing`]);
  });

  test('and delivers other bytes is banned, and no peer sees them', () => {
    const { cluster, liar, id } = racedByLiar();
    for (let index = 0; index < 4; index += 1) {
      const block = Buffer.alloc(index < 3 ? SERVICE_LIMITS.contentBlockBytes : 1);
      liar.sendLine(`Block:${id}:${index}:${block.toString('base64')}`);
    }
    expect(hashesAt(cluster.wait(100), 1)).toEqual([hashOf(content)]);
    expect(failuresAt(cluster, 1)).toEqual([`${idAt(9)} wrong content`]);
    expect(recordsOf(cluster.peerAt(1), 'shut-out')).toMatchObject([{ peer: idAt(9) }]);
  });

  test('contentBytesPerSecondMin: and delivers drop by drop is given up', () => {
    const { cluster, liar, id } = racedByLiar();
    const block = content.subarray(0, SERVICE_LIMITS.contentBlockBytes);
    cluster.wait(4_000);
    liar.sendLine(`Block:${id}:0:${block.toString('base64')}`);
    expect(failuresAt(cluster.wait(1_600), 1)).toEqual([`${idAt(9)} too slow`]);
  });

  test('blockRequestsMax: again and again is banned, and delays no other message', () => {
    const cluster = new AgentCluster().line({}, {});
    const liar = cluster.script(9, 1);
    const id = promise(cluster, liar, 1, patternBytes(1_000_000));
    expect(cluster.wait(2_500).publish(2, content).deliveredTo).toBe(1);
    expect(liar.texts('Block:')).toHaveLength(SERVICE_LIMITS.blockRequestsMax);
    for (let n = 0; n < 3; n += 1) {
      cluster.wait(SERVICE_LIMITS.blockSilenceMs + 100);
      liar.sendLine(`Content Held:${id}`);
    }
    expect(recordsOf(cluster.peerAt(1), 'shut-out')).toMatchObject([
      { peer: idAt(9), reason: 'promises content and sends none' },
    ]);
  });

  test('contentPauseMsMax: that no peer has costs a few requests, and is logged as missed', () => {
    const cluster = new AgentCluster().line({}, {});
    promise(cluster, cluster.script(9, 1));
    const lines = cluster.tapLines();
    cluster.wait(LIMITS.repairWindowMs + 100);
    for (const port of [1, 2]) {
      expect(recordsOf(cluster.peerAt(port), 'content-missed')).toMatchObject([
        { author: idAt(9) },
      ]);
    }
    const requestCount = () => lines.filter((line) => line.startsWith('Content Wanted')).length;
    const count = requestCount();
    expect(count).toBeLessThan(3 * (5 + LIMITS.repairWindowMs / SERVICE_LIMITS.contentPauseMsMax));
    cluster.wait(120_000);
    expect(requestCount()).toBe(count);
  });

  test('largeMessagesMax: a thousand times is remembered a few times', () => {
    const cluster = new AgentCluster({ limits: { largeMessagesMax: 3 } }).line({});
    const liar = cluster.script(9, 1);
    for (let n = 1; n <= 5; n += 1) promise(cluster, liar, n);
    expect(recordsOf(cluster.wait(50).peerAt(1), 'content-missed')).toMatchObject(
      Array(2).fill({ reason: 'too many large messages' }),
    );
  });
});

describe('memory and queues', () => {
  test('heldContentBytesMax: a publisher gets an error while its memory is full; receivers wait', () => {
    const limits = { heldContentBytesMax: 2 * content.length };
    const cluster = new OlderCluster({ limits }).line({ name: 'a' }, {}, {});
    for (const start of [1, 2]) {
      cluster.agent(1).publish(patternBytes(content.length, start), {}, () => {});
    }
    expect(errorOf(cluster.tryPublish(1, content))?.code).toBe('TOO_MANY_MESSAGES');
    cluster.wait(100);
    for (let n = 0; n < 4; n += 1) expect(cluster.publish(1, content).deliveredTo).toBe(2);
    expect(cluster.messagesAt(3)).toHaveLength(6);
  });

  test('a content that was evicted is gone, and its transfer goes on elsewhere at once', () => {
    const cluster = new AgentCluster({ limits: { heldContentBytesMax: content.length } });
    const neighbor = cluster.line({}).script(9, 1);
    for (const start of [1, 2]) cluster.publish(1, patternBytes(content.length, start));
    cluster.wait(50);
    const [first = ''] = neighbor.texts('Content Held:');
    neighbor.sendLine(`${first.replace('Content Held', 'Block')}:0`);
    cluster.wait(50);
    expect(neighbor.texts().at(-1)).toBe(first.replace('Held', 'Gone'));

    const raced = racedByLiar();
    raced.liar.sendLine(`Content Gone:${raced.id}`);
    expect(hashesAt(raced.cluster.wait(50), 1)).toEqual([hashOf(content)]);
    expect(failuresAt(raced.cluster, 1)).toEqual([]);
  });

  test('a full socket: a neighbor that requests blocks and does not read is banned', () => {
    const cluster = new AgentCluster().line({}, {});
    const greedy = cluster.script(9, 1);
    cluster.publish(1, content);
    const [held = ''] = greedy.texts('Content Held:');
    greedy.client.pause();
    greedy.sendLine(`${held.replace('Content Held', 'Block')}:0\n`.repeat(1_000));
    expect(recordsOf(cluster.wait(100).peerAt(1), 'shut-out')).toMatchObject([
      { peer: idAt(9), reason: 'too many requests for blocks' },
    ]);
    expect(cluster.publish(1, content).deliveredTo).toBe(1);
  });

  test('a link below contentBytesPerSecondMin brings the content if there is no better one', () => {
    const peer = { livenessIntervalMs: 13_000 };
    const cluster = new AgentCluster({ bytesPerSecond: 30_000, peer }).line({}, {});
    expect(cluster.publish(1, patternBytes(1_000_000), { timeoutMs: 60_000 }).deliveredTo).toBe(1);
    expect(failuresAt(cluster, 2)).toEqual([]);
  });

  test('A10: neighbors answer liveness requests in time while a slow link carries content', () => {
    const cluster = new AgentCluster({ bytesPerSecond: 250_000 }).line({}, {});
    expect(cluster.publish(1, patternBytes(3_000_000)).deliveredTo).toBe(1);
    expect(recordsOf(cluster.peerAt(2), 'neighbor-lost')).toEqual([]);
  });
});
