import type { EventName } from '@hearsay/common/log/records';
import { describe, expect, test } from 'vitest';
import { SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';

describe('A13: log records that unknown nodes can cause are limited, and the rest is counted', () => {
  const limits = { requiredRecordsMax: 100, requiredRecordsPerSecondMax: 10 };
  const reported = 'Dead Node:127.0.0.1:6055:1700000000.5:127.0.0.1:6099\n';

  test.each<[string, string, readonly EventName[]]>([
    ['dead reports', reported, ['dead-reported', 'report-refused']],
    ['reports without a port', reported.replace(':6055', ''), ['dead-reported', 'report-refused']],
    ['refused registrations', '127.0.0.1:5001\n', ['register-refused']],
  ])('of %s over one connection', (_, text, events) => {
    const harness = new SeedHarness({ limits });
    harness.connectAndSend(text.repeat(5_000));
    harness.run(10);
    const written = events.flatMap((event) => harness.records(event));
    for (const event of events) {
      expect(harness.records(event).length).toBeGreaterThanOrEqual(100);
      expect(harness.records(event).length).toBeLessThanOrEqual(110);
    }
    harness.run(1_000);
    const [rest] = harness.records('dropped-more');
    expect(written.length + (rest?.count ?? 0)).toBe(5_000 * events.length);
  });

  test('of registrations of addresses without a peer, and of their removal', {
    tags: 'slow',
  }, () => {
    const harness = new SeedHarness({ limits });
    for (let n = 0; n < 1_000; n += 1) {
      harness.connectAndSend(`127.0.${1 + (n >> 8)}.${n & 255}:7000\n`);
      harness.run(1);
    }
    harness.run(60_000);
    expect(harness.records('registered').length).toBeLessThanOrEqual(120);
    expect(harness.records('removed').length).toBeLessThanOrEqual(20 * 61);
    expect(harness.records('removed').length).toBeLessThan(1_000);
    const status = harness.records('seed-status').at(-1);
    expect(status).toMatchObject({ registrations: 1_000, removals: 1_000 });
  });

  test('removals of peers that never answered are limited like refusals, to twenty per second', {
    tags: 'slow',
  }, () => {
    const harness = new SeedHarness();
    for (let n = 0; n < 800; n += 1)
      harness.connectAndSend(`127.0.${1 + (n >> 8)}.${n & 255}:7000\n`);
    harness.run(40_000);
    expect(harness.records('seed-status').at(-1)?.removals).toBe(800);
    // They are probed for 20 s, in the end about every 4 s.
    expect(harness.records('removed').length).toBeGreaterThanOrEqual(20);
    expect(harness.records('removed').length).toBeLessThanOrEqual(20 * 10);
  });

  test('of one address that is registered again and again: a few at once, then one per second', () => {
    const harness = new SeedHarness();
    harness.join(one);
    for (let n = 0; n < 500; n += 1) {
      harness.connectAndSend(`${one}\n`);
      harness.run(10);
    }
    harness.run(1_000);
    const { connectionsPerPeerMax } = harness.limits;
    expect(harness.records('registered').length).toBeLessThanOrEqual(connectionsPerPeerMax + 6);
    expect(harness.records('registered').length).toBeGreaterThanOrEqual(connectionsPerPeerMax + 4);
    expect(harness.records('seed-status').at(-1)?.registrations).toBe(501);
    expect(harness.records('evicted').length).toBeLessThanOrEqual(20 * 6);
    const written = harness.records('registered').length + harness.records('evicted').length;
    const counted = harness.records('dropped-more').reduce((sum, { count }) => sum + count, 0);
    const evictions = 501 - connectionsPerPeerMax;
    expect(written + counted).toBe(501 + evictions);
  });
});

describe('unlistedPeersShownMax: a status record does not grow with the number of unverified peers', () => {
  test.each([
    ['below', 4],
    ['at', 5],
    ['above', 30],
  ])('%s the limit: the first are shown, with their total number', (_, count) => {
    const harness = new SeedHarness({ limits: { unlistedPeersShownMax: 5 } });
    const addresses = Array.from({ length: count }, (_none, n) => `127.0.0.3:${7001 + n}`);
    for (const address of addresses) harness.connectAndSend(`${address}\n`);
    harness.run(1_100);
    const status = harness.records('seed-status').at(-1);
    expect(status?.unlisted).toEqual(addresses.slice(0, 5));
    expect(status?.unlistedCount).toBe(count);
  });
});

describe('registeredRecordsPerSecondMax: of one address that is registered again and again', () => {
  test.each([
    ['below', 499, 0],
    ['at', 500, 1],
    ['above', 501, 1],
    ['below twice', 999, 1],
    ['at twice', 1_000, 2],
  ])('%s the limit: after %i ms so many more are logged', (_, afterMs, count) => {
    const harness = new SeedHarness({ limits: { registeredRecordsPerSecondMax: 2 } });
    const { connectionsPerPeerMax } = harness.limits;
    const announce = (times: number) => {
      for (let n = 0; n < times; n += 1) harness.connectAndSend(`${one}\n`);
    };
    announce(connectionsPerPeerMax + 1);
    harness.run(10);
    expect(harness.records('registered')).toHaveLength(connectionsPerPeerMax);
    harness.run(afterMs - 10);
    announce(count + 1);
    harness.run(10);
    expect(harness.records('registered')).toHaveLength(connectionsPerPeerMax + count);
  });
});
