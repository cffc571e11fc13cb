/** What widely used Redis clients send when they connect, and how they read the replies. */
import { describe, expect, test } from 'vitest';
import { RedisCluster } from '../helpers/redis-cluster.js';

const newClient = (...requests: string[]) => new RedisCluster([]).client(1, ...requests);
const fieldsOf = (line = '') =>
  Object.fromEntries(line.split(/\s+/).map((pair) => pair.split('=')));

test.each([
  ['rueidis', 'HELLO 3', 'CLIENT TRACKING ON OPTIN', 'READONLY', 'CLIENT NO-TOUCH ON'],
  ['Lettuce', 'HELLO 3', 'CLUSTER NODES', 'INFO', 'CLUSTER MYID', 'READONLY', 'READWRITE'],
  ['go-redis', 'hello 3', 'client setinfo LIB-NAME go', 'cluster slots', 'command', 'readonly'],
  ['redis-py', 'INFO', 'CLUSTER SLOTS', 'COMMAND', 'CLIENT LIST TYPE pubsub', 'CLIENT INFO'],
  ['ioredis', 'info', 'cluster SLOTS', 'cluster INFO', 'readonly'],
  ['redis-rb', 'CLUSTER SHARDS', 'CLUSTER NODES', 'COMMAND'],
  ['a client with a cache', 'client tracking on bcast prefix a noloop', 'client tracking off'],
])('the port refuses nothing that %s sends first', (_, ...requests) => {
  const replies = newClient()
    .send(...requests)
    .take();
  expect(replies).toHaveLength(requests.length);
  expect(replies.filter((reply) => reply.startsWith('-'))).toEqual([]);
});

test.each([
  'client tracking maybe',
  'client tracking on prefix',
  'client tracking on other',
  'client list type',
  'client list type other',
  'client list id x',
  'command other',
])('%s is an error', (line) => {
  expect(newClient().call(line)[0]).toMatch(/^-ERR /);
});

test('a client for Redis Cluster finds one node with all slots, however it asks', () => {
  const client = newClient();
  const [id] = client.call('cluster myid');
  expect(client.call('info cluster')[0]).toContain('cluster_enabled:1');
  expect(client.call('cluster slots')).toEqual([`0 16383 127.0.0.1 6379 ${id}`]);
  expect(client.call('cluster nodes')).toEqual([
    `${id} 127.0.0.1:6379@0 myself,master - 0 0 1 connected 0-16383\n`,
  ]);
  expect(client.call('cluster shards')[0]).toContain(`slots 0 16383 nodes id ${id} port 6379`);
});

describe('COMMAND', () => {
  test.each([
    ['publish', 'publish 3 pubsub 0 0 0'],
    ['SPUBLISH', 'spublish 3 pubsub 1 1 1'],
    ['ssubscribe', 'ssubscribe -2 pubsub 1 -1 1'],
    ['hello', 'hello -1 no_auth 0 0 0'],
    ['command', 'command -1 0 0 0 command|info -2'],
    ['pubsub', 'pubsub -2 0 0 0 pubsub|channels -2'],
  ])('gives the arity, the flags and the keys of %s', (name, start) => {
    const [reply = ''] = newClient().call(`command info ${name}`);
    expect(reply.replace(/ +/g, ' ').slice(0, start.length)).toBe(start);
  });

  test('lists only commands that the port knows, and counts them', () => {
    const cluster = new RedisCluster([]);
    const names = cluster.client(1).call('command list')[0]?.split(' ') ?? [];
    expect(names).toEqual(expect.arrayContaining(['publish', 'client', 'client|tracking']));
    for (const name of names)
      expect(cluster.client(1).call(name.replace('|', ' '))[0]).not.toMatch(/^-ERR unknown/);
    const count = names.filter((name) => !name.includes('|')).length;
    expect(cluster.client(1).call('command count')).toEqual([`${count}`]);
  });
});

describe('CLIENT', () => {
  test('INFO has the numbers that redis-py requires, and the age of the connection', () => {
    const cluster = new RedisCluster([]);
    const client = cluster.client(1);
    cluster.wait(3_000);
    const fields = fieldsOf(client.call('client info')[0]);
    for (const name of 'id db sub psub multi qbuf qbuf-free obl argv-mem oll omem tot-mem'.split(
      ' ',
    ))
      expect(fields[name], name).toMatch(/^-?\d+$/);
    expect(fields).toMatchObject({ age: '3', idle: '0', cmd: 'client|info', user: 'default' });
  });

  test('LIST selects clients by their type or their IDs', () => {
    const cluster = new RedisCluster([]);
    cluster.client(1, 'subscribe n');
    const client = cluster.client(1);
    const idsIn = (filter: string) => client.call(`client list ${filter}`)[0]?.match(/^id=\d+/gm);
    expect(['TYPE PubSub', 'type normal', 'type replica', 'id 2 1 9'].map(idsIn)).toEqual([
      ['id=1'],
      ['id=2'],
      null,
      ['id=1', 'id=2'],
    ]);
  });
});

test('each failed login is counted, and the first ones are logged without what was given', () => {
  const cluster = new RedisCluster([]);
  const server = cluster.serve(1, {}, 'right');
  cluster.client(1, 'auth admin right', 'hello 3 auth default mistyped', 'auth right');
  cluster.client(1).send(...Array(200).fill('auth mistyped'));
  expect(server.stats.redisLoginFailures).toBe(202);
  expect(cluster.records).toMatchObject(Array(20).fill({ event: 'redis-refused' }));
  expect(JSON.stringify(cluster.records)).not.toMatch(/mistyped|admin/);
});
