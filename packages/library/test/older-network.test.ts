/**
 * A program gets no work before its peer has the maps, and a wrong contact founds no cluster.
 *
 * @module-tag core
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import type { Peer, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, warningsOf } from './nodes.js';

const logger = { info() {}, warn() {} };
const role = { tags: { role: 'shop' } };

/** A customer keeps the maps while the shop is down. They need several round trips. */
async function afterShopHasClosed() {
  const network = createNetwork({ delay: '20ms' });
  const startShop = (options: PeerOptions = {}) =>
    network.createPeer({
      logger,
      name: 'shop',
      port: 7001,
      topics: ['orders'],
      ...role,
      ...options,
    });
  const shop = await startShop();
  const customer = await network.createPeer({ logger, port: 7002, connect: [7001] });
  await customer.ready({ members: 2 });
  const prices = customer.map('prices');
  await Promise.all(numbers(500).map((key) => prices.set(key, 'x'.repeat(20_000))));
  await customer.map('sold').set('tea', 1_000);
  await shop.close();
  await network.run('3s');
  return { network, customer, startShop };
}

const starts: [string, PeerOptions][] = [
  ['takes itself for the first member', {}],
  ['has a contact', { connect: [7002] }],
];
const soldAt = (peer: Peer) => peer.map<number>('sold').get('tea') ?? 0;

test.each(starts)('a shop that %s gets each order once, and after the maps', async (_, options) => {
  const { network, customer, startShop } = await afterShopHasClosed();
  let count = 0;
  const stop = network.every(10, () => customer.publish(`${++count}`, { topic: 'orders' }));
  const shop = await startShop(options);
  const [orders, sold] = [[] as number[], new Set<number>()];
  shop.on('message', ({ text }) => {
    orders.push(Number(text));
    sold.add(soldAt(shop));
  });
  await network.run('30s');
  stop();
  await network.run('1s');
  expect([...sold]).toEqual([1_000]);
  expect(orders).toEqual(numbers(orders.length).map((at) => count - orders.length + 1 + +at));
});

test.each(starts)('a shop that %s answers only with the maps', async (_, options) => {
  const { network, customer, startShop } = await afterShopHasClosed();
  const answers: Promise<string | undefined>[] = [];
  const request = () => customer.request('shop', 'tea').then(({ text, error }) => error ?? text);
  const ask = () => customer.ask('tea', role).then(({ answers }) => answers[0]?.text);
  customer.on('member-join', () => answers.push(request(), ask()));
  const shop = await startShop(options);
  shop.respond(() => `${soldAt(shop)}`);
  await network.run('30s');
  expect(await Promise.all(answers)).toEqual(['1000', '1000']);
});

test.each(starts)(
  'a shop that %s owns no key beside the others without the maps',
  async (_, options) => {
    const { network, startShop } = await afterShopHasClosed();
    const shop = await startShop(options);
    const [sold, owners] = [new Set<number>(), [] as unknown[]];
    shop.watchOwner('job', (owner) => owners.push(owner?.name), role);
    network.every(5, () => {
      const hasMetOther = shop.members().filter(({ version }) => version).length > 1;
      if (hasMetOther && shop.owner('job', role)) sold.add(soldAt(shop));
    });
    await network.run('30s');
    expect([[...sold], owners.at(-1)]).toEqual([[1_000], 'shop']);
  },
);

test('two new peers that have met each other first also wait for the older network', async () => {
  const { network, customer, startShop } = await afterShopHasClosed();
  network.partition([customer]);
  await startShop();
  const second = await startShop({ name: 'second', port: 7003, connect: [7001] });
  await second.ready();
  await second.map('other').set('key', 1);
  const sold = new Set<number>();
  second.on('message', () => sold.add(soldAt(second)));
  network.every(10, () => customer.publish('tea', { topic: 'orders' }));
  network.heal();
  await network.run('1m');
  expect([...sold]).toEqual([1_000]);
});

test('a request to a role goes to a member that has the maps', async () => {
  const { network, customer, startShop } = await afterShopHasClosed();
  const serving = await startShop({ name: 'serving', port: 7003, connect: [7002] });
  serving.respond(() => '');
  await serving.ready();
  const waits: Promise<number>[] = [];
  const stop = network.every(10, () =>
    waits.push(customer.request(role, 'tea').then(({ ms }) => ms)),
  );
  const shop = await startShop({ connect: [7002] });
  shop.respond(() => '');
  await shop.ready();
  stop();
  expect(Math.max(...(await Promise.all(waits)))).toBeLessThan(100);
});

test('a peer that closes without the maps declines its requests, and names its messages', async () => {
  const network = createNetwork();
  const holder = await network.createPeer({ logger, port: 7001 });
  await holder.map('sold').set('tea', 1_000);
  network.partition([holder]);
  const early = await network.createPeer({ logger, connect: [7001] });
  const late = await network.createPeer({ connect: [early.address], topics: ['orders'] });
  const [warnings, work] = [warningsOf(late), [] as string[]];
  late.on('message', ({ text }) => work.push(text)).respond(({ text }) => `${work.push(text)}`);
  late.map('sold');
  await early.publish('tea', { topic: 'orders', receipts: true });
  const request = early.request(late, 'tea').catch(({ code, unconfirmed }) => [code, unconfirmed]);
  await network.run('1s');
  await late.close({ timeout: '1s' });
  expect([work, await request]).toEqual([[], ['MEMBER_UNAVAILABLE', false]]);
  expect(warnings.join()).toContain('1 message that came before the maps');
});
