/** Gossip with packet loss, in networks of six nodes on real sockets. */
import { classicSixNodes } from '@hearsay/bench/graph';
import { LoadDriver } from '@hearsay/bench/measuring/load-driver';
import { LossyTraffic } from '@hearsay/bench/measuring/lossy-traffic';
import { hearsayInProcess } from '@hearsay/bench/systems/hearsay-in-process';
import { plainDatagrams } from '@hearsay/bench/systems/plain-datagrams';
import { Random } from '@hearsay/common/random';
import { expect, test } from 'vitest';

const messages = 5;
const others = classicSixNodes.nodes - 1;

const hearsay = (traffic: LossyTraffic) => hearsayInProcess({ hasNoLog: true, traffic });

/** Sends some messages in such a network. Returns the missed deliveries and the traffic. */
async function runWithLoss(systemOf: typeof plainDatagrams, lossShare: number, lostMs: number) {
  const traffic = new LossyTraffic(new Random(1), lossShare);
  const driver = new LoadDriver(classicSixNodes.nodes, { lostMs });
  const cluster = await systemOf(traffic)(classicSixNodes, driver.onMessage);
  let missed = 0;
  // New neighbors use their connections until they know that datagrams work.
  do missed += (await driver.sendSteadily(cluster, messages, 100)).missed;
  while (traffic.sent.datagrams === 0);
  await cluster.close();
  return { missed, sent: traffic.sent };
}

test('datagrams are lost with the given probability, and the same random seed loses the same ones', () => {
  const arrivals = (rng: number) => {
    const traffic = new LossyTraffic(new Random(rng), 0.2);
    return Array.from({ length: 10_000 }, () => traffic.send(Buffer.alloc(3)));
  };
  const lost = arrivals(1).filter((hasArrived) => !hasArrived);
  expect(lost.length / 10_000).toBeCloseTo(0.2, 1);
  expect(arrivals(1)).toEqual(arrivals(1));
  expect(arrivals(1)).not.toEqual(arrivals(2));
});

test('a lost datagram counts as sent', () => {
  const traffic = new LossyTraffic(new Random(1), 1);
  expect(traffic.send(Buffer.alloc(50))).toBe(false);
  expect(traffic.sent).toEqual({ datagrams: 1, datagramBytes: 50, linkBytes: 0 });
});

test('without loss, plain datagrams reach all nodes, once in each direction of every edge', async () => {
  const { missed, sent } = await runWithLoss(plainDatagrams, 0, 30_000);
  expect(missed).toBe(0);
  expect(sent.datagrams).toBe(messages * 2 * classicSixNodes.edges.length);
  expect(sent.linkBytes).toBe(0);
});

test('if all datagrams are lost, plain gossip reaches no node', async () => {
  expect(await runWithLoss(plainDatagrams, 1, 1)).toMatchObject({ missed: messages * others });
});

test('if all datagrams are lost, Hearsay reaches all nodes over connections', {
  tags: 'slow',
}, async () => {
  const { missed, sent } = await runWithLoss(hearsay, 1, 30_000);
  expect(missed).toBe(0);
  expect(sent.linkBytes).toBeGreaterThan(0);
});
