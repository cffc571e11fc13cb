/** What Redis clients can rely on across members. test/e2e/redis.test.ts checks the replies. */
import { LIMITS } from '@hearsay/common/limits';
import { headroom } from '@hearsay/service/memory/budget';
import { nameFor } from '@hearsay/service/redis/channels';
import { connectionBytes } from '@hearsay/service/redis/client';
import type { AgentEvent } from '@hearsay/service/types';
import { describe, expect, test } from 'vitest';
import { RedisCluster, type TestClient } from '../helpers/redis-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const messages = (channel: string, texts: readonly string[]) =>
  texts.map((text) => `message ${channel} ${text}`);
const publishes = (channel: string, texts: readonly string[]) =>
  texts.map((text) => `publish ${channel} ${text}`);

describe('across members', () => {
  test('each client and each program counts as soon as its subscription is confirmed', () => {
    const cluster = new RedisCluster(['', 'n']);
    const publisher = cluster.client(1);
    const clients = [1, 2, 2, 3].map((port) => cluster.client(port, 'subscribe n'));
    const byPattern = [2, 2].map((port) => cluster.client(port, 'psubscribe ?'));
    expect(publisher.call('pubsub numsub n other')).toEqual(['n 5 other 0']);
    expect(publisher.call('publish n a')).toEqual(['7']);
    expect(publisher.call('pubsub numpat')).toEqual(['1']);
    cluster.wait(100);
    expect(clients[1]?.call('unsubscribe')).toEqual(['message n a', 'unsubscribe n 0']);
    expect(publisher.call('pubsub numsub n')).toEqual(['n 4']);
    for (const { session } of [...clients, ...byPattern]) session.drop();
    cluster.wait(100);
    expect(publisher.call('publish n b')).toEqual(['1']);
    expect(cluster.wait(100).textsAt(3)).toEqual(['a', 'b']);
  });

  test('subscriptions that take several round trips to send count when they are confirmed', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster(['']);
    const [channels, publisher] = [numbered(1, 10_000, 60), cluster.client(1)];
    expect(cluster.client(2).call(`subscribe ${channels.join(' ')}`)).toHaveLength(10_000);
    expect(publisher.call(`publish ${channels.at(-1)} a`)).toEqual(['1']);
  });

  test('a member that joins later knows the counts and the long names, and a dead one has none', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster(['']);
    const long = 'é'.repeat(300);
    for (const _ of [1, 2]) cluster.client(2, `subscribe ${long}`, `psubscribe ${long}*`);
    const newcomer = cluster.add(3, '').client(3);
    expect(newcomer.call(`publish ${long} a`)).toEqual(['4']);
    expect(newcomer.call('pubsub channels')).toEqual([long]);
    cluster.cut([2], [1, 3]).wait(30_000);
    expect(newcomer.call(`publish ${long} a`)).toEqual(['0']);
    expect(newcomer.call('pubsub channels')).toEqual(['']);
  });

  test.each([
    ['unsubscribe', 'unsubscribe n 0'],
    ['quit', 'OK'],
    ['ping', 'pong '],
    ['reset', 'RESET'],
  ])('a message that was accepted before %s arrives before its reply', (command, reply) => {
    const cluster = new RedisCluster(['']);
    const subscriber = cluster.client(2, 'subscribe n');
    const texts = numbered(1, 50, 50_000);
    expect(
      cluster
        .client(1)
        .send(...publishes('n', texts.slice(0, 4)))
        .take(),
    ).toHaveLength(4);
    subscriber.send(command);
    cluster.wait(500);
    expect(subscriber.take()).toEqual([...messages('n', texts.slice(0, 4)), reply]);
  });

  test('a client that has sent UNSUBSCRIBE no longer counts at its own member', () => {
    const cluster = new RedisCluster(['']);
    const subscriber = cluster.client(2, 'subscribe n').send('unsubscribe n');
    expect(cluster.client(2).send('publish n a').take()).toEqual(['0']);
    cluster.wait(100);
    expect(subscriber.take()).toEqual(['unsubscribe n 0']);
  });

  test.each(['quit', 'reset'])('a subscriber counts nowhere once %s is answered', (command) => {
    const cluster = new RedisCluster(['']);
    const counter = cluster.client(1, 'pubsub numsub n');
    cluster.client(2, 'subscribe n', command);
    expect(counter.send('pubsub numsub n').take()).toEqual(['n 0']);
  });

  test('a silent member hardly delays a subscription, which still gets its messages', () => {
    const cluster = new RedisCluster(['', '']).cut([1], [2, 3]);
    const subscriber = cluster.client(2);
    const timeOf = (line: string) => {
      const beforeMs = cluster.simulator.nowMs;
      subscriber.call(line);
      return cluster.simulator.nowMs - beforeMs;
    };
    expect(timeOf('subscribe a')).toBeLessThan(200);
    expect(timeOf('subscribe n')).toBeLessThan(100);
    expect(cluster.wait(10).client(1).call('publish n late')).toEqual(['0']);
    cluster.heal().wait(20_000);
    expect(subscriber.take()).toEqual(['message n late']);
    cluster.client(2, 'subscribe x');
    cluster.wait(100).client(2, 'subscribe y');
    expect(cluster.client(1).call('publish y a')).toEqual(['1']);
  });

  test('a partition of 20 seconds under traffic in both directions loses nothing', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster(['']);
    const subscribers = [cluster.client(2, 'subscribe n1'), cluster.client(1, 'psubscribe *2')];
    const publishers = [cluster.client(1), cluster.client(2)];
    const texts = numbered(1, 3_000);
    for (const [at, text] of texts.entries()) {
      if (at === 500) cluster.cut([1], [2]);
      if (at === 2_500) cluster.heal();
      for (const [n, publisher] of publishers.entries())
        publisher.send(`publish n${n + 1} ${text}`);
      cluster.wait(10);
    }
    cluster.wait(30_000);
    expect(subscribers[0]?.take()).toEqual(messages('n1', texts));
    expect(subscribers[1]?.take()).toEqual(texts.map((text) => `pmessage *2 n2 ${text}`));
    expect(cluster.records).toEqual([]);
  });

  test('exactly the subscribers that have lost messages are disconnected, logged and counted', () => {
    const cluster = new RedisCluster(['x'], { retentionMs: 2_000 });
    const lines = ['subscribe n', 'psubscribe [mn]', 'subscribe other', 'ssubscribe n', 'ping'];
    const clients = lines.map((line) => cluster.client(2, 'client setname web', line));
    const events: AgentEvent[] = [];
    const agent = cluster.agent(2);
    agent.listen((event) => 'member' in event || events.push(event));
    const publisher = cluster.client(1, 'publish n first');
    cluster.wait(2_000).cut([1], [2]);
    publisher.call('publish n lost');
    cluster.wait(15_000).heal().wait(500);
    publisher.call('publish n later');
    cluster.wait(30_000);
    expect(clients.map(({ state }) => state)).toEqual(['ended', 'ended', 'open', 'open', 'open']);
    expect(clients[0]?.take()).toEqual(['message n first']);
    const reason = expect.stringContaining('missed 1 message');
    expect(cluster.records).toMatchObject(
      Array(2).fill({ event: 'redis-closed', name: 'web', reason }),
    );
    expect(cluster.servers.get(2)?.stats).toMatchObject({ redisClients: 3, redisDisconnects: 2 });
    expect(events).toEqual([]);
  });

  test("the subscriptions of clients are no updates of their member, unlike the program's", () => {
    const cluster = new RedisCluster(['']);
    cluster.client(2, 'subscribe a', 'psubscribe b*', 'unsubscribe a');
    expect(cluster.wait(2_000).changesAt(1, 2)).toEqual(['join']);
    cluster.agent(2).subscribe('c');
    cluster.client(2, 'subscribe d');
    expect(cluster.wait(2_000).changesAt(1, 2)).toEqual(['join', 'update']);
  });
});

