import { expect, test } from 'vitest';
import { Program } from '../../../../test/kit/programs.js';
import { until } from '../../../../test/kit/until.js';
import { busyWait, connectClient, openNode } from '../observed-node.js';

/** Starts a process that writes as fast as it can over each connection. */
function startFlood(port: number, connections: number): void {
  const script = `
    for (let link = 0; link < ${connections}; link += 1) {
      const socket = require('node:net').connect(${port}, '127.0.0.1');
      const pour = () => { while (socket.write(Buffer.alloc(65536, 'x'))); };
      socket.on('connect', pour).on('drain', pour).on('error', () => {});
    }`;
  new Program([process.execPath, '-e', script]);
}

/** Bytes that the system reads from a socket at once. */
const readBytes = 65_536;

/** Takes time for each byte, so that the node never catches up with the flood. */
function processSlowly(bytes: number, readMs: number): void {
  busyWait((readMs * bytes) / readBytes);
}

test('a flood over one connection delays a timer by a few chunks only', async () => {
  let bytes = 0;
  let bytesSinceDue = 0;
  let woke = false;
  let dueMs = Number.POSITIVE_INFINITY;
  const { runtime } = await openNode((to, event) => {
    if (event.kind === 'wake') woke = true;
    if (event.kind !== 'bytesReceived' || woke) return;
    bytes += event.chunk.length;
    if (bytes > 50 * readBytes && dueMs === Number.POSITIVE_INFINITY) {
      dueMs = to.monotonicMs() + 1;
      to.wakeAt(dueMs);
    }
    processSlowly(event.chunk.length, 5);
    if (to.monotonicMs() > dueMs) bytesSinceDue += event.chunk.length;
  });
  startFlood(runtime.listenAddress.port, 1);
  await until(() => woke);
  // Without turns, Node delivers up to 32 chunks of one socket in a row.
  expect(bytesSinceDue).toBeLessThanOrEqual(3 * readBytes);
});

test('a flood over forty connections delays neither a timer nor a quiet connection', async () => {
  const connections = 40;
  const flooding = new Set<number>();
  let isAsked = false;
  let bytesToWake = 0;
  let bytesToQuiet = 0;
  let woke = false;
  let quietIsHeard = false;
  const { runtime, node } = await openNode((to, event) => {
    if (event.kind === 'wake') woke = true;
    if (event.kind !== 'bytesReceived') return;
    if (event.connection === 1) {
      quietIsHeard = true;
      return;
    }
    flooding.add(event.connection);
    if (flooding.size === connections && !isAsked) {
      isAsked = true;
      quiet.write('psst');
      to.wakeAt(to.monotonicMs() + 1);
    }
    processSlowly(event.chunk.length, 20);
    if (isAsked && !woke) bytesToWake += event.chunk.length;
    if (isAsked && !quietIsHeard) bytesToQuiet += event.chunk.length;
  });
  const { socket: quiet } = await connectClient(runtime.listenAddress);
  await until(() => node.eventNames().includes('opened'));
  startFlood(runtime.listenAddress.port, connections);
  await until(() => woke && quietIsHeard);
  // Without shared turns, a chunk of each of the forty connections would come first.
  expect(bytesToQuiet).toBeLessThan((connections * readBytes) / 4);
  expect(bytesToWake).toBeLessThan((connections * readBytes) / 4);
});

test('a flood over a few connections does not delay new connections by a turn each', async () => {
  const [connections, newcomers] = [8, 40];
  let accepted = 0;
  let bytesMeanwhile = 0;
  let isAsked = false;
  const pouring = new Set<number>();
  const { runtime } = await openNode((_, event) => {
    if (event.kind === 'opened') accepted += 1;
    if (event.kind !== 'bytesReceived') return;
    pouring.add(event.connection);
    processSlowly(event.chunk.length, 20);
    if (pouring.size === connections && !isAsked) {
      isAsked = true;
      for (let n = 0; n < newcomers; n += 1) void connectClient(runtime.listenAddress);
    }
    if (isAsked && accepted < connections + newcomers) bytesMeanwhile += event.chunk.length;
  });
  startFlood(runtime.listenAddress.port, connections);
  await until(() => accepted === connections + newcomers);
  // One turn reads some 160 kB; one turn for each new connection would be 6 MB.
  expect(bytesMeanwhile).toBeLessThan(newcomers * readBytes);
});
