/**
 * What `--profile lan` promises about deaths, and how flags override it.
 *
 * @module-tag slow
 */

import { type PeerValues, peerDefaults, usesSeeds } from '@hearsay/peer/settings/options';
import { lanHelp, withPreset } from '@hearsay/peer/settings/presets';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

const others = [1, 2, 3, 4, 5];
const deathsIn = (cluster: LanCluster, ports: readonly number[]) =>
  ports.flatMap((port) => cluster.toldAt(port)).filter((one) => one.startsWith('dead'));

describe.each([{}, { overlay: 'ranked', neighborsMin: 2 }] as const)('with %o', (given) => {
  const rngs = [1, 2, 3, 4];

  test.each(rngs)('a killed member is known everywhere within a second (rng %i)', (rng) => {
    const cluster = new LanCluster({ rng }).form(6, given);
    cluster.peerAt(6).kill('ended');
    expect(deathsIn(cluster.wait(900), others)).toEqual(others.map(() => 'dead m6'));
  });

  test.each(rngs)('a frozen member is known everywhere within eight seconds (rng %i)', (rng) => {
    const cluster = new LanCluster({ rng }).form(6, given);
    cluster.peerAt(6).suspend();
    expect(deathsIn(cluster.wait(7_700), others)).toEqual(others.map(() => 'dead m6'));
  });

  test.each(rngs)('a member that is blocked for five seconds causes no death (rng %i)', (rng) => {
    const cluster = new LanCluster({ rng }).form(6, given);
    for (let round = 0; round < 5; round += 1) {
      cluster.peerAt(6).suspend();
      cluster.wait(5_000).peerAt(6).resume();
      cluster.wait(3_100);
    }
    expect(deathsIn(cluster, [...others, 6])).toEqual([]);
    expect(others.flatMap((port) => recordsOf(cluster.peerAt(port), 'neighbor-lost'))).toEqual([]);
  });

  test('a member that is killed just after a refutation is known within a second', () => {
    const cluster = new LanCluster().form(6, given);
    cluster.peerAt(6).suspend();
    cluster.wait(4_500).peerAt(6).resume();
    expect(cluster.wait(500).toldAt(1)).toEqual(['suspect m6', 'update m6']);
    cluster.peerAt(6).kill('ended');
    expect(deathsIn(cluster.wait(900), others)).toEqual(others.map(() => 'dead m6'));
  });

  test('SIGTERM is a leave', () => {
    const cluster = new LanCluster().form(6, given);
    cluster.peerAt(6).interrupt();
    cluster.wait(20_000);
    expect(others.map((port) => cluster.toldAt(port))).toEqual(others.map(() => ['left m6']));
  });
});

describe.each(['mesh', 'ranked'] as const)('in a %s overlay with one cut link', (overlay) => {
  /** m3 freezes after it has refuted a suspicion of m1, and before the last strike of m1. */
  function freezeAfterRefutation(): LanCluster {
    const cluster = new LanCluster().form(3, { overlay }).cut([1], [3]);
    cluster.until(() => cluster.toldAt(1).includes('update m3'));
    cluster.peerAt(3).suspend();
    return cluster;
  }

  test('the strikes over that link do not turn a pause of five seconds into a death', () => {
    const cluster = freezeAfterRefutation();
    cluster.wait(5_000).peerAt(3).resume();
    expect(recordsOf(cluster.peerAt(1), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
    expect(deathsIn(cluster.wait(20_000), [1, 2, 3])).toEqual([]);
  });

  test('a member that stays frozen is still known everywhere within eight seconds', () => {
    expect(deathsIn(freezeAfterRefutation().wait(7_700), [1, 2])).toEqual(['dead m3', 'dead m3']);
  });
});

test('suspectStrikes: a member that is blocked for two seconds does not become a suspect', () => {
  const cluster = new LanCluster().form(3);
  cluster.peerAt(3).suspend();
  expect(cluster.wait(2_500).toldAt(1)).toEqual([]);
  expect(cluster.wait(1_600).toldAt(1)).toEqual(['suspect m3']);
});

test('neighborProbeIntervals: an idle member of a mesh opens one connection in two minutes', () => {
  const cluster = new LanCluster().form(4);
  const dial = vi.spyOn(cluster.peerAt(1), 'dial');
  cluster.wait(360_000);
  expect(dial).toHaveBeenCalledTimes(3);
});

test('a peer whose own timers are late waits longer for others, but still finds a death', () => {
  const cluster = new LanCluster().form(2);
  cluster.peerAt(2).suspend();
  const starve = (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      cluster.peerAt(1).suspend();
      cluster.wait(900).peerAt(1).resume();
      cluster.wait(100);
    }
  };
  starve(12);
  expect(deathsIn(cluster, [1])).toEqual([]);
  starve(60);
  expect(deathsIn(cluster, [1])).toEqual(['dead m2']);
});

test('after a partition, no side believes the deaths that the other side has found', () => {
  const cluster = new LanCluster({ latencyMs: 300 }).form(4).cut([1, 2], [3, 4]).wait(20_000);
  cluster.simulator.heal();
  cluster.wait(40_000);
  expect(deathsIn(cluster, [1]).sort()).toEqual(['dead m3', 'dead m4']);
  expect(cluster.listAt(1)).toEqual([1, 2, 3, 4].map((port) => `m${port} alive`));
});

test('a peer does not believe in the death of a neighbor that answers it, but refutes late', () => {
  const cluster = new LanCluster({ latencyMs: 300 }).form(3);
  const liar = cluster.script(9, 2);
  cluster.wait(1_000);
  const lines = cluster.tapLines();
  cluster.agent(3).setTags({ role: 'db' });
  cluster.wait(1_000);
  const claim = lines.find((line) => line.startsWith('Member:alive:'));
  liar.sendLine(`${claim}`.replace('alive', 'dead'));
  cluster.wait(3_000);
  expect(cluster.toldAt(2)).toEqual(['update m3', 'suspect m3', 'update m3']);
});

describe('the table of defaults', () => {
  const lan = (given: Partial<PeerValues>) =>
    withPreset({ ...peerDefaults, preset: 'lan', ...given }, (name) => name in given);

  test('changes nothing in the profile course', () => {
    expect(withPreset(peerDefaults, () => false)).toEqual(peerDefaults);
  });

  test('gives way to each flag, also if the flag has the value of the other profile', () => {
    const given = { strikesMax: 3, detect: 'interval', logDir: 'logs' } as const;
    expect(lan(given)).toMatchObject({ ...given, livenessIntervalMs: 1_000 });
  });

  test('has no seeds unless they are named, and no automatic messages unless asked', () => {
    expect(usesSeeds(lan({}))).toBe(false);
    expect(usesSeeds(lan({ overlay: 'ranked' }))).toBe(false);
    expect(usesSeeds(lan({ config: 'config.txt' }))).toBe(true);
    expect(lan({}).gossipIntervalMs).toBe(Number.POSITIVE_INFINITY);
    expect(lan({ gossipCount: 3 }).gossipIntervalMs).toBe(5_000);
    expect(lan({ transport: 'udp' }).overlay).toBe('ranked');
  });

  test('is in the help, as flags', () => {
    expect(lanHelp()).toContain('--no-seeds --gossip-interval off --liveness-interval 1s');
  });
});
