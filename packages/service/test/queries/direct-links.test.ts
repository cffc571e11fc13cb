/**
 * Requests and answers between neighbors: their frames, and their bounds under load.
 *
 * @module-tag slow
 */

import type { Answer } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import type { Result } from '@hearsay/common/result';
import type { AwaitedAnswers } from '@hearsay/service/queries/awaited-answers';
import type { AgentError, Reply } from '@hearsay/service/types';
import { frameOf } from '@hearsay/service/wire/stream-message';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { errorOf } from '../helpers/agent-cluster.js';
import { LanCluster } from '../helpers/lan-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

type Outcome = Result<Answer, AgentError>;

/** The member m1 sends requests to m2, which echoes them unless `held` collects its replies. */
function mesh(count: number, limits: Partial<AllLimits> = {}, held?: ((reply: Reply) => void)[]) {
  const cluster = new LanCluster({ limits }).form(count, { logEvents: 'all' });
  const asked: string[] = [];
  cluster.agent(2).respond(({ text }, reply) => {
    asked.push(text);
    if (held === undefined) reply({ text });
    else held.push(reply);
    return true;
  });
  const send = (contents: readonly (string | Uint8Array)[], timeoutMs = 3_000) => {
    const outcomes: Outcome[] = [];
    for (const [n, content] of contents.entries()) {
      cluster.agent(1).request('m2', content, { timeoutMs }, (outcome) => {
        outcomes[n] = outcome;
      });
    }
    return outcomes;
  };
  /** The text or the error of each answer, or the code of each failure. */
  const finish = (outcomes: Outcome[], length: number) => {
    cluster.until(() => Object.keys(outcomes).length === length);
    return outcomes.map((one) => (one.ok ? (one.value.error ?? one.value.text) : one.error.code));
  };
  const exchange = (contents: readonly (string | Uint8Array)[], timeoutMs?: number) =>
    finish(send(contents, timeoutMs), contents.length);
  return { cluster, asked, send, finish, exchange };
}

describe('the requests of one turn', () => {
  test('share a frame, as their answers do, and each has an ID of its own', () => {
    const { cluster, exchange } = mesh(2);
    const lines = cluster.tapLines();
    expect(exchange(numbered(1, 600))).toEqual(numbered(1, 600));
    expect(lines.filter((line) => line.includes('"type":"direct"'))).toHaveLength(2);
    const ids = recordsOf(cluster.peerAt(2), 'query-received').map(({ id }) => id);
    expect(new Set(ids.filter((id) => /^[0-9a-f]{16}$/.test(id))).size).toBe(600);
  });

  test.each([
    ['directly', false],
    ['on a detour', true],
  ])('keep any text and the bytes at the time of the call, %s', (_, isCut) => {
    const { cluster, send, finish } = mesh(3);
    if (isCut) cluster.cut([1], [2]);
    const texts = [
      '"\n\0',
      'ü🙂'.repeat(900),
      '\ud83d',
      '\ud83d'.padEnd(2_000),
      '\0'.repeat(1_000),
    ];
    const bytes = Buffer.from('bytes');
    const outcomes = send([bytes, ...texts, bytes]);
    bytes.fill(0);
    expect(finish(outcomes, 7)).toEqual(['bytes', ...texts, 'bytes']);
    expect(recordsOf(cluster.peerAt(2), 'query-received')[0]?.text).toBe('bytes');
  });

  test('do not make the peer list its members', () => {
    const { cluster, exchange } = mesh(3);
    exchange(['first']);
    const { entries } = cluster.memberListAt(1);
    const walks = [vi.spyOn(entries, 'values'), vi.spyOn(entries, Symbol.iterator as never)];
    for (const member of ['m2', idAt(3), 'unknown'])
      cluster.agent(1).request(member, 'q', {}, () => {});
    for (const walk of walks) expect(walk).not.toHaveBeenCalled();
  });
});

test('requestHoldMs: a single request leaves at once, and close followers share a frame', () => {
  const { cluster, asked, send } = mesh(2, { requestHoldMs: 20 }, []);
  const lines = cluster.tapLines();
  const frameCount = () => lines.filter((line) => line.includes('"type":"direct"')).length;
  for (const text of numbered(1, 5)) {
    send([text]);
    cluster.wait(1);
    expect(frameCount()).toBe(1);
  }
  cluster.wait(20);
  expect([frameCount(), asked]).toEqual([2, numbered(1, 5)]);
});

