/** Streams whose texts also travel as gossip, through programs that know no streams. */

import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { encodeStreamMessage, streamKeyOf } from '../../src/wire/stream-message.js';
import { fast, numbered, StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const service = { ...subscriber, settings: fast };

/** The peers 1 and 3, which reach each other only through the classic relay 2. */
function throughRelay() {
  const cluster = new StreamCluster().start(1, [], service);
  const relay = cluster.startClassicRelay(2, [1]);
  return { cluster: cluster.start(3, [2], service).wait(5_000), relay };
}

test('a classic relay gets the texts without a topic, and the order holds behind it', () => {
  const { cluster, relay } = throughRelay();
  const texts = numbered(1, 20);
  cluster.start(4, [3], service).wait(1_000).burst(1, texts, {}).wait(5_000);
  expect(recordsOf(relay, 'gossip-received')).toHaveLength(texts.length);
  for (const port of [3, 4]) expect(cluster.streamAt(port)).toEqual(texts);
});

test('a text that comes both in its stream and through a classic relay is delivered once', () => {
  const { cluster, relay } = throughRelay();
  cluster.start(4, [1, 3], service).wait(1_000);
  cluster.burst(1, ['first'], {}).burst(1, ['on a topic']).burst(1, ['last'], {}).wait(60_000);
  expect(cluster.streamAt(3)).toEqual(['first', 'on a topic', 'last']);
  expect(recordsOf(relay, 'gossip-received')).toHaveLength(2);
  expect(recordsOf(relay, 'dropped')).toEqual([]);
});

test('lateFloodMs: a classic program gets a text from before its author knew of it', () => {
  const cluster = new StreamCluster({ latencyMs: 50 }).line(service, service).wait(2_000);
  const relay = cluster.startClassicRelay(3, [2]);
  const isKnown = () =>
    cluster.memberListAt(1).entries.get(idAt(2))?.claim.profile.hasClassicNeighbor;
  const receipts = () => recordsOf(relay, 'gossip-received');
  let count = 0;
  for (; !isKnown(); cluster.wait(500)) cluster.burst(1, [`${++count}`], {});
  const textsOf = () => receipts().map(({ message }) => message.split(':').at(-1));
  expect(textsOf()).toContain(`${count}`);
  cluster.wait(3 * LIMITS.repairIntervalMs);
  expect(textsOf()).toEqual(expect.arrayContaining(numbered(2, count)));
  expect(cluster.streamAt(2)).toEqual(numbered(1, count));
});

test('at the usual rate, only a text without a topic is flooded as gossip', () => {
  const cluster = new StreamCluster().line(subscriber, subscriber);
  cluster
    .burst(1, ['on a topic', Buffer.from('bytes')])
    .burst(1, ['plain'], {})
    .wait(1_000);
  expect(recordsOf(cluster.peerAt(2), 'gossip-received')).toMatchObject([
    { message: expect.stringMatching(/^\d+\.\d+:127\.0\.0\.1:1:GOSSIP\d:plain$/) },
  ]);
});

test('a neighbor that has guessed where a stream begins hides no message from an older peer', () => {
  const { cluster } = throughRelay();
  cluster.start(4, [3], service).wait(1_000).peerAt(3).kill();
  cluster.wait(100).burst(1, ['1'], {});
  cluster.wait(LIMITS.repairWindowMs + 60_000);
  cluster.start(3, [2, 4], service).wait(5_000).burst(1, ['2'], {}).wait(5_000);
  expect([cluster.streamAt(3), cluster.streamAt(4)]).toEqual([['2'], [1, '2']]);
});

/** Peer 1, and a scripted relay that brings it the numbered lines of the author 9. */
function behindRelay(limits = {}) {
  const cluster = new StreamCluster({ limits }).line(subscriber).wait(10_000);
  const relay = cluster.script(2, 1, 'repair');
  const lineOf = (number: number, ageMs = 0, run = 7) => {
    const stamp = ((cluster.simulator.wallMs - ageMs) / 1_000).toFixed(3);
    return `${stamp}00000${run}:${idAt(9)}:GOSSIP${number}:${number}`;
  };
  const send = (...lines: string[]) => {
    for (const line of lines) relay.sendLine(line);
    return cluster.wait(2_000).streamAt(1);
  };
  return { cluster, lineOf, send };
}

describe('a line that a classic relay drops', () => {
  function holed(numbers: readonly number[], limits = {}) {
    const { cluster, lineOf, send } = behindRelay(limits);
    send(...numbers.map((number) => lineOf(number)));
    return cluster;
  }

  test('missingLineMs: becomes a gap when repair has had its time', () => {
    const cluster = holed([1, 3, 4]);
    expect(cluster.wait(SERVICE_LIMITS.missingLineMs - 2_100).streamAt(1)).toEqual(['1']);
    expect(cluster.wait(200).streamAt(1)).toEqual(['1', 1, '3', '4']);
  });

  test('earlyMessagesMax: becomes a gap at once if too many lines wait behind it', () => {
    expect(holed([1, 3, 4], { earlyMessagesMax: 1 }).streamAt(1)).toEqual(['1', 1, '3', '4']);
  });

  test('missingLineMs: delays the later lines only once, even if further ones are missing', () => {
    const cluster = holed([1, 3, 5, 7]).wait(SERVICE_LIMITS.missingLineMs);
    expect(cluster.streamAt(1)).toEqual(['1', 1, '3', 1, '5', 1, '7']);
  });
});

describe('if a classic relay brings lines after a later one of their author', () => {
  test('a peer puts them into their order', () => {
    const { lineOf, send } = behindRelay();
    expect(send(lineOf(1), lineOf(4), lineOf(3), lineOf(2))).toEqual(['1', '2', '3', '4']);
  });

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

  test('a peer does not guess if a neighbor that knows the stream has connected meanwhile', () => {
    const { cluster, lineOf, send } = behindRelay({ sourceTimeoutMs: 5_000 });
    expect(send(lineOf(4))).toEqual([]);
    const notes = [[streamKeyOf(idAt(9), 7), 1, 4, false]] as const;
    cluster.script(3, 1, 'streams').client.send(encodeStreamMessage({ type: 'notes', notes }));
    expect(cluster.wait(2 * SERVICE_LIMITS.missingLineMs).streamAt(1)).toEqual([3, '4']);
  });

  test("a peer waits for them if the author's record shows that it has started later", () => {
    const { cluster, lineOf, send } = behindRelay();
    const member = cluster.script(3, 1);
    const run = Math.floor(cluster.simulator.wallMs - 5_000);
    member.sendLine(`Member:alive:${idAt(9)}:${run}:${JSON.stringify({ version: '1', run })}`);
    expect(send(lineOf(3))).toEqual([]);
    expect(send(lineOf(1, 5_000), lineOf(2, 5_000))).toEqual(['1', '2', '3']);
  });
});
