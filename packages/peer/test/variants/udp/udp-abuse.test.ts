/** Attacks on other nodes through gossip over UDP. */

import { messageIdOf } from '@hearsay/common/protocol/message';
import { GossipRateLimits } from '@hearsay/peer/gossip/gossip-rate-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import {
  addressAt,
  idAt,
  lastRecordOf,
  recordsOf,
  sixNodeGraph,
  TestCluster,
} from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { acceptingPeer } from '../../helpers/scripted-nodes.js';

const key = '0123456789abcdef';

/**
 * A living neighbor that connects from an IP under a given name, and offers all extensions of a
 * peer.
 */
function connectAs(graph: TestCluster, port: number, id: string, fromIp: string) {
  const received: string[] = [];
  const answer = acceptingPeer(id);
  const client: RawClient = graph.simulator.connect(addressAt(port), {
    fromIp,
    onData: (_, text) => {
      for (const line of text.split('\n').filter(Boolean)) {
        received.push(line);
        const reply = answer(line, client);
        if (reply !== undefined) client.send(reply);
      }
    },
  });
  client.send(`New Connect Request From:${id}:Hearsay/1`);
  graph.simulator.run({ forMs: 10 });
  client.send(`Extensions:repair,datagrams/${key}\n`);
  graph.simulator.run({ forMs: 10 });
  return { client, received };
}

describe('a name that belongs to another peer', () => {
  test('does not turn the datagrams of a peer against the other', () => {
    const graph = new TestCluster();
    graph.startOnGraph(5000, []);
    let hits = 0;
    graph.simulator.listen({ ip: '127.0.0.9', port: 53 }, { onDatagram: () => (hits += 1) });
    const { received } = connectAs(graph, 5000, '127.0.0.9:53', '127.0.0.8');
    graph.type(5000, 'hello');
    graph.simulator.run({ forMs: 1_000 });
    expect(hits).toBe(0);
    expect(
      received.some((line) => line.endsWith('hello')),
      'it goes over the link',
    ).toBe(true);
  });

  test('is not harmed by messages that others send in it', () => {
    const graph = new TestCluster({ limits: { offencesMax: 1 } });
    const peer = graph.startOnGraph(5000, []);
    const { client } = connectAs(graph, 5000, idAt(5010), '127.0.0.8');
    const [, given = ''] = /datagrams\/(\w+)/.exec(client.received) ?? [];
    for (let n = 0; n < 3; n += 1) {
      peer.node.datagramReceived(addressAt(9999), Buffer.from(`garbage\n${given}:`));
    }
    graph.simulator.run({ forMs: 100 });
    expect(recordsOf(peer, 'shut-out')).toHaveLength(1);
    graph.startOnGraph(5010, [5000]);
    graph.simulator.run({ forMs: 10_000 });
    expect(lastRecordOf(peer, 'peer-status')?.neighbors).toEqual([idAt(5010)]);
  });
});

describe('typedMessagesMax: whatever authors a neighbor names, so many messages are accepted in all', () => {
  test.each([
    ['below', 2, 2],
    ['at', 3, 3],
    ['above', 9, 3],
  ])('%s the limit', (_, count, taken) => {
    const sources = new GossipRateLimits(
      { ...ALL_LIMITS, typedMessagesMax: 3, typedMessagesPerSecondMax: 1 },
      true,
    );
    const by = { id: 'a', isUnlisted: false, kind: 'hearsay' } as const;
    const tries = Array.from({ length: count }, (_try, n) => sources.take(by, `${n}`, 0));
    expect(tries.filter(Boolean)).toHaveLength(taken);
    expect(sources.take(by, 'z', 1_000), 'typedMessagesPerSecondMax').toBe(true);
  });
});

