/** A subscriber that lags behind large messages gets each of them, or hears of the loss at once. */
import { expect, test } from 'vitest';
import { fast, numbered, StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const texts = numbered(1, 5, 2 ** 20);

/** The five messages are published while the subscriber is cut off. */
function streamAfterLag(retentionBytes: number) {
  const cluster = new StreamCluster({ peer: { ...fast, retentionBytes } }).line({}, subscriber);
  cluster.wait(3_000).cut([1], [2]).wait(10_000).burst(1, texts).wait(5_000);
  cluster.heal().until(() => cluster.agent(2).neighbors().length > 0);
  return cluster.wait(1_000).streamAt(2);
}

test('a lagging subscriber gets all large messages that fit into the retention', () => {
  expect(streamAfterLag(6 * 2 ** 20)).toEqual(texts);
});

test('a lagging subscriber hears within a second of the large messages that were evicted', () => {
  expect(streamAfterLag(3.7 * 2 ** 20)).toEqual([2, ...texts.slice(2)]);
});
