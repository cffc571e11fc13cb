/** Subscriptions by pattern, and the option `echo`. */
import { expect, test } from 'vitest';
import { ConfigError, type PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, pair, textsOf } from './nodes.js';

test('each handler whose pattern matches is called, until it is removed', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { overlay: 'mesh' });
  const calls: string[] = [];
  const handler = (name: string) => (message: { topic: string }) =>
    calls.push(`${name} ${message.topic}`);
  const heard = textsOf(receiver);
  receiver.subscribe('user:*', handler('name'));
  const remove = receiver.subscribe({ pattern: 'user:*' }, handler('users'));
  receiver.subscribe({ pattern: '*@b.c' }, handler('mail'), { concurrency: 1 });
  const publishAll = async () => {
    for (const topic of ['user:a@b.c', 'user:*', 'other']) await sender.publish(topic, { topic });
    await network.run('2s');
    return calls.splice(0).sort();
  };
  expect(await publishAll()).toEqual([
    'mail user:a@b.c',
    'name user:*',
    'users user:*',
    'users user:a@b.c',
  ]);
  remove();
  receiver.unsubscribe({ pattern: '*@b.c' });
  expect(await publishAll()).toEqual(['name user:*']);
  expect(heard).toEqual(['user:a@b.c', 'user:*', 'user:*']);
});

test('a pattern from the options outlasts its handlers', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { overlay: 'mesh', patterns: ['a*'] });
  const heard = textsOf(receiver);
  receiver.subscribe({ pattern: 'a*' }, () => {})();
  expect(await sender.publish('x', { topic: 'ab' })).toMatchObject({ recipients: 1 });
  await network.run('1s');
  expect(heard).toEqual(['x']);
});

test.each<[string, PeerOptions]>([
  ...modes,
  ['the profile lan', { profile: 'lan', overlay: 'mesh' }],
])('with echo and %s, a peer also gets its own messages, once and in order', async (_, options) => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { ...options, echo: true, topics: ['t'] });
  const heard = [textsOf(sender), textsOf(receiver)];
  sender.validate('t', ({ text }) => (text === 'invalid' ? 'ignore' : 'accept'));
  await sender.publish('plain');
  await network.run('1s');
  await sender.publish('not subscribed', { topic: 'other' });
  for (const text of ['a', 'invalid', '']) await sender.publish(text, { topic: 't' });
  await network.run('2m');
  expect(heard).toEqual([
    ['plain', 'a', ''],
    ['plain', 'a', 'invalid', ''],
  ]);
});

test.each<unknown>([
  { pattern: '' },
  { pattern: /a/ },
  { pattern: 'a', rate: 1 },
  { topic: 'a' },
  /a/,
])('%o is neither a topic nor a pattern', async (selector) => {
  const peer = await createNetwork().createPeer({ overlay: 'mesh' });
  expect(() => peer.subscribe(selector as string)).toThrow(ConfigError);
});
