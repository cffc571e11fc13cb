/** Relayed data arrives unchanged and is recorded. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Program } from '../../../../../test/kit/programs.js';
import { until } from '../../../../../test/kit/until.js';
import { ProxyHarness } from './proxy-harness.js';

let harness: ProxyHarness;

beforeEach(async () => {
  harness = await ProxyHarness.open(['seed 1', 'peer 1', 'peer 2', 'peer 3']);
  for (const name of ['seed 1', 'peer 1', 'peer 2']) await harness.start(name);
});

afterEach(async () => {
  await harness.close();
});

const sentEvents = () => harness.events.filter((event) => event.kind === 'said');

test('addresses are translated for the reader, and events contain node names', async () => {
  const [peer, seed] = await harness.connect('peer 1', 'seed 1');
  const own = await harness.knownPort('peer 1', 'peer 1');
  peer.send(`127.0.0.1:${own}`);
  const atSeed = await harness.knownPort('seed 1', 'peer 1');
  await until('the seed hears', () => seed.receivedText === `127.0.0.1:${atSeed}`);

  const other = await harness.knownPort('seed 1', 'peer 2');
  seed.send(`127.0.0.1:${other},127.0.0.1:${atSeed}`);
  const otherAtPeer = await harness.knownPort('peer 1', 'peer 2');
  await until(
    'the peer hears',
    () => peer.receivedText === `127.0.0.1:${otherAtPeer},127.0.0.1:${own}`,
  );

  const ends = { connection: 1, from: 'peer 1', to: 'seed 1' };
  const back = { connection: 1, from: 'seed 1', to: 'peer 1' };
  expect(harness.events).toEqual([
    { ...ends, kind: 'dialed' },
    {
      ...ends,
      kind: 'said',
      text: `127.0.0.1:${own}`,
      message: { kind: 'register', peer: 'peer 1' },
    },
    {
      ...back,
      kind: 'said',
      text: `127.0.0.1:${await harness.knownPort('peer 2', 'peer 2')},127.0.0.1:${own}`,
      message: { kind: 'list', peers: ['peer 2', 'peer 1'] },
    },
  ]);
  expect(harness.proxy.wireComplete).toBe(true);
});

test('gossip is translated too, and arrives in the pieces in which it was sent', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const textFor = async (reader: string) =>
    `1770000000.25:127.0.0.1:${await harness.knownPort(reader, 'peer 1')}:GOSSIP1`;
  const [sent, read] = [await textFor('peer 1'), await textFor('peer 2')];
  one.send(sent);
  await until('the first arrives', () => two.receivedText === read);
  one.send(sent.slice(0, 19));
  await until('a half arrives', () => two.receivedText === read + read.slice(0, 19));
  one.send(sent.slice(19));
  await until('the other half arrives', () => two.receivedText === read + read);
  one.send(sent + sent);
  await until('two in one arrive', () => two.receivedText === read.repeat(4));
  expect(sentEvents().map((event) => event.text)).toEqual([sent, sent, sent, sent]);
});

test('megabytes are forwarded unchanged in both directions, even to a slow reader', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const bytes = Buffer.from(Array.from({ length: 2_000_000 }, (_, at) => (at * at) >> 5));
  two.socket.pause();
  one.socket.end(bytes);
  two.socket.end(bytes);
  await until('one has all', () => one.events.includes('end'));
  two.socket.resume();
  await until('two has all', () => two.events.includes('end'));
  expect(Buffer.concat(one.pieces).equals(bytes)).toBe(true);
  expect(Buffer.concat(two.pieces).equals(bytes)).toBe(true);
});

test('a half-closed connection still receives the answer', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.socket.end('hello');
  await until('the end arrives', () => two.events.includes('end'));
  expect(one.events).toEqual([]);
  two.socket.end('you');
  await until('the answer arrives', () => one.events.includes('end'));
  expect([two.receivedText, one.receivedText]).toEqual(['hello', 'you']);
  await until('all is closed', () => one.events.includes('close') && two.events.includes('close'));
  const ended = harness.events.filter(({ kind }) => kind === 'hung-up');
  expect(ended).toEqual([{ connection: 1, from: 'peer 1', to: 'peer 2', kind: 'hung-up' }]);
});

test('a reset is forwarded after the data before it', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.send('hello');
  await until('the word arrives', () => two.receivedText === 'hello');
  one.socket.resetAndDestroy();
  await until('it breaks', () => two.events.includes('close'));
  expect(two.events).toEqual(['ECONNRESET', 'close']);
});

test('connections to a node that does not listen are refused or reset', async () => {
  harness.proxy.add('peer 3', harness.ports.addressOf('peer 3'));
  const unknown = await harness.dial('peer 1', 'peer 3');
  await until('it is cut off', () => unknown.events.includes('close'));
  expect(unknown.events[0]).toBe('ECONNRESET');
  expect(harness.events.map(({ kind }) => kind)).toEqual(['unreachable']);

  await harness.proxy.setListening('peer 3', false);
  const refused = await harness.dial('peer 1', 'peer 3');
  await until('it is refused', () => refused.events.includes('close'));
  expect(refused.events[0]).toBe('ECONNREFUSED');

  await harness.listen('peer 3');
  await harness.proxy.setListening('peer 3', true);
  await harness.connect('peer 1', 'peer 3');
});

/** Starts a separate process as `peer 3`. It prints something when it listens. */
async function startProcess(command: string, ...args: string[]) {
  const program = new Program([command, ...args], { input: '' });
  await program.printed();
  harness.proxy.add('peer 3', harness.ports.addressOf('peer 3'));
  return program.child;
}

