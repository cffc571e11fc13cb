/** Topics: who sees a message, the limits of each topic, and validators. */

import type { Verdict } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { wasRequested } from '@hearsay/common/log/records';
import type { Signer } from '@hearsay/common/signatures';
import { idAt, lastRecordOf, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';
import { StreamCluster } from '../helpers/stream-cluster.js';

const topic = 'builds';
const subscriber = { topics: { builds: {} } };
const refusalsAt = (cluster: AgentCluster, port: number) =>
  recordsOf(cluster.peerAt(port), 'message-refused').map(({ reason }) => reason);

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('a peer without the topic forwards a message, and only subscribers see it', () => {
    const cluster = new AgentCluster({ transport }).line({}, {}, subscriber);
    const text = 'two\nlines: é 🙂 \0';
    expect(cluster.publish(1, text, { topic })).toEqual({ sentTo: 1, recipients: 1 });
    cluster.wait(100).peerAt(2).type('/ml');
    expect(cluster.messagesAt(3)).toMatchObject([
      { text, topic, author: idAt(1), receivedFrom: idAt(2) },
    ]);
    const signer = transport === 'tls' ? testSigner('key of 1').fingerprint : undefined;
    expect(cluster.messagesAt(3)[0]?.signer).toBe(signer);
    expect([...cluster.wait(1_000).textsAt(1), ...cluster.textsAt(2)]).toEqual([]);
    expect(JSON.stringify(cluster.peerAt(2).records)).not.toContain('lines');
  });
});

test('with TLS a plain message is signed once, as without the agent', () => {
  const cluster = new AgentCluster({ transport: 'tls' }).line({}, {});
  cluster.publish(1, 'first');
  const sign = vi.spyOn(cluster.signers.get(1) as Signer, 'sign');
  cluster.publish(1, 'second');
  expect(sign).toHaveBeenCalledTimes(1);
});

describe('a message on a topic', () => {
  test('arrives once in a network with cycles, and counts as no gossip (A8)', {
    tags: 'slow',
  }, () => {
    const cluster = new AgentCluster().line(subscriber, subscriber);
    cluster.start(3, [1, 2], subscriber).start(4, [1, 2, 3], subscriber).wait(500);
    cluster.publish(1, 'once', { topic });
    for (const port of [1, 2, 3, 4]) expect(cluster.wait(20_000).textsAt(port)).toEqual(['once']);
    const status = lastRecordOf(cluster.peerAt(4), 'peer-status');
    expect(status).toMatchObject({ received: 0, duplicates: 0, sent: 0 });
  });

  test('follows subscribe and unsubscribe', () => {
    const cluster = new AgentCluster().line({}, {});
    expect(cluster.publish(1, 'before', { topic }).recipients).toBe(0);
    cluster.wait(50).agent(2).subscribe(topic);
    cluster.wait(50).publish(1, 'during', { topic });
    cluster.wait(50).agent(2).unsubscribe(topic);
    cluster.wait(50).publish(1, 'after', { topic });
    expect(cluster.wait(50).textsAt(2)).toEqual(['during']);
  });

  test('is repaired after a partition', () => {
    const cluster = new AgentCluster().line({}, {}, subscriber).cut([1], [2, 3]);
    cluster.wait(10_000).publish(1, 'missed', { topic });
    cluster.simulator.heal();
    expect(cluster.wait(30_000).textsAt(3)).toEqual(['missed']);
  });

  test('on a topic named like a property of all objects reaches no other peer', () => {
    const cluster = new AgentCluster().line({}, subscriber);
    expect(cluster.publish(1, 'x', { topic: 'constructor' }).recipients).toBe(0);
    expect(cluster.wait(50).textsAt(2)).toEqual([]);
  });

  test("in the receiver's own name is not delivered", () => {
    const cluster = new StreamCluster().line(subscriber);
    cluster.sendBatch(cluster.script(8, 1, 'agent,streams'), 1, [[topic, 'forged']]);
    cluster.sendBatch(cluster.script(9, 1, 'agent,streams'), 9, [[topic, 'genuine']]);
    expect(cluster.streamAt(1)).toEqual(['genuine']);
  });

  test.each([
    ['signed by another peer', testSigner('liar').sign],
    ['signature missing or wrong', () => ''],
  ])('with TLS cannot be sent in the name of another peer: %s', (reason, sign) => {
    const cluster = new StreamCluster({ transport: 'tls' }).line(subscriber, {});
    const liar = cluster.script(9, 1, 'agent,streams', testSigner('liar').fingerprint);
    expect(cluster.sendBatch(liar, 2, [[topic, 'forged']], sign).textsAt(1)).toEqual([]);
    expect(refusalsAt(cluster, 1)).toEqual([reason]);
  });

  test.each([
    ['an empty text without a topic', '', undefined, 'INVALID_TEXT'],
    ['half a surrogate pair', 'a\ud83d', topic, 'INVALID_TEXT'],
    ['an empty name', 'a', '', 'INVALID_OPTION'],
  ])('is refused with %s', (_, text, name, code) => {
    const cluster = new AgentCluster().line({}, subscriber);
    expect(errorOf(cluster.tryPublish(1, text, { topic: name }))?.code).toBe(code);
  });

  test('is refused with --diffusion, since it would name its author', () => {
    const cluster = new AgentCluster({ transport: 'udp', peer: { diffusionMs: 100 } }).line({}, {});
    expect(errorOf(cluster.tryPublish(1, 'x', { topic }))?.message).toMatch(/--diffusion/);
  });
});

