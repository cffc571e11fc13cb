/** Peers that join through forwarded ports, tunnels and load balancers, in virtual time. */
import { Random } from '@hearsay/common/random';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { Simulator } from '@hearsay/simulator/simulator';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/kit/ports.js';
import { EmbeddedPeer } from '../src/embedded-peer.js';
import type { Peer, PeerOptions } from '../src/index.js';
import { SimulatedEnvironment } from '../src/testing/simulated-environment.js';
import { numbers, real, textsOf, warningsOf } from './nodes.js';

const way = '127.0.0.1:9000';
const at = (port: number) => `127.0.0.1:${port}`;
const addressesAt = (peer: Peer) =>
  peer
    .members()
    .map(({ address }) => address)
    .sort();

function networkWith(shared: PeerOptions, rng = 1) {
  const simulator = new Simulator({ rng, latencyMs: [1, 5] });
  const environment = new SimulatedEnvironment(simulator, rng, () => {});
  /** The deaths and warnings that any peer has reported. */
  const seen = { dead: [] as string[], warnings: [] as string[] };
  const start = async (port: number, options: PeerOptions = {}) => {
    const peer = await EmbeddedPeer.start(environment, { ...shared, port, ...options });
    onTestFinished(() => peer.close());
    peer.on('peer-dead', ({ address }) => seen.dead.push(address));
    peer.on('member-dead', ({ address }) => seen.dead.push(address));
    peer.on('warning', (text) => seen.warnings.push(text));
    return peer;
  };
  const run = (forMs: number) => environment.waitUntil(() => false, forMs, true);
  return { simulator, environment, seen, start, run };
}

const secret = newSecret();
const modes: [string, PeerOptions][] = [
  ['a mesh', { profile: 'lan' }],
  ['a mesh with a secret', { profile: 'lan', secret }],
  ['a network that is no mesh', { profile: 'lan', overlay: 'ranked' }],
];

describe.each([...modes, ['a mesh with TLS alone', { profile: 'lan', transport: 'tls' }] as const])(
  'in %s',
  (_, shared) => {
    async function joinThroughWay(isTunnel = false) {
      const network = networkWith(shared);
      network.simulator.forwards.set(way, () => at(7001));
      if (isTunnel) network.simulator.forwards.set(at(7001), () => 'unused');
      const first = await network.start(7001);
      const second = await network.start(7002, { connect: [way] });
      await second.ready({ members: 2, timeout: '1s' });
      return { ...network, first, second };
    }

    test('a forwarded port is no member, and its end is no death', async () => {
      const { simulator, environment, seen, run, second } = await joinThroughWay();
      await run(30_000);
      simulator.forwards.delete(way);
      const [one, other] = [...environment.nodes.values()].map(({ process }) => process);
      if (one && other) one.disconnect(other, true);
      await run(30_000);
      expect(addressesAt(second)).toEqual([at(7001), at(7002)]);
      expect(seen).toEqual({ dead: [], warnings: [] });
    });

    test('the last member is ready after the member behind its forwarded port has died', async () => {
      const { environment, seen, run, second } = await joinThroughWay();
      await run(10_000);
      environment.crash(at(7001), 'ended');
      await run(30_000);
      await second.ready({ timeout: '1s' });
      expect(new Set(seen.dead)).toEqual(new Set([at(7001)]));
    });

    test('a member that only a tunnel leads to stays alive when its connection breaks', async () => {
      const { environment, seen, run, first, second } = await joinThroughWay(true);
      const texts = textsOf(first);
      await run(10_000);
      const [one, other] = [...environment.nodes.values()].map(({ process }) => process);
      if (one && other) one.disconnect(other, true);
      await run(30_000);
      await second.publish('hello');
      await run(1_000);
      expect(texts).toEqual(['hello']);
      expect(addressesAt(second)).toEqual([at(7001), at(7002)]);
      expect(seen.dead).toEqual([]);
      expect(seen.warnings).toContainEqual(expect.stringMatching(/:7001.*`advertise`/));
    });
  },
);

