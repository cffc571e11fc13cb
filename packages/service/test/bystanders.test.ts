/** Work waits only for the members that it concerns. */

import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { SERVICE_LIMITS } from '../src/limits.js';
import { LanCluster } from './helpers/lan-cluster.js';
import { Mesh, on } from './helpers/mesh-cluster.js';
import { RedisCluster, type TestClient } from './helpers/redis-cluster.js';

function timeOf(cluster: RedisCluster, client: TestClient, line: string): number {
  const beforeMs = cluster.simulator.nowMs;
  client.call(line);
  return cluster.simulator.nowMs - beforeMs;
}

describe('a member that is busy', () => {
  test('hardly delays a client that subscribes and unsubscribes for each request', () => {
    const cluster = new RedisCluster(['', '']);
    const client = cluster.client(1, 'subscribe old');
    const timesMs: number[] = [];
    for (let spell = 0; spell < 3; spell += 1) {
      cluster.peerAt(3).suspend();
      for (const line of ['subscribe reply', 'unsubscribe reply'])
        timesMs.push(timeOf(cluster, client, line));
      cluster.wait(600).peerAt(3).resume();
      cluster.wait(50);
    }
    expect(timesMs[0]).toBeLessThan(200);
    expect(Math.max(...timesMs.slice(1))).toBeLessThan(50);
  });

  test('is waited for by a client that gets its messages', () => {
    const cluster = new RedisCluster(['']);
    const client = cluster.client(2, 'subscribe n');
    cluster.client(1, 'publish n a');
    cluster.wait(100).peerAt(1).suspend();
    client.take();
    expect(timeOf(cluster, client, 'unsubscribe n')).toBeCloseTo(SERVICE_LIMITS.syncMs, -2);
  });

  test("holds back no message of a client's older channel, but a new one follows its reply", () => {
    const cluster = new RedisCluster(['']);
    const [client, publisher] = [cluster.client(1, 'subscribe old'), cluster.client(1)];
    cluster.peerAt(2).suspend();
    client.send('subscribe new');
    publisher.send('publish old a', 'publish new b', 'publish old c');
    cluster.wait(10);
    expect(client.take()).toEqual(['message old a']);
    cluster.wait(500);
    expect(client.take()).toEqual(['subscribe new 2', 'message new b', 'message old c']);
  });
});

test('a frozen subscriber stalls only the clients that publish on its channel', () => {
  const cluster = new RedisCluster(['h']);
  const [heavy, talker] = [cluster.client(1, 'publish h first'), cluster.client(1)];
  const listener = cluster.client(1, 'subscribe chat');
  cluster.wait(500).peerAt(2).suspend();
  heavy.send(...Array(40).fill(`publish h ${'x'.repeat(200_000)}`));
  cluster.wait(200);
  expect(timeOf(cluster, talker, 'publish chat a')).toBeLessThan(10);
  cluster.wait(10);
  expect(listener.take()).toEqual(['message chat a']);
  expect(heavy.take().length).toBeLessThan(40);
});

test('the port of a new peer answers a greeting at once, and counts only when it can', () => {
  const cluster = new RedisCluster(['n']);
  const client = cluster.add(3, '').client(3).send('client setinfo lib-name x', 'ping');
  expect(client.take()).toEqual(['OK', 'PONG']);
  expect(client.call('pubsub numsub n')).toEqual(['n 1']);
});

test('a member that was killed no longer counts as a subscriber, long before it is dead', () => {
  const cluster = new RedisCluster(['n', 'n']);
  const client = cluster.client(1);
  cluster.peerAt(3).kill();
  for (let step = 0; step < 20; step += 1) {
    cluster.wait(50);
    expect(client.call('pubsub numsub n')).toEqual(['n 1']);
  }
});

test('a member whose link is cut still counts as a subscriber', () => {
  const cluster = new RedisCluster(['n', 'n']).cut([1], [3]);
  const client = cluster.client(1);
  for (let step = 0; step < 30; step += 1) {
    cluster.wait(500);
    expect(client.call('pubsub numsub n')).toEqual(['n 2']);
  }
});

test('a member that has said goodbye is dialed only rarely, and not for a late answer', () => {
  const cluster = new LanCluster().form(4);
  const replies: (() => void)[] = [];
  cluster.agent(2).respond((_, reply) => replies.push(() => reply({ text: 'late' })) > 0);
  cluster.agent(3).request('m2', 'x', { timeoutMs: 10_000 }, () => {});
  const dials = [1, 2, 4].map((port) => vi.spyOn(cluster.peerAt(port), 'dial').mock);
  cluster.wait(100).agent(3).leave();
  cluster.wait(2_000);
  expect(replies).toHaveLength(1);
  const counts = () => dials.map(({ calls }) => calls.filter(([{ port }]) => port === 3).length);
  const before = counts();
  replies[0]?.();
  cluster.wait(100);
  expect(counts()).toEqual(before);
  cluster.wait(27_000);
  expect(Math.max(...counts())).toBeLessThanOrEqual(3);
});

test('a member without a running contact is still found when it starts again', () => {
  const cluster = new LanCluster().form(4);
  for (const port of [1, 3]) cluster.wait(2_000).agent(port).leave();
  cluster.wait(5_000).join(3, 'm3', [1]).wait(30_000);
  expect(cluster.neighborsOf(3).sort()).toEqual([idAt(2), idAt(4)]);
});

describe('an author that closes', () => {
  const [count, length] = [200, 100_000];

  function afterPublishing(letters: string[]): Mesh {
    const cluster = new Mesh(letters);
    for (const text of on('a', count, length)) cluster.send(text).wait(20);
    return cluster.wait(3_000);
  }

  test('sends one copy of what all subscribers have had, which a later member gets as history', {
    tags: 'slow',
  }, () => {
    const cluster = afterPublishing(['a', 'a', 'a']);
    const bytesAt = cluster.countBytes();
    cluster.agent(1).leave();
    cluster.wait(10_000);
    expect(bytesAt(2) + bytesAt(3) + bytesAt(4)).toBeLessThan(1.05 * count * length);
    expect(cluster.add(5, 'a', { wantsHistory: true }).wait(20_000).textsAt(5)).toHaveLength(count);
  });

  test('sends no copy if a flush has made one', { tags: 'slow' }, () => {
    const cluster = afterPublishing(['a', 'a', 'a']);
    cluster.finish((done) => cluster.agent(1).flush(done));
    const bytesAt = cluster.wait(3_000).countBytes();
    cluster.agent(1).leave();
    cluster.wait(10_000);
    expect(bytesAt(2) + bytesAt(3) + bytesAt(4)).toBeLessThan(length);
  });
});

test('a copy of old messages pushes no newer ones out of its keeper', { tags: 'slow' }, () => {
  const cluster = new Mesh([]).add(2, '', { retentionBytes: 4_000_000 }).wait(3_000);
  for (const text of on('a', 60, 100_000)) cluster.send(text).wait(20);
  cluster.wait(2_000).burst(2, on('b', 100), { topic: 'b' }).wait(100);
  cluster.finish((done) => cluster.agent(1).flush(done));
  const { retention, own } = cluster.wait(1_000).serviceAt(2).streams;
  expect(retention.fetched.bytes).toBeGreaterThan(1_000_000);
  expect(own?.stream.log.first).toBe(1);
});