describe('the limits of a topic', () => {
  const strict = { name: 'strict', topics: { builds: { rate: 2, size: 10 }, logs: {} } };

  test('give the publisher an error that names the strictest subscriber', () => {
    const cluster = new AgentCluster().line({}, { topics: { builds: { size: 50 } } }, strict);
    expect(errorOf(cluster.tryPublish(1, 'é'.repeat(6), { topic }))).toEqual({
      code: 'TEXT_TOO_LONG',
      message: expect.stringContaining(
        '12 bytes, but the topic builds takes 10 bytes (set by strict)',
      ),
    });
    for (const text of ['0123456789', 'second']) cluster.publish(1, text, { topic });
    expect(errorOf(cluster.tryPublish(1, 'third', { topic }))).toEqual({
      code: 'TOO_MANY_MESSAGES',
      message: expect.stringMatching(/2 per second .*set by strict.* again in \d+ ms/),
    });
    cluster.publish(1, 'another topic has its own', { topic: 'logs' });
    cluster.wait(500).publish(1, 'later', { topic });
    expect(cluster.wait(50).textsAt(3)).toHaveLength(4);
  });

  test('end with the subscriber that set them', () => {
    const cluster = new AgentCluster().line({}, subscriber, strict);
    expect(cluster.tryPublish(1, 'x'.repeat(11), { topic }).ok).toBe(false);
    cluster.peerAt(3).type('/leave');
    expect(cluster.wait(100).tryPublish(1, 'x'.repeat(11), { topic }).ok).toBe(true);
  });

  test('topicBurstMs: hold for a publisher that ignores them, at the first peer on the way', () => {
    const cluster = new StreamCluster().line({}, strict);
    const flood = Array.from({ length: 98 }, () => [topic, 'x'] as const);
    const flooder = cluster.script(9, 1, 'agent,streams');
    cluster.sendBatch(flooder, 9, [[topic, 'x'.repeat(11)], ...flood, ['logs', 'log']]);
    const burst = 2 + (2 * SERVICE_LIMITS.topicBurstMs) / 1_000;
    expect(cluster.wait(5_000).textsAt(2)).toEqual([...Array(burst).fill('x'), 'log']);
    expect(refusalsAt(cluster, 1).slice(0, 2)).toEqual([
      'too large for its topic',
      'too many messages on its topic',
    ]);
  });

  test('topicMessagesPerSecondMax: a topic without limits has a rate too', () => {
    const limits = { topicMessagesPerSecondMax: 3 };
    const cluster = new AgentCluster({ limits }).line({}, subscriber).wait(2_000);
    const areSent = [1, 2, 3, 4].map((n) => cluster.tryPublish(1, `${n}`, { topic }).ok);
    expect(areSent).toEqual([true, true, true, false]);
  });

  test('A8: a flood of topics does not use up the limit of the gossip from that neighbor', () => {
    const cluster = new StreamCluster().line(subscriber);
    const flooder = cluster.script(9, 1, 'agent,streams');
    const count = LIMITS.unlistedMessagesMax + 100;
    cluster.sendBatch(flooder, 9, Array(count).fill([topic, 'x']));
    flooder.sendLine(flooder.message(1));
    expect(cluster.wait(10).textsAt(1)).toHaveLength(count);
    expect(recordsOf(cluster.peerAt(1), 'gossip-received')).toHaveLength(1);
  });
});

test('gossip that a newcomer fetches with its stream is logged as requested', () => {
  const cluster = new AgentCluster().line({}, {});
  cluster.publish(1, 'before');
  cluster.wait(20_000).start(3, [2], { settings: { wantsHistory: true } });
  cluster.wait(20_000).publish(1, 'after');
  const received = recordsOf(cluster.wait(1_000).peerAt(3), 'gossip-received');
  expect(received.map((record) => wasRequested in record)).toEqual([true, false]);
});

