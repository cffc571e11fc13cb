/** Received bytes become messages for the handler, and answers use the client's framing. */
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { ConnectionsHarness, RecordingHandler } from './connections-harness.js';

const register = '127.0.0.1:6001';

describe('validTextSilenceMs', () => {
  test('is the pause after which an unterminated message is complete', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, '127.0.0.1:50');
    harness.advance(LIMITS.validTextSilenceMs - 1);
    harness.receive(id, '01');
    harness.advance(LIMITS.validTextSilenceMs - 1);
    expect(harness.initialHandler.events).toEqual([]);
    harness.advance(1);
    expect(harness.initialHandler.events).toEqual(['message 127.0.0.1:5001']);
  });

  test('does not complete a text that cannot be decoded', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, 'Dead Node:127.0.0.1:6001:17');
    harness.advance(10 * LIMITS.validTextSilenceMs);
    harness.receive(id, '00000000.1:127.0.0.1');
    expect(harness.initialHandler.events).toEqual([]);
    harness.advance(LIMITS.validTextSilenceMs);
    expect(harness.initialHandler.events).toEqual([
      'message Dead Node:127.0.0.1:6001:1700000000.1:127.0.0.1',
    ]);
  });

  test('does not apply after a line feed', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, `hello\n${register}`);
    harness.advance(10 * LIMITS.invalidTextSilenceMs);
    expect(harness.initialHandler.events).toEqual(['message hello']);
    harness.receive(id, '\n');
    expect(harness.initialHandler.events).toEqual(['message hello', `message ${register}`]);
  });

  test('is not needed for the Hearsay tag, or if the handler recognizes the end', () => {
    const harness = new ConnectionsHarness();
    harness.receive(harness.accept(), `${register}:Hearsay/1`);
    expect(harness.initialHandler.events).toEqual([`message ${register}:Hearsay/1`]);
    const handler = new RecordingHandler();
    handler.isComplete = (_, text) => text.endsWith(',me');
    harness.receive(harness.dial(handler).id, 'a,b,me');
    expect(handler.events).toEqual(['opened', 'message a,b,me']);
  });
});

describe('invalidTextSilenceMs', () => {
  test('is the time after which undecodable text is passed to the handler', () => {
    const harness = new ConnectionsHarness();
    harness.receive(harness.accept(), 'half a mess');
    harness.advance(LIMITS.invalidTextSilenceMs - 1);
    expect(harness.initialHandler.events).toEqual([]);
    harness.advance(1);
    expect(harness.initialHandler.events).toEqual(['message half a mess']);
  });

  test('is the time after which invalid UTF-8 is dropped; the connection stays open', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, Buffer.from([0xff, 0xfe]));
    harness.advance(LIMITS.invalidTextSilenceMs - 1);
    expect(harness.runtime.records).toEqual([]);
    harness.advance(1);
    const from = `127.0.0.1:${40_000 + id}`;
    expect(harness.runtime.records).toEqual([
      { event: 'dropped', reason: 'not text', bytes: 2, text: 'ÿþ', from },
    ]);
    harness.receive(id, 'well\n');
    expect(harness.initialHandler.events).toEqual(['message well']);
  });
});

describe('a connection that starts with TLS', () => {
  // These contain line feeds, which must not be interpreted as lines.
  const greetings = {
    'a client’s hello': '1603010a0a01000a0a0303',
    'a server’s alert': '15030300020246',
  };
  const reason = 'the other node uses TLS: start this node with --transport tls';

  test.each(Object.entries(greetings))('(%s) is closed at once, and the log says why', (_, hex) => {
    const harness = new ConnectionsHarness();
    const handler = new RecordingHandler();
    const bytes = Buffer.from(hex, 'hex');
    const ids = [harness.accept(), harness.dial(handler).id];
    for (const id of ids) harness.receive(id, bytes);
    expect(harness.runtime.recordsOf('dropped')).toMatchObject([
      { reason, bytes: bytes.length, text: bytes.toString('latin1', 0, 5) },
      { reason, from: '127.0.0.1:6001' },
    ]);
    expect([harness.closedAmong(ids), harness.connections.count]).toEqual([ids, 0]);
    expect(harness.initialHandler.events).toEqual(['closed uses TLS']);
    expect(handler.events).toEqual(['opened', 'closed uses TLS']);
  });

  test.each([
    ['hello', '\x16\x03\x01\x00\x20 0123456789abcdef.hearsay.invalid'],
    ['alert', '\x15\x03\x03\x00\x02\x02\x31'],
  ])('and is the %s of a closed network makes the log ask for the secret', (_, text) => {
    const harness = new ConnectionsHarness();
    harness.receive(harness.accept(), text);
    expect(harness.runtime.recordsOf('not-admitted')).toMatchObject([{ reason: 'needs-secret' }]);
    expect([harness.runtime.recordsOf('dropped'), harness.connections.count]).toEqual([[], 0]);
  });

  test('is recognized only by its first bytes', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, 'hello\n');
    harness.receive(id, '\u0016\u0003\n');
    expect(harness.initialHandler.events).toEqual(['message hello', 'message \u0016\u0003']);
  });
});

