/**
 * Guests use the protocol of the tested programs, however these register, list peers and connect.
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { afterEach, expect, test, vi } from 'vitest';
import { freePort } from '../../../../../test/kit/ports.js';
import { dialectSchema } from '../../../src/adapters/dialect.js';
import { MessageCodec } from '../../../src/adapters/message-codec.js';
import { MessageWriter } from '../../../src/adapters/message-writer.js';
import { GuestNodes, GuestSeed } from '../../../src/run/guests/guest-nodes.js';
import { GuestPeer } from '../../../src/run/guests/guest-peer.js';

const cleanups: (() => unknown)[] = [];
afterEach(() => {
  for (const end of cleanups.splice(0)) end();
});

const createCodec = (dialect: object) => new MessageCodec(dialectSchema.parse(dialect));
const createWriter = (dialect: object) => new MessageWriter(createCodec(dialect), {});
const listed = [{ ip: '127.0.0.1', port: 6001 }];

/**
 * Sends messages to a seed in the given format.
 *
 * @returns all answers.
 */
async function answersOf(dialect: object, ...words: string[]): Promise<string[]> {
  const port = await freePort();
  const address = { ip: '127.0.0.1', port };
  const seed = new GuestSeed(createWriter(dialect), address, listed);
  await seed.listen({ ip: '127.0.0.1', port });
  cleanups.push(() => seed.close());
  const socket = connect(port, '127.0.0.1');
  cleanups.push(() => socket.destroy());
  const answers: string[] = [];
  socket.on('data', (data) => answers.push(String(data)));
  for (const [index, word] of words.entries()) {
    socket.write(word);
    await vi.waitFor(() => expect(answers).toHaveLength(index + 1));
  }
  return answers;
}

test('a guest seed answers a registration with its list', async () => {
  expect(await answersOf({}, '127.0.0.1:7000')).toEqual(['127.0.0.1:6001,127.0.0.1:7000']);
});

test('if peers request the list separately, a guest seed only confirms the registration', async () => {
  const dialect = {
    register: 'Register:{ip}:{port}',
    registered: 'Welcome',
    'list-request': 'List:{port}',
    list: '{"peers":[{peers}]}',
    'list-item': '{"ip":"{ip}","port":{port}}',
    'list-ends-with-asker': false,
  };
  expect(await answersOf(dialect, 'Register:127.0.0.1:7000', 'List:7000')).toEqual([
    'Welcome',
    '{"peers":[{"ip":"127.0.0.1","port":6001}]}',
  ]);
});

test('some messages of a guest have no terminator', async () => {
  const dialect = {
    register: 'Register:{ip}:{port}',
    registered: 'Welcome',
    'list-request': 'List:{port}',
    'ends-with': 'zero-byte',
    'without-end': ['registered'],
  };
  expect(await answersOf(dialect, 'Register:127.0.0.1:7000\0', 'List:7000\0')).toEqual([
    'Welcome',
    '127.0.0.1:6001,127.0.0.1:7000\0',
  ]);
});

