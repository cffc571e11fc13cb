/** What `publish` accepts, arrives; and which messages a peer sends by itself. */

import { suitsGossipLine } from '@hearsay/common/protocol/codec';
import { PEER_LIMITS } from '@hearsay/peer/limits';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, numbers, pair, textsOf } from './nodes.js';

test.each(modes)('%s: a loop that publishes as fast as it can loses nothing', async (_, mode) => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, mode);
  const texts = textsOf(receiver);
  for (const text of numbers(1_200)) await sender.publish(text);
  await network.run('100ms');
  expect(texts).toEqual(numbers(1_200));
  expect(receiver.droppedMessages).toBe(0);
});

test.each(modes)('%s: any text arrives unchanged', async (name, mode) => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, mode);
  const texts = textsOf(receiver);
  const any = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 300, size: 'max' }),
    fc.string({ unit: 'binary-ascii' }),
  );
  const sent = (await fc.sample(any, { seed: 1, numRuns: 150 })).filter((text) => text !== '');
  for (const text of sent) await sender.publish(text);
  await network.run('1s');
  // Datagrams have no order with the large messages, which travel in the stream.
  const isDatagram = (text: string) =>
    name === 'udp' && Buffer.byteLength(text) <= sender.textBytesMax && suitsGossipLine(text);
  const byRoute = (all: string[]) => [
    all.filter(isDatagram),
    all.filter((one) => !isDatagram(one)),
  ];
  expect(byRoute(texts)).toEqual(byRoute(sent));
});

test.each([
  ['half a character', '😀'.slice(1), 'U+DE00'],
  ['nothing', '', 'empty'],
  ['an object', {}, 'takes a string or bytes, not object'],
])('a text of %s is refused', async (_, text, cause) => {
  const { sender } = await pair(createNetwork());
  const error = { code: 'INVALID_TEXT', message: expect.stringContaining(cause) };
  await expect(sender.publish(text as string)).rejects.toMatchObject(error);
});

test('without await, texts beyond the rate wait in order', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { overlay: 'mesh' });
  const texts = textsOf(receiver);
  const published = numbers(4_497).map((text) => sender.publish(text));
  await Promise.all(published);
  await network.run('100ms');
  expect(texts).toEqual(numbers(4_497));
});

test('publishRate sets the pace after the burst', async () => {
  const network = createNetwork();
  const { sender } = await pair(network, { publishRate: 10 });
  const startMs = network.elapsed;
  for (const text of numbers(430)) await sender.publish(text);
  expect(network.elapsed - startMs).toBeCloseTo(3_000, -1);
});

test('a peer that is alone says that it has sent to no neighbor', async () => {
  const peer = await createNetwork().createPeer({ noSeeds: true });
  expect(await peer.publish('hello')).toEqual({ sentTo: 0 });
});

test('close refuses the texts that still wait', async () => {
  const peer = await createNetwork().createPeer({ noSeeds: true });
  const waiting = peer.publish('hello').catch(({ code }) => code);
  await peer.close();
  expect(await waiting).toBe('CLOSED');
});

test('close waits until lost datagrams have been sent again', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { transport: 'udp' });
  const texts = textsOf(receiver);
  network.setConditions({ loss: 1 });
  await sender.publish('last');
  network.setConditions({ loss: 0 });
  await sender.close();
  expect(texts).toEqual(['last']);
});

test.each<[PeerOptions, number]>([
  [{}, 0],
  [{ gossipCount: 3 }, 3],
  [{ gossipInterval: '1s', overlay: 'mesh', transport: 'tls' }, 10],
  [{ gossipInterval: 'off', gossipCount: 0 }, 0],
])('A7: with %j a peer sends %i automatic messages', async (options, count) => {
  const network = createNetwork();
  const texts = textsOf((await pair(network, options)).sender);
  await network.run('2m');
  expect(texts).toEqual(Array(count).fill(''));
});

test('A7: the first automatic message goes out when the last chosen neighbor has answered', async () => {
  const network = createNetwork({ delay: [1, 15] });
  await pair(network);
  await network.createPeer();
  const records: { event: string; atMs: number }[] = [];
  await network.createPeer({
    gossipCount: 1,
    logger: {
      info: (_, { record }) => record && records.push({ ...record, atMs: network.elapsed }),
      warn() {},
    },
  });
  await network.run(2 * PEER_LIMITS.gossipSettleMs);
  const atMs = records.findLast(({ event }) => event === 'neighbor')?.atMs;
  expect(records.filter(({ event }) => event === 'gossip-made')).toMatchObject([
    { neighbors: 3, atMs },
  ]);
});

test('a peer gets what was published while it could not find the others', async () => {
  const network = createNetwork();
  const seeds = ['127.0.0.1:5001'];
  const sender = await network.createPeer({ seeds });
  const texts = textsOf(await network.createPeer({ seeds }));
  await sender.publish('early');
  await network.run('30s');
  await network.createSeed({ seeds });
  await network.runUntil(() => texts.includes('early'));
});

test('a restarted peer does not get its own messages back', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  await sender.publish('mine');
  await sender.close();
  await receiver.publish('theirs');
  const texts = textsOf(await network.createPeer({ port: 6002, history: true }));
  await network.run('2m');
  expect(texts).toEqual(['theirs']);
});

test('three seconds after their start, twelve peers take the bursts of all others', async () => {
  const network = createNetwork();
  await network.createSeed();
  const peers = [];
  while (peers.length < 12) peers.push(await network.createPeer());
  await network.run('3s');
  const received = peers.map(textsOf);
  await Promise.all(peers.flatMap((peer) => numbers(200).map((text) => peer.publish(text))));
  await network.run('1s');
  expect(received.map(({ length }) => length)).toEqual(Array(12).fill(11 * 200));
});

test('a peer that refuses a flood warns once', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { noSeeds: true, publishRate: 1_000 });
  const warnings: string[] = [];
  receiver.on('warning', (text) => warnings.push(text));
  for (const text of numbers(1_000)) await sender.publish(text);
  expect(warnings).toEqual([expect.stringMatching(/6002 are refused .* lower `publishRate`/)]);
});

test('a reader that is cancelled while it waits takes no message with it', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  const cancelled = receiver[Symbol.asyncIterator]();
  const [pending] = await Promise.all([cancelled.next(), cancelled.return?.()]);
  expect(pending.done).toBe(true);
  await sender.publish('first');
  await network.run('1s');
  expect((await receiver[Symbol.asyncIterator]().next()).value.text).toBe('first');
});

test('the logger gets the record behind a warning, and then its remedy, as the listeners do', async () => {
  const network = createNetwork();
  const logged: unknown[] = [];
  const warn = (line: string) => line.match(/majority-lacking|too few seeds/) && logged.push(line);
  const peer = await network.createPeer({ seeds: ['127.0.0.1:5001'], logger: { info() {}, warn } });
  const warnings: string[] = [];
  peer.on('warning', (text) => warnings.push(text));
  await network.run('1s');
  expect(logged).toEqual([expect.stringContaining('majority-lacking'), warnings[0]]);
  expect(warnings).toEqual([expect.stringMatching(/too few seeds answer .* keeps trying/)]);
});

test('a crash refuses the texts that still wait as not sent', async () => {
  const network = createNetwork();
  const peer = await network.createPeer({ noSeeds: true });
  const waiting = peer.publish('hello');
  network.crash(peer);
  await expect(waiting).rejects.toMatchObject({ code: 'CLOSED', unconfirmed: false });
});
