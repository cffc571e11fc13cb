/**
 * A network of the last release is upgraded one process at a time, and works after each step. No
 * node may drop a frame or ban another node.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { addressOf, Cluster, ports } from './cluster.js';
import { builtLibrary, isInHistory } from './git-history.js';
import { Command, currentRelease, emptyFolder, patiently, readJson, root, run } from './harness.js';
import { Member, type Version } from './member.js';

const isAvailable = isInHistory(root, currentRelease);
beforeEach(({ skip }) => skip(!isAvailable, `Git's history lacks the commit ${currentRelease}`));

const release: Version = {
  number: '0.4.0',
  library: isAvailable ? await builtLibrary(root, currentRelease) : '',
};
const today: Version = { number: readJson(root, 'package.json').version, library: 'hearsay' };

const [first, second, third] = ports.members;
const secret = { secret: randomBytes(32).toString('base64url'), network: 'shop' };
const mesh = (port: number) => ({
  profile: 'lan',
  connect: ports.members.filter((other) => other !== port).map(addressOf),
});
/** The member in the middle relays all that the other two say to each other. */
const line = (port: number) => ({
  profile: 'lan',
  overlay: 'ranked',
  neighbors: (port === second ? [first, third] : [second]).map(addressOf),
});
const throughSeed = () => ({ seeds: [addressOf(ports.seed)] });

const large = 'large '.repeat(40_000);
const numbers = Array.from({ length: 200 }, (_, index) => `${index}`);

async function expectAllToWork(cluster: Cluster): Promise<void> {
  await cluster.expectMembers();
  await cluster.expectDelivery(['first', large, '', ...numbers], 'news');
  await cluster.expectDelivery(['no topic', 'two\r\nlines\0', large, 'last']);
  for (const text of ['disk', large]) await cluster.expectRequests(text);
  await cluster.expectQueries();
  await cluster.expectMaps();
}

function startSeed(version: Version, folder: string, options = {}): Promise<Member> {
  const own = { host: '127.0.0.1', port: ports.seed, dataDir: 'seed-data' };
  return Member.start(version, 'createSeed', { ...own, ...options }, folder);
}

test.for([
  { network: 'a plain mesh', optionsOf: mesh, order: [first, second, third] },
  {
    network: 'a mesh with a secret',
    optionsOf: (port: number) => ({ ...mesh(port), ...secret }),
    order: [first, second, third],
  },
  { network: 'a plain line, from its ends', optionsOf: line, order: [first, third, second] },
  {
    network: 'a line with a secret, from its middle',
    optionsOf: (port: number) => ({ ...line(port), ...secret }),
    order: [second, first, third],
  },
])(
  'members, messages, requests, queries and maps work during the upgrade of $network',
  async ({ optionsOf, order }) => {
    const cluster = new Cluster(optionsOf);
    for (const port of ports.members) await cluster.run(port, release);
    await expectAllToWork(cluster);
    for (const port of order) {
      await cluster.run(port, today);
      await expectAllToWork(cluster);
    }
    await cluster.stop();
  },
);

test('all of that works if the seed is upgraded between its peers, with a secret', async () => {
  const cluster = new Cluster(() => ({ ...throughSeed(), ...secret }));
  const releasedSeed = await startSeed(release, cluster.folder, secret);
  for (const port of [first, second]) await cluster.run(port, release);
  await cluster.run(third, today);
  await expectAllToWork(cluster);
  await releasedSeed.stop();
  const seed = await startSeed(today, cluster.folder, secret);
  await cluster.run(first, release);
  await cluster.run(second, today);
  await expectAllToWork(cluster);
  await cluster.stop();
  await seed.stop();
});

/** Three members of the release, and a classic program that is their neighbor. */
async function startBesideClassic() {
  const cluster = new Cluster(throughSeed);
  await startSeed(release, cluster.folder);
  for (const port of ports.members) await cluster.run(port, release);
  const script = join(root, 'test/classic/classic-peer.js');
  const flags = `--port ${ports.classic} --seeds ${addressOf(ports.seed)} --gossip-interval-ms 500`;
  const classic = new Command(['node', script, ...flags.split(' ')], cluster.folder);
  await cluster.expectHeardFrom(addressOf(ports.classic));
  return { cluster, classic };
}

test('beside a classic program, all works if all peers stop before the first is upgraded', async () => {
  const { cluster } = await startBesideClassic();
  await cluster.expectMembers();
  await cluster.expectDelivery(['first', large], 'news');
  await cluster.expectMaps();
  await cluster.stop();
  for (const port of ports.members) await cluster.run(port, today);
  await expectAllToWork(cluster);
  await cluster.stop();
});

// Beside a classic program, the release sends topics and large messages in lines that today's
// peers drop. So users of those must stop all peers, as the test above does.
test('beside a classic program, gossip, members, requests, queries and maps work during the upgrade, and topics after it', async () => {
  const { cluster, classic } = await startBesideClassic();
  for (const port of ports.members) {
    await cluster.run(port, today);
    await cluster.expectMembers();
    const text = `after the upgrade of ${port}`;
    await cluster.expectDelivery([text]);
    const copies = () => classic.lines.filter((one) => /^FIRST /.test(one) && one.endsWith(text));
    await expect.poll(copies, patiently).toHaveLength(ports.members.length);
    for (const request of ['disk', large]) await cluster.expectRequests(request);
    await cluster.expectQueries();
    await cluster.expectMaps();
  }
  await cluster.expectDelivery(['first', large, '', ...numbers], 'news');
  await cluster.stop();
});

test.for([
  { holder: today, other: release },
  { holder: release, other: today },
])(
  'a peer of $other.number refuses the data file that one of $holder.number uses, and reads it after a crash',
  async ({ holder, other }) => {
    const folder = emptyFolder();
    const start = (version: Version) =>
      Member.start(version, 'createPeer', { noSeeds: true, dataDir: 'data' }, folder);
    const peer = await start(holder);
    await expect(start(other)).rejects.toThrow('INVALID_FILE');
    await peer.call('set', 'key', 1);
    await peer.kill();
    expect(await (await start(other)).call('entries')).toEqual({ key: 1 });
  },
);

test("today's commands control a peer of the release", async () => {
  const folder = emptyFolder();
  const options = { profile: 'lan', host: '0.0.0.0', port: first, name: 'web', control: 'on' };
  const advertise = `127.0.0.2:${first}`;
  const peer = await Member.start(release, 'createPeer', { ...options, advertise }, folder);
  const members = await run(`hearsay members --json --peer ${advertise}`, folder);
  expect(members.json()).toMatchObject({ name: 'web', version: release.number });
  await run('hearsay map set flags key value --peer web', folder);
  expect(await peer.call('entries')).toEqual({ key: 'value' });
});
