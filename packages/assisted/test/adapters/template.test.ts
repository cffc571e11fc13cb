/** Templates read the output of other programs, and no input makes them slow. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { findAddress, findAddresses } from '../../src/adapters/partial-address.js';
import { compileTemplate, readCharactersMax, type Template } from '../../src/adapters/template.js';

function compile(text: string, where: 'whole' | 'within' = 'whole'): Template {
  const compiled = compileTemplate(text, where);
  if (!compiled.ok) throw new Error(compiled.error);
  return compiled.value;
}

/** The error message for a template. */
function errorOf(text: string): string {
  const compiled = compileTemplate(text, 'whole');
  return compiled.ok ? 'nothing' : compiled.error;
}

describe('a template of a message', () => {
  const dead = compile('Dead Node:{dead-ip}:{dead-port}:{time}:{ip}');

  test('returns the fields of texts that match completely', () => {
    const fields = {
      'dead-ip': '127.0.0.1',
      'dead-port': '6003',
      time: '1770000000.5',
      ip: '127.0.0.1',
    };
    expect(dead.read('Dead Node:127.0.0.1:6003:1770000000.5:127.0.0.1')).toEqual(fields);
    expect(dead.read('Dead Node:127.0.0.1:6003:1770000000.5:127.0.0.1:6001')).toBeUndefined();
    expect(dead.read('A Dead Node:127.0.0.1:6003:1770000000.5:127.0.0.1')).toBeUndefined();
  });

  test('writes what it can read', async () => {
    const octet = fc.integer({ min: 0, max: 255 });
    const ip = fc.tuple(octet, octet, octet, octet).map((parts) => parts.join('.'));
    const port = fc.integer({ min: 1, max: 65_535 }).map(String);
    const time = fc.integer({ min: 1, max: 2 ** 31 }).map(String);
    await fc.assert(
      fc.property(ip, port, time, ip, (deadIp, deadPort, at, reporter) => {
        const fields = { 'dead-ip': deadIp, 'dead-port': deadPort, time: at, ip: reporter };
        expect(dead.read(dead.write(fields) ?? '')).toEqual(fields);
      }),
    );
  });

  test('matches other braces, dots and brackets literally', () => {
    const json = compile('{"type": "hello", "from": ["{ip}", {port}]}');
    expect(json.read('{"type": "hello", "from": ["127.0.0.1", 6001]}')).toEqual({
      ip: '127.0.0.1',
      port: '6001',
    });
    expect(json.read('{"type": "hello", "from": "127.0.0.1", 6001}')).toBeUndefined();
  });

  test('recognizes the start of its texts', () => {
    const gossip = compile('{time}:{ip}:{port}:GOSSIP{number}');
    const text = '1770000000.25:127.0.0.1:6001:GOSSIP12';
    for (let end = text.indexOf(':') + 1; end <= text.length; end += 1) {
      expect(gossip.begins(text.slice(0, end)), text.slice(0, end)).toBe(true);
    }
    for (const other of [
      '1770',
      '127.0.0.1:6001',
      'New',
      `${text}x`,
      '1770000000.25:127.0.0.1:GO',
    ]) {
      expect(gossip.begins(other), other).toBe(false);
    }
  });
});

