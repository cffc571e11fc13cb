import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LifoQueue } from '../src/membership/prober.js';
import { SeedHarness } from './seed-harness.js';

test('the newest comes first, and a repeated one is the newest again', () => {
  const queue = new LifoQueue<string>();
  for (const item of ['a', 'b', 'c', 'a']) queue.add(item);
  queue.delete('c');
  expect([queue.takeNewest(), queue.takeNewest(), queue.takeNewest()]).toEqual([
    'a',
    'b',
    undefined,
  ]);
});

test('behaves like a stack without duplicates', { tags: 'slow' }, async () => {
  const step = fc.record({
    act: fc.constantFrom('add', 'add', 'delete', 'take'),
    item: fc.nat(300),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 2_000, size: 'max' }), (steps) => {
      const queue = new LifoQueue<number>();
      let model: number[] = [];
      for (const { act, item } of steps) {
        if (act === 'take') expect(queue.takeNewest()).toBe(model.pop());
        else model = model.filter((other) => other !== item);
        if (act === 'add') model.push(item);
        if (act === 'add') queue.add(item);
        if (act === 'delete') queue.delete(item);
      }
      while (model.length > 0) expect(queue.takeNewest()).toBe(model.pop());
    }),
    { numRuns: 200 },
  );
});

const ip = '127.0.0.1';
const report = 'Dead Node:127.0.0.1:1700000000.5:127.0.0.1\n';

/**
 * A seed with `count` listed peers at one IP, whose last answers are old enough for a report to
 * cause probes.
 */
function harnessWithPeers(count: number, options = {}) {
  const harness = new SeedHarness(options);
  const peers = Array.from({ length: count }, (_, n) => harness.join(`${ip}:${6001 + n}`));
  harness.run(1_000);
  return { harness, peers };
}

