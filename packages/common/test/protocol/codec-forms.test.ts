/** Every message format of the protocol, with its decoded message. */

import { describe, expect, test } from 'vitest';
import { parseNodeIds } from '../../src/address.js';
import { decodeStandard, encode } from '../../src/protocol/codec.js';
import type { ConnectRefusal } from '../../src/reasons.js';
import { toAddress } from '../addresses.js';
import { expectDecoded, expectMalformed, sampleTimestamp } from './codec-assertions.js';

describe('registration, ip:port', () => {
  test.each([
    ['127.0.0.1:6001', '127.0.0.1:6001', false],
    ['[::1]:6001', '[::1]:6001', false],
    ['127.0.0.1:6001:Hearsay/1', '127.0.0.1:6001', true],
    ['[::1]:6001:Hearsay/1', '[::1]:6001', true],
  ])('%s', (text, peer, isTagged) => {
    expectDecoded(text, { kind: 'register', peer: toAddress(peer), isTagged });
    expect(encode({ kind: 'register', peer: toAddress(peer), isTagged })).toBe(text);
  });

  test.each([
    ...[
      '127.0.0.1',
      '127.0.0.1:',
      '127.0.0.1:0',
      '127.0.0.1:65536',
      '127.0.0.1:06001',
      '[::1]',
      '[::1]:',
    ],
    ...['127.0.0.1:6001:', '127.0.0.1:6001:x', '127.0.0.1:6001:Hearsay/2', '127.0.0.1:Hearsay/1'],
    ...['127.0.0.1:6001:Hearsay/1:Hearsay/1', '[::1]x:6001', '127.0.0.1:6001 '],
  ])('%j is malformed', (text) => {
    expectMalformed(text, 'registration');
  });
});

describe('peer list, a:1,b:2,…,me:3', () => {
  test('keeps its order, with the receiver last', () => {
    const text = '127.0.0.1:6001,[::1]:6002,127.0.0.1:6000';
    expectDecoded(text, { kind: 'peer-list', peers: text.split(',') });
  });

  test('can contain duplicates, as classic seeds send them', () => {
    expect(parseNodeIds('127.0.0.1:1,127.0.0.1:1')).toEqual(['127.0.0.1:1', '127.0.0.1:1']);
  });

  test.each(['127.0.0.1:6001,', ',127.0.0.1:6001', '127.0.0.1:6001,,'])(
    'may contain an empty item (%s)',
    (text) => {
      expect(parseNodeIds(text)).toEqual(['127.0.0.1:6001']);
    },
  );

  test('with one address is recognized by its trailing comma', () => {
    expectDecoded('127.0.0.1:6001,', { kind: 'peer-list', peers: ['127.0.0.1:6001'] });
  });

  test.each([
    '127.0.0.1:6001,127.0.0.1',
    '127.0.0.1:6001,x',
    '127.0.0.1:6001, 127.0.0.1:6002',
    '127.0.0.1:6001,127.0.0.1:6002:Hearsay/1',
  ])('%j contains an invalid address and is not a list', (text) => {
    expectMalformed(text, 'peer list');
    expect(parseNodeIds(text)).toBeUndefined();
  });

  test.each(['', ',', ',,,'])('%j is empty and not a list', (text) => {
    expect(parseNodeIds(text)).toBeUndefined();
  });
});

describe('connect requests', () => {
  test.each([
    ['New Connect Request From:127.0.0.1:6001', '127.0.0.1:6001', false],
    ['New Connect Request From:[::1]:6001', '[::1]:6001', false],
    ['New Connect Request From:127.0.0.1:6001:Hearsay/1', '127.0.0.1:6001', true],
  ])('%s', (text, from, isTagged) => {
    expectDecoded(text, { kind: 'connect-request', from: toAddress(from), isTagged });
    expect(encode({ kind: 'connect-request', from: toAddress(from), isTagged })).toBe(text);
  });

  test.each([
    ...[
      'New Connect Request From',
      'New Connect Request From:',
      'New Connect Request From:127.0.0.1',
    ],
    ...['New Connect Request From:6001', 'New Connect Request From:127.0.0.1:6001:x'],
    ...['New Connect Request From:Hearsay/1', 'New Connect Request From:127.0.0.1:70000'],
  ])('%j is malformed', (text) => {
    expectMalformed(text, 'connect request');
  });

  test('accepted, without further text', () => {
    expectDecoded('New Connect Accepted', { kind: 'connect-accepted' });
    expectMalformed('New Connect Accepted:', 'acceptance');
    expectMalformed('New Connect Accepted:127.0.0.1:6001', 'acceptance');
  });

  test('refused, with or without a reason', () => {
    expectDecoded('New Connect Refused:duplicate', {
      kind: 'connect-refused',
      reason: 'duplicate',
    });
    expectDecoded('New Connect Refused:full: 64 of 64', {
      kind: 'connect-refused',
      reason: 'full: 64 of 64' as ConnectRefusal,
    });
    expectDecoded(`New Connect Refused:${'x'.repeat(64)}`, {
      kind: 'connect-refused',
      reason: 'x'.repeat(64) as ConnectRefusal,
    });
    for (const reason of ['x'.repeat(65), 'é', '\x7f', 'a\tb']) {
      expectMalformed(`New Connect Refused:${reason}`, 'refusal');
    }
    expectDecoded('New Connect Refused', { kind: 'connect-refused', reason: '' as ConnectRefusal });
    expectDecoded('New Connect Refused:', {
      kind: 'connect-refused',
      reason: '' as ConnectRefusal,
    });
  });
});

