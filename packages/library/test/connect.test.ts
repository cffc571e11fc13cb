/** `control: 'on'` and `connectPeer`, with real sockets. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { peerFolders, socketPath } from '@hearsay/runtime/control/socket-files';
import { system } from '@hearsay/runtime/system/system';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import {
  ConnectError,
  type ConnectedPeer,
  connectPeer,
  type Message,
  type Peer,
  type PeerOptions,
} from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, portOf, real, textsOf } from './nodes.js';

let folder: string;

beforeEach(() => {
  folder = scratchFolder();
  vi.stubEnv('HEARSAY_CONTROL_DIR', folder);
});
afterEach(() => void vi.unstubAllEnvs());

const pathFor = (ip: string, port: number) =>
  socketPath(peerFolders()[0] as string, { listen: { ip, port } });
/** Named pipes have no folder in which this test's peer would be the only one. */
const connectToOnly = (peer: number) => connectPeer(system.usesPipes ? { peer } : {});

async function connected(options: PeerOptions = {}) {
  const peer = await real.createPeer({
    overlay: 'mesh',
    control: 'on',
    name: 'a',
    topics: ['t'],
    ...options,
  });
  const other = await real.createPeer({ overlay: 'mesh', connect: [peer.address], name: 'b' });
  const client = await connectPeer({ peer: portOf(peer) });
  onTestFinished(() => client.close());
  return { peer, other, client };
}

test('a connected program has the calls and events of an embedded peer', async () => {
  const { peer, other, client } = await connected();
  const [texts, messages] = [textsOf(other), [] as Message[]];
  client.on('message', (message) => messages.push(message));
  other.respond(({ text }) => text.toUpperCase());
  expect(await client.fetchMembers()).toMatchObject([{ name: 'a' }, { name: 'b' }]);
  expect(await client.setTags({ role: 'web' })).toEqual(peer.members()[0]?.tags);
  const updated = once(client, 'member-update');
  await other.setTags({ role: 'db' });
  expect(await updated).toMatchObject([{ name: 'b', tags: { role: 'db' } }]);
  const { answers } = await client.ask('load', { tags: { role: 'db' }, timeout: '20s' });
  expect(answers).toMatchObject([{ name: 'b', text: 'LOAD' }]);
  await other.publish(Uint8Array.of(0, 255), { topic: 't', receipts: true });
  expect(await client.publish('hello')).toEqual({ sentTo: 1 });
  await real.runUntil(() => texts.includes('hello') && messages.length === 2);
  expect(messages).toMatchObject([{ topic: 't', data: Buffer.of(0, 255) }, { text: 'hello' }]);
  await expect(client.publish('')).rejects.toMatchObject({
    name: 'PublishError',
    unconfirmed: false,
  });
  await expect(client.setTags({ a: undefined as never })).rejects.toThrow('invalid value');
});

test('leave tells its caller what the peer could not hand over', async () => {
  const { peer, other, client } = await connected();
  await other.close();
  await peer.map('m').set('key', 1);
  const [warning] = await Promise.all([once(client, 'warning'), client.leave()]);
  expect(warning).toEqual([expect.stringContaining('1 change'), { code: 'HANDOVER_FAILED' }]);
});

test('leave closes the peer, removes its socket, and rejects what is pending', async () => {
  const { peer, client } = await connected({ closeTimeout: '1s' });
  peer.respond(() => new Promise(() => {}));
  const pending = client.ask('load', { timeout: '1m' }).catch((error) => error);
  const closed = once(client, 'close');
  await client.leave();
  expect([peer.closed, client.closed, await pending]).toMatchObject([
    true,
    true,
    { code: 'CLOSED', unconfirmed: true },
  ]);
  await expect(client.publish('late')).rejects.toMatchObject({
    code: 'CLOSED',
    unconfirmed: false,
  });
  expect(readdirSync(folder)).toEqual([]);
  await closed;
});

