/**
 * A member whose memory cannot hold the map entries of the others.
 *
 * @module-tag slow
 */
import { LIMITS } from '@hearsay/common/limits';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { MapCluster } from '../helpers/map-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const value = 'x'.repeat(50_000);
const keys = numbered(1, 200);

describe.each(['mesh', 'ranked'] as const)('with the overlay %s', (overlay) => {
  /** Peer 2 has room for about 3 MB of entries, because of the reserves of two shares. */
  function setUp(ports = [1, 2]) {
    const cluster = new MapCluster();
    const start = (port: number, others: number[]) =>
      cluster.start(port, others, { settings: { overlay } }).maps(port);
    for (const port of ports) start(port, ports.slice(0, port - 1));
    const takeMemory = () => {
      const { freeLoad } = cluster.serviceAt(2).context.memory;
      return cluster.occupy(2, (freeLoad + LIMITS.memoryBudgetBytes / 4) / 1.5);
    };
    const write = (some: readonly string[], given: unknown) => {
      for (const key of some) cluster.write(1, [key], given).wait(10);
      cluster.wait(2_000);
    };
    const countAt = (port: number) => cluster.maps(port).copy.replica.count;
    const whyNotAt = (port: number) => cluster.serviceAt(port).catchUp.whyNot();
    cluster.wait(5_000);
    return { cluster, start, takeMemory, write, countAt, whyNotAt };
  }

  function fill(ports?: number[]) {
    const all = setUp(ports);
    const release = all.takeMemory();
    all.write(keys, value);
    return { ...all, release };
  }

  test('the member warns once and is not ready, and the others keep all entries', () => {
    const { cluster, countAt, whyNotAt } = fill([1, 2, 3]);
    cluster.wait(120_000);
    expect([countAt(1), countAt(3), whyNotAt(1), whyNotAt(3)]).toEqual([
      200,
      200,
      undefined,
      undefined,
    ]);
    expect(countAt(2)).toBeLessThan(100);
    expect(whyNotAt(2)).toMatch(/memory cannot hold the maps/);
    expect(recordsOf(cluster.peerAt(2), 'maps-outdated')).toMatchObject([{ entries: countAt(2) }]);
  });

  test('it fetches nothing while nothing changes, and rarely while the maps do', () => {
    const { cluster, write } = fill();
    const frames = cluster.wait(60_000).tapMapFrames();
    cluster.wait(120_000);
    expect(frames()).toEqual([]);
    for (const key of numbered(1, 50)) write([`more ${key}`], 1);
    expect(frames().filter(({ kind }) => kind === 'fetch').length).toBeLessThan(8);
  });

  test('a burst of writes does not wait for it', () => {
    const { cluster } = fill();
    cluster.wait(60_000).write(1, keys, value).wait(2_000).write(1, keys, value).wait(100);
    expect(cluster.acceptedCount).toBe(600);
  });

  test.each(['its memory is free', 'keys are deleted'])('it catches up when %s', (way) => {
    const { cluster, release, write, whyNotAt } = fill([1, 2, 3]);
    cluster.wait(60_000);
    if (way === 'keys are deleted') write(keys.slice(0, -10), undefined);
    else release();
    cluster.wait(30_000);
    expect(Object.keys(cluster.entriesAt(2))).toEqual(Object.keys(cluster.entriesAt(1)));
    expect(whyNotAt(2)).toBeUndefined();
  });

  test('it catches up after a burst of changes in which the notes were left out', () => {
    const { cluster, whyNotAt } = fill();
    cluster.wait(60_000).peerAt(2).suspend();
    for (const given of [value, value, value, undefined]) cluster.write(1, keys, given).wait(10);
    cluster.wait(2_000);
    cluster.peerAt(2).resume();
    expect([cluster.wait(30_000).entriesAt(2), whyNotAt(2)]).toEqual([{}, undefined]);
  });

  test('a newcomer holds no part of an answer that is too large, and fetches it later', () => {
    const { cluster, start, takeMemory, write, countAt, whyNotAt } = setUp([1]);
    write(keys, value);
    start(2, [1]);
    const release = takeMemory();
    const { maps } = cluster.sharesAt(2);
    let peakBytes = 0;
    cluster.simulator.tapStreams(() => (peakBytes = Math.max(peakBytes, maps.bytes)));
    cluster.wait(20_000);
    expect(peakBytes).toBeLessThan(5_000_000);
    expect([maps.bytes, whyNotAt(2)]).toEqual([0, expect.stringContaining('memory')]);
    release();
    cluster.wait(30_000);
    expect([countAt(2), whyNotAt(2)]).toEqual([200, undefined]);
  });

  test('its outdated maps do not pass for complete when the writer ends', () => {
    const { cluster, start, whyNotAt } = fill();
    cluster.peerAt(1).kill();
    start(3, [2]);
    cluster.wait(60_000);
    expect([whyNotAt(2), whyNotAt(3)]).toEqual([expect.any(String), expect.any(String)]);
    cluster.wait(SERVICE_LIMITS.lostSourceMs);
    expect(recordsOf(cluster.peerAt(2), 'maps-incomplete')).toHaveLength(1);
  });
});
