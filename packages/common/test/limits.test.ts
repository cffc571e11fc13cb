/** The shared limits are consistent with each other, and owners can add their own. */
import { describe, expect, test } from 'vitest';
import { formatAddress } from '../src/address.js';
import { LIMITS, withDefaults } from '../src/limits.js';

describe("an owner's table", () => {
  const table = { ownMs: 5, ownMax: 7 };

  test('supplies the limits that were not given, and a given value wins', () => {
    const given = { ...LIMITS, dialMs: 1, ownMs: 2 };
    expect(withDefaults(table, given)).toEqual({ ...LIMITS, dialMs: 1, ownMs: 2, ownMax: 7 });
  });

  test('causes no copy if all its limits were given', () => {
    const given = { ...LIMITS, ...table };
    expect(withDefaults(table, given)).toBe(given);
  });
});

describe('limits are consistent', () => {
  const longest = formatAddress({ ip: '2001:1db8:2db8:3db8:4db8:5db8:6db8:7db8', port: 65_535 });

  test('messages have the size that classic programs read at once', () => {
    expect(LIMITS.messageBytesMax).toBe(1_024);
  });

  test('the backoff for a lost seed starts below its maximum', () => {
    expect(LIMITS.seedBackoffMs).toBeLessThan(LIMITS.seedBackoffMsMax);
  });

  test('a quote is shorter than a message, and a send queue holds many messages', () => {
    expect(LIMITS.quotedCharactersMax).toBeLessThan(LIMITS.messageBytesMax);
    expect(LIMITS.sendQueueBytesMax).toBeGreaterThan(100 * LIMITS.messageBytesMax);
  });

  test('the pause that ends a message is shorter than all answer timeouts', () => {
    const { validTextSilenceMs, invalidTextSilenceMs, probeMs, registerAnswerMs } = LIMITS;
    for (const waitMs of [invalidTextSilenceMs, probeMs, registerAnswerMs]) {
      expect(waitMs).toBeGreaterThan(2 * validTextSilenceMs);
    }
  });

  test('invalid bytes are dropped before a silent connection is closed, and that before an idle one', () => {
    expect(LIMITS.invalidTextSilenceMs).toBeLessThan(LIMITS.firstBytesMs);
    expect(LIMITS.firstBytesMs).toBeLessThan(LIMITS.unidentifiedSilenceMs);
  });

  test('dialing survives one lost SYN, which costs a second', () => {
    expect(LIMITS.dialMs).toBe(1_000 + 500);
  });

  test('a seed has room for connections of all listed peers and of unidentified clients', () => {
    expect(LIMITS.seedConnectionsMax).toBeGreaterThanOrEqual(
      LIMITS.peersMax + LIMITS.seedUnidentifiedMax,
    );
  });

  test('a config file of seedsMax lines has room for comments', () => {
    expect(LIMITS.configBytesMax).toBeGreaterThanOrEqual(
      LIMITS.seedsMax * 4 * (longest.length + 1),
    );
  });

  test('message numbers are safe integers', () => {
    expect(LIMITS.messageNumberMax).toBe(2 ** 53 - 1);
  });
});
