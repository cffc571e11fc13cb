/**
 * A subscription is an interval of each author's stream, whatever happens around it.
 *
 * @module-tag slow
 */
import type { Gap } from '@hearsay/common/api';
import { describe, expect, test } from 'vitest';
import { Mesh, on } from '../helpers/mesh-cluster.js';
import { RedisCluster } from '../helpers/redis-cluster.js';
import { numbered, StreamCluster } from '../helpers/stream-cluster.js';

const users = (from: number, to: number) => numbered(from, to).map((n) => `user:${n}`);

function notify(cluster: StreamCluster, topics: readonly string[]) {
  for (const topic of topics) cluster.burst(1, [topic], { topic });
  return cluster;
}

describe('the beginning', () => {
  test('is followed by no hole, although messages for an earlier subscription come late', () => {
    const cluster = new Mesh(['a']).send('a0').wait(1_500);
    cluster.simulator.options.latencyMs = 300;
    cluster.agent(2).unsubscribe('a');
    cluster.wait(250).send('a1').wait(100).send('a2').wait(100).agent(2).subscribe('a');
    expect(cluster.send('a3').wait(4_000).streamAt(2)).toEqual(['a0', 'a1', 'a2', 'a3']);
  });

  test.each([3, 20])('lies at the call after a partition of %i seconds', (seconds) => {
    const cluster = new Mesh(['b']).send('a0', 'b0').wait(1_500).cut([1], [2]);
    for (const n of numbered(1, seconds)) cluster.send(`b${n}`).wait(500).send(`a${n}`).wait(500);
    cluster.agent(2).subscribe('a');
    const heard = cluster.send('a-new').heal().wait(30_000).streamAt(2);
    expect(heard).toEqual(['b0', ...on('b', seconds), 'a-new']);
  });

  test.each([
    ['open', 13_000],
    ['closed', 1_000],
  ])('lies at the call although old messages have waited in a connection that is %s', (_, ms) => {
    const settings = { livenessIntervalMs: ms };
    const cluster = new StreamCluster().line({ name: 'author', settings }, { settings });
    cluster.burst(1, ['first']).wait(500).peerAt(2).suspend();
    cluster.burst(1, ['old']).wait(5_000).agent(2).subscribe('t');
    cluster.burst(1, ['new']).wait(3_000).peerAt(2).resume();
    expect(cluster.wait(50).streamAt(2)).toEqual(['new']);
  });

  test.each([
    ['open', 13_000],
    ['closed', 1_000],
  ])('lies at the call although evicted messages wait in a connection that is %s', (_, ms) => {
    const settings = { livenessIntervalMs: ms, retentionMs: 4_000 };
    const cluster = new StreamCluster().line({ name: 'author', settings }, { settings });
    cluster.burst(1, ['first']).wait(500).peerAt(2).suspend();
    cluster.burst(1, ['old']).wait(5_000).agent(2).subscribe('t');
    cluster.burst(1, ['new']).wait(3_000).peerAt(2).resume();
    expect(cluster.wait(50).streamAt(2)).toEqual(['new']);
  });

  test.each([
    ['lies at the call', 290, ['new']],
    ['lies earlier, and loses nothing,', 320, ['old', 'new']],
  ])(
    '%s if the author has published for %i seconds since a delayed message',
    (_, seconds, heard) => {
      const settings = { livenessIntervalMs: 200_000, retentionMs: 4_000 };
      const cluster = new StreamCluster().line({ name: 'author', settings }, { settings });
      cluster.burst(1, ['first']).wait(500).peerAt(2).suspend();
      cluster.burst(1, ['old']).wait(5_000).agent(2).subscribe('t');
      cluster.burst(1, ['new']);
      for (const n of numbered(1, 4 * seconds)) cluster.burst(1, [n], { topic: 'other' }).wait(250);
      cluster.peerAt(2).resume();
      expect(cluster.wait(1_000).streamAt(2)).toEqual(heard);
    },
  );

  test.each([
    ['lies at the call', 'returns', ['a2']],
    ['lies earlier, and loses nothing,', 'stays away', ['a1', 'a2']],
  ])('%s if a relay has misdated messages and their author %s', (_, behavior, heard) => {
    const cluster = new Mesh(['', 'a']).send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    cluster.peerAt(3).suspend();
    cluster.send('a1').wait(4_000).agent(2).subscribe('a');
    cluster.send('a2').wait(10).peerAt(3).resume();
    cluster.wait(500);
    if (behavior === 'returns') cluster.heal();
    expect(cluster.wait(10_000).streamAt(2)).toEqual(heard);
  });

  test.each([
    ['lies at the call', 'answers late', ['new']],
    ['lies earlier, and loses nothing,', 'stays silent', ['old', 'new']],
  ])('%s if the author of delayed messages %s', (_, behavior, heard) => {
    const settings = { livenessIntervalMs: 13_000 };
    const cluster = new StreamCluster().line({ name: 'author', settings }, { settings });
    cluster.burst(1, ['first']).wait(500).peerAt(2).suspend();
    cluster.burst(1, ['old']).wait(5_000).agent(2).subscribe('t');
    cluster.burst(1, ['new']).wait(100).peerAt(1).suspend();
    cluster.peerAt(2).resume();
    cluster.wait(3_000);
    if (behavior === 'answers late') cluster.peerAt(1).resume();
    expect(cluster.wait(2_500).streamAt(2)).toEqual(heard);
  });

  test.each([1, 2])('lies no later than the call if the clock of peer %i is set', (port) => {
    for (const jumpMs of [-20_000, 20_000]) {
      const cluster = new Mesh(['']).send('a0').wait(1_500);
      cluster.agent(2).subscribe('a');
      cluster.peerAt(port).clock.jump(jumpMs);
      expect(cluster.send('a1').wait(50).streamAt(2)).toEqual(['a1']);
    }
  });

  test.each([
    ['is set back', -3_600_000],
    ['stands still', -20_000],
  ])('lies no later than the call if a clock that was ahead %s during a sleep', (_, jumpMs) => {
    const cluster = new Mesh(['']).send('a0').wait(1_500);
    const reader = cluster.peerAt(2);
    reader.clock.jump(3_600_000);
    cluster.agent(2).subscribe('a');
    reader.sleep();
    cluster.wait(10_000).send('a1').wait(10_000);
    reader.clock.jump(jumpMs);
    reader.wakeUp();
    expect(cluster.wait(30_000).streamAt(2)).toEqual(['a1']);
  });

  test('of a client is its own, although the program has had the topic for long', () => {
    const cluster = new RedisCluster(['a']).send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    const client = cluster.send('a1').wait(5_000).client(2, 'subscribe a');
    cluster.send('a2').heal().wait(30_000);
    expect(cluster.streamAt(2)).toEqual(['a0', 'a1', 'a2']);
    expect(client.take()).toEqual(['message a a2']);
  });

  test('of a wider subscription is earlier only for the topic that it has taken over', () => {
    const cluster = new Mesh(['a']).send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    cluster.send('a1', 'b1').wait(5_000).agent(2).subscribe({ pattern: '*' });
    cluster.agent(2).unsubscribe('a');
    expect(cluster.send('b2').heal().wait(30_000).streamAt(2)).toEqual(['a0', 'a1', 'b2']);
  });

  test('of a wider subscription covers all its topics if it takes a recent message over', () => {
    const cluster = new Mesh(['a']).send('a0').wait(1_500);
    cluster.peerAt(2).suspend();
    cluster.send('b1', 'a2', 'b3', 'a4').wait(100).agent(2).subscribe({ pattern: '*' });
    cluster.agent(2).unsubscribe('a');
    cluster.peerAt(2).resume();
    expect(cluster.wait(2_000).streamAt(2)).toEqual(['a0', 'a2', 'b3', 'a4']);
  });

  test('lies at the call although thousands of subscriptions follow in the same turn', () => {
    const cluster = new Mesh(['a']).send('a0').wait(1_500);
    cluster.agent(2).subscribe('user:50');
    for (const n of numbered(1, 2_000)) cluster.agent(2).subscribe(`room:${n}`);
    expect(notify(cluster, users(1, 100)).wait(3_000).streamAt(2)).toEqual(['a0', 'user:50']);
  });

  test('loses nothing if more subscriptions are replaced than the peer remembers', () => {
    const [cluster, topics] = [new Mesh(['']), users(1, 2_100)];
    for (const topic of topics) cluster.agent(2).subscribe(topic);
    cluster.wait(500).cut([1], [2]).wait(10_000);
    notify(cluster, ['user:1', 'user:2100']).wait(3_000).agent(2).subscribe({ pattern: 'user:*' });
    for (const topic of topics) cluster.agent(2).unsubscribe(topic);
    expect(cluster.heal().wait(30_000).streamAt(2)).toEqual(['user:1', 'user:2100']);
  });
});

