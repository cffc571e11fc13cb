/** The messages that have found no reader wait for the first one of any kind. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { Message, Peer } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, pair } from './nodes.js';

async function setUp() {
  const network = createNetwork();
  const lan = { profile: 'lan', overlay: 'mesh', topics: ['a', 'b'] } as const;
  const { sender, receiver } = await pair(network, lan);
  await network.run('1s');
  const send = async (texts: readonly string[], topic = 'a') => {
    await Promise.all(texts.map((text) => sender.publish(text, { topic })));
    await network.run('1s');
  };
  return { receiver, send };
}

const readers = {
  handler: (peer: Peer, note: (message: Message) => void) => peer.subscribe('a', note),
  'handler with a concurrency': (peer: Peer, note: (message: Message) => void) =>
    peer.subscribe({ pattern: 'a*' }, async (one) => note(one), { concurrency: 1 }),
  listener: (peer: Peer, note: (message: Message) => void) => peer.on('message', note),
  loop: async (peer: Peer, note: (message: Message) => void) => {
    for await (const message of peer) note(message);
  },
};

function textsFor(kind: keyof typeof readers, peer: Peer): string[] {
  const texts: string[] = [];
  void readers[kind](peer, ({ text }) => texts.push(text));
  return texts;
}

test.each(Object.keys(readers) as (keyof typeof readers)[])(
  'a %s that comes late gets all earlier messages before the new ones',
  async (kind) => {
    const { receiver, send } = await setUp();
    await send(numbers(3_000));
    const texts = textsFor(kind, receiver);
    await send(['new']);
    expect(texts).toEqual([...numbers(3_000), 'new']);
  },
);

test('readers that come together all get them, and a reader after those gets none', async () => {
  const { receiver, send } = await setUp();
  await send(['1', '2']);
  const first = (['handler', 'listener', 'loop'] as const).map((kind) => textsFor(kind, receiver));
  await send([]);
  const later = textsFor('handler', receiver);
  await send([]);
  expect([...first, later]).toEqual([['1', '2'], ['1', '2'], ['1', '2'], []]);
});

test('a handler leaves the messages of other topics for their reader', async () => {
  const { receiver, send } = await setUp();
  await send(['b1'], 'b');
  await send(['a1']);
  const ofHandler = textsFor('handler', receiver);
  await send(['b2'], 'b');
  expect((await once(receiver, 'message'))[0].text).toBe('b1');
  const ofLoop = textsFor('loop', receiver);
  await send([]);
  expect([ofHandler, ofLoop]).toEqual([['a1'], ['b2']]);
});

test('a validator that comes with the handler judges them', async () => {
  const { receiver, send } = await setUp();
  await send(['good', 'bad']);
  receiver.validate('a', ({ text }) => (text === 'good' ? 'accept' : 'ignore'));
  const texts = textsFor('handler', receiver);
  await send([]);
  expect(texts).toEqual(['good']);
});
