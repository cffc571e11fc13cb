/** Which clients are told the port's own address, which is wrong behind a forwarded port. */
import { describe, expect, test } from 'vitest';
import { RedisCluster, type TestClient } from '../helpers/redis-cluster.js';

const refusal = /^-ERR This instance has cluster support disabled/;
const ownAddress = /127\.0\.0\.1[ :]6379|port 6379/;

/** Sends a handshake in one chunk. @returns the reply to its last request. */
function lastReply(client: TestClient, ...requests: string[]): string | undefined {
  const replies = client.send(...requests).take();
  expect(replies).toHaveLength(requests.length);
  return replies.at(-1);
}

const atLonePeer = (...requests: string[]) =>
  lastReply(new RedisCluster([]).client(1), ...requests);

const configs = ['CONFIG GET replica-read-only', 'CONFIG GET databases', 'SENTINEL MASTERS'];
const infos = ['INFO replication', 'INFO server'];
const tracking = 'CLIENT TRACKING ON OPTIN';
const rueidis = ['HELLO 3', tracking, 'CLIENT SETINFO LIB-NAME rueidis', 'CLUSTER SLOTS'];

test.each([
  ['as it is', ['CLIENT SETINFO lib-name SE.Redis', 'CLIENT ID', ...configs, ...infos]],
  ['with RESP 3', ['HELLO 3', 'CLIENT SETINFO lib-name SE.Redis', ...configs, ...infos]],
  ['with a suffix, and without INFO or CONFIG', ['CLIENT SETINFO lib-name SE.Redis-DC']],
  ['with another name', ['CLIENT SETINFO lib-name shop', ...configs, ...infos]],
  ['without a name or CONFIG', ['CLIENT SETNAME web', ...infos]],
  ['in an old version', ['CONFIG GET timeout', 'CONFIG GET slave-read-only', 'INFO']],
])('StackExchange.Redis %s is told that the port is no cluster', (_, handshake) => {
  const client = new RedisCluster(['']).client(1);
  expect(lastReply(client, ...handshake, 'CLUSTER NODES')).toMatch(refusal);
  expect(lastReply(client, 'PUBLISH news x', 'CLUSTER NODES')).toMatch(refusal);
});

test.each([
  ['rueidis', rueidis],
  ['rueidis without a cache', ['HELLO 2', 'CLIENT SETINFO LIB-NAME rueidis', 'CLUSTER SLOTS']],
  ['rueidis without a name', ['HELLO 3', tracking, 'CLUSTER SHARDS']],
  ['rueidis with another name', [tracking, 'CLIENT SETINFO LIB-NAME shop', 'CLUSTER SLOTS']],
  ['valkey-go', ['HELLO 3', 'CLIENT SETINFO LIB-NAME valkey', 'CLUSTER SLOTS']],
])('%s is told that a lone peer is no cluster', (_, handshake) => {
  expect(atLonePeer(...handshake)).toMatch(refusal);
});

describe('rueidis, which can fail with several addresses and a refusal,', () => {
  test('is told no address at first beside another peer, and the address when it asks again', () => {
    const client = new RedisCluster(['']).client(1);
    expect(lastReply(client, ...rueidis)).toBe('');
    expect(lastReply(client, 'CLUSTER SLOTS')).toMatch(ownAddress);
  });

  test('is told the address if it goes on after a refusal and asks again', () => {
    const client = new RedisCluster([]).client(1);
    expect(lastReply(client, ...rueidis)).toMatch(refusal);
    expect(lastReply(client, 'CLUSTER SLOTS')).toMatch(ownAddress);
  });

  test('is not refused while the other peer is down', () => {
    const cluster = new RedisCluster(['']);
    cluster.serve(1);
    cluster.wait(1_000).peerAt(2).kill('ended');
    expect(lastReply(cluster.wait(30_000).client(1), ...rueidis)).toBe('');
  });

  test('is not refused by a peer that has not reached its contact yet', () => {
    const cluster = new RedisCluster([]);
    cluster.start(3, [2]).wait(5_000);
    expect(cluster.agent(3).members()).toHaveLength(1);
    expect(lastReply(cluster.client(3), ...rueidis)).toBe('');
  });
});

test.each([
  ['redis-py 4', 'INFO', 'CLUSTER SLOTS'],
  ['valkey-py', 'CLIENT SETINFO LIB-NAME valkey-py', 'CLUSTER SLOTS'],
  ['ioredis', 'info', 'cluster SLOTS'],
  ['node-redis with a cache', 'HELLO 3', 'CLIENT TRACKING ON', 'CLUSTER SLOTS'],
  ['go-redis', 'hello 3', 'client setinfo LIB-NAME go-redis(,go1.24)', 'cluster slots'],
  ['Lettuce', 'HELLO 3', 'CLIENT SETINFO lib-name Lettuce', 'INFO', 'CLUSTER NODES'],
  ['Lettuce with a cache', 'CLIENT SETINFO lib-name Lettuce', tracking, 'CLUSTER SLOTS'],
  ['Jedis or phpredis', 'CLUSTER SLOTS'],
  ['redis-rb', 'HELLO 3', 'CLUSTER SHARDS'],
  ['after a health check', 'INFO replication', 'CONFIG GET maxmemory', 'CLUSTER NODES'],
])('the cluster client %s is told the address', (_, ...handshake) => {
  expect(atLonePeer(...handshake)).toMatch(ownAddress);
});
