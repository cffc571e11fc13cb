/** What travels between peers that share maps, and how they recover from what they have missed. */

import { LIMITS } from '@hearsay/common/limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { MapCluster, sendFrame, writerRow } from '../helpers/map-cluster.js';
import { numbered, subscriber } from '../helpers/stream-cluster.js';

const patient = { peer: { livenessIntervalMs: 60_000 } };
const bytesOf = (frames: readonly { bytes: number }[]) =>
  frames.reduce((sum, { bytes }) => sum + bytes, 0);

describe('traffic', () => {
  test('a network that uses no map sends no frame for maps, and keeps nothing for them', {
    tags: 'slow',
  }, () => {
    const cluster = new MapCluster();
    const frames = cluster.tapMapFrames();
    cluster.line(subscriber, subscriber, subscriber).burst(1, ['message']).wait(600_000);
    expect(cluster.textsAt(3)).toEqual(['message']);
    expect(frames()).toEqual([]);
    expect(cluster.ports.filter((port) => cluster.serviceAt(port).maps)).toEqual([]);
  });

  test('maps that do not change send nothing', { tags: 'slow' }, () => {
    const cluster = new MapCluster().line({}, {}, {}).write(1, ['key'], 1).wait(10_000);
    const frames = cluster.tapMapFrames();
    expect(cluster.wait(600_000).entriesAt(3)).toEqual({ key: 1 });
    expect(frames()).toEqual([]);
  });

  test('each of twelve well connected peers gets one copy of a change', { tags: 'slow' }, () => {
    const cluster = new MapCluster({ latencyMs: 5 });
    for (let port = 1; port <= 12; port += 1)
      cluster.start(
        port,
        [port - 1, port - 2, port - 5].filter((other) => other > 0),
      );
    for (const value of [1, 2, 3]) cluster.write(6, ['key'], value).wait(3_000);
    const frames = cluster.tapMapFrames();
    for (const key of numbered(1, 20)) {
      cluster.write(6, [key], 1).wait(30);
      expect(cluster.ports.filter((port) => !(key in cluster.entriesAt(port)))).toEqual([]);
    }
    expect(frames().filter(({ kind }) => kind !== 'note')).toHaveLength(11 * 20);
  });

  test('a newcomer with three neighbors gets the state once, and none of the history', {
    tags: 'slow',
  }, () => {
    const cluster = new MapCluster().line({}, {}, {});
    for (const turn of numbered(1, 10, 1_000)) cluster.write(1, numbered(1, 100), turn).wait(2_000);
    const frames = cluster.tapMapFrames();
    cluster.start(4, [1, 2, 3]).wait(10_000);
    expect(cluster.entriesAt(4)).toEqual(cluster.entriesAt(1));
    expect(bytesOf(frames())).toBeLessThan(100 * 1_100);
  });

  test('after a partition only the differences travel, in both directions', {
    tags: 'slow',
  }, () => {
    const cluster = new MapCluster().line({}, {}).write(1, numbered(1, 5_000), 0).wait(3_000);
    cluster.cut([1], [2]).wait(10_000);
    for (let turn = 1; turn <= 100; turn += 1) cluster.write(1, ['7'], turn).wait(10);
    cluster.write(2, ['8'], undefined).wait(10);
    const frames = cluster.tapMapFrames();
    cluster.heal().wait(120_000);
    expect(cluster.entriesAt(2)).toEqual(cluster.entriesAt(1));
    expect([cluster.entriesAt(2)[7], cluster.entriesAt(1)[8]]).toEqual([100, undefined]);
    expect(bytesOf(frames())).toBeLessThan(1_000);
  });
});

describe('a slow or silent neighbor', () => {
  test('delays a change only until another neighbor has told of it', () => {
    const cluster = new MapCluster(patient).line({}, {}).start(4, [2]).write(1, ['key'], 0);
    cluster.wait(3_000).start(3, [1, 4]).wait(3_000).write(1, ['key'], 1).wait(3_000);
    cluster.peerAt(2).suspend();
    cluster
      .write(1, ['key'], 2)
      .wait(SERVICE_LIMITS.noteIntervalMs + SERVICE_LIMITS.sourceTimeoutMs + 50);
    expect(cluster.entriesAt(4)).toEqual({ key: 2 });
    expect(cluster.write(1, ['key'], 3).wait(20).entriesAt(4)).toEqual({ key: 3 });
  });

  test('holds up no writer, and later gets the state instead of each step', {
    tags: 'slow',
  }, () => {
    const cluster = new MapCluster(patient).start(1).start(2, [1]).start(3, [1]);
    cluster.write(1, ['key'], 0).wait(3_000).peerAt(2).suspend();
    const values = numbered(1, 200, 50_000);
    for (const value of values) cluster.write(1, ['key'], value).wait(10);
    expect(cluster.acceptedCount).toBe(201);
    const frames = cluster.tapMapFrames();
    cluster.peerAt(2).resume();
    expect(cluster.wait(3_000).entriesAt(2)).toEqual({ key: values.at(-1) });
    expect(bytesOf(frames())).toBeLessThan(2 * LIMITS.streamWindowBytes);
  });

  test('that is the only one makes a write wait until there is room', () => {
    const cluster = new MapCluster(patient).line({}, {}).write(1, ['0'], 0).wait(3_000);
    cluster.peerAt(2).suspend();
    expect(cluster.write(1, numbered(1, 40), 'a'.repeat(50_000)).wait(5_000).acceptedCount).toBe(1);
    cluster.peerAt(2).resume();
    expect(cluster.wait(1_000).acceptedCount).toBe(41);
    expect(Object.keys(cluster.entriesAt(2))).toHaveLength(41);
  });

  test('that never answers a fetch does not keep a newcomer from another neighbor', () => {
    const cluster = new MapCluster(patient).start(1);
    sendFrame(cluster.script(9, 1, 'streams'), { kind: 'note', sum: 123, level: 3 });
    cluster.wait(10).start(2).write(2, ['key'], 1).start(3, [1, 2]);
    expect(cluster.wait(2 * SERVICE_LIMITS.stallMs).entriesAt(1)).toEqual({ key: 1 });
  });
});

