/** Readers take a burst quickly and in order, and unread messages take a bounded memory. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { Message, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, pair } from './nodes.js';

async function setUp(options: PeerOptions = {}) {
  const network = createNetwork();
  const lan = { profile: 'lan', overlay: 'mesh', topics: ['a', 'b'], ...options } as const;
  const { sender, receiver } = await pair(network, lan);
  await network.run('1s');
  const send = async (topics: string, contentOf = (text: string): string | Buffer => text) => {
    const calls = [...topics].map((topic, at) => sender.publish(contentOf(`${at}`), { topic }));
    await Promise.all(calls);
    await network.run('2s');
  };
  return { network, sender, receiver, send };
}

test('a program that leaves its loop in a burst gets the next message with once', async () => {
  const { receiver, send } = await setUp();
  const next = (async () => {
    for await (const { text } of receiver) if (text === '30') break;
    return (await once(receiver, 'message'))[0].text;
  })();
  await send('a'.repeat(50));
  expect(await next).toBe('31');
});

test.each([1, 2])('handlers with a concurrency of %i keep the order across topics', async (n) => {
  const { receiver, send } = await setUp();
  const texts: string[] = [];
  for (const topic of 'ab')
    receiver.subscribe(topic, async ({ text }) => texts.push(text), { concurrency: n });
  await send('aaaabbab'.repeat(5));
  expect(texts).toEqual(numbers(40));
});

test.each(['handler', 'listener'])('a loop takes no message away from a %s', async (kind) => {
  const { receiver, send } = await setUp();
  const [looped, others] = [[] as string[], [] as string[]];
  const note = ({ text }: Message) => others.push(text);
  if (kind === 'handler') receiver.subscribe('a', note);
  else receiver.on('message', note);
  void (async () => {
    for await (const { text } of receiver) looped.push(text);
  })();
  await send('a'.repeat(20));
  expect([looped, others]).toEqual([numbers(20), numbers(20)]);
});

test('the caller may change its bytes at once, whether or not the message waits', async () => {
  const { receiver, send } = await setUp();
  const texts: string[] = [];
  receiver.subscribe('a', ({ text }) => texts.push(text.trimEnd()));
  const bytes = Buffer.alloc(20_000, ' ');
  await send('a'.repeat(60), (text) => bytes.fill(text, 0, text.length));
  expect(texts).toEqual(numbers(60));
});

test('stuck handlers share 64 MiB, in which a message for two of them counts once', async () => {
  const { receiver, send } = await setUp();
  for (const topic of 'aab')
    receiver.subscribe(topic, () => new Promise(() => {}), { concurrency: 1 });
  const large = Buffer.alloc(15_000_000);
  await send('ab');
  await send('baab', () => large);
  expect(receiver.droppedMessages).toBe(0);
  await send('a', () => large);
  expect(receiver.droppedMessages).toBe(1);
});

test('unread texts count too, and the oldest are dropped with an exact gap', async () => {
  const { sender, receiver, send } = await setUp();
  let missed = 0;
  receiver.on('gap', (gap) => (missed += gap.topics['0'] ?? 0));
  const releases: (() => void)[] = [];
  const texts: string[] = [];
  const hang = ({ text }: Message) => {
    texts.push(text);
    return new Promise<void>((release) => releases.push(release));
  };
  for (const topic of numbers(50)) receiver.subscribe(topic, hang, { concurrency: 1 });
  await send('a');
  for (const text of numbers(1_000))
    await Promise.all(numbers(50).map((topic) => sender.publish(text.padEnd(900, '.'), { topic })));
  await send('a');
  const { memoryBytes } = receiver.stats();
  expect(memoryBytes.unread).toBeGreaterThan(63 * 2 ** 20);
  expect(memoryBytes.unread).toBeLessThanOrEqual(64 * 2 ** 20);
  expect(missed).toBeGreaterThan(0);
  releases[0]?.();
  await send('');
  expect(Number.parseInt(`${texts.at(-1)}`, 10)).toBe(1 + missed);
});

test('a large queueSize holds more than 64 MiB, and gives all of it back', async () => {
  const { receiver, send } = await setUp({ queueSize: 100_000 });
  const reader = receiver[Symbol.asyncIterator]();
  await send('a'.repeat(100), () => Buffer.alloc(1_000_000));
  expect(receiver.stats().memoryBytes.unread).toBeGreaterThanOrEqual(100_000_000);
  for (const _ of numbers(100)) await reader.next();
  expect(receiver.droppedMessages).toBe(0);
  expect(receiver.stats().memoryBytes).toMatchObject({ unread: 0, incoming: 0 });
});

test('without a loop, even a large queueSize keeps only 256 MiB of data', async () => {
  const { receiver, send } = await setUp({ queueSize: 100_000 });
  const large = Buffer.alloc(15_000_000);
  for (const _ of numbers(5)) await send('aaaa', () => large);
  expect(receiver.droppedMessages).toBe(2);
});

test.each(['loop', 'handler'])('a %s that keeps up loses no large message', async (kind) => {
  const { network, sender, receiver, send } = await setUp();
  let [count, peakBytes] = [0, 0];
  const handle = async () => {
    peakBytes = Math.max(peakBytes, receiver.stats().memoryBytes.unread);
    await network.run('100ms');
    // The result must not wait behind the messages, which wait for this reader.
    await receiver.request(sender.address, 'ping');
    count += 1;
  };
  sender.respond(() => 'pong');
  if (kind === 'handler') receiver.subscribe('a', handle, { concurrency: 1 });
  else
    void (async () => {
      for await (const _ of receiver) await handle();
    })();
  await send('a'.repeat(25), () => Buffer.alloc(4_000_000));
  await network.runUntil(() => count + receiver.droppedMessages === 25);
  expect([count, Math.round(peakBytes / 10_000_000)]).toEqual([25, 6]);
});

test('losses that wait for a reader name only so many topics, but all are counted', async () => {
  const { sender, receiver, send } = await setUp({ queueSize: 1, patterns: ['*'] });
  for (const n of numbers(700)) await sender.publish('x', { topic: n.padEnd(4_000, '.') });
  await send('a');
  const told = once(receiver, 'gap');
  await receiver[Symbol.asyncIterator]().next();
  expect(await told).toMatchObject([{ missed: 700, exact: false, topics: {}, reason: 'unread' }]);
});
