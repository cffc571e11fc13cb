/** The option `concurrency` of `subscribe`. */
import { expect, test } from 'vitest';
import type { Gap, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, pair, warningsOf } from './nodes.js';

/** Each call of `handler` stays pending until the test finishes it. */
async function setUp(options: PeerOptions = {}) {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { profile: 'lan', overlay: 'mesh', ...options });
  const started: string[] = [];
  const pending: (() => void)[] = [];
  const gaps: Gap[] = [];
  receiver.on('gap', (gap) => gaps.push(gap));
  const handler = ({ text }: { text: string }) => {
    started.push(text);
    return new Promise<void>((finish) => pending.push(finish));
  };
  const send = async (count: number) => {
    await network.run('1s');
    await Promise.all(numbers(count).map((text) => sender.publish(text, { topic: 't' })));
    await network.run('1s');
  };
  const finish = async (count = pending.length) => {
    for (const one of pending.splice(0, count)) one();
    await network.run(1);
  };
  return { network, sender, receiver, started, gaps, handler, send, finish };
}

test('only so many calls are pending, and each finished one lets the next begin', async () => {
  const { receiver, started, handler, send, finish } = await setUp();
  receiver.subscribe('t', handler, { concurrency: 3 });
  await send(10);
  expect(started).toEqual(numbers(3));
  await finish(1);
  expect(started).toEqual(numbers(4));
  for (let round = 0; round < 2; round += 1) await finish();
  expect(started).toEqual(numbers(10));
});

test('a slow handler loses the oldest messages with a gap, and others lose none', async () => {
  const { receiver, started, gaps, handler, send, finish } = await setUp({ queueSize: 2 });
  const quick: string[] = [];
  receiver.subscribe('t', handler, { concurrency: 1 });
  receiver.subscribe('t', ({ text }) => quick.push(text), { concurrency: 1 });
  await send(10);
  for (let round = 0; round < 3; round += 1) await finish();
  expect([started, quick]).toEqual([['0', '8', '9'], numbers(10)]);
  expect(gaps).toMatchObject([{ reason: 'unread', missed: 7, topics: { t: 7 } }]);
  expect(receiver.droppedMessages).toBe(7);
});

test('a handler that awaits its own peer misses nothing of a burst beyond queueSize', async () => {
  const { network, receiver, gaps, send } = await setUp({ queueSize: 16 });
  const texts: string[] = [];
  const handler = async ({ text }: { text: string }) => {
    await receiver.publish(text, { topic: 'echo' });
    texts.push(text);
  };
  receiver.subscribe('t', handler, { concurrency: 1 });
  await send(500);
  await network.run('5s');
  expect([texts, gaps]).toEqual([numbers(500), []]);
});

test('a handler that rejects frees its place', async () => {
  const { receiver, send } = await setUp();
  receiver.subscribe('t', () => Promise.reject(new Error('no')), { concurrency: 1 });
  await send(3);
  expect(receiver.stats().handlerFailures).toBe(3);
});

test('a removed handler is not called for the messages that wait', async () => {
  const { receiver, started, handler, send, finish } = await setUp();
  const remove = receiver.subscribe('t', handler, { concurrency: 1 });
  await send(3);
  remove();
  await finish();
  expect(started).toEqual(['0']);
});

test('closing waits for the messages that a handler has yet to finish', async () => {
  const { network, receiver, send } = await setUp();
  const warnings = warningsOf(receiver);
  const finished: string[] = [];
  const handler = async ({ text }: { text: string }) => {
    await new Promise<void>((done) => network.after('2s', done));
    finished.push(text);
  };
  receiver.subscribe('t', handler, { concurrency: 2 });
  await send(6);
  await receiver.close();
  expect([finished, warnings]).toEqual([numbers(6), []]);
});

test.each([1, 4])('closing warns of a stuck handler, which still gets all %i', async (count) => {
  const { network, receiver, started, handler, send, finish } = await setUp();
  const codes: string[] = [];
  receiver.on('warning', (_, { code }) => codes.push(code));
  receiver.subscribe('t', handler, { concurrency: 2 });
  await send(count);
  const startMs = network.elapsed;
  await receiver.close({ timeout: '5s' });
  expect(network.elapsed - startMs).toBeLessThan(5_000);
  await finish();
  expect([codes, started]).toEqual([['HANDLERS_BEHIND'], numbers(count)]);
});

test('a concurrency keeps the limits of the topic, and must be a positive integer', async () => {
  const { network, sender, receiver, handler } = await setUp({ topics: { t: { size: 2 } } });
  receiver.subscribe('t', handler, { concurrency: 1 });
  await network.run('1s');
  const tooLong = { code: 'TEXT_TOO_LONG' };
  await expect(sender.publish('abc', { topic: 't' })).rejects.toMatchObject(tooLong);
  for (const concurrency of [0, 1.5, Number.NaN])
    expect(() => receiver.subscribe('t', handler, { concurrency })).toThrow(/^concurrency: /);
});
