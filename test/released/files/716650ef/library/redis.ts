// Uses patterns, `echo`, `concurrency`, `flush` and the Redis port, with real sockets.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import {
  createPeer,
  type HandlerOptions,
  type HandoverOptions,
  type Loss,
  type TopicSelector,
} from 'hearsay';

/** A Redis client that compares the bytes of each reply. */
function redisClient(url: string | undefined) {
  const { hostname, port } = new URL(url ?? '');
  const socket = connect(Number(port), hostname).setEncoding('utf8');
  let unread = '';
  socket.on('data', (text) => (unread += text));
  const expect = async (reply: string) => {
    while (unread.length < reply.length) await once(socket, 'data');
    assert.equal(unread.slice(0, reply.length), reply);
    unread = unread.slice(reply.length);
  };
  const call = (words: string[], reply: string) => {
    socket.write(list(...words));
    return expect(reply);
  };
  return { call, expect, [Symbol.dispose]: () => void socket.destroy() };
}

function list(...items: (string | number)[]): string {
  const encoded = items.map((one) =>
    typeof one === 'number' ? `:${one}\r\n` : `$${Buffer.byteLength(one)}\r\n${one}\r\n`,
  );
  return `*${items.length}\r\n${encoded.join('')}`;
}

writeFileSync('password', 'a long public test password\n', { mode: 0o600 });
const lan = { profile: 'lan', host: '127.0.0.1', format: 'ports' } as const;
await using web = await createPeer({ ...lan, redis: 0, patterns: ['user:*'], closeTimeout: '30s' });
await using job = await createPeer({
  ...lan,
  connect: [web.address],
  redis: '127.0.0.1:0',
  redisPasswordFile: 'password',
  echo: true,
});
await Promise.all([web, job].map((peer) => peer.ready({ members: 2 })));

// A pattern of the options matches any name, and a message on a topic may be empty.
const arrival = once(web, 'message');
await job.publish('', { topic: 'user:Grüße 1' });
const [{ topic, text }] = await arrival;
assert.deepEqual([topic, text], ['user:Grüße 1', '']);

// With `echo`, a peer's own messages reach its handler, which takes them one after another.
const tasks: TopicSelector = { pattern: 'task:[0-9]' };
const oneByOne: HandlerOptions = { concurrency: 1 };
const steps: string[] = [];
await new Promise<void>((resolve) => {
  const handle = async ({ text }: { text: string }) => {
    steps.push(`begin ${text}`);
    await new Promise(setImmediate);
    steps.push(`end ${text}`);
    if (text === '2') resolve();
  };
  job.subscribe(tasks, handle, oneByOne);
  for (const name of ['x', '1', '2']) void job.publish(name, { topic: `task:${name}` });
});
assert.deepEqual(steps, ['begin 1', 'end 1', 'begin 2', 'end 2']);
job.unsubscribe(tasks);

{
  using subscriber = redisClient(web.redisUrl);
  using publisher = redisClient(job.redisUrl);
  await publisher.call(['PING'], '-NOAUTH Authentication required.\r\n');
  await publisher.call(['AUTH', 'a long public test password'], '+OK\r\n');
  await publisher.call(['PING'], '+PONG\r\n');
  await subscriber.call(['SUBSCRIBE', 'news'], list('subscribe', 'news', 1));
  await subscriber.call(['PSUBSCRIBE', 'room:?'], list('psubscribe', 'room:?', 2));
  await subscriber.call(['SSUBSCRIBE', 'shard'], list('ssubscribe', 'shard', 1));
  await publisher.call(['PUBSUB', 'NUMSUB', 'news'], list('news', 1));
  await publisher.call(['PUBLISH', 'news', 'two\r\nlines'], ':1\r\n');
  await subscriber.expect(list('message', 'news', 'two\r\nlines'));
  await job.publish('from a program', { topic: 'room:7' });
  await subscriber.expect(list('pmessage', 'room:?', 'room:7', 'from a program'));
  await job.publish('to a shard', { topic: '__shard__:shard' });
  await subscriber.expect(list('smessage', 'shard', 'to a shard'));
  const fromClient = once(web, 'message');
  await publisher.call(['PUBLISH', 'user:2', 'from a client'], ':1\r\n');
  assert.equal((await fromClient)[0].text, 'from a client');
  await subscriber.call(['UNSUBSCRIBE', 'news'], list('unsubscribe', 'news', 1));
  await publisher.call(['PUBLISH', 'news', 'unheard'], ':0\r\n');
  const { redisClients, redisDisconnects, certificateExpiryTimestampSeconds } = web.stats();
  assert.deepEqual([redisClients, redisDisconnects], [1, 0]);
  assert.equal(certificateExpiryTimestampSeconds, undefined);
}

const patiently: HandoverOptions = { timeout: '30s' };
await job.map('flags').set('key', 1);
await job.flush(patiently);
assert.equal(web.map('flags').get('key'), 1);
const loss: Loss | undefined = await job.close(patiently);
assert.equal(loss, undefined);
console.log('done');
