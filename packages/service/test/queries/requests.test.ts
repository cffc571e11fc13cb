/** Requests to one member, and receipts for runs of messages. */

import type { Answer, Query } from '@hearsay/common/api';
import type { Result } from '@hearsay/common/result';
import type { Answers } from '@hearsay/service/queries/answers';
import type { AwaitedAnswers } from '@hearsay/service/queries/awaited-answers';
import type { AgentError } from '@hearsay/service/types';
import { addressAt, idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf, patternBytes } from '../helpers/agent-cluster.js';

type Outcome = Result<Answer, AgentError>;

function request(cluster: AgentCluster, to: string, content: string | Uint8Array, ms = 3_000) {
  return cluster.finish<Outcome>((done) =>
    cluster.agent(1).request(to, content, { timeoutMs: ms }, done),
  );
}

/** @returns the queries that the peer has answered with their length. */
function answering(cluster: AgentCluster, port: number): Query[] {
  const queries: Query[] = [];
  cluster.agent(port).respond((query, reply) => {
    queries.push(query);
    reply({ text: String((query.data ?? query.text).length) });
    return true;
  });
  return queries;
}

function burst(cluster: AgentCluster, to: string, count: number): Outcome[] {
  const outcomes: Outcome[] = [];
  for (let n = 0; n < count; n += 1)
    cluster.agent(1).request(to, 'q', {}, (outcome) => outcomes.push(outcome));
  cluster.until(() => outcomes.length === count);
  return outcomes;
}

const named = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test.each([
    ['the peer itself', 1, 'a'],
    ['a neighbor', 2, idAt(2)],
    ['a member that is no neighbor', 3, 'c'],
  ])(
    'a request with the longest text or bytes reaches only %s',
    { tags: 'slow' },
    (_, port, member) => {
      const cluster = new AgentCluster({ transport }).line(...named);
      const queries = [1, 2, 3].map((one) => answering(cluster, one));
      const text = `${'"\\'.repeat(4_096)}${'\0🙂\n"x'.repeat(1_024)}`;
      const data = patternBytes(SERVICE_LIMITS.answerBytesMax);
      expect([request(cluster, member, text), request(cluster, member, data)]).toMatchObject([
        { value: { address: idAt(port), text: String(text.length) } },
        { value: { address: idAt(port), text: String(data.length) } },
      ]);
      const signer = cluster.signers.get(1)?.fingerprint;
      expect(queries.flat()).toHaveLength(2);
      expect(queries[port - 1]).toMatchObject([
        { text, author: idAt(1), timeoutMs: 3_000 },
        { data },
      ]);
      expect(queries.flat().map((one) => one.signer)).toEqual([signer, signer]);
    },
  );
});

