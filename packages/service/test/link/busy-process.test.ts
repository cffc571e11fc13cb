/**
 * One end of a link works without a break, and runs for a millisecond between two such pauses.
 *
 * @module-tag slow
 */

import { Random } from '@hearsay/common/random';
import { describe, expect, test } from 'vitest';
import { patternBytes } from '../helpers/agent-cluster.js';
import { MapCluster } from '../helpers/map-cluster.js';
import { fast, subscriber } from '../helpers/stream-cluster.js';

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
  for (const endMs = simulator.nowMs + 20_000 + 2 * maxMs; simulator.nowMs < endMs; ) {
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
