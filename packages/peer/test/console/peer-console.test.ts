import type { Peer } from '@hearsay/peer/peer';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { lastRecordOf, recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { helpLines } from '../../src/console/command-parser.js';
import {
  acceptingPeer,
  hearsaySeed,
  peerWithDialers,
  quietSettings,
  ScriptedDialer,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

/**
 * A peer with one scripted seed of two, one neighbor that it connected to, and one that connected
 * to it.
 */
function peerWithConsole() {
  const cluster = new TestCluster({ seeds: 2 });
  const { simulator } = cluster;
  const seed = new ScriptedListener(
    simulator,
    '127.0.0.1:5001',
    hearsaySeed('127.0.0.1:7001', '127.0.0.1:7009'),
  );
  const dialed = new ScriptedListener(simulator, '127.0.0.1:7001', acceptingPeer('127.0.0.1:7001'));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 100 });
  const dialer = new ScriptedDialer(simulator, peer, '127.0.0.1:7002');
  simulator.run({ forMs: 100 });
  const printedFor = (line: string): string[] => {
    const before = peer.printed.length;
    peer.type(line);
    simulator.run({ forMs: 0 });
    return peer.printed.slice(before);
  };
  return { cluster, simulator, seed, dialed, peer, dialer, printedFor };
}

describe('console commands', () => {
  test('/peers shows the neighbors, which end connected, their strikes, and the other known peers', () => {
    const { simulator, dialer, printedFor } = peerWithConsole();
    dialer.isAlive = false;
    simulator.run({ forMs: 2_500 });
    expect(printedFor('/peers')).toEqual([
      '2 neighbors',
      '127.0.0.1:7001  hearsay  connected by us  0/3 strikes',
      '127.0.0.1:7002  hearsay  connected to us  1/3 strikes',
      '1 other known: 127.0.0.1:7009',
    ]);
  });

  test('/seeds shows the registrations, how many are needed, and the state of the other seeds', () => {
    const { simulator, peer } = peerWithConsole();
    peer.type('/seeds');
    simulator.run({ forMs: 50 });
    const lines = peer.printed;
    expect(lines[0]).toBe('1 registered, 2 needed');
    expect(lines.slice(1).sort()).toEqual([
      '127.0.0.1:5001  registered  hearsay  lists 3',
      '127.0.0.1:5002  retrying',
    ]);
  });

  test('/help, /log and unknown commands are answered, empty lines are not', () => {
    const { printedFor } = peerWithConsole();
    expect(printedFor('/help')).toEqual(
      helpLines.filter((line) => /^(any|\/(peers|seeds|ml|leave|quit)) /.test(line)),
    );
    expect(printedFor('/log')).toEqual(['there is no log file']);
    expect(printedFor('/dance')).toEqual(['unknown command /dance. /help lists all commands']);
    const guess = 'Did you mean /peers?';
    expect(printedFor('/peer')).toEqual([
      `unknown command /peer. ${guess} /help lists all commands`,
    ]);
    expect(printedFor('   ')).toEqual([]);
  });

  test('/ml writes the message list to the log, and prints it if the log is not shown', () => {
    const { simulator, peer, printedFor } = peerWithConsole();
    simulator.run({ forMs: 200 });
    const [head, row, ...more] = printedFor('/ml');
    expect(head).toBe('1 message, the newest 1:');
    expect(row).toMatch(
      /^[0-9a-f]{64} {2}[\d.:]+:GOSSIP1 {2}from self {2}to 127\.0\.0\.1:7001 127\.0\.0\.1:7002$/,
    );
    expect(more).toEqual([]);
    expect(lastRecordOf(peer, 'ml-size')).toMatchObject({ entries: 1, shown: 1 });
    expect(lastRecordOf(peer, 'ml-entry')?.sentTo).toEqual(['127.0.0.1:7001', '127.0.0.1:7002']);
  });

  test('/quit stops at once: the message list is logged, and neighbors see a crash', () => {
    const { simulator, seed, peer, dialer, printedFor } = peerWithConsole();
    printedFor('/quit');
    expect(peer.hasExited).toBe(true);
    expect(peer.records.slice(-1)[0]?.record).toEqual({ event: 'stopped', reason: 'quit' });
    expect(recordsOf(peer, 'ml-size')).toHaveLength(1);
    simulator.run({ forMs: 1_000 });
    expect(seed.texts('Dead Node:')).toEqual([]);
    expect(dialer.client.ended).toBe(true);
  });

  test.each(['/quit', '/leave'])(
    '%s shows how many messages were dropped without a record',
    (line) => {
      const { simulator, peer, dialer, printedFor } = peerWithConsole();
      for (let n = 0; n < 30; n += 1) dialer.sendLine('nonsense');
      simulator.run({ forMs: 10 });
      printedFor(line);
      simulator.run({ forMs: 600 });
      expect(peer.hasExited).toBe(true);
      const written = recordsOf(peer, 'dropped').length;
      expect(written).toBeLessThan(30);
      // The additional one is the connect request to an unavailable peer.
      expect(recordsOf(peer, 'dropped-more').map(({ count }) => count + written)).toEqual([30]);
    },
  );
});

