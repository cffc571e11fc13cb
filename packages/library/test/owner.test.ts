/** `peer.owner()` and `peer.watchOwner()`, in virtual time. */
import { expect, test } from 'vitest';
import { ConfigError, type OwnerOptions, type Peer } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, numbers, pair } from './nodes.js';

const tags = { role: 'worker' };
const keys = numbers(200);

/** The first member is no worker. */
async function clusterWith(workerCount: number) {
  const network = createNetwork({ delay: ['1ms', '10ms'] });
  const lan = { profile: 'lan', host: '127.0.0.1' } as const;
  const web = await network.createPeer(lan);
  const workers: Peer[] = [];
  while (workers.length < workerCount)
    workers.push(await network.createPeer({ ...lan, tags, connect: [web.address] }));
  await network.run('3s');
  return { network, web, workers };
}

function ownersAt(peer: Peer, options: OwnerOptions = { tags }) {
  return keys.map((key) => peer.owner(key, options)?.address);
}

function watched(peer: Peer, options: OwnerOptions = { tags }) {
  const owners: (string | undefined)[] = [];
  const stop = peer.watchOwner('job', (owner) => owners.push(owner?.address), options);
  return { owners, stop };
}

test.each(modes)(
  'two new peers agree on all owners at their first call, with %s',
  async (_, options) => {
    const { sender, receiver } = await pair(createNetwork(), options);
    expect(ownersAt(sender, { tags: {} })).toEqual(ownersAt(receiver, { tags: {} }));
    expect(new Set(ownersAt(sender, { tags: {} }))).toEqual(
      new Set([sender.address, receiver.address]),
    );
  },
);

test('all members agree, and each member with the tags owns a fair share of the keys', async () => {
  const { web, workers } = await clusterWith(4);
  const owners = ownersAt(web);
  for (const worker of workers) {
    expect(ownersAt(worker)).toEqual(owners);
    expect(owners.filter((one) => one === worker.address).length).toBeGreaterThan(30);
  }
  expect(owners).not.toContain(web.address);
  expect(web.owner('job', { tags: { role: 'none' } })).toBeUndefined();
});

test('the death of a member moves only its own keys', async () => {
  const { network, web, workers } = await clusterWith(4);
  const { address } = workers[0] as Peer;
  const before = ownersAt(web);
  network.crash(address);
  await network.run('10s');
  const moved = ownersAt(web).map((owner, index) => owner !== before[index]);
  expect(moved).toEqual(before.map((owner) => owner === address));
});

test('a watcher hears the first owner and each new one, until it stops', async () => {
  const { network, web, workers } = await clusterWith(3);
  const { owners, stop } = watched(web);
  const expected: (string | undefined)[] = [];
  for (const end of ['crash', 'close'] as const) {
    const owner = workers.find(
      ({ address }) => address === web.owner('job', { tags })?.address,
    ) as Peer;
    expected.push(owner.address);
    if (end === 'crash') network.crash(owner);
    else await owner.close();
    await network.run('10s');
  }
  expected.push(web.owner('job', { tags })?.address);
  expect(new Set(expected).size).toBe(3);
  stop();
  await Promise.all(workers.map((worker) => worker.close()));
  await network.run('10s');
  expect(owners).toEqual(expected);
});

test("a watcher hears of a change that its own peer's tags cause", async () => {
  const { network, web } = await clusterWith(0);
  const { owners } = watched(web);
  await web.setTags(tags);
  await web.setTags({ role: null });
  await network.run('1s');
  expect(owners).toEqual([undefined, web.address, undefined]);
});

test('both sides of a partition have an owner, but with a quorum only the majority has one', async () => {
  const { network, workers } = await clusterWith(3);
  const [alone, second, third] = workers as [Peer, Peer, Peer];
  const majority = { tags, quorum: 2 };
  const { owners } = watched(alone, majority);
  network.partition([alone]);
  await network.run('1m');
  expect(new Set(ownersAt(alone))).toEqual(new Set([alone.address]));
  expect(new Set(ownersAt(alone, majority))).toEqual(new Set([undefined]));
  expect(new Set(ownersAt(second, majority))).toEqual(new Set([second.address, third.address]));
  expect(second.owner('job', { tags, quorum: 3 })).toBeUndefined();
  network.heal();
  await network.run('1m');
  const owner = second.owner('job', majority)?.address;
  expect([owners[0], owners[1], owners.at(-1)]).toEqual([owner, undefined, owner]);
});

test('a closed peer knows no owner, and wrong arguments are errors', async () => {
  const { web } = await clusterWith(0);
  expect(() => web.owner(7 as never, { tags })).toThrow(ConfigError);
  expect(() => web.owner('job', { tags, quorum: 0 })).toThrow('quorum');
  expect(() => web.owner('job', { tag: tags } as never)).toThrow('tags');
  expect(() => web.watchOwner('job', { tags } as never, { tags })).toThrow('Use a function');
  await web.close();
  expect(web.owner('job', { tags: {} })).toBeUndefined();
});

test('a listener is not called after its watch has ended', async () => {
  const { network, web } = await clusterWith(0);
  const calls: string[] = [];
  web.watchOwner('job', () => calls.push('ended'), { tags: {} })();
  web.watchOwner('job', () => calls.push('lasting'), { tags: {} });
  await network.run('1s');
  expect(calls).toEqual(['lasting']);
});
