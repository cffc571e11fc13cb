/** What the reference submission says on the wire, and what it makes of awkward input. */
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freePort } from '../../../../../test/kit/ports.js';
import { until } from '../../../../../test/kit/until.js';
import { ReferenceNetwork } from './reference-network.js';

/** A connection to a node, and all that came over it. */
class TestConnection {
  received = '';
  readonly socket: Socket;

  constructor(port: number) {
    this.socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
    this.socket.setEncoding('utf8').on('data', (text: string) => {
      this.received += text;
    });
    this.socket.on('error', () => {});
  }

  async waitFor(text: string): Promise<void> {
    await until(`${JSON.stringify(text)} comes; ${JSON.stringify(this.received)} came`, () =>
      this.received.includes(text),
    );
  }
}

let network: ReferenceNetwork;
let connections: TestConnection[];
let seed: number;
let peer: number;

beforeEach(async () => {
  network = await ReferenceNetwork.start(1, 1);
  [seed = 0] = network.seeds;
  [peer = 0] = network.peers;
  connections = [];
});

afterEach(async () => {
  for (const { socket } of connections) socket.destroy();
  await network.end();
});

function openConnection(port: number, ...texts: (string | Buffer)[]): TestConnection {
  const connection = new TestConnection(port);
  connections.push(connection);
  for (const text of texts) connection.socket.write(text);
  return connection;
}

const ownAddress = '127.0.0.1:9';

/** A peer that answers the seed's probes, and keeps the connect requests of other peers. */
async function listenAsPeer() {
  const asked: Socket[] = [];
  const port = await freePort();
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', (data) => {
      if (String(data).startsWith('Liveness Request:')) socket.end('Liveness Reply:\n');
      else asked.push(socket);
    });
  }).listen(port, '127.0.0.1');
  await until('it listens', () => server.listening);
  return { server, port, asked };
}

test('A2, A12: a seed lists each peer once, the requester last, and removes a reported peer', async () => {
  await until('the peer is listed', () => network.count(seed, 'Listed') > 0);
  const { server, port } = await listenAsPeer();
  const address = `127.0.0.1:${port}`;
  const connection = openConnection(seed, `${address}\n${address}\n`);
  await connection.waitFor(`127.0.0.1:${peer},${address}\n127.0.0.1:${peer},${address}\n`);
  await openConnection(seed, '127.0.0.1:7\n').waitFor(`:${peer},${address},127.0.0.1:7\n`);
  server.close();
  const report = `Dead Node:${address}:1770000000.5:127.0.0.1:8`;
  openConnection(seed, `${report}\n`);
  await until('it is removed', () => network.count(seed, `Removed ${address},`) === 1);
  expect(network.count(seed, report)).toBe(1);
  await openConnection(seed, '127.0.0.1:8\n').waitFor(`127.0.0.1:${peer},127.0.0.1:8\n`);
});

test('A7, A10: a peer uses the classic messages for connections, liveness and gossip', async () => {
  const connection = openConnection(
    peer,
    `New Connect Request From:${ownAddress}\nLiveness Request:1770000000.5:${ownAddress}\n`,
  );
  await connection.waitFor('New Connect Accepted\n');
  await connection.waitFor(`Liveness Reply:1770000000.5:${ownAddress}:127.0.0.1:${peer}\n`);
  await until('it gossips and asks', () =>
    [
      new RegExp(`^\\d{10}\\.\\d{3}:127\\.0\\.0\\.1:${peer}:GOSSIP1$`, 'm'),
      new RegExp(`^Liveness Request:\\d{10}\\.\\d{3}:127\\.0\\.0\\.1:${peer}$`, 'm'),
    ].every((form) => form.test(connection.received)),
  );
});

test('a message without a line end counts when its sender closes or waits for an answer', async () => {
  openConnection(peer, '1770000000.5:127.0.0.1:9:GOSSIP1').socket.end();
  await until(
    'it is received',
    () => network.count(peer, `Received gossip 1770000000.5:${ownAddress}`) === 1,
  );
  await openConnection(peer, `Liveness Request:1770000000.5:${ownAddress}`).waitFor(
    'Liveness Reply:',
  );
  await openConnection(seed, ownAddress).waitFor(`,${ownAddress}\n`);
});

test('joined messages are separated, split ones joined, and garbage is ignored', async () => {
  const gossip = (number: number): string => `1770000000.5:${ownAddress}:GOSSIP${number}\n`;
  const connection = openConnection(peer, `New Connect Request From:${ownAddress}\n`);
  await connection.waitFor('New Connect Accepted');
  connection.socket.write(gossip(1) + gossip(2) + gossip(3).slice(0, 25));
  await until('the first are received', () => network.count(peer, `Received gossip`) === 2);
  // Longer than the silence after which a question would be taken as it stands.
  await elapsed(300);
  connection.socket.write(gossip(3).slice(25));
  await until('the third is received', () => network.count(peer, `Received gossip`) === 3);
  const made = network.count(peer, 'Made gossip');
  await connection.waitFor(`:${peer}:GOSSIP${made + 1}\n`);
  const heard = connection.received.split('\n').filter((line) => line.includes(':GOSSIP'));
  expect(heard.filter((line) => !line.includes(`:${peer}:`))).toEqual([]);
  expect(new Set(heard).size).toBe(heard.length);

  const bytes = Buffer.from(Array.from({ length: 65_536 }, (_, index) => (index * 7_919) % 251));
  const lies = [
    `New Connect Request From:127.0.0.1:${peer}`,
    'New Connect Accepted',
    'Liveness Reply',
  ];
  const odd = [...lies, 'New Connect Request From:999.9.9.9:99999999', ':::', ',,,', 'Dead Node:'];
  for (const port of [peer, seed]) {
    const garbageConnection = openConnection(port, bytes, '\n', `${odd.join('\n')}\n`);
    garbageConnection.socket.end();
    const asks = port === seed ? '127.0.0.1:7\n' : `Liveness Request:1:${ownAddress}\n`;
    await openConnection(port, asks).waitFor('\n');
  }
  expect(network.count(peer, `Connected to neighbor 127.0.0.1:${peer}`)).toBe(0);
  expect(network.count(peer, 'Received gossip')).toBe(3);
});

test('of two peers that connect to each other at once, one connection remains', async () => {
  // The caller is on the seed's list, so that the peer asks it.
  const { server, port, asked } = await listenAsPeer();
  openConnection(seed, `127.0.0.1:${port}\n`);
  await until('the peer asks', () => asked.length === 1);
  const crossing = openConnection(peer, `New Connect Request From:127.0.0.1:${port}\n`);
  await crossing.waitFor('New Connect Refused:crossing\n');
  asked[0]?.write('New Connect Refused:crossing\n');
  await until('the peer asks again', () => asked.length === 2);
  asked[1]?.write('New Connect Accepted\n');
  await until('they are neighbors', () => network.count(peer, 'Connected to neighbor') === 1);
  for (const socket of asked) socket.destroy();
  server.close();
});
