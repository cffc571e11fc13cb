/** Members, topics, queries, validation and large messages through the library. */
import { describe, expect, test } from 'vitest';
import {
  type Answer,
  ConfigError,
  type Message,
  type Peer,
  type PeerOptions,
  PublishError,
  type PublishProgress,
} from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, numbers, pair, real, textsOf, type World } from './nodes.js';

/** A mesh of the profile `course`, with a peer for each of the options. */
async function mesh<const T extends PeerOptions[]>(world: World, ...all: T) {
  const peers: Peer[] = [];
  for (const options of all) {
    const connect = peers.map(({ address }) => address);
    peers.push(await world.createPeer({ profile: 'course', overlay: 'mesh', connect, ...options }));
  }
  return peers as { [K in keyof T]: Peer };
}

function collect(peer: Peer) {
  const [messages, warnings] = [[] as Message[], [] as string[]];
  peer.on('message', (one) => messages.push(one)).on('warning', (one) => warnings.push(one));
  return { messages, warnings };
}

describe.each<[string, () => World]>([
  ['real sockets', () => real],
  ['simulated', () => createNetwork()],
])('%s', (_, makeWorld) => {
  test.each(modes)('%s: bytes arrive unchanged, with progress and a receipt', async (_, mode) => {
    const world = makeWorld();
    const { sender, receiver } = await pair(world, mode);
    const { messages } = collect(receiver);
    const data = Buffer.alloc(300_000, Buffer.from([0, 255, 10]));
    const steps: PublishProgress[] = [];
    const result = await sender.publish(data, { onProgress: (step) => steps.push(step) });
    expect(result).toEqual({ sentTo: 1, recipients: 1, deliveredTo: 1, missing: [] });
    expect(steps.at(-1)).toMatchObject({ bytes: 300_000, deliveredTo: 1 });
    await world.runUntil(() => messages.length === 1);
    expect(data.equals(messages[0]?.data as Uint8Array)).toBe(true);
    expect(messages[0]).not.toHaveProperty('topic');
  });

  test('a query reaches the members with its tags, and each answer comes before the result', async () => {
    const web = { tags: { role: 'web' } };
    const peers = await mesh(makeWorld(), { ...web, name: 'a' }, { ...web, name: 'b' }, {});
    for (const peer of peers)
      peer.respond(async ({ text }) => `${text}: ${peer.members()[0]?.name}`);
    const heard: Answer[] = [];
    const options = { ...web, timeout: '20s', onAnswer: (one: Answer) => heard.push(one) } as const;
    const { answers, silent } = await peers[2].ask('load', options);
    expect(answers.map(({ text }) => text).sort()).toEqual(['load: a', 'load: b']);
    expect([heard, silent]).toEqual([answers, []]);
  });
});

test('a program that uses none of this causes no exchange of members', async () => {
  const network = createNetwork();
  const [first, second] = await mesh(network, {}, {});
  first.respond(() => 'yes');
  first.validate('builds', () => 'accept');
  await first.publish('hello');
  await network.run('2m');
  expect(second.members()[1]).toMatchObject({ name: first.address, version: undefined });
  second.removeAllListeners().once('member-join', () => {});
  await network.runUntil(() => second.members()[1]?.version !== undefined, { within: '1s' });
});

test('member events follow a peer; members() has the live ones, fetchMembers() all', async () => {
  const network = createNetwork();
  const [watcher] = await mesh(network, {});
  const events: string[] = [];
  for (const change of ['join', 'update', 'dead', 'left'] as const) {
    watcher.on(`member-${change}`, ({ name, tags }) => events.push(`${change} ${name} ${tags.v}`));
  }
  const options = { overlay: 'mesh', connect: [6001], tags: { v: '1', old: '' } } as const;
  const a = await network.createPeer({ ...options, name: 'a' });
  const b = await network.createPeer({ ...options, name: 'b' });
  await network.run('1s');
  expect(await a.setTags({ v: '2', old: null })).toEqual({ v: '2' });
  await network.run('1s');
  expect(await watcher.fetchMembers()).toMatchObject([{}, { rttMs: expect.any(Number) }, {}]);
  await a.close();
  network.crash(b);
  await network.run('2m');
  expect(events).toEqual(['join a 1', 'join b 1', 'update a 2', 'left a 2', 'dead b 1']);
  expect(watcher.members()).toHaveLength(1);
  const all = await watcher.fetchMembers();
  expect(all.map(({ status }) => status)).toEqual(['alive', 'left', 'dead']);
});