describe('a client', () => {
  test('waits for the rate limit without being read, and gets its replies in order', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster(['n'], {}, {}, { publishLimit: { publishRate: 100 } });
    const texts = numbered(1, 600);
    const client = cluster.client(1).send(...publishes('n', texts), 'multi', 'publish n x', 'exec');
    client.session.ended();
    expect(client).toMatchObject({ isRead: false, state: 'open' });
    expect(cluster.wait(10_000).textsAt(2)).toEqual([...texts, 'x']);
    expect(client.take()).toEqual([...texts.map(() => '1'), 'OK', 'QUEUED', '1']);
    expect(client.state).toBe('ended');
  });

  test('of a closing peer is disconnected instead of getting an error, so that it tries again', () => {
    const cluster = new RedisCluster(['n']);
    const client = cluster.client(1).send('publish n a');
    cluster.agent(1).handOver(() => {});
    expect(client.send('publish n b', 'ping').take()).toEqual(['1']);
    expect(client.state).toBe('ended');
  });

  test('that publishes for a program that is behind waits for it, unlike other clients', () => {
    const cluster = new RedisCluster(['n']);
    const [client, other] = [cluster.client(2), cluster.client(2)];
    cluster.agent(2).flow.setBusy(true);
    cluster.wait(1);
    expect(client.send('publish n a', 'publish n b').take()).toEqual([]);
    expect(other.send('publish m a', 'publish m b').take()).toEqual(['0', '0']);
    expect(cluster.wait(1_000).textsAt(2)).toEqual(['a']);
    cluster.agent(2).flow.setBusy(false);
    expect([cluster.wait(10).textsAt(2), client.take()]).toEqual([
      ['a', 'b'],
      ['1', '1'],
    ]);
  });

  test('that has sent QUIT can read its messages at its own pace', () => {
    const cluster = new RedisCluster([]);
    const [client, texts] = [cluster.client(1, 'subscribe n'), numbered(1, 500, 1_000)];
    client.reads = false;
    const publisher = cluster.client(1).send(...publishes('n', texts));
    cluster.wait(100);
    client.send('quit', 'ping');
    publisher.send('publish n late');
    cluster.wait(30_000);
    expect(client.state).toBe('open');
    client.reads = true;
    client.session.drained();
    expect([client.take(), client.state]).toEqual([[...messages('n', texts), 'OK'], 'ended']);
  });

  test.each(['GET a', 'set a b', 'EVAL x 0', 'XADD s * a b', 'pubsub|numpat'])(
    'is told that the port is pub/sub only if it sends %s',
    (line) => {
      expect(new RedisCluster([]).client(1).call(line)).toEqual([
        expect.stringMatching(/^-ERR unknown command .* pub\/sub only/),
      ]);
    },
  );

  test('gets none of the subscriptions of a request if one is refused', () => {
    const client = new RedisCluster(['']).client(1, 'hello 3', 'subscribe a');
    expect(client.call(`subscribe a b ${'c'.repeat(5_000)}`)[0]).toMatch(/^-ERR .* 4096 bytes/);
    expect(client.call('pubsub channels')).toEqual(['a']);
  });

  test('gets the reply to its own PUBLISH before the message, also in a transaction', () => {
    const cluster = new RedisCluster([]);
    const client = cluster.client(1, 'hello 3', 'subscribe n');
    client.send('publish n a', 'multi', 'publish n b', 'echo c', 'exec');
    cluster.wait(10);
    expect(client.take()).toEqual([
      '1',
      'message n a',
      'OK',
      'QUEUED',
      'QUEUED',
      '1 c',
      'message n b',
    ]);
  });

  test('cannot end a reply with the bytes that an error quotes', () => {
    expect(new RedisCluster([]).client(1).call('a\r\n+OK')).toHaveLength(1);
  });
});

