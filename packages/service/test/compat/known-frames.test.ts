/** Neighbors say which frames they understand, and are sent no others. */

import { ranks } from '@hearsay/service/link/producer';
import {
  encodeStreamMessage,
  frameOf,
  type Hello,
  knownFrames,
  type StreamMessage,
} from '@hearsay/service/wire/stream-message';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { MapCluster } from '../helpers/map-cluster.js';
import { subscriber } from '../helpers/stream-cluster.js';

test('each peer names in its first frame all frames that it is sent afterwards', () => {
  const cluster = new MapCluster();
  const frames = cluster.tapFrames();
  cluster.line(subscriber, subscriber).burst(1, ['a']).write(2, ['key'], 1).wait(3_000);
  const names = frames.map((one) => frameOf(one).name);
  expect(names).toEqual(expect.arrayContaining(['data', 'map/push']));
  const named = frames.flatMap((one) => (one.type === 'hello' ? [one.frames] : []));
  expect(named).toEqual([expect.arrayContaining(names), expect.arrayContaining(names)]);
});

/** A later version may add such a type of frame, and such a kind of map frame. */
const later = [{ type: 'later' }, { type: 'map', kind: 'later' }] as unknown as StreamMessage[];

test.each<[string, Partial<Hello> | undefined, number]>([
  ['has not greeted yet', undefined, 0],
  ['names no frames, like a node of 29134f90', {}, 0],
  ['names only the frames of today', { frames: knownFrames }, 0],
  ['names one of them', { frames: ['map/later'] }, 2],
  ['names both', { frames: ['later', 'map/later'] }, 4],
])('a neighbor that %s gets only the newer frames that it has named', (_, hello, sentCount) => {
  const cluster = new MapCluster().line(subscriber);
  const { client } = cluster.script(9, 1, 'agent,streams');
  if (hello) client.send(encodeStreamMessage({ type: 'hello', uptimeMs: 1, ...hello }));
  const lines = cluster.wait(20).tapLines();
  for (const link of cluster.serviceAt(1).links.open.values()) {
    for (const message of [...later, { type: 'ack', bytes: 0 } as const]) {
      link.send(message);
      const frames = [frameOf(message)];
      link.wake({ rank: ranks.messages, next: () => frames.pop() });
      cluster.wait(1);
    }
  }
  cluster.wait(20);
  expect(lines.filter((line) => line.includes('"later"'))).toHaveLength(sentCount);
  expect(lines.filter((line) => line.includes('"ack"'))).toHaveLength(2);
  expect(recordsOf(cluster.peerAt(1), 'dropped')).toHaveLength(4 - sentCount);
});
