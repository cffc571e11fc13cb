import { expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { FailedHandshakes } from '../../src/node/failed-handshakes.js';
import { RateLimitedLog } from '../../src/node/rate-limited-log.js';
import { Timers } from '../../src/node/timers.js';
import { toAddress } from '../addresses.js';
import { FakeRuntime } from './fake-runtime.js';

const other = toAddress('127.0.0.1:6001');

function setUp() {
  const runtime = new FakeRuntime();
  const log = new RateLimitedLog(runtime, LIMITS, new Timers(runtime));
  return { runtime, handshakes: new FailedHandshakes(runtime, log, LIMITS) };
}

test('handshakes that time out in a row cause one warning', () => {
  const { runtime, handshakes } = setUp();
  for (const failure of ['handshake-timed-out', undefined, 'handshake-timed-out'] as const)
    handshakes.dialEnded(other, failure);
  expect(runtime.records).toEqual([]);
  for (const _ of [1, 2, 3]) handshakes.dialEnded(other, 'handshake-timed-out');
  expect(runtime.records).toMatchObject([{ event: 'handshake-slow', from: '127.0.0.1:6001' }]);
});

test.each([
  ['hung-up', 'slow or lossy link'],
  ['own-certificate-expired', 'the certificate of this node, which has expired'],
] as const)('an incoming handshake that fails with %s is the cause for a while', (reason, text) => {
  const { runtime, handshakes } = setUp();
  handshakes.incomingFailed(other, reason);
  expect(handshakes.incomingProblem).toContain(text);
  runtime.nowMs += 60_000;
  expect(handshakes.incomingProblem).toBeUndefined();
});

test('a port scanner is no cause', () => {
  const { handshakes } = setUp();
  handshakes.incomingFailed(other, 'no-secret');
  expect(handshakes.incomingProblem).toBeUndefined();
});

test('an unknown authority and an expired certificate keep the records that scripts know', () => {
  const { runtime, handshakes } = setUp();
  handshakes.incomingFailed(other, 'unknown-authority');
  handshakes.incomingFailed(other, 'certificate-expired');
  expect(runtime.records).toMatchObject([
    { event: 'not-admitted', reason: 'other-secret', remedy: expect.stringContaining('--ca') },
    { event: 'not-admitted', reason: 'certificate-expired' },
    { event: 'handshake-failed', reason: 'certificate-expired' },
  ]);
});