/** Starts a separate process that listens as `peer 3` and echoes what it receives. */
function startEcho(): Promise<ChildProcess> {
  const { port } = harness.ports.addressOf('peer 3');
  const script = `require('net').createServer((s) => s.pipe(s)).listen(${port}, '127.0.0.1',
    () => console.log('listening'))`;
  return startProcess(process.execPath, '-e', script);
}

/** Starts `peer 3` in Python, with a listening `server`. Returns a function for what it prints. */
async function startPython(lines: readonly string[]): Promise<() => string> {
  const { port } = harness.ports.addressOf('peer 3');
  const script = [
    'import socket',
    `server = socket.create_server(('127.0.0.1', ${port}))`,
    "print('listening', flush=True)",
    ...lines,
  ];
  const { stdout } = await startProcess('python3', '-c', script.join('\n'));
  let printed = '';
  stdout.on('data', (text) => {
    printed += text;
  });
  return () => printed;
}

test('a program that closes connections without an immediate message hears most messages', async () => {
  const heard = await startPython([
    'while True:',
    '    connection, _ = server.accept()',
    '    connection.setblocking(False)',
    '    try: print(connection.recv(99).decode(), flush=True)',
    '    except BlockingIOError: pass',
    '    connection.close()',
  ]);
  for (let count = 0; count < 50; count += 1) {
    const one = await harness.dial('peer 1', 'peer 3');
    one.send('word');
    await until('it is closed', () => one.events.length > 0);
  }
  // Some are lost without the lab, too: they arrive after the program has looked for them.
  await until('most are heard', () => heard().split('\n').length > 40);
});

test('a program that reads only the beginning of a message hears it once', async () => {
  const heard = await startPython([
    'while True:',
    '    connection, _ = server.accept()',
    '    print(connection.recv(4).decode(), flush=True)',
    '    connection.close()',
  ]);
  for (const text of ['word and more', 'last']) {
    const one = await harness.dial('peer 1', 'peer 3');
    one.send(text);
    await until('it is closed', () => one.events.length > 0);
  }
  await until('the last one is heard', () => heard().includes('last'));
  expect(heard().match(/word|last/g)).toEqual(['word', 'last']);
});

test('a node that dials can be called back before the lab has seen that it listens', async () => {
  await harness.proxy.setListening('peer 1', false);
  const endpoint = await harness.proxy.endpointFor('peer 2', 'peer 1');
  (await harness.dial('peer 1', 'peer 2')).send('connect');
  const isHeard = () => harness.accepted.get('peer 2')?.[0]?.receivedText === 'connect';
  const noticed = elapsed(50).then(() => harness.proxy.setListening('peer 1', true));
  await until('it is heard', isHeard);
  const back = harness.dialAt(endpoint);
  back.send('accept');
  await until(
    'the answer arrives',
    () => harness.accepted.get('peer 1')?.[0]?.receivedText === 'accept',
  );
  await noticed;
});

