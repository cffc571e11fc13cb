import { wasRequested } from '@hearsay/common/log/records';
import {
  idAt,
  lastRecordOf,
  recordsOf,
  sixNodeGraph,
  TestCluster,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../../src/limits.js';

const ports = Object.keys(sixNodeGraph).map(Number);
const portsExcept = (...some: number[]) => ports.filter((port) => !some.includes(port));

describe('the six nodes', () => {
  test.each(ports)('a line typed at %d reaches all others once, complete', (port) => {
    const graph = new TestCluster().startGraph();
    graph.type(port, 'hello there');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('hello there')).toEqual(portsExcept(port));
    for (const other of portsExcept(port)) {
      const [record, ...more] = recordsOf(graph.peerAt(other), 'gossip-received');
      expect(more).toEqual([]);
      expect(record?.message).toBe(`${record?.sentAt}hello there`);
      expect(record?.sentAt).toMatch(/^01\/02\/2026 10:30:0\d$/);
      const neighbors = sixNodeGraph[other]?.map(idAt);
      expect(neighbors).toContain(record?.from);
    }
  });

  test.each([5000, 5020, 5030, 5040, 5050])(
    'without %d, which is not critical, all others are still reached',
    (missing) => {
      const graph = new TestCluster().startGraph(sixNodeGraph, [missing]);
      const [first = 0, ...others] = portsExcept(missing);
      graph.type(first, 'hello');
      graph.simulator.run({ forMs: 1_000 });
      // Without 5000 the network has two halves: no node connects 5010 and 5020.
      const isReached = (port: number) => missing !== 5000 || port === 5030 || port === 5040;
      expect(graph.portsReached('hello')).toEqual(others.filter(isReached));
    },
  );

  test('without 5010, nodes 5030 and 5040 are cut off, and their logs say so', () => {
    const graph = new TestCluster().startGraph();
    graph.peerAt(5010).kill('ended');
    graph.simulator.run({ forMs: 6_000 });
    graph.type(5000, 'hello');
    graph.type(5030, 'anybody?');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('hello')).toEqual([5020, 5050]);
    expect(graph.portsReached('anybody?')).toEqual([]);
    expect(graph.peerAt(5030).printed).toContain(
      `sent to ${idAt(5010)}; nothing comes from there: is it running?`,
    );
    for (const port of [5030, 5040]) {
      expect(recordsOf(graph.peerAt(port), 'cut-off')).toEqual([
        { event: 'cut-off', last: idAt(5010) },
      ]);
    }
    for (const port of [5000, 5020, 5050]) {
      expect(recordsOf(graph.peerAt(port), 'cut-off')).toEqual([]);
    }
    expect(recordsOf(graph.peerAt(5000), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });

  test('a node that returns is found again, also after a long time', { tags: 'slow' }, () => {
    const graph = new TestCluster().startGraph();
    graph.peerAt(5010).kill('ended');
    graph.simulator.run({ forMs: 2 * 3_600_000 });
    graph.startOnGraph(5010, sixNodeGraph[5010] ?? []);
    graph.simulator.run({ forMs: 40_000 });
    graph.type(5030, 'there you are');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('there you are')).toEqual(portsExcept(5030));
  });
});

test('a node that leaves does not count as cut off', () => {
  const graph = new TestCluster().startGraph();
  graph.type(5030, '/leave');
  graph.simulator.run({ forMs: 1_000 });
  expect(recordsOf(graph.peerAt(5030), 'left')).toHaveLength(1);
  expect(recordsOf(graph.peerAt(5030), 'cut-off')).toEqual([]);
});

test('all nodes keep their configured neighbors', () => {
  const graph = new TestCluster().startGraph();
  graph.simulator.run({ forMs: 60_000 });
  for (const port of ports) {
    const { neighbors = [] } = lastRecordOf(graph.peerAt(port), 'peer-status') ?? {};
    expect([...neighbors].sort()).toEqual(sixNodeGraph[port]?.map(idAt));
  }
});

test('a node with another time zone is told why its messages are refused', () => {
  const graph = new TestCluster().startGraph();
  // Like a node in another time zone: its times differ by whole hours.
  graph.peerAt(5030).clock.jump(-7_200_000);
  graph.type(5030, 'konnichiwa');
  graph.simulator.run({ forMs: 1_000 });
  expect(recordsOf(graph.peerAt(5010), 'gossip-refused').map(({ reason }) => reason)).toEqual([
    'too old (7200 s behind our clock; another time zone (TZ)?)',
  ]);
});

test('the same text typed twice within a second makes two messages', () => {
  const graph = new TestCluster().startGraph();
  graph.type(5000, 'knock');
  graph.type(5000, 'knock');
  graph.simulator.run({ forMs: 1_000 });
  expect(graph.receivedAt(5030)).toEqual(['knock', 'knock']);
});

test('a message that was missed during a partition is logged as requested', () => {
  const graph = new TestCluster().startGraph({ 5000: [5010], 5010: [5000] });
  graph.type(5000, 'in time');
  graph.simulator.run({ forMs: 1_000 });
  graph.simulator.cut([graph.peerAt(5000)], [graph.peerAt(5010)]);
  graph.type(5000, 'missed');
  graph.simulator.run({ forMs: 60_000 });
  graph.simulator.heal();
  graph.runUntil(() => graph.receivedAt(5010).includes('missed'), 120_000);
  const marks = recordsOf(graph.peerAt(5010), 'gossip-received').map(
    (record) => wasRequested in record,
  );
  expect(marks).toEqual([false, true]);
});

