import { createServer, Socket } from 'node:net';
import { describe, expect, test, vi } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { busyWait, connectClient, listenOnLoopback, openNode } from '../observed-node.js';

const credentials = await makeCredentials();

describe('connections', () => {
  test('an incoming connection reports its IP, its bytes, its end and its close, in this order', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind === 'ended') to.send(event.connection, Buffer.from('still writable'));
    });
    const { socket, received } = await connectClient(runtime.listenAddress);
    socket.end('hello');
    await until(() => received() === 'still writable');
    socket.destroy();
    await until(() => node.eventNames().includes('closed') || node.eventNames().length >= 4);
    expect(node.eventNames().slice(0, 4)).toEqual(['start', 'opened', 'bytesReceived', 'ended']);
    expect(node.text()).toBe('hello');
    const remote = { ip: '127.0.0.1', port: expect.any(Number) };
    expect(node.received[1]).toMatchObject({ info: { direction: 'in', remote } });
  });

  test('a dialed connection can still be written to after the other side has half-closed', async () => {
    const server = createServer({ allowHalfOpen: true }, (socket) => socket.end());
    const replied = new Promise((resolve) => {
      server.on('connection', (socket) => socket.on('data', (chunk) => resolve(`${chunk}`)));
    });
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind === 'ended') to.send(event.connection, Buffer.from('still writable'));
    });
    const connection = runtime.dial(await listenOnLoopback(server));
    expect(await replied).toBe('still writable');
    expect(node.eventNames()).toEqual(['start', 'opened', 'ended']);
    runtime.close(connection);
  });

  test('a reset closes the connection once', async () => {
    const { runtime, node } = await openNode();
    const { socket } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    socket.resetAndDestroy();
    await until(() => node.eventNames().includes('closed'));
    expect(node.eventNames()).toEqual(['start', 'opened', 'closed']);
  });

  test('an IPv4 client of an IPv6 wildcard socket is reported with its IPv4 address', async () => {
    const { runtime, node } = await openNode(() => {}, { listen: { ip: '::', port: 0 } });
    await connectClient({ ip: '127.0.0.1', port: runtime.listenAddress.port });
    await until(() => node.eventNames().includes('opened'));
    expect(node.received[1]).toMatchObject({ info: { remote: { ip: '127.0.0.1' } } });
  });

  test('a dialed connection opens, and comes from the listening IP', async () => {
    const { runtime: listener, node: listenerNode } = await openNode();
    const { runtime, node } = await openNode(() => {}, { listen: { ip: '127.0.0.2', port: 0 } });
    const connection = runtime.dial(listener.listenAddress);
    await until(
      () => node.eventNames().includes('opened') && listenerNode.eventNames().includes('opened'),
    );
    expect(node.received[1]).toEqual({
      kind: 'opened',
      connection,
      info: { direction: 'out', remote: listener.listenAddress },
    });
    expect(listenerNode.received[1]).toMatchObject({ info: { remote: { ip: '127.0.0.2' } } });
  });

  test('dialing a closed port fails as refused, and no events follow', async () => {
    const server = createServer();
    const address = await listenOnLoopback(server);
    await new Promise((resolve) => server.close(resolve));
    const { runtime, node } = await openNode();
    const connection = runtime.dial(address);
    await until(() => node.eventNames().includes('dialFailed'));
    expect(node.received.slice(1)).toEqual([{ kind: 'dialFailed', connection, reason: 'refused' }]);
  });

  test('dialing fails as timed out after dialMs', async () => {
    // A dialed connection that never opens.
    const connecting = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (
      this: Socket,
    ) {
      return this;
    });
    const { runtime, node } = await openNode(() => {}, { dialMs: 20 });
    const connection = runtime.dial({ ip: '127.0.0.1', port: 9 });
    await until(() => node.eventNames().includes('dialFailed'));
    connecting.mockRestore();
    expect(node.received[1]).toEqual({ kind: 'dialFailed', connection, reason: 'timed-out' });
  });

  test.each([
    ['in plain text', undefined],
    ['encrypted', credentials],
  ])('a socket connected to itself, %s, is refused', async (_, shown) => {
    // The system may choose the dialed port as the local port; the test forces it.
    const server = createServer();
    const free = await listenOnLoopback(server);
    await new Promise((resolve) => server.close(resolve));
    const connectAsIs = Socket.prototype.connect;
    const connecting = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (
      this: Socket,
      ...given: unknown[]
    ) {
      const [options] = given.flat() as [{ localPort?: number }];
      options.localPort = free.port;
      return connectAsIs.apply(this, given as never);
    });
    const { runtime, node } = await openNode(() => {}, shown && { credentials: shown });
    const connection = runtime.dial(free);
    connecting.mockRestore();
    await until(() => node.eventNames().length > 1);
    expect(node.received[1]).toEqual({ kind: 'dialFailed', connection, reason: 'refused' });
  });
});

