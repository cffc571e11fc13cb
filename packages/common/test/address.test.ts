import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  addressOf,
  formatAddress,
  formatEndpoint,
  formatIp,
  isWildcardIp,
  parseAddress,
  parseIp,
  parsePort,
  sameAddress,
} from '../src/address.js';
import { anyAddress, anyIp, toAddress } from './addresses.js';

function mendOf(text: string): string | undefined {
  const address = parseAddress(text);
  return address.ok ? undefined : address.error;
}

describe("a node's ID is IP:port", () => {
  test('every address is parsed from its own text', async () => {
    await fc.assert(
      fc.property(anyAddress, (address) => {
        expect(parseAddress(formatAddress(address))).toEqual({ ok: true, value: address });
        expect(addressOf(formatAddress(address))).toEqual(address);
      }),
    );
  });

  test('two IDs are equal exactly if their addresses are', async () => {
    const near = fc.record({
      ip: fc.constantFrom('127.0.0.1', '127.0.0.11', '::1', '::11'),
      port: fc.constantFrom(1, 11, 5_001),
    });
    await fc.assert(
      fc.property(near, near, (a, b) => {
        expect(sameAddress(a, b)).toBe(formatAddress(a) === formatAddress(b));
      }),
    );
  });

  test('addressOf throws for an ID that this program has not formatted', () => {
    expect(() => addressOf('127.0.0.1')).toThrow('not a node id: 127.0.0.1');
  });
});

describe('IPv6 addresses are canonical and in brackets', () => {
  test.each([
    ['[::1]:5001', '[::1]:5001'],
    ['[0:0:0:0:0:0:0:1]:5001', '[::1]:5001'],
    ['[0000:0000:0000:0000:0000:0000:0000:0001]:5001', '[::1]:5001'],
    ['[2001:DB8::ABCD]:5001', '[2001:db8::abcd]:5001'],
    ['[2001:db8:0:0:1:0:0:1]:5001', '[2001:db8::1:0:0:1]:5001'],
    ['[2001:db8:0:1:1:1:1:1]:5001', '[2001:db8:0:1:1:1:1:1]:5001'],
    ['[::ffff:192.0.2.1]:5001', '192.0.2.1:5001'],
    ['[::]:5001', '[::]:5001'],
  ])('%s is %s', (text, canonical) => {
    expect(formatAddress(toAddress(text))).toBe(canonical);
  });

  test.each(['::1:5001', '2001:db8::1:5001', 'fe80::1', '::', '::ffff:192.0.2.1:5001'])(
    '%s is ambiguous, and the error says to use brackets',
    (text) => {
      expect(mendOf(text)).toContain('[::1]:5001');
    },
  );

  test('brackets are optional for an IP without a port, and are added in output', () => {
    expect(parseIp('[2001:DB8::1]')).toBe('2001:db8::1');
    expect(parseIp('2001:DB8::1')).toBe('2001:db8::1');
    expect(formatIp('2001:db8::1')).toBe('[2001:db8::1]');
    expect(formatIp('127.0.0.1')).toBe('127.0.0.1');
    expect(formatEndpoint('::1', undefined)).toBe('[::1]');
    expect(formatEndpoint('::1', 5_001)).toBe('[::1]:5001');
  });
});

describe('an IP is IPv4 or IPv6', () => {
  test.each(['0.0.0.0', '127.0.0.1', '255.255.255.255', '10.20.199.249', '1.2.3.4'])(
    '%s is valid',
    (text) => {
      expect(parseIp(text)).toBe(text);
    },
  );

  test.each([
    ...['', '127.0.0', '127.0.0.1.1', '256.0.0.1', '1.2.3.260', '01.2.3.4', '1.2.3.04', '1.2.3.-4'],
    ...['127.1', '2130706433', '0x7f.0.0.1', '127.0.0.1 ', ' 127.0.0.1', '127.0.0.1\n', '１.2.3.4'],
    ...['localhost', 'example.org', '[127.0.0.1]', '[::1', '::1]', '[]', ':', ':::', '1::2::3'],
    ...[
      '::g',
      '12345::',
      '1:2:3:4:5:6:7',
      '1:2:3:4:5:6:7:8:9',
      'fe80::1%eth0',
      '::1.2.3',
      '[[::1]]',
    ],
    ...['::1/64', '::1?', '::1#', '@::1'],
  ])('%j is invalid', (text) => {
    expect(parseIp(text)).toBeUndefined();
  });

  test('only the two wildcards stand for all addresses of a machine', () => {
    const wildcards = ['0.0.0.0', '0:0:0:0:0:0:0:0', '127.0.0.1', '::1', '0.0.0.1'];
    expect(wildcards.map((ip) => isWildcardIp(parseIp(ip) as string))).toEqual([
      true,
      true,
      false,
      false,
      false,
    ]);
  });
});

describe('a port is a number from 1 to 65535', () => {
  test.each([1, 2, 5_001, 65_534, 65_535])('%i is valid', (port) => {
    expect(parsePort(String(port))).toBe(port);
    expect(toAddress(`127.0.0.1:${port}`).port).toBe(port);
  });

  test.each([
    ...['0', '65536', '65537', '70000', '99999', '100000', '4294972297', '1e3', '0x1389', '5001.0'],
    ...['05001', '00', '+5001', '-5001', '-1', '', ' 5001', '5001 ', '5001\n', '５００１', 'NaN'],
    ...['Infinity', '5001x', '5001:5002'],
  ])('%j is invalid, and the error names the range', (text) => {
    expect(parsePort(text)).toBeUndefined();
    expect(parseAddress(`127.0.0.1:${text}`)).toEqual({
      ok: false,
      error: 'use a port from 1 to 65535',
    });
  });
});

describe('invalid addresses are reported with a fix', () => {
  test.each([
    ['localhost:5001', '127.0.0.1 instead of localhost'],
    ['localhost', '127.0.0.1 instead of localhost'],
    ['127.0.0.1', 'add a port, like 127.0.0.1:5001'],
    ['[::1]', 'add a port, like [::1]:5001'],
    ['127.0.0.1:', 'from 1 to 65535'],
    ['', 'write IP:port'],
    [':5001', 'write IP:port'],
    ['5001', 'write IP:port'],
    ['example.org:5001', 'write IP:port'],
    ['[::1]5001', 'write IP:port'],
    ['[127.0.0.1]:5001', 'write IP:port'],
    ['::1:5001', 'write IPv6 in brackets'],
  ])('%j: %s', (text, fix) => {
    expect(parseAddress(text)).toMatchObject({
      ok: false,
      error: expect.stringContaining(fix),
    });
  });

  test('the parser never throws, and accepted addresses are canonical', async () => {
    const pieces = fc.constantFrom(
      '127.0.0.1',
      '::1',
      '[',
      ']',
      ':',
      '5001',
      '0',
      '.',
      '\n',
      '%',
      'f',
      'é',
    );
    const text = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.array(pieces).map((some) => some.join('')),
    );
    await fc.assert(
      fc.property(text, (garbage) => {
        const address = parseAddress(garbage);
        if (address.ok) expect(parseAddress(formatAddress(address.value))).toEqual(address);
        else expect(address.error).not.toBe('');
      }),
      { numRuns: 2_000 },
    );
  });

  test('a parsed IP parses to itself', async () => {
    await fc.assert(
      fc.property(fc.oneof(anyIp, fc.ipV6()), (text) => {
        const ip = parseIp(text) as string;
        expect(parseIp(ip)).toBe(ip);
        expect(parseIp(formatIp(ip))).toBe(ip);
      }),
    );
  });
});
