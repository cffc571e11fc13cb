/** `peer.ready()` and `stats()`, in virtual time. */
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { AbortError, type PeerOptions, TimeoutError } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, pair, warningsOf } from './nodes.js';

const mesh: PeerOptions = { overlay: 'mesh' };
const soon = { timeout: '10s' } as const;

test.each(modes)('two peers are ready and count each other, with %s', async (_, options) => {
  const { sender, receiver } = await pair(createNetwork(), options);
  await sender.ready({ ...soon, members: 2 });
  await receiver.ready({ ...soon, members: 2 });
  expect(sender.stats()).toMatchObject({ ready: true, neighbors: 1, members: { alive: 2 } });
});

test('ready resolves when the third member has joined, and after its event', async () => {
  const network = createNetwork();
  const first = await network.createPeer(mesh);
  const steps: string[] = [];
  first.on('member-join', () => steps.push('join'));
  for (const time of ['1s', '20s'] as const)
    network.after(time, () => void network.createPeer({ ...mesh, connect: [first.address] }));
  await first.ready({ members: 3 });
  expect(steps).toEqual(['join', 'join']);
  expect(network.elapsed).toBeGreaterThan(20_000);
  expect(network.elapsed).toBeLessThan(21_000);
});

test('the first member is ready alone, also if its list names itself or it has a seed', async () => {
  const network = createNetwork();
  await (await network.createPeer({ ...mesh, port: 7000, connect: [7000] })).ready(soon);
  await network.createSeed();
  const peer = await network.createPeer();
  await peer.ready(soon);
  expect(peer.stats()).toMatchObject({ neighbors: 0, seedsRegistered: 1, seedsNeeded: 1 });
});

test('a first member that has restored its maps is ready when it has started', async () => {
  const network = createNetwork();
  const dataDir = scratchFolder();
  const options = { profile: 'lan', port: 7000, connect: [7000], dataDir } as const;
  const former = await network.createPeer(options);
  await former.map('m').set('key', true);
  await former.close();
  const peer = await network.createPeer(options);
  const warnings = warningsOf(peer);
  expect(peer.stats().ready).toBe(true);
  await network.run('1s');
  expect([peer.map('m').get('key'), warnings]).toEqual([true, []]);
});

test.each<[string, PeerOptions, string]>([
  ['contact', { ...mesh, connect: [7000] }, 'a peer that it expects (refused)'],
  ['seed', { seeds: ['127.0.0.1:5001'] }, '0 of 1 needed seeds answer'],
])('a peer whose only %s is down is not ready, and says why', async (_, options, reason) => {
  const peer = await createNetwork().createPeer(options);
  await expect(peer.ready(soon)).rejects.toThrow(reason);
  expect(peer.stats().ready).toBe(false);
});

test('a peer that is cut off is not ready until the partition heals', async () => {
  const network = createNetwork();
  const { sender } = await pair(network, mesh);
  await sender.ready({ members: 2 });
  network.partition([sender]);
  await network.run('2m');
  const members = { alive: 1, dead: 1 };
  expect(sender.stats()).toMatchObject({ ready: false, neighbors: 0, strikes: 3, members });
  network.heal();
  await sender.ready({ timeout: '2m', members: 2 });
});

test('the last peer stays ready when the others leave', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, mesh);
  await sender.ready({ members: 2 });
  await receiver.close();
  await network.run('1m');
  expect(sender.stats()).toMatchObject({ ready: true, members: { alive: 1, left: 1 } });
  expect(receiver.stats().ready).toBe(false);
});

test('the last peer is ready again soon after the only other process was killed', async () => {
  const network = createNetwork();
  const first = await network.createPeer({ profile: 'lan' });
  const second = await network.createPeer({ profile: 'lan', connect: [first.address] });
  await network.run('1m');
  network.crash(first);
  await network.runUntil(() => second.stats().members.dead === 1);
  await second.ready({ timeout: '10s' });
  expect(second.stats()).toMatchObject({ ready: true, neighbors: 0 });
});

test('a peer stays ready while it retries a dead member', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, mesh);
  network.crash(await network.createPeer({ ...mesh, connect: [receiver.address] }), {
    silent: true,
  });
  const seen = new Set<boolean>();
  network.every('100ms', () => seen.add(sender.stats().ready));
  await network.run('2m');
  expect([...seen]).toEqual([true]);
});

test('ready rejects after its timeout, on its signal, on close, and for a wrong option', async () => {
  const network = createNetwork();
  const peer = await network.createPeer(mesh);
  const startMs = network.elapsed;
  await expect(peer.ready({ members: 3, timeout: '5s' })).rejects.toEqual(
    new TimeoutError('TIMEOUT', 'not ready after 5000 ms: this peer knows 1 of 3 live members'),
  );
  expect(network.elapsed - startMs).toBeCloseTo(5_000);
  const controller = new AbortController();
  network.after('1s', () => controller.abort());
  await expect(peer.ready({ members: 3, signal: controller.signal })).rejects.toThrow(AbortError);
  await expect(peer.ready({ members: 0 })).rejects.toThrow('members: 0 is not valid');
  await expect(peer.ready({ member: 3 } as object)).rejects.toThrow('Did you mean members?');
  network.after('1s', () => void peer.close());
  await expect(peer.ready({ members: 3 })).rejects.toMatchObject({ code: 'CLOSED' });
});

test('the figures count every message, also those that the log leaves out', async () => {
  const network = createNetwork();
  const { sender, receiver, seed } = await pair(network);
  receiver.subscribe('jobs');
  receiver.validate('jobs', ({ text }) => {
    if (text !== 'good') throw new Error('unreadable');
    return 'accept';
  });
  await sender.ready({ members: 2 });
  await sender.publish('plain');
  await sender.publish('good', { topic: 'jobs' });
  for (let index = 0; index < 100; index += 1) await sender.publish('bad', { topic: 'jobs' });
  await network.run('1s');
  expect(sender.stats()).toMatchObject({ messagesPublished: 102, messagesReceived: 0 });
  expect(receiver.stats()).toMatchObject({
    messagesReceived: 2,
    messagesRefused: 100,
    handlerFailures: 100,
  });
  expect(seed?.stats()).toMatchObject({ ready: true, peersListed: 2, peersRemoved: 0 });
});

test('without a profile, newcomers are not ready while the holder of a map is cut off', async () => {
  const network = createNetwork();
  const seed = await network.createSeed();
  const holder = await network.createPeer();
  await holder.map('m').set('key', 1);
  await network.run('1s');
  network.partition([holder]);
  const join = () => network.createPeer({ seeds: [seed.address] });
  const [, second] = [await join(), await join()];
  await expect(second.ready({ timeout: '2s' })).rejects.toMatchObject({ code: 'TIMEOUT' });
  network.heal();
  await second.ready();
  expect(second.map('m').get('key')).toBe(1);
});
