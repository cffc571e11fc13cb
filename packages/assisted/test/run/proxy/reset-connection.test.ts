import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { resetConnection } from '../../../src/run/proxy/proxy-stream.js';

const openSockets = (): number =>
  process.getActiveResourcesInfo().filter((what) => what === 'TCPSocketWrap').length;

test.each([
  ['while it is open', (_: Socket) => {}],
  ['while it is closing', (socket: Socket) => socket.end()],
])(
  'a connection is reset %s, and its socket is freed',
  async (_, before) => {
    const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const accepted = once(server, 'connection');
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const [other] = (await accepted) as [Socket];
    other.on('error', () => {}).resume();
    before(socket);
    resetConnection(socket);
    await expect.poll(() => socket.destroyed).toBe(true);
    other.destroy();
    await expect.poll(openSockets).toBe(0);
    server.close();
  },
  5_000,
);
