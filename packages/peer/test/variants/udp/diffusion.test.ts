import { formatLocalTime } from '@hearsay/common/protocol/local-time';
import {
  addressAt,
  idAt,
  recordsOf,
  sixNodeGraph,
  TestCluster,
  type TestClusterOptions,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';

const meanMs = 500;

/** One peer with diffusion, neighbors that connected to it, and neighbors that it connected to. */
function starNetwork(options: TestClusterOptions = {}) {
  const graph = new TestCluster({
    latencyMs: 0,
    ...options,
    peer: { diffusionMs: meanMs, livenessIntervalMs: 60_000, ...options.peer },
  });
  graph.startOnGraph(5001, []);
  graph.startOnGraph(5002, []);
  graph.simulator.run({ forMs: 100 });
  graph.startOnGraph(5000, [5001, 5002]);
  graph.simulator.run({ forMs: 100 });
  graph.startOnGraph(5003, [5000]);
  graph.startOnGraph(5004, [5000]);
  graph.simulator.run({ forMs: 100 });
  return graph;
}

/** A client sends a text to 5000, which forwards it. */
function sendToCenter(graph: TestCluster, text: string): void {
  const message = formatLocalTime(graph.simulator.wallMs, 3_600_000) + text;
  graph.peerAt(5000).node.datagramReceived(addressAt(9999), Buffer.from(message));
}

/** The delays with which messages that 5000 received arrived at a port, in milliseconds. */
function delaysAt(graph: TestCluster, port: number, count: number): number[] {
  return Array.from({ length: count }, (_, n) => {
    const text = `message ${n}`;
    const atMs = graph.simulator.nowMs;
    sendToCenter(graph, text);
    graph.simulator.runUntil(() => graph.receivedAt(port).at(-1) === text, { withinMs: 600_000 });
    const tookMs = graph.simulator.nowMs - atMs;
    graph.simulator.run({ forMs: 30 * meanMs });
    return tookMs;
  });
}

const meanOf = (values: readonly number[]) => values.reduce((a, b) => a + b, 0) / values.length;

describe('with diffusion', () => {
  test('a message to a neighbor that we connected to is delayed by an exponential time', {
    tags: 'slow',
  }, () => {
    const delaysMs = delaysAt(starNetwork(), 5001, 400);
    expect(meanOf(delaysMs) / meanMs).toBeCloseTo(1, 0);
    const longer = (ms: number) => delaysMs.filter((delay) => delay > ms).length / delaysMs.length;
    expect(longer(meanMs)).toBeCloseTo(Math.exp(-1), 1);
    expect(longer(2 * meanMs)).toBeCloseTo(Math.exp(-2), 1);
  });

  test('neighbors that connected to us wait 2.5 times as long, all until the same moment', {
    tags: 'slow',
  }, () => {
    const graph = starNetwork();
    const delaysMs = delaysAt(graph, 5003, 400);
    expect(meanOf(delaysMs) / meanMs).toBeGreaterThan(2.1);
    expect(meanOf(delaysMs) / meanMs).toBeLessThan(2.9);
    const timesAt = (port: number) =>
      graph
        .peerAt(port)
        .records.flatMap(({ wallMs, record }) =>
          record.event === 'gossip-received' ? [wallMs] : [],
        );
    expect(timesAt(5003)).toEqual(timesAt(5004));
    expect(timesAt(5001)).not.toEqual(timesAt(5002));
  });

  test('no neighbor is told the author of a message', () => {
    const graph = starNetwork();
    const seals: string[] = [];
    graph.simulator.tapDatagrams((_from, _to, bytes) => {
      const [text = '', seal = ''] = Buffer.from(bytes).toString().split('\n');
      if (text.endsWith('who')) seals.push(seal);
    });
    graph.type(5000, 'guess who');
    graph.simulator.run({ forMs: 60_000 });
    expect(seals).toHaveLength(4);
    for (const seal of seals) expect(seal).toMatch(/^[0-9a-f]{16}:$/);
  });

  test('a neighbor that sends a copy in the meantime gets none', { tags: 'slow' }, () => {
    const graph = new TestCluster({ peer: { diffusionMs: meanMs } }).startGraph();
    const routes: string[] = [];
    graph.simulator.tapDatagrams((from, to) => routes.push([from, to].sort().join(' ')));
    for (let n = 0; n < 50; n += 1) graph.type(5000, `message ${n}`);
    graph.simulator.run({ forMs: 60_000 });
    expect(graph.receivedAt(5030)).toHaveLength(50);
    // Seven connections. Each carries a message once, or twice if both ends send it at the same
    // time.
    expect(routes.length).toBeLessThan(50 * 7 * 1.1);
  });

  test('every message still reaches every peer, also over a bad network', () => {
    const graph = new TestCluster({ peer: { diffusionMs: 200 }, rng: 3 }).startGraph();
    graph.simulator.options.loss = 0.2;
    for (const port of Object.keys(sixNodeGraph).map(Number)) graph.type(port, `from ${port}`);
    graph.simulator.run({ forMs: 20_000 });
    for (const port of Object.keys(sixNodeGraph).map(Number)) {
      expect(graph.receivedAt(port)).toHaveLength(5);
    }
  });

  test('delayed messages are sent when the peer stops', () => {
    const graph = starNetwork({ peer: { diffusionMs: 60_000 } });
    graph.type(5000, 'last words');
    graph.peerAt(5000).interrupt();
    graph.simulator.run({ forMs: 100 });
    expect(graph.portsReached('last words')).toEqual([5001, 5002, 5003, 5004]);
  });

  test.each([
    ['below', 2, 0],
    ['at', 3, 0],
    ['above', 5, 2],
  ])(
    'diffusedMessagesMax: %s the limit, of %d messages so many are sent at once',
    (_, count, atOnce) => {
      const graph = starNetwork({
        peer: { diffusionMs: 60_000 },
        limits: { diffusedMessagesMax: 3 },
        rng: 2,
      });
      for (let n = 0; n < count; n += 1) sendToCenter(graph, `message ${n}`);
      graph.simulator.run({ forMs: 10 });
      expect(graph.receivedAt(5003)).toHaveLength(atOnce);
    },
  );
});

describe('the stem relay', () => {
  /** Five nodes that all know each other, and the receivers of each message of 5000, in order. */
  function circle() {
    const graph = new TestCluster({ latencyMs: 1, peer: { diffusionMs: meanMs }, rng: 4 });
    const ports = [5000, 5001, 5002, 5003, 5004];
    for (const port of ports) {
      graph.startOnGraph(
        port,
        ports.filter((other) => other !== port),
      );
    }
    graph.simulator.run({ forMs: 10_000 });
    const told: string[] = [];
    graph.simulator.tapDatagrams((from, to) => {
      if (from === idAt(5000)) told.push(to);
    });
    return { graph, told };
  }

  test('is the only neighbor that gets the messages of a peer from it; all others get them from elsewhere', {
    tags: 'slow',
  }, () => {
    const { graph, told } = circle();
    const first = new Set<string>();
    for (let n = 0; n < 20; n += 1) {
      told.length = 0;
      graph.type(5000, `message ${n}`);
      graph.simulator.run({ forMs: 10 * meanMs });
      for (const id of told) first.add(id);
      graph.simulator.run({ forMs: 30_000 });
      expect(graph.portsReached(`message ${n}`)).toHaveLength(4);
    }
    const [stemRelay, ...others] = first;
    expect(others, 'it stays the same').toEqual([]);
    expect(stemRelay).toBeDefined();
    expect(recordsOf(graph.peerAt(5000), 'gossip-made')[0]).toMatchObject({ neighbors: 4 });
  });

  test('A8: the message list names the neighbors that got a message, not those that had it before', () => {
    const { graph } = circle();
    const sent = new Set<string>();
    graph.simulator.tapDatagrams((from, to, bytes) => {
      const [text = ''] = Buffer.from(bytes).toString().split('\n');
      if (from === idAt(5000) && text.includes('message')) sent.add(`${text} to ${to}`);
    });
    for (let n = 0; n < 20; n += 1) graph.type(5000, `message ${n}`);
    graph.simulator.run({ forMs: 60_000 });
    graph.type(5000, '/ml');
    graph.simulator.run({ forMs: 10 });
    const rows = recordsOf(graph.peerAt(5000), 'ml-entry').flatMap(({ message, sentTo }) =>
      sentTo.map((to) => `${message} to ${to}`),
    );
    expect(rows.sort()).toEqual([...sent].sort());
    expect(rows.length).toBeLessThan(4 * 20);
  });

  test('only causes a delay if it forwards nothing', () => {
    const { graph, told } = circle();
    graph.type(5000, 'one');
    graph.simulator.run({ forMs: 30_000 });
    const port = Number(told[0]?.split(':')[1]);
    graph.peerAt(port).suspend();
    graph.type(5000, 'two');
    graph.simulator.run({ forMs: 5 * meanMs });
    expect(graph.portsReached('two')).toEqual([]);
    graph.simulator.run({ forMs: 30 * meanMs });
    expect(graph.portsReached('two')).toHaveLength(3);
  });
});

test('without diffusion a message is sent at once, with its author', () => {
  const graph = new TestCluster({ latencyMs: 1 }).startGraph();
  const seals = new Set<string>();
  graph.simulator.tapDatagrams((_from, _to, bytes) => {
    seals.add(
      Buffer.from(bytes)
        .toString()
        .split(/\n[0-9a-f]{16}:/)[1] ?? '',
    );
  });
  graph.type(5030, 'it was me');
  graph.simulator.run({ forMs: 5 });
  expect(graph.portsReached('it was me')).toHaveLength(5);
  expect([...seals]).toEqual([idAt(5030)]);
});
