/** Streams in a network with versions that know none. */

import { LIMITS } from '@hearsay/common/limits';
import { withoutStreams } from '@hearsay/simulator/cluster/without-streams';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { ScriptedDialer } from '../../../peer/test/helpers/scripted-nodes.js';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { fast, numbered, StreamCluster, subscriber, topic } from '../helpers/stream-cluster.js';

const old = { ...subscriber, carriers: withoutStreams };
const service = { ...subscriber, settings: fast };
const long = 'large'.padEnd(100_000, '.');

function publishAllKinds(cluster: StreamCluster, port = 1): string[] {
  cluster.burst(port, [long, 'on a topic', Buffer.from('bytes')]).burst(port, ['plain'], {});
  return [long, 'on a topic', 'bytes', 'plain'];
}

describe.each(['tcp', 'tls'] as const)('over %s', (transport) => {
  test('an old relay gets every message, and the order holds behind it', () => {
    const cluster = new StreamCluster({ transport }).line(service, service, old, service);
    const texts = publishAllKinds(cluster.wait(1_000));
    cluster.wait(60_000);
    expect(cluster.textsAt(3).sort()).toEqual(texts.toSorted());
    for (const port of [2, 4]) expect(cluster.streamAt(port)).toEqual(texts);
  });

  test('a message that comes both in its stream and through an old node is delivered once', () => {
    const cluster = new StreamCluster({ transport }).line(service, old, service);
    cluster.start(4, [1, 3], service).wait(1_000);
    const texts = publishAllKinds(cluster);
    expect(cluster.wait(60_000).streamAt(3)).toEqual(texts);
  });

  test('the messages of an old author reach new peers, and old ones behind them', () => {
    const cluster = new StreamCluster({ transport }).line(old, service, old);
    const texts = publishAllKinds(cluster).sort();
    for (const port of [2, 3]) expect(cluster.wait(1_000).textsAt(port).sort()).toEqual(texts);
  });

  test('an old node that joins later gets the history', () => {
    const cluster = new StreamCluster({ transport }).line(service, service);
    const texts = publishAllKinds(cluster);
    const settings = { wantsHistory: true };
    cluster
      .wait(10_000)
      .start(3, [2], { ...old, settings })
      .wait(90_000);
    expect(cluster.textsAt(3).sort()).toEqual(texts.toSorted());
    expect(cluster.streamAt(2)).toEqual(texts);
  });

  test('lateFloodMs: an old node gets what is published before the author has heard of it', () => {
    const cluster = new StreamCluster({ transport, latencyMs: 50 }).line(service, service, service);
    cluster.wait(2_000).start(4, [3], old).wait(150).burst(1, ['at once']);
    expect(cluster.wait(SERVICE_LIMITS.lateFloodMs).textsAt(4)).toEqual(['at once']);
  });
});

test('a topic with a colon passes an old relay', () => {
  const cluster = new StreamCluster().line(service, old, { topics: { 'a:b': {} } }).wait(1_000);
  cluster.burst(1, ['x'], { topic: 'a:b' }).wait(100);
  expect(cluster.messagesAt(3)).toMatchObject([{ text: 'x', topic: 'a:b' }]);
  expect(recordsOf(cluster.peerAt(2), 'dropped')).toEqual([]);
});

test('without old nodes no line is flooded, apart from the gossip of the assignment', () => {
  const cluster = new StreamCluster().line(subscriber, subscriber);
  const lines = cluster.tapLines();
  publishAllKinds(cluster);
  cluster.wait(1_000);
  expect(lines.filter((line) => /^(Topic|Large|Block):/.test(line))).toEqual([]);
  expect(recordsOf(cluster.peerAt(2), 'gossip-received')).toMatchObject([
    { message: expect.stringMatching(/^\d+\.\d+:127\.0\.0\.1:1:GOSSIP\d:plain$/) },
  ]);
});

test('an old node lowers the rate of a publisher to what it accepts, which is logged', () => {
  const cluster = new StreamCluster().line(service, old).wait(3_000);
  cluster.agent(1).limitRate({ ...fast, overlay: 'mesh' });
  cluster.burst(1, numbered(1, 1_000), { topic, waitsForTurn: true });
  expect(cluster.wait(100).acceptedCount).toBeCloseTo(500, -1);
  expect(recordsOf(cluster.peerAt(1), 'old-version')).toMatchObject([{ perSecond: 1_000 }]);
});

describe('a line that an old relay drops', () => {
  function holed(limits = {}) {
    const cluster = new StreamCluster({ limits }).line(service, old, service).wait(1_000);
    cluster
      .agent(2)
      .validate(topic, ({ text }, decide) => decide(text === 'b' ? 'ignore' : 'accept'));
    return cluster.burst(1, ['a', 'b', 'c', 'd']);
  }

  test('holeMs: becomes a gap when repair has had its time', () => {
    const cluster = holed();
    expect(cluster.wait(SERVICE_LIMITS.holeMs - 100).streamAt(3)).toEqual(['a']);
    expect(cluster.wait(200).streamAt(3)).toEqual(['a', 1, 'c', 'd']);
  });

  test('earlyMessagesMax: becomes a gap at once if too many lines wait behind it', () => {
    expect(holed({ earlyMessagesMax: 1 }).wait(100).streamAt(3)).toEqual(['a', 1, 'c', 'd']);
  });
});

