/** @module-tag slow */
import type { NodeId } from '@hearsay/common/address';
import { formatLogLine, parseLogLine } from '@hearsay/common/log/log-line';
import { Random } from '@hearsay/common/random';
import { lastRecordOf, recordsOf, type TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { madeSince, startNetwork, undelivered } from './helpers/deliveries.js';
import { isConnected, neighborGraphOf } from './helpers/neighbor-graph.js';

/** The peers that each seed lists. */
function listsOf(cluster: TestCluster): NodeId[][] {
  return [...cluster.seeds.values()].map((seed) => [
    ...(lastRecordOf(seed, 'seed-status')?.peers ?? []),
  ]);
}

describe('three seeds and thirty peers', () => {
  test('A8: every message sent after the network has formed is logged once by every other peer', () => {
    for (const rng of [1, 2]) {
      const cluster = startNetwork(30, { rng, latencyMs: [1, 30], chunkBytes: 100 });
      const sinceMs = cluster.simulator.wallMs;
      for (const [n, peer] of [...cluster.peers.values()].entries())
        if (n % 5 === 0) peer.type(`hello ${n}`);
      cluster.simulator.run({ forMs: 8_000 });
      const made = madeSince(cluster, sinceMs);
      expect(made.length).toBeGreaterThan(150);
      expect(undelivered(made, cluster.peers.values())).toEqual([]);
      expect(
        [...cluster.peers.values()].flatMap((peer) => recordsOf(peer, 'gossip-refused')),
      ).toEqual([]);
    }
  });

  test('A9: no message is sent over a connection more than once in each direction', () => {
    const cluster = startNetwork(30);
    cluster.simulator.run({ forMs: 12_000 });
    let sent = 0;
    let arrived = 0;
    for (const peer of cluster.peers.values()) {
      const status = lastRecordOf(peer, 'peer-status');
      sent += status?.sent ?? 0;
      arrived += (status?.received ?? 0) + (status?.duplicates ?? 0);
      peer.type('/ml');
    }
    cluster.simulator.run({ forMs: 100 });
    expect(arrived).toBe(sent);
    const connections = [...neighborGraphOf(cluster.peers).values()].reduce(
      (sum, { size }) => sum + size,
      0,
    );
    // The author sends over all its connections, every other peer over at most all but one.
    expect(sent).toBeLessThanOrEqual(300 * (connections - 29));
    for (const peer of cluster.peers.values()) {
      for (const { sentTo } of recordsOf(peer, 'ml-entry')) {
        expect(new Set(sentTo).size).toBe(sentTo.length);
      }
    }
  });

  test('A7: a peer that joins late takes part at once', () => {
    const cluster = startNetwork(30, { peer: { gossipCount: 0 } });
    const late = cluster.startPeer();
    cluster.runUntil(() => recordsOf(late, 'gossip-made').length === 1, 1_000);
    cluster.simulator.run({ forMs: 500 });
    const sinceMs = cluster.simulator.wallMs;
    cluster.simulator.run({ forMs: 5_000 });
    expect(undelivered(madeSince(cluster, sinceMs), cluster.peers.values())).toEqual([]);
    const [first] = recordsOf(late, 'gossip-made');
    expect(undelivered([[first?.message ?? '', late]], cluster.peers.values())).toEqual([]);
  });

  test('A3: with two of the three seeds killed the network continues, and a new peer joins through the third', () => {
    const cluster = startNetwork(30, { peer: { gossipCount: 0 } });
    const [first, second] = cluster.seeds.values();
    first?.kill('reset');
    second?.kill('ended');
    cluster.simulator.run({ forMs: 5_000 });
    const late = cluster.startPeer();
    cluster.simulator.run({ forMs: 6_000 });
    expect(lastRecordOf(late, 'majority-lacking')).toMatchObject({
      registered: 1,
      needed: 2,
      seeds: ['127.0.0.1:5003'],
    });
    expect(recordsOf(late, 'majority-reached')).toEqual([]);
    expect(lastRecordOf(late, 'peer-status')?.neighbors.length).toBeGreaterThanOrEqual(4);
    const sinceMs = cluster.simulator.wallMs;
    cluster.simulator.run({ forMs: 4_000 });
    const made = madeSince(cluster, sinceMs);
    expect(made.filter(([, author]) => author === late).length).toBeGreaterThan(1);
    expect(undelivered(made, cluster.peers.values())).toEqual([]);
    expect([...cluster.peers.values()].flatMap((peer) => recordsOf(peer, 'neighbor-lost'))).toEqual(
      [],
    );
  });

  test('A11, A12: every seed removes killed and paused peers, and no living one', () => {
    for (let rng = 1; rng <= 3; rng += 1) {
      const cluster = startNetwork(20, { rng, latencyMs: [1, 10], peer: { gossipCount: 0 } });
      const { simulator } = cluster;
      const victims = new Random(rng).shuffle([...cluster.peers]).slice(0, 5);
      const diedAtMs = new Map<NodeId, number>();
      for (const [n, [id, instance]] of victims.entries()) {
        if (n % 3 === 0) instance.kill('reset');
        else if (n % 3 === 1) instance.kill('ended');
        else instance.suspend();
        cluster.peers.delete(id);
        diedAtMs.set(id, simulator.wallMs);
        simulator.run({ forMs: 800 });
      }
      simulator.run({ forMs: 6_000 });
      for (const seed of cluster.seeds.values()) {
        for (const { record, wallMs } of seed.records) {
          if (record.event !== 'removed') continue;
          // Four intervals after its last answer, and the seed's own probe.
          const afterMs = wallMs - (diedAtMs.get(record.peer) ?? Number.NaN);
          expect(afterMs).toBeGreaterThan(0);
          expect(afterMs).toBeLessThanOrEqual(4_000 + 2_000);
        }
      }
      for (const list of listsOf(cluster)) {
        expect(list.filter((id) => diedAtMs.has(id))).toEqual([]);
      }
      expect(isConnected(neighborGraphOf(cluster.peers))).toBe(true);
      const sinceMs = simulator.wallMs;
      simulator.run({ forMs: 3_000 });
      expect(undelivered(madeSince(cluster, sinceMs), cluster.peers.values())).toEqual([]);
    }
  });

  test('A8: texts with joiners and emoji arrive as they were typed', () => {
    const cluster = startNetwork(5);
    const text = 'می\u200cخواهم क्\u200dष 👨\u200d👩\u200d👧 東京\u3000大阪';
    const [sender, ...others] = [...cluster.peers.values()];
    sender?.type(text);
    cluster.simulator.run({ forMs: 1_000 });
    for (const { records } of others) {
      const received = records.flatMap(({ record }) =>
        record.event === 'gossip-received' ? [record.message] : [],
      );
      expect(received).toContainEqual(expect.stringMatching(new RegExp(`:GOSSIP\\d+:${text}$`)));
    }
  });

  test('A14: every record of a run, hostile text included, is one line that can be parsed again', () => {
    const cluster = startNetwork(6);
    for (const peer of cluster.peers.values()) {
      peer.type('"quoted" = and \\ back, 😀 \u202e');
      peer.type('/ml');
      cluster.simulator.connect(peer.address).send('no message at all\u0007\u2028\n\u001b[2J=\n');
    }
    cluster.simulator.run({ forMs: 2_000 });
    [...cluster.peers.values()][2]?.type('/leave');
    [...cluster.peers.values()][4]?.kill();
    cluster.simulator.run({ forMs: 8_000 });
    const entries = [...cluster.peers.values()].flatMap(({ records }) => records);
    expect(new Set(entries.map(({ record }) => record.event)).size).toBeGreaterThan(12);
    for (const entry of entries) {
      const line = formatLogLine(entry);
      expect(line).not.toMatch(/[\r\n]/);
      expect(parseLogLine(line)).toEqual({ ok: true, value: entry });
    }
  });

  test('the same random numbers replay the same run', () => {
    const play = (rng: number) => {
      const cluster = startNetwork(8, { rng, latencyMs: [1, 20] });
      [...cluster.peers.values()][3]?.kill();
      cluster.simulator.run({ forMs: 6_000 });
      return [...cluster.peers.values()].map(({ records }) => records);
    };
    expect(play(4)).toEqual(play(4));
  });
});
