/**
 * Transfers over narrow links, and what must go on beside them.
 *
 * @module-tag slow
 */

import { LIMITS } from '@hearsay/common/limits';
import { encodeStreamMessage } from '@hearsay/service/wire/stream-message';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { patternBytes } from '../helpers/agent-cluster.js';
import { MapCluster } from '../helpers/map-cluster.js';
import { fast, numbered, subscriber } from '../helpers/stream-cluster.js';

const peer = { ...fast, livenessIntervalMs: 1_000 };
const large = patternBytes(200_000);
const pair = () => new MapCluster({ peer }).line({}, subscriber).burst(1, ['0']).wait(500);
const strikesIn = (cluster: MapCluster) =>
  [1, 2].flatMap((port) => recordsOf(cluster.peerAt(port), 'strike'));

function narrow(cluster: MapCluster): MapCluster {
  Object.assign(cluster.simulator.options, { bytesPerSecond: 8_000, chunkBytes: 1_400 });
  return cluster;
}

describe('at 64 kbit/s', () => {
  test('linkDelayMs: a large message fills the link, but a query does not wait behind it', () => {
    const cluster = narrow(pair()).burst(1, [large]).wait(5_000);
    expect(cluster.ask(1, 'q', { timeoutMs: 3 * SERVICE_LIMITS.linkDelayMs }).silent).toEqual([]);
    expect(large.equals(cluster.wait(23_000).messagesAt(2)[1]?.data as Buffer)).toBe(true);
    expect(strikesIn(cluster)).toEqual([]);
  });

  test.each(['leaves', 'gets SIGTERM'])(
    'an author that %s in the middle of a transfer leaves a gap',
    (how) => {
      const cluster = new MapCluster({ peer: { ...peer, closeTimeoutMs: 3_000 } });
      cluster.line({}, subscriber).burst(1, ['0']).wait(500);
      cluster.simulator.narrow(cluster.peerAt(1), 8_000);
      cluster.burst(1, [large, '1']);
      if (how === 'leaves') cluster.agent(1).leave();
      else cluster.peerAt(1).interrupt();
      expect(cluster.wait(60_000).streamAt(2)).toEqual(['0', 2]);
    },
  );

  test('maps arrive without a strike', () => {
    const cluster = narrow(pair()).write(1, numbered(1, 200), 'x'.repeat(1_000)).wait(35_000);
    expect(Object.keys(cluster.entriesAt(2))).toHaveLength(200);
    expect(strikesIn(cluster)).toEqual([]);
  });

  test('both ends see progress although the link was fast when its buffers were filled', () => {
    const cluster = pair().burst(1, [large, large]).wait(200);
    const [sender] = narrow(cluster).burst(1, [large]).serviceAt(1).streams.senders.all;
    const seenMs = numbered(1, 20).map(() => cluster.wait(1_000) && sender?.link.acknowledgedMs);
    expect(new Set(seenMs).size).toBe(20);
    expect(cluster.wait(10_000).messagesAt(2)).toHaveLength(4);
    expect(strikesIn(cluster)).toEqual([]);
  });

  test.each([
    [1, 2],
    [2, 1],
  ])('a cut from %i to %i alone is found by both ends during a transfer', (from, to) => {
    const cluster = narrow(pair()).burst(1, [large]).wait(5_000);
    cluster.simulator.cut([cluster.peerAt(from)], [cluster.peerAt(to)], true);
    cluster.wait(4_000 + 2 * SERVICE_LIMITS.linkDelayMs);
    for (const port of [1, 2])
      expect(recordsOf(cluster.peerAt(port), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });
});

describe('short frames that wait on a link that was fast', () => {
  /** Peer 1 publishes a short message every 5 ms, each in a frame of its own. */
  function chatter(cluster: MapCluster, forMs: number): MapCluster {
    for (let ms = 0; ms < forMs; ms += 5) cluster.burst(1, ['x'.repeat(100)]).wait(5);
    return cluster;
  }
  const warmPair = () => pair().burst(1, [large, large]).wait(200);

  test.each([8_000, 1_000])('cause no strike at either end at %i bytes a second', (rate) => {
    const cluster = warmPair();
    cluster.simulator.narrow(cluster.peerAt(1), rate);
    expect(strikesIn(chatter(cluster, 2_000).wait(8_000))).toEqual([]);
  });

  test('do not delay the report of a frozen reader', () => {
    const cluster = warmPair();
    cluster.simulator.narrow(cluster.peerAt(1), 8_000);
    chatter(cluster, 2_000).peerAt(2).suspend();
    cluster.wait(4_100);
    expect(recordsOf(cluster.peerAt(1), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });

  test('are reported no longer than they arrive, even over a long path', () => {
    const cluster = pair();
    cluster.simulator.options.latencyMs = 400;
    const frames = chatter(cluster, 1_000).wait(10_000).tapFrames();
    cluster.wait(5_000);
    expect(frames.filter(({ type }) => type === 'read')).toEqual([]);
  });
});

test('a narrow link is paced from the start although its handshake has met a queue', () => {
  const cluster = new MapCluster({ peer });
  cluster.simulator.options.latencyMs = 200;
  cluster.line({}, subscriber).wait(3_000).burst(1, ['0']).wait(3_000);
  cluster.simulator.options.latencyMs = 1;
  cluster.wait(500).simulator.narrow(cluster.peerAt(1), 4_000);
  cluster.burst(1, [large]).wait(10_000);
  expect(cluster.ask(1, 'q', { timeoutMs: 3_000 }).silent).toEqual([]);
});

describe('a link is not taken for a narrow one', () => {
  test.each([1, 2])('if the program of peer %i blocks it again and again', (port) => {
    const cluster = pair().burst(1, Array(10).fill(large));
    for (let turn = 0; turn < 30; turn += 1) {
      cluster.wait(1).peerAt(port).suspend();
      cluster.wait(600).peerAt(port).resume();
    }
    expect(cluster.messagesAt(2)).toHaveLength(11);
  });

  test.each([1, 50])('if it is fast and %i ms long, so that frames soon travel whole', (ms) => {
    const cluster = pair();
    cluster.simulator.options.latencyMs = ms;
    cluster.burst(1, Array(10).fill(large)).until(() => cluster.messagesAt(2).length === 11);
    const frames = cluster.tapFrames();
    cluster.burst(1, Array(10).fill(large)).until(() => cluster.messagesAt(2).length === 21);
    const countOf = (type: string) => frames.filter((one) => one.type === type).length;
    expect(countOf('read')).toBeLessThan(countOf('data') / 3);
  });

  test('if its path has become longer', () => {
    const cluster = pair();
    cluster.simulator.options.latencyMs = 300;
    expect(cluster.burst(1, Array(5).fill(large)).wait(20_000).messagesAt(2)).toHaveLength(6);
  });
});

test.each(['messages', 'maps'] as const)('a busy reader of %s holds back nothing else', (lane) => {
  const cluster = pair().write(1, ['1'], 0).wait(500);
  cluster.agent(2).flow.setBusy(true, lane);
  cluster.burst(1, numbered(2, 50, 30_000)).write(1, numbered(1, 50), 'x'.repeat(30_000));
  const counts = () => ({
    messages: cluster.wait(5_000).messagesAt(2).length,
    maps: Object.keys(cluster.entriesAt(2)).length,
  });
  const { [lane]: held, ...other } = counts();
  expect(held).toBeLessThan(25);
  expect(Object.values(other)).toEqual([50]);
  cluster.agent(2).flow.setBusy(false, lane);
  expect(counts()).toEqual({ messages: 50, maps: 50 });
});

test.each([
  ['add up to more than a frame', Buffer.alloc(LIMITS.frameBytesMax / 2 + 1), true, 1],
  ['contain pieces', Buffer.from('{"type":"piece"}\n'), undefined, 2],
] as const)('pieces that %s are dropped', (_, part, more, count) => {
  const cluster = new MapCluster().line(subscriber);
  const piece = encodeStreamMessage({ type: 'piece', more }, part);
  cluster.script(9, 1, 'streams').client.send(Buffer.concat([piece, piece]));
  expect(recordsOf(cluster.wait(50).peerAt(1), 'dropped')).toHaveLength(count);
});
