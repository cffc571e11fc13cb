/** What a peer says in its first frame. */

import { expect, test } from 'vitest';
import { MapCluster } from '../helpers/map-cluster.js';
import { subscriber } from '../helpers/stream-cluster.js';

test('each peer names in its first frame all frames that it is sent afterwards', () => {
  const cluster = new MapCluster();
  const frames = cluster.tapFrames();
  cluster.line(subscriber, subscriber).burst(1, ['a']).write(2, ['key'], 1).wait(3_000);
  const names = frames.map((one) => (one.type === 'map' ? `map/${one.kind}` : one.type));
  expect(names).toEqual(expect.arrayContaining(['data', 'map/push']));
  const named = frames.flatMap((one) => (one.type === 'hello' ? [one.frames] : []));
  expect(named).toEqual([expect.arrayContaining(names), expect.arrayContaining(names)]);
});
