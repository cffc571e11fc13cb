/** A reader who has only the log lines can check the rules of the assignment. */
import { formatLogLine, parseLogLine } from '@hearsay/common/log/log-line';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  acceptingPeer,
  peerWithCandidates,
} from './helpers/scripted-nodes.js';

type Log = Pick<SimulatedProcess, 'records'>;

const victim = '127.0.0.1:6003';
const logging = { logsLiveness: true, logsNewRows: true };

const addressIn = ({ records }: Log) => records[0]?.address;

/** What a reader gets back from the text of a node's log. */
function logOf({ records }: Log): Log {
  const parsed = records.map((entry) => parseLogLine(formatLogLine(entry)));
  return { records: parsed.flatMap((one) => (one.ok ? one.value : [])) };
}

/** The neighbors that a peer had when it made or received each message, by the message's hash. */
function neighborsByHash({ records }: Log): Map<string, string[]> {
  const neighbors = new Set<string>();
  const byHash = new Map<string, string[]>();
  for (const { record } of records) {
    if (record.event === 'neighbor') neighbors.add(record.neighbor);
    if (record.event === 'neighbor-lost') neighbors.delete(record.neighbor);
    if (record.event === 'gossip-made' || record.event === 'gossip-received')
      byHash.set(record.hash, [...neighbors]);
  }
  return byHash;
}

function expectExplainedStrikes(log: Log, fault: 'kill' | 'suspend'): void {
  const strikes = recordsOf(log, 'strike');
  expect(strikes.map(({ strikes }) => strikes)).toEqual([1, 2, 3]);
  for (const { neighbor, reason, request } of strikes) {
    const sent = recordsOf(log, 'liveness-sent').filter(({ to }) => to === neighbor);
    const received = recordsOf(log, 'liveness-received').filter(({ from }) => from === neighbor);
    expect(sent.some(({ message }) => message.includes(`Request:${request}:`))).toBe(
      fault === 'suspend',
    );
    expect(received.some(({ message }) => message.includes(`Reply:${request}:`))).toBe(false);
    expect(reason).toMatch(fault === 'suspend' ? /^no reply$/ : /^no request.*refused/);
  }
  if (fault === 'suspend') expect(new Set(strikes.map(({ request }) => request)).size).toBe(3);
}

describe.each([
  ['ports', 'kill'],
  ['ports', 'suspend'],
  ['literal', 'kill'],
  ['literal', 'suspend'],
] as const)('in the format %s, after a %s', (format, fault) => {
  let peers: Log[];
  let seeds: Log[];

  beforeAll(() => {
    const options = { latencyMs: [1, 20], peer: { ...logging, format }, seed: { format } } as const;
    const cluster = new TestCluster(options).startSeeds();
    for (let count = 0; count < 5; count += 1) {
      cluster.startPeer();
      cluster.simulator.run({ forMs: 1_100 });
    }
    cluster.peerAt(6_003)[fault]();
    cluster.simulator.run({ forMs: 40_000 });
    peers = [...cluster.peers].filter(([id]) => id !== victim).map(([, one]) => logOf(one));
    seeds = [...cluster.seeds.values()].map(logOf);
  });

  test('A8, A9: the row of each message accounts for every neighbor', () => {
    for (const peer of peers) {
      const expected = neighborsByHash(peer);
      const rows = recordsOf(peer, 'ml-entry');
      expect(rows.map(({ hash }) => hash)).toEqual([...expected.keys()]);
      expect(rows.some(({ crossedWith }) => crossedWith !== undefined)).toBe(true);
      for (const { hash, from, alsoFrom = [], sentTo, skipped = '' } of rows) {
        const named = [from, ...alsoFrom, ...sentTo, ...skipped.split(' ')];
        expect(named).toEqual(expect.arrayContaining(expected.get(hash) ?? []));
        expect([...sentTo, ...alsoFrom]).not.toContain(from);
      }
    }
  });

  test("A9: the sender's log confirms each receipt, also one that repair has brought", () => {
    const sent = peers.flatMap((peer) =>
      [...recordsOf(peer, 'ml-entry'), ...recordsOf(peer, 'ml-requested')].flatMap(
        ({ hash, sentTo }) => [sentTo].flat().map((to) => `${hash} ${addressIn(peer)} ${to}`),
      ),
    );
    const received = peers.flatMap((peer) =>
      recordsOf(peer, 'gossip-received')
        .filter(({ from }) => from !== victim)
        .map(({ hash, from }) => `${hash} ${from} ${addressIn(peer)}`),
    );
    expect(peers.flatMap((peer) => recordsOf(peer, 'ml-requested'))).not.toEqual([]);
    expect(received.filter((one) => !sent.includes(one))).toEqual([]);
    expect(sent).toEqual([...new Set(sent)]);
  });

  test("A10: a request over a separate connection does not look like a neighbor's second one", () => {
    for (const peer of peers) {
      const lines = recordsOf(peer, 'liveness-sent')
        .filter(({ to, connection }) => to === victim && connection === undefined)
        .map(({ message }) => message);
      expect(lines.length).toBeGreaterThan(1);
      expect(lines).toEqual([...new Set(lines)]);
    }
  });

  test('A11: each strike names its unanswered request, or says why there was none', () => {
    for (const peer of peers) expectExplainedStrikes(peer, fault);
  });

  test('A13: a seed names the peer that sent a report, or says that a seed forwarded it', () => {
    const arrived = seeds.flatMap((seed) => recordsOf(seed, 'dead-reported'));
    const sent = peers.flatMap((peer) =>
      recordsOf(peer, 'dead-reported').flatMap(({ seeds = [] }) =>
        seeds.map(() => addressIn(peer)),
      ),
    );
    const forwards = seeds.flatMap((seed) => recordsOf(seed, 'report-forwarded'));
    expect(sent).toHaveLength(8);
    expect(arrived.flatMap(({ sender }) => sender ?? []).sort()).toEqual(sent.sort());
    expect(arrived.filter(({ forwarded }) => forwarded)).toHaveLength(forwards.length);
  });

  test('A12: each report has one outcome, and no true report is called false', () => {
    for (const seed of seeds) {
      const wasListed = recordsOf(seed, 'listed').some(({ peer }) => peer === victim);
      const [removals, refusals] = [recordsOf(seed, 'removed'), recordsOf(seed, 'report-refused')];
      expect(removals.map(({ peer }) => peer)).toEqual(wasListed ? [victim] : []);
      expect(recordsOf(seed, 'dead-reported')).toHaveLength(removals.length + refusals.length);
      for (const { reason, note } of refusals) {
        if (wasListed) expect(reason).toBe('already removed');
        else expect(note ?? reason).toMatch(/does not list|not on the list/);
      }
    }
  });
});

