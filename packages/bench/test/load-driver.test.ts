/** The load driver, on fake clusters with known behavior. */

import { type Load, LoadDriver } from '@hearsay/bench/measuring/load-driver';
import type { InProcess, Running } from '@hearsay/bench/system';
import { expect, test } from 'vitest';

const nodes = 5;
/** Milliseconds of warm-up and measurement. */
const load = { warmUpMs: 1, forMs: 20 };

/** A driver and a cluster in which this many nodes receive each message in the next turn. */
function openFakeCluster(listeners: number, lostMs?: number) {
  const driver = new LoadDriver(nodes, {
    paddingBytes: 12,
    ...(lostMs === undefined ? {} : { lostMs }),
  });
  const sayings: string[] = [];
  const speakers = new Set<number>();
  let copies = 0;
  const cluster: Running<InProcess> = {
    publish: (node, text) => {
      speakers.add(node);
      sayings.push(text);
      setImmediate(() => {
        for (let n = 0; n < listeners; n += 1) driver.onMessage(`1.5:127.0.0.1:6001:${text}`);
        copies += 2 * listeners;
      });
    },
    copies: () => copies,
    close: async () => {},
  };
  return { driver, cluster, sayings, speakers };
}

test('each message that reaches all other nodes has a latency', async () => {
  const { driver, cluster, sayings, speakers } = openFakeCluster(nodes - 1);
  const times = await driver.sendOneByOne(cluster, 20);
  expect(times).toHaveLength(20);
  expect(Math.min(...times)).toBeGreaterThan(0);
  expect(new Set(sayings).size, 'no two messages are the same').toBe(20);
  expect(new Set(sayings.map(({ length }) => length)), 'they are padded').toEqual(new Set([12]));
  expect(speakers.size, 'every node speaks').toBe(nodes);
});

test('a message that one node never receives is lost and has no latency', async () => {
  const { driver, cluster } = openFakeCluster(nodes - 2, 1);
  expect(await driver.sendOneByOne(cluster, 3)).toEqual([]);
  expect(await driver.measureLoad(cluster, { inFlight: 2 }, load)).toMatchObject({ lost: 1 });
});

test('at a fixed rate each complete message has a latency, and each missing delivery is counted', async () => {
  const whole = openFakeCluster(nodes - 1);
  const { toAllMs, missed } = await whole.driver.sendSteadily(whole.cluster, 10, 1_000);
  expect([toAllMs.length, toAllMs.includes(Infinity), missed]).toEqual([10, false, 0]);
  const partial = openFakeCluster(nodes - 3, 100);
  expect(await partial.driver.sendSteadily(partial.cluster, 3, 1_000)).toEqual({
    toAllMs: [Infinity, Infinity, Infinity],
    missed: 6,
  });
});

test.each<Load>([{ inFlight: 4 }, { perS: 1_000 }])(
  'under load, deliveries are first receipts, and copies are counted per delivery: %o',
  async (howMuch) => {
    const { driver, cluster } = openFakeCluster(nodes - 1);
    const result = await driver.measureLoad(cluster, howMuch, load);
    expect(result).toMatchObject({ lost: 0, copies: 2 });
    expect(result.deliveriesPerS).toBeGreaterThan(0);
    expect(result.deliveriesPerCpuS).toBeGreaterThan(0);
  },
);

test('the message rate does not depend on the latency', async () => {
  const { driver, cluster, sayings } = openFakeCluster(0, 100);
  const beganMs = performance.now();
  await driver.measureLoad(cluster, { perS: 200 }, load);
  const passedMs = performance.now() - beganMs;
  // One message every five milliseconds, although each takes a hundred to be lost.
  expect(sayings.length).toBeGreaterThan(1);
  expect(sayings.length).toBeLessThanOrEqual(passedMs / 5 + 1);
});

test('a system that does not count copies has no figure for them', async () => {
  const { driver, cluster } = openFakeCluster(nodes - 1);
  const { copies: _, ...silent } = cluster;
  expect(await driver.measureLoad(silent, { inFlight: 4 }, load)).toMatchObject({
    copies: null,
  });
});
