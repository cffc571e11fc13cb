/** `hearsay/testing`: time, faults and replay. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { type PeerOptions, TimeoutError } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, numbers, pair, textsOf } from './nodes.js';

async function traceOf(rng: number, mode: PeerOptions): Promise<string> {
  const network = createNetwork({
    rng,
    loss: 0.1,
    delay: [1, 50],
    partitions: [{ at: '20s', for: '1m', nodes: [6001] }],
    crashes: [{ at: '2m', node: 6002 }],
  });
  const { sender, receiver } = await pair(network, mode);
  receiver.on('message', ({ text }) => receiver.publish(`got ${text}`));
  for (const text of numbers(5)) await sender.publish(text);
  await network.run('3m');
  return network.traceHash();
}

test.each(modes)('%s: the same rng replays a run, and another gives another', async (_, mode) => {
  const [first, again, other] = await Promise.all([7, 7, 8].map((rng) => traceOf(rng, mode)));
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});

test('a message takes the delay, and an async reader takes no time', async () => {
  const network = createNetwork({ delay: '40ms' });
  const { sender, receiver } = await pair(network);
  const [answers, startMs] = [textsOf(sender), network.elapsed];
  void (async () => {
    for await (const { text } of receiver) await receiver.publish(`got ${text}`);
  })();
  await sender.publish('it');
  await network.runUntil(() => answers.includes('got it'));
  expect(network.elapsed - startMs).toBe(80);
});

test('A11: a planned crash is noticed after three missed probes', async () => {
  const network = createNetwork({ crashes: [{ at: '10s', node: 6001, silent: true }] });
  const { seed, sender, receiver } = await pair(network, { detect: 'fast' });
  const events: string[] = [];
  sender.on('peer-dead', ({ address }) => events.push(`dead ${address}`));
  seed?.on('peer-removed', ({ address }) => events.push(`removed ${address}`));
  await network.run('48s');
  expect([receiver.closed, events]).toEqual([true, []]);
  await network.run('20s');
  expect(events).toEqual(['dead 127.0.0.1:6001', 'removed 127.0.0.1:6001']);
  expect(sender.members()).toMatchObject([{ address: sender.address }]);
});

test('fast detection notices a killed peer within a second, and a new peer takes its port', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { detect: 'fast' });
  network.crash(receiver);
  await network.runUntil(() => sender.members().length === 1, { within: '1s' });
  await network.createPeer({ port: 6001 });
  expect(sender.members()).toHaveLength(2);
});

test('a message of the time of a planned partition arrives after it', async () => {
  const network = createNetwork({ partitions: [{ at: '1s', for: '2m', nodes: [6001] }] });
  const { sender, receiver } = await pair(network);
  const texts = textsOf(receiver);
  await network.run('90s');
  expect(await sender.publish('late')).toEqual({ sentTo: 0 });
  await network.run('30s');
  expect(texts).toEqual([]);
  await network.runUntil(() => texts.includes('late'), { within: '1m' });
});

test('a partition from all others holds against a peer that starts later', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  network.partition([receiver]);
  const late = await network.createPeer();
  expect(late.neighbors()).toMatchObject([{ address: sender.address }]);
  network.heal();
  await network.runUntil(() => late.neighbors().length === 2);
});

test('A9: a message goes around a cut between two peers, and keeps its author', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  const third = await network.createPeer();
  network.partition([sender], [receiver.address]);
  await sender.publish('around');
  await network.run('1s');
  const { value } = await receiver[Symbol.asyncIterator]().next();
  expect(value).toMatchObject({ author: sender.address, receivedFrom: third.address });
});

test('the addresses and host names of production work', async () => {
  const { createSeed, createPeer } = createNetwork();
  const seeds = ['10.0.0.1:5001', 'seed-2.internal:5001'];
  await Promise.all(seeds.map(() => createSeed({ seeds })));
  await createPeer({ seeds });
  expect((await createPeer({ seeds })).members()).toHaveLength(2);
});

test('timers follow the virtual clock, also beside fake timers of the test', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const network = createNetwork();
  const [startMs, ticks] = [network.now(), [] as number[]];
  network.after(
    '25s',
    network.every('10s', () => ticks.push(network.now() - startMs)),
  );
  await network.run('1h');
  expect([ticks, network.elapsed]).toEqual([[10_000, 20_000], 3_600_000]);
});

test('a listener that throws fails the run, and the peer goes on', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  const texts = textsOf(receiver);
  receiver.once('message', () => expect.fail('in the listener'));
  for (const text of numbers(2)) await sender.publish(text);
  await expect(network.run('1s')).rejects.toThrow('in the listener');
  await network.run('1s');
  expect(texts).toEqual(numbers(2));
});

test('a condition that stays false is an error that names the rng', async () => {
  const error = await createNetwork({ rng: 9 })
    .runUntil(() => false)
    .catch((one) => one);
  expect(error).toBeInstanceOf(TimeoutError);
  expect(error.message).toContain('within 5m of virtual time; { rng: 9 } replays');
});

test('mistakes that would let a test pass are errors', async () => {
  expect(() => createNetwork({ loss: 5 })).toThrow('from 0 to 1');
  expect(() => createNetwork({ seed: 5 } as object)).toThrow('The options are rng,');
  const network = createNetwork({ crashes: [{ at: '1s', node: 6003 }] });
  await pair(network);
  await expect(network.runUntil(async () => false)).rejects.toThrow('not async');
  await expect(network.run('2s')).rejects.toThrow('node: 6003 is not valid');
});

test('close also ends a peer that is still starting', async () => {
  const network = createNetwork();
  const [peer] = await Promise.all([network.createPeer({ noSeeds: true }), network.close()]);
  expect(peer.closed).toBe(true);
});

test('A16: seeds that decide by majority list a peer only once most of them run', async () => {
  const network = createNetwork();
  const options = { seeds: [5001, 5002, 5003].map((port) => `127.0.0.1:${port}`) };
  const first = await network.createSeed({ ...options, decide: 'majority' });
  const peer = await network.createPeer(options);
  await network.run('1m');
  expect(first.members()).toEqual([]);
  await network.createSeed({ ...options, decide: 'majority' });
  await network.run('1s');
  expect(first.members()).toEqual([{ address: peer.address }]);
});

test('a seed with `dataDir` has its members again after it was closed', async () => {
  const dataDir = scratchFolder();
  const network = createNetwork();
  await expect(network.createSeed({ dataDir })).rejects.toThrow('give one with `port`');
  const first = await network.createSeed({ port: 5001, dataDir });
  const peer = await network.createPeer();
  await network.run('1s');
  await first.close();
  const second = await network.createSeed({ port: 5001, dataDir });
  // The peer would register again only after a second.
  await network.run('200ms');
  expect(second.members()).toEqual([{ address: peer.address }]);
  await second.close();
});

test('a sleeping peer gets a message only when it wakes up, and then knows the time', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network);
  const [texts, stamps] = [textsOf(receiver), [] as number[]];
  network.sleep(receiver, '10s');
  expect(() => network.sleep(receiver, '1s')).toThrow('awake');
  await sender.publish('news');
  await network.run('9s');
  expect(texts).toEqual([]);
  await network.run('2s');
  expect(texts).toEqual(['news']);
  sender.on('message', ({ sentAt }) => stamps.push(sentAt));
  const now = network.now();
  await receiver.publish('awake');
  await network.run('1s');
  expect(stamps).toEqual([now]);
});
