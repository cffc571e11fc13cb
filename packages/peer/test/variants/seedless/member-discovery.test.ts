/** Nodes that join through a member, and neighbors that confirm each other's liveness. */
import type { AllLimits } from '@hearsay/simulator/all-limits';
import {
  addressAt,
  idAt,
  lastRecordOf,
  recordsOf,
  TestCluster,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../../src/limits.js';
import { ScriptedDialer } from '../../helpers/scripted-nodes.js';

const neighborsAt = (graph: TestCluster, port: number) =>
  lastRecordOf(graph.peerAt(port), 'peer-status')?.neighbors ?? [];

describe('--connect', () => {
  test('thirty nodes that know one node find each other, and receive every message', {
    tags: 'slow',
  }, () => {
    const graph = new TestCluster({ latencyMs: [1, 20] });
    graph.startOnGraph(5000, []);
    const ports = Array.from({ length: 29 }, (_, n) => 5001 + n);
    for (const port of ports) {
      graph.startOnGraph(port, [], [5000]);
      graph.simulator.run({ forMs: 200 });
    }
    graph.simulator.run({ forMs: 20_000 });
    for (const port of ports) expect(neighborsAt(graph, port).length).toBeGreaterThanOrEqual(4);
    expect(neighborsAt(graph, 5000).length, 'the member is not all there is').toBeLessThan(29);
    graph.peerAt(5000).kill('ended');
    graph.simulator.run({ forMs: 10_000 });
    graph.type(5005, 'without the first one');
    graph.simulator.run({ forMs: 5_000 });
    expect(graph.portsReached('without the first one')).toHaveLength(28);
  });

  test('a node that does not run yet is retried until it does', () => {
    const graph = new TestCluster();
    graph.startOnGraph(5001, [], [5000]);
    graph.simulator.run({ forMs: 600_000 });
    expect(recordsOf(graph.peerAt(5001), 'connect-failed')).toHaveLength(1);
    graph.startOnGraph(5000, []);
    graph.simulator.run({ forMs: 45_000 });
    expect(neighborsAt(graph, 5001)).toEqual([idAt(5000)]);
  });

  test('a node can join a fixed graph through any of its nodes, which keep their neighbors', () => {
    const graph = new TestCluster().startGraph();
    graph.startOnGraph(5060, [], [5030]);
    graph.simulator.run({ forMs: 20_000 });
    expect(neighborsAt(graph, 5060).length).toBeGreaterThanOrEqual(4);
    graph.type(5060, 'new here');
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.portsReached('new here')).toHaveLength(6);
    expect([...neighborsAt(graph, 5040)].filter((id) => id !== idAt(5060))).toEqual([idAt(5010)]);
  });
});

test('a fixed graph and nodes that use discovery work together, also if gossip uses TCP', () => {
  const graph = new TestCluster({ transport: 'tcp' }).startGraph();
  graph.startOnGraph(5060, [], [5030]);
  graph.simulator.run({ forMs: 10_000 });
  graph.type(5030, 'hello');
  graph.simulator.run({ forMs: 1_000 });
  const received = [...graph.peers.values()].flatMap((peer) =>
    recordsOf(peer, 'gossip-received').map(({ message }) => message),
  );
  expect(received).toHaveLength(6);
  for (const message of received) expect(message).toMatch(/:127\.0\.0\.1:5030:GOSSIP1:hello$/);
});

test('a peer that does not use gossip over UDP is disconnected', () => {
  const graph = new TestCluster();
  const peer = graph.startOnGraph(5000, []);
  const dialer = new ScriptedDialer(graph.simulator, peer, '127.0.0.1:7001');
  graph.simulator.run({ forMs: 100 });
  dialer.sendLine('Extensions:repair');
  graph.simulator.run({ forMs: 100 });
  expect(recordsOf(peer, 'neighbor-lost')).toMatchObject([
    { reason: 'it was not started with --transport udp' },
  ]);
  expect(dialer.texts('New Connect Refused:')).toEqual([
    'New Connect Refused:needs --transport udp',
  ]);
  expect(dialer.client.ended).toBe(true);
});