test('a peer has no socket by default, nor in a simulated network', async () => {
  await real.createPeer({ noSeeds: true });
  await createNetwork().createPeer({ noSeeds: true, control: 'on' });
  const error = await connectPeer().catch((one) => one);
  expect(error).toBeInstanceOf(ConnectError);
  expect([error.code, readdirSync(folder)]).toEqual(['NO_PEER', []]);
});

/** Stands in for a peer that greets, and hangs up at the first request. @returns its visits. */
async function hangingUp(ip: string, port: number, address = `${ip}:${port}`) {
  const visits: unknown[] = [];
  const server = createServer((client) => {
    visits.push(client.on('error', () => {}).on('data', () => client.destroy()));
    client.write(`${JSON.stringify({ protocol: 1, address, name: 'other' })}\n`);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(pathFor(ip, port)), 'listening');
  return visits;
}

test.runIf(!system.usesPipes)(
  'a port or an address leads to its peer without touching any other socket',
  async () => {
    const visits = await hangingUp('127.0.0.1', 1);
    const advertise = '127.0.0.2:2';
    const peer = await real.createPeer({ noSeeds: true, control: 'on', advertise, name: '3' });
    const [, port] = /_(\d+)@/.exec(readdirSync(folder).join()) as string[];
    for (const one of [port, `127.0.0.1:${port}`, advertise, 3]) {
      const client = await connectPeer({ peer: one });
      await client.close();
      expect(client.address).toBe(advertise);
    }
    for (const one of [4, '127.0.0.1:4', '127.0.0.3:1']) {
      await expect(connectPeer({ peer: one })).rejects.toThrow(/no peer matches .* 127.0.0.1:1, /);
    }
    expect(visits).toEqual([]);
    await expect(connectPeer()).rejects.toThrow('2 peers run');
    await peer.close();
    expect(readdirSync(folder)).toEqual(['127.0.0.1_1.sock']);
  },
);

test.each<[string, boolean, (client: ConnectedPeer) => Promise<unknown>]>([
  ['publish', true, (client) => client.publish('hello')],
  ['ask', true, (client) => client.ask('load')],
  ['setTags', true, (client) => client.setTags({ role: 'web' })],
  ['leave', true, (client) => client.leave()],
  ['fetchMembers', false, (client) => client.fetchMembers()],
])('%s without a reply rejects with unconfirmed: %s', async (_, unconfirmed, call) => {
  await hangingUp('127.0.0.1', 1);
  await expect(call(await connectToOnly(1))).rejects.toMatchObject({ code: 'CLOSED', unconfirmed });
});

test('a query that an embedded peer has sent before it closes is unconfirmed', async () => {
  const peer = await real.createPeer({ noSeeds: true, closeTimeout: '100ms' });
  peer.respond(() => new Promise(() => void peer.close()));
  await expect(peer.ask('load')).rejects.toMatchObject({ code: 'CLOSED', unconfirmed: true });
  await expect(peer.ask('load')).rejects.toMatchObject({ code: 'CLOSED', unconfirmed: false });
});

test('a program and the clients of its control socket share one allowance, and both wait for it', async () => {
  const peer = await real.createPeer({ overlay: 'mesh', control: 'on', publishRate: 20 });
  await real.createPeer({ overlay: 'mesh', connect: [peer.address] });
  const client = await connectToOnly(portOf(peer));
  onTestFinished(() => client.close());
  await Promise.all(numbers(400).map((text) => peer.publish(text)));
  // On a slow machine, the allowance has grown by a few messages meanwhile.
  let count = 0;
  const more = numbers(60).map((text) => client.publish(text).then(() => (count += 1)));
  await client.setTags({ after: 'the calls' });
  expect(count).toBeLessThan(60);
  await Promise.all(more);
});

test('a connected program makes many calls at once, and gets the errors of a peer', async () => {
  const peer = await real.createPeer({ control: 'on' });
  const other = await real.createPeer({ connect: [peer.address], name: 'b' });
  const client = await connectToOnly(portOf(peer));
  onTestFinished(() => client.close());
  other.respond(({ text }) => text);
  const calls = numbers(300).map((text) => client.request('b', text, { timeout: '20s' }));
  expect((await Promise.all(calls)).map(({ text }) => text)).toEqual(numbers(300));
  const errorsOf = (one: Pick<Peer, 'ask' | 'request'>) =>
    Promise.all(
      [one.request('b', {} as never), one.ask(5 as never), one.ask('x'.repeat(30_000_000))].map(
        (call) => call.catch(({ name, code, unconfirmed }) => [name, code, unconfirmed]),
      ),
    );
  expect(await errorsOf(client)).toEqual(await errorsOf(peer));
});

test('a connected program sends requests, and keeps its default for receipts under lan', async () => {
  const lan = { profile: 'lan', host: '127.0.0.1' } as const;
  const peer = await real.createPeer({ ...lan, control: 'on' });
  const other = await real.createPeer({ ...lan, connect: [peer.address], name: 'b' });
  const client = await connectToOnly(portOf(peer));
  onTestFinished(() => client.close());
  other.respond(({ data }) => (data === undefined ? new Promise(() => {}) : data.join()));
  const answer = await client.request('b', Uint8Array.of(0, 255), { timeout: '20s' });
  expect(answer).toMatchObject({ name: 'b', text: '0,255' });
  const late = { name: 'TimeoutError', unconfirmed: true };
  await expect(client.request('b', 'hang', { timeout: 1 })).rejects.toMatchObject(late);
  await expect(client.request('c', 'hi')).rejects.toMatchObject({ code: 'UNKNOWN_MEMBER' });
  expect(await client.publish(Uint8Array.of(1))).toMatchObject({ deliveredTo: 1 });
  expect(await client.publish(Uint8Array.of(1), { receipts: false })).not.toHaveProperty('missing');
  expect(await client.publish('short', { receipts: true })).toMatchObject({ deliveredTo: 1 });
});

test.each([true, false])(
  'a connected program hears of a gap; by a listener: %s',
  async (listens) => {
    const gap = { author: '127.0.0.1:2', missed: 3, exact: false, topics: {}, reason: 'expired' };
    const server = createServer((socket) => {
      socket.write(`${JSON.stringify({ protocol: 1, address: '127.0.0.1:1', name: 'a' })}\n`);
      socket
        .on('error', () => {})
        .on('data', (line) => {
          if (`${line}`.includes('"gaps":true'))
            socket.write(`${JSON.stringify({ event: 'gap', gap })}\n`);
        });
    });
    onTestFinished(() => void server.close());
    await once(server.listen(pathFor('127.0.0.1', 1)), 'listening');
    const client = await connectToOnly(1);
    onTestFinished(() => client.close());
    if (!listens) client.on('message', () => {});
    const [event] = await once(client, listens ? 'gap' : 'warning');
    expect(event).toEqual(listens ? gap : expect.stringContaining('missed up to 3 messages from'));
  },
);

test('a connected program asks a role, gets bytes, and can abort', async () => {
  const { other, client } = await connected();
  const role = { tags: await other.setTags({ role: 'worker' }) };
  other.respond(({ data, text }) =>
    text === 'hang' ? new Promise(() => {}) : (data ?? Buffer.of(255)),
  );
  await expect.poll(() => client.fetchMembers()).toMatchObject([{}, role]);
  const bytes = Buffer.alloc(1_100_000, 200);
  const { data } = await client.request(role, bytes, { timeout: '20s' });
  expect(data && bytes.equals(data)).toBe(true);
  expect((await client.ask('q', role)).answers).toMatchObject([{ data: Buffer.of(255) }]);
  const controller = new AbortController();
  const waiting = client.request(role, 'hang', { signal: controller.signal, timeout: '1s' });
  controller.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'ABORT_ERR', unconfirmed: true });
  const aborted = client.ask('q', { signal: controller.signal });
  await expect(aborted).rejects.toMatchObject({ code: 'ABORT_ERR', unconfirmed: false });
});
