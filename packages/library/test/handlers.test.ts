/** How messages reach the program: handlers of topics, listeners, loops, and their gaps. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { Gap, Peer, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { warningOf } from '../src/warnings.js';
import { numbers, pair, real, textsOf } from './nodes.js';

async function setUp(options: PeerOptions = {}) {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { overlay: 'mesh', ...options });
  const warnings: string[] = [];
  receiver.on('warning', (text) => warnings.push(text));
  /** @returns the recipients of the last text. */
  const send = async (topic: string | undefined, ...texts: string[]) => {
    await network.run('1s');
    const results = await Promise.all(texts.map((text) => sender.publish(text, { topic })));
    await network.run('1s');
    return results.at(-1)?.recipients;
  };
  return { network, sender, receiver, warnings, send };
}

/** Closes the peer, and reads what is left for a loop. */
async function readAll(peer: Peer): Promise<string[]> {
  const texts: string[] = [];
  await peer.close();
  for await (const { text } of peer) texts.push(text);
  return texts;
}

test('a handler gets its topic only, and the subscription ends with its last handler', async () => {
  const { receiver, send } = await setUp({ topics: ['other'] });
  const calls: string[] = [];
  const [first, second] = ['first', 'second'].map((name) =>
    receiver.subscribe('t', ({ text }) => calls.push(`${name} ${text}`)),
  );
  await send('other', 'x');
  await send('t', 'a');
  first?.();
  first?.();
  expect(await send('t', 'b')).toBe(1);
  second?.();
  expect(await send('t', 'c')).toBe(0);
  expect(calls).toEqual(['first a', 'second a', 'second b']);
});

test('a subscription without a handler outlasts handlers, and keeps its limits', async () => {
  const { receiver, send } = await setUp({ topics: { option: { size: 2 } } });
  const removers = ['option', 'call'].map((topic) => receiver.subscribe(topic, () => {}));
  receiver.subscribe('call');
  for (const remove of removers) remove();
  expect([await send('option', 'a'), await send('call', 'a')]).toEqual([1, 1]);
  await expect(send('option', 'abc')).rejects.toMatchObject({ code: 'TEXT_TOO_LONG' });
  receiver.subscribe('call', () => {}, { size: 1 });
  await expect(send('call', 'ab')).rejects.toMatchObject({ code: 'TEXT_TOO_LONG' });
});

test('a handler with null as its options gets the default limits', async () => {
  const { receiver, send } = await setUp();
  receiver.subscribe('t', { size: 2 });
  const texts: string[] = [];
  receiver.subscribe('t', ({ text }) => texts.push(text), null as never);
  await send('t', 'abc');
  expect(texts).toEqual(['abc']);
});

test('unsubscribe removes the handlers, whose removers then do nothing', async () => {
  const { receiver, send } = await setUp();
  const calls: string[] = [];
  const remove = receiver.subscribe('t', () => calls.push('old'));
  receiver.unsubscribe('t');
  receiver.subscribe('t', () => calls.push('new'));
  remove();
  await send('t', 'a');
  expect(calls).toEqual(['new']);
});

test('a handler that throws or rejects warns, and the others still get the message', async () => {
  const { receiver, warnings, send } = await setUp();
  const texts = textsOf(receiver);
  receiver.subscribe('t', ({ text }) => JSON.parse(text));
  receiver.subscribe('t', () => Promise.reject(new Error('late')));
  await send('t', '{', '1');
  expect([texts, receiver.stats().handlerFailures]).toEqual([['{', '1'], 3]);
  expect(warnings).toEqual([expect.stringMatching(/^a handler of t has failed: .*JSON/)]);
});

test('messages that a handler gets are not queued for a loop', async () => {
  const { receiver, send } = await setUp({ queueSize: 2 });
  receiver.subscribe('t', () => {});
  await send(undefined, 'kept');
  await send('t', ...numbers(5));
  const { value } = await receiver[Symbol.asyncIterator]().next();
  expect([value.text, receiver.droppedMessages]).toEqual(['kept', 0]);
});

