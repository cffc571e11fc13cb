import { createSocket, Socket } from 'node:dgram';
import type { Address } from '@hearsay/common/address';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '../../../../test/kit/ports.js';
import { until } from '../../../../test/kit/until.js';
import { DatagramClient } from '../../src/sockets/datagram-client.js';
import { DatagramSocket } from '../../src/sockets/datagram-socket.js';
import { type DatagramPort, describeListenErrors, listen } from '../../src/sockets/listen.js';
import { busyWait, openNode } from '../observed-node.js';

const loopback = { ip: '127.0.0.1', port: 0 };

/** Opens a client that records its events until the test ends. */
async function openClient(to: Address) {
  const client = await DatagramClient.open(to);
  onTestFinished(() => client.close());
  const received: string[] = [];
  client.attach({
    datagramReceived: ({ ip, port }, bytes) => received.push(`${ip} ${port} ${Buffer.from(bytes)}`),
    wake: () => received.push('wake'),
  });
  return { client, received };
}

/** Opens a socket that returns every datagram. */
async function openEcho(ip: string): Promise<Address> {
  const socket = await DatagramSocket.open({ ip, port: 0 });
  onTestFinished(() => socket.close());
  socket.onDatagram((from, bytes) => socket.send(from, bytes));
  return { ip, port: socket.port };
}

/** Listens for connections and datagrams until the test ends. */
async function listenWith(address: Address, datagramPort: DatagramPort) {
  const found = await listen([address], datagramPort);
  if (!found.ok) return describeListenErrors(found.error);
  const { server, datagrams, listenAddress } = found.value;
  onTestFinished(() => {
    server.close();
    datagrams?.close();
  });
  return { port: listenAddress.port, datagramPort: datagrams?.port };
}

/** A port that is in use for UDP but free for TCP. */
async function takenPort(): Promise<number> {
  const port = await freePort();
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  await new Promise<void>((resolve) => socket.bind(port, '127.0.0.1', resolve));
  return port;
}

describe('a node with datagrams', () => {
  test('can use another port than for connections, and knows it', async () => {
    const address = { ip: '127.0.0.1', port: await freePort() };
    const { runtime, node } = await openNode(() => {}, { listen: address, datagramPort: 0 });
    node.datagramReceived = (from, bytes) => runtime.sendDatagram(from, bytes);
    const port = runtime.datagramPort as number;
    expect(port).not.toBe(runtime.listenAddress.port);
    const { client, received } = await openClient(runtime.listenAddress);
    client.sendDatagram({ ip: '127.0.0.1', port }, Buffer.from('hello'));
    await until(() => received.length > 0);
    expect(received).toEqual([`127.0.0.1 ${port} hello`]);
  });

  test('can use the same port, or none', async () => {
    const { runtime } = await openNode(() => {}, { datagramPort: 'same' });
    expect(runtime.datagramPort).toBe(runtime.listenAddress.port);
    expect((await openNode()).runtime.datagramPort).toBeUndefined();
  });

  test('reports which port is taken, and the flag to change it', async () => {
    const port = await takenPort();
    const taken = `127.0.0.1:${port} is in use by another program for datagrams (UDP)`;
    const fix = (flag: string) =>
      `choose another port with ${flag}, or stop the program that uses it`;
    const apart = await listenWith(loopback, port);
    expect(apart).toContain(`${taken}; ${fix('--share-port')}`);
    const together = await listenWith({ ip: '127.0.0.1', port }, 'same');
    expect(together).toContain(`${taken}; ${fix('--port')}`);
    // The failed attempts have closed their sockets.
    expect(await listenWith({ ip: '127.0.0.1', port }, 0)).toMatchObject({ port });
  });
});