test.each(['kill', 'suspend'] as const)(
  'A11: the strikes of a classic peer explain a %s',
  (fault) => {
    const { simulator, others, peer } = peerWithCandidates([victim], acceptingClassicPeer, {
      peer: logging,
    });
    simulator.run({ forMs: 2_500 });
    for (const other of others) {
      if (fault === 'kill') other.kill();
      else other.script = () => undefined;
    }
    simulator.run({ forMs: 6_000 });
    expectExplainedStrikes(logOf(peer), fault);
  },
);

test('A9: a row names the second sender, which gets no copy', () => {
  const ids = ['127.0.0.1:7001', '127.0.0.1:7002'];
  const { simulator, others, peer } = peerWithCandidates(ids, acceptingPeer, { peer: logging });
  simulator.run({ forMs: 2_500 });
  const message = `${Math.floor(simulator.wallMs / 1_000)}.5:127.0.0.1:7009:GOSSIP1`;
  for (const other of others) other.clients[0]?.send(`${message}\n`);
  simulator.run({ forMs: 2_000 });
  const rows = recordsOf(logOf(peer), 'ml-entry').filter((row) => row.message === message);
  expect(rows).toMatchObject([{ from: ids[0], alsoFrom: [ids[1]], sentTo: [] }]);
});

test('A9: the rows at exit name a neighbor that has requested a message later', () => {
  const cluster = new TestCluster({ peer: logging }).startSeeds();
  for (const forMs of [1_100, 1_100, 40_000]) {
    cluster.startPeer();
    cluster.simulator.run({ forMs });
  }
  const peers = [...cluster.peers.values()];
  for (const peer of peers) peer.interrupt();
  cluster.simulator.run({ forMs: 1_000 });
  expect(peers.flatMap((peer) => recordsOf(peer, 'ml-requested'))).not.toEqual([]);
  for (const peer of peers) {
    const rows = recordsOf(peer, 'ml-entry');
    for (const { hash, sentTo } of recordsOf(peer, 'ml-requested'))
      expect(rows.findLast((row) => row.hash === hash)?.sentTo).toContain(sentTo);
  }
});

test('A11: the strikes of a fast probe say that the connection was refused', () => {
  const cluster = new TestCluster({ peer: { ...logging, detect: 'fast' } }).startSeeds();
  cluster.startPeers(2);
  cluster.simulator.run({ forMs: 5_000 });
  cluster.peerAt(6_002).kill();
  cluster.simulator.run({ forMs: 1_000 });
  expectExplainedStrikes(logOf(cluster.peerAt(6_001)), 'kill');
});
