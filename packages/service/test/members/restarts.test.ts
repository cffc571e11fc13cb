/**
 * A member that starts again must be found, even if none of its contacts is running any more.
 *
 * @module-tag slow
 */

import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { LanCluster } from '../helpers/lan-cluster.js';

const [contact, restarted, other] = [1, 2, 3];
/** The others dial one former member every ten seconds. */
const turnMs = 11_000;

const ends = {
  crashes: (cluster: LanCluster, port: number) => cluster.peerAt(port).kill('ended'),
  closes: (cluster: LanCluster, port: number) => cluster.peerAt(port).interrupt(),
  freezes: (cluster: LanCluster, port: number) => cluster.peerAt(port).suspend(),
};

function runJobs(cluster: LanCluster, count: number): void {
  for (let port = 100; port < 100 + count; port += 1)
    ends.closes(cluster.join(port, `job ${port}`, [contact]).wait(100), port);
}

describe.each(['crashes', 'closes', 'freezes'] as const)('if its contact %s', (how) => {
  test.each([
    ['just before it', [contact, restarted], 0],
    ['a second after it', [restarted, contact], 1_000],
    ['a minute after it', [restarted, contact], 60_000],
  ])('%s, a member that closes for a restart is found again', (_, ports, pauseMs) => {
    const cluster = new LanCluster().form(3);
    for (const port of ports) {
      ends[port === contact ? how : 'closes'](cluster, port);
      cluster.wait(pauseMs);
    }
    cluster.wait(3_000).join(restarted, 'm2', [contact]).wait(turnMs);
    expect(cluster.neighborsOf(restarted)).toEqual([idAt(other)]);
  });
});

test('a member that returns after 59 minutes is found, and the dials leave no lines in the log', () => {
  const cluster = new LanCluster().form(3, { logEvents: 'all' });
  ends.closes(cluster, restarted);
  cluster.wait(59 * 60_000);
  expect(recordsOf(cluster.peerAt(other), 'connect-failed')).toEqual([]);
  ends.crashes(cluster, contact);
  cluster.join(restarted, 'm2', [contact]).wait(turnMs);
  expect(cluster.neighborsOf(restarted)).toEqual([idAt(other)]);
});

test('a rolling restart that loses the only contact ends in one network', () => {
  const cluster = new LanCluster().form(5);
  for (const port of [2, 3, 4, 5]) {
    ends.closes(cluster, port);
    if (port === 3) ends.crashes(cluster.wait(1_000), contact);
    cluster.wait(2_000).join(port, `m${port}`, [contact]).wait(turnMs);
  }
  expect([2, 3, 4, 5].map((port) => cluster.neighborsOf(port).length)).toEqual([3, 3, 3, 3]);
});

test('a member of another network that gets the address stays apart', () => {
  const cluster = new LanCluster().form(3, { network: 'ours' });
  ends.closes(cluster, restarted);
  cluster
    .wait(3_000)
    .join(restarted, 'stranger', [], { network: 'theirs' })
    .wait(3 * turnMs);
  expect(cluster.listAt(restarted)).toEqual(['stranger alive']);
});

describe('after more short jobs than the queue of former members holds', () => {
  function afterJobs(): LanCluster {
    const cluster = new LanCluster().form(3);
    ends.closes(cluster, restarted);
    runJobs(cluster.wait(1_000), 80);
    return cluster.wait(3_000);
  }

  test('a member that left before them is found as quickly as without them', () => {
    const cluster = afterJobs();
    ends.crashes(cluster, contact);
    cluster.wait(3_000).join(restarted, 'm2', [contact]).wait(turnMs);
    expect(cluster.neighborsOf(restarted)).toEqual([idAt(other)]);
  });

  test('a member dials at most twice in ten seconds', () => {
    const cluster = afterJobs().wait(20_000);
    const dial = vi.spyOn(cluster.peerAt(other), 'dial');
    cluster.wait(100_000);
    expect(dial.mock.calls.length).toBeLessThanOrEqual(22);
  });
});
