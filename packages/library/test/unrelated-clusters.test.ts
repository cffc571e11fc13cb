/**
 * A cluster finds a member that restarts, but not a stranger at that member's address.
 *
 * @module-tag core
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import type { Peer, PeerOptions } from '../src/index.js';
import { createNetwork, type Network } from '../src/testing/index.js';
import { secret } from './nodes.js';

const logger = { info() {}, warn() {} };
const ends = {
  'is killed': (network: Network, peer: Peer) => network.crash(peer),
  'loses its machine': (network: Network, peer: Peer) => network.crash(peer, { silent: true }),
  leaves: (_: Network, peer: Peer) => peer.close(),
};

/** Three members at 7001 to 7003, of which the last two have joined through the first. */
async function shop(common: PeerOptions = {}, ofSecond: PeerOptions = {}) {
  const network = createNetwork();
  const start = (options: PeerOptions) => network.createPeer({ logger, ...common, ...options });
  const first = await start({ port: 7001 });
  await first.map('config').set('database', 'production');
  const second = await start({ port: 7002, connect: [7001], ...ofSecond });
  const third = await start({ port: 7003, connect: [7001] });
  await network.run('30s');
  return { network, start, first, second, third };
}

const databaseOf = (peer: Peer) => peer.map('config').get('database');

describe.each<[string, PeerOptions]>([
  ['the default options', {}],
  ['the same secret', { secret }],
  ['the profile course', { profile: 'course', overlay: 'mesh' }],
  ['no mesh', { overlay: 'ranked' }],
])('with %s', (_, common) => {
  const cases = Object.entries(ends).flatMap(([how, end]) =>
    (['0s', '1m'] as const).map((pause) => ({ how, end, pause })),
  );

  test.each(cases)('a test stays apart that starts $pause after a member $how', async (one) => {
    const { network, start, first, second, third } = await shop(common, { name: 'shop-2' });
    await one.end(network, second);
    await network.run(one.pause);
    const stranger = await start({ port: 7002, name: 'my-test' });
    const met: string[] = [];
    stranger.on('neighbor', ({ address }) => met.push(address));
    await stranger.map('config').set('database', 'scratch');
    await network.run('5m');
    expect([first, third, stranger].map(databaseOf)).toEqual([
      'production',
      'production',
      'scratch',
    ]);
    expect([met, first.members().length]).toEqual([[], 2]);
  });

  test('a process with other contacts joins if they lead to the cluster', async () => {
    const { network, start, first, second } = await shop(common, { name: 'shop-2' });
    network.crash(second);
    const other = await start({ port: 7002, name: 'other', connect: [7003] });
    await network.runUntil(() => other.neighbors().length === 2, { within: '5s' });
    await other.ready();
    expect([databaseOf(other), first.neighbors().length]).toEqual(['production', 2]);
  });
});

test('a test of two peers stays apart, although it has the ports and contacts of two members', async () => {
  const network = createNetwork();
  const start = (port: number, ...connect: number[]) =>
    network.createPeer({ logger, port, connect });
  const survivor = await start(7001);
  const members = [await start(7002, 7001), await start(7003, 7002)];
  await network.run('30s');
  for (const member of members) network.crash(member);
  await network.run('30s');
  const tests = [await start(7002), await start(7003, 7002)];
  await network.run('5m');
  expect([survivor, ...tests].map((peer) => peer.members().length)).toEqual([1, 2, 2]);
});

test('a stranger stays apart at the address of a member that was never a neighbor', async () => {
  const network = createNetwork();
  const start = (options: PeerOptions) => network.createPeer({ logger, ...options });
  const [first, second] = [await start({ port: 7001 }), await start({ connect: [7001] })];
  network.partition([second], [await start({ port: 7003 })]);
  network.crash(7003);
  const job = await start({ port: 7003, connect: [7001] });
  await network.runUntil(() => second.members().length === 3);
  await network.run('5s');
  await job.close();
  await network.run('1s');
  network.heal();
  const stranger = await start({ port: 7003 });
  await network.run('5m');
  expect([first, stranger].map((peer) => peer.members().length)).toEqual([2, 1]);
});

test('a stranger stays apart from a network with seeds', async () => {
  const network = createNetwork();
  await network.createSeed();
  const first = await network.createPeer({ logger, name: 'first' });
  network.crash(await network.createPeer({ logger, name: 'second', port: 7002 }));
  await network.run('2m');
  const stranger = await network.createPeer({ logger, profile: 'lan', port: 7002 });
  await network.run('10m');
  expect([first.neighbors(), stranger.neighbors()]).toEqual([[], []]);
});

describe.each(Object.entries(ends))('a member that %s is found again', (_, end) => {
  test.each<[string, () => PeerOptions]>([
    ['by its name', () => ({ name: 'shop-2', connect: [] })],
    ['by its data file', () => ({ dataDir: scratchFolder(), connect: [] })],
    ['by its contact, which has ended too', () => ({ connect: [7001] })],
  ])('%s', async (_, optionsOf) => {
    const options = optionsOf();
    const { network, start, first, second, third } = await shop(
      {},
      { ...options, connect: [7001] },
    );
    await end(network, second);
    network.crash(first);
    await network.run('1m');
    const restarted = await start({ port: 7002, ...options });
    await network.runUntil(() => third.members().length === 2, { within: '1m' });
    await restarted.ready();
    expect(databaseOf(restarted)).toBe('production');
  });
});

test('a process with another data file is a stranger', async () => {
  const { network, start, second } = await shop({}, { dataDir: scratchFolder() });
  await second.close();
  const stranger = await start({ port: 7002, dataDir: scratchFolder() });
  await network.run('5m');
  expect(stranger.neighbors()).toEqual([]);
});

test('the sides of a partition merge although none has a contact or a name', async () => {
  const { network, first, second, third } = await shop();
  network.partition([second], [third]);
  await first.close();
  await network.run('10m');
  expect(third.members()).toHaveLength(1);
  network.heal();
  await network.runUntil(() => third.members().length === 2, { within: '1m' });
});