describe.each(modes)('behind one load balancer, in %s', (_, shared) => {
  async function startAll(rng: number, count: number, choice: 'in turn' | 'at random') {
    const network = networkWith({ ...shared, connect: [way] }, rng);
    const ports = numbers(count).map((index) => 7001 + Number(index));
    const random = new Random(rng);
    let turn = rng;
    const next = () => (choice === 'in turn' ? turn++ % count : random.below(count));
    network.simulator.forwards.set(way, () => at(7001 + next()));
    const peers = await Promise.all(ports.map((port) => network.start(port)));
    await Promise.all(peers.map((peer) => peer.ready({ members: count, timeout: '3s' })));
    await network.run(15_000);
    for (const peer of peers) expect(addressesAt(peer)).toEqual(ports.map(at));
    expect(network.seen).toEqual({ dead: [], warnings: [] });
    await Promise.all(peers.map((peer) => peer.close()));
  }

  test('three peers that start together are soon ready', () => startAll(1, 3, 'in turn'));

  test.each([
    [2, 'in turn'],
    [3, 'in turn'],
    [3, 'at random'],
    [6, 'at random'],
  ] as const)(
    '%i peers that are chosen %s are ready in 30 starts',
    { tags: 'slow' },
    async (count, choice) => {
      for (let rng = 1; rng <= 30; rng += 1) await startAll(rng, count, choice);
    },
  );

  test.each([1, 2, 3, 4, 5])(
    'only the killed peers are dead, and the last is ready (%i)',
    async (rng) => {
      const { simulator, environment, seen, start, run } = networkWith(
        { ...shared, connect: [way] },
        rng,
      );
      let turn = 0;
      simulator.forwards.set(way, () => at(7001 + (turn++ % 3)));
      const [last] = await Promise.all([start(7001), start(7002), start(7003)]);
      await run(10_000);
      for (const port of [7002, 7003]) environment.crash(at(port), 'ended');
      await run(15_000);
      await last.ready({ timeout: '1s' });
      expect(new Set(seen.dead)).toEqual(new Set([at(7002), at(7003)]));
    },
  );

  test('the only peer is ready, and a newcomer that first reaches itself gets its map', async () => {
    const { simulator, seen, start } = networkWith({ ...shared, connect: [way] });
    const choices: number[] = [];
    simulator.forwards.set(way, () => at(choices.shift() ?? 7001));
    const first = await start(7001);
    await first.ready({ timeout: '1s' });
    await first.map('settings').set('color', 'red');
    choices.push(7002, 7002, 7002);
    const second = await start(7002);
    const settings = second.map('settings');
    await second.ready({ timeout: '3s' });
    expect(settings.get('color')).toBe('red');
    expect(seen.warnings).toEqual([]);
  });
});

test('a fixed neighbor behind a forwarded port is known by its own address', async () => {
  const { simulator, seen, start, run } = networkWith({ profile: 'lan' });
  simulator.forwards.set(way, () => at(7001));
  await start(7001, { overlay: 'ranked' });
  const second = await start(7002, { neighbors: [way] });
  await run(30_000);
  expect(addressesAt(second)).toEqual([at(7001), at(7002)]);
  expect(seen.dead).toEqual([]);
});

test.each(modes)(
  'in %s, a peer whose contact has its address names `advertise`',
  async (_, shared) => {
    const twin = { ...shared, host: '127.0.0.1', advertise: '127.0.0.1:9' } as const;
    const port = await freePort();
    await real.createPeer({ ...twin, port });
    const warnings = warningsOf(await real.createPeer({ ...twin, connect: [port] }));
    await real.runUntil(() => warnings.some((text) => text.includes('`advertise`')));
    expect(warnings.join()).not.toContain('transport');
  },
);
