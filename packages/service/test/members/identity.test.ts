/** A member is one run of one process, whatever happens to its address, its name and its clock. */

import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster } from '../helpers/agent-cluster.js';
import { LanCluster } from '../helpers/lan-cluster.js';

const hourMs = 3_600_000;

describe('another process at the address of a dead member', () => {
  test('does not keep the member alive, although it answers liveness requests', () => {
    const cluster = new AgentCluster().line({ name: 'a1' }, { name: 'a2' }).wait(5_000);
    cluster.peerAt(2).kill();
    cluster.start(2).wait(10_000);
    expect(cluster.memberAt(1, 2)).toMatchObject({ name: 'a2', status: 'dead' });
    expect(recordsOf(cluster.peerAt(2), 'dropped')).toEqual([]);
  });

  test('is a new member if it joins under another name', () => {
    const cluster = new LanCluster().form(3);
    cluster.peerAt(3).kill();
    cluster.join(3, 'other', [1]).wait(10_000);
    const told = cluster.toldAt(1).filter((one) => !one.startsWith('suspect'));
    expect(told).toEqual(['dead m3', 'join other']);
  });

  test('is an update of the member if it has the same name', () => {
    const cluster = new LanCluster().form(3);
    cluster.peerAt(3).kill();
    cluster.join(3, 'm3', [1]).wait(10_000);
    expect(cluster.toldAt(1)).toEqual(['update m3']);
  });
});

describe('a member that restarts under its name at another address', () => {
  test.each([0, 2_500, 7_000])('has moved, if it returns %i ms after a power failure', (ms) => {
    const cluster = new LanCluster().form(3);
    cluster.peerAt(3).kill('silent');
    cluster.wait(ms).join(13, 'm3', [1]).wait(30_000);
    for (const port of [1, 2, 13]) {
      expect(cluster.toldAt(port).findLast((one) => one.includes('m3')) ?? 'join').toMatch(
        /^(join|update)/,
      );
      expect(cluster.listAt(port)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
    }
  });

  test('is reported with its former address, and without a death', () => {
    const cluster = new LanCluster().form(3);
    cluster.peerAt(3).kill('silent');
    cluster.join(13, 'm3', [1]).wait(30_000);
    expect(cluster.toldAt(1)).toEqual(['join m3', `update m3 from ${idAt(3)}`]);
    expect(recordsOf(cluster.peerAt(1), 'member').at(-1)).toMatchObject({ before: idAt(3) });
    expect(cluster.join(4, 'm4', [1]).wait(10_000).toldAt(4).sort()).toEqual(
      ['m1', 'm2', 'm3'].map((name) => `join ${name}`),
    );
  });

  test('is not confused with two live members that share a name', () => {
    const cluster = new LanCluster().form(3).join(13, 'm3', [1]).wait(10_000);
    expect(cluster.listAt(1).filter((one) => one === 'm3 alive')).toHaveLength(2);
    cluster.peerAt(3).kill();
    expect(cluster.wait(2_000).toldAt(1)).toEqual(['join m3', 'suspect m3', 'dead m3']);
  });
});

describe('clockCheckMs, clockStepMs: a clock that is wrong at the start and is then corrected', () => {
  test.each([hourMs, -hourMs, -50 * 365 * 24 * hourMs])('heals within seconds (%i ms)', (byMs) => {
    const cluster = new AgentCluster({ peer: { livenessIntervalMs: 13_000 } });
    cluster.line({ name: 'a' }, { name: 'b' });
    cluster.startWithoutSeeds(3, {
      neighbors: [cluster.addressOf(2)],
      profile: { version: '1', name: 'c' },
    });
    const { clock } = cluster.peerAt(3);
    clock.jump(byMs);
    cluster
      .wait(20_000)
      .agent(3)
      .publish('too early', {}, () => {});
    clock.jump(-byMs);
    cluster.wait(SERVICE_LIMITS.clockCheckMs + 500);
    expect(cluster.memberAt(1, 3)).toMatchObject({ name: 'c', status: 'alive' });
    expect(cluster.memberAt(3, 1)).toMatchObject({ name: 'a', status: 'alive' });
    cluster.publish(3, 'from c');
    cluster.publish(1, 'from a');
    cluster.wait(100);
    expect(cluster.textsAt(1)).toContain('from c');
    expect(recordsOf(cluster.peerAt(3), 'gossip-received').at(-1)?.message).toContain('from a');
  });

  test('heals if all clocks were an hour ahead, so that later changes still spread', () => {
    const cluster = new LanCluster();
    for (const port of [1, 2, 3])
      cluster.join(port, `m${port}`, [1]).peerAt(port).clock.jump(hourMs);
    for (const port of [1, 2, 3]) cluster.wait(5_000).peerAt(port).clock.jump(-hourMs);
    cluster.wait(5_000).agent(2).setTags({ role: 'db' });
    expect(cluster.wait(100).memberAt(3, 2)).toMatchObject({ tags: { role: 'db' } });
    expect(cluster.listAt(1)).toEqual(['m1 alive', 'm2 alive', 'm3 alive']);
  });
});

describe('a member behind a firewall that lets it only dial', () => {
  function lineWithFirewall() {
    const cluster = new AgentCluster();
    cluster.simulator.firewalled.add(idAt(4));
    return cluster.line({ name: 'a' }, {}, {}, { name: 'hidden' });
  }

  test('unreachableWarningMs: does not flap at any member, and is warned once', {
    tags: 'slow',
  }, () => {
    const cluster = lineWithFirewall().wait(SERVICE_LIMITS.unreachableWarningMs - 1_000);
    for (const port of [1, 2, 3]) expect(cluster.changesAt(port, 4)).toEqual(['join']);
    expect(recordsOf(cluster.peerAt(4), 'unreachable')).toMatchObject([{ advertised: idAt(4) }]);
    expect(recordsOf(cluster.peerAt(3), 'unreachable')).toEqual([]);
  });

  test('is not confused with a member whose probes failed because it was paused', () => {
    const cluster = new AgentCluster({ peer: { strikesMax: 30 } }).line({ name: 'a' }, {});
    const neighbor = cluster.script(9, 2);
    cluster.peerAt(2).suspend();
    for (const _ of [1, 2, 3]) neighbor.sendLine(`Member Unreached:${idAt(2)}:0`);
    cluster.peerAt(1).kill();
    cluster.wait(5_000).peerAt(2).resume();
    expect(recordsOf(cluster.wait(5_000).peerAt(2), 'unreachable')).toEqual([]);
  });

  test('is still found dead if it dies together with its only neighbor', () => {
    const cluster = lineWithFirewall().wait(10_000);
    for (const port of [3, 4]) cluster.peerAt(port).kill('silent');
    expect(cluster.wait(20_000).memberAt(1, 4)?.status).toBe('dead');
  });

  test('does not flap in a mesh, where it is told by its neighbors', () => {
    const cluster = new LanCluster().blockDialsTo(4).form(4).wait(60_000);
    expect([1, 2, 3].flatMap((port) => cluster.toldAt(port))).toEqual([]);
    expect(cluster.agent(4).neighbors()).toHaveLength(3);
    expect(recordsOf(cluster.peerAt(4), 'unreachable')).toHaveLength(1);
  });
});
