/**
 * One end of a link works without a break, and runs for a millisecond between two such pauses.
 *
 * @module-tag slow
 */

import { Random } from '@hearsay/common/random';
import { describe, expect, test } from 'vitest';
import { patternBytes } from '../helpers/agent-cluster.js';
import { MapCluster } from '../helpers/map-cluster.js';
import { Mesh } from '../helpers/mesh-cluster.js';
import { fast, subscriber, topic } from '../helpers/stream-cluster.js';

type Pauses = readonly [minMs: number, maxMs: number];

const [sender, receiver] = [1, 2];
const goalMsFor = ([, maxMs]: Pauses) => 1.5 * maxMs + 300;

function pair(transport: 'tcp' | 'tls' = 'tcp'): MapCluster {
  const cluster = new MapCluster({ transport, peer: { ...fast, livenessIntervalMs: 1_000 } });
  cluster.line({}, subscriber).burst(sender, ['0']).write(sender, ['first'], 0).wait(500);
  cluster.agent(receiver).respond((_, reply) => {
    reply({ text: 'ok' });
    return true;
  });
  return cluster;
}

/**
 * Sends 50 messages a second for 20 s, with a request and a map change for every fifth.
 * @returns the delays in milliseconds, which are fewer than the calls if any has not arrived.
 */
function delaysOf(cluster: MapCluster, busy: number, [minMs, maxMs]: Pauses, largeBytes: number) {
  const { simulator } = cluster;
  const delays = { messages: [] as number[], requests: [] as number[], changes: [] as number[] };
  cluster.agent(receiver).listen((event) => {
    if (event.event === 'message')
      delays.messages.push(simulator.nowMs - Number.parseInt(event.message.text, 10));
  });
  const unseen = new Set<string>();
  const call = (n: number) => {
    const { nowMs } = simulator;
    cluster.burst(sender, [`${nowMs} `.padEnd(n % 500 === 0 ? largeBytes : 200)]);
    if (n % 5 !== 0) return;
    cluster.agent(sender).request(cluster.peerAt(receiver).id, 'q', {}, (result) => {
      if (result.ok) delays.requests.push(simulator.nowMs - nowMs);
    });
    cluster.write(sender, [`${n}`], nowMs);
    unseen.add(`${n}`);
  };
  for (let n = 0; n < 1_000; n += 1)
    simulator.at(simulator.nowMs + 20 * n, () => cluster.peerAt(sender).run(() => call(n)));
  const look = () => {
    const entries = cluster.entriesAt(receiver);
    for (const key of unseen)
      if (key in entries && unseen.delete(key))
        delays.changes.push(simulator.nowMs - Number(entries[key]));
  };
  const random = new Random(maxMs);
  for (const endMs = simulator.nowMs + 20_000 + 2 * maxMs; simulator.nowMs < endMs;) {
    cluster.peerAt(busy).suspend();
    for (let ms = minMs + random.below(maxMs - minMs + 1); ms > 0; ms -= 50) {
      cluster.wait(Math.min(ms, 50));
      if (busy === sender) look();
    }
    cluster.peerAt(busy).resume();
    cluster.wait(1);
    look();
  }
  return delays;
}

function expectInTime(delays: ReturnType<typeof delaysOf>, pauses: Pauses): void {
  expect(Object.values(delays).map(({ length }) => length)).toEqual([1_000, 200, 200]);
  for (const delaysMs of Object.values(delays))
    expect(Math.max(...delaysMs)).toBeLessThanOrEqual(goalMsFor(pauses));
}

describe.each([
  ['receiver', receiver],
  ['sender', sender],
])('a busy %s delays messages, requests and map changes by about one pause', (_, busy) => {
  test.each<[Pauses, number, 'tcp' | 'tls']>([
    [[100, 200], 30_000, 'tcp'],
    [[200, 500], 200, 'tcp'],
    [[200, 900], 30_000, 'tls'],
    [[400, 1_500], 30_000, 'tcp'],
    [[1_000, 1_000], 200_000, 'tcp'],
  ])('with pauses of %j ms and messages of up to %i bytes, over %s', (pauses, bytes, transport) => {
    expectInTime(delaysOf(pair(transport), busy, pauses, bytes), pauses);
  });

  test.each([0, 3_000, 15_000])('%i ms after a transfer for which the link was narrow', (ms) => {
    const cluster = pair();
    const widen = cluster.simulator.narrow(cluster.peerAt(sender), 64_000);
    cluster.burst(sender, [patternBytes(200_000)]).wait(1_000);
    const [link] = cluster.serviceAt(sender).streams.links.open.values();
    expect(link?.pacer?.limit.isNarrow).toBe(true);
    cluster.until(() => cluster.messagesAt(receiver).length === 2);
    widen();
    expectInTime(delaysOf(cluster.wait(ms), busy, [400, 1_500], 200), [400, 1_500]);
  });
});