test('a message is recorded before its receiver can act on it', async () => {
  const recorded: number[] = [];
  const { ip, port } = harness.ports.addressOf('peer 3');
  const server = createServer((socket) => {
    socket.once('data', () => recorded.push(sentEvents().length)).on('error', () => {});
  });
  await once(server.listen(port, ip), 'listening');
  harness.proxy.add('peer 3', { ip, port });
  for (let count = 1; count <= 20; count += 1) {
    (await harness.dial('peer 1', 'peer 3')).send('word');
    await until('it arrives', () => recorded.length === count);
  }
  expect(recorded).toEqual(recorded.map((_, index) => index + 1));
  server.close();
});

test('a suspended process accepts connections, and answers when it is resumed', async () => {
  const child = await startEcho();
  const before = await harness.dial('peer 1', 'peer 3');
  before.send('one');
  await until('it echoes', () => before.receivedText === 'one');
  child.kill('SIGSTOP');
  const during = await harness.dial('peer 1', 'peer 3');
  during.send('two');
  before.send('three');
  await until('both were heard', () => sentEvents().length === 4);
  expect([before, during].map(({ events }) => events)).toEqual([[], []]);
  expect(during.receivedText).toBe('');
  child.kill('SIGCONT');
  await until(
    'it goes on',
    () => during.receivedText === 'two' && before.receivedText === 'onethree',
  );
});

test.runIf(existsSync('/proc/net/tcp'))(
  'a dead process leaves no connection in TIME_WAIT',
  async () => {
    const child = await startEcho();
    const ends = [await harness.dial('peer 1', 'peer 3'), await harness.dial('peer 2', 'peer 3')];
    for (const end of ends) end.send('hello');
    await until('both are accepted', () =>
      ends.every(({ receivedText }) => receivedText === 'hello'),
    );
    // One end closes when it sees the other close; the other end stays half open.
    ends[0]?.socket.on('end', () => ends[0]?.socket.end());
    child.kill('SIGKILL');
    await until('both hear of it', () => ends.every(({ events }) => events.includes('end')));
    await harness.proxy.setListening('peer 3', false);
    const port = harness.ports.addressOf('peer 3').port.toString(16).toUpperCase();
    const left = () => readFileSync('/proc/net/tcp', 'latin1').includes(`: 0100007F:${port} `);
    await until('its port is free', () => !left());
  },
);

test('the proxy knows which node a connection belongs to', async () => {
  const [, two] = await harness.connect('peer 1', 'peer 2');
  expect(harness.proxy.nameOfSocket(two.socket.remotePort ?? 0)).toBe('peer 1');
  expect(harness.proxy.nameOfSocket(1)).toBeUndefined();
});

test('if nodes share a config, clients are identified by their first message', async () => {
  const [one] = await harness.connect(undefined, 'seed 1');
  one.send(`127.0.0.1:${await harness.knownPort('peer 2', 'peer 2')}`);
  const [unidentified] = await harness.connect(undefined, 'seed 1');
  unidentified.socket.end('hello');
  await until('its end was heard', () => harness.events.length === 5);
  expect(harness.events.map(({ kind, from }) => [kind, from])).toEqual([
    ['dialed', 'peer 2'],
    ['said', 'peer 2'],
    ['dialed', `127.0.0.1:${unidentified.socket.localPort}`],
    ['said', `127.0.0.1:${unidentified.socket.localPort}`],
    ['hung-up', `127.0.0.1:${unidentified.socket.localPort}`],
  ]);
});

test('a node that chooses its port is known after its registration', async () => {
  const chosen = { ip: '127.0.0.1', port: harness.ports.takePort('peer 3') as number };
  harness.proxy.add('peer 3', undefined);
  await harness.listen('peer 3', chosen);
  const [three, seed] = await harness.connect('peer 3', 'seed 1');
  three.send(`0.0.0.0:${chosen.port}`);
  const atSeed = await harness.knownPort('seed 1', 'peer 3');
  await until('the seed hears', () => seed.receivedText === `0.0.0.0:${atSeed}`);
  expect(harness.proxy.nameOf(chosen)).toBe('peer 3');
  const [one, there] = await harness.connect('peer 1', 'peer 3');
  one.send('hello');
  await until('it is reached', () => there.receivedText === 'hello');
});