describe('a template of a log line', () => {
  test.each([
    ['from ("127.0.0.1", 6001)', '127.0.0.1', 6001],
    ["from ('127.0.0.1', 6001)", '127.0.0.1', 6001],
    ['from 127.0.0.1:6001', '127.0.0.1', 6001],
    ['from 127.0.0.1,6001', '127.0.0.1', 6001],
    ['from localhost:6001', '127.0.0.1', 6001],
    ['from /127.0.0.1:6001', '127.0.0.1', 6001],
    ['from [::1]:6001', '::1', 6001],
    ['from 127.0.0.1', '127.0.0.1', undefined],
  ])('finds the sender in `got it %s!`', (words, ip, port) => {
    const fields = compile('{message} from {from}', 'within').read(`got it ${words}!`);
    expect(fields?.message).toBe('got it');
    expect(findAddress(fields?.from ?? '')).toEqual({ ip, port });
  });

  test.each([
    '2024-03-01T10:00:00.123Z',
    '2024-03-01 10:00:00,123',
    '[2024-03-01 10:00:00.123]',
    '10:00:00',
    '1709287200.123',
    'Fri Mar  1 10:00:00 2024',
    '01/03/2024, 10:00:00 AM',
  ])('finds the time in `%s`', (time) => {
    const fields = compile('{clock}{*} received {text}', 'within').read(`${time} - received hi`);
    expect(fields).toEqual({ clock: time.replace(/[[\]]/g, ''), text: 'hi' });
  });

  test('ignores colors, and matches any whitespace', () => {
    const escapeCode = String.fromCharCode(27);
    const line = `${escapeCode}[32mNew  peer:\t127.0.0.1:6001${escapeCode}[0m`;
    expect(compile('New peer: {peer}', 'within').read(line)).toEqual({ peer: '127.0.0.1:6001' });
  });

  test('can be a regular expression, with underscores for hyphens', () => {
    const dead = compile('/(?:lost|dead): (?<dead_ip>\\S+) (?<dead_port>\\d+)/', 'within');
    expect(dead.fields).toEqual(new Set(['dead-ip', 'dead-port']));
    expect(dead.read('x dead: 127.0.0.1 6001')).toEqual({
      'dead-ip': '127.0.0.1',
      'dead-port': '6001',
    });
  });
});

test('template errors say how to fix them', () => {
  expect(errorOf('{ip}:{prot}')).toMatch(/no field `prot`: use one of ip, port/);
  expect(errorOf('{ip}:{ip}')).toMatch(/`ip` is used twice: write \{\*\}/);
  expect(errorOf('/(?<ip>/')).toMatch(/correct the regular expression/);
  expect(errorOf('/(?<where>.*)/')).toMatch(/no field `where`/);
  expect(errorOf('/(?<ip>a)(?=b)/')).toMatch(/remove look-arounds/);
});

test.each([
  ['{text} from {from} to {peer} at {*}: {number}', 'from 127.0.0.1 to '],
  ['{message}a{text}a{peers}a{*}b', 'a'],
  ['{text}a{peers}a{*}a{from}!', 'a'],
  ['{clock} {message}: {number}!', '10:00:00 '],
  ['/^(?<text>(a+)+)b$/', 'a'],
  ['/(?<text>.*)x.*x.*x.*y/', 'x'],
])('`%s` handles a hostile line quickly', (text, hostile) => {
  const line = hostile.repeat(1_000_000 / hostile.length);
  const compiled = compile(text, 'within');
  const beganMs = performance.now();
  expect(compiled.read(line)).toBeUndefined();
  // With quadratic time this would take a tenth of a second, with cubic time hours.
  expect(performance.now() - beganMs).toBeLessThan(1_000);
});

test('text beyond the limit is ignored', () => {
  const line = `${' '.repeat(readCharactersMax)}hello 5`;
  expect(compile('hello {number}', 'within').read(line)).toBeUndefined();
  expect(compile('hello {number}', 'within').read(line.slice(7))).toEqual({ number: '5' });
  expect(compile('hello{text}').read(`hello${line}`)).toBeUndefined();
});

test('addresses are found with their positions, and times are not taken for ports', () => {
  const text = 'Dead:127.0.0.1:1770000000.5:127.0.0.2,127.0.0.3:80, {"ip":"127.0.0.4","port":6001}';
  const found = findAddresses(text);
  expect(found.map(({ ip, port }) => [ip, port])).toEqual([
    ['127.0.0.1', undefined],
    ['127.0.0.2', undefined],
    ['127.0.0.3', 80],
    ['127.0.0.4', 6001],
  ]);
  for (const { host, hostAt, port, portAt } of found) {
    expect(text.startsWith(host, hostAt)).toBe(true);
    if (portAt !== undefined) expect(text.startsWith(String(port), portAt)).toBe(true);
  }
});

test.each([
  ['127.0.0.1 6001 127.0.0.2 6002', [6001, 6002]],
  ['localhost#6001:localhost#6002', [6001, 6002]],
  ['127.0.0.1#6001, node-127.0.0.2-6002.txt', [6001, 6002]],
  [
    '127.0.0.1 2026-12-22, 127.0.0.2 1770000000, 127.0.0.3 5 peers',
    [undefined, undefined, undefined],
  ],
])('in `%s`, only what may be a port belongs to an IP', (text, ports) => {
  expect(findAddresses(text).map(({ port }) => port)).toEqual(ports);
});
