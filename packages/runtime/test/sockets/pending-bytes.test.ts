import type { Socket } from 'node:net';
import { LIMITS } from '@hearsay/common/limits';
import type { ConnectionId, Runtime } from '@hearsay/common/node/runtime';
import { expect, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { busyWait, connectClient, type ObservedNode, openNode } from '../observed-node.js';

/** Two slices, so that bytes are still pending after the first turn. */
const sentBytes = 2 * LIMITS.sliceBytesMax - 1_000;

/** Runs while the node processes the first slice of a connection. */
type DuringFirstSlice = (connection: ConnectionId, second: Socket, runtime: Runtime) => void;

/**
 * Three clients send at once, and the node needs a whole turn for each slice, so the bytes of the
 * others are pending.
 */
async function threeBusyClients(duringFirstSlice: DuringFirstSlice): Promise<ObservedNode> {
  const callers: Socket[] = [];
  const { runtime, node } = await openNode(
    (to, event) => {
      if (event.kind !== 'bytesReceived') return;
      if (bytesOf(node, event.connection) === event.chunk.length) {
        duringFirstSlice(event.connection, callers[1] as Socket, to);
      }
      busyWait(LIMITS.turnMs + 10);
    },
    { lingerMs: 60_000 },
  );
  for (let i = 0; i < 3; i += 1) callers.push((await connectClient(runtime.listenAddress)).socket);
  await until(() => node.eventNames().filter((event) => event === 'opened').length === 3);
  for (const caller of callers) caller.write(Buffer.alloc(sentBytes));
  return node;
}

function eventsOf(node: ObservedNode, connection: ConnectionId): string[] {
  return node.received.flatMap((event) =>
    'connection' in event && event.connection === connection ? [event.kind] : [],
  );
}

function bytesOf(node: ObservedNode, connection: ConnectionId): number {
  return node.received.reduce(
    (sum, event) =>
      event.kind === 'bytesReceived' && event.connection === connection
        ? sum + event.chunk.length
        : sum,
    0,
  );
}

test('a large stream is delivered completely and in order', async () => {
  const { runtime, node } = await openNode();
  const { socket } = await connectClient(runtime.listenAddress);
  const much = Buffer.alloc(3_000_000, 'what is heard of a link is what was sent over it; ');
  socket.end(much);
  await until(() => node.eventNames().includes('ended'));
  expect(node.text() === much.toString()).toBe(true);
});

test.each([
  ['ended', (socket: Socket) => socket.end()],
  ['closed', (socket: Socket) => socket.resetAndDestroy()],
] as const)('pending bytes are delivered before the connection has %s', async (end, act) => {
  const node = await threeBusyClients((connection, second) => {
    if (connection === 1) act(second);
  });
  await until(() => eventsOf(node, 2).includes(end));
  expect(eventsOf(node, 2)).toEqual(['opened', 'bytesReceived', 'bytesReceived', end]);
  expect(bytesOf(node, 2)).toBe(sentBytes);
});

test('pending bytes of a connection that the node closes are dropped, and its end is still read', async () => {
  let isGone = false;
  const node = await threeBusyClients((connection, second, runtime) => {
    if (connection !== 1) return;
    runtime.close(2);
    second.once('close', () => {
      isGone = true;
    });
    second.end('this is ignored');
  });
  await until(() => bytesOf(node, 1) === sentBytes && bytesOf(node, 3) === sentBytes);
  // Both sides have closed the connection.
  await until(() => isGone);
  expect(eventsOf(node, 2)).toEqual(['opened']);
});

test('a connection that was reset with pending bytes can be closed, and produces no more events', async () => {
  const node = await threeBusyClients((connection, second, runtime) => {
    if (connection === 1) second.resetAndDestroy();
    if (connection === 3) runtime.close(2);
  });
  await until(() => bytesOf(node, 1) === sentBytes && bytesOf(node, 3) === sentBytes);
  expect(eventsOf(node, 2)).toEqual(['opened', 'bytesReceived']);
  expect(bytesOf(node, 2)).toBe(LIMITS.sliceBytesMax);
});

test('large chunks that arrived before a deadline are delivered first, like small ones', async () => {
  const { runtime, node } = await openNode();
  const { socket } = await connectClient(runtime.listenAddress);
  await until(() => node.eventNames().includes('opened'));
  await new Promise<void>((resolve) => setImmediate(resolve));
  runtime.wakeAt(runtime.monotonicMs() + 5);
  // On loopback, the bytes arrive within this call. The event loop is then blocked until after the
  // deadline. One slice is enough for a turn.
  socket.write(Buffer.alloc(LIMITS.sliceBytesMax));
  busyWait(20);
  await until(() => node.eventNames().includes('wake'));
  expect(bytesOf(node, 1)).toBe(LIMITS.sliceBytesMax);
  expect(node.eventNames()).toEqual(['start', 'opened', 'bytesReceived', 'wake']);
});