/** Lets a member pause until the condition holds. @returns the number of pauses. */
function pausesUntil(cluster: MapCluster, busy: number, isDone: () => boolean): number {
  let pauses = 0;
  for (; !isDone() && pauses < 50; pauses += 1) {
    cluster.peerAt(busy).suspend();
    cluster.wait(300 + 200 * (pauses % 4));
    cluster.peerAt(busy).resume();
    cluster.wait(1);
  }
  return pauses;
}

describe('a sender that becomes busy does not take its own pauses for a queue', () => {
  const limitOf = (cluster: MapCluster) =>
    [...cluster.serviceAt(sender).streams.links.open.values()][0]?.pacer?.limit;
  const hasArrived = (cluster: MapCluster) => () => cluster.messagesAt(receiver).length === 2;

  test('if its receiver has just been slow to read the first pieces', () => {
    const cluster = pair();
    cluster.peerAt(receiver).slowDown(50);
    cluster.burst(sender, [patternBytes(100_000)]);
    while (!limitOf(cluster)?.seemsNarrow && !hasArrived(cluster)()) cluster.wait(1);
    expect(limitOf(cluster)).toMatchObject({ seemsNarrow: true, isNarrow: false });
    cluster.peerAt(receiver).slowDown(0);
    expect(pausesUntil(cluster, sender, hasArrived(cluster))).toBeLessThanOrEqual(2);
    expect(limitOf(cluster)?.isNarrow).toBe(false);
  });

  test('if its link has just been narrow', () => {
    const cluster = pair();
    const widen = cluster.simulator.narrow(cluster.peerAt(sender), 4_000);
    cluster.burst(sender, [patternBytes(50_000)]).wait(3_000);
    expect(limitOf(cluster)?.isNarrow).toBe(true);
    widen();
    expect(pausesUntil(cluster, sender, hasArrived(cluster))).toBeLessThanOrEqual(7);
  });

  test('if it has just stopped its data to probe the path', () => {
    const cluster = pair();
    const widen = cluster.simulator.narrow(cluster.peerAt(sender), 64_000);
    cluster.burst(sender, [patternBytes(200_000)]).wait(1_000);
    widen();
    const path = limitOf(cluster)?.path;
    path?.beginPause();
    expect(pausesUntil(cluster, sender, () => path?.isPaused === false)).toBeLessThanOrEqual(3);
  });

  test('but still paces a link that stays narrow', () => {
    const cluster = pair();
    cluster.simulator.narrow(cluster.peerAt(sender), 16_000);
    cluster.burst(sender, [patternBytes(1_000_000)]).wait(3_000);
    const limitsBytes: number[] = [];
    pausesUntil(cluster, sender, () => limitsBytes.push(limitOf(cluster)?.bytes ?? Infinity) > 40);
    expect(Math.max(...limitsBytes)).toBeLessThan(3 * 16_000);
  });
});

test('a busy receiver that subscribes after each pause delays its messages by two pauses', () => {
  const [cluster, pauseMs] = [new Mesh([topic]).send(topic).wait(1_500), 800];
  const { simulator } = cluster;
  const delaysMs: number[] = [];
  cluster.agent(receiver).listen((event) => {
    if (event.event === 'message' && event.message.topic === topic)
      delaysMs.push(simulator.nowMs - Number(event.message.text));
  });
  const publish = (n: number) => {
    cluster.burst(sender, ['post'], { topic: `room:${n % 20}` });
    cluster.burst(sender, [`${simulator.nowMs}`]);
  };
  for (let n = 0; n < 500; n += 1)
    simulator.at(simulator.nowMs + 20 * n, () => cluster.peerAt(sender).run(() => publish(n)));
  for (let room = 0; room < 20; room += 1) {
    cluster.peerAt(receiver).suspend();
    cluster.wait(pauseMs).agent(receiver).subscribe(`room:${room}`);
    cluster.peerAt(receiver).resume();
    cluster.wait(1);
  }
  expect(delaysMs).toHaveLength(500);
  expect(Math.max(...delaysMs)).toBeLessThanOrEqual(2 * pauseMs + 50);
});
