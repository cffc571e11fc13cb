/** All gossip formats, and similar texts that are refused. */
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { decodeStandard, encode } from '../../src/protocol/codec.js';
import { formatTimestamp } from '../../src/protocol/message.js';
import { expectDecoded, expectMalformed, sampleTimestamp } from './codec-assertions.js';

describe('A7: gossip', () => {
  const head = { kind: 'gossip', timestamp: sampleTimestamp, ip: '10.0.0.7' } as const;

  test.each([
    [`${sampleTimestamp}:10.0.0.7:1`, { ...head, number: 1, isTitled: false }],
    [`${sampleTimestamp}:10.0.0.7:6001:1`, { ...head, port: 6_001, number: 1, isTitled: false }],
    [
      `${sampleTimestamp}:10.0.0.7:6001:GOSSIP1`,
      { ...head, port: 6_001, number: 1, isTitled: true },
    ],
    [
      `${sampleTimestamp}:[::1]:6001:GOSSIP1`,
      { ...head, ip: '::1', port: 6_001, number: 1, isTitled: true },
    ],
    [`${sampleTimestamp}:[::1]:1`, { ...head, ip: '::1', number: 1, isTitled: false }],
    ['1700000000:10.0.0.7:1', { ...head, timestamp: '1700000000', number: 1, isTitled: false }],
  ])('%s', (text, message) => {
    expectDecoded(text, message);
    expect(encode(message)).toBe(text);
  });

  test.each([
    ...[
      'hello',
      '',
      ' ',
      ':',
      '::',
      'a:b:c',
      '[',
      ']',
      '[::1]:5001',
      '[unclosed',
      'a,b,c',
      ',',
      '🦊 👩‍👩‍👧 ñ',
    ],
    ...[
      'Dead Node:10.0.0.7:1.0:10.0.0.8',
      '1.0:10.0.0.7:6001:GOSSIP1:again',
      'ends:Hearsay/1',
      ' spaces ',
    ],
  ])('a typed text %j is kept unchanged', (typed) => {
    for (const ip of ['10.0.0.7', '::1']) {
      const message = { ...head, ip, port: 6_001, number: 1, isTitled: true, text: typed };
      const endpoint = ip === '::1' ? '[::1]' : ip;
      expectDecoded(`${sampleTimestamp}:${endpoint}:6001:GOSSIP1:${typed}`, message);
    }
  });

  test('numbers are accepted up to messageNumberMax', () => {
    const { messageNumberMax } = LIMITS;
    for (const number of [0, messageNumberMax - 1, messageNumberMax]) {
      expectDecoded(`${sampleTimestamp}:10.0.0.7:6001:GOSSIP${number}`, {
        ...head,
        port: 6_001,
        number,
        isTitled: true,
      });
      expectDecoded(`${sampleTimestamp}:10.0.0.7:${number}`, { ...head, number, isTitled: false });
    }
    for (const number of [
      '9007199254740992',
      '9007199254740993',
      '9999999999999999',
      '18446744073709551616',
      '1'.repeat(400),
    ]) {
      expectMalformed(`${sampleTimestamp}:10.0.0.7:6001:GOSSIP${number}`, 'gossip');
      expectMalformed(`${sampleTimestamp}:10.0.0.7:${number}`, 'gossip');
    }
  });

  test.each([
    ...[
      sampleTimestamp,
      `${sampleTimestamp}:`,
      `${sampleTimestamp}:10.0.0.7`,
      `${sampleTimestamp}:10.0.0.7:`,
      `${sampleTimestamp}:x:1`,
      `${sampleTimestamp}:10.0.0.7:x`,
      `${sampleTimestamp}:10.0.0.7:-1`,
    ],
    ...[
      `${sampleTimestamp}:10.0.0.7:1.5`,
      `${sampleTimestamp}:10.0.0.7:1e3`,
      `${sampleTimestamp}:10.0.0.7:6001:`,
      `${sampleTimestamp}:10.0.0.7:6001:GOSSIP`,
    ],
    ...[
      `${sampleTimestamp}:10.0.0.7:6001:gossip1`,
      `${sampleTimestamp}:10.0.0.7:6001:GOSSIP-1`,
      `${sampleTimestamp}:10.0.0.7:6001:GOSSIP 1`,
    ],
    ...[
      `${sampleTimestamp}:10.0.0.7:0:GOSSIP1`,
      `${sampleTimestamp}:10.0.0.7:65536:GOSSIP1`,
      `${sampleTimestamp}:10.0.0.7:06001:1`,
    ],
    // Text is only allowed after `GOSSIPn`; otherwise it could be another field.
    ...[
      `${sampleTimestamp}:10.0.0.7:6001:1:hello`,
      `${sampleTimestamp}:10.0.0.7:6001:1:`,
      `${sampleTimestamp}:10.0.0.7:GOSSIP1:hello`,
    ],
  ])('%j is malformed', (text) => {
    expectMalformed(text, 'gossip');
  });

  test.each(['\0', '\t', '\r', '\x1b', '\x1f', '\x7f'])(
    'a text with a control character (%j) is refused',
    (character) => {
      expectMalformed(`${sampleTimestamp}:10.0.0.7:6001:GOSSIP1:a${character}b`, 'gossip');
      expectDecoded(`${sampleTimestamp}:10.0.0.7:6001:GOSSIP1:a b`, {
        ...head,
        port: 6001,
        number: 1,
        isTitled: true,
        text: 'a b',
      });
    },
  );

  test('a text that would more than double in length in a log is refused', () => {
    const head = `${sampleTimestamp}:10.0.0.7:6001:GOSSIP1:`;
    const room = 2 * LIMITS.messageBytesMax - head.length - '""'.length;
    const hidden = '\u202e'.repeat(Math.floor(room / '\\u{202e}'.length));
    const rest = 'x'.repeat(room - hidden.length * '\\u{202e}'.length);
    expect(decodeStandard(head + hidden + rest).ok).toBe(true);
    expectMalformed(`${head}${hidden}${rest}x`, 'gossip');
    expect(decodeStandard(head + '字'.repeat(300)).ok).toBe(true);
    expect(decodeStandard(head + '👩‍👩‍👧'.repeat(50)).ok).toBe(true);
    expect(decodeStandard(head + '\u00ad'.repeat(300)).ok).toBe(true);
  });

  test('a timestamp with more than twelve digits or nine decimals is refused', () => {
    expectDecoded('999999999999.999999999:10.0.0.7:1', {
      ...head,
      timestamp: '999999999999.999999999',
      number: 1,
      isTitled: false,
    });
    const beyond = ['1234567890123', '1.1234567890', '1.', '.1', '-1.0', '+1.0', '1.0.0', '1e9'];
    for (const timestamp of beyond) {
      expect(decodeStandard(`${timestamp}:10.0.0.7:1`)).toMatchObject({
        error: 'unknown message',
      });
    }
  });

  test("Hearsay's own timestamps are accepted", () => {
    for (const wallMs of [0, 1, 1_700_000_000_123, 253_402_300_799_999]) {
      expect(decodeStandard(`${formatTimestamp(wallMs)}:10.0.0.7:1`)).toMatchObject({ ok: true });
    }
  });
});
