/** Gossip over encrypted connections, in networks of six nodes on real sockets. */
import { classicSixNodes } from '@hearsay/bench/graph';
import { LoadDriver } from '@hearsay/bench/measuring/load-driver';
import { encryption } from '@hearsay/bench/questions/encryption';
import { hearsayInProcess } from '@hearsay/bench/systems/hearsay-in-process';
import { expect, test } from 'vitest';

test.each([false, true])(
  'over encrypted connections all messages reach all nodes, with signatures if enabled: %s',
  { tags: 'slow' },
  async (isSigned) => {
    const driver = new LoadDriver(classicSixNodes.nodes, { lostMs: 30_000 });
    const texts: string[] = [];
    const onMessage = (text: string) => {
      texts.push(text);
      driver.onMessage(text);
    };
    const system = hearsayInProcess({ hasNoLog: true, encryption: { isSigned } });
    const cluster = await system(classicSixNodes, onMessage);
    expect(await driver.sendOneByOne(cluster, 5)).toHaveLength(5);
    await cluster.close();
    expect(new Set(texts.map((text) => text.includes(':Signed:')))).toEqual(new Set([isSigned]));
  },
);

test('each share refers to the same system in plain text in the same round', () => {
  const rows = [
    { system: 'hearsay', deliveriesPerCpuS: 100, round: 1 },
    { system: 'hearsay, encrypted', deliveriesPerCpuS: 50, round: 1 },
    { system: 'gossipsub', deliveriesPerCpuS: 10, round: 1 },
    { system: 'gossipsub, signed', deliveriesPerCpuS: 4, round: 1 },
    { system: 'hearsay', deliveriesPerCpuS: 10, round: 2 },
    { system: 'hearsay, encrypted', deliveriesPerCpuS: 8, round: 2 },
    { system: 'gossipsub, signed', deliveriesPerCpuS: 4, round: 2 },
  ];
  const { table } = encryption.conclude(rows);
  expect(table?.map(({ ofPlain }) => ofPlain)).toEqual([1, 0.5, 1, 0.4, 1, 0.8, null]);
});
