/** A subscriber gets each message of an author once and in order, or a gap with their number. */
import { expect, test } from 'vitest';
import { type Gap, type Peer, type PeerOptions, TimeoutError } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, real, type World } from './nodes.js';

const topic = 't';

async function lanPair(world: World, options: PeerOptions = {}) {
  const lan = { profile: 'lan', host: '127.0.0.1', ...options } as const;
  const sender = await world.createPeer(lan);
  const receiver = await world.createPeer({
    ...lan,
    name: 'b',
    topics: [topic],
    connect: [sender.address],
  });
  await sender.ready({ members: 2 });
  const publish = (texts: readonly (string | Buffer)[]) =>
    Promise.all(texts.map((text) => sender.publish(text, { topic })));
  return { sender, receiver, publish };
}

/** Grows with each gap, and with the number at the start of each message. */
function eventsOf(peer: Peer): (string | Gap)[] {
  const events: (string | Gap)[] = [];
  peer
    .on('message', ({ text }) => events.push(text.trimEnd()))
    .on('gap', (gap) => events.push(gap));
  return events;
}

test('texts and bytes of all sizes keep their order', async () => {
  const network = createNetwork({ delay: [5, 40] });
  const { receiver, publish } = await lanPair(network);
  const events = eventsOf(receiver);
  const texts = numbers(100).map((text, index) => text.padEnd([5, 2_000, 100_000][index % 3] ?? 0));
  await publish(texts.map((text, index) => (index % 2 === 0 ? text : Buffer.from(text))));
  await network.run('5s');
  expect(events).toEqual(numbers(100));
});

test('a peer is complete within a second of reconnecting after a partition', async () => {
  const network = createNetwork();
  const { sender, receiver, publish } = await lanPair(network);
  const events = eventsOf(receiver);
  network.partition([receiver]);
  await publish(numbers(6_000).slice(0, 3_000));
  await network.run('20s');
  await publish(numbers(6_000).slice(3_000));
  network.heal();
  await network.runUntil(() => sender.neighbors().length > 0);
  await network.run('1s');
  expect(events).toEqual(numbers(6_000));
});

test('what the retention has dropped is a gap at its place, also in the metrics', async () => {
  const network = createNetwork();
  const { sender, receiver, publish } = await lanPair(network, { retentionSize: 65_536 });
  const events = eventsOf(receiver);
  await publish(['before']);
  await network.run('1s');
  network.partition([receiver]);
  await network.run('20s');
  await publish(numbers(2_000).map((text) => text.padEnd(200)));
  network.heal();
  await network.runUntil(() => events.at(-1) === '1999');
  const { missed } = events[1] as Gap;
  const gap = {
    author: sender.address,
    missed,
    exact: true,
    topics: { t: missed },
    reason: 'expired',
  };
  expect(events).toEqual(['before', gap, ...numbers(2_000).slice(missed)]);
  expect(receiver.stats()).toMatchObject({ gaps: 1, messagesMissed: missed });
});

test('a loop gets a burst of 50,000 that is not awaited, in order', async () => {
  const { receiver, publish } = await lanPair(real);
  const [texts, published] = [[] as string[], publish(numbers(50_000))];
  for await (const { text } of receiver)
    if (texts.push(text) + receiver.droppedMessages === 50_000) break;
  await published;
  expect(texts).toEqual(numbers(50_000));
});

test('a loop that awaits a publish for each message loses nothing of a burst', async () => {
  const network = createNetwork();
  const { receiver, publish } = await lanPair(network);
  const texts: string[] = [];
  void (async () => {
    for await (const { text } of receiver) await receiver.publish(`${texts.push(text)}`, { topic });
  })();
  await publish(numbers(5_000));
  await network.run('5s');
  expect(texts).toEqual(numbers(5_000));
});

test('the messages and gaps of a slow loop add up to what was published, in order', async () => {
  const network = createNetwork();
  const { receiver, publish } = await lanPair(network, { queueSize: 1_024 });
  let next = 0;
  receiver.on('gap', ({ missed }) => (next += missed));
  const published = publish(numbers(3_000)).then(() => network.run('5s'));
  for await (const { text } of receiver) {
    expect(text).toBe(`${next}`);
    next += 1;
    if (next === 3_000) break;
    if (next < 100) await network.run('10ms');
  }
  await published;
  expect(receiver.droppedMessages).toBeGreaterThan(1_000);
});

