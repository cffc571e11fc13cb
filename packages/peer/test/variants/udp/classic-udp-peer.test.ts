/** Classic programs among Hearsay peers, with gossip over UDP. */
import { formatAddress } from '@hearsay/common/address';
import type { RawServer } from '@hearsay/simulator/network/raw-client';
import {
  addressAt,
  idAt,
  lastRecordOf,
  recordsOf,
  sixNodeGraph,
  TestCluster,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';

/**
 * A node of the classic program. It remembers only the last message, decodes only ASCII, and
 * forwards each message to all its neighbors, including the sender, a second later each.
 */
class ClassicNode {
  readonly received: string[] = [];
  /** Whether it crashed because of a character that it cannot decode. */
  hasCrashed = false;
  private readonly socket: RawServer;
  private lastText = '';

  constructor(
    private readonly graph: TestCluster,
    readonly port: number,
  ) {
    this.socket = graph.simulator.listen(addressAt(port), {
      onDatagram: (_, bytes) => {
        const text = Buffer.from(bytes).toString();
        if (this.hasCrashed || text === this.lastText) return;
        this.lastText = text;
        this.received.push(text);
        if (/[^\0-\x7f]/.test(text)) this.hasCrashed = true;
        else this.send(text);
      },
      // It does not listen for TCP.
      onAccept: (client) => client.reset(),
    });
  }

  type(text: string): void {
    this.lastText = text;
    this.send(text);
  }

  end(): void {
    this.socket.close();
  }

  private send(text: string): void {
    const { simulator } = this.graph;
    (sixNodeGraph[this.port] ?? []).forEach((neighbor, n) => {
      const atMs = simulator.nowMs + 1_000 * (n + 1);
      simulator.at(atMs, () => this.socket.sendDatagram(addressAt(neighbor), text));
    });
  }
}

/** The six nodes, some of which are classic. */
function mixedNetwork(classicPorts: readonly number[]) {
  const graph = new TestCluster({ peer: { livenessIntervalMs: 5_000 } });
  const classics = classicPorts.map((port) => new ClassicNode(graph, port));
  graph.startGraph(sixNodeGraph, classicPorts);
  return { graph, classics, first: classics[0] as ClassicNode };
}

const sentAt = '01/02/2026 10:30:03';

describe.each(Object.keys(sixNodeGraph).map(Number))('a classic node at %d', (port) => {
  test('receives the messages of Hearsay peers once, in its own format', () => {
    const { graph, first } = mixedNetwork([port]);
    const sender = port === 5000 ? 5010 : 5000;
    graph.type(sender, 'hello there');
    graph.simulator.run({ forMs: 10_000 });
    expect(first.received).toEqual([`${sentAt}hello there`]);
    const others = graph.ports.filter((other) => other !== sender);
    expect(graph.portsReached('hello there')).toEqual(others);
  });

  test('its messages reach all of them, byte for byte', () => {
    const { graph, first } = mixedNetwork([port]);
    first.type(`${sentAt}typed in Python`);
    graph.simulator.run({ forMs: 10_000 });
    for (const peer of graph.peers.values()) {
      expect(recordsOf(peer, 'gossip-received')).toMatchObject([
        { sentAt, text: 'typed in Python', message: `${sentAt}typed in Python` },
      ]);
    }
  });
});

test('non-ASCII messages go to Hearsay peers only: a classic node would crash', () => {
  const { graph, first } = mixedNetwork([5020]);
  first.type(`${sentAt}is anybody there?`);
  graph.simulator.run({ forMs: 5_000 });
  graph.type(5000, 'schön');
  graph.simulator.run({ forMs: 10_000 });
  expect(first.received).toEqual([]);
  expect(first.hasCrashed).toBe(false);
  expect(graph.portsReached('schön')).toEqual([5010, 5030, 5040, 5050]);
  expect(graph.peerAt(5000).printed).toEqual([
    `not sent to classic peers, because it is not ASCII: ${idAt(5020)}`,
  ]);
});

test('messages that classic nodes keep sending in a circle are accepted once, and forwarded once', () => {
  const { graph, classics } = mixedNetwork([5000, 5020]);
  classics[0]?.type(`${sentAt}one`);
  classics[1]?.type(`${sentAt}two`);
  let fromPeers = 0;
  graph.simulator.tapDatagrams((from) => {
    if (graph.ports.some((port) => idAt(port) === from)) fromPeers += 1;
  });
  graph.simulator.run({ forMs: 120_000 });
  for (const port of graph.ports) {
    expect([...graph.receivedAt(port)].sort()).toEqual(['one', 'two']);
  }
  // 5010 sends to two leaves and perhaps 5000, 5050 to two classic nodes, and the leaves perhaps to
  // 5010.
  expect(fromPeers).toBeLessThanOrEqual(2 * 7);
});

test('a line end after a message, as a pipe adds it, is part of the message at every node', () => {
  const { graph, first } = mixedNetwork([5020]);
  graph.simulator.options.loss = 0.3;
  first.type(`${sentAt}piped\n`);
  graph.simulator.run({ forMs: 60_000 });
  for (const peer of graph.peers.values()) {
    const messages = recordsOf(peer, 'gossip-received').map(({ message }) => message);
    expect(messages).toEqual([`${sentAt}piped\n`]);
  }
});

test('a classic neighbor is active once it sends, and gone after three unanswered messages and three intervals', {
  tags: 'slow',
}, () => {
  const { graph, first } = mixedNetwork([5010]);
  const leaf = graph.peerAt(5030);
  const neighbors = () => lastRecordOf(leaf, 'peer-status')?.neighbors;
  expect(neighbors()).toEqual([]);
  graph.type(5030, 'anybody?');
  graph.simulator.run({ forMs: 10_000 });
  expect(recordsOf(leaf, 'neighbor')).toMatchObject([{ neighbor: idAt(5010), kind: 'classic' }]);
  expect(neighbors()).toEqual([idAt(5010)]);
  graph.simulator.run({ forMs: 600_000 });
  expect(recordsOf(leaf, 'neighbor-lost'), 'it owed no sign').toEqual([]);
  first.end();
  graph.type(5030, 'still there?');
  graph.simulator.run({ forMs: 600_000 });
  expect(recordsOf(leaf, 'neighbor-lost'), 'one may get lost').toEqual([]);
  graph.type(5030, 'are you?');
  graph.type(5030, 'hello?');
  graph.simulator.run({ forMs: 7_000 });
  expect(recordsOf(leaf, 'neighbor-lost')).toMatchObject([{ reason: 'silent' }]);
  expect(recordsOf(leaf, 'cut-off')).toMatchObject([{ last: formatAddress(addressAt(5010)) }]);
});

test('a neighbor that has nothing to answer does not count as gone because it is silent', () => {
  const graph = new TestCluster();
  const other = graph.simulator.listen(addressAt(5010));
  const peer = graph.startOnGraph(5030, [5010]);
  graph.simulator.run({ forMs: 1_000 });
  other.sendDatagram(addressAt(5030), `${sentAt}hello`);
  for (let n = 0; n < 10; n += 1) graph.type(5030, `message ${n}`);
  graph.simulator.run({ forMs: 600_000 });
  expect(recordsOf(peer, 'neighbor')).toHaveLength(1);
  expect(recordsOf(peer, 'neighbor-lost')).toEqual([]);
});

test('a Hearsay peer that replaces a classic one is detected, and the reverse', () => {
  const { graph, first } = mixedNetwork([5010]);
  graph.type(5030, 'one');
  graph.simulator.run({ forMs: 5_000 });
  first.end();
  graph.startOnGraph(5010, sixNodeGraph[5010] ?? []);
  graph.simulator.run({ forMs: 60_000 });
  expect(recordsOf(graph.peerAt(5030), 'neighbor').at(-1)).toMatchObject({ kind: 'hearsay' });
  graph.peerAt(5010).kill('ended');
  graph.simulator.run({ forMs: 30_000 });
  const again = new ClassicNode(graph, 5010);
  graph.type(5030, 'two');
  graph.simulator.run({ forMs: 5_000 });
  expect(again.received).toHaveLength(1);
  expect(recordsOf(graph.peerAt(5030), 'neighbor').at(-1)).toMatchObject({ kind: 'classic' });
});