test('the first message of a new peer is not lost, although its date is up to a second before it joined', () => {
  const graph = new TestCluster().startGraph();
  // Late enough not to have joined together with the others, and in the middle of a second.
  graph.simulator.run({ forMs: PEER_LIMITS.repairSettleMs + 500 });
  const newcomer = graph.startOnGraph(5060, [5000]);
  graph.simulator.cut([newcomer], [graph.peerAt(5000)]);
  graph.type(5060, 'hello');
  graph.simulator.run({ forMs: 100 });
  graph.simulator.heal();
  expect(graph.portsReached('hello')).toEqual([]);
  graph.simulator.run({ forMs: 30_000 });
  expect(graph.portsReached('hello')).toEqual(ports);
});

test('equal texts from two nodes within a second are two messages', () => {
  const graph = new TestCluster({ peer: { forwardsOnly: false, gossipCount: 1 } }).startGraph();
  for (const port of ports) {
    const others = portsExcept(port).map((other) => `GOSSIP1 from ${idAt(other)}`);
    expect(graph.receivedAt(port).sort()).toEqual(others);
  }
});

test('a message that one node has never received uses each connection at most once in each direction', () => {
  const graph = new TestCluster().startGraph();
  const routes: string[] = [];
  graph.simulator.tapDatagrams((from, to, bytes) => {
    if (bytes.includes(0x20)) routes.push(`${from} ${to}`); // Without acknowledgements.
  });
  graph.type(5000, 'hello');
  graph.simulator.run({ forMs: 10_000 });
  expect(new Set(routes).size).toBe(routes.length);
  expect(routes.length).toBeLessThanOrEqual(12);
});

test('without packet loss no message is sent twice or requested, however fast they follow each other', {
  tags: 'slow',
}, () => {
  const graph = new TestCluster({ latencyMs: [40, 60] }).startGraph();
  let said = '';
  graph.simulator.tapStreams((_, bytes) => {
    said += Buffer.from(bytes).toString();
  });
  const sent: string[] = [];
  graph.simulator.tapDatagrams((from, to, bytes) => {
    sent.push(`${from} ${to} ${Buffer.from(bytes).toString()}`);
  });
  for (let n = 0; n < 100; n += 1) {
    graph.type(ports[n % ports.length] ?? 0, `message ${n}`);
    graph.simulator.run({ forMs: 50 });
  }
  graph.simulator.run({ forMs: 1_000 });
  expect(said).not.toContain('Wanted:');
  expect(new Set(sent).size).toBe(sent.length);
});

describe('over a bad network', () => {
  test('with a fifth of all packets lost, ten nodes in a row receive every message within 10 s', {
    tags: 'slow',
  }, () => {
    const row = Array.from({ length: 10 }, (_, n) => 5_000 + n);
    const graph = new TestCluster({
      rng: 2,
      latencyMs: [1, 30],
      peer: { livenessIntervalMs: 13_000 },
    });
    for (const port of row) {
      graph.startOnGraph(
        port,
        row.filter((other) => Math.abs(other - port) === 1),
      );
    }
    graph.simulator.run({ forMs: 20_000 });
    graph.simulator.options.loss = 0.2;
    for (let n = 0; n < 300; n += 1) {
      graph.type(row[n % 2 === 0 ? 0 : 9] ?? 0, `message ${n}`);
      graph.simulator.run({ forMs: 1_000 });
      if (n >= 9) expect(graph.portsReached(`message ${n - 9}`)).toHaveLength(9);
    }
  });

  test.each([
    ['a fifth of all packets are lost', { loss: 0.2 }],
    [
      'many come twice, late and in another order',
      { duplication: 0.3, reordering: 0.3, lateMs: 90 },
    ],
    ['all of that happens', { loss: 0.2, duplication: 0.2, reordering: 0.3, lateMs: 90 }],
  ])(
    'if %s, every message reaches every node once, within 10 s',
    { tags: 'slow' },
    (_, conditions) => {
      const graph = new TestCluster({
        rng: 5,
        latencyMs: [1, 30],
        peer: { livenessIntervalMs: 13_000 },
      });
      graph.startGraph();
      Object.assign(graph.simulator.options, conditions);
      const texts = Array.from({ length: 200 }, (_text, n) => `message ${n}`);
      texts.forEach((text, n) => {
        graph.simulator.run({ forMs: 500 });
        graph.type(ports[n % ports.length] ?? 0, text);
        if (n >= 20) expect(graph.portsReached(texts[n - 20] ?? '')).toHaveLength(ports.length - 1);
      });
      graph.simulator.run({ forMs: 10_000 });
      for (const text of texts) expect(graph.portsReached(text)).toHaveLength(ports.length - 1);
      for (const port of ports)
        expect(new Set(graph.receivedAt(port)).size).toBe(graph.receivedAt(port).length);
      for (const port of ports) expect(recordsOf(graph.peerAt(port), 'neighbor-lost')).toEqual([]);
    },
  );
});
