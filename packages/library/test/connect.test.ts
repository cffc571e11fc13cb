/** `control: 'on'` and `connectPeer`, with real sockets. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../runtime/test/scratch.js';
import { ConnectError, connectPeer, type Message } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { portOf, real, textsOf } from './nodes.js';

let folder: string;

beforeEach(() => {
  folder = scratchFolder();
  vi.stubEnv('HEARSAY_CONTROL_DIR', folder);
});
afterEach(() => void vi.unstubAllEnvs());

async function connected() {
  const peer = await real.createPeer({ overlay: 'mesh', control: 'on', name: 'a', topics: ['t'] });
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
  await other.publish(Uint8Array.of(0, 255), { topic: 't' });
  expect(await client.publish('hello')).toEqual({ sentTo: 1 });
  await real.runUntil(() => texts.includes('hello') && messages.length === 2);
  expect(messages).toMatchObject([{ topic: 't', data: Buffer.of(0, 255) }, { text: 'hello' }]);
  await expect(client.publish('a\nb')).rejects.toMatchObject({ name: 'PublishError' });
  await expect(client.setTags({ a: undefined as never })).rejects.toThrow('invalid value');
});

test('leave closes the peer, removes its socket, and rejects what is pending', async () => {
  const { peer, client } = await connected();
  peer.respond(() => new Promise(() => {}));
  const pending = client.ask('load', { timeout: '1m' }).catch(({ code }) => code);
  const closed = once(client, 'close');
  await client.leave();
  expect([peer.closed, client.closed, await pending]).toEqual([true, true, 'CLOSED']);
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
