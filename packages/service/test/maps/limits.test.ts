/** The limits of the maps hold for this peer's user, and against a neighbor that ignores them. */

import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { MapCluster, sendFrame, writerRow } from '../helpers/map-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

/** Peer 1 has two honest entries, the honest neighbor 2 and a scripted neighbor. */
function withScript(limits: Partial<AllLimits> = {}) {
  const cluster = new MapCluster({ limits, peer: { livenessIntervalMs: 60_000 } }).line({}, {});
  const script = cluster.write(1, ['a', 'b'], 1).wait(3_000).script(9, 1, 'streams');
  const push = (rows: readonly unknown[]) => {
    sendFrame(script, { kind: 'push' }, rows);
    cluster.wait(10);
  };
  return { cluster, script, push, replica: cluster.maps(1).copy.replica };
}

test('mapEntriesMax: full maps refuse a new key, but accept a new value and a deletion', () => {
  const cluster = new MapCluster({ limits: { mapEntriesMax: 3 } }).line({}, {});
  cluster.write(1, ['a', 'b', 'c'], 1).wait(1_000);
  expect(cluster.errorOfWrite(2, 'd', 1)).toMatchObject({ code: 'MAPS_FULL' });
  cluster.write(2, ['a'], 2).write(2, ['b'], undefined).write(2, ['d'], 1).wait(1_000);
  expect(cluster.entriesAt(1)).toEqual({ a: 2, c: 1, d: 1 });
});

test('mapBytesMax: full maps refuse a value that is one byte larger', () => {
  const probe = new MapCluster().start(1).write(1, ['a'], 'xx');
  const cluster = new MapCluster({
    limits: { mapBytesMax: probe.maps(1).copy.replica.bytes },
  }).start(1);
  expect(cluster.errorOfWrite(1, 'a', 'xx')).toBeUndefined();
  expect(cluster.errorOfWrite(1, 'a', 'xxx')?.message).toContain('delete some keys first');
  expect(cluster.entriesAt(1)).toEqual({ a: 'xx' });
});

test('two sides that have each filled the maps keep all entries, and refuse only new keys', () => {
  const cluster = new MapCluster({ limits: { mapEntriesMax: 2 } }).line({}, {});
  cluster.cut([1], [2]).write(1, ['a', 'b'], 1).write(2, ['x', 'y'], 1);
  cluster.wait(10_000).heal().wait(20_000);
  expect(cluster.errorOfWrite(1, 'c', 1)).toMatchObject({ code: 'MAPS_FULL' });
  cluster.write(1, ['x'], 2).write(2, ['b'], undefined).wait(100);
  for (const port of [1, 2]) expect(cluster.entriesAt(port)).toEqual({ a: 1, x: 2, y: 1 });
});

test('beyond mapOverfillMax, two sides agree on what fits, and say what is lost', () => {
  const cluster = new MapCluster({ limits: { mapEntriesMax: 4, mapOverfillMax: 1 } }).line({}, {});
  cluster.cut([1], [2]).wait(10_000).write(1, ['a', 'b'], 1).write(2, ['w', 'x', 'y', 'z'], 1);
  cluster.wait(1_000).heal().wait(120_000);
  for (const port of [1, 2]) expect(cluster.entriesAt(port)).toEqual({ a: 1, b: 1, w: 1, x: 1 });
  const reports = [1, 2].flatMap((port) => recordsOf(cluster.peerAt(port), 'maps-full'));
  expect(reports).toContainEqual({ event: 'maps-full', evicted: 2, author: idAt(2) });
});

test.each<Partial<AllLimits>>([{ mapEntriesMax: 10 }, { mapBytesMax: 1_000 }])(
  'a flood stops at a multiple of %j, and pushes out no entry of a smaller writer',
  (limits) => {
    const { cluster, push } = withScript(limits);
    for (let number = 1; number <= 100; number += 1)
      push([writerRow('x', number - 1, number), [number, 1, 'm', `${number}`, 'x'.repeat(100)]]);
    const { mapEntriesMax, mapBytesMax, mapOverfillMax } = { ...ALL_LIMITS, ...limits };
    for (const port of [1, 2]) {
      expect(cluster.maps(port).copy.replica.count).toBeLessThanOrEqual(
        mapOverfillMax * mapEntriesMax,
      );
      expect(cluster.maps(port).copy.replica.bytes).toBeLessThanOrEqual(
        mapOverfillMax * mapBytesMax,
      );
      expect(cluster.entriesAt(port)).toMatchObject({ a: 1, b: 1, 1: 'x'.repeat(100) });
    }
  },
);