describe('A10: liveness', () => {
  test("the assignment's request, without a port", () => {
    expectDecoded(`Liveness Request:${sampleTimestamp}:10.0.0.7`, {
      kind: 'liveness-request',
      timestamp: sampleTimestamp,
      ip: '10.0.0.7',
    });
  });

  test('a request with a port, for IPv4 and IPv6', () => {
    const head = { kind: 'liveness-request', timestamp: sampleTimestamp } as const;
    expectDecoded(`Liveness Request:${sampleTimestamp}:10.0.0.7:6001`, {
      ...head,
      ip: '10.0.0.7',
      port: 6_001,
    });
    expectDecoded(`Liveness Request:${sampleTimestamp}:[::1]:6001`, {
      ...head,
      ip: '::1',
      port: 6_001,
    });
    expectDecoded(`Liveness Request:${sampleTimestamp}:[::1]`, { ...head, ip: '::1' });
  });

  test.each([
    [`${sampleTimestamp}:10.0.0.7:10.0.0.8`, { ip: '10.0.0.7', ownIp: '10.0.0.8' }],
    [
      `${sampleTimestamp}:10.0.0.7:6001:10.0.0.8`,
      { ip: '10.0.0.7', port: 6_001, ownIp: '10.0.0.8' },
    ],
    [
      `${sampleTimestamp}:10.0.0.7:10.0.0.8:6002`,
      { ip: '10.0.0.7', ownIp: '10.0.0.8', ownPort: 6_002 },
    ],
    [
      `${sampleTimestamp}:10.0.0.7:6001:10.0.0.8:6002`,
      { ip: '10.0.0.7', port: 6_001, ownIp: '10.0.0.8', ownPort: 6_002 },
    ],
    [
      `${sampleTimestamp}:[::1]:6001:[::2]:6002`,
      { ip: '::1', port: 6_001, ownIp: '::2', ownPort: 6_002 },
    ],
    [`${sampleTimestamp}:[::1]:[::2]`, { ip: '::1', ownIp: '::2' }],
  ])('the reply %s', (fields, rest) => {
    expectDecoded(`Liveness Reply:${fields}`, {
      kind: 'liveness-reply',
      timestamp: sampleTimestamp,
      ...rest,
    });
  });

  test.each(['1700000000', '1700000000.1', '001700000000', '5001', '1700000000.123456789'])(
    'the timestamp %s is repeated unchanged',
    (timestamp) => {
      const request = decodeStandard(`Liveness Request:${timestamp}:10.0.0.7:6001`);
      if (!request.ok || request.value.kind !== 'liveness-request') throw new Error(timestamp);
      const reply = encode({
        ...request.value,
        kind: 'liveness-reply',
        ownIp: '10.0.0.8',
        ownPort: 6_002,
      });
      expect(reply).toBe(`Liveness Reply:${timestamp}:10.0.0.7:6001:10.0.0.8:6002`);
    },
  );

  test.each([
    ['Liveness Request', 'liveness request'],
    ['Liveness Request:', 'liveness request'],
    [`Liveness Request:${sampleTimestamp}`, 'liveness request'],
    [`Liveness Request:${sampleTimestamp}:x`, 'liveness request'],
    ['Liveness Request:now:10.0.0.7', 'liveness request'],
    [`Liveness Request:${sampleTimestamp}:10.0.0.7:`, 'liveness request'],
    [`Liveness Request:${sampleTimestamp}:10.0.0.7:70000`, 'liveness request'],
    [`Liveness Request:${sampleTimestamp}:10.0.0.7:6001:6002`, 'liveness request'],
    [`Liveness Reply:${sampleTimestamp}:10.0.0.7:6001`, 'liveness reply'],
    [`Liveness Reply:${sampleTimestamp}:10.0.0.7:6001:10.0.0.8:0`, 'liveness reply'],
    [`Liveness Reply:${sampleTimestamp}:10.0.0.7:70000:10.0.0.8:6002`, 'liveness reply'],
    [`Liveness Reply:${sampleTimestamp}:10.0.0.7:6001:10.0.0.8:6002:1`, 'liveness reply'],
    [`Liveness Reply:${sampleTimestamp}:10.0.0.7:6001:10.0.0.8:`, 'liveness reply'],
    // With a backtracking pattern, this took a hundred times longer than other messages.
    [`Liveness Reply:1:1.1:${'.'.repeat(900)}x`, 'liveness reply'],
  ])('%j is malformed', (text, what) => {
    expectMalformed(text, what);
  });
});