test.each([
  [false, ['3', '4']],
  [true, ['1', '2', '3', '4']],
])('a newcomer behind an old relay begins in order (history: %s)', (wantsHistory, texts) => {
  const cluster = new StreamCluster().line(service, old).wait(1_000).burst(1, ['1', '2']);
  cluster.wait(20_000).start(3, [2], { ...subscriber, settings: { wantsHistory } });
  // The bytes have to be fetched, so the text overtakes them.
  cluster
    .wait(1_000)
    .burst(1, [Buffer.from('3')])
    .burst(1, ['4']);
  expect(cluster.wait(SERVICE_LIMITS.holeMs + 100).streamAt(3)).toEqual(texts);
});

test('holeMs: several messages that an old relay has refused delay the others only once', () => {
  const cluster = new StreamCluster().line(service, old, service).wait(1_000);
  cluster
    .agent(2)
    .validate(topic, ({ text }, decide) => decide(text === 'x' ? 'ignore' : 'accept'));
  cluster.burst(1, ['1', 'x', '2', 'x', '3', 'x', '4']).wait(SERVICE_LIMITS.holeMs + 1_000);
  expect(cluster.streamAt(3)).toEqual(['1', 1, '2', 1, '3', 1, '4']);
});

test('a neighbor that has guessed where a stream begins hides no message from an older peer', () => {
  const cluster = new StreamCluster().line(service, old, service, service).wait(1_000);
  cluster.peerAt(3).kill();
  cluster
    .wait(100)
    .burst(1, ['1'])
    .wait(LIMITS.repairWindowMs + 60_000);
  cluster.start(3, [2, 4], service).wait(1_000).burst(1, ['2']).wait(5_000);
  expect([cluster.streamAt(3), cluster.streamAt(4)]).toEqual([['2'], [1, '2']]);
});

test('an old node that appears in the middle of a turn gets the messages of the open batch', () => {
  const cluster = new StreamCluster().line(service, service).burst(1, ['1']).wait(5_000);
  const oldNode = new ScriptedDialer(cluster.simulator, cluster.peerAt(1), idAt(9));
  oldNode.isAlive = false;
  cluster.wait(20);
  cluster.simulator.at(cluster.simulator.nowMs + 1, () => cluster.burst(1, ['2']));
  oldNode.sendLine('Extensions:repair,agent');
  cluster.wait(100);
  expect(oldNode.texts('Topic:')).toEqual([expect.stringContaining('"text":"2"')]);
});

test('a peer tells its source of a large message that an old relay has brought', () => {
  const cluster = new StreamCluster().line(service, old, service, service).wait(1_000);
  cluster.burst(1, ['1']).wait(1_000).peerAt(3).kill();
  cluster.wait(100).start(3, [2, 4], service).wait(2_000);
  cluster.burst(1, [Buffer.from('2')]).wait(5_000);
  expect(cluster.streamAt(4)).toEqual(['1', '2']);
});

describe('if an old relay brings lines after a later one of their author', () => {
  function behindRelay(limits = {}) {
    const cluster = new StreamCluster({ limits }).line(subscriber).wait(10_000);
    const relay = cluster.script(2, 1, 'repair,agent');
    const lineOf = (number: number, ageMs = 0, run = 7) =>
      cluster
        .broadcast('Topic', 9, number, { topic, text: `${number}`, run })
        .replace(/[\d.]+/, ((cluster.simulator.wallMs - ageMs) / 1_000).toFixed(3));
    const send = (...lines: string[]) => {
      for (const line of lines) relay.sendLine(line);
      return cluster.wait(2_000).streamAt(1);
    };
    return { cluster, lineOf, send };
  }

  test('a peer ignores those that precede its start', () => {
    const { lineOf, send } = behindRelay();
    send(lineOf(4));
    expect(send(lineOf(2, 20_000), lineOf(3, 20_000), lineOf(5))).toEqual(['4', '5']);
  });

  test('a peer that has guessed the beginning reports the others in one gap', () => {
    const { lineOf, send } = behindRelay();
    send(lineOf(4));
    expect(send(lineOf(2, 5_000), lineOf(3, 5_000), lineOf(5))).toEqual(['4', 2, '5']);
  });

  test('a peer that has forgotten its position reports a gap instead of guessing', () => {
    const { cluster, lineOf, send } = behindRelay({ streamsMax: 1, forgottenStreamsMax: 1 });
    send(lineOf(1), lineOf(1, 0, 8), lineOf(1, 0, 9));
    send(lineOf(4));
    expect(cluster.textsAt(1).at(-1)).toBe('4');
    expect(cluster.gapsAt(1)).toMatchObject([{ missed: 3, exact: false }]);
  });

  test("a peer waits for them if the author's record shows that it has started later", () => {
    const { cluster, lineOf, send } = behindRelay();
    const run = cluster.simulator.wallMs - 5_000;
    const record = `Member:alive:${idAt(9)}:${run}:${JSON.stringify({ version: '0.1.1', run })}`;
    expect(send(lineOf(3), record)).toEqual([]);
    expect(send(lineOf(1, 5_000), lineOf(2, 5_000))).toEqual(['1', '2', '3']);
  });
});
