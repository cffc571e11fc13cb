/** In a `lan` mesh a few members watch each member, which must cost little and miss nothing. */

import type { ServiceContext } from '@hearsay/service/context';
import { addressAt, idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, n) => from + n);
const deathsAt = (cluster: LanCluster, port: number) =>
  cluster
    .toldAt(port)
    .filter((one) => one.startsWith('dead'))
    .sort();
const isLinked = (cluster: LanCluster, one: number, other: number) =>
  cluster.peerAt(one).node.neighbors.has(idAt(other));
/** Two members of twelve that are not next to each other in the ring. */
const [near, far] = [3, 7];

/** What a member sends per second, with the headers of TCP and TLS and an acknowledgement. */
function bytesPerSecond(cluster: LanCluster, members: number): number {
  let bytes = 0;
  cluster.simulator.tapStreams((_, { length }) => {
    bytes += length + 121;
  });
  cluster.wait(30_000);
  return bytes / 30 / members;
}

function expectDeaths(cluster: LanCluster, size: number, dead: number[], withinMs: number): void {
  cluster.wait(withinMs);
  const others = range(1, size).filter((port) => !dead.includes(port));
  const expected = dead.map((port) => `dead m${port}`).sort();
  expect(others.map((port) => deathsAt(cluster, port))).toEqual(others.map(() => expected));
}

test('a member whose link rests reports a TLS record that is still arriving', () => {
  const cluster = new LanCluster().form(12).wait(5_000);
  const reader = cluster.peerAt(near);
  const { connection } = reader.node.neighbors.get(idAt(far)) ?? {};
  const { nowMs } = cluster.simulator;
  const withheldBytes = (id: number) =>
    id === connection?.id ? cluster.simulator.nowMs - nowMs : 0;
  Object.assign(reader, { withheldBytes });
  const lines = cluster.tapLines();
  cluster.wait(1_100);
  expect(lines.filter((line) => line.includes('"type":"read"'))).not.toEqual([]);
});

