/** A member may restart again before the others have noticed that its former run has ended. */
import { expect, test } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

test.each([
  ['at new addresses', [13, 23]],
  ['at a new address and then at the first', [13, 3]],
  ['three times', [13, 23, 33]],
])('a member that restarts within seconds %s is never reported dead', (_, ports) => {
  const cluster = new LanCluster().form(3);
  let present = 3;
  const moveTo = (port: number) => {
    cluster.peerAt(present).kill('silent');
    present = port;
    return cluster.join(port, 'm3', [1]);
  };
  for (const port of ports) moveTo(port).wait(1_000);
  cluster.wait(20_000);
  // The name must still identify the member afterwards.
  moveTo(43).wait(20_000);
  for (const port of [1, 2, 43]) {
    expect(cluster.toldAt(port)).not.toContain('dead m3');
    expect(cluster.listAt(port)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
  }
});

test('each death is reported if three live members share a name', () => {
  const cluster = new LanCluster().form(3).join(13, 'm3', [1]).join(23, 'm3', [1]).wait(10_000);
  for (const port of [3, 13]) cluster.peerAt(port).kill();
  const told = cluster.wait(2_000).toldAt(1);
  expect(told.filter((one) => one === 'dead m3')).toHaveLength(2);
});
