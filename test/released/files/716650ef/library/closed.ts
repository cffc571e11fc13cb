// Runs a closed network with real sockets, in a folder with the keys of its release.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  connectPeer,
  createPeer,
  createSeed,
  type ForgetResult,
  type NodeStats,
  type PeerStats,
  type SeedStats,
} from 'hearsay';

const secret = randomBytes(32).toString('hex');
writeFileSync('secret', `${secret}\n`, { mode: 0o600 });
await using seed = await createSeed({
  port: 0,
  network: 'shop',
  secretFile: 'secret',
  key: 'first.public-test.key',
  cert: 'first.crt',
});
assert.equal(seed.fingerprint, JSON.parse(readFileSync('first.json', 'utf8')).fingerprint);
await using web = await createPeer({
  seeds: [seed.address],
  profile: 'lan',
  network: 'shop',
  secretFile: 'secret',
  name: 'web',
  control: 'on',
  dataDir: 'saved',
  logEvents: 'operator',
  retentionSize: '64MB',
  retentionTime: '1m',
  messageRate: 5_000,
});
await using admin = await createPeer({
  seeds: [seed.address],
  profile: 'course',
  network: 'shop',
  secret: [secret],
  name: 'admin',
  logEvents: 'all',
  logLiveness: 'on',
  statusInterval: '1m',
});
await Promise.all([web, admin].map((peer) => peer.ready({ members: 2 })));
await web.map('flags').set('key', 1);
assert.ok(readFileSync('saved/maps.txt').length > 0);

web.respond(({ data, signer }) => `${data?.join()} from ${signer}`);
const answer = await admin.request(web, Uint8Array.of(0, 255), { 'timeout': '30s' });
assert.equal(answer.text, `0,255 from ${admin.fingerprint}`);

await using client = await connectPeer({ peer: 'web' });
client.on('gap', ({ reason }) => assert.fail(reason));
client.on('warning', (text) => assert.fail(text));
const arrival = once(client, 'message');
const forgotten: ForgetResult = await client.forget('127.0.0.1:9');
assert.equal(forgotten.wasKnown, false);
await admin.publish('hello');
await arrival;

const ofPeer: PeerStats = web.stats();
const ofSeed: SeedStats = seed.stats();
for (const stats of [ofPeer, ofSeed] as NodeStats[]) {
  assert.ok(stats.ready && stats.connections >= 2 && stats.pauses >= 0);
  assert.deepEqual(
    [stats.connectionsRefused, stats.messagesInvalid, stats.messagesUnsent],
    [0, 0, 0],
  );
}
assert.deepEqual([ofPeer.neighbors, ofPeer.seedsRegistered, ofPeer.seedsNeeded], [1, 1, 1]);
assert.deepEqual([ofPeer.messagesPublished, ofPeer.messagesReceived], [0, 1]);
assert.deepEqual([ofPeer.messagesRefused, ofPeer.messagesMissed, ofPeer.gaps], [0, 0, 0]);
assert.deepEqual(
  [ofPeer.members.dead, ofPeer.handlerFailures, typeof ofPeer.strikes],
  [0, 0, 'number'],
);
assert.deepEqual(
  [ofSeed.peersListed + ofSeed.peersUnlisted, ofSeed.peersRemoved, ofSeed.votesFailed],
  [2, 0, 0],
);

// These errors show that the options are known, and that the node tries to use their values.
const key = { key: 'second.public-test.key', cert: 'second.crt' };
await assert.rejects(createPeer({ ...key, noSeeds: true, ca: 'absent' }), { code: 'INVALID_FILE' });
await assert.rejects(createSeed({ ...key, port: 0, ca: 'absent' }), { code: 'INVALID_FILE' });
await assert.rejects(createSeed({ config: 'absent' }), { code: 'INVALID_CONFIG' });
await assert.rejects(createPeer({ noSeeds: true, http: seed.address }), { code: 'ADDRESS_IN_USE' });
console.log('done');