describe('the limits', () => {
  const limits = { lagBytes: 100_000, stallBytes: 300_000 };

  /** One of two subscribers has stopped reading when so many kB are published. */
  function backlogOf(kilobytes: number, shareBytes = 1_000_000) {
    const cluster = new RedisCluster(['']);
    const server = cluster.serve(2, limits);
    cluster.sharesAt(2).clients.bytesMax = shareBytes;
    const [slow, fast] = [1, 2].map(() => cluster.client(2, 'subscribe n')) as [
      TestClient,
      TestClient,
    ];
    slow.reads = false;
    const texts = numbered(1, kilobytes, 1_000);
    cluster.client(1).send(...publishes('n', texts));
    cluster.wait(200);
    expect(fast.take()).toEqual(messages('n', texts));
    return { cluster, server, slow, texts };
  }

  test.each([
    ['lagMs', 250, 55_000, 61_000],
    ['stallMs', 500, 500, 1_500],
  ])(
    '%s: a subscriber that does not read is disconnected in time',
    (_, kilobytes, openMs, endMs) => {
      const { cluster, server, slow } = backlogOf(kilobytes);
      cluster.wait(openMs);
      expect(slow.state).toBe('open');
      cluster.wait(endMs - openMs);
      expect(slow.state).toBe('destroyed');
      expect(cluster.records).toMatchObject([{ reason: expect.stringContaining('unread') }]);
      expect([server.stats.redisDisconnects, server.buffers.share.bytes]).toEqual([
        1,
        connectionBytes,
      ]);
    },
  );

  test('a subscriber that keeps reading gets a whole burst', () => {
    const { cluster, server, slow, texts } = backlogOf(900);
    for (let step = 0; step < 6; step += 1) {
      cluster.wait(700);
      slow.session.drained();
    }
    expect(slow.take()).toEqual(messages('n', texts));
    slow.reads = true;
    slow.session.drained();
    expect([slow.state, server.buffers.share.bytes]).toEqual(['open', 2 * connectionBytes]);
  });

  test('a backlog that exceeds the share of the clients ends at once', { tags: 'slow' }, () => {
    expect(backlogOf(1_200).slow.state).toBe('destroyed');
    expect(backlogOf(400, 200_000).slow.state).toBe('destroyed');
  });

  test('a long message counts once for all its subscribers', () => {
    const cluster = new RedisCluster([]);
    cluster.sharesAt(1).clients.bytesMax = 300_000;
    const clients = numbered(1, 10).map(() => cluster.client(1, 'subscribe n'));
    expect(cluster.client(1).call(`publish n ${'x'.repeat(200_000)}`)).toEqual(['10']);
    cluster.wait(10);
    expect(clients.map((one) => one.take()[0]?.length)).toEqual(clients.map(() => 200_010));
  });

  test('if the topics exceed their share, PUBSUB fails instead of counting too few, and messages still arrive', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster(['', '', '', '', '', '', '']);
    const subscribers = [2, 3, 4, 5, 6, 7, 8].map((port) => {
      const patterns = numbered(1, 19).map((n) => `${port}:${n}*${'a'.repeat(1_000)}*`);
      return cluster.client(port, 'subscribe n', `psubscribe ${patterns.join(' ')}`);
    });
    const client = cluster.wait(1_000).client(1);
    expect(client.call('pubsub numsub n')[0]).toMatch(/^-ERR .* cannot count/);
    client.call('publish n a');
    cluster.wait(100);
    expect(subscribers.map((one) => one.take().at(-1))).toEqual(
      subscribers.map(() => 'message n a'),
    );
  });

  test('a pattern that would block the peer cannot list the channels', () => {
    const client = new RedisCluster([]).client(
      1,
      'hello 3',
      `subscribe ${numbered(1, 30, 4_000).join(' ')}`,
    );
    expect(client.call(`pubsub channels *${'.'.repeat(1_000)}x*`)[0]).toMatch(/^-ERR .* too long/);
    expect(client.call('pubsub channels *x*')).toEqual(['']);
  });

  test('topicBytesMax: the longest channel works, and no longer one is taken for it', {
    tags: 'slow',
  }, () => {
    const cluster = new RedisCluster([]);
    const longest = '\xff'.repeat(LIMITS.topicBytesMax);
    cluster.client(1, `subscribe ${longest}`);
    const client = cluster.client(1);
    expect(client.call(`publish ${longest} a`)).toEqual(['1']);
    for (const channel of [`${longest}\xff`, '\xff'.repeat(LIMITS.largeMessageBytesMax)])
      expect(client.call(`publish ${channel} a`)[0]).toMatch(/^-ERR .* 4096 bytes/s);
    expect(nameFor('channel', longest.repeat(2))).toHaveLength(LIMITS.topicBytesMax + 1);
  });

  test('inputBytesMax: a transaction cannot grow without end', () => {
    const cluster = new RedisCluster([]);
    cluster.serve(1, { inputBytesMax: 10_000 });
    const client = cluster.client(1, 'multi').send(...publishes('n', numbered(1, 5, 1_000)));
    expect(client.state).toBe('open');
    expect(client.send(...publishes('n', numbered(1, 5, 1_000))).state).toBe('destroyed');
  });

  test('anonymousBytesMax: a client without the password keeps no backlog', () => {
    const cluster = new RedisCluster([]);
    cluster.serve(1, {}, 'right');
    const clients = [cluster.client(1), cluster.client(1, 'auth right')];
    for (const client of clients) {
      client.reads = false;
      client.send(...Array(100).fill('get a'));
    }
    expect(clients.map(({ state }) => state)).toEqual(['destroyed', 'open']);
  });

  test('in a full share, a client without the password gives way to one that holds more', () => {
    const cluster = new RedisCluster([]);
    cluster.serve(1, {}, 'right');
    cluster.sharesAt(1).clients.bytesMax = 100_000;
    const [stranger, known] = [cluster.client(1), cluster.client(1, 'auth right', 'multi')];
    stranger.session.received(Buffer.alloc(20_000, 'x'));
    known.send(`publish n ${'x'.repeat(80_000)}`);
    expect([stranger.state, known.state]).toEqual(['destroyed', 'open']);
  });

  test('a new connection is refused if the share of the clients is full', () => {
    const cluster = new RedisCluster([]);
    cluster.sharesAt(1).clients.bytesMax = 2 * connectionBytes;
    expect([1, 2, 3].map(() => cluster.client(1).state)).toEqual(['open', 'open', 'ended']);
  });

  test('channels that exceed the memory are refused, and the program can still subscribe', () => {
    const cluster = new RedisCluster([]);
    const { subscriptions } = cluster.sharesAt(1);
    subscriptions.bytesMax = headroom + 100_000;
    const client = cluster.client(1);
    const replies = numbered(1, 10, 4_000).flatMap((name) => client.call(`subscribe ${name}`));
    expect(replies.filter((one) => /^-ERR .* memory/.test(one))).toHaveLength(6);
    expect(cluster.agent(1).subscribe('x'.repeat(4_000)).ok).toBe(true);
    cluster.agent(1).unsubscribe('x'.repeat(4_000));
    client.session.drop();
    expect([cluster.wait(10).sharesAt(1).clients.bytes, subscriptions.bytes]).toEqual([0, 0]);
  });

  test('clientsMax: a client without the password gives way, and otherwise the new one does', () => {
    const cluster = new RedisCluster([]);
    cluster.serve(1, { clientsMax: 2 }, 'right');
    const clients = [cluster.client(1), cluster.client(1, 'auth right')];
    clients.push(cluster.client(1, 'auth right'), cluster.client(1));
    expect(clients.map(({ state }) => state)).toEqual(['ended', 'open', 'open', 'ended']);
    expect(clients[3]?.take()).toEqual(['-ERR max number of clients reached']);
  });
});
