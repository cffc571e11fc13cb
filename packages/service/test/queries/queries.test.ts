/** Queries: who is asked, how answers come back, and who is named as silent. */

import type { Reply } from '@hearsay/service/types';
import { addressAt, idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { sha256 } from '../../../peer/test/helpers/scripted-nodes.js';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';

const web = (n: number) => ({ name: `web-${n}`, tags: { role: 'web' } });
const tags = { role: 'web' };
const namesOf = (peers: readonly { name: string }[]) => peers.map(({ name }) => name).sort();

function answering(cluster: AgentCluster, ports: readonly number[], reply?: Reply): AgentCluster {
  for (const port of ports) {
    cluster.agent(port).respond(({ text }, send) => {
      send(reply ?? { text: `${text} ${port}` });
      return true;
    });
  }
  return cluster;
}

describe.each(['tcp', 'tls', 'udp'] as const)('over %s', (transport) => {
  test('the members with the tags answer, the asker too, and the query ends with the last', () => {
    const cluster = new AgentCluster({ transport }).line(web(1), web(2), {}, web(4));
    const seen: string[] = [];
    const result = answering(cluster, [1, 2, 3, 4]).ask(1, 'load', {
      tags,
      onAnswer: ({ name, text }) => seen.push(`${name}: ${text}`),
    });
    expect(seen).toEqual(['web-1: load 1', 'web-2: load 2', 'web-4: load 4']);
    expect(result).toMatchObject({ answers: { length: 3 }, silent: [], dead: [] });
    expect(result.ms).toBeLessThan(50);
    expect(recordsOf(cluster.peerAt(3), 'query-received')).toEqual([]);
  });
});

describe('an answer', () => {
  test('goes straight back: no peer on the way sees it', () => {
    const cluster = answering(new AgentCluster().line({}, {}, {}, web(4)), [4]);
    const lines = cluster.tapLines();
    expect(cluster.ask(1, 'load', { tags }).answers).toHaveLength(1);
    expect(lines.filter((line) => line.startsWith('Answer:'))).toHaveLength(1);
  });

  test('comes from all peers of a network that has not used the agent before', () => {
    const { answers, silent } = new AgentCluster().line({}, {}, {}, {}).ask(2, 'ping');
    expect(answers.map(({ error }) => error)).toEqual(Array(4).fill('no handler'));
    expect(silent).toEqual([]);
  });

  test('comes from the first responder that takes the query, and only once', () => {
    const cluster = new AgentCluster().line({}, web(2));
    cluster.agent(2).respond(() => false);
    cluster.agent(2).respond((_, send) => {
      for (const text of ['first', 'second']) send({ text });
      return true;
    });
    const lines = answering(cluster, [2]).tapLines();
    expect(cluster.ask(1, 'load', { tags }).answers).toMatchObject([{ text: 'first' }]);
    expect(lines.join().match(/\["answer",/g)).toHaveLength(1);
  });

  test.each([2, 3])('answerBytesMax: of peer %d is whole up to the limit, then cut off', (port) => {
    const text = '\0🙂\n"'.repeat(3_000);
    const cluster = new AgentCluster().line({}, web(2), web(3));
    const answerOf = () => cluster.ask(1, 'df').answers.find((one) => one.address === idAt(port));
    const remove = cluster.agent(port).respond((_, send) => {
      send({ text: text.slice(0, 5_000), error: 'exit\ncode 1' });
      return true;
    });
    expect(answerOf()).toMatchObject({ text: text.slice(0, 5_000), error: 'exit code 1' });
    remove();
    answering(cluster, [port], { text });
    const cut = answerOf();
    expect(cut?.error).toBe(`cut off after ${SERVICE_LIMITS.answerBytesMax} bytes`);
    expect(text.startsWith(cut?.text as string)).toBe(true);
    expect(Buffer.byteLength(cut?.text as string)).toBeGreaterThan(
      SERVICE_LIMITS.answerBytesMax - 4,
    );
  });

  test('comes from a member whose tag has its accent written in another way', () => {
    const cluster = new AgentCluster().line({}, { tags: { city: 'Zu\u0308rich' } });
    expect(cluster.ask(1, 'q', { tags: { city: 'Z\u00fcrich' } }).answers).toHaveLength(1);
  });

  test('is sent again if the asker could not be dialed for a moment', () => {
    const cluster = answering(new AgentCluster().line({}, {}, web(3)), [3])
      .wait(500)
      .cut([1], [3]);
    cluster.simulator.at(cluster.simulator.nowMs + 1_600, () => cluster.simulator.heal());
    expect(cluster.ask(1, 'load', { tags, timeoutMs: 4_000 }).answers).toHaveLength(1);
  });

  test("over a neighbor's connection must be in that neighbor's name", () => {
    const cluster = new AgentCluster().line({}, web(2));
    cluster.script(9, 1).sendLine(`Answer:${'0'.repeat(16)}:${idAt(2)}:{"text":"forged"}`);
    expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')).toMatchObject([
      { reason: "in another peer's name" },
    ]);
  });

  test('with TLS cannot be given in the name of another member', () => {
    const cluster = new AgentCluster({ transport: 'tls' }).line({}, {}, web(3));
    cluster.agent(3).respond(() => true);
    const lines = cluster.wait(1_000).tapLines();
    cluster.simulator.at(cluster.simulator.nowMs + 100, () => {
      const id = sha256(lines.find((line) => line.startsWith('Query:')) as string).slice(0, 16);
      const { fingerprint } = testSigner('liar');
      const liar = cluster.simulator.connect(addressAt(1), { fingerprint });
      liar.send(`Answer:${id}:${idAt(3)}:{"text":"forged"}\n`);
    });
    expect(cluster.ask(1, 'load', { tags }).answers).toEqual([]);
    expect(recordsOf(cluster.peerAt(1), 'dropped')).toMatchObject([
      { reason: "in another peer's name" },
    ]);
  });
});