describe('A11: dead node', () => {
  const head = { kind: 'dead-node', isForwarded: false, isTagged: false } as const;

  test.each([
    // The assignment's formats, with and without the dead node's port (2025, 2024).
    [
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8`,
      { ip: '10.0.0.7', port: 6_001, timestamp: sampleTimestamp, reporterIp: '10.0.0.8' },
    ],
    [
      `10.0.0.7:${sampleTimestamp}:10.0.0.8`,
      { ip: '10.0.0.7', timestamp: sampleTimestamp, reporterIp: '10.0.0.8' },
    ],
    // Hearsay's formats, with optional ports.
    [
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:6002`,
      {
        ip: '10.0.0.7',
        port: 6_001,
        timestamp: sampleTimestamp,
        reporterIp: '10.0.0.8',
        reporterPort: 6_002,
      },
    ],
    [
      `10.0.0.7:${sampleTimestamp}:10.0.0.8:6002`,
      { ip: '10.0.0.7', timestamp: sampleTimestamp, reporterIp: '10.0.0.8', reporterPort: 6_002 },
    ],
    [
      `[::1]:6001:${sampleTimestamp}:[::2]:6002`,
      {
        ip: '::1',
        port: 6_001,
        timestamp: sampleTimestamp,
        reporterIp: '::2',
        reporterPort: 6_002,
      },
    ],
    [
      `[::1]:${sampleTimestamp}:[::2]`,
      { ip: '::1', timestamp: sampleTimestamp, reporterIp: '::2' },
    ],
    // Timestamps that could be ports are recognized by the fields after them.
    [
      '10.0.0.7:1700000000:10.0.0.8',
      { ip: '10.0.0.7', timestamp: '1700000000', reporterIp: '10.0.0.8' },
    ],
    ['10.0.0.7:5001:10.0.0.8', { ip: '10.0.0.7', timestamp: '5001', reporterIp: '10.0.0.8' }],
    [
      '10.0.0.7:5001:10.0.0.8:6002',
      { ip: '10.0.0.7', timestamp: '5001', reporterIp: '10.0.0.8', reporterPort: 6_002 },
    ],
    [
      '10.0.0.7:6001:5001:10.0.0.8',
      { ip: '10.0.0.7', port: 6_001, timestamp: '5001', reporterIp: '10.0.0.8' },
    ],
  ])('%s', (fields, rest) => {
    expectDecoded(`Dead Node:${fields}`, { ...head, ...rest });
    expectDecoded(`Dead Node Forwarded:${fields}`, { ...head, ...rest, isForwarded: true });
    expectDecoded(`Dead Node:${fields}:Hearsay/1`, { ...head, ...rest, isTagged: true });
  });

  test.each([
    ...[
      '',
      '10.0.0.7',
      `10.0.0.7:${sampleTimestamp}`,
      `10.0.0.7:6001:${sampleTimestamp}`,
      `x:6001:${sampleTimestamp}:10.0.0.8`,
    ],
    ...[
      `10.0.0.7:0:${sampleTimestamp}:10.0.0.8`,
      `10.0.0.7:65536:${sampleTimestamp}:10.0.0.8`,
      `10.0.0.7:06001:${sampleTimestamp}:10.0.0.8`,
    ],
    '10.0.0.7:6001:now:10.0.0.8',
    ...[
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:0`,
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:70000`,
      `10.0.0.7:6001:${sampleTimestamp}:x:6002`,
    ],
    ...[
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:6002:1`,
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:6002:Hearsay/2`,
      `10.0.0.7:6001:${sampleTimestamp}:10.0.0.8:`,
    ],
    ...[
      '10.0.0.7:6001:1234567890123:10.0.0.8',
      '10.0.0.7:6001:1.1234567890:10.0.0.8',
      '10.0.0.7:-1:10.0.0.8',
    ],
  ])('Dead Node:%s is malformed', (fields) => {
    expectMalformed(`Dead Node:${fields}`, 'dead report');
  });

  test('the title alone is malformed', () => {
    expectMalformed('Dead Node', 'dead report');
    expectMalformed('Dead Node Forwarded', 'dead report');
  });
});

describe('extensions', () => {
  test('a list of names, possibly empty', () => {
    expectDecoded('Extensions:', { kind: 'extensions', names: [] });
    expectDecoded('Extensions:a', { kind: 'extensions', names: ['a'] });
    expectDecoded('Extensions:signed/1,digests-2.0', {
      kind: 'extensions',
      names: ['signed/1', 'digests-2.0'],
    });
    expectDecoded(`Extensions:${'x'.repeat(32)}`, { kind: 'extensions', names: ['x'.repeat(32)] });
  });

  test.each([
    'Extensions',
    'Extensions:,',
    'Extensions:a,',
    'Extensions:a b',
    'Extensions:a:b',
    'Extensions:é',
    `Extensions:${'x'.repeat(33)}`,
  ])('%j is malformed', (text) => {
    expectMalformed(text, 'extensions');
  });
});