test('a registration that comes together with the connection is translated too', async () => {
  const chosen = { ip: '127.0.0.1', port: harness.ports.takePort('peer 3') as number };
  harness.proxy.add('peer 3', undefined);
  const three = await harness.dial('peer 3', 'seed 1');
  three.send(`127.0.0.1:${chosen.port}`);
  const atSeed = `127.0.0.1:${await harness.knownPort('seed 1', 'peer 3')}`;
  const connections = harness.accepted.get('seed 1') ?? [];
  await until('the seed hears', () => connections[0]?.receivedText.length === atSeed.length);
  expect(connections[0]?.receivedText).toBe(atSeed);
});

test('a registration that no template knows identifies its sender, but a report does not', async () => {
  for (const [words, peer] of [
    ['JOIN', 'peer 1'],
    ['GONE', 'peer 1'],
    ['JOIN', 'peer 2'],
  ] as const) {
    const [one, seed] = await harness.connect(undefined, 'seed 1');
    one.send(`${words} ${await harness.knownPort(peer, peer)}`);
    await until('the seed hears', () => seed.receivedText !== '');
  }
  const unknown = expect.stringMatching(/^127/);
  expect(sentEvents().map(({ from }) => from)).toEqual(['peer 1', unknown, 'peer 2']);
});

test('a chosen port is learned from a registration that no template knows', async () => {
  const port = harness.ports.takePort('peer 3');
  harness.proxy.add('peer 3', undefined);
  const [three, seed] = await harness.connect('peer 3', 'seed 1');
  three.send(`JOIN ${port}`);
  await until('the seed hears', () => seed.receivedText !== '');
  expect(seed.receivedText).toBe(`JOIN ${await harness.knownPort('seed 1', 'peer 3')}`);
});

test('a node that dials from its own port is seen at the port by which the target knows it', async () => {
  const own = harness.ports.addressOf('peer 3');
  harness.proxy.add('peer 3', own);
  const { ip: host, port } = await harness.proxy.endpointFor('peer 3', 'seed 1');
  const socket = connect({ host, port, localAddress: own.ip, localPort: own.port });
  socket.on('error', () => {});
  await until('the seed accepts', () => harness.accepted.get('seed 1')?.length === 1);
  const seen = harness.accepted.get('seed 1')?.[0]?.socket.remotePort;
  expect(seen).toBe(await harness.knownPort('seed 1', 'peer 3'));
  socket.destroy();
});

test('an address that a node was never told counts as a disturbance by the lab', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.send(`I know 127.0.0.1:${await harness.knownPort('peer 1', 'peer 2')}\n`);
  await until('it is heard', () => two.pieces.length === 1);
  expect(harness.proxy.disturbance).toBeUndefined();
  one.send(`I know 127.0.0.1:${await harness.knownPort('seed 1', 'peer 2')}\n`);
  await until('it is heard', () => two.pieces.length === 2);
  expect(harness.proxy.disturbance).toMatch(/^peer 1 got an address of peer 2 that the grader/);
});

test('a node that announces a wrong port is still reachable at its own', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.send('New Connect Request From:127.0.0.1:9');
  await until('it is heard', () => two.receivedText.endsWith(':9'));
  expect(harness.proxy.addressOf('peer 1')).toEqual(harness.ports.addressOf('peer 1'));
  expect(sentEvents()[0]).toMatchObject({ message: { kind: 'connect', peer: '127.0.0.1:9' } });
});

test.each([
  ['\xac\xed\x00\x05sr\x00\x04PeerM\x11\x27', 'a serialized object'],
  ['127.0.0.1:9', 'an unused address'],
])('traffic counts as incomplete after a seed has sent %j, %s', async (text) => {
  const [peer, seed] = await harness.connect('peer 1', 'seed 1');
  seed.send('');
  seed.send('welcome');
  await until('the peer hears', () => peer.receivedText === 'welcome');
  expect(harness.proxy.wireComplete).toBe(true);
  seed.send(text);
  await until('the peer hears more', () => peer.receivedText === `welcome${text}`);
  expect(harness.proxy.wireComplete).toBe(false);
});
