/** How connections begin and end, and how messages are queued. */
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import type { Connection } from '../../src/node/connections.js';
import { toAddress } from '../addresses.js';
import { ConnectionsHarness, RecordingHandler } from './connections-harness.js';
import { outgoingInfo } from './fake-runtime.js';

const register = '127.0.0.1:6001';

describe('a dialed connection', () => {
  test('belongs to its handler from the start, and opens', () => {
    const harness = new ConnectionsHarness();
    const handler = new RecordingHandler();
    const connection = harness.connections.dial(toAddress(register), handler);
    expect([connection.direction, connection.from, handler.events]).toEqual(['out', register, []]);
    harness.connections.opened(connection.id, outgoingInfo);
    expect([handler.events, handler.lastConnection]).toEqual([['opened'], connection]);
  });

  test.each(['refused', 'timed-out', 'unreachable', 'no-resources'] as const)(
    'that is %s is reported with this reason, once',
    (reason) => {
      const harness = new ConnectionsHarness();
      const handler = new RecordingHandler();
      const { id } = harness.connections.dial(toAddress(register), handler);
      harness.connections.dialFailed(id, reason);
      harness.connections.dialFailed(id, reason);
      expect([handler.events, harness.connections.count]).toEqual([[`closed ${reason}`], 0]);
    },
  );

  test('that was closed while dialing is ignored when it opens', () => {
    const harness = new ConnectionsHarness();
    const handler = new RecordingHandler();
    const connection = harness.connections.dial(toAddress(register), handler);
    harness.connections.close(connection);
    harness.connections.opened(connection.id, outgoingInfo);
    expect([handler.events, harness.initialHandler.events, harness.connections.count]).toEqual([
      [],
      [],
      0,
    ]);
  });
});

describe('when the other side ends its stream', () => {
  test('a buffered unterminated message is complete', () => {
    const harness = new ConnectionsHarness();
    harness.initialHandler.ended = () => {};
    const id = harness.accept();
    harness.receive(id, register);
    harness.connections.ended(id);
    expect(harness.initialHandler.events).toEqual([`message ${register}`]);
    harness.advance(LIMITS.invalidTextSilenceMs);
    expect(harness.initialHandler.events).toHaveLength(1);
  });

  test('an unterminated line is dropped: …:50 may be the beginning of …:5001', () => {
    for (const end of ['ended', 'closed'] as const) {
      const harness = new ConnectionsHarness();
      const id = harness.accept();
      harness.receive(id, 'hello\n127.0.0.1:50');
      harness.connections[end](id);
      expect(harness.initialHandler.events).toEqual(['message hello', 'closed closed']);
      expect(harness.runtime.recordsOf('dropped')).toMatchObject([
        { reason: 'incomplete line', bytes: 12 },
      ]);
    }
  });

  test('the handler can still answer, before and after `ended`', () => {
    const harness = new ConnectionsHarness();
    harness.initialHandler.onMessage = (connection) =>
      harness.connections.send(connection, 'first');
    harness.initialHandler.ended = (connection) => {
      harness.connections.send(connection, 'last');
      harness.connections.close(connection);
    };
    const id = harness.accept();
    harness.receive(id, register);
    harness.connections.ended(id);
    expect(harness.runtime.calls.get(id)).toEqual(['sent first', 'sent last', 'close']);
    expect(harness.initialHandler.events).toEqual([`message ${register}`]);
  });

  test('the connection is closed if its handler has no `ended` method', () => {
    const harness = new ConnectionsHarness();
    const handler = new RecordingHandler();
    const connection = harness.dial(handler);
    harness.connections.ended(connection.id);
    expect([handler.events, harness.runtime.isClosed(connection.id)]).toEqual([
      ['opened', 'closed closed'],
      true,
    ]);
  });

  test('a handler that closes the connection on its last message receives no more events', () => {
    const harness = new ConnectionsHarness();
    const ends: string[] = [];
    harness.initialHandler.ended = () => ends.push('ended');
    harness.initialHandler.onMessage = (connection) => harness.connections.close(connection);
    const id = harness.accept();
    harness.receive(id, register);
    harness.connections.ended(id);
    expect([harness.initialHandler.events, ends]).toEqual([[`message ${register}`], []]);
  });
});

