// Reads the memory budget, sends a text with line breaks, and fails a login, with real sockets.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createPeer, type MemoryShare, type WarningCode } from 'hearsay';

writeFileSync('password', 'a long public test password\n', { mode: 0o600 });
const lan = { profile: 'lan', host: '127.0.0.1' } as const;
await using web = await createPeer({ ...lan, redis: 0, redisPasswordFile: 'password' });
await using job = await createPeer({ ...lan, connect: [web.address] });
const codes: WarningCode[] = [];
web.on('warning', (_, { code }) => codes.push(code));
await Promise.all([web, job].map((peer) => peer.ready({ members: 2 })));

// A short text without a topic may have control characters, and is then a large message.
const arrival = once(web, 'message');
await job.publish('two\r\nlines\0');
const [{ text, data }] = await arrival;
assert.deepEqual([text, data.length], ['two\r\nlines\0', 11]);

// Each share has a size and a limit, and a map's entry counts in its share.
const shares: MemoryShare[] = [
  'retained',
  'outgoing',
  'requests',
  'incoming',
  'unread',
  'responding',
  'clients',
  'subscriptions',
  'topics',
  'members',
  'maps',
];
const bytesBefore = web.stats().memoryBytes.maps;
await web.map('flags').set('key', 'x'.repeat(10_000));
const { memoryBytes, memoryLimitBytes } = web.stats();
for (const share of shares) {
  assert.ok(memoryBytes[share] >= 0, share);
  assert.ok(Number.isFinite(memoryLimitBytes[share]), share);
  assert.ok(memoryLimitBytes[share] > memoryBytes[share], share);
}
assert.ok(memoryBytes.maps >= bytesBefore + 10_000);

// A wrong password is counted, and causes a warning.
const { hostname, port } = new URL(web.redisUrl ?? '');
const client = connect(Number(port), hostname).setEncoding('utf8');
assert.equal(web.stats().redisLoginFailures, 0);
client.write('AUTH wrong\r\n');
assert.match((await once(client, 'data'))[0], /^-WRONGPASS /);
client.destroy();
while (!codes.includes('REDIS_REFUSED')) await once(web, 'warning');
assert.equal(web.stats().redisLoginFailures, 1);
console.log('done');