describe('the cost', () => {
  test('at rest is below a kilobyte a second, and about the same with 6 and 30 members', {
    tags: 'slow',
  }, () => {
    const [few, many] = [6, 30].map((size) => bytesPerSecond(new LanCluster().form(size), size));
    expect(many).toBeLessThan(1_000);
    expect(many).toBeLessThan(1.25 * (few as number));
  });

  test('at rest is one wake in each interval', { tags: 'slow' }, () => {
    const cluster = new LanCluster().form(8).wait(10_000);
    const wake = vi.spyOn(cluster.peerAt(3).node, 'wake');
    cluster.wait(30_000);
    expect(wake.mock.calls.length).toBeLessThanOrEqual(31);
  });

  test('at rest does not grow on a link that is always slow', { tags: 'slow' }, () => {
    const cluster = new LanCluster({ latencyMs: 200 }).form(12).wait(20_000);
    expect(bytesPerSecond(cluster, 12)).toBeLessThan(1_000);
  });

  test('stays low if all members are so busy that some of their answers are late', {
    tags: 'slow',
  }, () => {
    const cluster = new LanCluster().form(20);
    const lines = cluster.tapLines();
    for (let turn = 0; turn < 60; turn += 1) {
      const busy = range(1, 20).filter((port) => port % 3 === turn % 3);
      for (const port of busy) cluster.peerAt(port).suspend();
      cluster.wait(700);
      for (const port of busy) cluster.peerAt(port).resume();
    }
    const requests = lines.filter((line) => line.startsWith('Liveness Request')).length;
    expect(requests / 42 / 20).toBeLessThan(3.5);
  });

  test('of a query is a few lines for each member, also if one link is cut', {
    tags: 'slow',
  }, () => {
    const cluster = new LanCluster().form(20, { logEvents: 'all' }).cut([near], [far]);
    const lines = cluster.tapLines();
    cluster.tryAsk(near, 'load');
    const asked = (port: number) => recordsOf(cluster.peerAt(port), 'query-received').length;
    expect(range(1, 20).map(asked)).toEqual(Array(20).fill(1));
    expect(lines.filter((line) => line.startsWith('Query:')).length).toBeLessThan(4 * 20);
  });

  test('of a slow newcomer is not a dial from all members at once', { tags: 'slow' }, () => {
    const cluster = new LanCluster().form(24);
    const dials = range(1, 24).map((port) => vi.spyOn(cluster.peerAt(port), 'dial'));
    cluster.join(99, 'slow', [1]);
    // The newcomer reaches its contact, and none of its other dials is answered.
    for (const port of range(2, 24)) cluster.blockDialsTo(port);
    const dialers = () => dials.filter(({ mock }) => mock.calls.some(([to]) => to.port === 99));
    cluster.wait(2_500);
    expect(dialers().length).toBeLessThan(12);
    expect(cluster.wait(10_000).agent(99).neighbors()).toHaveLength(24);
  });

  test('of a kill is two dials from most members, which then remove the neighbor', {
    tags: 'slow',
  }, () => {
    const cluster = new LanCluster().form(40);
    const others = range(1, 40).filter((port) => port !== 5);
    const spies = others.map((port) => vi.spyOn(cluster.peerAt(port), 'dial'));
    const dials = () => spies.flatMap(({ mock }) => mock.calls).filter(([to]) => to.port === 5);
    cluster.peerAt(5).kill('ended');
    expectDeaths(cluster, 40, [5], 700);
    cluster.wait(400);
    expect(others.filter((port) => isLinked(cluster, port, 5))).toEqual([]);
    expect(dials().length).toBeLessThan(3 * 40);
  });

  test('of a kill is not a probe from all members at once', { tags: 'slow' }, () => {
    const cluster = new LanCluster().form(40);
    const dials = range(1, 40).map((port) => vi.spyOn(cluster.peerAt(port), 'dial'));
    // The last member has dialed all others, so none of them tries to restore the connection.
    cluster.peerAt(40).kill('ended');
    cluster.wait(200);
    const dialers = dials.filter(({ mock }) => mock.calls.some(([to]) => to.port === 40));
    expect(dialers.length).toBeLessThan(20);
  });

  test.each<[string, (cluster: LanCluster) => unknown]>([
    ['a join', (cluster) => cluster.join(99, 'new', [1])],
    ['a new tag', (cluster) => cluster.agent(5).setTags({ role: 'db' })],
    ['a kill', (cluster) => cluster.peerAt(5).kill('ended')],
    ['a freeze', (cluster) => cluster.peerAt(5).suspend()],
    ['a leave', (cluster) => cluster.peerAt(5).interrupt()],
  ])('of %s is a few claims for each member', { tags: 'slow' }, (_, act) => {
    const cluster = new LanCluster().form(20);
    const lines = cluster.tapLines();
    act(cluster);
    cluster.wait(10_000);
    expect(lines.filter((line) => line.startsWith('Member:')).length).toBeLessThan(10 * 20);
  });

  test.each(['interrupt', 'kill'] as const)(
    'of former members is one rare dial (%s)',
    { tags: 'slow' },
    (end) => {
      const cluster = new LanCluster().form(3);
      for (const port of range(10, 29)) {
        cluster.join(port, `job ${port}`, [1]).wait(1_500);
        if (end === 'kill') cluster.peerAt(port).kill('ended');
        else cluster.peerAt(port).interrupt();
      }
      cluster.wait(20_000);
      const dial = vi.spyOn(cluster.peerAt(2), 'dial');
      cluster.wait(100_000);
      expect(dial.mock.calls.length).toBeLessThanOrEqual(11);
    },
  );
});

test('a first member that returns much later, and knows no other, is found again', () => {
  const cluster = new LanCluster().join(1, 'first', []).join(2, 'second', [1]).wait(3_000);
  cluster.join(3, 'third', [2]).wait(3_000);
  for (const port of [1, 2]) cluster.peerAt(port).interrupt();
  cluster.wait(600_000).join(1, 'first', []).wait(11_000);
  expect(cluster.listAt(1)).toEqual(['first alive', 'third alive']);
});

test('the member that finds a returned one keeps all its other links', { tags: 'slow' }, () => {
  const cluster = new LanCluster().form(8);
  cluster.peerAt(2).interrupt();
  cluster.wait(60_000).join(2, 'm2', []).wait(20_000);
  const losses = cluster.ports.flatMap((port) => recordsOf(cluster.peerAt(port), 'neighbor-lost'));
  expect(losses.filter(({ neighbor }) => neighbor !== idAt(2))).toEqual([]);
  expect(cluster.agent(2).neighbors()).toHaveLength(7);
});

test('connectRequestsMax: dials that succeed do not hold up a join', { tags: 'slow' }, () => {
  const cluster = new LanCluster({ limits: { connectRequestsMax: 2 } }).form(12);
  expect(cluster.join(13, 'new', [1]).wait(100).agent(13).neighbors()).toHaveLength(12);
});

