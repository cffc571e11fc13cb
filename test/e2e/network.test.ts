/**
 * Networks of real processes in which a node fails and returns. Log files are the only evidence.
 */
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { expect, test } from 'vitest';
import { RealNetwork } from './real-network.js';

const quick = ['--gossip-interval', '500ms', '--liveness-interval', '1s', '--quiet'];

let network: RealNetwork;

test('A3: peers register again with a seed that died and returned', async () => {
  network = new RealNetwork();
  await network.startSeeds(3);
  const peers = await network.startPeers(4, [...quick, '--gossip-count', '1']);
  await network.untilFormed(peers, 3);
  const [victim] = network.seeds as [NodeProcess];
  const before = new Set(network.records(victim, 'registered').map(({ peer }) => peer));
  victim.kill();
  await victim.exited;
  await network.until('the peers notice', () =>
    peers.every((peer) => {
      const lost = network.records(peer, 'seed-lost').some(({ seed }) => seed === victim.address);
      return lost || !before.has(peer.address);
    }),
  );
  const again = await network.startSeed(victim.address);
  await network.until('it lists them again', () => {
    const listed = new Set(network.records(again, 'listed').map(({ peer }) => peer));
    return [...before].every((peer) => listed.has(peer as string));
  });
});

test('A12: with --detect fast every seed removes a killed peer once, without waiting for the liveness interval', async () => {
  network = new RealNetwork();
  await network.startSeeds(3);
  const flags = ['--liveness-interval', '1h', '--detect', 'fast', '--gossip-count', '1', '--quiet'];
  const peers = await network.startPeers(6, flags);
  await network.untilFormed(peers, 4);
  const [victim, ...others] = peers as [NodeProcess, ...NodeProcess[]];
  const listing = network.seeds.filter((seed) =>
    network.records(seed, 'listed').some(({ peer }) => peer === victim.address),
  );
  expect(network.records(victim, 'peer-started')).toMatchObject([{ detect: 'fast' }]);
  victim.kill();
  await network.until('every seed that lists it removes it', () =>
    listing.every((seed) => network.records(seed, 'removed').length > 0),
  );
  const isOfVictim = ({ neighbor }: { readonly neighbor: string }) => neighbor === victim.address;
  await network.until('its other neighbors notice, and the seeds receive all reports', () => {
    const neighbors = others.filter((peer) => network.records(peer, 'neighbor').some(isOfVictim));
    const reports = others.flatMap((peer) => network.records(peer, 'dead-reported'));
    const heard = network.seeds.flatMap((seed) => network.records(seed, 'dead-reported'));
    return (
      neighbors.every((peer) => network.records(peer, 'neighbor-lost').some(isOfVictim)) &&
      reports.every(({ message }) => heard.some((record) => record.message === message))
    );
  });
  const removed = network.seeds.map((seed) =>
    network.records(seed, 'removed').map(({ peer }) => peer),
  );
  expect(removed).toEqual(
    network.seeds.map((seed) => (listing.includes(seed) ? [victim.address] : [])),
  );
});

test('A11: a suspended peer is reported and removed, and registers again by itself when it is resumed', async () => {
  network = new RealNetwork();
  await network.startSeeds(3);
  const peers = await network.startPeers(6, [...quick, '--gossip-count', '0']);
  await network.untilFormed(peers, 4);
  const [victim, ...others] = peers as [NodeProcess, ...NodeProcess[]];
  victim.suspend();
  const stoppedMs = Date.now();
  const listing = network.seeds.filter((seed) =>
    network.records(seed, 'listed').some(({ peer }) => peer === victim.address),
  );
  await network.until('every seed removes it', () =>
    listing.every((seed) =>
      network.records(seed, 'removed').some(({ peer }) => peer === victim.address),
    ),
  );
  victim.resume();
  const continuedMs = Date.now();
  await network.until('a majority of the seeds lists it again', () => {
    const again = network.seeds.filter((seed) =>
      network
        .entriesOf(seed, 'listed')
        .some(
          ({ wallMs, record }) =>
            record.event === 'listed' && record.peer === victim.address && wallMs > stoppedMs,
        ),
    );
    return again.length >= 2;
  });
  await network.until('all others receive its messages', () =>
    others.every((peer) =>
      network
        .entriesOf(peer, 'gossip-received')
        .some(
          ({ wallMs, record }) =>
            record.event === 'gossip-received' &&
            wallMs > continuedMs &&
            record.message.includes(`:${victim.address}:`),
        ),
    ),
  );
  expect(network.records(victim, 'dead-reported'), 'it reports no peer').toEqual([]);
  for (const seed of network.seeds) {
    const removed = network.records(seed, 'removed').map(({ peer }) => peer);
    expect(new Set([...removed, victim.address])).toEqual(new Set([victim.address]));
  }
});

test.each(['tcp', 'tls'])(
  'A16: over %s, peers ask witnesses before they report a suspended peer',
  async (transport) => {
    network = new RealNetwork();
    await network.startSeeds(3, ['--transport', transport]);
    const flags = [...quick, '--transport', transport, '--indirect-probes', 'on'];
    const peers = await network.startPeers(4, flags);
    await network.untilFormed(peers, 3);
    const [victim, ...others] = peers as [NodeProcess, ...NodeProcess[]];
    expect(network.records(victim, 'peer-started')).toMatchObject([{ indirectProbes: 'on' }]);
    victim.suspend();
    await network.until('all others report it', () =>
      others.every((peer) => network.records(peer, 'dead-reported').length > 0),
    );
    for (const peer of others) {
      const witnesses = others.filter((other) => other !== peer);
      const answers = witnesses.map(({ address: from }) => {
        return { event: 'witness-answered', neighbor: victim.address, answer: 'silent', from };
      });
      expect(network.records(peer, 'witness-answered')).toEqual(expect.arrayContaining(answers));
      expect(network.records(peer, 'dead-reported')).toMatchObject([{ peer: victim.address }]);
    }
  },
);