describe('sending', () => {
  test('messages of one turn are sent in one write, in order', async () => {
    const { runtime, node } = await openNode();
    const { received } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    const writing = vi.spyOn(Socket.prototype, 'write');
    const pieces = Array.from({ length: 500 }, (_, index) => `${index}\n`);
    for (const piece of pieces) expect(runtime.send(1, Buffer.from(piece))).toBe(true);
    await until(() => received() === pieces.join(''));
    expect(writing).toHaveBeenCalledTimes(1);
    writing.mockRestore();
  });

  test('long frames share a turn, and their bodies are not copied', async () => {
    const { runtime, node } = await openNode();
    const { received } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    runtime.expectBulk(1);
    const writing = vi.spyOn(Socket.prototype, 'write');
    const [head, body] = [Buffer.from('head'), Buffer.alloc(70_000, 'b')];
    const parts = [...Array<Buffer>(50).fill(head), body];
    expect([runtime.sendParts(1, parts), runtime.sendParts(1, parts)]).toEqual([true, true]);
    await until(() => received() === parts.join('').repeat(2));
    expect(writing.mock.calls.map(([chunk]) => chunk === body)).toEqual([false, true, false, true]);
    writing.mockRestore();
  });

  test('messages received from several connections in one poll are forwarded in one write', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind === 'bytesReceived') to.send(1, event.chunk);
    });
    const { received } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    const callers = [];
    for (let i = 0; i < 20; i += 1) callers.push(await connectClient(runtime.listenAddress));
    await until(() => node.eventNames().filter((event) => event === 'opened').length === 21);
    // All connections have delivered data, so none is waiting for its first turn.
    callers[0]?.socket.write('first ');
    await until(() => received() === 'first ');
    for (const { socket } of callers) socket.write('x');
    const writing = vi.spyOn(Socket.prototype, 'write');
    await until(() => received() === `first ${'x'.repeat(20)}`);
    expect(writing).toHaveBeenCalledTimes(1);
    writing.mockRestore();
  });

  test('a full connection is reported, and drained exactly once', async () => {
    const { runtime, node } = await openNode();
    const { socket } = await connectClient(runtime.listenAddress);
    socket.pause();
    await until(() => node.eventNames().includes('opened'));
    const chunk = Buffer.alloc(4_096, 'a');
    let sent = 0;
    const fill = () => {
      expect(runtime.send(1, chunk)).toBe(true);
      do sent += chunk.length;
      while (runtime.send(1, chunk));
      // It stays full, and further calls do not cause another `drained`.
      expect(runtime.send(1, chunk)).toBe(false);
      sent += 2 * chunk.length;
    };
    for (let round = 1; round <= 3; round += 1) {
      fill();
      const before = node.eventNames().filter((event) => event === 'drained').length;
      expect(before).toBe(round - 1);
      socket.resume();
      await until(() => node.eventNames().filter((event) => event === 'drained').length === round);
    }
    await until(() => socket.bytesRead === sent);
    expect(node.eventNames()).toEqual(['start', 'opened', 'drained', 'drained', 'drained']);
  });

  test('a connection that is not read is not drained', async () => {
    const { runtime, node } = await openNode();
    const { socket } = await connectClient(runtime.listenAddress);
    socket.pause();
    await until(() => node.eventNames().includes('opened'));
    runtime.send(1, Buffer.alloc(30_000_000));
    const woken = () => node.eventNames().filter((event) => event === 'wake').length;
    for (let turn = 1; turn <= 20; turn += 1) {
      runtime.wakeAt(runtime.monotonicMs() + 1);
      await until(() => woken() === turn);
    }
    expect(node.eventNames()).not.toContain('drained');
  });
});