test.each([
  ['one other topic', 1, (n: number) => `room:${n}`, 0],
  ['many other topics', 100, (n: number) => ({ pattern: `room:${n}:*` }), 0],
  ['many topics with like names', 100, (n: number) => `user:${100 * n + 50}x`, 2],
])('new subscriptions rewind no stream that has %s', (_, count, selectorOf, rewindsMax) => {
  const cluster = new Mesh(['a']).send('a0').wait(1_500);
  const frames = cluster.tapFrames();
  for (let n = 1; n <= 20; n += 1) {
    cluster.agent(2).subscribe(selectorOf(n));
    notify(cluster.send(`a${n}`), users(100 * n + 1, 100 * n + count)).wait(50);
  }
  const rewinds = frames.filter((one) => one.type === 'retell' && one.from !== undefined);
  expect(rewinds.length).toBeLessThanOrEqual(rewindsMax);
  expect(cluster.streamAt(2)).toEqual(['a0', ...on('a', 20)]);
});

test('a subscription that begins while a rewind is open gets the messages after its call', () => {
  const cluster = new Mesh(['a']).send('a0').wait(1_500);
  cluster.simulator.cut([cluster.peerAt(2)], [cluster.peerAt(1)], true);
  for (const topic of ['x', 'y']) {
    cluster.agent(2).subscribe(topic);
    cluster.wait(10).send(`${topic}1`).wait(10).send(`a${topic}`).wait(50);
  }
  expect(cluster.streamAt(2)).toEqual(['a0']);
  expect(cluster.heal().wait(10_000).streamAt(2)).toEqual(['a0', 'x1', 'ax', 'y1', 'ay']);
});