describe('a query during a split', () => {
  const split = () =>
    answering(new AgentCluster().line(web(1), web(2), web(3), web(4)), [1, 2, 3, 4]).cut(
      [1, 2],
      [3, 4],
    );

  test('queryMs: ends on time, and names the other side as silent', () => {
    const cluster = split();
    const { answers, silent, ms } = cluster.ask(1, 'load', { tags });
    expect([namesOf(answers), namesOf(silent)]).toEqual([
      ['web-1', 'web-2'],
      ['web-3', 'web-4'],
    ]);
    expect(ms).toBe(SERVICE_LIMITS.queryMs);
    expect(recordsOf(cluster.peerAt(1), 'query-ended')[0]?.silent).toHaveLength(2);
  });

  test('that has lasted names the other side as dead, and never reaches it afterwards', () => {
    const cluster = split().wait(20_000);
    const { answers, silent, dead } = cluster.ask(1, 'load', { tags });
    expect([answers.length, silent, namesOf(dead)]).toEqual([2, [], ['web-3', 'web-4']]);
    cluster.simulator.heal();
    expect(recordsOf(cluster.wait(90_000).peerAt(4), 'query-received')).toEqual([]);
    expect(cluster.ask(1, 'load', { tags }).answers).toHaveLength(4);
  });

  test('queryMsMax: stops waiting for members once they are dead', () => {
    const cluster = split();
    const { silent, ms } = cluster.ask(1, 'load', { timeoutMs: SERVICE_LIMITS.queryMsMax });
    expect(silent).toHaveLength(2);
    expect(ms).toBeLessThan(15_000);
    const tooLong = { timeoutMs: SERVICE_LIMITS.queryMsMax + 1 };
    expect(errorOf(cluster.tryAsk(1, 'load', tooLong))?.code).toBe('INVALID_OPTION');
  });

  test('that only blocks the direct way back is answered through another member', () => {
    const cluster = answering(new AgentCluster().line({}, {}, web(3)), [3]).cut([1], [3]);
    expect(namesOf(cluster.ask(1, 'load', { tags }).answers)).toEqual(['web-3']);
  });

  test('that leaves no short way back is logged by the peer that cannot go on', () => {
    const cluster = answering(new AgentCluster().line({}, {}, {}, {}, {}, web(6)), [6]);
    expect(namesOf(cluster.cut([1], [6]).ask(1, 'load', { tags }).silent)).toEqual(['web-6']);
    expect(recordsOf(cluster.peerAt(3), 'answer-failed')).toMatchObject([{ peer: idAt(1) }]);
  });

  test('that leaves no other member is logged by the peer that cannot answer', () => {
    const cluster = new AgentCluster().line({}, {}, web(3)).cut([1], [3]);
    answering(cluster, [3])
      .agent(1)
      .ask('load', { tags }, () => {});
    cluster.wait(100).peerAt(2).kill();
    expect(recordsOf(cluster.wait(6_000).peerAt(3), 'answer-failed')).toMatchObject([
      { peer: idAt(1), reason: 'timed-out' },
    ]);
  });
});

