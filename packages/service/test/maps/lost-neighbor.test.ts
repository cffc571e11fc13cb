/** A neighbor counts as absent even if it is lost before it has had a link or a member record. */
import type { Loss } from '@hearsay/common/api';
import { expect, test } from 'vitest';
import { MapCluster } from '../helpers/map-cluster.js';

const minuteMs = 60_000;

/** Peer 1 has no contact, so only its former neighbor tells it that it is not alone. */
function writeAfterLoss(afterMs: number) {
  const cluster = new MapCluster().line({}, {}).cut([1], [2]).wait(afterMs);
  expect(cluster.agent(1).members()).toHaveLength(1);
  return cluster.write(1, ['key'], 1);
}

function close(cluster: MapCluster, timeoutMs: number) {
  const startMs = cluster.simulator.nowMs;
  const loss = cluster.finish<Loss | undefined>((done) =>
    cluster.agent(1).handOver(done, timeoutMs),
  );
  return { loss, seconds: Math.round((cluster.simulator.nowMs - startMs) / 1_000) };
}

test('it gets the entries of a closing peer if it returns in time', () => {
  const cluster = writeAfterLoss(minuteMs);
  cluster.simulator.clock.after(5_000, () => cluster.heal());
  expect(close(cluster, minuteMs).loss).toBeUndefined();
  expect(cluster.entriesAt(2)).toEqual({ key: 1 });
});

test.each([
  ['is awaited until the timeout', 59, 15],
  ['is no longer awaited after an hour', 62, 0],
])('it %s, and the loss is reported', (_, minutes, seconds) => {
  const cluster = writeAfterLoss(minutes * minuteMs);
  expect(close(cluster, 15_000)).toEqual({ loss: { messages: 0, entries: 1 }, seconds });
});