test('a request that follows an answer does not wait', () => {
  const { cluster, exchange } = mesh(2, { requestHoldMs: 500 });
  const startMs = cluster.simulator.nowMs;
  for (const text of numbered(1, 5)) exchange([text]);
  expect(cluster.simulator.nowMs - startMs).toBeLessThan(500);
});

test('a request reaches a member that has restarted at another address', () => {
  const { cluster, exchange } = mesh(2);
  exchange(['first']);
  cluster.peerAt(2).type('/leave');
  cluster.wait(100);
  expect(exchange(['q'])).toEqual(['MEMBER_UNAVAILABLE']);
  cluster.join(3, 'm2', [1]).wait(1_000);
  expect(exchange(['q'])).toEqual(['no handler']);
});

test('an answer arrives although its sender leaves in the same turn', () => {
  const held: ((reply: Reply) => void)[] = [];
  const { cluster, send, finish } = mesh(2, {}, held);
  const outcomes = send(['q']);
  cluster.wait(50);
  held[0]?.({ text: 'last words' });
  cluster.serviceAt(2).peerChanged('leaving');
  expect(finish(outcomes, 1)).toEqual(['last words']);
});

test.each([
  ['at once if its connection ends', false, 0],
  ['after stallMs if its connection was cut', true, SERVICE_LIMITS.stallMs],
])('a request to a member that leaves without an answer fails %s', (_, isCut, waitMs) => {
  const { cluster, send, finish } = mesh(3, {}, []);
  const outcomes = send(['q'], 20_000);
  cluster.wait(50);
  if (isCut) cluster.cut([1], [2]);
  const startMs = cluster.simulator.nowMs;
  cluster.agent(2).leave();
  expect(finish(outcomes, 1)).toEqual(['MEMBER_UNAVAILABLE']);
  expect(cluster.simulator.nowMs - startMs).toBeGreaterThanOrEqual(waitMs);
  expect(cluster.simulator.nowMs - startMs).toBeLessThan(waitMs + 200);
});

describe('a burst of long requests', () => {
  const texts = numbered(1, 200, 16_000);

  test.each([
    ['on a link that works', false],
    ['around a cut link', true],
  ])('is answered completely %s, and each request runs once', (_, isCut) => {
    const { cluster, asked, exchange } = mesh(3);
    if (isCut) cluster.cut([1], [2]);
    expect(exchange(texts, 20_000).filter((text, n) => text !== texts[n])).toEqual([]);
    cluster.simulator.heal();
    cluster.wait(3_000);
    expect(asked).toHaveLength(texts.length);
    expect([cluster.sharesAt(1).requests.bytes, cluster.sharesAt(2).responding.bytes]).toEqual([
      0, 0,
    ]);
  });

  test('is answered completely if its connection breaks and there is no detour', () => {
    const { cluster, asked, send, finish } = mesh(2);
    const outcomes = send(texts, 20_000);
    for (const link of cluster.serviceAt(2).links.open.values()) link.close();
    expect(finish(outcomes, texts.length).filter((text, n) => text !== texts[n])).toEqual([]);
    expect(asked).toHaveLength(texts.length);
  });

  test('directWindowBytes: waits for a frozen member, but not beyond its timeout', () => {
    const { cluster, asked, exchange } = mesh(2);
    cluster.peerAt(2).suspend();
    expect(new Set(exchange(texts, 500))).toEqual(new Set(['TIMEOUT']));
    cluster.wait(100).peerAt(2).resume();
    expect(exchange(['next'])).toEqual(['next']);
    expect(asked.length * 16_000).toBeLessThan(
      SERVICE_LIMITS.directWindowBytes + LIMITS.frameBytesMax,
    );
  });

  test('is refused where it exceeds its share of the memory', () => {
    const { cluster, send, exchange } = mesh(2);
    cluster.sharesAt(1).requests.bytesMax = 2_500_000;
    const outcomes = send(texts);
    expect(errorOf(outcomes.at(-1) as Outcome)?.message).toMatch(/await some of them/);
    cluster.wait(1_000);
    const answered = outcomes.filter(({ ok }) => ok).length;
    expect(answered * 16_000).toBeGreaterThan(1_000_000);
    expect(outcomes.slice(answered).map((one) => errorOf(one)?.code)).not.toContain('TIMEOUT');
    expect(exchange(['next'])).toEqual(['next']);
  });
});

