/** `flush` and `close` wait until a member that stays has everything, or say what is lost. */
import { describe, expect, test } from 'vitest';
import { createNetwork } from '../src/testing/index.js';
import type { Peer, PeerOptions } from '../src/types.js';

async function pair(options: PeerOptions = {}) {
  const network = createNetwork();
  const [texts, warnings]: [string[], string[]] = [[], []];
  const join = (...others: Peer[]) =>
    network.createPeer({
      profile: 'lan',
      topics: ['t'],
      ...options,
      ...(others.length > 0 && { connect: others.map(({ address }) => address) }),
    });
  const reader = await join();
  const author = await join(reader);
  reader.on('message', ({ text }) => texts.push(text));
  author.on('warning', (text) => warnings.push(text));
  await author.map('m').ready();
  const write = () =>
    Promise.all([
      author.publish('a', { topic: 't' }),
      author.publish('b', { topic: 't' }),
      author.map('m').set('key', 1),
    ]);
  return { network, join, reader, author, texts, warnings, write };
}

describe('close', () => {
  test('takes a few round trips in a healthy network, and reports nothing', async () => {
    const { network, reader, author, texts, warnings, write } = await pair();
    await write();
    const began = network.elapsed;
    expect(await author.close()).toBeUndefined();
    expect(network.elapsed - began).toBeLessThan(20);
    expect([texts, reader.map('m').get('key'), warnings]).toEqual([['a', 'b'], 1, []]);
  });

  test('outlasts a partition in which the other member counts as dead', async () => {
    const { network, reader, author, texts, write } = await pair({ closeTimeout: '2m' });
    network.partition([author]);
    await write();
    network.after('30s', () => network.heal());
    expect(await author.close()).toBeUndefined();
    // The reader's program gets the messages once the reader knows that it has the maps.
    await network.run('100ms');
    expect([texts, reader.map('m').get('key')]).toEqual([['a', 'b'], 1]);
  });

  test('ends after its timeout, and tells the caller and the log only what is lost', async () => {
    const records: unknown[] = [];
    const { network, author, warnings, write } = await pair({
      logger: { info() {}, warn: (_, { record }) => records.push(record) },
    });
    await write();
    await network.run('3s');
    network.partition([author]);
    await write();
    const [began, loss] = [network.elapsed, { messages: 2, entries: 1 }];
    expect(await author.close({ timeout: '15s' })).toEqual(loss);
    expect(network.elapsed - began).toBeLessThan(16_000);
    expect(warnings).toHaveLength(1);
    for (const event of ['handover-waiting', 'handover-failed'])
      expect(records).toContainEqual(expect.objectContaining({ event, ...loss }));
  });

  test('refuses a message that still waits for the first neighbor, and ends at once', async () => {
    const network = createNetwork();
    const peer = await network.createPeer({ connect: [7001] });
    const published = peer.publish('a', { topic: 't' }).catch(({ code }) => code);
    expect(await peer.close()).toBeUndefined();
    expect(await published).toBe('CLOSED');
  });

  test('does not rely on a member that closes at the same moment', async () => {
    const { network, reader, author, write } = await pair();
    await write();
    await network.run('3s');
    const losses = await Promise.all([author.close(), reader.close()]);
    expect(losses).toContainEqual({ messages: 0, entries: 1 });
  });

  test('reports messages that expire while only closing members have them', async () => {
    const { network, join, reader, author } = await pair({ retentionTime: '5s' });
    const other = await join(reader);
    await other.ready({ members: 3 });
    network.partition([reader]);
    await author.publish('a', { topic: 't' });
    const losses = await Promise.all([author, other].map((one) => one.close({ timeout: '15s' })));
    expect(losses[0]).toEqual({ messages: 1, entries: 0 });
  });

  test('is quick and quiet if a whole network with seeds ends', async () => {
    const network = createNetwork();
    await network.createSeed();
    const peers: Peer[] = [];
    while (peers.length < 12) peers.push(await network.createPeer({ topics: ['t'] }));
    for (const peer of peers) await peer.publish('x', { topic: 't' });
    await network.run('1s');
    const began = network.elapsed;
    const losses = await Promise.all(peers.map((peer) => peer.close()));
    expect(losses.filter(Boolean)).toEqual([]);
    expect(network.elapsed - began).toBeLessThan(1_000);
  });

  test('of the last member waits for no contact that has never run', async () => {
    const network = createNetwork();
    const start = (port: number) =>
      network.createPeer({ profile: 'lan', host: '127.0.0.1', port, connect: [7001, 7002, 7003] });
    const [first, last] = await Promise.all([start(7001), start(7002)]);
    await first.publish('x');
    await first.close();
    expect(await last.close()).toBeUndefined();
  });

  test.each(['1ms', '1m'] as const)(
    'warns if the member with the maps vanished %s ago',
    async (time) => {
      const { network, reader, author, warnings, write } = await pair();
      await write();
      await author.flush();
      network.crash(reader, { silent: true });
      await network.run(time);
      await author.close();
      expect(warnings).toEqual([expect.stringContaining('maps')]);
    },
  );

  describe('after the only member with its message has crashed, while a reader is cut off', () => {
    async function closeAfterCrash(silent: boolean) {
      const { network, join, reader, author, texts, warnings } = await pair();
      const heir = await join(reader);
      await heir.ready({ members: 3 });
      network.partition([reader]);
      await author.publish('a', { topic: 't' });
      await author.flush();
      network.crash(heir, { silent });
      await network.run('1m');
      network.after('1s', () => network.heal());
      return { loss: await author.close({ timeout: '2m' }), texts, warnings };
    }

    test('waits for the reader if the crash is certain', async () => {
      expect(await closeAfterCrash(false)).toEqual({ texts: ['a'], warnings: [] });
    });

    test('warns if that member may still run', async () => {
      const { warnings } = await closeAfterCrash(true);
      expect(warnings).toEqual([expect.stringContaining('1 message')]);
    });
  });

  test('warns if it is the last member that knows of a gap for an absent reader', async () => {
    const { network, join, reader, author, warnings } = await pair({ retentionTime: '5s' });
    const job = await join(reader);
    await job.ready({ members: 3 });
    network.partition([reader]);
    await job.publish('a', { topic: 't' });
    await job.close();
    await network.run('1m');
    await author.close();
    expect(warnings).toEqual([expect.stringContaining('1 message')]);
  });

  test('in a partition is quick and quiet if all members have its messages', async () => {
    const { network, join, reader, author, warnings } = await pair();
    await (await join(reader)).ready({ members: 3 });
    await author.publish('a', { topic: 't' });
    await network.run('3s');
    network.partition([author]);
    await network.run('1m');
    const began = network.elapsed;
    await author.close();
    expect([warnings, network.elapsed - began]).toEqual([[], 0]);
  });

  test('is not held up by one unreachable member of three', async () => {
    const { network, join, reader, author, texts, write } = await pair();
    await (await join(reader)).ready({ members: 3 });
    await network.run('1s');
    network.partition([reader]);
    await write();
    const began = network.elapsed;
    expect(await author.close()).toBeUndefined();
    expect(network.elapsed - began).toBeLessThan(1_000);
    network.heal();
    await network.run('30s');
    expect(texts).toEqual(['a', 'b']);
  });

  test('passes messages for an absent member on through two deploys', async () => {
    const { network, join, reader, author, texts, write } = await pair();
    network.partition([reader]);
    await write();
    let old = author;
    for (let round = 0; round < 2; round += 1) {
      await network.run('10s');
      const next = await join(old, reader);
      await next.ready();
      expect(await old.close()).toBeUndefined();
      old = next;
    }
    network.heal();
    await network.run('1m');
    expect(texts).toEqual(['a', 'b']);
  });
});

describe('flush', () => {
  test('makes calls that were not awaited survive a power failure', async () => {
    const { network, reader, author, texts, write } = await pair();
    network.partition([author]);
    network.after('2s', () => network.heal());
    void write();
    await author.flush();
    network.crash(author, { silent: true });
    await network.run('1s');
    expect([texts, reader.map('m').get('key')]).toEqual([['a', 'b'], 1]);
  });

  test('rejects in a partition, and can be repeated afterwards', async () => {
    const { network, author, texts, write } = await pair();
    network.partition([author]);
    await write();
    await expect(author.flush({ timeout: '1s' })).rejects.toMatchObject({
      code: 'TIMEOUT',
      unconfirmed: true,
    });
    network.heal();
    await author.flush();
    expect(texts).toEqual(['a', 'b']);
  });

  test('is not starved by later messages', async () => {
    const { network, author, write } = await pair();
    network.setConditions({ delay: 20 });
    network.every(5, () => void write());
    await network.run(500);
    await expect(author.flush({ timeout: 200 })).resolves.toBeUndefined();
  });
});
