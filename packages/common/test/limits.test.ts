/** The limits are consistent with each other. */
import { describe, expect, test } from 'vitest';
import { formatAddress } from '../src/address.js';
import { LIMITS } from '../src/limits.js';

test('every limit is a positive integer', () => {
  const isValid = (value: number): boolean => Number.isSafeInteger(value) && value > 0;
  expect(Object.entries(LIMITS).filter(([, value]) => !isValid(value))).toEqual([]);
});

describe('limits are consistent', () => {
  const longest = formatAddress({ ip: '2001:1db8:2db8:3db8:4db8:5db8:6db8:7db8', port: 65_535 });

  test('a list of namedPeersMax IPv6 peers and the receiver fits listBytesMax', () => {
    expect(longest).toHaveLength(47);
    const bytes = (LIMITS.namedPeersMax + 1) * (longest.length + 1);
    expect(bytes).toBeLessThanOrEqual(LIMITS.listBytesMax);
  });

  test('messages and lists have the size that classic programs read at once', () => {
    expect(LIMITS.messageBytesMax).toBe(1_024);
    expect(LIMITS.classicListBytesMax).toBe(10_240);
    expect(LIMITS.classicListBytesMax).toBeLessThanOrEqual(LIMITS.listBytesMax);
  });

  test('a quote is shorter than a message, and a send queue holds many messages', () => {
    expect(LIMITS.quotedCharactersMax).toBeLessThan(LIMITS.messageBytesMax);
    expect(LIMITS.linkQueueBytesMax).toBeGreaterThan(100 * LIMITS.messageBytesMax);
  });

  test('forwarded messages leave room in the queue of a classic neighbor', () => {
    const { errandsRelayedPerNeighborMax, errandsPerNeighborMax, errandsAtOnceMax } = LIMITS;
    const ownMax = errandsPerNeighborMax - errandsRelayedPerNeighborMax;
    expect(ownMax).toBeGreaterThan(errandsAtOnceMax);
  });

  test('backoffs grow, and are longest for peers that waste a neighbor slot', () => {
    const { candidateRestMs, candidateRestMsMax, unprovenRestMsMax } = LIMITS;
    expect(candidateRestMs).toBeLessThan(candidateRestMsMax);
    expect(candidateRestMsMax).toBeLessThan(unprovenRestMsMax);
  });

  test('the pause that ends a message is shorter than all answer timeouts', () => {
    const { stillnessMs, unfinishedMs, probeMs, connectAnswerMs, registerAnswerMs, seedAnswerMs } =
      LIMITS;
    for (const waitMs of [unfinishedMs, probeMs, connectAnswerMs, registerAnswerMs, seedAnswerMs]) {
      expect(waitMs).toBeGreaterThan(2 * stillnessMs);
    }
  });

  test('invalid bytes are dropped before a silent connection is closed, and that before an idle one', () => {
    expect(LIMITS.unfinishedMs).toBeLessThan(LIMITS.firstWordMs);
    expect(LIMITS.firstWordMs).toBeLessThan(LIMITS.visitorSilenceMs);
  });

  test('dialing survives one lost SYN, which costs a second', () => {
    expect(LIMITS.dialMs).toBe(1_000 + 500);
  });

  test('a seed has room for connections of all listed peers and of unidentified clients', () => {
    expect(LIMITS.seedLinksMax).toBeGreaterThanOrEqual(
      LIMITS.peersMax + LIMITS.seedVisitorLinksMax,
    );
  });

  test('each backoff starts below its maximum', () => {
    expect(LIMITS.dialBackPauseMs).toBeLessThan(LIMITS.dialBackPauseMsMax);
    expect(LIMITS.dialBackPauseMsMax).toBeLessThan(LIMITS.dialBackMs);
    expect(LIMITS.seedPauseMs).toBeLessThan(LIMITS.seedPauseMsMax);
    expect(LIMITS.refreshFirstMs).toBeLessThan(LIMITS.refreshFewMs);
  });

  test('a config file of seedsMax lines has room for comments', () => {
    expect(LIMITS.configBytesMax).toBeGreaterThanOrEqual(
      LIMITS.seedsMax * 4 * (longest.length + 1),
    );
  });

  test('the message list holds a thousand messages per second for the window and the clock skew', () => {
    const seconds = (LIMITS.messageWindowMs + LIMITS.clockSkewMs) / 1_000;
    expect(LIMITS.digestsMax).toBeGreaterThanOrEqual(1_000 * seconds);
  });

  test('message numbers are safe integers', () => {
    expect(LIMITS.messageNumberMax).toBe(2 ** 53 - 1);
  });

  test('logged rows are among the stored messages', () => {
    expect(LIMITS.messageRowsMax).toBeLessThanOrEqual(LIMITS.recentMessagesMax);
    expect(LIMITS.errandsAtOnceMax).toBeLessThanOrEqual(LIMITS.errandsPerNeighborMax);
  });
});