describe.each([1, 2])('among twelve members (rng %i)', (rng) => {
  const formed = () => new LanCluster({ rng }).form(12).wait(310 * rng);
  const groups = [[5], [4, 5, 6], [2, 3, 4, 5, 6, 7, 8, 9, 10, 11], [1, 3, 5, 7, 9, 11]];

  test.each(groups.map((one) => [one]))(
    'all know within a second that %j were killed',
    { tags: 'slow' },
    (dead) => {
      const cluster = formed();
      for (const port of dead) cluster.peerAt(port).kill('ended');
      expectDeaths(cluster, 12, dead, 900);
    },
  );

  test.each(groups.map((one) => [one]))(
    'all know within 8 s that %j are frozen',
    { tags: 'slow' },
    (dead) => {
      const cluster = formed();
      for (const port of dead) cluster.peerAt(port).suspend();
      expectDeaths(cluster, 12, dead, 7_800);
      expect(dead.filter((port) => isLinked(cluster, 12, port))).toEqual([]);
    },
  );

  test.each(groups.map((one) => [one]))(
    'a block of %j for five seconds is no death',
    { tags: 'slow' },
    (some) => {
      const cluster = formed();
      for (const port of some) cluster.peerAt(port).suspend();
      cluster.wait(5_000);
      for (const port of some) cluster.peerAt(port).resume();
      expectDeaths(cluster, 12, [], 10_000);
      expect(cluster.ports.flatMap((at) => recordsOf(cluster.peerAt(at), 'neighbor-lost'))).toEqual(
        [],
      );
    },
  );

  test('a member that freezes after the members next to it is found as soon', {
    tags: 'slow',
  }, () => {
    const cluster = formed();
    for (const port of [4, 6]) cluster.peerAt(port).suspend();
    cluster.wait(2_500).peerAt(5).suspend();
    expectDeaths(cluster, 12, [4, 5, 6], 7_800);
  });

  test('after a false alarm, members that freeze together are found within three more seconds', {
    tags: 'slow',
  }, () => {
    const cluster = formed();
    const others = range(2, 12);
    for (const port of others) cluster.peerAt(port).suspend();
    cluster.wait(1_400);
    for (const port of others) cluster.peerAt(port).resume();
    cluster.wait(100);
    for (const port of others) cluster.peerAt(port).suspend();
    expectDeaths(cluster, 12, others, 10_800);
  });

  test('both sides know of a partition within eight seconds, and meet again after it', {
    tags: 'slow',
  }, () => {
    const cluster = formed().cut(range(1, 6), range(7, 12));
    expectDeaths(cluster, 6, range(7, 12), 7_800);
    expect(deathsAt(cluster, 9)).toHaveLength(6);
    cluster.wait(20_000).simulator.heal();
    cluster.wait(40_000);
    const all = range(1, 12).map((port) => `m${port} alive`);
    for (const port of range(1, 12)) expect(cluster.listAt(port)).toEqual(all.sort());
  });
});

describe('a neighbor that others have called dead', () => {
  function accused(): LanCluster {
    const cluster = new LanCluster().form(12);
    const { neighbors }: ServiceContext = Reflect.get(cluster.memberListAt(near), 'context');
    neighbors.accusedByOthers(neighbors.get(idAt(far)) ?? expect.unreachable());
    // It cannot be dialed and cannot dial back, so only the probe decides.
    cluster.blockDialsTo(near).peerAt(far).stopListening();
    return cluster;
  }

  function strikesUntilRemoval(cluster: LanCluster): number {
    cluster.peerAt(far).disconnect(cluster.peerAt(near), true);
    cluster.until(() => !isLinked(cluster, near, far), 20_000);
    return Math.max(...recordsOf(cluster.peerAt(near), 'strike').map(({ strikes }) => strikes));
  }

  test('is removed after one refusal', { tags: 'slow' }, () => {
    expect(strikesUntilRemoval(accused())).toBe(1);
  });

  test('gets all its strikes if it has answered since', { tags: 'slow' }, () => {
    expect(strikesUntilRemoval(accused().wait(40_000))).toBeGreaterThanOrEqual(3);
  });

  test('gets all its strikes if a proxy hangs up, which is less certain than a refusal', {
    tags: 'slow',
  }, () => {
    const cluster = accused();
    cluster.simulator.listen(addressAt(far), { onAccept: (client) => client.end() });
    expect(strikesUntilRemoval(cluster)).toBeGreaterThanOrEqual(3);
  });
});

