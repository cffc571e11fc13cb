// Sends requests to a role, with large and binary answers and a signal, in a simulated cluster.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { AbortError, type RequestOptions, type Role, type WarningCode } from 'hearsay';
import { createNetwork } from 'hearsay/testing';

await using network = createNetwork();
const role: Role = { tags: { role: 'resizer' } };
const web = await network.createPeer({ profile: 'lan', name: 'web' });
const joining = { profile: 'lan', connect: [web.address], tags: role.tags } as const;
const first = await network.createPeer({ ...joining, name: 'first' });
const second = await network.createPeer({ ...joining, name: 'second' });
await Promise.all([web, first, second].map((peer) => peer.ready({ members: 3 })));

// A member without a responder passes the request on, and both ways carry a megabyte of bytes.
second.respond(({ data }) => data?.toReversed());
const picture = new Uint8Array(1_000_000).fill(7, 0, 1);
const options: RequestOptions = { timeout: '30s', signal: new AbortController().signal };
const { name, data, error } = await web.request(role, picture, options);
assert.deepEqual([name, error, data?.length, data?.at(-1)], ['second', undefined, 1_000_000, 7]);

// A signal ends the wait for a request and for a query.
const aborted = { signal: AbortSignal.abort() };
await assert.rejects(web.request('second', 'job', aborted), AbortError);
await assert.rejects(web.ask('load', aborted), AbortError);

// A closing member finishes the request that it has begun.
const job = new EventEmitter();
first.respond(async () => {
  job.emit('begun');
  await network.run('1s');
  return 'finished';
});
const answer = web.request('first', 'job', options);
await once(job, 'begun');
await first.close();
assert.equal((await answer).text, 'finished');

const isAboutMemory = (code: WarningCode) => code === 'MAPS_OUTDATED';
assert.equal(isAboutMemory('MAPS_FULL'), false);
console.log('done');
