/** The lab says what a program's own nodes would say: a real message with other values. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { dialectSchema } from '../../src/adapters/dialect.js';
import { unwrapMessages } from '../../src/adapters/envelope.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import { MessageWriter } from '../../src/adapters/message-writer.js';

const sender = { ip: '127.0.0.1', port: 30_001 };

function writerFor(dialect: object, examples: object = {}): MessageWriter {
  return new MessageWriter(new MessageCodec(dialectSchema.parse(dialect)), examples);
}

beforeEach(() => {
  vi.useFakeTimers({ now: new Date(2026, 1, 3, 4, 5, 6, 789) });
});
afterEach(() => vi.useRealTimers());

describe('a repeated message', () => {
  test.each([
    ['{time}:{ip}:{port}:{number}', '1770000000.123:127.0.0.1:20001:7', /^1770\d{6}\.789:127/],
    ['{time}:{ip}:{port}:{number}', '1770000000:127.0.0.1:20001:7', /^1770\d{6}:127/],
    ['{time}:{ip}:{port}:{number}', '1770000000123:127.0.0.1:20001:7', /^1770\d{6}789:127/],
    ['{clock}:{ip}:{port}:{number}', '20260101_230315:127.0.0.1:20001:7', /^20260203_040506:/],
    ['{clock}:{ip}:{port}:{number}', '23.03.15:127.0.0.1:20001:7', /^04\.05\.06:127/],
    [
      '{clock}:{ip}:{port}:{number}',
      '21-12-2026 23-05-09:127.0.0.1:20001:7',
      /^03-02-2026 04-05-06:/,
    ],
    [
      '[{clock}] {ip}:{port}:{number}',
      '[2026-01-01 23:03:15] 127.0.0.1:20001:7',
      /^\[2026-02-03 04:/,
    ],
  ])('has its time in the form of the program: %s', (gossip, example, expected) => {
    const text = writerFor({ gossip }, { gossip: example }).write('gossip', { sender, number: 3 });
    expect(text).toMatch(expected);
    expect(text).toMatch(/127\.0\.0\.1:30001:3$/);
  });

  test('keeps its end, and everything that the lab does not know', () => {
    const dialect = { connect: 'HELLO {ip} {port} {*}' };
    const connect = 'HELLO 127.0.0.1 20001 v2\r\n';
    const text = writerFor(dialect, { connect }).write('connect', { sender });
    expect(text).toBe('HELLO 127.0.0.1 30001 v2\r\n');
  });

  test('is padded to the same length', () => {
    const connect = 'HELLO 2001'.padEnd(64);
    const text = writerFor({ connect: 'HELLO {port}' }, { connect }).write('connect', { sender });
    expect(text).toBe('HELLO 30001'.padEnd(64));
  });

  test('names its sender wherever the program does', () => {
    const dialect = { gossip: '{*}>{time}:{ip}:{port}:{number}' };
    const gossip = '127.0.0.1:20001>1770000000:127.0.0.1:20001:7';
    const writer = writerFor(dialect, { gossip });
    expect(writer.write('gossip', { sender, number: 3 })).toMatch(
      /^127\.0\.0\.1:30001>.*:30001:3$/,
    );
  });

  test('names the dead peer wherever the program does', () => {
    const dialect = { 'dead-node': 'Dead:{dead-ip}:{dead-port}:{time}:{port} drop={*} by={*}.' };
    const example = 'Dead:127.0.0.1:20002:1770000000.20002:20001 drop=20002 by=20001.';
    const dead = { ip: '127.0.0.1', port: 20_001 };
    const writer = writerFor(dialect, { 'dead-node': example });
    expect(writer.write('dead-node', { sender, dead, time: '1770000009' })).toBe(
      'Dead:127.0.0.1:20001:1770000009:30001 drop=20001 by=30001.',
    );
  });

  test('has the right length before it, and stays a pickled tuple', () => {
    const dialect = { connect: '["CONNECT","{ip}",{port}]' };
    const pickled = '\x80\x04\x8c\x07CONNECT\x94\x8c\t127.0.0.1\x94M\x21\x4e\x87\x94.';
    const connect = `\0\0\0${String.fromCharCode(pickled.length)}${pickled}`;
    const text = writerFor(dialect, { connect }).write('connect', { sender }) ?? '';
    expect(unwrapMessages(text)?.[0]?.text).toBe('["CONNECT","127.0.0.1",30001]');
    expect(text).toMatch(/\x87\x94?\.$/);
  });
});

test('without an example, the first real message is repeated; before it, the template is filled in', () => {
  const writer = writerFor({ connect: 'Hi {ip}:{port}', accepted: 'Yes {*} {ip}' });
  expect(writer.write('connect', { sender })).toBe('Hi 127.0.0.1:30001');
  expect(writer.write('accepted', { sender })).toBeUndefined();
  writer.learn('accepted', 'Yes master 127.0.0.1\n');
  writer.learn('accepted', 'Yes again 127.0.0.1\n');
  expect(writer.write('accepted', { sender })).toBe('Yes master 127.0.0.1\n');
});

test('gossip with its own digest is not repeated, since a second one would count as known', () => {
  const digest = '9e107d9d372bb6826bd81d3542a419d6';
  const gossip = `{"id":"5.5:127.0.0.1:1","hash":"${digest}"}`;
  const writer = writerFor({ gossip: '{"id":"{time}:{ip}:{number}","hash":"{*}"}' }, { gossip });
  expect(writer.write('gossip', { sender, number: 1 })).toBeUndefined();
});

test.each([
  [{}, {}, "add a real one to the adapter's `examples`"],
  [{}, { connect: 'Hello' }, 'the example in the adapter does not match its template'],
  [{ connect: [] }, {}, 'give the adapter a complete template for it'],
])('with %j and the examples %j, the remedy is: %s', (dialect, examples, remedy) => {
  const problem = 'the grader does not know how this program says `connect`';
  expect(writerFor(dialect, examples).obstacleTo('connect')).toBe(`${problem}: ${remedy}`);
});
