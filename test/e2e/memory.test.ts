/**
 * A member with the heap of a 256 MB container, in a process of its own. The variables
 * MEMORY_TOPICS and MEMORY_JOBS make the last two tests longer.
 * @module-tag alone
 */
import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createPeer, type PeerOptions, type PeerStats } from '../../packages/library/src/index.js';
import { real } from '../../packages/library/test/nodes.js';
import { RedisConnection } from '../kit/redis-connection.js';
import { request } from '../kit/resp.js';

const mebibyte = 2 ** 20;
const lan = { profile: 'lan', host: '127.0.0.1' } as const;
const containerFlags = [
  '--max-old-space-size=128',
  '--max-semi-space-size=2',
  '--optimize-for-size',
];
const patiently = { timeout: 90_000, interval: 200 };
const never = () => new Promise<never>(() => {});

type State = PeerStats & { seen: string[]; receivedCount: number };
type Memory = { heapUsed: number; arrayBuffers: number; peakBytes: number };

async function startMember(options: PeerOptions) {
  const words = [JSON.stringify({ ...lan, ...options })];
  const execArgv = ['--expose-gc', ...containerFlags];
  const child = fork(join(import.meta.dirname, 'memory-member.js'), words, { execArgv });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit').then((how) =>
    Promise.reject(new Error(`the member has ended: ${how}`)),
  );
  ended.catch(() => {});
  const waiting = new Map<number, (result: never) => void>();
  child.on('message', ({ id, result }: { id: number; result: never }) => waiting.get(id)?.(result));
  const resultOf = <T>(id: number) =>
    Promise.race([ended, new Promise<T>((resolve) => waiting.set(id, resolve))]);
  const run = <T = void>(step: string, value?: unknown) => {
    child.send({ id: waiting.size, step, value });
    return resultOf<T>(waiting.size);
  };
  const started = await resultOf<{ address: string; redisUrl?: string }>(0);
  return { ...started, run, state: () => run<State>('state'), memory: () => run<Memory>('memory') };
}

/** Repeats a step until the result is called. */
function repeat(step: () => unknown): () => Promise<void> {
  let isOver = false;
  const loop = (async () => {
    for (; !isOver; await turn()) await step();
  })();
  const stop = async () => {
    isOver = true;
    await loop;
  };
  onTestFinished(() => void stop().catch(() => {}));
  return stop;
}

test('a member whose shares are all full keeps running, and gives the memory back', {
  timeout: 300_000,
}, async () => {
  const member = await startMember({ name: 'full', redis: 0, retentionTime: '5s' });
  // If either process pauses for seconds, the feeders rightly go on without the member. They retain
  // enough for it to catch up, so that any loss is the member's own.
  const feeding = { ...lan, connect: [member.address], retentionSize: '1GB' as const };
  const feeders = await Promise.all(
    [0, 1, 2, 3, 4].map((n) => real.createPeer({ ...feeding, name: `feeder-${n}` })),
  );
  const [feeder] = feeders as [(typeof feeders)[0]];
  await Promise.all(feeders.map((one) => one.ready({ members: 6 })));
  feeder.respond(never);
  const before = await member.memory();
  for (const [step, value] of [['hang'], ['count', 'large'], ['ignore', 'job:*'], ['fill']])
    await member.run(`${step}`, value);

  const seen = new Set<string>();
  const [subscriber, sleeper] = [1, 2].map(() => new RedisConnection(member.redisUrl)) as [
    RedisConnection,
    RedisConnection,
  ];
  await sleeper.call('subscribe', 'unread');
  sleeper.socket.pause();
  const times = (count: number, call: (n: number) => unknown) =>
    Promise.all(Array.from({ length: count }, (_, n) => call(n)));
  const isSeen = async (consequence: string) => (await member.state()).seen.includes(consequence);
  const stops = [
    repeat(() => times(200, (n) => feeder.publish('ж'.repeat(400), { topic: `room:${n}` }))),
    repeat(() => times(4, () => feeder.publish(Buffer.alloc(100_000), { topic: 'unread' }))),
    repeat(() =>
      times(100, (n) => {
        const topic = `job:${randomUUID()}`.padEnd(120, 'x');
        return feeders[n % feeders.length]?.publish('x', { topic });
      }),
    ),
    repeat(async () => {
      if (await isSeen('TOPICS_UNKNOWN')) return;
      await times(100, () => feeder.subscribe(randomUUID().padEnd(4_000, 'x')));
    }),
    repeat(async () => {
      if (seen.has('responder')) return void (await member.state());
      const note = ({ error }: { error?: string }) => error && seen.add('responder');
      for (let count = 0; count < 20; count += 1)
        feeder.request('full', 'x'.repeat(16_000), { timeout: '20s' }).then(note, () => {});
    }),
    repeat(async () => {
      const channels = Array.from({ length: 20 }, () => randomUUID().padEnd(4_000, 'x'));
      subscriber.socket.write(request('subscribe', ...channels));
      if (`${await subscriber.next()}`.startsWith('-ERR')) seen.add('SUBSCRIBE');
      else for (const _ of channels.slice(1)) await subscriber.next();
    }),
  ];
  const consequences = [
    ...['subscribe INVALID_OPTION', 'set MAPS_FULL', 'request TOO_MANY_MESSAGES'],
    ...['gap unread', 'TOPICS_UNKNOWN', 'REDIS_CLOSED', 'SUBSCRIBE', 'responder'],
  ];
  await expect
    .poll(async () => [...seen, ...(await member.state()).seen], patiently)
    .toEqual(expect.arrayContaining(consequences));

  expect((await member.memory()).peakBytes).toBeLessThan(256 * mebibyte);

  // The largest messages still arrive, although their senders have to take turns.
  await times(5, (n) => feeders[n]?.publish(Buffer.alloc(16 * mebibyte), { topic: 'large' }));
  await expect.poll(async () => (await member.state()).receivedCount, patiently).toBe(5);
  const [full, state] = [await member.memory(), await member.state()];
  expect(full.heapUsed).toBeGreaterThan(50 * mebibyte);
  expect(state.memoryLimitBytes.retained).toBeLessThan(48 * mebibyte);
  expect(state.seen.filter((one) => one.startsWith('gap'))).toEqual(['gap unread']);
  expect(await new RedisConnection(member.redisUrl).call('ping')).toBe('+PONG');

  await Promise.all(stops.map((stop) => stop()));
  subscriber.socket.destroy();
  await member.run('release');
  await Promise.all(feeders.map((one) => one.close({ timeout: 0 })));
  const heldBytes = async () => {
    const { heapUsed, arrayBuffers } = await member.memory();
    return heapUsed + arrayBuffers - before.heapUsed - before.arrayBuffers;
  };
  await expect.poll(heldBytes, patiently).toBeLessThan(24 * mebibyte);
  const { memoryBytes } = await member.state();
  expect(memoryBytes).toMatchObject({ outgoing: 0, requests: 0, incoming: 0, topics: 0 });
});