test('a program that awaits one message after the other misses none of a burst', async () => {
  const { sender, receiver } = await pair(real, { overlay: 'mesh' });
  const texts: string[] = [];
  void (async () => {
    for (;;) texts.push((await once(receiver, 'message'))[0].text);
  })();
  await Promise.all(numbers(300).map((text) => sender.publish(text)));
  await real.runUntil(() => texts.at(-1) === '299');
  expect(texts).toEqual(numbers(300));
});

test('a slow loop hears of its losses before its next message, in the log and metrics too', async () => {
  const logged: string[] = [];
  const logger = { info() {}, warn: (line: string) => logged.push(line) };
  const { sender, receiver, warnings, send } = await setUp({ queueSize: 2, topics: ['t'], logger });
  const seen: (Gap | string)[] = [];
  receiver.on('gap', (gap) => seen.push(gap));
  await send(undefined, 'a');
  await send('t', 'b', 'c', 'd', 'e');
  expect([seen, warnings, receiver.stats().gaps]).toEqual([[], [], 0]);
  seen.push((await receiver[Symbol.asyncIterator]().next()).value.text);
  const gap = { author: sender.address, exact: true, reason: 'unread' };
  expect(seen).toEqual([{ ...gap, missed: 3, topics: { '': 1, t: 2 } }, 'd']);
  // The loop is stuck now, and the gap does not wait for it.
  await send('t', 'f', 'g');
  expect(seen.slice(2)).toEqual([{ ...gap, missed: 1, topics: { t: 1 } }]);
  expect(receiver.stats()).toMatchObject({ gaps: 2, messagesMissed: 4 });
  expect([receiver.droppedMessages, warnings]).toEqual([4, []]);
  expect(logged).toEqual([3, 1].map((n) => expect.stringMatching(`gap .*missed=${n} `)));
});

test('without a listener for gaps, the peer warns once with the remedy', async () => {
  const { receiver, warnings, send } = await setUp({ queueSize: 1 });
  receiver[Symbol.asyncIterator]();
  await send(undefined, 'a', 'b');
  await send(undefined, 'c');
  const text = /^this peer has missed 1 message from \S+:6002 \(unread\): .* `queueSize`/;
  expect(warnings).toEqual([expect.stringMatching(text)]);
});

test('a peer that publishes without a neighbor warns once', async () => {
  const network = createNetwork();
  const peer = await network.createPeer({ noSeeds: true });
  const warnings: string[] = [];
  peer.on('warning', (text) => warnings.push(text));
  for (const text of numbers(2)) await peer.publish(text);
  await network.run('1s');
  expect(warnings).toEqual([expect.stringContaining('published without a neighbor')]);
});

test('a program hears that a classic program limits its texts without a topic', () => {
  const record = { event: 'old-version', perSecond: 50, remedy: 'use a topic' } as const;
  expect(warningOf(record, () => '')?.text).toMatch(
    /at most 50 texts without a topic a second: use a topic$/,
  );
});

test('no handler is called after its removal, and a loop can read what it has left', async () => {
  const { receiver, send } = await setUp();
  const calls: string[] = [];
  receiver.subscribe('t', ({ text }) => {
    calls.push(`first ${text}`);
    receiver.unsubscribe('t');
  });
  receiver.subscribe('t', ({ text }) => calls.push(`second ${text}`));
  await send('t', 'a', 'b', 'c');
  await send(undefined, 'plain');
  expect(calls).toEqual(['first a']);
  expect(await readAll(receiver)).toEqual(['b', 'c', 'plain']);
});

