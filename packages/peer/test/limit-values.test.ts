/** The peer's limits are consistent with each other and with the shared ones. */
import { formatAddress } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { expect, test } from 'vitest';
import { PEER_LIMITS } from '../src/limits.js';

const longest = formatAddress({ ip: '2001:1db8:2db8:3db8:4db8:5db8:6db8:7db8', port: 65_535 });

test('a list of peersPerListMax IPv6 peers and the receiver fits listBytesMax', () => {
  expect(longest).toHaveLength(47);
  const bytes = (LIMITS.peersPerListMax + 1) * (longest.length + 1);
  expect(bytes).toBeLessThanOrEqual(PEER_LIMITS.listBytesMax);
});

test('forwarded messages leave room in the queue of a classic neighbor', () => {
  const { classicQueueRelayedMax, classicQueueMax, classicConnectionsMax } = PEER_LIMITS;
  const ownMax = classicQueueMax - classicQueueRelayedMax;
  expect(ownMax).toBeGreaterThan(classicConnectionsMax);
});

test('backoffs grow, and are longest for peers that waste a neighbor slot', () => {
  const { candidateBackoffMs, candidateBackoffMsMax, unprovenBackoffMsMax } = PEER_LIMITS;
  expect(candidateBackoffMs).toBeLessThan(candidateBackoffMsMax);
  expect(candidateBackoffMsMax).toBeLessThan(unprovenBackoffMsMax);
});

test('the message list holds a thousand messages per second for the window and the clock skew', () => {
  const seconds = (LIMITS.messageWindowMs + LIMITS.clockSkewMs) / 1_000;
  expect(PEER_LIMITS.messageHashesMax).toBeGreaterThanOrEqual(1_000 * seconds);
});

test('logged rows are among the stored messages', () => {
  expect(PEER_LIMITS.messageRowsMax).toBeLessThanOrEqual(LIMITS.recentMessagesMax);
  expect(PEER_LIMITS.classicConnectionsMax).toBeLessThanOrEqual(PEER_LIMITS.classicQueueMax);
});

test('the pause that ends a message is shorter than the timeout of a connect request', () => {
  expect(PEER_LIMITS.connectAnswerMs).toBeGreaterThan(2 * LIMITS.validTextSilenceMs);
});

test('the backoff of refreshes starts below its maximum', () => {
  expect(PEER_LIMITS.refreshBackoffMs).toBeLessThan(LIMITS.refreshBackoffMsMax);
});
