/** What a TLS node does with the clients that have queued up while it had no processor time. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { connect } from 'node:tls';
import type { Address } from '@hearsay/common/address';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { PendingHandshakes } from '../../src/sockets/pending-handshakes.js';
import { busyWait, connectClient, listenOnLoopback, openNode } from '../observed-node.js';

/** A whole record, since a handshake starts only with one. */
const hello = Buffer.from('160301000101', 'hex');

/** Lists the client ports of the handshakes that reach OpenSSL, and of those that fail before. */
async function openServer() {
  const handshakes = new PendingHandshakes({ handshakeMs: 60_000, handshakesMax: 1_024 }, false);
  onTestFinished(() => handshakes.dropAll());
  const [started, failed]: [unknown[], unknown[]] = [[], []];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const { remotePort } = socket;
    handshakes.add(
      socket,
      (result) => failed.push(result),
      () => started.push(remotePort),
    );
  });
  return { address: await listenOnLoopback(server), started, failed };
}

/** Blocks this process while clients in another one begin a handshake and give up. */
function queueClosedClients({ ip, port }: Address, count: number): void {
  const script = `for (let i = 0; i < ${count}; i++) {
    const socket = require('net').connect(${port}, '${ip}');
    socket.end(Buffer.from([${hello.join()}]), () => socket.destroy());
  }`;
  execFileSync(process.execPath, ['-e', script]);
}

test('clients that gave up in the accept queue cost no handshake, and the next one is served', async () => {
  const { address, started, failed } = await openServer();
  queueClosedClients(address, 100);
  const { socket } = await connectClient(address);
  socket.write(hello);
  await until(() => started.includes(socket.localPort) && started.length + failed.length > 100);
  expect(started).toEqual([socket.localPort]);
  expect(failed).toEqual(Array(100).fill({ ok: false, error: 'hung-up' }));
});

test('of the clients that still wait, the newest is served before the oldest', async () => {
  const { address, started } = await openServer();
  const connecting = Array.from({ length: 10 }, () => connectClient(address));
  const sockets = (await Promise.all(connecting)).map(({ socket }) => socket);
  for (const socket of sockets) socket.write(hello);
  await until(() => started.length === 10);
  const ports = sockets.map(({ localPort }) => localPort);
  expect(started.indexOf(ports[9])).toBeLessThan(started.indexOf(ports[1]));
});

test('a dial whose answer arrived while the process was paused does not time out', async () => {
  const address = await listenOnLoopback(createServer((socket) => socket.resume()));
  const { runtime, node } = await openNode(() => {}, { dialMs: 20 });
  runtime.dial(address);
  // Node starts the connection in the next tick.
  await new Promise((resolve) => process.nextTick(resolve));
  busyWait(50);
  await until(() => node.received.length > 1);
  expect(node.eventNames()).toEqual(['start', 'opened']);
});

test('a client that gives up in the middle of its handshake is closed without a timeout', async () => {
  const credentials = await makeCredentials();
  const { runtime, node } = await openNode(() => {}, { credentials, handshakeMs: 600_000 });
  // This relay gives the client's hello to the node, and leaves when the node answers.
  const { socket: toNode } = await connectClient(runtime.listenAddress);
  const relay = createServer((client: Socket) => client.on('data', (data) => toNode.write(data)));
  const { ip, port } = await listenOnLoopback(relay);
  const client = connect({ host: ip, port });
  onTestFinished(() => void client.destroy());
  await once(toNode, 'data');
  toNode.end();
  await until(() => node.received.length > 1);
  expect(node.received[1]).toMatchObject({ kind: 'handshakeFailed', reason: 'hung-up' });
});