test('a member that cannot hold a map says so, and catches up when it has room', {
  timeout: 300_000,
}, async () => {
  const writer = await startMember({});
  const gateway = await startMember({ connect: [writer.address] });
  await gateway.run('subscribeToAll');
  await writer.run('fillMap');
  await expect.poll(async () => (await gateway.state()).seen, patiently).toContain('MAPS_OUTDATED');
  const entries = await writer.run<number>('entries');
  expect(await gateway.run<number>('entries')).toBeLessThan(entries);
  await gateway.run('unsubscribeFromAll');
  await expect.poll(() => gateway.run('entries'), patiently).toBe(entries);
});

test('the heap levels off while topics come and go', { timeout: 900_000 }, async () => {
  const count = Number(process.env.MEMORY_TOPICS ?? 100_000);
  const service = await startMember({ retentionTime: '1s' });
  const client = await startMember({ retentionTime: '1s', connect: [service.address] });
  // Without this size, its unread messages would wait for a reader until its memory is full.
  const queueSize = 1_024;
  const bystander = await startMember({
    retentionTime: '1s',
    connect: [service.address],
    queueSize,
  });
  await service.run('reply');
  await bystander.run('ignore', 'reply:*');
  const all = [service, client, bystander];
  const heapsAfter = async (topics: number) => {
    await client.run('ask', topics);
    const retained = () =>
      Promise.all(all.map(async (one) => (await one.state()).memoryBytes.retained));
    await expect.poll(retained, patiently).toEqual([0, 0, 0]);
    return Promise.all(all.map(async (one) => (await one.memory()).heapUsed));
  };
  const [early, late] = [await heapsAfter(0.3 * count), await heapsAfter(0.7 * count)];
  if (process.env.MEMORY_TOPICS !== undefined) console.log({ early, late });
  for (const [index, bytes] of late.entries())
    expect(bytes).toBeLessThan((early[index] as number) + 1.5 * mebibyte);
});

if (process.env.MEMORY_JOBS !== undefined)
  test('the heap levels off while jobs come and go', { timeout: 3_600_000 }, async () => {
    const fifth = Number(process.env.MEMORY_JOBS) / 5;
    const member = await startMember({});
    await member.run('count', 'done');
    let started = 0;
    const heaps: number[] = [];
    for (let end = fifth; end <= 5 * fifth; end += fifth) {
      const runJobs = async () => {
        while (started < end) {
          started += 1;
          const job = await createPeer({
            ...lan,
            name: `job-${started}`,
            connect: [member.address],
          });
          await job.publish('done', { topic: 'done' });
          await job.close();
        }
      };
      await Promise.all(Array.from({ length: 8 }, runJobs));
      heaps.push((await member.memory()).heapUsed);
    }
    console.log(heaps.map((bytes) => (bytes / mebibyte).toFixed(1)).join(' '));
    expect(await member.state()).toMatchObject({ receivedCount: 5 * fifth, gaps: 0 });
    expect(((heaps[4] as number) - (heaps[2] as number)) / (2 * fifth)).toBeLessThan(1_000);
  });