describe('a validator', () => {
  /** Peer 2 takes the first word of a message as its verdict. */
  function validated(cluster = new AgentCluster()) {
    cluster.line({}, subscriber, subscriber);
    cluster.agent(2).validate(topic, ({ text }, decide) => decide(text.split(' ')[0] as Verdict));
    return cluster;
  }

  test('lets only accepted messages be delivered and forwarded, also by repair', {
    tags: 'slow',
  }, () => {
    const cluster = validated();
    for (const text of ['reject', 'ignore', 'accept']) cluster.publish(1, text, { topic });
    cluster.wait(120_000);
    for (const port of [2, 3]) expect(cluster.textsAt(port)).toEqual(['accept']);
    expect(refusalsAt(cluster, 2)).toEqual([
      'rejected by the validator',
      'ignored by the validator',
    ]);
  });

  test('rejectionsUntilThrottle, rejectionsUntilBan: a sender of rejected messages is slowed, then disconnected', () => {
    const cluster = validated();
    const records = (event: 'slowed' | 'shut-out') => recordsOf(cluster.peerAt(2), event);
    for (let n = 0; n < SERVICE_LIMITS.rejectionsUntilThrottle; n += 1)
      cluster.publish(1, 'reject', { topic });
    for (const text of ['accept 1', 'accept 2']) cluster.publish(1, text, { topic });
    expect(cluster.wait(50).textsAt(2)).toEqual(['accept 1']);
    expect(records('slowed')).toEqual([{ event: 'slowed', author: idAt(1), from: idAt(1) }]);
    for (
      let n = SERVICE_LIMITS.rejectionsUntilThrottle;
      n < SERVICE_LIMITS.rejectionsUntilBan;
      n += 1
    ) {
      expect(records('shut-out')).toEqual([]);
      cluster.wait(1_000).publish(1, 'reject', { topic });
      cluster.wait(10);
    }
    expect(records('shut-out')).toMatchObject([{ peer: idAt(1), reason: 'rejected messages' }]);
    expect([...cluster.wait(10_000).peerAt(2).node.neighbors.ids()]).toEqual([idAt(3)]);
  });

  test('rejectionMs: ignored messages, and rejected ones far apart, do not count', {
    tags: 'slow',
  }, () => {
    const cluster = validated();
    for (let n = 0; n < 12; n += 1) {
      cluster.publish(1, 'ignore', { topic });
      cluster.wait(SERVICE_LIMITS.rejectionMs + 10).publish(1, 'reject', { topic });
    }
    for (let n = 0; n < 12; n += 1) cluster.publish(1, 'ignore', { topic });
    expect(recordsOf(cluster.wait(50).peerAt(2), 'slowed')).toEqual([]);
  });

  test('does not cost a neighbor that only forwards its connection, nor other authors a message', () => {
    const cluster = validated().start(4, [1]).wait(500);
    for (let n = 0; n < 30; n += 1) cluster.wait(500).publish(4, 'reject', { topic });
    for (const text of ['accept 1', 'accept 2']) cluster.publish(1, text, { topic });
    expect(cluster.wait(50).textsAt(2)).toEqual(['accept 1', 'accept 2']);
    expect(recordsOf(cluster.peerAt(2), 'slowed')).toMatchObject([{ author: idAt(4) }]);
    expect(recordsOf(cluster.peerAt(2), 'shut-out')).toEqual([]);
  });

  test('validationMs, validatedMessagesMax: one that hangs holds few messages, and not for long', () => {
    const cluster = new AgentCluster({ limits: { validatedMessagesMax: 2 } }).line({}, subscriber);
    const waiting: ((verdict: Verdict) => void)[] = [];
    cluster.agent(2).validate(topic, (_, decide) => waiting.push(decide));
    for (const text of ['a', 'b', 'c']) cluster.publish(1, text, { topic });
    cluster.wait(1_000);
    expect(waiting).toHaveLength(2);
    waiting[0]?.('accept');
    cluster.wait(SERVICE_LIMITS.validationMs - 500);
    waiting[1]?.('accept');
    waiting[2]?.('accept');
    expect(cluster.textsAt(2)).toEqual(['a', 'c']);
    expect(refusalsAt(cluster, 2)).toEqual(['no verdict in time']);
    expect(cluster.gapsAt(2)).toMatchObject([{ missed: 1, reason: 'refused' }]);
  });
});