describe('diffusion', () => {
  test('is not undone by repair: a neighbor does not find messages that are still delayed for it', () => {
    const graph = new TestCluster({ peer: { diffusionMs: 60_000 } });
    const peer = graph.startOnGraph(5000, []);
    const { client, received } = connectAs(graph, 5000, '127.0.0.8:5001', '127.0.0.8');
    graph.type(5000, 'secret');
    graph.simulator.run({ forMs: 10 });
    const [made] = recordsOf(peer, 'gossip-made');
    const id = messageIdOf(made?.hash ?? '');
    expect(id).toMatch(/^[0-9a-f]{16}$/);
    const nowS = graph.simulator.wallMs / 1_000;
    const range = `${(nowS - 4).toFixed(3)}:${(nowS + 60).toFixed(3)}`;
    client.send(`Compare:${range}::${Array(16).fill('ffffffff').join(',')}\n`);
    client.send(`Wanted:${id}\n`);
    graph.simulator.run({ forMs: 100 });
    expect(
      received.some((line) => line.startsWith('Holding:')),
      'it was answered',
    ).toBe(true);
    expect(received.join()).not.toContain(id);
    expect(received.join()).not.toContain('secret');
  });

  test('does not name the author of forwarded messages either, or its own would be recognized', () => {
    const seals: string[] = [];
    const hiding = new TestCluster({ peer: { diffusionMs: 10 } }).startGraph();
    hiding.simulator.tapDatagrams((_from, _to, bytes) => {
      seals.push(/\n[0-9a-f]{16}:(.*)$/.exec(Buffer.from(bytes).toString())?.[1] ?? '-');
    });
    hiding.type(5030, 'one');
    hiding.simulator.run({ forMs: 10_000 });
    expect(hiding.portsReached('one')).toHaveLength(5);
    expect(new Set(seals)).toEqual(new Set(['']));
  });

  test('keeps nothing for a former neighbor', { tags: 'slow' }, () => {
    const graph = new TestCluster({ peer: { diffusionMs: 20_000 } }).startGraph();
    graph.type(5000, 'hello');
    graph.peerAt(5020).kill('ended');
    graph.simulator.run({ forMs: 8_000 });
    let toTheDead = 0;
    graph.simulator.tapDatagrams((_, to, bytes) => {
      if (to === idAt(5020) && bytes.includes(0x0a)) toTheDead += 1;
    });
    graph.simulator.run({ forMs: 600_000 });
    expect(toTheDead, 'sealed, as for a link').toBe(0);
  });
});

test('a message that a neighbor refuses is not sent to it again and again', {
  tags: 'slow',
}, () => {
  const graph = new TestCluster({ latencyMs: 1 });
  graph.startOnGraph(5000, [5010]);
  const peer = graph.startOnGraph(5010, [5000]);
  graph.simulator.run({ forMs: 3_000 });
  // With a line end, so that it can only be sent by datagram; and with a clock an hour ahead.
  peer.clock.jump(3_600_000);
  graph
    .peerAt(5000)
    .node.datagramReceived(addressAt(9999), Buffer.from('01/02/2026 10:30:03piped\n'));
  let sent = 0;
  graph.simulator.tapDatagrams(() => {
    sent += 1;
  });
  graph.simulator.run({ forMs: 600_000 });
  expect(sent).toBeGreaterThan(0);
  expect(sent).toBeLessThan(20);
});

test('the sender of the same text several times within a second is told when it is too often', () => {
  const graph = new TestCluster().startGraph();
  for (let n = 0; n < 70; n += 1) graph.type(5000, 'again');
  graph.simulator.run({ forMs: 1_000 });
  expect(graph.peerAt(5000).printed).toEqual(
    Array(10).fill('not sent: the same text too often within a second'),
  );
  expect(graph.receivedAt(5030)).toHaveLength(60);
});

test('a node that sends a thousand unavailable addresses does not keep others from being found', {
  tags: 'slow',
}, () => {
  const graph = new TestCluster({ limits: { peersPerListMax: 20 } });
  const attacker = Array.from({ length: 20 }, (_, n) => `127.0.0.7:${7_000 + n}`).join(',');
  let calls = 0;
  graph.simulator.listen(addressAt(5001), {
    onData: (client, text) => {
      calls += 1;
      if (text.includes(':Hearsay/1'))
        client.send(`${attacker.replaceAll(':7', `:${calls}7`)},127.0.0.1:5060\n`);
    },
  });
  graph.startGraph(sixNodeGraph);
  graph.startOnGraph(5060, [], [5001, 5000]);
  graph.simulator.run({ forMs: 300_000 });
  expect(lastRecordOf(graph.peerAt(5060), 'peer-status')?.neighbors.length).toBeGreaterThanOrEqual(
    4,
  );
});
