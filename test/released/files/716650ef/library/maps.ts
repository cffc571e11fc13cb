// Uses shared maps, owners, topic handlers and gaps in a simulated cluster.
import assert from 'node:assert/strict';
import {
  type Gap,
  type MapChange,
  MapError,
  type MapEvents,
  type MapSetOptions,
  type OwnerListener,
  type OwnerOptions,
  type ReadyOptions,
  type SharedMap,
  TimeoutError,
  type TopicHandler,
} from 'hearsay';
import { createNetwork } from 'hearsay/testing';

await using network = createNetwork();
const lan = { profile: 'lan', tags: { role: 'worker' } } as const;
const first = await network.createPeer({ ...lan, name: 'first', queueSize: 2 });
const both: ReadyOptions = { members: 2, timeout: '5s', signal: new AbortController().signal };
await assert.rejects(first.ready(both), TimeoutError);
await first.map<number>('limits').set('b', 2);

const joining = { ...lan, name: 'second', connect: [first.address] };
const second = await network.createPeer(joining);
await Promise.all([first.ready(both), second.ready(both)]);
const limits: SharedMap<number> = second.map('limits');
await limits.ready();
assert.deepEqual(
  [limits.name, limits.size, limits.get('b'), limits.has('a')],
  ['limits', 1, 2, false],
);

const changes: MapChange<number>[] = [];
first
  .map<number>('limits')
  .on('change', (...[change]: MapEvents<number>['change']) => changes.push(change));
const whileAlive: MapSetOptions = { ephemeral: true };
await limits.set('a', 1, whileAlive);
assert.deepEqual([...limits.keys(), ...limits.values()], ['a', 'b', 1, 2]);
for (const entries of [limits, limits.entries()])
  assert.deepEqual(Object.fromEntries(entries), { a: 1, b: 2 });
await limits.delete('b');
await network.run('1s');
assert.deepEqual(
  changes.map(({ map, key, value, author, ephemeral }) => [map, key, value, author, ephemeral]),
  [
    ['limits', 'a', 1, second.address, true],
    ['limits', 'b', undefined, second.address, false],
  ],
);
await assert.rejects(
  limits.set('c', Number.NaN),
  (error) =>
    error instanceof MapError && error.name === 'MapError' && error.code === 'INVALID_ENTRY',
);
assert.equal(new MapError('MAPS_FULL', 'why').unconfirmed, false);
assert.equal(new MapError('NOT_SAVED', 'why', { unconfirmed: true }).unconfirmed, true);

const gaps: Gap[] = [];
first.on('gap', (gap) => gaps.push(gap));
first.subscribe('news');
const unread = first[Symbol.asyncIterator]();
const firstRead = unread.next();
await network.run('1s');
for (const text of ['1', '2', '3', '4']) {
  await second.publish(text, { topic: 'news' });
  await network.run('1s');
}
assert.deepEqual([(await firstRead).value.text, (await unread.next()).value.text], ['1', '3']);
await unread.return?.();
const reasons: Gap['reason'][] = ['unread', 'expired', 'refused'];
assert.deepEqual(
  gaps.map(({ author, missed, exact, topics, reason }) => [
    author,
    missed,
    exact,
    { ...topics },
    reason,
  ]),
  [[second.address, 1, true, { news: 1 }, reasons[0]]],
);

const handled: string[] = [];
const handler: TopicHandler = ({ text }) => handled.push(text);
const unsubscribe = second.subscribe('builds', handler);
await network.run('1s');
assert.equal((await first.publish('green', { topic: 'builds', receipts: true })).deliveredTo, 1);
unsubscribe();
await first.publish('red', { topic: 'builds' });
await network.run('1s');
assert.deepEqual(handled, ['green']);

const workers: OwnerOptions = { tags: { role: 'worker' }, quorum: 2 };
const owner = second.owner('report', workers)?.name;
assert.ok(owner);
const owners: unknown[] = [];
const listener: OwnerListener = (member) => owners.push(member?.name);
const unwatch = first.watchOwner('report', listener, workers);
await network.run('1s');

network.crash(second);
await network.run('30s');
assert.deepEqual([owners, first.map('limits').size], [[owner, undefined], 0]);
unwatch();

const third = await network.createPeer({ ...joining, name: 'third' });
await network.run('1s');
let movedFrom: string | undefined;
first.on('member-update', ({ previousAddress }) => (movedFrom ??= previousAddress));
network.crash(third, { silent: true });
await network.createPeer({ ...joining, name: 'third' });
await network.run('30s');
assert.deepEqual([movedFrom, owners.length], [third.address, 2]);
console.log('done');
