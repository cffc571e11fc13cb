/** Which nodes a peer lets in: network names, closed networks and forgotten keys. */
import { idAt, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { errorOf } from '../../../service/test/helpers/agent-cluster.js';
import { LanCluster } from '../../../service/test/helpers/lan-cluster.js';
import { conflictIn, peerDefaults } from '../../src/settings/options.js';

const closed = { transport: 'tls', secretFile: 'secret' } as const;

describe('--network', () => {
  test.each([
    ['a', 'b'],
    ['a', 'ab'],
    ['a', undefined],
    [undefined, 'b'],
  ])('keeps %s and %s apart when an address is reused, and both sides say why', (one, other) => {
    const cluster = new LanCluster().form(2, { network: one });
    cluster.peerAt(2).kill();
    cluster.join(2, 'stranger', [1], { network: other }).wait(50_000);
    expect(cluster.listAt(1)).toEqual(['m1 alive', 'm2 dead']);
    expect(cluster.listAt(2)).toEqual(['stranger alive']);
    for (const port of [1, 2]) {
      const refusals = recordsOf(cluster.peerAt(port), 'not-admitted');
      expect(refusals.map(({ reason, dialedBy }) => `${reason} ${dialedBy}`).sort()).toEqual([
        'other-network it',
        'other-network us',
      ]);
      expect(recordsOf(cluster.peerAt(port), 'dropped')).toEqual([]);
    }
  });

  test('connects peers of one name, even if each byte arrives alone', () => {
    const cluster = new LanCluster({ chunkBytes: 1 }).form(3, { network: 'shop' });
    expect(cluster.listAt(3)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
  });

  test('keeps peers apart that share seeds without a name, which list them all', () => {
    const cluster = new TestCluster().startSeeds();
    const peers = ['a', 'a', 'b', 'b', undefined].map((network) => cluster.startPeer({ network }));
    cluster.simulator.run({ forMs: 30_000 });
    const neighbors = peers.map(({ address }) => cluster.neighborsOf(address.port));
    expect(neighbors).toEqual([[idAt(6002)], [idAt(6001)], [idAt(6004)], [idAt(6003)], []]);
    const client = cluster.simulator.connect(cluster.addressOf(6001));
    cluster.simulator.run({ forMs: 100 });
    const stamp = cluster.simulator.wallMs / 1_000;
    client.send(`Liveness Request:${stamp}:127.0.0.1:9\n${stamp}:127.0.0.1:9:GOSSIP1:foreign\n`);
    cluster.simulator.run({ forMs: 100 });
    const received = recordsOf(cluster.peerAt(6001), 'gossip-received');
    expect(received.filter(({ message }) => !message.includes(idAt(6002)))).toEqual([]);
  });

  test('keeps a peer from registering with the seeds of another network', () => {
    const cluster = new TestCluster({ seed: { network: 'a' } }).startSeeds();
    const [member, stranger] = ['a', 'b'].map((network) => cluster.startPeer({ network }));
    cluster.simulator.run({ forMs: 10_000 });
    const registered = [...cluster.seeds.values()].flatMap((one) => recordsOf(one, 'registered'));
    expect(registered.map(({ peer }) => peer)).toEqual([member?.id, member?.id]);
    expect(stranger && recordsOf(stranger, 'not-admitted')).not.toEqual([]);
  });
});

describe('a new key at a known address', () => {
  function restartedWithNewKey(given: Parameters<LanCluster['form']>[1]) {
    const cluster = new LanCluster().form(2, given);
    cluster.peerAt(2).interrupt();
    return cluster.wait(1_000).join(2, 'm2', [1], given).wait(20_000);
  }

  test('is accepted in a closed network, with its messages', () => {
    const cluster = restartedWithNewKey(closed);
    expect(cluster.toldAt(1)).toEqual(['left m2', 'join m2']);
    cluster.publish(2, 'back');
    expect(cluster.wait(100).agent(1).counts.delivered).toBe(1);
  });

  test('is refused in an open network, which tells the peer why, until the key is forgotten', () => {
    const cluster = restartedWithNewKey({ transport: 'tls' });
    expect(cluster.toldAt(1)).toEqual(['left m2']);
    expect(recordsOf(cluster.peerAt(2), 'neighbor-refused')[0]).toMatchObject({
      reason: expect.stringMatching(/^another key/),
      remedy: expect.stringContaining(`hearsay forget ${idAt(2)}`),
    });
    const forgotten = { address: idAt(2), wasKnown: true };
    expect(cluster.agent(1).forget(idAt(2))).toEqual({ ok: true, value: forgotten });
    expect(cluster.wait(100).toldAt(1)).toEqual(['left m2', 'join m2']);
    expect(cluster.agent(1).forget(idAt(9))).toMatchObject({ value: { wasKnown: false } });
    expect(errorOf(cluster.agent(1).forget('web'))?.code).toBe('INVALID_OPTION');
  });
});

test('the members of a closed network may share one certificate', () => {
  const cluster = new LanCluster().form(3, { transport: 'tls', ca: 'ca.pem', key: 'shared' });
  expect(cluster.listAt(3)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
});

test('a query carries the key that has signed it', () => {
  const cluster = new LanCluster().form(2, closed);
  cluster.agent(2).respond(({ signer }, reply) => {
    reply({ text: `${signer}` });
    return true;
  });
  const answer = cluster.ask(1, 'who').answers.find(({ name }) => name === 'm2');
  expect(answer?.text).toBe(cluster.peerAt(1).fingerprint);
});

test.each([
  [{ secret: 'x', transport: 'udp' }, '--transport udp is not encrypted'],
  [{ ca: 'ca.pem', share: 'files' }, '--share is not encrypted'],
  [{ network: 'a', transport: 'udp' }, '--network and --transport udp exclude each other'],
] as const)('%o is refused, since datagrams would bypass the check', (given, problem) => {
  expect(conflictIn({ ...peerDefaults, ...given })).toContain(problem);
});