test('beyond their share, requests are refused until others have ended', () => {
  const { cluster, exchange } = mesh(2);
  cluster.sharesAt(1).requests.bytesMax = 2_500;
  for (const _ of [1, 2])
    expect(exchange(['a', 'b', 'c'])).toEqual(['a', 'b', 'TOO_MANY_MESSAGES']);
});

test('a full responder refuses, until it answers or the time is over', () => {
  const held: ((reply: Reply) => void)[] = [];
  const { cluster, send, exchange } = mesh(2, {}, held);
  cluster.sharesAt(2).responding.bytesMax = 50_000;
  const text = 'x'.repeat(10_000);
  send([text, text]);
  expect(exchange([text])).toEqual(['too many requests at once']);
  held[0]?.({ text: 'done' });
  expect(exchange([text, text], 100)).toEqual(['TIMEOUT', 'too many requests at once']);
  cluster.wait(4_000);
  expect(exchange(['short'], 100)).toEqual(['TIMEOUT']);
  for (const reply of held) reply({ text: 'late' });
  expect(exchange([text, text, text])).toEqual(['TIMEOUT', 'TIMEOUT', 'too many requests at once']);
});

test('a responder whose budget is used up still tells the asker that it is full', () => {
  const { cluster, send, exchange } = mesh(2, {}, []);
  cluster.occupy(2, LIMITS.memoryBudgetBytes);
  send(Array(100).fill('x'.repeat(16_000)), 20_000);
  cluster.wait(1_000);
  expect(exchange(['one more'])).toEqual(['too many requests at once']);
});

const id = '0'.repeat(16);

test.each<[unknown, string?]>([
  [null],
  [['request', 'no ID', 'q', 1, 3_000]],
  [['request', id, 'q', 1, SERVICE_LIMITS.queryMsMax + 1]],
  [['request', id, 'q'.repeat(SERVICE_LIMITS.answerBytesMax + 1), 1, 3_000]],
  [['request', id, 5, 1, 3_000], 'four'],
  [['answer', id, '', SERVICE_LIMITS.receiptMessagesMax + 1]],
  [['answer', id, '', 1, 'two\nlines']],
  [['answer', id, 4], 'four'],
])('a frame with a malformed item is dropped as a whole (%#)', (item, part = '') => {
  const { cluster, asked } = mesh(2);
  const runs = [1, cluster.serviceAt(2).context.run];
  const items = [['request', id, 'sound', 1, 3_000], item];
  const frame = frameOf({ type: 'direct', runs, items } as never, Buffer.from(part));
  for (const link of cluster.serviceAt(1).links.open.values()) link.forward(frame);
  const dropped = recordsOf(cluster.wait(50).peerAt(2), 'dropped');
  expect([dropped.map(({ reason }) => reason), asked]).toEqual([['malformed direct frame'], []]);
});

test('a request to a role stays with its member if an earlier copy may have arrived', () => {
  const cluster = new LanCluster().form(3);
  const tags = { role: 'worker' };
  const ids: string[] = [];
  for (const port of [2, 3]) {
    cluster.agent(port).setTags(tags);
    cluster.agent(port).respond(({ id }) => ids.push(id) > 0);
  }
  cluster
    .wait(100)
    .agent(1)
    .request({ tags }, 'q', {}, () => {});
  const awaited: AwaitedAnswers = Reflect.get(cluster.wait(50).serviceAt(1), 'awaited');
  // The connection breaks, and so does the next one before it has sent the second copy.
  const copy = {
    kind: 'direct',
    type: 'Request',
    id: `${ids[0]}`,
    from: idAt(1),
    body: { text: 'q' },
  } as const;
  expect(awaited.markResent(copy)).toBe(true);
  awaited.neverSent(copy);
  cluster.wait(1_000);
  expect(ids).toHaveLength(1);
});
