// Uses the clock and the faults of the simulated network, and the events that they cause.
import assert from 'node:assert/strict';
import {
  type LostMember,
  type Member,
  type Neighbor,
  type PeerEvents,
  type SeedEvents,
  TimeoutError,
} from 'hearsay';
import {
  type Conditions,
  type CrashOptions,
  createNetwork,
  type Network,
  type NetworkOptions,
  type NodeName,
  type PlannedCrash,
  type PlannedPartition,
} from 'hearsay/testing';

const partition: PlannedPartition = { at: '10s', for: '20s', nodes: [6002], from: [6001, 6003] };
const crash: PlannedCrash = { at: '2m', node: '127.0.0.1:6001', silent: true };

async function play(rng: number): Promise<string> {
  const options: NetworkOptions = {
    rng,
    loss: 0.01,
    delay: ['5ms', '40ms'],
    partitions: [partition],
    crashes: [crash],
  };
  await using network: Network = createNetwork(options);
  assert.deepEqual([network.rng, network.elapsed], [rng, 0]);
  const seed = await network.createSeed();
  const listed: SeedEvents['peer-listed'][0][] = [];
  const removed: LostMember[] = [];
  seed.on('peer-listed', (peer) => listed.push(peer));
  seed.on('peer-removed', (peer) => removed.push(peer));
  const first = await network.createPeer();
  const second = await network.createPeer();
  const heard = new Map<string, number>();
  const note = (what: string) => heard.set(what, network.elapsed);
  second.on('message', (...[{ text }]: PeerEvents['message']) => note(text));
  second.on('neighbor', ({ address }) => note(`neighbor ${address}`));
  second.on('neighbor-lost', ({ address, reason }) => note(`${reason} ${address}`));
  second.on('peer-dead', ({ address }) => note(`peer-dead ${address}`));
  const third = await network.createPeer();

  await network.run(15_000 - network.elapsed);
  const addressesOf = (some: readonly Member[]) => some.map(({ address }) => address).sort();
  const all = ['127.0.0.1:6001', '127.0.0.1:6002', '127.0.0.1:6003'];
  assert.deepEqual(
    [seed.address, addressesOf(listed), addressesOf(seed.members())],
    ['127.0.0.1:5001', all, all],
  );
  const neighbors: Neighbor[] = second.neighbors();
  assert.deepEqual(addressesOf(neighbors), [first.address, third.address]);
  assert.ok(heard.has(`neighbor ${third.address}`));

  await first.publish('during the partition');
  await network.runUntil(() => heard.has('during the partition'), { within: '1m' });
  assert.ok(network.elapsed >= 30_000);

  await network.runUntil(() => heard.has(`peer-dead ${first.address}`) && removed.length > 0);
  assert.ok((heard.get(`dead ${first.address}`) ?? 0) > 150_000);
  assert.deepEqual(
    removed.map(({ address, reason }) => [address, reason]),
    [[first.address, 'reported']],
  );

  await third.close();
  await network.runUntil(() => heard.has(`left ${third.address}`));
  return network.traceHash();
}
const hash = await play(7);
assert.equal(await play(7), hash);
assert.notEqual(await play(8), hash);

const network = createNetwork();
const [beganMs, ticks]: [number, number[]] = [network.now(), []];
const cancel = network.every('1s', () => ticks.push(network.now() - beganMs));
network.after('2500ms', cancel);
network.after('3s', () => assert.fail('a cancelled timer has run'))();
await network.run('1h');
assert.deepEqual([ticks, network.elapsed], [[1_000, 2_000], 3_600_000]);
await assert.rejects(
  network.runUntil(() => false, { within: 100 }),
  (error) => error instanceof TimeoutError && error.code === 'TIMEOUT',
);

const warnings: string[] = [];
const lonely = await network.createPeer({ seeds: ['127.0.0.1:5009'] });
lonely.on('warning', (text) => warnings.push(text));
await network.runUntil(() => warnings.some((text) => text.includes('seeds')));

const sender = await network.createPeer({ overlay: 'mesh' });
const receiver = await network.createPeer({ overlay: 'mesh', connect: [sender.address] });
async function msToArrive(whileWaiting = async () => {}): Promise<number> {
  let arrivedMs: number | undefined;
  receiver.once('message', () => (arrivedMs = network.elapsed));
  const sentMs = network.elapsed;
  await sender.publish(`sent at ${sentMs}`);
  await whileWaiting();
  await network.runUntil(() => arrivedMs);
  return (arrivedMs ?? 0) - sentMs;
}
const slow: Conditions = { delay: '250ms', loss: 0 };
network.setConditions(slow);
assert.equal(await msToArrive(), 250);
const cutOff: NodeName[] = [receiver];
network.partition(cutOff, [sender.address]);
const healedMs = await msToArrive(async () => {
  await network.run('5s');
  network.heal();
});
assert.ok(healedMs >= 5_000);

const killed: CrashOptions = { silent: false };
network.crash(sender, killed);
await network.runUntil(() => receiver.neighbors().length === 0);
await network.close();
assert.ok(receiver.closed);
console.log('done');
