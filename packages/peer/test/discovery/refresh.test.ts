/** Refreshes with slow seeds. */
import { LIMITS } from '@hearsay/common/limits';
import type { Simulator } from '@hearsay/simulator/simulator';
import { lastRecordOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { startDiscoveryNode } from '../helpers/discovery-node.js';
import { hearsaySeed, type Script } from '../helpers/scripted-nodes.js';

/** Answers after a delay. */
function delayed(simulator: Simulator, afterMs: number, script: Script): Script {
  return (text, client) => {
    const answer = script(text, client);
    if (answer !== undefined) simulator.at(simulator.nowMs + afterMs, () => client.send(answer));
    return undefined;
  };
}

test('A4: two slow seeds that answer alternately do not delay the merged list', () => {
  const { simulator, seeds, instance, node } = startDiscoveryNode([hearsaySeed(), hearsaySeed()]);
  simulator.run({ forMs: 100 });
  seeds.forEach((seed, n) => {
    seed.script = delayed(simulator, 1_700 + 900 * n, hearsaySeed('127.0.0.1:7001'));
  });
  instance.type('lacking');
  simulator.run({ forMs: 10_000 });
  expect(node.discovery.knownPeers).toEqual(['127.0.0.1:7001']);
});

test('a refresh that is requested while an answer is pending follows that answer', () => {
  const { simulator, seeds, instance } = startDiscoveryNode([hearsaySeed(), hearsaySeed()]);
  simulator.run({ forMs: 100 });
  const [quick, slow] = seeds;
  if (slow) slow.script = delayed(simulator, 2_000, hearsaySeed());
  const askedBefore = quick.received.length;
  instance.type('soon');
  simulator.run({ forMs: 1_000 });
  expect(quick.received).toHaveLength(askedBefore + 1);
  instance.type('soon');
  simulator.run({ forMs: LIMITS.registerAnswerMs + LIMITS.refreshBackoffMsMax });
  expect(quick.received).toHaveLength(askedBefore + 2);
});

/** One seed is silent: during registration, or during a refresh. */
const silentSeed = {
  'at the beginning': () => startDiscoveryNode([hearsaySeed('127.0.0.1:7001'), () => undefined]),
  'in a refresh': () => {
    const cluster = startDiscoveryNode([hearsaySeed(), hearsaySeed()]);
    cluster.simulator.run({ forMs: 100 });
    const [quick, slow] = cluster.seeds;
    quick.script = hearsaySeed('127.0.0.1:7001');
    if (slow) slow.script = () => undefined;
    cluster.instance.type('soon');
    return cluster;
  },
};

test.each(Object.entries(silentSeed))(
  'A4: a peer that stops while a seed is silent, %s, logs the lists of the others',
  (_when, start) => {
    const { simulator, instance } = start();
    simulator.run({ forMs: 1_000 });
    instance.interrupt();
    simulator.run({ forMs: 0 });
    expect(lastRecordOf(instance, 'union')?.peers).toEqual(['127.0.0.1:7001']);
  },
);

test('A4: a peer that leaves logs them too, although the seeds then close its connections', () => {
  const { simulator, seeds, instance } = silentSeed['in a refresh']();
  simulator.run({ forMs: 1_000 });
  instance.type('leave');
  for (const seed of seeds) seed.kill();
  simulator.run({ forMs: 100 });
  instance.interrupt();
  simulator.run({ forMs: 0 });
  expect(lastRecordOf(instance, 'union')?.peers).toEqual(['127.0.0.1:7001']);
});

test('a leave removes no peer from the merged list, although one seed is gone when the other answers', () => {
  const { simulator, seeds, instance } = startDiscoveryNode([
    hearsaySeed('127.0.0.1:7001'),
    hearsaySeed('127.0.0.1:7002'),
  ]);
  simulator.run({ forMs: 100 });
  const [, slow] = seeds;
  if (slow) slow.script = delayed(simulator, 1_050, hearsaySeed('127.0.0.1:7003'));
  instance.type('soon');
  simulator.run({ forMs: 1_000 });
  instance.type('leave');
  seeds[0].kill();
  simulator.run({ forMs: LIMITS.registerAnswerMs });
  expect(lastRecordOf(instance, 'list')?.peers).toEqual(['127.0.0.1:7003', '127.0.0.1:6001']);
  instance.interrupt();
  simulator.run({ forMs: 0 });
  expect(lastRecordOf(instance, 'union')?.peers).toEqual(['127.0.0.1:7001', '127.0.0.1:7002']);
});

test('A3: once a majority of seeds answers, peers that were not listed before may be from another partition', () => {
  const silent: Script = () => undefined;
  const { simulator, seeds, node } = startDiscoveryNode([
    hearsaySeed('127.0.0.1:7001'),
    silent,
    silent,
  ]);
  simulator.run({ forMs: LIMITS.registerAnswerMs + 1_000 });
  expect(node.discovery.knownPeers).toEqual(['127.0.0.1:7001']);
  for (const seed of seeds) seed.script = hearsaySeed('127.0.0.1:7001', '127.0.0.1:7002');
  simulator.run({ forMs: 120_000 });
  expect(node.foundAfterPartition).toEqual(['127.0.0.1:7002']);
});