test('in a mesh, a member that cannot reach the author soon gets its changes from another', () => {
  const cluster = new MapCluster(patient);
  for (const port of [1, 2, 3]) cluster.startInMesh(port, port === 1 ? [] : [1]);
  cluster.wait(3_000).write(1, ['key'], 0).wait(3_000).cut([1], [3]);
  cluster.write(1, ['key'], 1).wait(3_000);
  expect(cluster.write(1, ['key'], 2).wait(20).entriesAt(3)).toEqual({ key: 2 });
});

test('an audit removes a write that only the neighbor knows to be outdated', () => {
  const cluster = new MapCluster(patient).line({}, {});
  const script = cluster.script(9, 1, 'streams');
  sendFrame(script, { kind: 'push' }, [writerRow('x', 0, 1), [1, 1, 'm', 'key', 1]]);
  expect(cluster.wait(5_000).entriesAt(2)).toEqual({ key: 1 });
  sendFrame(script, { kind: 'push' }, [writerRow('x', 1, 1), ['outdated', 1, 1]]);
  expect(cluster.wait(10_000).entriesAt(2)).toEqual({});
});

test("an ephemeral entry that arrives before its author's record appears with that record", () => {
  const cluster = new MapCluster().line({}, {}, {}).write(2, ['lasting'], 1).wait(3_000);
  cluster.memberListAt(3).entries.delete(idAt(1));
  // The entry is removed behind the list's back, so its charge stays.
  cluster.sharesAt(3).members.owners.push(() => Infinity);
  cluster.agent(1).writeMap({ map: 'm', key: 'held', value: 1, ephemeral: true }, () => {});
  expect(cluster.wait(100).entriesAt(3)).toEqual({ lasting: 1 });
  cluster.agent(1).setTags({ announced: 'again' });
  expect(cluster.wait(100).entriesAt(3)).toEqual({ held: 1, lasting: 1 });
});

test('new peers up to three hops away are not ready until a slow member has answered', () => {
  const cluster = new MapCluster(patient).line({}, {}, {}, { name: 'last' });
  const ready: number[] = [];
  cluster.peerAt(1).suspend();
  for (const port of [2, 3, 4]) cluster.maps(port).whenReady(() => ready.push(port));
  cluster.wait(10_000);
  expect(ready).toEqual([]);
  cluster.peerAt(1).resume();
  cluster.wait(1_000);
  expect(ready.sort()).toEqual([2, 3, 4]);
});