describe('a request', () => {
  test('of bytes keeps no other bytes in memory while its responder works', () => {
    const cluster = new AgentCluster().line(...named);
    const queries = answering(cluster, 2);
    request(cluster, 'b', patternBytes(2_000));
    expect(queries.map(({ data }) => data?.buffer.byteLength)).toEqual([2_000]);
  });

  test('that is empty or too long is refused, and one without a responder says so', () => {
    const cluster = new AgentCluster().line(...named);
    expect(errorOf(request(cluster, 'b', ''))?.code).toBe('INVALID_TEXT');
    expect(errorOf(request(cluster, 'b', 'q', 0))?.code).toBe('INVALID_OPTION');
    const error = errorOf(request(cluster, 'b', patternBytes(SERVICE_LIMITS.requestBytesMax + 1)));
    expect(error?.message).toMatch(/has 4194305 bytes, but the limit is 4194304/);
    expect(request(cluster, 'b', 'q')).toMatchObject({ value: { error: 'no handler' } });
  });

  test('is not sent to an unknown, ambiguous or former member, or to a classic program', () => {
    const cluster = new AgentCluster().line({}, { name: 'b' }, { name: 'b' }, { name: 'gone' });
    cluster.peerAt(4).type('/leave');
    cluster.script(9, 1, 'repair');
    const lines = cluster.wait(100).tapLines();
    const errors = ['x', 'b', 'gone', idAt(9)].map((name) => errorOf(request(cluster, name, 'q')));
    expect(errors).toEqual([
      { code: 'UNKNOWN_MEMBER', message: expect.stringMatching(/^no member is named x/) },
      { code: 'UNKNOWN_MEMBER', message: expect.stringMatching(/^more than one member/) },
      { code: 'MEMBER_UNAVAILABLE', message: 'gone is dead or has left' },
      { code: 'MEMBER_UNAVAILABLE', message: expect.stringMatching(/takes no requests/) },
    ]);
    expect(lines.filter((line) => /^Request:|\["request",/.test(line))).toEqual([]);
  });

  test('ends at its own timeout, whatever the timeouts of the others', () => {
    const cluster = new AgentCluster().line(...named).wait(1_000);
    cluster.agent(2).respond(() => true);
    const tookMs: number[] = [];
    const ask = (timeoutMs: number) => {
      const startMs = cluster.simulator.nowMs;
      const done = () => tookMs.push(Math.round(cluster.simulator.nowMs - startMs));
      cluster.agent(1).request('b', 'q', { timeoutMs }, done);
    };
    for (const timeoutMs of [3_000, 100, 700]) ask(timeoutMs);
    cluster.wait(200);
    for (const timeoutMs of [4_000, 50]) ask(timeoutMs);
    cluster.wait(5_000);
    expect(tookMs).toEqual([100, 50, 700, 3_000, 4_000]);
  });

  test('ends unconfirmed after its timeout, or as soon as the member is dead', () => {
    const cluster = new AgentCluster().line(...named);
    cluster.agent(2).respond(() => true);
    expect(errorOf(request(cluster, 'b', 'q', 500))).toMatchObject({
      code: 'TIMEOUT',
      unconfirmed: true,
    });
    const startMs = cluster.cut([1], [2, 3]).simulator.nowMs;
    expect(errorOf(request(cluster, 'b', 'q', 200_000))).toMatchObject({
      code: 'MEMBER_UNAVAILABLE',
      unconfirmed: true,
    });
    expect(cluster.simulator.nowMs - startMs).toBeLessThan(30_000);
  });

  test.each(['b', 'c'])(
    'to %s follows the message rate, not that of queries',
    { tags: 'slow' },
    (member) => {
      const cluster = new AgentCluster().line(...named).wait(2_000);
      const codes = burst(cluster, member, 1_001).map((outcome) => errorOf(outcome)?.code);
      expect(codes.filter((code) => code !== undefined)).toEqual(['TOO_MANY_MESSAGES']);
    },
  );

  test('is dropped if its sender has sent twice the message rate', { tags: 'slow' }, () => {
    const cluster = new AgentCluster().line({ name: 'a' });
    const queries = answering(cluster, 1);
    const line = `Request:${'0'.repeat(16)}:${idAt(9)}:{"text":"q"}`;
    cluster.script(9, 1).sendLine(Array(2_100).fill(line).join('\n'));
    expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')[0]?.reason).toBe('too many requests');
    expect(queries.length).toBeGreaterThanOrEqual(2_000);
    expect(queries.length).toBeLessThan(2_100);
  });

  test("with TLS cannot be made in another member's name", () => {
    const cluster = new AgentCluster({ transport: 'tls' }).line(...named);
    const queries = answering(cluster, 1);
    const { fingerprint } = testSigner('another');
    const client = cluster.simulator.connect(addressAt(1), { fingerprint });
    client.send(`Request:${'0'.repeat(16)}:${idAt(3)}:{"text":"q"}\n`);
    expect(recordsOf(cluster.wait(100).peerAt(1), 'dropped')).toMatchObject([
      { reason: "in another peer's name" },
    ]);
    expect(queries).toEqual([]);
  });
});

test('receiptMessagesMax: a few receipts confirm thousands of consecutive messages', () => {
  const cluster = new AgentCluster().line(...named);
  const awaited: AwaitedAnswers = Reflect.get(cluster.serviceAt(1), 'awaited');
  const answers: Answers = Reflect.get(cluster.serviceAt(3).queries, 'answers');
  const idOf = (number: number) => `abcdef${number.toString(16).padStart(10, '0')}`;
  const confirmed: number[] = [];
  const expected = [cluster.agent(3).self];
  for (let number = 1; number <= 3_000; number += 1) {
    const onAnswer = () => confirmed.push(number);
    const options = { expected, timeoutMs: 9_000, onAnswer, onEnd: () => {} };
    awaited.collect({ id: idOf(number) }, options);
  }
  const lines = cluster.tapLines();
  answers.send({ id: idOf(2), author: idAt(1) }, { text: '' }, 2_500);
  cluster.wait(2_000);
  expect(confirmed).toEqual(Array.from({ length: 2_500 }, (_, index) => index + 2));
  expect(lines.filter((line) => line.startsWith('Answer:'))).toHaveLength(3);
});