describe('a closed connection', () => {
  test('delivers buffered messages before the handler is notified once', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.receive(id, register);
    harness.connections.closed(id);
    harness.connections.closed(id);
    expect(harness.initialHandler.events).toEqual([`message ${register}`, 'closed closed']);
  });

  test('produces no more events if its handler has closed it', () => {
    const harness = new ConnectionsHarness();
    const connection = harness.acceptAndReceive(register.concat('\n'));
    harness.receive(connection.id, 'x');
    harness.connections.close(connection);
    const before = [...harness.initialHandler.events];
    harness.receive(connection.id, 'late\n');
    harness.connections.ended(connection.id);
    harness.connections.closed(connection.id);
    harness.connections.drained(connection.id);
    harness.connections.close(connection);
    expect(harness.connections.send(connection, 'late')).toBe(false);
    harness.advance(2 * LIMITS.unidentifiedSilenceMs);
    expect([harness.initialHandler.events, harness.connections.count]).toEqual([before, 0]);
    expect(harness.runtime.calls.get(connection.id)).toEqual(['close']);
  });

  test('leaves no timer, even with a buffered text', () => {
    const harness = new ConnectionsHarness();
    const dialed = harness.dial();
    harness.receive(dialed.id, register);
    harness.connections.close(dialed);
    expect(harness.timers.nextDueMs()).toBeUndefined();
  });

  test('can be closed by its handler while another one is being reported', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 2 });
    const handler = new RecordingHandler();
    const other = harness.acceptAndReceive();
    other.handler = handler;
    harness.initialHandler.onClosed = () => harness.connections.close(other);
    harness.accept();
    harness.advance(LIMITS.evictionGraceMs);
    harness.accept();
    expect([handler.events, harness.connections.count]).toEqual([[], 1]);
  });
});

test('closeAll closes all connections without notifying the handlers', () => {
  const harness = new ConnectionsHarness();
  const ids = [
    harness.accept(),
    harness.acceptAndReceive().id,
    harness.dial().id,
    harness.connections.dial(toAddress(register), new RecordingHandler()).id,
  ];
  const before = [...harness.initialHandler.events];
  harness.connections.closeAll();
  expect([
    harness.connections.count,
    harness.closedAmong(ids),
    harness.initialHandler.events,
  ]).toEqual([0, ids, before]);
});

