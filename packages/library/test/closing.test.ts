/** Closing takes no new work, finishes the work in hand, hands over, and leaves. */
import { describe, expect, test } from 'vitest';
import type { Peer, PeerOptions, TopicMessage } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, pair, secret, textsOf, warningsOf } from './nodes.js';

async function setUp(options: PeerOptions = {}) {
  const network = createNetwork();
  const lan = { profile: 'lan', overlay: 'mesh', ...options } as const;
  const { sender: client, receiver: service } = await pair(network, lan);
  client.subscribe('results');
  const sleep = (ms: number) => new Promise<void>((done) => network.after(ms, done));
  const send = async (count: number) => {
    await network.run('1s');
    await Promise.all(numbers(count).map((text) => client.publish(text, { topic: 'jobs' })));
    await network.run('100ms');
  };
  /** @returns the milliseconds that closing has taken. */
  const close = async () => {
    const startMs = network.elapsed;
    await service.close();
    const tookMs = network.elapsed - startMs;
    await network.run('1s');
    return tookMs;
  };
  const [results, warnings] = [textsOf(client), warningsOf(service)];
  return { network, client, service, sleep, send, close, results, warnings };
}

describe('a responder', () => {
  test('that is running answers, and can make any call meanwhile', async () => {
    const { network, client, service, sleep, close, results, warnings } = await setUp();
    client.respond(({ text }) => `${text} checked`);
    service.respond(async ({ text }) => {
      await sleep(5_000);
      await service.ready();
      await service.map('orders').set(text, service.members().length);
      await service.publish(text, { topic: 'results' });
      return (await service.request(client.address, text)).text;
    });
    const answer = client.request(service.address, 'tea', { timeout: '15s' });
    await network.run('100ms');
    expect(await close()).toBeLessThan(6_000);
    expect(await answer).toMatchObject({ text: 'tea checked' });
    expect([results, client.map('orders').get('tea'), warnings]).toEqual([['tea'], 2, []]);
  });

  test.each<[string, PeerOptions]>([
    ['in the open', {}],
    ['with a secret', { secret }],
  ])('gets its long answers out before the peer leaves, %s', async (_, options) => {
    const { client, service } = await setUp(options);
    let count = 0;
    service.respond(() => {
      if (++count === 3) void service.close();
      return Buffer.alloc(3_000_000, 7);
    });
    const answers = await Promise.all(numbers(3).map((n) => client.request(service.address, n)));
    expect(answers.map(({ data }) => data?.length)).toEqual(Array(3).fill(3_000_000));
  });

  test('gets no new request, and the caller learns that it can repeat that', async () => {
    const { network, client, service, sleep } = await setUp();
    const asked: string[] = [];
    service.respond(({ text }) => sleep(1_000).then(() => `${asked.push(text)}`));
    const first = client.request(service.address, 'first');
    await network.run('100ms');
    const closed = service.close();
    const refused = { code: 'MEMBER_UNAVAILABLE', unconfirmed: false };
    // The first of these is on its way before the caller has heard of the closing.
    for (const text of ['second', 'third'])
      await expect(client.request(service.address, text)).rejects.toMatchObject(refused);
    expect([service.closed, service.stats().ready]).toEqual([true, false]);
    await Promise.all([first, closed]);
    expect(asked).toEqual(['first']);
  });

  test('is not waited for once its caller has given up, and a warning counts it', async () => {
    const { network, client, service, close, warnings } = await setUp();
    service.respond(() => new Promise(() => {}));
    client.request(service.address, 'q', { timeout: '2s' }).catch(() => {});
    await network.run('100ms');
    expect(await close()).toBeLessThan(2_500);
    expect(warnings).toEqual([expect.stringContaining('1 request')]);
  });

  test('that only starts the closing still answers', async () => {
    const { client, service, sleep } = await setUp();
    service.respond(async () => {
      void service.close();
      await sleep(500);
      return 'stopping';
    });
    expect(await client.request(service.address, 'stop')).toMatchObject({ text: 'stopping' });
  });
});

type Work = (message: TopicMessage) => Promise<unknown>;
const readers: [string, (peer: Peer, work: Work) => unknown][] = [
  ['a handler', (peer, work) => peer.subscribe('jobs', work)],
  ['a handler with a queue', (peer, work) => peer.subscribe('jobs', work, { concurrency: 2 })],
  [
    'a loop',
    async (peer, work) => {
      peer.subscribe('jobs');
      for await (const message of peer) await work(message as TopicMessage);
    },
  ],
];

describe.each(readers)('%s', (_, read) => {
  test('finishes its messages, and all that it publishes arrives', async () => {
    const { service, sleep, send, close, results, warnings } = await setUp();
    void read(service, async ({ text }) => {
      await sleep(500);
      await service.publish(text, { topic: 'results' });
    });
    await send(10);
    await close();
    expect([results, warnings]).toEqual([numbers(10), []]);
  });

  test('that awaits close does not wait for the timeout', async () => {
    const { network, service, sleep, send } = await setUp();
    let hasClosed = false;
    void read(service, async () => {
      await sleep(10);
      await service.close();
      hasClosed = true;
    });
    await send(1);
    await network.run('2500ms');
    expect(hasClosed).toBe(true);
  });
});