describe('with mapTombstonesMax at one', () => {
  /** Peer 3 is cut off while peer 1 deletes two keys, and so forgets the first deletion. */
  function afterForgottenDeletion() {
    const cluster = new MapCluster({ limits: { mapTombstonesMax: 1 } }).line({}, {}, {});
    cluster.write(3, ['deleted', 'other', 'kept'], 1).wait(3_000).cut([1, 2], [3]).wait(10_000);
    return cluster.write(1, ['deleted', 'other'], undefined).wait(10_000);
  }

  test('a deleted key does not return from a partition, whose own writes are kept', {
    tags: 'slow',
  }, () => {
    const cluster = afterForgottenDeletion()
      .write(3, ['new'], 1)
      .wait(3_600_000 / 2);
    const seen: unknown[] = [];
    cluster.maps(1).watch(
      () => true,
      (changes) => seen.push(...changes.map(({ key }) => key)),
    );
    cluster.heal().wait(300_000);
    for (const port of [1, 2, 3]) expect(cluster.entriesAt(port)).toEqual({ kept: 1, new: 1 });
    expect(seen).toEqual(['new']);
  });

  test('it does not return through a newcomer that has met the stale side first', () => {
    const cluster = afterForgottenDeletion().start(4, [3]).wait(3_000);
    expect(cluster.entriesAt(4)).toHaveProperty('deleted');
    cluster.start(5, [4, 1]).wait(10_000);
    for (const port of cluster.ports) expect(cluster.entriesAt(port)).toEqual({ kept: 1 });
  });

  test('it does not return with a late copy of its write', () => {
    const cluster = new MapCluster({ limits: { mapTombstonesMax: 1 } }).start(1);
    const script = cluster.script(9, 1, 'streams');
    const first = [1, 1, 'm', 'deleted', 1];
    sendFrame(script, { kind: 'push' }, [writerRow('x', 0, 1), first]);
    cluster.wait(10).write(1, ['deleted', 'other'], undefined).wait(10);
    sendFrame(script, { kind: 'push' }, [writerRow('x', 0, 2), first, [2, 2, 'm', 'new', 1]]);
    expect(cluster.wait(10).entriesAt(1)).toEqual({ new: 1 });
  });

  test('a slow clock can set the key again, although another peer still has the tombstone', () => {
    const cluster = new MapCluster({ limits: { mapTombstonesMax: 1 } }).line({}, {}, {});
    cluster.peerAt(2).clock.jump(-3_600_000);
    cluster.write(1, ['key'], undefined).wait(3_000).cut([1, 2], [3]).wait(10_000);
    cluster.write(1, ['other'], undefined).wait(100).write(2, ['key'], 1).wait(100);
    expect(cluster.start(4, [3]).start(5, [4, 1]).wait(10_000).entriesAt(3)).toEqual({ key: 1 });
  });

  test.each([
    ['a deletion that is a year ahead', 365 * 86_400_000, 'deletion'],
    ['a deletion that is four minutes ahead', 240_000, 'deletion'],
    ['a horizon that is a year ahead', 365 * 86_400_000, 'horizon'],
  ])('%s does not decide the conflict of another key', (_, aheadMs, kind) => {
    const cluster = new MapCluster({ ...patient, limits: { mapTombstonesMax: 1 } }).line({}, {});
    const stamp = 1_000 * (cluster.simulator.wallMs + aheadMs);
    const script = cluster.script(9, 1, 'streams');
    sendFrame(script, { kind: 'note', sum: 1, level: 3 });
    cluster.wait(10);
    const rows = [writerRow('x', 0, 1), [1, kind === 'deletion' ? stamp : 1, 'm', 'old']];
    sendFrame(script, { kind: 'answer', horizon: kind === 'horizon' ? stamp : 0 }, rows);
    cluster.wait(100).write(1, ['a', 'b'], undefined).wait(100).cut([1], [2]);
    cluster.write(1, ['flag', 'flag'], 'earlier').wait(1_000).write(2, ['flag'], 'later');
    expect(cluster.heal().wait(10_000).entriesAt(1)).toEqual({ flag: 'later' });
  });

  test('a key that was deleted with a fast clock can be set again after later deletions', () => {
    const cluster = new MapCluster({ ...patient, limits: { mapTombstonesMax: 1 } }).line({}, {});
    cluster.peerAt(2).clock.jump(240_000);
    cluster.write(2, ['key'], undefined).wait(100);
    cluster.write(1, ['other'], undefined).write(1, ['key'], 1).wait(10_000);
    for (const port of [1, 2]) expect(cluster.entriesAt(port)).toEqual({ key: 1 });
  });

  test('a write that the deletion has not seen wins once the tombstone is forgotten', () => {
    const cluster = new MapCluster({ limits: { mapTombstonesMax: 1 } }).line({}, {});
    cluster.cut([1], [2]).wait(10_000).write(2, ['first', 'second'], 1).wait(1_000);
    cluster.write(1, ['first', 'second'], undefined).wait(1_000).heal().wait(120_000);
    for (const port of [1, 2]) expect(cluster.entriesAt(port)).toEqual({ first: 1 });
  });
});

test.each([1_000, 3_600_000])(
  'a write after a read wins on a clock that is %i ms behind',
  (byMs) => {
    const cluster = new MapCluster().line({}, {});
    cluster.peerAt(2).clock.jump(-byMs);
    expect(cluster.write(1, ['key'], 'first').wait(500).entriesAt(2)).toEqual({ key: 'first' });
    expect(cluster.write(2, ['key'], 'second').wait(50).entriesAt(1)).toEqual({ key: 'second' });
    expect(cluster.write(1, ['key'], undefined).wait(50).entriesAt(2)).toEqual({});
    expect(cluster.write(2, ['key'], 'third').wait(50).entriesAt(1)).toEqual({ key: 'third' });
  },
);

test('all users of maps are told when a classic program cannot share them, and still get ready', () => {
  const cluster = new MapCluster().line({ name: 'a' }, {});
  cluster.startClassicRelay(3, [2]);
  cluster.wait(5_000);
  cluster.finish((done) => cluster.maps(1).whenReady(done));
  for (const port of [1, 2])
    expect(recordsOf(cluster.wait(5_000).peerAt(port), 'maps-unsupported')).toHaveLength(1);
});
