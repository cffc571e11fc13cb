import { LIMITS } from '@hearsay/common/limits';
import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  peerWithDialers,
  quietSettings,
  ScriptedDialer,
  sha256,
} from '../helpers/scripted-nodes.js';

/** The times at which messages were created, in milliseconds after the first neighbor connected. */
function madeAtMs(peer: SimulatedProcess<Peer>): number[] {
  const first = peer.records.find(({ record }) => record.event === 'neighbor')?.wallMs ?? 0;
  return peer.records
    .filter(({ record }) => record.event === 'gossip-made')
    .map(({ wallMs }) => wallMs - first);
}

describe('creating messages', () => {
  test('A7: the first is sent gossipSettleMs after the first neighbor, then one per interval, ten in all', () => {
    const { simulator, peer, dialers } = peerWithDialers(1);
    simulator.run({ forMs: 60_000 });
    const expected = Array.from({ length: 10 }, (_, n) => PEER_LIMITS.gossipSettleMs + 1_000 * n);
    expect(madeAtMs(peer)).toEqual(expected);
    expect(dialers[0].gossip).toEqual(recordsOf(peer, 'gossip-made').map(({ message }) => message));
    expect(dialers[0].gossip[0]).toMatch(/^\d{10}\.\d{3}:127\.0\.0\.1:6001:GOSSIP1$/);
    expect(dialers[0].gossip[9]).toMatch(/:GOSSIP10$/);
  });

  test('A7, A8: each is logged with its hash and the number of neighbors that it was sent to', () => {
    const { simulator, peer } = peerWithDialers(3);
    simulator.run({ forMs: 500 });
    const [made] = recordsOf(peer, 'gossip-made');
    expect(made).toEqual({
      event: 'gossip-made',
      message: made?.message,
      hash: sha256(made?.message ?? ''),
      neighbors: 3,
    });
  });

  test('A7: a hundred messages do not drift, although the timer is late now and then', () => {
    const { simulator, peer } = peerWithDialers(1, { peer: { gossipCount: 0 } });
    simulator.run({ forMs: PEER_LIMITS.gossipSettleMs - 60 });
    for (let n = 0; n <= 100; n += 1) {
      // Every tenth message is due while the process is paused.
      if (n % 10 === 3) peer.suspend();
      simulator.run({ forMs: 200 });
      peer.resume();
      simulator.run({ forMs: 800 });
    }
    const made = madeAtMs(peer);
    expect(made).toHaveLength(101);
    const lateMs = made.map((ms, n) => ms - (PEER_LIMITS.gossipSettleMs + 1_000 * n));
    expect(lateMs.filter((ms) => ms !== 0)).toHaveLength(10);
    expect(Math.max(...lateMs)).toBeLessThan(200);
  });

  test('A7: a process that was paused does not catch up in a burst', () => {
    const { simulator, peer } = peerWithDialers(1, {
      peer: { gossipCount: 0, livenessIntervalMs: 100_000 },
    });
    simulator.run({ forMs: 2_500 });
    peer.suspend();
    simulator.run({ forMs: 20_000 });
    peer.resume();
    simulator.run({ forMs: 10 });
    const made = madeAtMs(peer);
    expect(made).toHaveLength(4);
    simulator.run({ forMs: 5_000 });
    const after = madeAtMs(peer).slice(3);
    expect(after.slice(1).map((ms, n) => ms - (after[n] as number))).toEqual(
      after.slice(1).map(() => 1_000),
    );
  });

  test('A7: with a count of 0 messages are created without end', () => {
    const { simulator, peer } = peerWithDialers(1, { peer: { gossipCount: 0 } });
    simulator.run({ forMs: 300_500 });
    expect(madeAtMs(peer)).toHaveLength(301);
  });

  test('A7: a peer without neighbors creates none, and makes up for them later', () => {
    const { cluster, simulator, peer } = peerWithDialers(0);
    simulator.run({ forMs: 30_000 });
    expect(recordsOf(peer, 'gossip-made')).toEqual([]);
    const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7001');
    simulator.run({ forMs: 3_400 });
    expect(recordsOf(peer, 'gossip-made')).toHaveLength(4);
    dialer.client.reset();
    cluster.runUntil(() => recordsOf(peer, 'neighbor-lost').length === 1, 10_000);
    const madeByThen = recordsOf(peer, 'gossip-made').length;
    simulator.run({ forMs: 30_000 });
    expect(recordsOf(peer, 'gossip-made')).toHaveLength(madeByThen);
    new ScriptedDialer(simulator, peer, '127.0.0.1:7002');
    simulator.run({ forMs: 30_000 });
    expect(recordsOf(peer, 'gossip-made')).toHaveLength(10);
  });

  test('A7: typed messages continue the numbering, and do not count towards the ten', () => {
    const { simulator, peer, dialers } = peerWithDialers(1);
    simulator.run({ forMs: 2_500 });
    peer.type('hello: all');
    peer.type('again');
    simulator.run({ forMs: 30_000 });
    const texts = dialers[0].gossip.map((text) => text.split(':').slice(3).join(':'));
    expect(texts.slice(2, 6)).toEqual([
      'GOSSIP3',
      'GOSSIP4:hello: all',
      'GOSSIP5:again',
      'GOSSIP6',
    ]);
    expect(texts).toHaveLength(12);
  });

  test('messageBytesMax: a typed line may fill a message to 1,024 bytes and no more', () => {
    const { simulator, peer, dialers } = peerWithDialers(1, quietSettings);
    simulator.run({ forMs: 1_000 });
    // The last message is GOSSIP1; the next has a number of the same length.
    const headBytes = Buffer.byteLength(dialers[0].gossip[0] ?? '') + 1;
    for (const bytes of [1_023, 1_024]) {
      peer.type(`ü${'x'.repeat(bytes - headBytes - 2)}`);
      simulator.run({ forMs: 10 });
      expect(Buffer.byteLength(dialers[0].gossip.at(-1) ?? '')).toBe(bytes);
    }
    peer.type(`ü${'x'.repeat(1_025 - headBytes - 2)}`);
    simulator.run({ forMs: 10 });
    expect(peer.printed).toEqual(['not sent: 1 byte too long']);
    expect(dialers[0].gossip).toHaveLength(3);
    peer.type('short');
    simulator.run({ forMs: 10 });
    expect(dialers[0].gossip.at(-1)).toMatch(/:GOSSIP4:short$/);
  });

  test('a line typed without neighbors is kept, and the console says that no peer has received it', () => {
    const { simulator, peer } = peerWithDialers(0);
    peer.type('anybody?');
    simulator.run({ forMs: 10 });
    expect(peer.printed).toEqual(['no neighbors yet: no peer has received it']);
    expect(recordsOf(peer, 'gossip-made')).toMatchObject([{ neighbors: 0 }]);
  });
});