test('only subscribers get the messages of a topic, and never their own', async () => {
  const network = createNetwork();
  const peers = await mesh(network, { topics: ['builds'] }, { topics: ['builds'] }, {});
  const [sender, first, second] = peers;
  const [{ messages }, texts] = [collect(first), peers.map(textsOf)];
  expect(await sender.publish('a\nb', { topic: 'builds' })).toEqual({ sentTo: 2, recipients: 1 });
  await network.run('1s');
  first.unsubscribe('builds');
  second.subscribe('builds');
  await sender.publish('c', { topic: 'builds' });
  await network.run('1s');
  expect(texts).toEqual([[], ['a\nb'], ['c']]);
  expect(messages[0]?.topic).toBe('builds');
  expect(messages[0]).not.toHaveProperty('data');
});

test("a message above a subscriber's limits is an error at the publisher", async () => {
  const [sender] = await mesh(createNetwork(), {}, { topics: { t: { rate: 1, size: '1kB' } } });
  const codeOf = (bytes: number) =>
    sender.publish('x'.repeat(bytes), { topic: 't' }).then(
      () => 'sent',
      (error) => error instanceof PublishError && error.code,
    );
  const codes = [await codeOf(1_025), await codeOf(1_024), await codeOf(1)];
  expect(codes).toEqual(['TEXT_TOO_LONG', 'sent', 'TOO_MANY_MESSAGES']);
});

test('a text that is one byte longer than textBytesMax travels as a large message', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  const [texts, text] = [textsOf(receiver), 'x'.repeat(sender.textBytesMax + 1)];
  expect(await sender.publish(text)).toMatchObject({ deliveredTo: 1 });
  expect(texts).toEqual([text]);
  const hidden = await network.createPeer({ transport: 'udp', diffusion: 10 });
  await expect(hidden.publish(text.repeat(2))).rejects.toMatchObject({ code: 'TEXT_TOO_LONG' });
});

test('calls on a topic are paced, and keep their order with plain ones', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { noSeeds: true, topics: ['t'] });
  const texts = textsOf(receiver);
  const calls = numbers(1_500).map((text, index) =>
    sender.publish(text, { topic: index % 10 === 1 ? undefined : 't' }),
  );
  await Promise.all(calls);
  await network.run('1s');
  expect(texts).toEqual(numbers(1_500));
});

test('a large message that waits for receipts holds back no later one', async () => {
  const network = createNetwork();
  const [sender, receiver, silent] = await mesh(network, {}, {}, { name: 'silent' });
  await sender.fetchMembers();
  network.crash(silent, { silent: true });
  const large = sender.publish(new Uint8Array(1), { timeout: '5s' });
  const [texts, startMs] = [textsOf(receiver), network.elapsed];
  await sender.publish('later');
  expect(network.elapsed).toBe(startMs);
  const missing = [{ name: 'silent', reason: 'silent' }];
  expect(await large).toMatchObject({ recipients: 2, deliveredTo: 1, missing });
  expect(texts).toContain('later');
});

test('with a small retention, 64 MB wait for their turn as they were given, and 64 MB for a reader', async () => {
  const network = createNetwork();
  const [sender] = await mesh(network, { retentionSize: 2 ** 20 });
  const bytes = Buffer.alloc(2 ** 24);
  const calls = [1, 2, 3, 4].map((byte) => sender.publish(bytes.fill(byte)));
  await expect(sender.publish(bytes)).rejects.toMatchObject({ code: 'TOO_MANY_MESSAGES' });
  const receiver = await network.createPeer({ overlay: 'mesh', connect: [6001] });
  await Promise.all(calls);
  await sender.publish(bytes.fill(5));
  const { value } = await receiver[Symbol.asyncIterator]().next();
  expect([receiver.droppedMessages, value.data[0] < 3]).toEqual([1, true]);
});

test('a responder that throws, returns no string or hangs gives an error or silence', async () => {
  const [asker, peer] = await mesh(createNetwork(), {}, { tags: { a: '1' } });
  const { warnings } = collect(peer);
  const ask = async (responder: unknown) => {
    peer.respond(undefined);
    peer.respond(responder as undefined);
    const { answers, silent } = await asker.ask('load', { tags: { a: '1' } });
    return silent.length > 0 ? 'silent' : answers[0]?.error;
  };
  expect(await ask(() => Promise.reject(new Error('disk\nfull')))).toMatch(/^disk.+full$/);
  expect(await ask(() => 7)).toContain('7, not a string');
  expect(await ask(() => undefined)).toBe('no handler');
  expect(await ask(() => new Promise(() => {}))).toBe('silent');
  expect(await ask(undefined)).toBe('no handler');
  expect(warnings).toEqual([expect.stringContaining('the responder has failed: disk')]);
});

