/**
 * The consequences of full shares, in the simulator. test/e2e/memory.test.ts measures real heaps.
 * @module-tag slow
 */

import type { MemoryShare } from '@hearsay/common/api';
import { entryProblem } from '@hearsay/service/checks';
import { shareTermsFor } from '@hearsay/service/memory/budget';
import { describe, expect, test } from 'vitest';
import { errorOf } from '../helpers/agent-cluster.js';
import { Mesh, on } from '../helpers/mesh-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const mebibyte = 2 ** 20;

test('the retention gives way to another share, and takes the memory again afterwards', () => {
  const cluster = new Mesh(['a']);
  const { memory } = cluster.serviceAt(1).context;
  const { retained } = memory.shares;
  const publish = () => cluster.burst(1, on('a', 40, mebibyte), { topic: 'a' }).wait(2_000);
  publish();
  const taken = (memory.bytes - 16 * mebibyte) / 1.5;
  const release = cluster.occupy(1, taken);
  cluster.wait(1);
  expect(retained.bytes).toBeLessThan(16 * mebibyte);
  release();
  publish();
  expect(retained.bytes).toBeGreaterThan(50 * mebibyte);
  expect(cluster.wait(400_000).sharesAt(1).retained.bytes).toBe(0);
});

describe('large messages beyond their share', () => {
  function sendAtOnce() {
    const cluster = new Mesh(['', '', '', 'a']);
    const { incoming } = cluster.sharesAt(5);
    incoming.bytesMax = mebibyte;
    const peak = { bytes: 0 };
    cluster.simulator.tapStreams(() => (peak.bytes = Math.max(peak.bytes, incoming.bytes)));
    for (const port of [1, 2, 3, 4])
      cluster.burst(port, [Buffer.alloc(8 * mebibyte)], { topic: 'a' });
    return { cluster, incoming, peak };
  }

  test('arrive one at a time', () => {
    const { cluster, incoming, peak } = sendAtOnce();
    cluster.until(() => cluster.messagesAt(5).length === 4, 10_000);
    expect(peak.bytes).toBeLessThan(12 * mebibyte);
    expect([incoming.bytes, cluster.gapsAt(5)]).toEqual([0, []]);
  });

  test.each([1, 2, 3, 4])('do not wait long for the sender %i if it freezes', (port) => {
    const { cluster, incoming } = sendAtOnce();
    cluster.until(() => incoming.bytes > 4 * mebibyte);
    cluster.peerAt(port).suspend();
    expect(cluster.wait(4_000).messagesAt(5)).toHaveLength(3);
  });
});

test('a full share of maps refuses new keys, but takes deletions and the writes of others', () => {
  const cluster = new Mesh(['']);
  const write = (port: number, key: string, ...value: [] | [string]) => {
    let code: string | undefined;
    const entry = { map: 'm', key, ...(value.length > 0 && { value: value[0] }) };
    cluster.agent(port).writeMap(entry, (result) => (code = errorOf(result)?.code ?? 'ok'));
    cluster.until(() => code !== undefined);
    return code;
  };
  const [value, { maps }] = ['x'.repeat(10_000), cluster.sharesAt(1)];
  maps.bytesMax = 15_000;
  const codes = [write(1, 'a', value), write(1, 'b', value), write(2, 'c', value)];
  expect(codes).toEqual(['ok', 'MAPS_FULL', 'ok']);
  expect(cluster.wait(100).sharesAt(1).maps.bytes).toBeGreaterThan(20_000);
  expect([write(1, 'a'), write(1, 'c'), write(1, 'b', value)]).toEqual(['ok', 'ok', 'ok']);
});

test('messages that wait for receipts are refused beyond their share, until others have ended', () => {
  const cluster = new Mesh(['a']);
  const { requests } = cluster.sharesAt(1);
  requests.bytesMax = 4_000;
  cluster.peerAt(2).suspend();
  const options = { topic: 'a', receipts: true, timeoutMs: 500 };
  cluster.burst(1, ['1', '2'], options);
  expect(errorOf(cluster.tryPublish(1, '3', options))?.code).toBe('TOO_MANY_MESSAGES');
  cluster.wait(1_000);
  expect([cluster.acceptedCount, requests.bytes]).toEqual([2, 0]);
});

test.each(Object.keys(shareTermsFor(0)) as MemoryShare[])(
  'the simulator finds a charge of the share %s that nothing holds',
  (name) => {
    const cluster = new Mesh(['a']);
    cluster.send('a1').wait(2_000).sharesAt(2)[name].add(1);
    expect(() => cluster.wait(3_000)).toThrow(`the share ${name} has`);
  },
);

test('a value is refused for its size before it is written as JSON', () => {
  let value: unknown = 'x'.repeat(1_000);
  // As JSON, this would have more bytes than any machine.
  for (let level = 0; level < 60; level += 1) value = [value, value];
  expect(entryProblem({ map: 'm', key: 'k', value })).toMatch(/has more than \d+ bytes/);
});

describe('what a peer remembers of other processes', () => {
  function runJobs(cluster: Mesh, from: number, to: number): number {
    for (let port = from; port < to; port += 1) {
      const settings = { overlay: 'mesh', livenessIntervalMs: 1_000 } as const;
      cluster.start(port, [1, 2], { name: `job-${port}`, settings }).wait(2_500);
      cluster
        .burst(port, [`${port}`], { topic: 'a' })
        .wait(100)
        .agent(port)
        .leave();
      cluster.wait(2_500);
    }
    return cluster.wait(5_000).sharesAt(2).members.bytes;
  }

  test('levels off while jobs come and go, and costs no message', () => {
    const cluster = new Mesh(['a'], {}, { endedBytesMax: 40_000, forgottenStreamsMax: 20 });
    const early = runJobs(cluster, 10, 40);
    expect(runJobs(cluster, 40, 70)).toBe(early);
    expect(cluster.retainedAt(2).length).toBeLessThan(7);
    expect(cluster.memberListAt(2).former.size).toBeLessThan(7);
    for (const link of cluster.serviceAt(2).links.open.values()) link.close();
    expect(cluster.wait(30_000).streamAt(2)).toEqual(numbered(10, 69));
  });

  test('includes all jobs that a member behind a partition has missed', () => {
    const cluster = new Mesh(['', 'a'], {}, { endedBytesMax: 40_000 });
    const ports = numbered(10, 29).map(Number);
    runJobs(cluster.cut([3], [1, 2, ...ports]), 10, 30);
    expect(cluster.heal().wait(60_000).streamAt(3).sort()).toEqual(numbered(10, 29));
  });

  test('loses its counters of topics if the share is full, and the stream goes on', () => {
    const cluster = new Mesh(['a']);
    const { members } = cluster.sharesAt(2);
    cluster.agent(2).subscribe({ pattern: 'reply:*' });
    for (const text of numbered(1, 1_000)) cluster.burst(1, [text], { topic: `reply:${text}` });
    expect(cluster.wait(5_000).sharesAt(2).members.bytes).toBeGreaterThan(200_000);
    members.bytesMax = 50_000;
    cluster.send('a1').wait(5_000).send('a2').wait(100);
    expect(members.bytes).toBeLessThan(50_000);
    expect(cluster.streamAt(2)).toEqual([...numbered(1, 1_000), 'a1', 'a2']);
  });
});
