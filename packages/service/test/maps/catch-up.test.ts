/** A peer is ready only when it has the maps of its network, and it says what it waits for. */

import { encodeStreamMessage } from '@hearsay/service/wire/stream-message';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { MapCluster, sendFrame, writerRow } from '../helpers/map-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const named = { tags: { role: 'web' } };

class Cluster extends MapCluster {
  isReady(port: number): boolean {
    return this.agent(port).whyNotCaughtUp() === undefined;
  }

  /** This does not use the maps. */
  countWhenReady(port: number, withinMs = 60_000): number {
    this.until(() => this.isReady(port), withinMs);
    return this.serviceAt(port).maps?.copy.replica.count ?? 0;
  }

  staysReady(ports: number[], forMs: number): boolean {
    const flaps = () => !ports.every((port) => this.isReady(port));
    return !this.simulator.runUntil(flaps, { withinMs: forMs });
  }
}

/** The 30 entries of peer 1 need several windows. */
function withHolder() {
  const options = { latencyMs: 20, limits: { streamWindowBytes: 20_000, lostSourceMs: 50_000 } };
  return new Cluster(options).start(1).write(1, numbered(1, 30), 'x'.repeat(5_000)).wait(1_000);
}

test('a newcomer that uses no map has all entries when it is ready, and its source stays ready', () => {
  const cluster = withHolder().start(2, [1]);
  expect(cluster.staysReady([1], 200)).toBe(true);
  expect(cluster.countWhenReady(2)).toBe(30);
});

test('newcomers that reach only each other wait for their contact, and say so', () => {
  const cluster = withHolder().cut([1], [2, 3]).start(2, [1], named).start(3, [2], named);
  cluster.wait(SERVICE_LIMITS.silentContactMs + 1_000);
  for (const port of [2, 3]) {
    expect(cluster.isReady(port)).toBe(false);
    expect(recordsOf(cluster.peerAt(port), 'not-ready')).toHaveLength(1);
  }
  expect(cluster.heal().countWhenReady(3)).toBe(30);
});

test.each([
  ['is killed', false],
  ['restarts', true],
])('a newcomer goes on waiting if its only neighbor, which waits too, %s', (_, restarts) => {
  const cluster = withHolder().cut([1], [2, 3]).start(2, [1]).start(3, [2]);
  for (const port of [2, 3]) cluster.agent(port).watchReadiness();
  cluster.wait(5_000).peerAt(2).kill();
  if (restarts) cluster.start(2, [1, 3]).agent(2).watchReadiness();
  expect(cluster.simulator.runUntil(() => cluster.isReady(3), { withinMs: 10_000 })).toBe(false);
});

test.each([
  ['refuses connections', [], 500, 0],
  ['is silent', [9], SERVICE_LIMITS.silentContactMs + 1_000, 1],
])('a new cluster becomes ready although one contact %s', (_, silent, withinMs, warnings) => {
  const cluster = new Cluster().cut([1, 2], silent).start(1, [2, 9], named).start(2, [1, 9], named);
  for (const port of [1, 2]) expect(cluster.countWhenReady(port, withinMs)).toBe(0);
  expect(recordsOf(cluster.peerAt(1), 'maps-incomplete')).toHaveLength(warnings);
  expect(cluster.cut([3], silent).start(3, [1, 9], named).isReady(3)).toBe(true);
});

test('newcomers that have used no service yet wait for their contact when they use a map', () => {
  const cluster = withHolder().cut([1], [2, 3]).start(2, [1]).start(3, [1, 2]).wait(5_000);
  expect([2, 3].map((port) => cluster.isReady(port))).toEqual([true, true]);
  cluster.simulator.at(cluster.simulator.nowMs + 5_000, () => cluster.heal());
  cluster.finish((done) => cluster.maps(3).whenReady(done));
  expect(cluster.maps(3).copy.replica.count).toBe(30);
});

test('a source that ends in the middle makes a read fail, and is given up with a warning', () => {
  const cluster = withHolder().start(2, [1]);
  cluster.until(() => cluster.maps(2).replication.progressMs > 0);
  cluster.peerAt(1).kill();
  const read = cluster.finish((done) => cluster.maps(2).whenReady(done));
  expect(read).toMatchObject({ error: { code: 'TIMEOUT' } });
  expect(cluster.isReady(2)).toBe(false);
  expect(cluster.errorOfWrite(2, 'own', 1)).toBeUndefined();
  expect(cluster.countWhenReady(2)).toBe(1);
  expect(recordsOf(cluster.peerAt(2), 'maps-incomplete')).toHaveLength(1);
});

test('a restarted first member is not ready from when the others find it until it has the maps', () => {
  const cluster = withHolder().start(2, [1]).wait(3_000);
  cluster.peerAt(1).kill();
  cluster.wait(5_000).start(1).write(1, ['own'], 1);
  expect(cluster.countWhenReady(1)).toBe(1);
  expect(cluster.staysReady([1], 30_000)).toBe(false);
  expect(cluster.countWhenReady(1)).toBe(31);
});