describe('a lost datagram', () => {
  /** Two nodes with total packet loss at first, and the times at which each datagram was sent. */
  function pair(limits: Partial<AllLimits> = {}) {
    const graph = new TestCluster({ latencyMs: 1, limits });
    graph.startOnGraph(5000, [5010]);
    graph.startOnGraph(5010, [5000]);
    graph.simulator.run({ forMs: 3_000 });
    const cut = graph.simulator.cut([graph.peerAt(5000)], [graph.peerAt(5010)]);
    const sentMs: number[] = [];
    const typedMs = graph.simulator.nowMs;
    graph.simulator.tapDatagrams((from) => {
      if (from === idAt(5000)) sentMs.push(graph.simulator.nowMs - typedMs);
    });
    graph.type(5000, 'hello');
    return { graph, cut, sentMs };
  }

  test('resendMs: is sent again after that time, then with growing pauses, until it is acknowledged', () => {
    const { graph, cut, sentMs } = pair({ resendMs: 400 });
    graph.simulator.run({ forMs: 1_500 });
    expect(sentMs).toEqual([0, 400, 900]);
    expect(graph.receivedAt(5010)).toEqual([]);
    graph.simulator.heal(cut);
    graph.simulator.run({ forMs: 30_000 });
    expect(sentMs).toEqual([0, 400, 900, 1_525]);
    expect(graph.receivedAt(5010)).toEqual(['hello']);
  });

  test('is sent over TCP after five attempts, because a firewall may block datagrams', () => {
    const graph = new TestCluster({ latencyMs: 1, loss: 0 });
    graph.startOnGraph(5000, [5010]);
    const peer = graph.startOnGraph(5010, [5000]);
    graph.simulator.run({ forMs: 3_000 });
    peer.node.datagramReceived = () => {};
    graph.type(5000, 'hello');
    graph.simulator.run({ forMs: 2_000 });
    expect(graph.receivedAt(5010)).toEqual([]);
    graph.simulator.run({ forMs: 1_000 });
    expect(graph.receivedAt(5010)).toEqual(['hello']);
  });

  test('resendForMs: is given up after that time, and repair delivers the message', () => {
    const { graph, cut, sentMs } = pair({ resendForMs: 2_000 });
    graph.simulator.run({ forMs: 10_000 });
    expect(Math.max(...sentMs)).toBeLessThan(3_000);
    expect(sentMs.length).toBeGreaterThan(3);
    graph.simulator.heal(cut);
    graph.simulator.run({ forMs: 60_000 });
    expect(graph.receivedAt(5010)).toEqual(['hello']);
  });

  test('acknowledgeMs: datagrams received within that time are acknowledged together', () => {
    const graph = new TestCluster({ latencyMs: 1, limits: { acknowledgeMs: 80 } });
    graph.startOnGraph(5000, [5010]);
    graph.startOnGraph(5010, [5000]);
    graph.simulator.run({ forMs: 3_000 });
    const said: string[] = [];
    graph.simulator.tapStreams(({ owner }, bytes) => {
      const text = Buffer.from(bytes).toString();
      if (owner.id === idAt(5010) && text.startsWith('Offered:')) said.push(text);
    });
    for (let n = 0; n < 5; n += 1) graph.type(5000, `message ${n}`);
    graph.simulator.run({ forMs: 78 });
    expect(said).toEqual([]);
    graph.simulator.run({ forMs: 10_000 });
    expect(said).toHaveLength(1);
    expect(said[0]).toMatch(/^Offered:([0-9a-f]{16},){4}[0-9a-f]{16}\n$/);
  });
});

describe('indirect probes', () => {
  /** Four nodes that all know each other. */
  function four(limits = {}) {
    const graph = new TestCluster({ limits });
    const ports = [5000, 5001, 5002, 5003];
    for (const port of ports) {
      graph.startOnGraph(
        port,
        ports.filter((other) => other !== port),
      );
    }
    graph.simulator.run({ forMs: 3_000 });
    return graph;
  }

  test('keep a neighbor that others can reach and this peer cannot', () => {
    const graph = four();
    graph.simulator.cut([graph.peerAt(5000)], [graph.peerAt(5001)]);
    graph.simulator.run({ forMs: 60_000 });
    expect(recordsOf(graph.peerAt(5000), 'strike')).toHaveLength(2);
    expect(recordsOf(graph.peerAt(5000), 'neighbor-lost')).toEqual([]);
  });

  test('also if the connection to it is broken and cannot be restored', { tags: 'slow' }, () => {
    const graph = four();
    graph.peerAt(5001).disconnect(graph.peerAt(5000), true);
    graph.simulator.cut([graph.peerAt(5000)], [graph.peerAt(5001)]);
    graph.simulator.run({ forMs: 60_000 });
    for (const port of [5000, 5001]) {
      expect(recordsOf(graph.peerAt(port), 'neighbor-lost')).toEqual([]);
    }
  });

  test('do not keep a neighbor that no peer can reach', () => {
    const graph = four();
    graph.peerAt(5001).suspend();
    graph.simulator.run({ forMs: 8_000 });
    expect(recordsOf(graph.peerAt(5000), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });

  test.each([
    ['below', 2, 2],
    ['at', 3, 3],
    ['above', 6, 3],
  ])('indirectProbesMax: %s the limit, of %d requests so many are handled', (_, count, probes) => {
    const graph = new TestCluster({
      limits: { indirectProbesMax: 3, indirectProbesPerSecondMax: 1 },
    });
    const peer = graph.startOnGraph(5000, []);
    const dialer = new ScriptedDialer(graph.simulator, peer, '127.0.0.1:7001');
    graph.simulator.run({ forMs: 100 });
    dialer.sendLine('Extensions:datagrams/0123456789abcdef,witness');
    const connections = graph.simulator.listen(addressAt(7005));
    for (let n = 0; n < count; n += 1) dialer.sendLine(`Liveness Inquiry:${idAt(7005)}`);
    graph.simulator.run({ forMs: 500 });
    expect(connections.accepted).toHaveLength(probes);
    expect(PEER_LIMITS.indirectProbesPerSecondMax).toBeLessThan(PEER_LIMITS.indirectProbesMax);
  });
});
