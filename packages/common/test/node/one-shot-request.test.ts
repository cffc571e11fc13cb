import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import {
  OneShotRequest,
  type OneShotRequestOptions,
  type OneShotRequestOutcome,
} from '../../src/node/one-shot-request.js';
import { toAddress } from '../addresses.js';
import { ConnectionsHarness } from './connections-harness.js';
import { outgoingInfo } from './fake-runtime.js';

const answerTimeoutMs = LIMITS.probeMs;

/** A request on connection 1. */
class RequestHarness extends ConnectionsHarness {
  readonly outcomes: OneShotRequestOutcome[] = [];
  readonly request: OneShotRequest;
  readonly id = 1;

  constructor(options: Partial<OneShotRequestOptions> = {}) {
    super();
    this.request = new OneShotRequest(
      this,
      {
        to: toAddress('127.0.0.1:6001'),
        text: 'ask',
        isLineFramed: false,
        answerTimeoutMs,
        ...options,
      },
      (outcome) => this.outcomes.push(outcome),
    );
  }

  /** Triggers all possible later events; none of them may report another outcome. */
  expectNothingMore(): void {
    this.receive(this.id, 'yes\n');
    this.connections.ended(this.id);
    this.connections.closed(this.id);
    this.connections.dialFailed(this.id, 'refused');
    this.advance(10 * answerTimeoutMs);
    this.request.cancel();
    expect([this.timers.nextDueMs(), this.connections.count]).toEqual([undefined, 0]);
  }
}

/** The same, waiting for an answer. */
function requestWithAnswer(isLineFramed = false): RequestHarness {
  const harness = new RequestHarness({ isLineFramed, isAnswer: (text) => text === 'yes' });
  harness.connections.opened(harness.id, outgoingInfo);
  return harness;
}

describe('a request without an answer', () => {
  test.each([
    [false, 'sent ask'],
    [true, 'sent ask\n'],
  ])(
    '(lines: %s) sends its message after connecting, closes, and reports `sent`',
    (isLineFramed, sent) => {
      const harness = new RequestHarness({ isLineFramed });
      expect([harness.runtime.calls.get(harness.id), harness.outcomes]).toEqual([
        ['dial 127.0.0.1:6001'],
        [],
      ]);
      harness.connections.opened(harness.id, outgoingInfo);
      expect(harness.runtime.calls.get(harness.id)).toEqual(['dial 127.0.0.1:6001', sent, 'close']);
      harness.expectNothingMore();
      expect(harness.outcomes).toEqual([{ kind: 'sent' }]);
    },
  );

  test.each(['refused', 'timed-out', 'unreachable', 'no-resources'] as const)(
    'fails if dialing is %s',
    (reason) => {
      const harness = new RequestHarness();
      harness.connections.dialFailed(harness.id, reason);
      harness.expectNothingMore();
      expect(harness.outcomes).toEqual([{ kind: 'failed', reason }]);
    },
  );
});

describe('a request that waits for an answer', () => {
  test('accepts it as a line, and closes', () => {
    const harness = requestWithAnswer(true);
    harness.receive(harness.id, 'yes\nyes\n');
    expect(harness.runtime.isClosed(harness.id)).toBe(true);
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([{ kind: 'answered', text: 'yes', ms: 0 }]);
  });

  test('accepts it unterminated, without waiting for a pause', () => {
    const harness = requestWithAnswer();
    harness.receive(harness.id, 'ye');
    expect(harness.outcomes).toEqual([]);
    harness.receive(harness.id, 's');
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([{ kind: 'answered', text: 'yes', ms: 0 }]);
  });

  test('ignores other messages', () => {
    const harness = requestWithAnswer();
    harness.receive(harness.id, 'no\nperhaps\n');
    expect(harness.outcomes).toEqual([]);
    harness.receive(harness.id, 'yes\n');
    expect(harness.outcomes).toEqual([{ kind: 'answered', text: 'yes', ms: 0 }]);
  });

  test.each(['ended', 'closed'] as const)('fails if the connection is %s first', (end) => {
    const harness = requestWithAnswer();
    harness.receive(harness.id, 'no\n');
    harness.connections[end](harness.id);
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([{ kind: 'failed', reason: 'closed' }]);
  });
});

describe('answerTimeoutMs', () => {
  test('limits the time to connect, and then the time to answer', () => {
    const harness = new RequestHarness({ isAnswer: () => false });
    harness.advance(answerTimeoutMs - 1);
    harness.connections.opened(harness.id, outgoingInfo);
    harness.advance(answerTimeoutMs - 1);
    expect(harness.outcomes).toEqual([]);
    harness.advance(1);
    expect(harness.outcomes).toEqual([{ kind: 'failed', reason: 'unanswered' }]);
    harness.expectNothingMore();
    expect(harness.outcomes).toHaveLength(1);
  });

  test.each([
    ['below', -1, 1],
    ['at', 0, 0],
  ])('only limits the answer if there is a connectTimeoutMs: %s that', (_, by, links) => {
    const connectTimeoutMs = 2 * answerTimeoutMs;
    const harness = new RequestHarness({ connectTimeoutMs, isAnswer: () => false });
    harness.advance(connectTimeoutMs + by);
    harness.connections.opened(harness.id, outgoingInfo);
    expect(harness.connections.count).toBe(links);
    harness.advance(answerTimeoutMs);
    expect(harness.outcomes).toEqual([{ kind: 'failed', reason: 'unanswered' }]);
  });

  test('ends a dial that never completes', () => {
    const harness = new RequestHarness();
    harness.advance(answerTimeoutMs - 1);
    expect(harness.outcomes).toEqual([]);
    harness.advance(1);
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([{ kind: 'failed', reason: 'unanswered' }]);
  });

  test('accepts an answer just before it ends', () => {
    const harness = requestWithAnswer();
    harness.advance(answerTimeoutMs - 1);
    harness.receive(harness.id, 'yes\n');
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([{ kind: 'answered', text: 'yes', ms: answerTimeoutMs - 1 }]);
  });
});

test('a cancelled request reports nothing', () => {
  for (const harness of [new RequestHarness(), requestWithAnswer()]) {
    harness.request.cancel();
    expect(harness.runtime.isClosed(harness.id)).toBe(true);
    harness.expectNothingMore();
    expect(harness.outcomes).toEqual([]);
  }
});

test('the connection is closed before the outcome is reported, so that its slot is free', () => {
  const counts: number[] = [];
  const harness = new ConnectionsHarness();
  new OneShotRequest(
    harness,
    { to: toAddress('127.0.0.1:6001'), text: 'a', isLineFramed: false, answerTimeoutMs },
    () => counts.push(harness.connections.count),
  );
  harness.connections.opened(1, outgoingInfo);
  expect(counts).toEqual([0]);
});