describe('a link that is cut in silence', () => {
  test('is removed at both ends although it is idle, causes no death, and returns', {
    tags: 'slow',
  }, () => {
    const cluster = new LanCluster().form(12).cut([near], [far]);
    cluster.until(() => !isLinked(cluster, near, far) && !isLinked(cluster, far, near), 35_000);
    expectDeaths(cluster, 12, [], 60_000);
    cluster.simulator.heal();
    cluster.until(() => isLinked(cluster, near, far), 10_000);
  });

  test('is asked within an interval when it carries a message', { tags: 'slow' }, () => {
    const cluster = new LanCluster({ limits: { idleLinkIntervals: 1e6 } }).form(12);
    cluster.cut([near], [far]).agent(near).setTags({ role: 'db' });
    cluster.until(() => !isLinked(cluster, near, far), 7_100);
    cluster.until(() => !isLinked(cluster, far, near), 4_000);
  });

  test('does not hold up news of members', { tags: 'slow' }, () => {
    const cluster = new LanCluster().form(12).cut([near], [far]);
    cluster.agent(near).setTags({ role: 'db' });
    expect(cluster.wait(50).memberAt(far, near)?.tags).toEqual({ role: 'db' });
  });
});

test('members that cannot dial each other hear of each other, and are watched', {
  tags: 'slow',
}, () => {
  const cluster = new LanCluster({ limits: { idleLinkIntervals: 1e6 } });
  for (const port of range(2, 7)) cluster.blockDialsTo(port);
  cluster.form(7, { logEvents: 'all' }).agent(4).setTags({ role: 'db' });
  cluster.wait(50);
  for (const port of range(1, 7)) expect(cluster.memberAt(port, 4)?.tags).toEqual({ role: 'db' });
  cluster.tryAsk(4, 'load');
  for (const port of range(1, 7))
    expect(recordsOf(cluster.peerAt(port), 'query-received')).toHaveLength(1);
  cluster.peerAt(4).suspend();
  expectDeaths(cluster, 7, [4], 7_800);
});

test('a member whose port is blocked warns soon after it has joined', () => {
  const cluster = new LanCluster().form(8).blockDialsTo(9).join(9, 'hidden', [1]).wait(15_000);
  expect(recordsOf(cluster.peerAt(9), 'unreachable')).toHaveLength(1);
});

test('a member whose port is blocked later warns too, and stays alive', () => {
  const cluster = new LanCluster().form(4).blockDialsTo(2);
  cluster.until(() => recordsOf(cluster.peerAt(2), 'unreachable').length > 0);
  expect(cluster.toldAt(1)).toEqual([]);
});

test.each([600_000, -600_000])('all learn at once that a clock was set by %i ms', (byMs) => {
  const cluster = new LanCluster({ limits: { idleLinkIntervals: 1e6 } }).form(8);
  const refusers = () =>
    cluster.ports.filter((at) => cluster.serviceAt(at).members.clocks.refused.size);
  const unready = () => cluster.ports.filter((port) => cluster.agent(port).whyNotCaughtUp());
  cluster.peerAt(5).clock.jump(byMs);
  cluster.wait(2_500);
  expect([refusers(), unready()]).toEqual([range(1, 8), [5]]);
  cluster.peerAt(5).clock.jump(-byMs);
  cluster.wait(2_500);
  expect([refusers(), unready()]).toEqual([[], []]);
});

test('with --period every neighbor is still asked in each interval, and the ring watches it', () => {
  const cluster = new LanCluster().form(6).join(7, 'm7', [1], { periodMs: 1_000 }).wait(10_000);
  expect(recordsOf(cluster.peerAt(7), 'ping').length).toBeGreaterThanOrEqual(60);
  cluster.peerAt(7).suspend();
  expectDeaths(cluster, 7, [7], 7_700);
});

test('members that have just joined have round-trip times', () => {
  const cluster = new LanCluster({ latencyMs: 5 }).form(6);
  const times = cluster.agent(3).members().slice(1);
  expect(times.filter(({ rttMs = 0 }) => rttMs < 10)).toEqual([]);
});

describe.each([{}, { overlay: 'ranked', neighborsMin: 2 }] as const)('with %o', (given) => {
  test('the first query of a new member leaves at once, and reaches all members', () => {
    const cluster = new LanCluster().form(8, given).join(9, 'new', [1], given);
    cluster.until(
      () => cluster.agent(9).life.isConnected && cluster.agent(9).neighbors().length > 0,
    );
    const beganMs = cluster.simulator.nowMs;
    const { answers, silent } = cluster.ask(9, 'ping', { timeoutMs: 50 });
    expect(answers.length + silent.length).toBe(9);
    expect(cluster.simulator.nowMs - beganMs).toBeLessThan(100);
  });
});