describe('a full connection', () => {
  function fullConnection(sendQueueBytesMax: number): {
    harness: ConnectionsHarness;
    connection: Connection;
  } {
    const harness = new ConnectionsHarness({ sendQueueBytesMax });
    const connection = harness.dial();
    harness.runtime.fullConnections.add(connection.id);
    expect(harness.connections.send(connection, 'a')).toBe(true);
    return { harness, connection };
  }

  test('accepts the message that fills it, and queues the rest', () => {
    const { harness, connection } = fullConnection(100);
    expect(harness.connections.send(connection, 'b')).toBe(true);
    expect(harness.runtime.sentTo(connection.id)).toEqual(['a']);
  });

  test('continues in order after `drained`, as far as possible', () => {
    const { harness, connection } = fullConnection(100);
    for (const text of ['b', 'c', 'd']) harness.connections.send(connection, text);
    harness.connections.drained(connection.id);
    expect(harness.runtime.sentTo(connection.id)).toEqual(['a', 'b']);
    harness.connections.send(connection, 'e');
    harness.runtime.fullConnections.clear();
    harness.connections.drained(connection.id);
    harness.connections.send(connection, 'f');
    expect(harness.runtime.sentTo(connection.id)).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
  });

  test.each([
    ['below', 'x'.repeat(8), true],
    ['at', 'x'.repeat(9), true],
    ['above', 'x'.repeat(10), false],
  ])('with a queue %s sendQueueBytesMax accepts or drops the message', (_, text, isTaken) => {
    const { harness, connection } = fullConnection(10);
    expect(harness.connections.send(connection, 'b')).toBe(true);
    expect([harness.connections.send(connection, text), harness.connections.lostMessages]).toEqual([
      isTaken,
      isTaken ? 0 : 1,
    ]);
    harness.runtime.fullConnections.clear();
    harness.connections.drained(connection.id);
    expect(harness.runtime.sentTo(connection.id)).toEqual(isTaken ? ['a', 'b', text] : ['a', 'b']);
  });

  test('counts bytes with line ends, not characters', () => {
    const { harness, connection } = fullConnection(10);
    connection.isLineFramed = true;
    expect(harness.connections.send(connection, '🦊🦊x')).toBe(true);
    expect(harness.connections.send(connection, '')).toBe(false);
  });

  test('has its full queue again after sending', () => {
    const { harness, connection } = fullConnection(10);
    for (let round = 0; round < 5; round += 1) {
      expect(harness.connections.send(connection, 'x'.repeat(10))).toBe(true);
      expect(harness.connections.send(connection, 'x')).toBe(false);
      harness.connections.drained(connection.id);
    }
    expect(harness.connections.lostMessages).toBe(5);
  });

  test('sends its queue before it is closed', () => {
    const { harness, connection } = fullConnection(100);
    harness.connections.send(connection, 'b');
    harness.connections.close(connection);
    expect(harness.runtime.calls.get(connection.id)).toEqual([
      'dial 127.0.0.1:6001',
      'sent a',
      'sent b',
      'close',
    ]);
  });

  test.each([
    ['below', 9, true],
    ['at', 10, true],
    ['above', 11, false],
  ])(
    'with all queues together %s nodeQueueBytesMax accepts or drops the message',
    (_, bytes, isTaken) => {
      const harness = new ConnectionsHarness({ nodeQueueBytesMax: 30 });
      const links = [harness.dial(), harness.dial(), harness.dial()] as [
        Connection,
        Connection,
        Connection,
      ];
      for (const connection of links) {
        harness.runtime.fullConnections.add(connection.id);
        harness.connections.send(connection, 'a');
      }
      const [first, second, third] = links;
      expect(harness.connections.send(first, 'x'.repeat(10))).toBe(true);
      expect(harness.connections.send(second, 'x'.repeat(10))).toBe(true);
      expect(harness.connections.send(third, 'x'.repeat(bytes))).toBe(isTaken);
      // Sent bytes and the queue of a closed connection no longer count.
      harness.connections.drained(first.id);
      harness.connections.close(second);
      expect(harness.connections.send(third, 'x'.repeat(15))).toBe(true);
    },
  );

  test("sends the node's own messages before forwarded ones, each kind in order", () => {
    const { harness, connection } = fullConnection(100);
    harness.connections.forward(connection, 'b');
    harness.connections.send(connection, '1');
    harness.connections.forward(connection, 'c');
    harness.connections.send(connection, '2');
    harness.runtime.fullConnections.clear();
    harness.connections.drained(connection.id);
    expect(harness.runtime.sentTo(connection.id)).toEqual(['a', '1', '2', 'b', 'c']);
  });

  test.each([
    ['below', 5, true],
    ['at', 6, true],
    ['above', 7, false],
  ])(
    'with a queue %s sendQueueRelayedBytesMax forwards or drops, and still sends own messages',
    (_, size, is) => {
      const harness = new ConnectionsHarness({ sendQueueRelayedBytesMax: 6, sendQueueBytesMax: 8 });
      const connection = harness.dial();
      harness.runtime.fullConnections.add(connection.id);
      harness.connections.send(connection, 'a');
      expect(harness.connections.forward(connection, 'x'.repeat(size))).toBe(is);
      expect(harness.connections.send(connection, 'xx')).toBe(true);
      expect(harness.connections.lostMessages).toBe(is ? 0 : 1);
    },
  );

  test.each([
    ['below', 4, true],
    ['at', 5, true],
    ['above', 6, false],
  ])(
    'with all queues %s nodeQueueRelayedBytesMax forwards or drops, and still sends own messages',
    (_, bytes, isTaken) => {
      const harness = new ConnectionsHarness({
        nodeQueueRelayedBytesMax: 10,
        nodeQueueBytesMax: 12,
      });
      const [first, second] = [harness.dial(), harness.dial()] as [Connection, Connection];
      for (const connection of [first, second]) {
        harness.runtime.fullConnections.add(connection.id);
        harness.connections.send(connection, 'a');
      }
      expect(harness.connections.forward(first, 'x'.repeat(5))).toBe(true);
      expect(harness.connections.forward(second, 'x'.repeat(bytes))).toBe(isTaken);
      expect(harness.connections.send(second, 'xx')).toBe(true);
      expect(harness.connections.lostMessages).toBe(isTaken ? 0 : 1);
    },
  );

  test('forwards nothing while the queues of others exceed nodeQueueRelayedBytesMax', () => {
    const harness = new ConnectionsHarness({ nodeQueueRelayedBytesMax: 10, nodeQueueBytesMax: 12 });
    const [first, second] = [harness.dial(), harness.dial()] as [Connection, Connection];
    for (const connection of [first, second]) {
      harness.runtime.fullConnections.add(connection.id);
      harness.connections.send(connection, 'a');
    }
    expect(harness.connections.forward(first, 'x'.repeat(10))).toBe(true);
    expect(harness.connections.forward(second, 'x')).toBe(false);
    expect(harness.connections.send(second, 'xx')).toBe(true);
    expect(harness.connections.send(second, 'x')).toBe(false);
  });

  test('of an unidentified client has no queue, so that it costs no memory', () => {
    const harness = new ConnectionsHarness();
    const unidentified = harness.acceptAndReceive();
    harness.runtime.fullConnections.add(unidentified.id);
    expect(harness.connections.send(unidentified, 'a')).toBe(true);
    expect(harness.connections.send(unidentified, 'b')).toBe(false);
    expect(harness.connections.lostMessages).toBe(1);
    harness.runtime.fullConnections.clear();
    harness.connections.drained(unidentified.id);
    expect(harness.connections.send(unidentified, 'c')).toBe(true);
    expect(harness.runtime.sentTo(unidentified.id)).toEqual(['a\n', 'c\n']);
  });

  test('does not delay others', () => {
    const { harness } = fullConnection(100);
    const other = harness.dial();
    harness.connections.send(other, 'b');
    expect(harness.runtime.sentTo(other.id)).toEqual(['b']);
  });
});