describe('messageBytesMax', () => {
  const { messageBytesMax } = LIMITS;

  test.each([messageBytesMax - 1, messageBytesMax])('a line of %i bytes is accepted', (length) => {
    const harness = new ConnectionsHarness();
    harness.receive(harness.accept(), `${'x'.repeat(length)}\n`);
    expect(harness.initialHandler.events).toEqual([`message ${'x'.repeat(length)}`]);
  });

  test('a longer line is dropped, and the connection stays open', () => {
    const harness = new ConnectionsHarness();
    harness.receive(harness.accept(), `${'x'.repeat(messageBytesMax + 1)}\nnext\n`);
    expect(harness.runtime.recordsOf('dropped')).toMatchObject([
      { reason: 'too long', bytes: messageBytesMax + 1 },
    ]);
    expect(harness.initialHandler.events).toEqual(['message next']);
  });

  test('the handler can raise the limit for peer lists', () => {
    const harness = new ConnectionsHarness();
    const handler = new RecordingHandler();
    const connection = harness.dial(handler);
    harness.connections.setMessageBytesMax(connection, 5_000);
    harness.receive(connection.id, `${'x'.repeat(5_000)}\n${'x'.repeat(5_001)}\n`);
    expect(handler.events).toEqual(['opened', `message ${'x'.repeat(5_000)}`]);
  });
});

describe('changing the handler', () => {
  test('within a chunk: the remaining messages go to the new handler', () => {
    const harness = new ConnectionsHarness();
    const next = new RecordingHandler();
    harness.initialHandler.onMessage = (connection, text) => {
      if (text === 'two') connection.handler = next;
    };
    harness.receive(harness.accept(), 'one\ntwo\nthree\nfour\n');
    expect(harness.initialHandler.events).toEqual(['message one', 'message two']);
    expect(next.events).toEqual(['message three', 'message four']);
    harness.connections.closed(1);
    expect([harness.initialHandler.events.length, next.events.at(-1)]).toEqual([
      2,
      'closed closed',
    ]);
  });

  test('closing within a chunk drops the remaining messages', () => {
    const harness = new ConnectionsHarness();
    harness.initialHandler.onMessage = (connection) => harness.connections.close(connection);
    harness.receive(harness.accept(), Buffer.from('one\ntwo\n\xff\n', 'latin1'));
    expect([harness.initialHandler.events, harness.connections.count]).toEqual([
      ['message one'],
      0,
    ]);
    expect(harness.runtime.records).toEqual([]);
  });
});

describe('an answer', () => {
  test.each([
    ['a line', `${register}\n`, 'yes\n'],
    ['the tag', `${register}:Hearsay/1`, 'yes\n'],
    ['bare', register, 'yes'],
  ])('to %s uses the framing of the client', (_, asked, answered) => {
    const harness = new ConnectionsHarness();
    harness.initialHandler.onMessage = (connection) => harness.connections.send(connection, 'yes');
    const id = harness.accept();
    harness.receive(id, asked);
    harness.advance(LIMITS.validTextSilenceMs);
    expect(harness.runtime.sentTo(id)).toEqual([answered]);
  });

  test('follows the client when it changes its framing', () => {
    const harness = new ConnectionsHarness();
    harness.initialHandler.onMessage = (connection) => harness.connections.send(connection, 'yes');
    const id = harness.accept();
    harness.receive(id, register);
    harness.advance(LIMITS.validTextSilenceMs);
    harness.receive(id, `${register}\n${register}\n`);
    expect(harness.runtime.sentTo(id)).toEqual(['yes', 'yes\n', 'yes\n']);
  });

  test('is encoded as UTF-8', () => {
    const harness = new ConnectionsHarness();
    const connection = harness.dial();
    connection.isLineFramed = true;
    for (const text of ['🦊', 'ñ', 'ñ', '']) harness.connections.send(connection, text);
    expect(harness.runtime.sentTo(connection.id)).toEqual(['🦊\n', 'ñ\n', 'ñ\n', '\n']);
  });
});

test('the parts of a frame stay adjacent in the queue, and count with all their bytes', () => {
  const harness = new ConnectionsHarness({ sendQueueRelayedBytesMax: 10 });
  const { connections, runtime } = harness;
  const connection = harness.dial();
  const frame = [Buffer.from('head'), Buffer.from('body')];
  runtime.fullConnections.add(connection.id);
  const results = [1, 2, 3].map(() => connections.sendBytes(connection, frame, true));
  expect(results).toEqual([true, true, false]);
  connections.drained(connection.id);
  connections.send(connection, 'own');
  connections.drained(connection.id);
  expect(runtime.sentTo(connection.id)).toEqual(['headbody', 'headbody', 'own']);
  expect(connection.sendQueue.bytes).toBe(0);
});