describe('/leave', () => {
  test('A11: stops listening, reports itself to its seeds, closes all connections and ends', () => {
    const { simulator, seed, peer, dialer, printedFor } = peerWithConsole();
    printedFor('/leave');
    simulator.run({ forMs: 20 });
    const late = simulator.connect(peer.address);
    simulator.run({ forMs: 20 });
    expect(late.failed).toBe('refused');
    expect(seed.texts('Dead Node:')).toEqual([
      expect.stringMatching(/^Dead Node:127\.0\.0\.1:6001:[\d.]+:127\.0\.0\.1:6001$/),
    ]);
    expect(recordsOf(peer, 'left')).toEqual([{ event: 'left', seeds: ['127.0.0.1:5001'] }]);
    expect(dialer.client.ended).toBe(true);
    expect(peer.hasExited).toBe(false);
    simulator.run({ forMs: 600 });
    expect(peer.hasExited).toBe(true);
    expect(seed.clients[0]?.ended).toBe(true);
    expect(peer.records.at(-1)?.record).toEqual({ event: 'stopped', reason: 'left' });
    // The seeds close the connections as requested.
    const events = peer.records.map(({ record }) => record.event);
    const afterwards = events.slice(events.indexOf('left'));
    for (const event of ['seed-lost', 'majority-lacking', 'union'] as const) {
      expect(afterwards).not.toContain(event);
    }
  });

  test('refuses connect requests on existing connections', () => {
    const { simulator, peer, printedFor } = peerWithConsole();
    const late = simulator.connect(peer.address);
    simulator.run({ forMs: 10 });
    printedFor('/leave');
    late.send('New Connect Request From:127.0.0.1:7003:Hearsay/1');
    simulator.run({ forMs: 10 });
    expect(late.received).toBe('New Connect Refused:leaving\n');
  });

  test('ignores a second /leave and further input', () => {
    const { simulator, seed, peer, printedFor } = peerWithConsole();
    printedFor('/leave');
    printedFor('/leave');
    printedFor('anybody still there?');
    simulator.run({ forMs: 600 });
    expect(seed.texts('Dead Node:')).toHaveLength(1);
    expect(recordsOf(peer, 'left')).toHaveLength(1);
    expect(peer.hasExited).toBe(true);
  });

  test('A11: all seeds remove the peer at once, none forwards the report, and the peer connects to no other', {
    tags: 'slow',
  }, () => {
    for (let offsetMs = 0; offsetMs < 1_000; offsetMs += 90) {
      const cluster = new TestCluster().startSeeds();
      const { simulator } = cluster;
      const peers = cluster.startPeers(6);
      simulator.run({ forMs: 4_000 + offsetMs });
      const leavingPeer = peers[3] as SimulatedProcess<Peer>;
      const registeredBefore = [...cluster.seeds.values()].map(
        (seed) => recordsOf(seed, 'registered').length,
      );
      const neighborsBefore = recordsOf(leavingPeer, 'neighbor').length;
      leavingPeer.type('/leave');
      cluster.runUntil(
        () =>
          [...cluster.seeds.values()].every(
            (seed) => !lastRecordOf(seed, 'seed-status')?.peers.includes('127.0.0.1:6004'),
          ),
        1_100,
      );
      simulator.run({ forMs: 600 });
      expect(leavingPeer.hasExited).toBe(true);
      const registered = [...cluster.seeds.values()].map(
        (seed) => recordsOf(seed, 'registered').length,
      );
      expect(registered).toEqual(registeredBefore);
      expect(recordsOf(leavingPeer, 'neighbor')).toHaveLength(neighborsBefore);
      const removed = [...cluster.seeds.values()].flatMap((seed) => recordsOf(seed, 'removed'));
      expect(new Set(removed.map(({ peer, reporter }) => `${peer} by ${reporter}`))).toEqual(
        new Set(['127.0.0.1:6004 by 127.0.0.1:6004']),
      );
    }
  });
});