describe('a gap', () => {
  test('after a crash concerns only the clients whose topics were lost', () => {
    const cluster = new RedisCluster(['', 'a']);
    const requests = ['subscribe user:1400', 'psubscribe user:14*', 'subscribe user:1399'];
    const clients = [...requests, 'psubscribe news:*'].map((one) => cluster.client(2, one));
    notify(cluster, users(1, 1_500)).wait(1_500).cut([1], [2]);
    notify(cluster.send('a1'), ['user:1400']).wait(10).peerAt(1).kill();
    cluster.wait(30_000);
    expect(clients.map(({ state }) => state)).toEqual(['ended', 'ended', 'open', 'open']);
    expect(cluster.gapsAt(2)).toEqual([]);
  });

  test('does not arise if an author crashes after a burst that only another member wanted', () => {
    const cluster = new RedisCluster(['', 'a']);
    const client = cluster.client(2, 'subscribe user:1450x');
    notify(cluster, users(1, 1_300)).wait(1_500);
    notify(cluster.send('a1'), users(1_400, 1_600)).wait(10).peerAt(1).kill();
    cluster.wait(30_000);
    expect(client.state).toBe('open');
  });

  test('of thousands of expired topics spares a client whose channel is unlike them', () => {
    const cluster = new RedisCluster([''], { retentionMs: 2_000 });
    const clients = ['news', 'user:1300'].map((one) => cluster.client(2, `subscribe ${one}`));
    cluster.send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    notify(cluster, users(1, 7_000)).wait(10_000).heal().wait(30_000);
    expect(clients.map(({ state }) => state)).toEqual(['open', 'ended']);
  });

  test('is not called exact if it may count messages that were left out before the call', () => {
    const cluster = new Mesh(['a'], { retentionMs: 2_000 }).send('a0').wait(1_500);
    notify(cluster.send('a1'), users(1, 100)).wait(50).cut([1], [2]).agent(2).subscribe('user:7');
    notify(cluster.wait(10_000), ['user:7', 'other']).wait(10_000).heal().wait(30_000);
    expect(cluster.gapsAt(2)).toMatchObject([{ missed: 2, exact: false }]);
  });

  test('is not called exact if a delayed frame makes its first message seem too young', () => {
    const cluster = new Mesh(['a'], { retentionMs: 2_000 }).send('a0').wait(1_500);
    cluster.simulator.cut([cluster.peerAt(1)], [cluster.peerAt(2)], true);
    cluster.send('a1').wait(10).send('b1').wait(2_000).agent(2).subscribe('b');
    cluster.send('b2').wait(3_500).heal().wait(30_000);
    expect(cluster.gapsAt(2)).toMatchObject([{ exact: false }]);
  });

  test('counts no more messages than the peer has skipped', () => {
    const cluster = new Mesh(['a'], { retentionMs: 2_000 }).send('a0').wait(1_500);
    notify(cluster.send('a1'), users(1, 100)).wait(50).cut([1], [2]).agent(2).subscribe('user:7');
    notify(cluster.wait(10_000), ['user:7']).wait(10_000).heal().wait(30_000);
    expect(cluster.gapsAt(2)).toMatchObject([{ missed: 1, exact: false }]);
  });

  test('on the channel of a client reaches a monitor, but not the program', () => {
    const cluster = new RedisCluster(['b'], { retentionMs: 2_000 });
    const monitored: Gap[] = [];
    cluster.agent(2).listen(() => {}, { follows: 'all', gap: (gap) => monitored.push(gap) });
    cluster.client(2, 'subscribe a');
    cluster.send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    cluster.send('a1', 'c1').wait(10_000).heal().wait(30_000);
    expect(monitored.map(({ topics }) => topics)).toEqual([{ a: 1 }]);
    expect(cluster.gapsAt(2)).toEqual([]);
  });

  test('does not arise if an author crashes after more topics than a member remembers', () => {
    const cluster = new RedisCluster(['', 'a']);
    const client = cluster.client(2, 'subscribe user:2450x');
    notify(cluster, users(1, 1_300)).wait(1_500);
    for (let first = 2_000; first < 8_000; first += 25)
      notify(cluster.send('a'), users(first, first + 24)).wait(1);
    cluster.wait(10).peerAt(1).kill();
    cluster.wait(30_000);
    expect(client.state).toBe('open');
  });

  test('on many long names spares a client with another long name', () => {
    const cluster = new RedisCluster([''], { retentionMs: 2_000 });
    const names = numbered(1, 200, 100);
    const clients = names.slice(0, 2).map((one) => cluster.client(2, `subscribe ${one}`));
    cluster.send('a0').wait(1_500).cut([1], [2]).wait(10_000);
    notify(cluster, names.slice(1)).wait(10_000).heal().wait(30_000);
    expect(clients.map(({ state }) => state)).toEqual(['open', 'ended']);
  });

  test.each([
    ['before', ['a1', 'a2'], [], []],
    ['after', [], ['a1', 'a2'], [{ missed: 2, exact: true }]],
    ['around', ['a1'], ['a2'], [{ missed: 2, exact: false }]],
  ])('tells the truth about messages from %s the call', (_, earlier, later, gaps) => {
    const cluster = new Mesh([''], { retentionMs: 2_000 }).send('a0').wait(1_500).cut([1], [2]);
    cluster.wait(10_000).send(...earlier);
    cluster.wait(5_000).agent(2).subscribe('a');
    cluster.send(...later);
    expect(cluster.wait(10_000).heal().wait(30_000).gapsAt(2)).toMatchObject(gaps);
  });
});
