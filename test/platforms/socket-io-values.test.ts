/**
 * What passes through examples/socket-io-adapter/adapter.js, and what clients cannot break. The
 * servers and their clients run in this process. Vitest fails after an unhandled rejection.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { transformSync } from 'esbuild';
import type { Peer } from 'hearsay';
import { Server, type ServerOptions } from 'socket.io';
import { Manager } from 'socket.io-client';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../kit/folders.js';

const require = createRequire(import.meta.url);
const { createPeer }: typeof import('hearsay') = require('hearsay');
const path = 'examples/socket-io-adapter/adapter.js';

function load(source: string): (peer: Peer) => ServerOptions['adapter'] {
  const module = { exports: { createAdapter: undefined as never } };
  Function('module', 'require', transformSync(source, { format: 'cjs' }).code)(module, require);
  return module.exports.createAdapter;
}

const createAdapter = load(readFileSync(join(root, path), 'utf8'));

async function startPeer(others: readonly { peer: Peer }[]) {
  const connect = others.map(({ peer }) => peer.address);
  const peer = await createPeer({ profile: 'lan', host: '127.0.0.1', connect });
  onTestFinished(() => peer.close({ timeout: '1s' }).then(() => {}));
  return peer;
}

async function startServer(others: readonly { peer: Peer }[] = []) {
  const peer = await startPeer(others);
  const http = createServer();
  const io = new Server(http, { adapter: createAdapter(peer), cleanupEmptyChildNamespaces: true });
  onTestFinished(() => io.close());
  const errors: unknown[] = [];
  const warnings: string[] = [];
  io.sockets.adapter.on('publish-error', (error) => errors.push(error));
  peer.on('warning', (warning) => warnings.push(warning));
  const dynamic = io.of(/^\/.+/s);
  await once(http.listen(0, '127.0.0.1'), 'listening');
  await expect.poll(() => io.sockets.adapter.serverCount()).toBe(others.length + 1);
  const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  return { peer, io, dynamic, errors, warnings, url };
}

async function startPair() {
  const a = await startServer();
  const b = await startServer([a]);
  await expect.poll(() => a.io.sockets.adapter.serverCount()).toBe(2);
  return [a, b] as const;
}

/** The client acknowledges each event with its first argument. */
async function startClient({ url }: { url: string }, namespace = '/', auth = {}) {
  const options = { transports: ['websocket'], autoConnect: false };
  const socket = new Manager(url, options).socket(namespace, { auth });
  onTestFinished(() => void socket.close());
  const got: unknown[][] = [];
  socket.onAny((_event, ...values) => {
    if (typeof values.at(-1) === 'function') values.pop()(values[0]);
    got.push(values);
  });
  await new Promise<void>((done) => socket.connect().once('connect', done));
  return { socket, got };
}

class User {
  name = 'ann';
  passwordHash = 'hidden-hash';
  constructor(readonly picture?: Buffer) {}
  toJSON() {
    return { name: this.name, picture: this.picture };
  }
}

/** Returns a function that gives all bytes that a server's peer has published from now on. */
function watchPublished(peer: Peer): () => string {
  const publish = peer.publish.bind(peer);
  let published = '';
  peer.publish = (content, options) => {
    published += Buffer.from(content).toString('latin1');
    return publish(content, options);
  };
  return () => published;
}

const nested = (levels: number) => JSON.parse(`${'['.repeat(levels)}${']'.repeat(levels)}`);

test('a client of another server gets what a local client gets, in the same order', async () => {
  const [a, b] = await startPair();
  const [local, remote] = [await startClient(a), await startClient(b)];
  const published = watchPublished(a.peer);
  const bytes = Buffer.from('0123456789');
  const views = [
    new Uint16Array([1, 2]),
    new DataView(new ArrayBuffer(8), 2, 3),
    bytes.subarray(2),
  ];
  const changing = { count: 0 };
  const values = [
    ...[new User(), { deep: [[new User()]] }, [new User(bytes), new Date(0)], undefined],
    ...[{ id: 1, save() {}, none: undefined }, new URL('http://localhost/a'), Number.NaN],
    ...[new Map([[1, new User()]]), new Error('no'), views, { buffer: new ArrayBuffer(2) }],
    Object.defineProperty({}, 'computed', { enumerable: true, get: () => 7 }),
    ...[{ key: { toJSON: (key: string) => key } }, JSON.parse('{"__proto__":1}'), changing],
  ];
  for (const value of values) a.io.emit('value', value, 'last');
  changing.count += 1;
  a.io.socketsJoin('room');
  const users = await a.io.to('room').timeout(60_000).emitWithAck('value', new User(bytes));

  expect(users).toEqual([0, 1].map(() => ({ name: 'ann', picture: bytes })));
  expect(local.got).toHaveLength(values.length + 1);
  expect(remote.got).toEqual(local.got);
  expect(remote.got.at(-2)).toEqual([{ count: 0 }, 'last']);
  expect(published()).toContain('ann');
  expect(published()).not.toContain('hidden-hash');
  expect([a.errors, b.errors, b.warnings]).toEqual([[], [], []]);
});