describe('records', () => {
  test('the status has seeds, neighbors, strikes and counters', () => {
    const { simulator, peer, dialer } = peerWithConsole();
    dialer.isAlive = false;
    dialer.sendLine(dialer.message(1));
    dialer.sendLine('nonsense');
    simulator.run({ forMs: 3_000 });
    expect(lastRecordOf(peer, 'peer-status')).toEqual({
      event: 'peer-status',
      seeds: ['127.0.0.1:5001'],
      neighbors: ['127.0.0.1:7001', '127.0.0.1:7002'],
      struck: ['127.0.0.1:7002'],
      made: 3,
      received: 1,
      duplicates: 0,
      refused: 0,
      sent: 7,
      ml: 4,
      reports: 0,
      links: 3,
      dropped: expect.any(Number),
      lost: 0,
    });
  });

  test('an unchanged status is not logged again', () => {
    const { simulator, peer } = peerWithDialers(2, quietSettings);
    simulator.run({ forMs: 5_000 });
    const before = recordsOf(peer, 'peer-status').length;
    simulator.run({ forMs: 25_000 });
    expect(recordsOf(peer, 'peer-status')).toHaveLength(before);
    peer.type('something new');
    simulator.run({ forMs: 1_000 });
    expect(recordsOf(peer, 'peer-status')).toHaveLength(before + 1);
  });

  test('the first status is at the start of the log', () => {
    const peer = new TestCluster().startPeer();
    expect(peer.records).toEqual([]);
    const cluster = new TestCluster();
    const other = cluster.startPeer();
    cluster.simulator.run({ forMs: 0 });
    expect(other.records[0]?.record.event).toBe('peer-status');
  });
});

test('A4: pending lists are logged before the process ends', () => {
  const cluster = new TestCluster({
    seeds: 1,
    limits: { listRecordCharactersMax: 1 },
    peer: { livenessIntervalMs: 60_000 },
  });
  const { simulator } = cluster;
  const seed = new ScriptedListener(simulator, '127.0.0.1:5001', hearsaySeed('127.0.0.1:7001'));
  const peer = cluster.startPeer();
  simulator.run({ forMs: 100 });
  seed.script = hearsaySeed('127.0.0.1:7001', '127.0.0.1:7002');
  simulator.run({ forMs: 5_000 });
  expect(recordsOf(peer, 'union')).toHaveLength(1);
  peer.interrupt();
  simulator.run({ forMs: 0 });
  expect(lastRecordOf(peer, 'list')?.peers).toEqual([
    '127.0.0.1:7001',
    '127.0.0.1:7002',
    '127.0.0.1:6001',
  ]);
  expect(lastRecordOf(peer, 'union')?.peers).toEqual(['127.0.0.1:7001', '127.0.0.1:7002']);
  expect(peer.records.at(-1)?.record).toEqual({ event: 'stopped', reason: 'SIGTERM' });
});

test('in an encrypted mesh, /help and the suggestions have /forget, but no seeds or files', () => {
  const cluster = new TestCluster({ transport: 'tls', peer: { transport: 'tls' } });
  const peer = cluster.startInMesh(6001);
  for (const line of ['/help', '/seed']) peer.type(line);
  cluster.simulator.run({ forMs: 0 });
  expect(peer.printed.join()).toContain('/forget');
  expect(peer.printed.join()).not.toMatch(/seeds|\/search|\/get|\/files/);
});
