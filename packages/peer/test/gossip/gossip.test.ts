import { LIMITS } from '@hearsay/common/limits';
import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import {
  lastRecordOf,
  recordsOf,
  type TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  peerWithDialers,
  quietSettings,
  type ScriptedDialer,
  ScriptedListener,
  sha256,
} from '../helpers/scripted-nodes.js';

/** A classic neighbor: it sent a connect request, and listens for connections with messages. */
function addClassic(
  cluster: TestCluster,
  peer: SimulatedProcess<Peer>,
  id: string,
): ScriptedListener {
  cluster.simulator.connect(peer.address).send(`New Connect Request From:${id}`);
  const listener = new ScriptedListener(cluster.simulator, id, acceptingClassicPeer(id));
  cluster.simulator.run({ forMs: 200 });
  return listener;
}

describe('receiving messages', () => {
  test('A8, A14: the first copy is logged once, with sender and SHA-256; later copies are counted', () => {
    const { simulator, peer, dialers } = peerWithDialers(3, quietSettings);
    const message = dialers[0].message(1);
    dialers[0].sendLine(message);
    simulator.run({ forMs: 10 });
    dialers[1].sendLine(message);
    dialers[0].sendLine(message);
    simulator.run({ forMs: 2_000 });
    expect(recordsOf(peer, 'gossip-received')).toEqual([
      { event: 'gossip-received', message, hash: sha256(message), from: '127.0.0.1:7001' },
    ]);
    expect(lastRecordOf(peer, 'peer-status')).toMatchObject({ received: 1, duplicates: 2 });
  });

  test('A8, A9: a message goes to every neighbor except its sender and author, once per connection and direction', () => {
    const { simulator, dialers } = peerWithDialers(5, quietSettings);
    const [sender, author, ...others] = dialers;
    const message = author.message(1);
    sender.sendLine(message);
    simulator.run({ forMs: 10 });
    // Simultaneous copies from all neighbors, each twice.
    for (const dialer of [...dialers, ...dialers]) dialer.sendLine(message);
    simulator.run({ forMs: 1_000 });
    const copies = (dialer: ScriptedDialer) =>
      dialer.gossip.filter((text) => text === message).length;
    expect([copies(sender), copies(author)]).toEqual([0, 0]);
    expect(others.map(copies)).toEqual([1, 1, 1]);
  });

  test('A9: it is not sent back to neighbors that send it at the same moment', () => {
    const { simulator, peer, dialers } = peerWithDialers(4, quietSettings);
    const [first, second, ...others] = dialers;
    const message = first.message(1);
    first.sendLine(message);
    second.sendLine(message);
    simulator.run({ forMs: 1_000 });
    const copies = (dialer: ScriptedDialer) =>
      dialer.gossip.filter((text) => text === message).length;
    expect([copies(first), copies(second)]).toEqual([0, 0]);
    expect(others.map(copies)).toEqual([1, 1]);
    peer.interrupt();
    simulator.run({ forMs: 1 });
    const entry = recordsOf(peer, 'ml-entry').find((row) => row.message === message);
    expect(entry?.sentTo).toEqual(['127.0.0.1:7003', '127.0.0.1:7004']);
  });

  test.each([
    ['leaves', (peer: SimulatedProcess<Peer>) => peer.type('/leave')],
    ['is ended', (peer: SimulatedProcess<Peer>) => peer.interrupt()],
  ])('A8: it is still forwarded if the peer %s at the same moment', (_, end) => {
    const { simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const message = dialers[0].message(1);
    peer.suspend();
    dialers[0].sendLine(message);
    simulator.run({ forMs: 100 });
    end(peer);
    simulator.run({ forMs: 100 });
    peer.resume();
    simulator.run({ forMs: 100 });
    expect(dialers[1].gossip).toContain(message);
  });

  test('A9: an own message is not sent to neighbors that sent a copy of it, and to none twice', () => {
    const { simulator, dialers } = peerWithDialers(3);
    simulator.run({ forMs: 500 });
    const [own = ''] = dialers[0].gossip;
    for (const dialer of dialers) dialer.sendLine(own);
    simulator.run({ forMs: 400 });
    expect(dialers.map((dialer) => dialer.gossip.filter((text) => text === own).length)).toEqual([
      1, 1, 1,
    ]);
  });

  test.each([
    ['a text beyond ASCII', ':GOSSIP1:grüße 😀 \u2028 \u0085'],
    ['odd spacing and colons', ':GOSSIP1:  a : b ::  '],
    ['a number without a title', ':7'],
    ['leading zeros', ':GOSSIP007'],
  ])('A8: it is forwarded byte for byte: %s', (_, rest) => {
    const { simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const message = `${(simulator.wallMs / 1_000).toFixed(7)}:127.0.0.1:7009${rest}`;
    dialers[0].sendLine(message);
    simulator.run({ forMs: 10 });
    expect(dialers[1].gossip).toEqual([message]);
    expect(recordsOf(peer, 'gossip-received')[0]?.hash).toBe(sha256(message));
  });

  test('A8: a line that ends with CRLF is the same message without it', () => {
    const { simulator, dialers } = peerWithDialers(2, quietSettings);
    const message = dialers[0].message(1);
    dialers[0].sendLine(`${message}\r`);
    simulator.run({ forMs: 10 });
    expect(dialers[1].gossip).toEqual([message]);
  });

  test('A8: classic neighbors get it too, without a line end, each over a new connection', () => {
    const { cluster, simulator, peer, dialers } = peerWithDialers(1, quietSettings);
    const listener = addClassic(cluster, peer, '127.0.0.1:7101');
    const messages = [1, 2, 3].map((number) => dialers[0].message(number));
    for (const message of messages) dialers[0].sendLine(message);
    simulator.run({ forMs: 100 });
    const got = listener.clients.map(({ received, ended }) => ({ received, ended }));
    expect(got.filter(({ received }) => messages.includes(received))).toHaveLength(3);
    expect(got.every(({ ended }) => ended)).toBe(true);
  });

  test('a message of three fields is forwarded to Hearsay neighbors and not to classic ones', () => {
    const { cluster, simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const listener = addClassic(cluster, peer, '127.0.0.1:7101');
    const message = `${(simulator.wallMs / 1_000).toFixed(3)}:127.0.0.1:4`;
    dialers[0].sendLine(message);
    simulator.run({ forMs: 200 });
    expect(dialers[1].gossip).toContain(message);
    expect(listener.texts().filter((text) => text === message)).toEqual([]);
    expect(recordsOf(peer, 'gossip-received')).toHaveLength(1);
  });

  test('gossip from a peer that is not a neighbor is accepted, and forwarded to all neighbors', () => {
    const { cluster, simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const listener = addClassic(cluster, peer, '127.0.0.1:7101');
    const message = `${(simulator.wallMs / 1_000).toFixed(3)}:127.0.0.1:7101:GOSSIP1`;
    const client = simulator.connect(peer.address, { fromIp: '127.0.0.9' });
    client.send(message);
    client.end();
    simulator.run({ forMs: 300 });
    expect(dialers.slice(0, 2).map((dialer) => dialer.gossip.includes(message))).toEqual([
      true,
      true,
    ]);
    expect(recordsOf(peer, 'gossip-received')).toMatchObject([
      { message, from: `127.0.0.9:${client.address.port}` },
    ]);
    // The classic neighbor is the author, so it does not get the message back.
    expect(listener.texts().filter((text) => text === message)).toEqual([]);
  });
});

describe('refused messages', () => {
  const refusals = (peer: SimulatedProcess<Peer>) =>
    recordsOf(peer, 'gossip-refused').map(({ reason }) => reason);

  test('a message in the peer’s own name that it did not send is refused, logged and not forwarded', () => {
    const { simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const forged = `${(simulator.wallMs / 1_000).toFixed(3)}:127.0.0.1:6001:GOSSIP99`;
    dialers[0].sendLine(forged);
    simulator.run({ forMs: 10 });
    expect(recordsOf(peer, 'gossip-refused')).toEqual([
      {
        event: 'gossip-refused',
        message: forged,
        reason: "in this peer's name",
        from: '127.0.0.1:7001',
      },
    ]);
    expect(dialers[1].gossip).toEqual([]);
    expect(recordsOf(peer, 'gossip-received')).toEqual([]);
  });

  test.each([
    ['clockSkewMs', LIMITS.clockSkewMs, 1_000, 'from the future (301 s ahead of our clock)'],
    ['messageWindowMs', -LIMITS.messageWindowMs, -1_000, 'too old (601 s behind our clock)'],
  ])(
    '%s: a message at the limit and a second inside it is accepted, a second beyond it is refused',
    (_, boundMs, beyondMs, reason) => {
      const { simulator, peer, dialers } = peerWithDialers(2, quietSettings);
      // Just before a full second, so that the message arrives exactly at the limit.
      simulator.run({ forMs: 1_000 - (simulator.wallMs % 1_000) - 1 });
      const stampOf = (aheadMs: number) => ((simulator.wallMs + 1 + aheadMs) / 1_000).toFixed(3);
      const say = (aheadMs: number, number: number) =>
        dialers[0].sendLine(`${stampOf(aheadMs)}:127.0.0.1:7009:GOSSIP${number}`);
      say(boundMs, 1);
      say(boundMs - beyondMs, 2);
      simulator.run({ forMs: 1 });
      expect(refusals(peer)).toEqual([]);
      expect(recordsOf(peer, 'gossip-received')).toHaveLength(2);
      simulator.run({ forMs: 999 });
      say(boundMs + beyondMs, 3);
      simulator.run({ forMs: 1 });
      expect(refusals(peer)).toEqual([reason]);
      expect(dialers[1].gossip.filter((text) => text.includes(':7009:'))).toHaveLength(2);
    },
  );

  test('messageHashesMax: a flood that evicts the whole message list does not stop the peer’s own messages', () => {
    const { simulator, peer, dialers } = peerWithDialers(
      2,
      { limits: { messageHashesMax: 1_024 } },
      true,
    );
    for (let n = 1; n <= 1_500; n += 1)
      dialers[0].sendLine(dialers[0].message(n, LIMITS.clockSkewMs - 5));
    simulator.run({ forMs: 12_000 });
    expect(recordsOf(peer, 'gossip-made')).toHaveLength(10);
    expect(lastRecordOf(peer, 'peer-status')?.ml).toBe(1_024);
  });
});

describe('connections to a classic neighbor', () => {
  /** `messages` texts for a classic neighbor that accepts no connection at the moment. */
  function burst(messages: number, limits: TestClusterOptions['limits']) {
    const { cluster, simulator, peer, dialers } = peerWithDialers(1, {
      ...quietSettings,
      ...(limits && { limits }),
    });
    const id = '127.0.0.1:7101';
    simulator.connect(peer.address).send(`New Connect Request From:${id}`);
    simulator.run({ forMs: 1_000 });
    const openedAtMs: number[] = [];
    const got: string[] = [];
    simulator.listen(
      { ip: '127.0.0.1', port: 7_101 },
      { onAccept: () => openedAtMs.push(simulator.nowMs), onData: (_, text) => got.push(text) },
    );
    for (let n = 1; n <= messages; n += 1) dialers[0].sendLine(dialers[0].message(n));
    cluster.simulator.run({ forMs: 5_000 });
    const gossip = got.filter((text) => text.includes(':7001:GOSSIP'));
    // Each takes a round trip, and those of one round are opened at the same moment.
    const most = Math.max(
      ...openedAtMs.map((ms) => openedAtMs.filter((other) => other === ms).length),
    );
    return { most, delivered: gossip.length };
  }

  test.each([
    [2, 2],
    [3, 3],
    [4, 3],
  ])(
    'classicConnectionsMax: %d messages use at most so many connections at a time: %d',
    (messages, most) => {
      expect(burst(messages, { classicConnectionsMax: 3 })).toMatchObject({
        most,
        delivered: messages,
      });
    },
  );

  test.each([
    [6, 6],
    [7, 7],
    [8, 7],
  ])(
    'classicQueueMax: five may wait besides two in progress: of %d messages %d arrive',
    (messages, delivered) => {
      const limits = { classicConnectionsMax: 2, classicQueueMax: 5 };
      expect(burst(messages, limits)).toMatchObject({ delivered });
    },
  );
});