test('toJSON also hides fields from the code of other servers, which still gets dates and maps', async () => {
  const [a, b] = await startPair();
  const published = [watchPublished(a.peer), watchPublished(b.peer)];
  const valueWith = (user: object) => ({
    at: new Date(0),
    users: new Map([['ann', new Set([user])]]),
    error: new Error('no', { cause: user }),
    bytes: Buffer.from('abc'),
  });
  const value = { ...valueWith(new User()), save() {} };
  const shown = valueWith({ name: 'ann' });
  b.io.on('connection', (socket) => {
    socket.data = value;
    socket.join(new User() as never);
    Object.assign(socket.handshake, { user: new User() });
  });
  await startClient(b);
  b.io.on('question', (given, reply) => reply([given, value]));

  expect(await a.io.serverSideEmitWithAck('question', value)).toEqual([[shown, shown]]);
  const [socket] = await a.io.except(new User() as never).fetchSockets();
  expect(socket?.data).toEqual(shown);
  expect(socket?.handshake).toMatchObject({ user: { name: 'ann' }, address: '127.0.0.1' });
  for (const bytes of published) expect(bytes()).not.toContain('hidden-hash');
});

test('namespaces of any name work across servers, also beyond the limit on topics', async () => {
  const [a, b] = await startPair();
  const { uid } = a.io.sockets.adapter as unknown as { uid: string };
  for (let index = 0; index < 2_100; index += 1) a.io.of(`/many-${index}`);
  for (const name of ['/team-zürich', `/${'x'.repeat(5_000)}`, '/a b?', `/${uid}`, '/many-2099']) {
    const [local, remote] = [await startClient(a, name), await startClient(b, name)];
    expect(await b.io.of(name).timeout(60_000).fetchSockets()).toHaveLength(2);
    expect(await a.io.of(name).timeout(60_000).emitWithAck('value', 1)).toEqual([1, 1]);
    expect([local.got, remote.got]).toEqual([[[1]], [[1]]]);
  }
  expect([a.warnings, b.warnings]).toEqual([[], []]);
});

test('requests are complete in a namespace that is new, or has just been cleaned up', async () => {
  const [a, b] = await startPair();
  const counts: number[] = [];
  b.dynamic.on('connection', (socket) => {
    const count = async () => counts.push((await socket.nsp.fetchSockets()).length);
    void count();
    socket.on('disconnect', () => socket.nsp.emit('value', 'left') && count());
  });
  await startClient(b, '/only-here');
  const staying = await startClient(a, '/team');
  for (const round of [1, 2]) {
    const leaving = await startClient(b, '/team');
    await expect.poll(() => counts.length).toBe(2 * round);
    leaving.socket.close();
    await expect.poll(() => counts.length).toBe(2 * round + 1);
    await expect.poll(() => staying.got.length).toBe(round);
    expect(await a.io.of('/team').fetchSockets()).toHaveLength(1);
  }
  expect(counts).toEqual([1, 2, 1, 2, 1]);
});

test('a value that cannot be sent is reported, and stops nothing else', async () => {
  const [a, b] = await startPair();
  const client = await startClient(b, '/', { deep: nested(1_000) });
  const cyclic: unknown[] = [];
  cyclic.push(cyclic);
  for (const value of [cyclic, nested(100_000), Buffer.alloc(17 * 2 ** 20)]) {
    a.io.emit('value', value);
    a.io.timeout(1).emit('value', value, () => {});
    a.io.serverSideEmit('value', value);
  }
  a.io.to(nested(100_000)).emit('value', 'for no client');
  a.io.emit('value', 'fine');

  expect(await a.io.fetchSockets()).toMatchObject([{ id: client.socket.id }]);
  await expect.poll(() => client.got).toEqual([['fine']]);
  expect([a.errors.length, b.errors.length]).toEqual([9, 1]);
});

test('a server survives malformed messages and a closed peer', async () => {
  const [a, b] = await startPair();
  const client = await startClient(b);
  const stranger = await startPeer([a, b]);
  const objects = [null, { nsp: '/' }, { uid: 'x', nsp: '/', type: 3, data: null }];
  for (const topic of ['socket.io', 'socket.io:/'])
    for (const content of ['text', Buffer.from('bytes'), ...objects.map((one) => serialize(one))])
      await stranger.publish(content, { topic, receipts: true });
  expect(await b.io.fetchSockets()).toHaveLength(1);
  expect(b.warnings.join()).toContain('a handler of socket.io has failed');

  await b.peer.close();
  await startClient(b, '/late');
  b.io.emit('value', 'local');
  await expect.poll(() => client.got).toEqual([['local']]);
  expect(b.errors).toMatchObject([{ code: 'CLOSED' }]);
  expect(await b.io.fetchSockets()).toHaveLength(1);
});
