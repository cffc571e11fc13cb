/** A change is handed over only when a member that stays has confirmed it. */
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { MapCluster, sendFrame } from '../helpers/map-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const pair = () =>
  new MapCluster({ latencyMs: 5 }).line({}, {}).write(1, ['a', 'b'], 1).wait(3_000);

test('a healthy neighbor confirms within one round trip, although further writes follow', () => {
  const cluster = pair().write(1, ['c'], 1).write(1, ['a'], undefined);
  const left = cluster.maps(1).handOver();
  expect(left()).toBe(2);
  for (const value of numbered(1, 11)) cluster.write(1, ['c'], value).wait(1);
  expect(left()).toBe(0);
});

test('only the writes into a partition are unconfirmed, until it heals', () => {
  const cluster = pair().cut([1], [2]).write(1, ['c'], 1).wait(120_000);
  const left = cluster.maps(1).handOver();
  cluster.write(1, ['c'], 2);
  expect([left(), cluster.maps(2).handOver()()]).toEqual([1, 0]);
  expect(cluster.serviceAt(1).streams.absent.areAnyBesides()).toBe(true);
  cluster.heal().wait(60_000);
  expect(left()).toBe(0);
});

test.each<[string, (cluster: MapCluster) => void]>([
  ['has left', (cluster) => cluster.agent(1).leave()],
  ['was killed', (cluster) => cluster.peerAt(1).kill()],
])('the entries of a writer that %s are unconfirmed until a newcomer has them', (_, end) => {
  const cluster = pair();
  end(cluster);
  const left = cluster.wait(20_000).maps(2).handOver();
  expect(left()).toBe(2);
  expect(cluster.serviceAt(2).streams.absent.areAnyBesides()).toBe(false);
  cluster.start(3, [2]).wait(100);
  expect(left()).toBe(0);
});

test('a neighbor that is closing does not count', () => {
  const cluster = pair();
  const { closing, neighbors } = cluster.serviceAt(1).context;
  for (const neighbor of neighbors.list()) if (neighbor.id === idAt(2)) closing.add(neighbor);
  expect(cluster.maps(1).handOver()()).toBe(2);
});

test('an answer that was sent confirms nothing, but a later fetch does', () => {
  const cluster = new MapCluster().start(1).write(1, ['key'], 1).wait(3_000);
  const script = cluster.script(9, 1, 'streams');
  const left = cluster.maps(1).handOver();
  sendFrame(script, { kind: 'fetch' });
  const [writer] = cluster.wait(10).maps(1).copy.replica.writers.keys();
  expect(left()).toBe(1);
  sendFrame(script, { kind: 'fetch' }, [['writer', writer, 1, 1, 0]]);
  cluster.wait(10);
  expect(left()).toBe(0);
});