describe('A12, A15: a report without a port about several peers is one report', () => {
  test('all are probed, the silent ones are removed, and the report is not refused', () => {
    const { harness, peers } = harnessWithPeers(5);
    peers[1]?.kill();
    peers[3]?.pause();
    harness.connectAndSend(report);
    harness.run(1_000);
    expect(harness.removals).toEqual([`${ip}:6002 reported`, `${ip}:6004 reported`]);
    expect(harness.refusals).toEqual([]);
    expect(harness.list).toEqual([`${ip}:6001`, `${ip}:6003`, `${ip}:6005`]);
  });

  test('if all are silent, all are removed and nothing is refused', () => {
    const { harness, peers } = harnessWithPeers(3);
    for (const peer of peers) peer.kill();
    harness.connectAndSend(report);
    harness.run(1_000);
    expect(harness.removals).toEqual(peers.map(({ id }) => `${id} reported`));
    expect(harness.refusals).toEqual([]);
  });

  test('during the probes, and portlessReportPauseMs after them, further ones are refused with a short reason', () => {
    const { harness, peers } = harnessWithPeers(3);
    peers[2]?.pause();
    for (let n = 0; n < 4; n += 1) harness.connectAndSend(report);
    harness.run(1_000);
    const refused = `${ip} the peers at this IP were just probed ${ip}`;
    expect(harness.refusals).toEqual([refused, refused, refused]);
    harness.connectAndSend(report);
    harness.run(10);
    expect(harness.refusals.at(-1)).toBe(refused);
    expect(peers[0]?.requests).toHaveLength(2);
    harness.run(harness.limits.portlessReportPauseMs);
    peers[0]?.kill();
    harness.connectAndSend(report);
    harness.run(1_000);
    expect(harness.removals.at(-1)).toBe(`${ip}:6001 reported`);
  });

  test.each([
    ['below', -1, 'the peers at this IP were just probed'],
    ['at', 0, '3 of 3 peers at this IP answered'],
    ['above', 1, '3 of 3 peers at this IP answered'],
  ])('portlessReportPauseMs after the probes, %s the limit: %i ms', (_, moreMs, reason) => {
    const { harness } = harnessWithPeers(3);
    const second = harness.connectAndSend('');
    harness.connectAndSend(report);
    harness.runUntil(() => harness.refusals.length === 1);
    // A message takes a millisecond to arrive.
    harness.run(harness.limits.portlessReportPauseMs + moreMs - 1);
    second.send(report);
    harness.run(100);
    expect(harness.refusals).toEqual([
      `${ip} 3 of 3 peers at this IP answered ${ip}`,
      `${ip} ${reason} ${ip}`,
    ]);
  });

  test('waitingReportsMax reports of Hearsay nodes wait for the next probes, and more are refused', () => {
    const { harness, peers } = harnessWithPeers(3, { limits: { waitingReportsMax: 2 } });
    harness.connectAndSend(report.replace('\n', ':Hearsay/1\n').repeat(4));
    harness.run(100);
    expect(harness.refusals).toEqual([
      `${ip} the peers at this IP were just probed ${ip}`,
      `${ip} 3 of 3 peers at this IP answered ${ip}`,
    ]);
    peers[1]?.kill();
    harness.run(3 * harness.limits.portlessReportPauseMs);
    expect(harness.removals).toEqual([`${ip}:6002 reported`]);
    expect(harness.refusals.slice(2)).toEqual([`${ip}:6002 already removed ${ip}`]);
  });

  test('a flood of them costs one record each, and one probe per second and peer at most', () => {
    const { harness, peers } = harnessWithPeers(50);
    const flood = harness.connectAndSend('');
    for (let n = 0; n < 100; n += 1) {
      flood.send(report.repeat(20));
      harness.run(100);
    }
    expect(harness.records('dead-reported')).toHaveLength(2_000);
    expect(harness.records('report-refused').length).toBeLessThanOrEqual(2_000);
    for (const { requests } of peers) expect(requests.length).toBeLessThanOrEqual(11);
    harness.run(2_000);
    expect(harness.records('seed-status').at(-1)).toMatchObject({ reports: 2_000, refused: 2_000 });
    expect(harness.removals).toEqual([]);
  });

  test('a peer that waits among many at its IP is probed at once if a report names its port', () => {
    const { harness, peers } = harnessWithPeers(100, { limits: { probesMax: 2 } });
    for (const peer of peers) peer.pause();
    harness.connectAndSend(report);
    harness.run(10);
    harness.report(`${ip}:6100`);
    harness.run(3 * harness.limits.probeMs);
    expect(harness.removals).toContain(`${ip}:6100 reported`);
    expect(harness.removals.length).toBeLessThan(10);
  });

  test('a peer that leaves the list in another way in the meantime is no longer waited for', () => {
    const { harness, peers } = harnessWithPeers(3, { limits: { peersMax: 3 } });
    for (const peer of peers) peer.pause();
    harness.connectAndSend(report);
    harness.run(100);
    harness.join('127.0.0.2:6001');
    expect(harness.removals).toEqual([`${ip}:6001 evicted`]);
    peers[2]?.resume();
    harness.run(1_000);
    expect(harness.removals.slice(1)).toEqual([`${ip}:6002 reported`]);
    expect(harness.refusals).toEqual([]);
    harness.run(harness.limits.portlessReportPauseMs);
    harness.join(`${ip}:6004`).kill();
    harness.connectAndSend(report);
    harness.run(2_000);
    expect(harness.removals.at(-1)).toBe(`${ip}:6004 reported`);
  });

  test.each([
    [2, `${ip}:6001 it answers ${ip}`],
    [3, `${ip} 2 of 2 peers at this IP answered ${ip}`],
  ])('of %d peers, a late report means the removed one, but only for a time', (count, refuted) => {
    const { harness, peers } = harnessWithPeers(count);
    peers[1]?.kill();
    for (const pauseMs of [13_000, harness.limits.lateReportMs, 2_000]) {
      harness.connectAndSend(report);
      harness.run(pauseMs);
    }
    expect(harness.refusals).toEqual([`${ip}:6002 already removed ${ip}`, refuted]);
  });
});