describe('a datagram socket', () => {
  test('sends the largest possible datagram', async () => {
    const echo = await openEcho('127.0.0.1');
    const { client, received } = await openClient(echo);
    client.sendDatagram(echo, Buffer.alloc(65_507, 'x'));
    await until(() => received.length > 0);
    expect(received[0]?.length).toBeGreaterThan(65_507);
  });

  test('drops one that is too long, and continues', async () => {
    const echo = await openEcho('127.0.0.1');
    const { client, received } = await openClient(echo);
    client.sendDatagram(echo, new Uint8Array(70_000));
    client.sendDatagram(echo, Buffer.from('short'));
    await until(() => received.length > 0);
    expect(received).toEqual([`127.0.0.1 ${echo.port} short`]);
  });

  test('requests a large buffer, and accepts what the system allows', async () => {
    const asked: number[] = [];
    const receiving = vi
      .spyOn(Socket.prototype, 'setRecvBufferSize')
      .mockImplementation((bytes) => {
        asked.push(bytes);
        if (bytes > 1_048_576) throw new Error('ENOBUFS');
      });
    const sending = vi.spyOn(Socket.prototype, 'setSendBufferSize').mockImplementation(() => {
      throw new Error('ENOBUFS');
    });
    const { client, received } = await openClient(await openEcho('127.0.0.1'));
    receiving.mockRestore();
    sending.mockRestore();
    expect(asked.slice(0, 3)).toEqual([4_194_304, 2_097_152, 1_048_576]);
    client.wakeAt(0);
    await until(() => received.length > 0);
  });
});

describe('a client', () => {
  test.each(['127.0.0.1', '::1'])('sends a request to %s and receives the answer', async (ip) => {
    const echo = await openEcho(ip);
    const { client, received } = await openClient(echo);
    client.sendDatagram(echo, Buffer.from('who is there?'));
    await until(() => received.length > 0);
    expect(received).toEqual([`${ip} ${echo.port} who is there?`]);
  });

  test('is not affected by unreachable addresses', async () => {
    const echo = await openEcho('127.0.0.1');
    const { client, received } = await openClient(echo);
    // An IPv4 socket cannot reach this one.
    client.sendDatagram(await openEcho('::1'), Buffer.from('lost'));
    client.sendDatagram({ ip: '127.0.0.1', port: 0 }, Buffer.from('lost'));
    client.sendDatagram(echo, Buffer.from('heard'));
    await until(() => received.length > 0);
    expect(received).toEqual([`127.0.0.1 ${echo.port} heard`]);
  });

  test('receives datagrams that arrived before its deadline first, even if it was busy', async () => {
    const other = await DatagramSocket.open(loopback);
    onTestFinished(() => other.close());
    let from = loopback;
    other.onDatagram((address) => {
      from = address;
    });
    const { client, received } = await openClient(loopback);
    client.sendDatagram({ ip: '127.0.0.1', port: other.port }, Buffer.from('hello'));
    await until(() => from.port > 0);
    // From here, the event loop runs timers before it polls sockets.
    await new Promise(setImmediate);
    client.wakeAt(client.monotonicMs() + 20);
    other.send(from, Buffer.from('in time'));
    await new Promise<void>((resolve) => process.nextTick(resolve));
    busyWait(40);
    await until(() => received.length === 2);
    expect(received).toEqual([`127.0.0.1 ${other.port} in time`, 'wake']);
  });

  test('that is closed is not woken, does not keep the process alive, and can be closed again', async () => {
    const timers = () =>
      process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
    const { client, received } = await openClient(loopback);
    client.wakeAt(client.monotonicMs());
    client.close();
    const timersBefore = timers();
    client.wakeAt(client.monotonicMs() + 100_000);
    expect(timers()).toBe(timersBefore);
    client.sendDatagram(loopback, Buffer.from('lost'));
    client.close();
    const { client: other, received: otherReceived } = await openClient(loopback);
    other.wakeAt(other.monotonicMs() + 5);
    await until(() => otherReceived.length > 0);
    expect(received).toEqual([]);
  });
});