test('the other calls finish while one of them awaits close', async () => {
  const { network, service, sleep, send, results, warnings } = await setUp();
  const work: Work = async ({ text }) => {
    await sleep(1_000);
    await (text === '0' ? service.close() : service.publish(text, { topic: 'results' }));
  };
  service.subscribe('jobs', work, { concurrency: 2 });
  let hasClosed = false;
  service.on('close', () => (hasClosed = true));
  await send(5);
  await network.run('5s');
  expect([hasClosed, results, warnings]).toEqual([true, ['1', '2', '3', '4'], []]);
});

test('a timer of a finished call that awaits close excuses no other call', async () => {
  const { network, service, sleep, send, results, warnings } = await setUp();
  let isQuick = true;
  service.subscribe('jobs', async ({ text }) => {
    if (isQuick) return void sleep(3_000).then(async () => await service.close());
    await sleep(5_000);
    await service.publish(text, { topic: 'results' });
  });
  await send(1_000);
  isQuick = false;
  await send(100);
  await network.run('10s');
  expect([results, warnings]).toEqual([numbers(100), []]);
});

test('a call may take longer than a few seconds, and its failure is a warning', async () => {
  const { service, sleep, send, close, warnings } = await setUp();
  service.subscribe('jobs', () => sleep(12_000).then(() => Promise.reject(new Error('disk full'))));
  await send(1);
  await close();
  expect(warnings).toEqual([expect.stringContaining('disk full')]);
});

test('work beyond the timeout is named, and leaves time for the handover', async () => {
  const { client, service, sleep, send, close, warnings } = await setUp({ closeTimeout: '5s' });
  const work: Work = ({ text }) => sleep(1_000).then(() => service.map('done').set(text, true));
  service.subscribe('jobs', work, { concurrency: 1 });
  await send(10);
  expect(await close()).toBeLessThan(5_000);
  expect(warnings).toEqual([expect.stringMatching(/6 messages of jobs/)]);
  expect([...client.map('done').keys()]).toEqual(numbers(4));
});

test('a message that comes while the work finishes is neither handled nor confirmed', async () => {
  const { network, client, service, sleep, send } = await setUp();
  const texts: string[] = [];
  service.subscribe('jobs', ({ text }) => sleep(2_000).then(() => texts.push(text)));
  await send(1);
  const closed = service.close();
  await network.run('100ms');
  const result = await client.publish('late', { topic: 'jobs', receipts: true });
  await closed;
  expect([texts, result.deliveredTo]).toEqual([['0'], 0]);
});

const kinds: Record<string, (peer: Peer, work: Work) => unknown> = {
  handler: (peer, work) => peer.subscribe('jobs', work),
  listener: (peer, work) => peer.on('message', (one) => work(one as TopicMessage)),
  loop: async (peer, work) => {
    for await (const message of peer) await work(message as TopicMessage);
  },
};

describe.each(Object.entries(kinds))('a %s', (kind, read) => {
  test('gets the whole timeout for a message, and can publish meanwhile', async () => {
    const { service, sleep, send, close, results, warnings } = await setUp({ topics: ['jobs'] });
    read(service, ({ text }) =>
      sleep(15_000).then(() => service.publish(text, { topic: 'results' })),
    );
    await send(1);
    await close();
    expect([results, warnings]).toEqual([['0'], []]);
  });

  test('that hangs is named in a warning', async () => {
    const { service, sleep, send, close, warnings } = await setUp({ topics: ['jobs'] });
    read(service, () => sleep(3_600_000));
    await send(1);
    await close();
    const name = kind === 'handler' ? 'jobs' : `a ${kind}`;
    expect(warnings).toEqual([expect.stringContaining(`finished 1 message of ${name}`)]);
  });

  test.each(['0', '2'])('that awaits close at the message %s is not waited for', async (last) => {
    const { network, service, send } = await setUp({ topics: ['jobs'] });
    let isClosed = false;
    read(service, async ({ text }) => {
      if (text === last) isClosed = await service.close().then(() => true);
    });
    await send(Number(last) + 1);
    await network.run('1s');
    expect(isClosed).toBe(true);
  });

  test('gets what a neighbor that closes too has published before', async () => {
    const { network, client, service } = await setUp({ topics: ['jobs'] });
    let count = 0;
    read(service, async () => (count += 1));
    await network.run('1s');
    await Promise.all(
      numbers(40).map(() => client.publish(Buffer.alloc(60_000), { topic: 'jobs' })),
    );
    await Promise.all([service.close(), client.close()]);
    expect(count).toBe(40);
  });
});

test('the messages of a peer are handed over while one of its handlers still hangs', async () => {
  const { network, client, service, sleep, send } = await setUp();
  service.subscribe('jobs', () => sleep(3_600_000));
  await send(1);
  for (const text of numbers(50)) await service.publish(text, { topic: 'reports' });
  void service.close();
  await network.run('3s');
  network.crash(service);
  const options = { connect: [client.address], topics: ['reports'], history: true };
  const texts = textsOf(await network.createPeer(options));
  await network.run('30s');
  expect(texts).toEqual(numbers(50));
});