test('a slow listener holds its neighbor back, lets timers run, and misses nothing', async () => {
  const { receiver, publish } = await lanPair(real);
  const events = eventsOf(receiver);
  let [turns, aheadMax] = [0, 0];
  const timer = setInterval(() => (turns += 1), 1);
  receiver.on('message', () => {
    if (events.length > 200) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    aheadMax = Math.max(aheadMax, receiver.stats().messagesReceived - events.length);
  });
  await publish(numbers(30_000).map((text) => text.padEnd(100)));
  await real.runUntil(() => events.length === 30_000);
  clearInterval(timer);
  expect(events).toEqual(numbers(30_000));
  // The backlog may have 7,300 of these messages, and a window of 5,800 may be on its way.
  expect(aheadMax).toBeLessThan(14_000);
  expect(turns).toBeGreaterThan(50);
});

test('close sends the accepted messages before the goodbye', async () => {
  const network = createNetwork({ delay: '200ms' });
  const { sender, receiver, publish } = await lanPair(network);
  const events = eventsOf(receiver);
  await publish(numbers(15).map((text) => text.padEnd(1_000_000)));
  await sender.close();
  await network.run('1s');
  expect(events).toEqual(numbers(15));
});

test('close warns if it leaves before a neighbor has all messages', async () => {
  const network = createNetwork();
  const { sender, receiver, publish } = await lanPair(network);
  const warnings: string[] = [];
  sender.on('warning', (text) => warnings.push(text));
  network.partition([receiver]);
  await publish([Buffer.alloc(1_500_000)]);
  await sender.close();
  expect(warnings).toEqual([expect.stringContaining('1 message')]);
});

test('receipts are a choice for each message, and the profile lan waits for none', async () => {
  const { sender } = await lanPair(createNetwork());
  const sent = { sentTo: 1, recipients: 1 };
  expect(await sender.publish(Buffer.of(1), { topic })).toEqual(sent);
  const confirmed = await sender.publish('short', { topic, receipts: true });
  expect(confirmed).toEqual({ ...sent, deliveredTo: 1, missing: [] });
  await expect(sender.publish('x', { receipts: 'yes' as never })).rejects.toThrow('true or false');
});

test('a request reaches one member by name, address or object, or says why it cannot', async () => {
  const { sender, receiver } = await lanPair(createNetwork());
  receiver.respond(({ text, data }) =>
    text === 'hang' ? new Promise(() => {}) : `${data?.[0] ?? text}`,
  );
  for (const member of ['b', receiver.address, receiver])
    expect(await sender.request(member, 'hi')).toMatchObject({ name: 'b', text: 'hi' });
  expect(await sender.request('b', Uint8Array.of(255))).toMatchObject({ text: '255' });
  const late = await sender.request('b', 'hang', { timeout: '1s' }).catch((error) => error);
  expect(late).toBeInstanceOf(TimeoutError);
  expect(late).toMatchObject({ unconfirmed: true, message: expect.stringContaining('1000 ms') });
  await expect(sender.request('c', 'hi')).rejects.toMatchObject({ code: 'UNKNOWN_MEMBER' });
  await expect(sender.request(7 as never, 'hi')).rejects.toThrow('member: 7 is not valid');
  await receiver.close();
  await expect(sender.request('b', 'hi')).rejects.toMatchObject({ code: 'MEMBER_UNAVAILABLE' });
});

test.each([topic, undefined])('a loop that publishes on %s lets timers run', async (name) => {
  const peer = await real.createPeer({ profile: 'lan', host: '127.0.0.1' });
  await real.createPeer({ profile: 'lan', host: '127.0.0.1', connect: [peer.address] });
  await peer.publish('first', { topic: name });
  let [hasFired, count] = [false, 0];
  setTimeout(() => (hasFired = true), 1);
  for (; !hasFired && count < 100_000; count += 1) await peer.publish('x', { topic: name });
  expect(count).toBeLessThan(100_000);
});