test('mapTombstonesMax, mapIdleWritersMax: deletions under ever new names leave a bounded rest', () => {
  const { cluster, push, replica } = withScript({ mapTombstonesMax: 5, mapIdleWritersMax: 7 });
  for (const name of numbered(1, 100)) push([writerRow(name, 0, 1), [1, 1, 'm', name]]);
  expect(replica.writers.size).toBe(1 + 5 + 7);
  expect(cluster.wait(5_000).entriesAt(2)).toEqual({ a: 1, b: 1 });
});

test('ephemeral entries of a run that is no live member are ignored', () => {
  const { cluster, push } = withScript();
  for (const port of [2, 9, 77]) push([writerRow('x/e', 0, 1, port), [1, 1, 'm', 'ghost', 1]]);
  expect(cluster.entriesAt(1)).toEqual({ a: 1, b: 1 });
});

const write = (...rest: unknown[]) => [writerRow('x', 0, 1), [1, 1, ...rest]];
const nested = (levels: number) => `${'['.repeat(levels)}${']'.repeat(levels)}`;

test.each<[string, unknown[]]>([
  ['a long key', write('m', 'k'.repeat(SERVICE_LIMITS.mapKeyBytesMax + 1), 1)],
  ['a long text', write('m', 'k', 'v'.repeat(SERVICE_LIMITS.mapValueBytesMax - 1))],
  [
    'long bytes',
    write('m', 'k', Buffer.alloc(SERVICE_LIMITS.mapValueBytesMax + 1).toString('base64'), 'base64'),
  ],
  ['a padded deletion', [writerRow('x', 0, 1), `[1,1,"m","k"${' '.repeat(1_000)}]`]],
  ['a deep value', [writerRow('x', 0, 1), `[1,1,"m","k",${nested(10_000)}]`]],
  ['a wrong name of a map', write('two words', 'k', 1)],
  ['an unknown encoding', write('m', 'k', 'ff', 'hex')],
  ['a number outside of its part', [writerRow('x', 0, 1), [2, 1, 'm', 'k', 1]]],
  ['a write without a writer', [[1, 1, 'm', 'k', 1]]],
  ['a writer without an address', [['writer', 'host/1/x', 0, 1, 0]]],
  ['no JSON', ['[1,']],
])('a push with %s is dropped and logged', (_, rows) => {
  const { cluster, push } = withScript();
  push(rows);
  expect(cluster.maps(1).copy.replica.writers.size).toBe(1);
  expect(recordsOf(cluster.peerAt(1), 'dropped')).toMatchObject([
    { reason: 'malformed map message' },
  ]);
});

test('a forged time spoils only its own key, and a write to that key says so', () => {
  const { cluster, push } = withScript();
  push([writerRow('x', 0, 1), [1, Number.MAX_SAFE_INTEGER, 'm', 'a', 'forged']]);
  expect(cluster.errorOfWrite(1, 'a', 2)?.message).toContain('use another key');
  expect(cluster.write(1, ['b'], 2).wait(100).entriesAt(2)).toEqual({ a: 'forged', b: 2 });
});

test("a neighbor that uses up a peer's numbers does not stop that peer's writes", () => {
  const { cluster, push, replica } = withScript();
  push([['writer', [...replica.writers.keys()][0], 2, Number.MAX_SAFE_INTEGER, 0]]);
  expect(cluster.write(1, ['c'], 1).wait(100).entriesAt(2)).toEqual({ a: 1, b: 1, c: 1 });
});

test('a neighbor that never reads its answer cannot keep replaced values in memory', {
  tags: 'slow',
}, () => {
  const { cluster, script } = withScript({ mapBytesMax: 2_000_000 });
  const rewrite = (value: string) =>
    cluster.write(1, numbered(1, 30), value.repeat(50_000)).wait(100);
  rewrite('a');
  sendFrame(script, { kind: 'fetch' });
  cluster.wait(100);
  rewrite('b');
  expect(cluster.maps(1).replication.links.size).toBe(2);
  rewrite('c');
  expect(cluster.maps(1).replication.links.size).toBe(1);
});
