import { formatAddress } from '@hearsay/common/address';
import { formatLocalTime, isLocalTime, parseLocalTime } from '@hearsay/common/protocol/local-time';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyAddress } from '../../../../common/test/addresses.js';
import { typedText } from '../../../../common/test/protocol/arbitrary-messages.js';
import { decodeDatagram, encodeDatagram } from '../../../src/variants/udp/datagram.js';

const anyTrailer = fc.record({
  key: fc.stringMatching(/^[0-9a-f]{16}$/),
  author: fc.option(anyAddress.map(formatAddress), { nil: undefined }),
});

describe('a datagram', () => {
  test('without a trailer equals the message, as classic programs send it', () => {
    const text = '20/12/2026 18:53:21hello there';
    expect(Buffer.from(encodeDatagram(text)).toString()).toBe(text);
    expect(decodeDatagram(Buffer.from(text))).toEqual({ text });
  });

  test('with a trailer is decoded unchanged, whatever the text', async () => {
    await fc.assert(
      fc.property(typedText, anyTrailer, (text, trailer) => {
        expect(decodeDatagram(encodeDatagram(text, trailer))).toEqual({ text, trailer });
      }),
    );
  });

  test('whose text ends with a line of its own keeps it', () => {
    expect(decodeDatagram(Buffer.from('20/12/2026 18:53:21hi\n'))).toEqual({
      text: '20/12/2026 18:53:21hi\n',
    });
  });

  test.each([
    ['the author is no address', 'hi\n0123456789abcdef:unknown'],
    ['the key is too short', 'hi\n0123456789abcde:127.0.0.1:5000'],
    ['more follows', 'hi\n0123456789abcdef:127.0.0.1:5000\n'],
  ])('has no trailer if %s', (_, text) => {
    expect(decodeDatagram(Buffer.from(text))).toEqual({ text });
  });

  test('that is not text is refused, and nothing throws', async () => {
    expect(decodeDatagram(Buffer.from([0xff, 0xfe]))).toBeUndefined();
    await fc.assert(fc.property(fc.uint8Array(), (bytes) => void decodeDatagram(bytes)));
  });
});

describe('a local timestamp', () => {
  const hourMs = 3_600_000;

  test('is formatted like the classic program does', () => {
    expect(formatLocalTime(Date.UTC(2026, 11, 20, 18, 53, 21, 999), hourMs)).toBe(
      '20/12/2026 19:53:21',
    );
  });

  test('is parsed to the second', async () => {
    const lastMs = Date.UTC(9_999, 11, 30);
    await fc.assert(
      fc.property(fc.nat(lastMs), fc.integer({ min: -12, max: 14 }), (wallMs, hours) => {
        const text = formatLocalTime(wallMs, hours * hourMs);
        expect(isLocalTime(text)).toBe(true);
        expect(parseLocalTime(text, hours * hourMs)).toBe(Math.floor(wallMs / 1_000) * 1_000);
      }),
    );
  });

  test.each(['31/02/2026 00:00:00', '20/13/2026 00:00:00', '20/12/2026 24:00:00'])(
    '%s does not exist',
    (text) => expect(isLocalTime(text)).toBe(false),
  );

  test.each(['20/12/2026 1:00:00', '2026-12-20 18:53:21', '', '20/12/2026 18:53:211'])(
    '%j has another format',
    (text) => expect(isLocalTime(text)).toBe(false),
  );
});