test('a member that was cut off is ready again only with what it has missed', () => {
  const cluster = withHolder().start(2, [1]).wait(3_000).cut([1], [2]).wait(10_000);
  expect(cluster.finish((done) => cluster.maps(2).whenReady(done))).toMatchObject({ ok: true });
  expect(cluster.write(1, ['new'], 1).heal().countWhenReady(2)).toBe(31);
});

test('a closing neighbor that has missed a write does not make a newcomer ready without it', () => {
  const cluster = withHolder().start(2, [1]).start(3, [2]).wait(3_000).cut([1], [2, 3]);
  cluster.write(1, ['missed'], 1).write(2, ['last'], 1);
  for (const port of [2, 3]) cluster.agent(port).handOver(() => {}, 60_000);
  cluster.wait(10_000).peerAt(1).suspend();
  cluster.simulator.at(cluster.simulator.nowMs + 700, () => cluster.peerAt(1).resume());
  expect(cluster.start(4, [1, 2]).countWhenReady(4)).toBe(32);
});

test('a newcomer waits for a silent contact, although a closing neighbor lists it as alive', () => {
  const cluster = new Cluster({ peer: { livenessIntervalMs: 13_000 } }).start(1).start(2, [1]);
  cluster.write(1, ['known'], 1).wait(3_000).cut([1], [2, 3]);
  cluster.write(1, ['missed'], 1).write(2, ['last'], 1).wait(10);
  cluster.agent(2).handOver(() => {});
  cluster.simulator.at(cluster.simulator.nowMs + 10_000, () => cluster.heal());
  expect(cluster.start(3, [1, 2]).countWhenReady(3)).toBe(3);
});

test('a newcomer becomes ready with the state of its only neighbor, which closes', () => {
  const cluster = withHolder().start(2, [1]).wait(3_000).cut([1], [2]).write(1, ['last'], 1);
  cluster.peerAt(1).interrupt();
  expect(cluster.start(3, [1]).countWhenReady(3, 2_000)).toBe(31);
  expect(recordsOf(cluster.peerAt(3), 'maps-incomplete')).toEqual([]);
});

test.each([{}, named])('the first use of a map leaves all members ready (%j)', (profile) => {
  const cluster = new Cluster().line(profile, profile, profile).write(1, ['key'], 1);
  expect(cluster.staysReady([1, 2, 3], 3_000)).toBe(true);
});

test('an answer with more idle writers than the newcomer remembers makes it ready', () => {
  const cluster = new Cluster({ limits: { mapIdleWritersMax: 1 } }).start(1, [8], named);
  const script = cluster.script(9, 1, 'streams');
  sendFrame(script, { kind: 'note', sum: 1, level: 3 });
  cluster.wait(10);
  sendFrame(script, { kind: 'answer', sum: 1, level: 3 }, [
    writerRow('x', 0, 1),
    writerRow('y', 0, 1),
  ]);
  expect(cluster.wait(10).isReady(1)).toBe(true);
});

test('the note of a neighbor may follow its greeting in a later turn', () => {
  const cluster = new Cluster().start(1, [8], named);
  const script = cluster.script(9, 1, 'streams');
  script.client.send(encodeStreamMessage(cluster.hello(60_000)));
  expect(cluster.wait(50).isReady(1)).toBe(false);
  sendFrame(script, { kind: 'note', sum: 1, level: 3 });
  expect(cluster.wait(500).isReady(1)).toBe(false);
  sendFrame(script, { kind: 'answer', level: 3 }, [writerRow('x', 0, 1), [1, 1, 'm', 'key', 1]]);
  expect(cluster.countWhenReady(1, 100)).toBe(1);
});

describe('while members write faster than a peer can ask them all,', () => {
  const inMesh = { ...named, settings: { overlay: 'mesh' } } as const;
  const ports = numbered(1, 10).map(Number);

  function slowMesh(): Cluster {
    const cluster = new Cluster({ latencyMs: 150 });
    for (const port of ports) cluster.start(port, port > 1 ? [1] : [], inMesh).wait(2_000);
    return cluster;
  }

  function writeFor(cluster: Cluster, ms: number): void {
    for (const step of numbered(1, ms / 100)) {
      for (const port of ports) cluster.write(port, [`key ${port}`], step);
      cluster.wait(100);
    }
  }

  test('a newcomer is soon ready although it reaches the oldest member last', {
    tags: 'slow',
  }, () => {
    const cluster = slowMesh().write(1, ['key 1'], 0).wait(5_000);
    writeFor(cluster, 1_000);
    cluster.start(11, ports, inMesh).wait(300).peerAt(1).suspend();
    cluster.wait(200).peerAt(1).resume();
    writeFor(cluster, 2_000);
    expect(cluster.countWhenReady(11, 0)).toBe(ports.length);
  });

  test('the first map of a cluster becomes readable at all of them', { tags: 'slow' }, () => {
    const cluster = slowMesh();
    writeFor(cluster, 12_000);
    const problems = ports.flatMap(
      (port) => cluster.serviceAt(port).catchUp.whyNotReadable() ?? [],
    );
    expect(problems).toEqual([]);
  });
});