/** Starts a peer that records what it receives. */
async function startPeer(): Promise<{ server: Server; port: number; received: string[] }> {
  const received: string[] = [];
  const server = createServer((socket: Socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => received.push(String(data)));
    cleanups.push(() => socket.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanups.push(() => server.close());
  return { server, received, port: (server.address() as { port: number }).port };
}

test.each([
  [
    'there is no answer message',
    { accepted: [], connections: 'kept' },
    ['New Connect Request From:127.0.0.1:1'],
  ],
  ['there is no connection request', { connect: [], accepted: [], connections: 'kept' }, []],
])('if %s, a guest becomes a neighbor by connecting', async (_, dialect, greeting) => {
  const { port, received } = await startPeer();
  const guest = new GuestPeer(
    ...([createWriter(dialect), { ip: '127.0.0.1', port: 1 }, 'good'] as const),
  );
  cleanups.push(() => guest.close());
  await guest.requestConnection({ ip: '127.0.0.1', port });
  expect(guest.neighborCount).toBe(1);
  await guest.sendToNeighbors(['hello']);
  await vi.waitFor(() => expect(received.join('')).toBe([...greeting, 'hello'].join('')));
});

test('a guest is accepted by an answer that names its sender on a connection of its own', async () => {
  const { port } = await startPeer();
  const address = { ip: '127.0.0.1', port: await freePort() };
  const dialect = { accepted: 'yes|{*}', connections: 'one-way' };
  const guest = new GuestPeer(createWriter(dialect), address, 'good');
  await guest.listen(address);
  cleanups.push(() => guest.close());
  await guest.requestConnection({ ip: '127.0.0.1', port });
  expect(guest.neighborCount).toBe(0);
  connect(address.port, address.ip).end(`yes|127.0.0.1|${port}`);
  await vi.waitFor(() => expect(guest.neighborCount).toBe(1));
});

test('a guest seed that does not know how the program lists peers says so', async () => {
  const dialect = { list: '/Peers: (?<peers>.*)/' };
  const address = { ip: '127.0.0.1', port: await freePort() };
  const seed = new GuestSeed(createWriter(dialect), address, listed);
  await seed.listen(address);
  cleanups.push(() => seed.close());
  const socket = connect(address.port, address.ip);
  cleanups.push(() => socket.destroy());
  socket.write('127.0.0.1:7000');
  await vi.waitFor(() => expect(seed.problem ?? '').toContain('how this program says `list`'));
});

test('a guest leaves out an answer that the program does not have', async () => {
  const dialect = { 'liveness-reply': [], connections: 'kept' };
  const address = { ip: '127.0.0.1', port: await freePort() };
  const guest = new GuestPeer(createWriter(dialect), address, 'good');
  await guest.listen(address);
  cleanups.push(() => guest.close());
  const socket = connect(address.port, address.ip);
  cleanups.push(() => socket.destroy());
  const answers: string[] = [];
  socket.on('data', (data) => answers.push(String(data)));
  socket.write('Liveness Request:1700000000:127.0.0.1:7000\n');
  socket.write('New Connect Request From:127.0.0.1:7000\n');
  await vi.waitFor(() => expect(answers).toEqual(['New Connect Accepted']));
  expect(guest.problem).toBeUndefined();
});

const now = performance.now.bind(performance);

/** A guest registers with seeds, each of which gives this answer. */
async function invite(...answers: readonly string[]): Promise<void> {
  // The lab waits for seconds, which this clock shortens.
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() * 20);
  cleanups.push(() => clock.mockRestore());
  const ports = new Map<string, number>([['guest 1', await freePort()]]);
  for (const [index, answer] of answers.entries()) {
    const server = createServer((socket) => {
      cleanups.push(() => socket.destroy());
      socket.on('data', () => socket.write(answer));
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    cleanups.push(() => server.close());
    ports.set(`seed ${index + 1}`, (server.address() as { port: number }).port);
  }
  const addressOf = (name: string) => ({ ip: '127.0.0.1', port: ports.get(name) });
  const proxy = {
    endpointFor: async (_: string, to: string) => addressOf(to),
    advertisedAddressOf: addressOf,
    setListening() {},
  };
  const options = { writer: createWriter({}), ports: { addressOf }, proxy };
  const guests = new GuestNodes({ ...options, recorder: { add() {} } } as never);
  cleanups.push(() => guests.close());
  const seeds = answers.map((_, index) => `seed ${index + 1}`);
  await guests.invite(['guest 1'], 'good', seeds, []);
}

test('a guest goes on although no seed answers its registration', async () => {
  await expect(invite('', '')).resolves.toBeUndefined();
});

test('a guest skips the numbers of messages that a peer with its IP has sent in the same second', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1_700_000_000_000 });
  cleanups.push(() => vi.useRealTimers());
  const writer = createWriter({ 'ends-with': 'newline', connect: [], accepted: [] });
  const ports = new Map([
    ['guest 1', await freePort()],
    ['peer 1', await freePort()],
  ]);
  const addressOf = (name: string) => ({ ip: '127.0.0.1', port: ports.get(name) });
  const events: object[] = [];
  const received: string[] = [];
  const peer = createServer((socket) => {
    cleanups.push(() => socket.destroy());
    createInterface(socket).on('line', (line) => {
      received.push(line);
      events.push({ kind: 'logged', text: line });
    });
  }).listen(ports.get('peer 1'), '127.0.0.1');
  await once(peer, 'listening');
  cleanups.push(() => peer.close());
  const proxy = {
    endpointFor: async (_: string, to: string) => addressOf(to),
    advertisedAddressOf: addressOf,
    withOwnAddresses: (text: string) => text,
    setListening() {},
    onMessage(_from: string, _message: object) {},
  };
  const recorder = { events, add() {} };
  const guests = new GuestNodes({ writer, ports: { addressOf }, proxy, recorder } as never);
  cleanups.push(() => guests.close());
  const withNumber = (number: number) => `1700000000:127.0.0.1:${number}`;
  for (const text of [0, 1, 3].map(withNumber)) {
    const parsed = { kind: 'gossip', id: writer.codec.gossipId(text) };
    proxy.onMessage('peer 1', { parsed, raw: `${text}\n` });
  }
  await guests.invite(['guest 1'], 'good', [], ['peer 1']);
  await guests.send(['guest 1'], { what: 'glued', count: 1, to: [], about: [], file: undefined });
  await expect.poll(() => received).toEqual([2, 4, 5].map(withNumber));
});
