/** A reader that makes progress loses nothing. It slows only the publishers of its topics. */
import { expect, test } from 'vitest';
import type { Message, Peer, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, pair, warningsOf } from './nodes.js';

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

const row = Buffer.alloc(100_000);

test('it loses nothing beside a fast reader, and a warning at the publisher names it', async () => {
  const { network, lan, sender, receiver, counts, workFor, publish, finish } = await setUp();
  const quick = await network.createPeer({ ...lan, connect: [sender.address] });
  const warnings = warningsOf(sender);
  let count = 0;
  quick.subscribe('rows', () => count++);
  receiver.subscribe('rows', workFor(500), { concurrency: 1 });
  await publish(1_000, row);
  await finish(1_000);
  expect([count, counts]).toEqual([1_000, { handled: 1_000, missed: 0 }]);
  expect(warnings[0]).toContain(`publish() on rows waits for a slow reader at ${receiver.address}`);
});

test('with a queueSize it slows no publisher, and loses the oldest messages', async () => {
  const { receiver, counts, workFor, publish, finish } = await setUp({ queueSize: 800 });
  receiver.subscribe('rows', workFor(500), { concurrency: 1 });
  expect(await publish(1_000, row)).toBeLessThan(5_000);
  await finish(1_000);
  expect(counts.handled).toBeGreaterThan(800);
  expect(counts.missed).toBeGreaterThan(150);
});

test.each([
  ['a relay', 1],
  ['behind a relay', 2],
])('outside of a mesh it loses nothing if it is %s', async (_, slowAt) => {
  const { network, receiver, counts, workFor, publish, finish } = await setUp();
  await receiver.close();
  const line = { profile: 'lan', overlay: 'ranked', retentionSize: '8MB' } as const;
  const peers = [await network.createPeer({ ...line, noSeeds: true })];
  for (const at of [0, 1])
    peers.push(await network.createPeer({ ...line, neighbors: [`${peers[at]?.address}`] }));
  const [first, slow, quick] = [0, slowAt, 3 - slowAt].map((at) => peers[at]) as [Peer, Peer, Peer];
  let count = 0;
  quick.subscribe('rows', () => count++);
  slow.on('gap', ({ missed }) => (counts.missed += missed));
  slow.subscribe('rows', workFor(100), { concurrency: 1 });
  await publish(1_000, row, first);
  expect(slow.stats().memoryBytes.unread).toBeLessThan(16_000_000);
  await finish(1_000);
  expect([peers[2]?.neighbors().length, count, counts.missed]).toEqual([1, 1_000, 0]);
});

test.each(['rows', { pattern: 'ro*' }])(
  'a reader of %j delays no other topic at its own peer, even if its publisher does not await',
  async (selector) => {
    const { network, sender, receiver, counts, workFor, finish } = await setUp();
    const codes = new Set<string>();
    let [acceptedCount, worstMs] = [0, 0];
    receiver.subscribe(selector, workFor(200), { concurrency: 1 });
    receiver.subscribe(
      'cache',
      ({ text }) => (worstMs = Math.max(worstMs, network.elapsed - Number(text))),
    );
    const calls = [];
    for (const _ of numbers(300)) {
      await network.run('50ms');
      for (const _ of numbers(5)) {
        const call = sender.publish(row, { topic: 'rows' });
        calls.push(
          call.then(
            () => (acceptedCount += 1),
            ({ code }) => codes.add(code),
          ),
        );
      }
      await sender.publish(`${network.elapsed}`, { topic: 'cache' });
    }
    await Promise.all(calls);
    await finish(acceptedCount);
    expect([[...codes], counts]).toEqual([
      ['TOO_MANY_MESSAGES'],
      { handled: acceptedCount, missed: 0 },
    ]);
    expect(worstMs).toBeLessThan(100);
  },
);

