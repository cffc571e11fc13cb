/** Hearsay's adaptations to classic programs, and loopback addresses, with an IP for each node. */
import { Random } from '@hearsay/common/random';
import { Seed } from '@hearsay/seed/seed';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import {
  recordsOf,
  TestCluster,
  testSigner,
  toAddress,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  neighborsOf,
  registeringAddress,
  type Script,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const seedId = '10.0.0.1:5001';
const otherSeedId = '10.0.0.2:5001';
const peerId = '10.0.0.3:6001';
const classicId = '10.0.0.4:6001';
const otherId = '10.0.0.5:6001';

class Lab extends TestCluster {
  override readonly seedAddresses;

  constructor(...seeds: string[]) {
    super();
    this.seedAddresses = seeds.map(toAddress);
  }

  listen(id: string, script: Script = acceptingClassicPeer(id)): ScriptedListener {
    return new ScriptedListener(this.simulator, id, script);
  }

  /** Sends a text over a new connection from the IP of `from`, and lets a second pass. */
  send(from: string, to: string, text: string): RawClient {
    const client = this.simulator.connect(toAddress(to), { fromIp: toAddress(from).ip });
    client.send(text);
    this.simulator.run({ forMs: 1_000 });
    return client;
  }

  /** Starts a classic peer, and lets it register with the first seed. */
  join(id: string): ScriptedListener {
    const peer = this.listen(id);
    this.send(id, seedId, id);
    return peer;
  }

  get listed() {
    return this.seeds.get(seedId)?.node.listedPeers;
  }

  get timestamp(): string {
    return (this.simulator.wallMs / 1_000).toFixed(3);
  }
}

describe('a Hearsay seed', () => {
  test.each([
    '10.0.0.4:6001',
    '0.0.0.0:6001',
    '127.0.0.1:6001',
    '127.0.1.1:6001',
    '192.168.0.9:6001',
    ':6001',
    "('127.0.0.1', 6001)",
    '127.0.0.1:6001:0',
    '0.0.0.0:6001\n',
    '127.0.0.1:6001\n',
    '127.0.1.1:6001\r\n',
  ])('A3: lists a classic peer at its real IP if it registers as %j', (text) => {
    const lab = new Lab(seedId).startSeeds();
    lab.listen(classicId, text.endsWith('\n') ? acceptingPeer(classicId) : undefined);
    expect(lab.send(classicId, seedId, text).received).toContain(classicId);
    expect(lab.listed).toEqual([classicId]);
  });

  test.each([
    [classicId, `${peerId},${otherId},${classicId},${classicId}`],
    ['10.0.0.3:6002', `${peerId},${otherId},${peerId},10.0.0.3:6002`],
    ['10.0.0.30:6001', `${peerId},${otherId},10.0.0.30:6001,10.0.0.30:6001`],
  ])('A4: ends the list for the classic peer %s with two items that have its IP', (id, list) => {
    const lab = new Lab(seedId).startSeeds();
    for (const other of [peerId, otherId]) lab.join(other);
    expect(lab.send(id, seedId, id).received).toBe(list);
  });

  test('A4: sends a numbered list with the IP of each peer', () => {
    const lab = new Lab(seedId).startSeeds();
    lab.join(otherId);
    const { received } = lab.send(classicId, seedId, '127.0.0.1:6001:0');
    expect(received).toBe(`${otherId}:0;${classicId}:0;${classicId}:0`);
  });

  test('A12: removes only the dead peer after a report without ports, and tells a classic seed', () => {
    const lab = new Lab(seedId, otherSeedId);
    lab.startSeed(toAddress(seedId));
    const classicSeed = lab.listen(otherSeedId, () => undefined);
    lab.join(classicId);
    lab.join(otherId).kill();
    for (const ip of ['10.0.0.4', '10.0.0.5'])
      lab.send(peerId, seedId, `Dead Node:${ip}:${lab.timestamp}:10.0.0.3`);
    expect(lab.listed).toEqual([classicId]);
    expect(classicSeed.texts()).toEqual([expect.stringMatching(/^Dead Node:10\.0\.0\.5:/)]);
  });
});

describe('a Hearsay peer', () => {
  /** It lists the IP of the socket, as classic seeds do. */
  function classicSeed(...others: string[]): Script {
    return (text, { remote }) => {
      const port = registeringAddress(text)?.split(':')[1];
      return port && [...others, `${remote.ip}:${port}`].join(',');
    };
  }

  test('A3, A5, A7, A11: registers once with a classic seed, serves classic peers, and reports one', () => {
    const lab = new Lab(seedId);
    const seed = lab.listen(seedId, classicSeed(classicId, otherId));
    const [live, dying] = [lab.listen(classicId), lab.listen(otherId)];
    const peer = lab.startPeer({}, peerId);
    lab.simulator.run({ forMs: 5_000 });
    expect(neighborsOf(peer).toSorted()).toEqual([classicId, otherId]);
    expect(live.texts()).toContainEqual(expect.stringMatching(/:10\.0\.0\.3:6001:GOSSIP1$/));
    dying.kill();
    lab.simulator.run({ forMs: 10_000 });
    expect(seed.texts()).toEqual([
      `${peerId}:Hearsay/1`,
      expect.stringMatching(/^Dead Node:10\.0\.0\.5:6001:[\d.]+:10\.0\.0\.3:6001$/),
    ]);
  });

  test.each([
    '10.0.0.4:6001',
    '0.0.0.0:6001',
    '127.0.0.1:6001',
    ':6001',
    '127.0.0.1:6001:3',
    '127.0.0.1:6001\n',
  ])('A5: knows a classic peer by its real IP if it connects as %j', (announced) => {
    const lab = new Lab(seedId).startSeeds();
    lab.listen(classicId);
    const peer = lab.startPeer({}, peerId);
    lab.send(classicId, peerId, `New Connect Request From:${announced}`);
    expect(recordsOf(peer, 'neighbor')).toMatchObject([{ neighbor: classicId }]);
  });

  test('A8, A10: forwards classic gossip unless it lacks a port, and answers a request without one', () => {
    const lab = new Lab(seedId);
    lab.listen(seedId, classicSeed(classicId, otherId));
    const [author, other] = [lab.listen(classicId), lab.listen(otherId)];
    const peer = lab.startPeer({ gossipIntervalMs: 3_600_000 }, peerId);
    lab.simulator.run({ forMs: 2_000 });
    const stamp = `${lab.timestamp}5`;
    const messages = [`${stamp}:${classicId}:GOSSIP1`, `${stamp}:10.0.0.4:2`];
    for (const message of messages) lab.send(classicId, peerId, message);
    expect(recordsOf(peer, 'gossip-received')).toHaveLength(2);
    expect([author.texts(stamp), other.texts(stamp)]).toEqual([[], [messages[0]]]);
    const { received } = lab.send(classicId, peerId, `Liveness Request:${stamp}:10.0.0.4`);
    expect(received).toBe(`Liveness Reply:${stamp}:10.0.0.4:${peerId}`);
  });

  test('A3, A5: drops the marker for a classic seed and a classic peer that hang up on it', () => {
    const strict =
      (script: Script): Script =>
      (text, client) =>
        text.endsWith(':Hearsay/1') ? void client.end() : script(text, client);
    const lab = new Lab(seedId);
    lab.listen(seedId, strict(classicSeed(classicId)));
    lab.listen(classicId, strict(acceptingClassicPeer(classicId)));
    const peer = lab.startPeer({}, peerId);
    lab.runUntil(() => recordsOf(peer, 'neighbor').length > 0);
    expect(recordsOf(peer, 'neighbor')).toMatchObject([{ neighbor: classicId, kind: 'classic' }]);
  });

  test('over UDP forwards the datagram of a classic program to another with the same port', () => {
    const cluster = new TestCluster({ ipOf: () => '10.0.0.3' });
    const [author, other] = [toAddress(classicId), toAddress(otherId)];
    const received: string[] = [];
    const socket = cluster.simulator.listen(author, { onAccept: (client) => client.reset() });
    cluster.simulator.listen(other, {
      onAccept: (client) => client.reset(),
      onDatagram: (_, bytes) => received.push(Buffer.from(bytes).toString()),
    });
    const peer = cluster.startWithoutSeeds(6001, {
      neighbors: [author, other],
      udp: { secret: 'secret', name: peerId, utcOffsetMsAt: () => 0 },
      settings: { transport: 'udp', refusesClassic: true },
    });
    cluster.simulator.run({ forMs: 3_000 });
    const time = new Date(cluster.simulator.wallMs).toLocaleString('en-GB', { timeZone: 'UTC' });
    const text = `${time.replace(',', '')}hello`;
    socket.sendDatagram(peer.address, text);
    cluster.simulator.run({ forMs: 1_000 });
    expect(recordsOf(peer, 'gossip-received')).toMatchObject([{ text: 'hello', from: classicId }]);
    expect(received).toEqual([text]);
  });

  test('A11: with the literal format reports a peer by its IP alone to a classic seed', () => {
    const lab = new Lab(seedId);
    const seed = lab.listen(seedId, classicSeed(classicId));
    const dying = lab.listen(classicId);
    lab.startPeer({ format: 'literal' }, peerId);
    lab.simulator.run({ forMs: 3_000 });
    dying.kill();
    lab.simulator.run({ forMs: 10_000 });
    expect(seed.texts('Dead')).toEqual([
      expect.stringMatching(/^Dead Node:10\.0\.0\.4:[\d.]+:10\.0\.0\.3$/),
    ]);
  });
});

describe('a peer on loopback', () => {
  const localId = '127.0.0.1:6009';

  test.each(['', ':Hearsay/1'])("is only in the seed's lists for its own machine (%s)", (tag) => {
    const lab = new Lab(seedId).startSeeds();
    for (const id of [localId, otherId]) lab.join(id);
    const listAt = (id: string) => lab.send(id, seedId, id + tag).received;
    for (const id of ['127.0.0.1:7000', '10.0.0.1:7000']) expect(listAt(id)).toContain(localId);
    expect(listAt(classicId)).toContain(otherId);
    expect(listAt(classicId)).not.toContain(localId);
  });

  test('is hidden by a seed that listens on all IPs and has a loopback line in the config', () => {
    const lab = new Lab('127.0.0.1:5001');
    lab.startSeed(toAddress('127.0.0.1:5001'), { host: '0.0.0.0' });
    lab.startPeer({}, localId);
    lab.simulator.run({ forMs: 1_000 });
    const { received } = lab.send(classicId, '127.0.0.1:5001', `${classicId}\n`);
    expect(received).toBe(`${classicId}\n`);
  });

  test('is not reported to the seed of another machine', () => {
    const lab = new Lab(seedId, otherSeedId).startSeeds();
    lab.join(localId).kill();
    lab.send('127.0.0.1:7000', seedId, `Dead Node:${localId}:${lab.timestamp}:127.0.0.1:7000`);
    const reports = lab.seeds.values().map((seed) => recordsOf(seed, 'dead-reported').length);
    expect([lab.listed, [...reports]]).toEqual([[], [1, 0]]);
  });

  test('is not proposed to the voting seed of another machine', () => {
    const lab = new Lab(seedId, otherSeedId);
    const seeds = lab.seedAddresses.map((self, index) => {
      const majority = { signer: testSigner(self.ip), seedCount: 2 };
      const parts = { self, seeds: lab.seedAddresses, random: new Random(index), majority };
      return lab.simulator.spawn(
        self,
        (runtime) => new Seed({ ...parts, runtime, settings: {} }),
        'seed',
      );
    });
    lab.simulator.run({ forMs: 2_000 });
    for (const id of [localId, otherId]) lab.join(id);
    const voted = seeds.map((seed) => recordsOf(seed, 'voted').map(({ peer }) => peer));
    expect(voted).toEqual([[localId, otherId], [otherId]]);
  });

  test('is not named to another machine that joins through its neighbor', () => {
    const lab = new Lab(seedId).startSeeds();
    for (const id of [localId, otherId]) lab.join(id);
    const peer = lab.startPeer({}, '10.0.0.1:6001');
    lab.runUntil(() => neighborsOf(peer).length === 2);
    const { received } = lab.send(classicId, '10.0.0.1:6001', `${classicId}\n`);
    expect(received).toContain(`\n${otherId},${classicId}\n`);
  });
});