describe('the logged message list', () => {
  test('A14: at exit the newest rows are logged, each with hash, sender and receivers, then an end record', () => {
    const { simulator, peer, dialers } = peerWithDialers(2, quietSettings);
    const message = dialers[0].message(1);
    dialers[0].sendLine(message);
    simulator.run({ forMs: 1_000 });
    peer.interrupt('SIGINT');
    simulator.run({ forMs: 10 });
    const tail = peer.records.slice(-4).map(({ record }) => record);
    expect(tail).toEqual([
      { event: 'ml-size', entries: 2, shown: 2, windowMs: LIMITS.messageWindowMs },
      {
        event: 'ml-entry',
        hash: sha256(message),
        message,
        sentTo: ['127.0.0.1:7002'],
        from: '127.0.0.1:7001',
      },
      {
        event: 'ml-entry',
        hash: recordsOf(peer, 'gossip-made')[0]?.hash,
        message: recordsOf(peer, 'gossip-made')[0]?.message,
        sentTo: ['127.0.0.1:7001', '127.0.0.1:7002'],
        from: 'self',
      },
      { event: 'stopped', reason: 'SIGINT' },
    ]);
    expect(peer.hasExited).toBe(true);
  });

  test.each([
    [2, 2],
    [3, 3],
    [4, 3],
  ])('messageRowsMax: of %d entries %d rows are logged', (count, rows) => {
    const { simulator, peer, dialers } = peerWithDialers(1, {
      ...quietSettings,
      limits: { messageRowsMax: 3 },
    });
    for (let n = 1; n <= count; n += 1) dialers[0].sendLine(dialers[0].message(n));
    peer.type('/ml');
    simulator.run({ forMs: 50 });
    peer.type('/ml');
    simulator.run({ forMs: 50 });
    expect(recordsOf(peer, 'ml-size').map(({ entries, shown }) => [entries, shown])).toEqual([
      [0, 0],
      [count, rows],
    ]);
    expect(recordsOf(peer, 'ml-entry').map(({ message }) => message.split('GOSSIP')[1])).toEqual(
      Array.from({ length: rows }, (_, n) => String(count - rows + n + 1)),
    );
  });
});