test('a burst beyond its memory loses nothing, and delays no other publisher', async () => {
  const { network, lan, sender, receiver, counts, workFor, finish } = await setUp({
    retentionSize: '128MB',
    retentionTime: '5s',
  });
  const other = await network.createPeer({ ...lan, connect: [sender.address] });
  let count = 0;
  receiver.subscribe('rows', workFor(2_000), { concurrency: 1 });
  receiver.subscribe('cache', () => count++);
  await network.run('1s');
  const calls = numbers(50).map(() => sender.publish(Buffer.alloc(4_000_000), { topic: 'rows' }));
  await network.run('20s');
  expect(receiver.stats().memoryBytes.unread).toBeLessThan(80 * 2 ** 20);
  const others = numbers(50).map(() => other.publish(row, { topic: 'cache' }));
  await network.run('500ms');
  expect(count).toBe(50);
  await Promise.all([...calls, ...others]);
  await finish(50);
  expect(counts).toEqual({ handled: 50, missed: 0 });
});

type Work = (message: Message) => Promise<unknown>;

const readers: Record<string, (peer: Peer, topic: string, work: Work) => unknown> = {
  handlers: (peer, topic, work) => peer.subscribe(topic, work, { concurrency: 1 }),
  loops: async (peer, topic, work) => {
    peer.subscribe(topic);
    for await (const message of peer) await work(message);
  },
};

test.each(Object.entries(readers))(
  '%s that publish in a cycle never stand still',
  async (_, read) => {
    const { network, sender, receiver, counts, workFor, finish } = await setUp();
    let [lastMs, longestMs, peakBytes] = [0, 0, 0];
    const passOn = (peer: Peer, topic: string) => async (message: Message) => {
      [longestMs, lastMs] = [
        Math.max(longestMs, network.elapsed - (lastMs || network.elapsed)),
        network.elapsed,
      ];
      peakBytes = Math.max(peakBytes, peer.stats().memoryBytes.unread);
      await workFor(50)(message);
      const hops = message.data?.[0] ?? 0;
      if (hops < 3) await peer.publish(Buffer.alloc(1_000_000, hops + 1), { topic });
    };
    read(sender, 'ping', passOn(sender, 'pong'));
    read(receiver, 'pong', passOn(receiver, 'ping'));
    await network.run('1s');
    const feed = async (peer: Peer, topic: string) => {
      // The first burst fills both queues.
      await Promise.all(numbers(15).map(() => peer.publish(Buffer.alloc(1_000_000), { topic })));
      for (const _ of numbers(45)) await peer.publish(Buffer.alloc(1_000_000), { topic });
    };
    await Promise.all([feed(sender, 'pong'), feed(receiver, 'ping')]);
    await finish(480);
    expect(counts).toEqual({ handled: 480, missed: 0 });
    expect(longestMs).toBeLessThan(1_000);
    expect(peakBytes).toBeLessThan(40_000_000);
  },
);

test.each([1, undefined])(
  'a handler with the concurrency %s that waits for a slower reader slows its own publisher',
  async (concurrency) => {
    const { network, lan, sender, receiver, counts, workFor, publish, finish } = await setUp();
    const last = await network.createPeer({ ...lan, connect: [sender.address] });
    const warnings = [receiver, last].map(warningsOf);
    last.subscribe('copies', workFor(8_000), { concurrency: 1 });
    const copy = ({ data = row }: Message) => receiver.publish(data, { topic: 'copies' });
    receiver.subscribe('rows', copy, concurrency ? { concurrency } : {});
    await publish(100, Buffer.alloc(2_000_000));
    expect(counts.handled).toBeGreaterThan(70);
    await finish(100);
    expect(counts).toEqual({ handled: 100, missed: 0 });
    expect(warnings.flat().filter((text) => !text.includes('slow reader'))).toEqual([]);
  },
);

test('a handler that gets stuck lets its publisher go on, and loses messages with a gap', async () => {
  const { receiver, counts, workFor, publish } = await setUp();
  const handler = (message: Message) => workFor(counts.handled < 3 ? 100 : 3_600_000)(message);
  receiver.subscribe('rows', handler, { concurrency: 1 });
  await publish(3, 'first');
  expect(await publish(1_000, Buffer.alloc(100_000))).toBeLessThan(15_000);
  expect(counts.missed).toBeGreaterThan(0);
});