test('a request whose time is over before the responder is free does not run', async () => {
  const [asker, peer] = await mesh(real, { name: 'a' }, { name: 'b' });
  await asker.ready({ members: 2 });
  const asked: string[] = [];
  peer.respond(({ text }) => {
    asked.push(text);
    const busyUntilMs = performance.now() + 30;
    while (performance.now() < busyUntilMs);
    return text;
  });
  const timeouts = { first: 60_000, late: 10, last: 60_000 };
  await Promise.allSettled(
    Object.entries(timeouts).map(([text, timeout]) => asker.request('b', text, { timeout })),
  );
  expect(asked).toEqual(['first', 'last']);
});

test('close ends a request that waits for its answer', async () => {
  const [asker, peer] = await mesh(real, { name: 'a' }, { name: 'b' });
  await asker.ready({ members: 2 });
  peer.respond(() => new Promise(() => void asker.close()));
  await expect(asker.request('b', 'q', { timeout: '1m' })).rejects.toMatchObject({
    code: 'CLOSED',
  });
});

test('a validator decides what is delivered; a throw or another value ignores and warns', async () => {
  const network = createNetwork();
  const [sender, receiver] = await mesh(network, {}, { topics: ['t'] });
  const { messages, warnings } = collect(receiver);
  receiver.validate('t', async ({ text }) => JSON.parse(text));
  for (const text of ['true', '"ignore"', '"reject"', '{', '"accept"']) {
    await sender.publish(text, { topic: 't' });
  }
  await network.run('1s');
  expect(messages).toMatchObject([{ text: '"accept"' }]);
  expect(warnings).toEqual([expect.stringMatching(/validator of t has failed.*returned true/)]);
});

test('a sender of rejected messages is disconnected, and one of ignored messages is not', async () => {
  const network = createNetwork();
  const [sender, receiver] = await mesh(network, {}, { topics: ['t'] });
  receiver.validate('t', ({ text }) => text as 'reject');
  const counts = [];
  for (const text of ['ignore', 'reject']) {
    for (const _ of numbers(12))
      await sender.publish(text, { topic: 't' }).then(() => network.run('1s'));
    counts.push(receiver.neighbors().length);
  }
  expect(counts).toEqual([1, 0]);
});

test('a validator that is set after the start also checks what arrived during the start', async () => {
  const network = createNetwork();
  const [sender] = await mesh(network, { name: 'sender' });
  await network.run('3s');
  network.after('1s', () => {
    for (const text of ['reject', 'accept']) void sender.publish(text, { topic: 't' });
  });
  // Waiting for this peer makes the start long.
  const [absent] = await mesh(network, {});
  network.crash(absent, { silent: true });
  const connect = [sender.address, absent.address];
  const receiver = await network.createPeer({ overlay: 'mesh', connect, topics: ['t'] });
  expect(network.elapsed).toBeGreaterThan(4_100);
  receiver.validate('t', ({ text }) => text as 'accept');
  const texts = textsOf(receiver);
  await network.run('1s');
  expect(texts).toEqual(['accept']);
});

test.each(['close', 'crash'])('%s rejects all pending calls, and later ones', async (how) => {
  const network = createNetwork();
  const [peer, other] = await mesh(network, { name: 'a' }, {});
  await peer.fetchMembers();
  network.crash(other, { silent: true });
  const calls = () =>
    [peer.ask('load', { timeout: '1m' }), peer.publish(new Uint8Array(1))].map((one) =>
      one.catch(({ code }) => code),
    );
  const [pending, members] = [calls(), peer.fetchMembers().catch(() => {})];
  if (how === 'crash') network.crash(peer);
  await Promise.all([peer.close(), members]);
  expect(await Promise.all([...pending, ...calls()])).toEqual(Array(4).fill('CLOSED'));
});

test.each<[string, (peer: Peer) => unknown]>([
  ['the tag a has 10240 bytes', (peer) => peer.setTags({ a: 'x'.repeat(10_240) })],
  ['cannot be the name of a topic', (peer) => peer.publish('x', { topic: '' })],
  ['Did you mean topic?', (peer) => peer.publish('x', { topics: 't' } as object)],
  ['Use an object', (peer) => peer.publish('x', 'builds' as never)],
  ['timeout: 0 is not valid', (peer) => peer.ask('x', { timeout: 0 })],
  ['Use a function', (peer) => peer.ask('x', { onAnswer: 1 as never })],
  ['Use a function', (peer) => peer.validate('t', 'accept' as never)],
  ['invalid size', (peer) => peer.subscribe('t', { size: '17MB' })],
])('a wrong argument is a ConfigError: %s', async (advice, call) => {
  const [peer] = await mesh(createNetwork(), {});
  const error = await (async () => call(peer))().catch((one) => one);
  expect(error).toBeInstanceOf(ConfigError);
  expect(error).toMatchObject({ message: expect.stringContaining(advice) });
});