describe('limits of queries', () => {
  test('a query that does not fit, or has a tag of 10 kB, is an error', () => {
    const cluster = new AgentCluster().line({}, web(2));
    expect(errorOf(cluster.tryAsk(1, 'x'.repeat(1_000)))?.code).toBe('TEXT_TOO_LONG');
    const big = { tags: { role: 'x'.repeat(10_000) } };
    expect(errorOf(cluster.tryAsk(1, 'load', big))?.message).toMatch(/role has 10000 bytes/);
  });

  test('queryRequestsMax, queryRequestsPerSecondMax, answerConnectionsMax: a flood gets few answers', () => {
    const limits = { queryRequestsMax: 3, queryRequestsPerSecondMax: 1, answerConnectionsMax: 4 };
    const cluster = new AgentCluster({ limits }).line(web(1)).wait(2_000);
    expect([1, 2, 3, 4].map(() => cluster.tryAsk(1, 'q').ok)).toEqual([true, true, true, false]);
    const victim = cluster.simulator.listen(addressAt(8));
    const flooder = cluster.script(9, 1);
    const query = (n: number) => cluster.broadcast('Query', 8, n, { text: 'q', tags: {}, ms: 900 });
    flooder.sendLine(Array.from({ length: 10 }, (_, n) => query(n)).join('\n'));
    expect(recordsOf(cluster.wait(100).peerAt(1), 'message-refused')).toHaveLength(4);
    // The six answers to one author share a connection.
    expect(victim.accepted).toHaveLength(1);
    const authors = [11, 12, 13, 14, 15];
    const others = authors.map((port) => cluster.simulator.listen(addressAt(port)));
    const body = { text: 'q', tags: {}, ms: 900 };
    flooder.sendLine(authors.map((port) => cluster.broadcast('Query', port, 1, body)).join('\n'));
    cluster.wait(100);
    expect(others.map(({ accepted }) => accepted.length)).toEqual([1, 1, 1, 1, 0]);
  });

  test('a query of a peer that leaves ends with an error', () => {
    const cluster = new AgentCluster().line({}, web(2));
    cluster.agent(2).respond(() => true);
    cluster.simulator.at(cluster.simulator.nowMs + 1_000, () => cluster.peerAt(1).type('/leave'));
    expect(errorOf(cluster.tryAsk(1, 'load'))?.code).toBe('CLOSED');
  });
});

test('a query is not sent to a neighbor whose copy has arrived at the same time', () => {
  const cluster = new AgentCluster().line({ name: 'a' });
  const neighbors = [7, 8, 9].map((port) => cluster.script(port, 1));
  const line = cluster.broadcast('Query', 5, 1, { text: 'x', tags: {}, ms: 1_000 });
  for (const neighbor of neighbors.slice(1)) neighbor.sendLine(line);
  cluster.wait(50);
  expect(neighbors.map((neighbor) => neighbor.texts('Query:'))).toEqual([[line], [], []]);
});

test("a query in the receiver's own name is refused", () => {
  const cluster = new AgentCluster().line({ name: 'a' });
  const line = cluster.broadcast('Query', 1, 1, { text: 'forged', tags: {}, ms: 1_000 });
  cluster.script(9, 1).sendLine(line);
  const refusals = recordsOf(cluster.wait(50).peerAt(1), 'message-refused');
  expect(refusals).toMatchObject([{ reason: "in this peer's name" }]);
});