describe('closing', () => {
  test('bytes sent before closing arrive completely, then the end', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind !== 'opened') return;
      to.send(event.connection, Buffer.alloc(3_000_000, 'a'));
      to.send(event.connection, Buffer.from('end'));
      to.close(event.connection);
    });
    const { socket, received } = await connectClient(runtime.listenAddress);
    await new Promise((resolve) => socket.once('end', resolve));
    expect(received()).toHaveLength(3_000_003);
    expect(received().endsWith('end')).toBe(true);
    socket.end('this is ignored');
    await new Promise((resolve) => socket.once('close', resolve));
    expect(node.eventNames()).toEqual(['start', 'opened']);
  });

  test.each([
    ['takes nothing', (socket: Socket) => socket.pause()],
    ['does not end its half', (socket: Socket) => socket.resume()],
    ['goes on talking', (socket: Socket) => setInterval(() => socket.write('x'), 5).unref()],
  ])('a connection that %s is destroyed after lingerMs', async (_, behave) => {
    const { runtime, node } = await openNode(
      (to, event) => {
        if (event.kind !== 'opened') return;
        to.send(event.connection, Buffer.alloc(30_000_000));
        to.close(event.connection);
      },
      { lingerMs: 300 },
    );
    const closing = vi.spyOn(Socket.prototype, 'destroy');
    const { socket } = await connectClient(runtime.listenAddress);
    behave(socket);
    const startMs = performance.now();
    await until(() => closing.mock.contexts.some((context) => context !== socket));
    expect(performance.now() - startMs).toBeGreaterThan(250);
    closing.mockRestore();
    expect(node.eventNames()).toEqual(['start', 'opened']);
  });

  test('a dialed connection that is closed at once produces no events', async () => {
    const { runtime: listener, node: listenerNode } = await openNode();
    const { runtime, node } = await openNode();
    runtime.close(runtime.dial(listener.listenAddress));
    const { socket } = await connectClient(listener.listenAddress);
    socket.write('the only call');
    await until(() => listenerNode.text() === 'the only call');
    expect(node.eventNames()).toEqual(['start']);
    expect(listenerNode.eventNames()).toEqual(['start', 'opened', 'bytesReceived']);
  });

  test('a dialed connection that is closed after sending still sends', async () => {
    const { runtime: listener, node: listenerNode } = await openNode((to, event) => {
      if (event.kind === 'ended') to.close(event.connection);
    });
    const { runtime, node } = await openNode();
    const connection = runtime.dial(listener.listenAddress);
    runtime.send(connection, Buffer.from('Dead Node'));
    runtime.close(connection);
    await until(() => listenerNode.eventNames().includes('ended'));
    expect(listenerNode.text()).toBe('Dead Node');
    expect(node.eventNames()).toEqual(['start']);
  });

  test('sending to a closed or unknown connection does nothing', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind !== 'opened') return;
      to.send(event.connection, Buffer.alloc(3_000_000, 'a'));
      to.close(event.connection);
      to.close(event.connection);
      expect(to.send(event.connection, Buffer.from('b'))).toBe(true);
      expect(to.send(999, Buffer.from('c'))).toBe(true);
      to.close(999);
    });
    const { socket, received } = await connectClient(runtime.listenAddress);
    await new Promise((resolve) => socket.once('end', resolve));
    expect(received()).toBe('a'.repeat(3_000_000));
    expect(node.eventNames()).toEqual(['start', 'opened']);
  });

  test('after stopListening, new clients are refused and open connections stay', async () => {
    const { runtime, node } = await openNode();
    const { socket } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    runtime.stopListening();
    const late = new Socket().connect(runtime.listenAddress.port, '127.0.0.1');
    const error = await new Promise<NodeJS.ErrnoException>((resolve) =>
      late.once('error', resolve),
    );
    expect(error.code).toBe('ECONNREFUSED');
    socket.write('still here');
    await until(() => node.text() === 'still here');
  });

  test('after exit, a node receives no events, and its last bytes are sent', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind !== 'bytesReceived') return;
      to.send(event.connection, Buffer.from('bye'));
      to.exit();
    });
    const { socket, received } = await connectClient(runtime.listenAddress);
    runtime.wakeAt(runtime.monotonicMs() + 60_000);
    socket.write('hello');
    await until(() => node.text() === 'hello');
    await runtime.flushed();
    socket.write('more');
    await until(() => received() === 'bye');
    socket.destroy();
    await new Promise((resolve) => socket.once('close', resolve));
    expect(node.eventNames()).toEqual(['start', 'opened', 'bytesReceived']);
  });
});