test.each(['t', { pattern: 't*' }])(
  'a loop that unsubscribes from %j and closes handles all confirmed messages',
  async (selector) => {
    const { sender, receiver, send } = await setUp();
    receiver.subscribe(selector);
    await send(undefined, 'first');
    const loop = receiver[Symbol.asyncIterator]();
    await loop.next();
    for (const text of numbers(5))
      expect((await sender.publish(text, { topic: 't', receipts: true })).deliveredTo).toBe(1);
    receiver.unsubscribe(selector);
    await send('t', 'late');
    expect([await readAll(receiver), receiver.droppedMessages]).toEqual([numbers(5), 0]);
  },
);

test('a listener gets the messages that the peer had received before unsubscribe', async () => {
  const { receiver, send } = await setUp({ topics: ['t'] });
  const texts = textsOf(receiver);
  receiver.on('message', () => receiver.unsubscribe('t'));
  await send('t', 'a', 'b', 'c');
  await send('t', 'late');
  expect(texts).toEqual(['a', 'b', 'c']);
});

test.each(['unsubscribe', 'its remover'])('%s warns if it discards a queue', async (way) => {
  const { receiver, warnings, send } = await setUp();
  const remove = receiver.subscribe('t', () => new Promise(() => {}), { concurrency: 1 });
  await send('t', 'a', 'b', 'c');
  if (way === 'unsubscribe') receiver.unsubscribe('t');
  else remove();
  await send('t', 'late');
  expect(warnings).toEqual([expect.stringContaining('its queue of 2 messages is discarded')]);
  expect(receiver.droppedMessages).toBe(2);
});

test('a program that removes its handler and closes hears of the messages that are left', async () => {
  const { receiver, warnings, send } = await setUp();
  receiver.subscribe('t', () => {
    receiver.unsubscribe('t');
    void receiver.close();
  });
  await send('t', 'a', 'b', 'c');
  expect(warnings).toEqual([expect.stringContaining('it has not got all messages')]);
});

test('a loop keeps the queued messages of a subscription that another has replaced', async () => {
  const { receiver, send } = await setUp({ topics: ['t'] });
  await send('t', 'a');
  receiver.unsubscribe('t');
  receiver.subscribe({ pattern: 't*' });
  await send('t', 'b');
  expect((await receiver[Symbol.asyncIterator]().next()).value.text).toBe('a');
});

test('a handler that replaces another gets the messages that wait in the peer', async () => {
  const { receiver, send } = await setUp();
  const calls: string[] = [];
  const handleOne = (n: number) => {
    const stop = receiver.subscribe(n % 2 === 0 ? 't' : { pattern: 't*' }, ({ text }) => {
      calls.push(`${n} ${text}`);
      stop();
      handleOne(n + 1);
    });
  };
  handleOne(0);
  await send('t', 'a', 'b', 'c', 'd');
  expect(calls).toEqual(['0 a', '1 b', '2 c', '3 d']);
});

test.each(['option', 'call'])(
  'a handler gets the waiting messages of an earlier %s',
  async (way) => {
    const { receiver, send } = await setUp(way === 'option' ? { topics: ['t'] } : {});
    if (way === 'call') receiver.subscribe({ pattern: 't*' });
    const texts: string[] = [];
    receiver.once('message', () => receiver.subscribe('t', ({ text }) => texts.push(text)));
    await send('t', 'a', 'b', 'c');
    expect(texts).toEqual(['b', 'c']);
  },
);

test('a responder or a validator that was removed is not called for what has waited', async () => {
  const { sender, receiver, send } = await setUp({ topics: ['t'] });
  const calls: string[] = [];
  receiver.validate('t', ({ text }) => {
    calls.push(text);
    receiver.validate('t', undefined);
    return 'accept';
  });
  receiver.respond(({ text }) => {
    calls.push(text);
    receiver.respond(undefined);
    return text;
  });
  await send('t', 'a', 'b');
  const answers = await Promise.all(['c', 'd'].map((one) => sender.request(receiver.address, one)));
  expect(calls).toEqual(['a', 'c']);
  expect(answers).toMatchObject([{ text: 'c' }, { error: 'no handler' }]);
});
