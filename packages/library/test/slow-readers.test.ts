/** Without a chosen `queueSize`, a slow reader loses nothing while it makes progress. */
import { expect, test } from 'vitest';
import type { Message, Peer, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { pair } from './nodes.js';

async function setUp(options: PeerOptions = {}) {
  const network = createNetwork();
  const lan = { profile: 'lan', overlay: 'mesh', ...options } as const;
  const { sender, receiver } = await pair(network, lan);
  const counts = { handled: 0, missed: 0 };
  receiver.on('gap', ({ missed }) => (counts.missed += missed));
  const workFor = (ms: number) => async (_: Message) => {
    await new Promise<void>((done) => network.after(ms, done));
    counts.handled += 1;
  };
  /** @returns the milliseconds that publishing has taken. */
  const publish = async (count: number, content: string | Buffer, by: Peer = sender) => {
    await network.run('1s');
    const startMs = network.elapsed;
    for (let n = 0; n < count; n += 1) await by.publish(content, { topic: 'rows' });
    return network.elapsed - startMs;
  };
  const finish = (count: number) =>
    network.runUntil(() => counts.handled + counts.missed >= count, { within: '1h' });
  return { network, lan, sender, receiver, counts, workFor, publish, finish };
}

test.each(['handler', 'loop'])('a slow %s gets every message of a burst', async (kind) => {
  const { receiver, counts, workFor, publish, finish } = await setUp({ topics: ['rows'] });
  const work = workFor(10);
  if (kind === 'handler') receiver.subscribe('rows', work, { concurrency: 8 });
  else
    void (async () => {
      for await (const message of receiver) await work(message);
    })();
  await publish(3_000, 'row');
  await finish(3_000);
  expect(counts).toEqual({ handled: 3_000, missed: 0 });
});

test('beyond its memory it slows the publisher, even for longer than the retention', async () => {
  const options = { retentionSize: '40MB', retentionTime: '10s' } as const;
  const { sender, receiver, counts, workFor, publish, finish } = await setUp(options);
  receiver.subscribe('rows', workFor(1_000), { concurrency: 1 });
  receiver.respond(() => 'pong');
  await publish(3, 'first');
  expect(await publish(1_300, Buffer.alloc(100_000))).toBeGreaterThan(500_000);
  expect(await sender.request(receiver.address, 'ping')).toMatchObject({ text: 'pong' });
  await finish(1_303);
  expect(counts).toEqual({ handled: 1_303, missed: 0 });
});

test('it does not stall another member that subscribes too', async () => {
  const { network, lan, sender, receiver, workFor, publish } = await setUp();
  const quick = await network.createPeer({ ...lan, connect: [sender.address] });
  let count = 0;
  quick.subscribe('rows', () => count++);
  receiver.subscribe('rows', workFor(100), { concurrency: 1 });
  await publish(3, 'first');
  expect(await publish(1_000, Buffer.alloc(100_000))).toBeLessThan(10_000);
  await network.run('1s');
  expect(count).toBe(1_003);
});

test('it does not stall a member that gets its messages through it', async () => {
  const { network, receiver, workFor, publish } = await setUp();
  await receiver.close();
  const line = { profile: 'lan', overlay: 'ranked', topics: ['rows'] } as const;
  const first = await network.createPeer({ ...line, noSeeds: true });
  const relay = await network.createPeer({ ...line, neighbors: [first.address] });
  const last = await network.createPeer({ ...line, neighbors: [relay.address] });
  let count = 0;
  last.subscribe('rows', () => count++);
  relay.subscribe('rows', workFor(500), { concurrency: 1 });
  await publish(3, 'first', first);
  await publish(1_000, Buffer.alloc(100_000), first);
  await network.run('10s');
  expect([last.neighbors().length, count]).toEqual([1, 1_003]);
});

test('it does not stall another handler of its own peer', async () => {
  const { network, receiver, counts, workFor, publish } = await setUp();
  let count = 0;
  receiver.subscribe('rows', () => count++);
  receiver.subscribe('rows', workFor(500), { concurrency: 1 });
  await publish(3, 'first');
  await publish(1_000, Buffer.alloc(100_000));
  await network.run('10s');
  expect([count, counts.missed > 0]).toEqual([1_003, true]);
});

test('a handler that gets stuck lets its publisher go on, and loses messages with a gap', async () => {
  const { receiver, counts, workFor, publish } = await setUp();
  const handler = (message: Message) => workFor(counts.handled < 3 ? 100 : 3_600_000)(message);
  receiver.subscribe('rows', handler, { concurrency: 1 });
  await publish(3, 'first');
  expect(await publish(1_000, Buffer.alloc(100_000))).toBeLessThan(15_000);
  expect(counts.missed).toBeGreaterThan(0);
});