describe('waking', () => {
  test('a wake is never early', async () => {
    const { runtime, node } = await openNode();
    for (let i = 1; i <= 60; i += 1) {
      const deadlineMs = runtime.monotonicMs() + (i % 7) + i / 61;
      runtime.wakeAt(deadlineMs);
      await new Promise<void>((resolve) => {
        const look = () => {
          const nowMs = runtime.monotonicMs();
          if (node.eventNames().filter((event) => event === 'wake').length < i) setImmediate(look);
          else {
            expect(nowMs).toBeGreaterThanOrEqual(deadlineMs);
            resolve();
          }
        };
        look();
      });
    }
  });

  test('a time in the past wakes soon, but not within the call', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind === 'start') to.wakeAt(to.monotonicMs() - 1_000);
    });
    expect(node.eventNames()).toEqual(['start']);
    await until(() => node.eventNames().length === 2);
    expect(runtime.monotonicMs()).toBeGreaterThan(0);
  });

  test('a later call replaces an earlier one, and undefined cancels it', async () => {
    const { runtime, node } = await openNode();
    const nowMs = runtime.monotonicMs();
    runtime.wakeAt(nowMs + 5);
    runtime.wakeAt(nowMs + 40);
    runtime.wakeAt(nowMs + 30);
    await until(() => node.eventNames().includes('wake'));
    expect(runtime.monotonicMs()).toBeGreaterThanOrEqual(nowMs + 30);
    runtime.wakeAt(runtime.monotonicMs() - 1);
    runtime.wakeAt(undefined);
    const { socket } = await connectClient(runtime.listenAddress);
    socket.write('x');
    await until(() => node.text() === 'x');
    expect(node.eventNames()).toEqual(['start', 'wake', 'opened', 'bytesReceived']);
  });

  test('a time beyond the maximum timeout works', async () => {
    const warnings: string[] = [];
    const keep = (warning: Error) => warnings.push(warning.name);
    process.on('warning', keep);
    const { runtime, node } = await openNode();
    runtime.wakeAt(runtime.monotonicMs() + 3_600_000_000);
    const { socket } = await connectClient(runtime.listenAddress);
    socket.write('x');
    await until(() => node.text() === 'x');
    process.off('warning', keep);
    expect(warnings).toEqual([]);
    expect(node.eventNames()).toEqual(['start', 'opened', 'bytesReceived']);
  });

  // These tests write to a loopback socket, where bytes arrive within the call, and block the event
  // loop until after the deadline, as if the process had been paused.
  test('bytes that arrived before a deadline are delivered first', async () => {
    const { runtime, node } = await openNode();
    const { socket } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    await new Promise<void>((resolve) => setImmediate(resolve));
    runtime.wakeAt(runtime.monotonicMs() + 5);
    socket.write('in time');
    busyWait(20);
    await until(() => node.eventNames().includes('wake'));
    expect(node.eventNames()).toEqual(['start', 'opened', 'bytesReceived', 'wake']);
  });

  test('also if the deadline is set late, in the middle of a poll', async () => {
    const { runtime, node } = await openNode((to, event) => {
      if (event.kind !== 'bytesReceived' || event.connection !== 1) return;
      second.write('in time');
      const deadlineMs = to.monotonicMs();
      busyWait(5);
      to.wakeAt(deadlineMs);
    });
    const { socket: first } = await connectClient(runtime.listenAddress);
    const { socket: second } = await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().filter((event) => event === 'opened').length === 2);
    first.write('go');
    await until(() => node.eventNames().includes('wake'));
    expect(node.eventNames()).toEqual([
      'start',
      'opened',
      'opened',
      'bytesReceived',
      'bytesReceived',
      'wake',
    ]);
  });
});
