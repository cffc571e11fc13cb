/** A long answer continues where it broke off, and has the effect of an unbroken one. */

import { Random } from '@hearsay/common/random';
import type { Link } from '@hearsay/service/link/link';
import { BrokenAnswers } from '@hearsay/service/maps/broken-answers';
import { Replica } from '@hearsay/service/maps/replica';
import * as deltas from '@hearsay/service/wire/map-delta';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { MapCluster } from '../helpers/map-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const mapBytes = 300_000;

/** A round trip carries one frame, so the answer takes about seven seconds. */
function slowTransfer(sources: number[]) {
  const cluster = new MapCluster({
    latencyMs: 200,
    limits: { streamWindowBytes: 16_000, unreadyWarningMs: 3_000, mapReadyMs: 3_000 },
  });
  cluster.start(1).write(1, numbered(1, 100), 'x'.repeat(mapBytes / 100));
  if (sources.includes(2)) cluster.start(2, [1]).wait(15_000);
  const frames = cluster.tapMapFrames();
  const sentBytes = () => frames().reduce((sum, { bytes }) => sum + bytes, 0);
  return { cluster, sentBytes, maps: cluster.start(3, sources).maps(3) };
}

test('a slow answer is not given up for another neighbor', () => {
  const { cluster, sentBytes, maps } = slowTransfer([1, 2]);
  cluster.until(() => maps.copy.replica.count === 100);
  expect(sentBytes()).toBeLessThan(1.05 * mapBytes);
});

test('an answer that makes progress causes no timeout and no warning', () => {
  const { cluster, maps } = slowTransfer([1]);
  expect(cluster.finish((done) => maps.whenReady(done))).toMatchObject({ ok: true });
  expect(maps.copy.replica.count).toBe(100);
  expect(recordsOf(cluster.peerAt(3), 'not-ready')).toEqual([]);
});

test.each([[[1]], [[1, 2]]])(
  'the maps of %j arrive over links that keep breaking',
  { tags: 'slow' },
  (sources) => {
    const { cluster, sentBytes, maps } = slowTransfer(sources);
    for (
      let breaks = 0;
      breaks < 5 && cluster.wait(4_000) && maps.copy.replica.count === 0;
      breaks += 1
    )
      for (const link of [...maps.replication.links.keys()]) link.close();
    expect(cluster.entriesAt(3)).toEqual(cluster.entriesAt(1));
    expect(sentBytes()).toBeLessThan(1.4 * mapBytes);
  },
);

test('the part of an answer that has arrived does not count as handed over', () => {
  const { cluster, maps } = slowTransfer([1]);
  cluster.wait(4_000);
  for (const link of [...maps.replication.links.keys()]) link.close();
  expect(cluster.wait(3_000).maps(1).handOver()()).toBe(100);
});

test('pieces from changing neighbors add up to exactly the state of the last one', {
  tags: 'slow',
}, () => {
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = new Random(seed);
    const create = () => new Replica({ ...ALL_LIMITS, mapTombstonesMax: 1 + (seed % 2) * 100 });
    const [own, ...sources] = [create(), create(), create()] as const;
    const broken = new BrokenAnswers(own);
    for (let step = 1, isWhole = false; !isWhole; step += 1) {
      const index = random.pick([0, 0, 0, 1] as const);
      const source = sources[index];
      if (random.below(2) === 0)
        source.merge(answerOf(sources[index ? 0 : 1], new BrokenAnswers(source), true));
      for (let left = random.below(6); left > 0; left -= 1) {
        const writer = deltas.parseWriter(
          `127.0.0.1:1/${index}/${random.below(2)}`,
        ) as deltas.WriterName;
        const last = source.lastOf(writer);
        const write = deltas.writeOf(
          last + 1,
          10 * step - left,
          'm',
          `${random.below(8)}`,
          random.pick([1, undefined]),
        );
        source.merge({ parts: [{ ...deltas.emptyPart(writer, last, last + 1), writes: [write] }] });
      }
      const link = { neighbor: { id: `${index}` }, startMs: 0, offeredMs: 1 } as Link;
      const { parts } = answerOf(source, broken, broken.needsAudit(link));
      if (step < 6) {
        const reader = new deltas.DeltaReader();
        for (const line of [...deltas.linesOf(parts)].slice(0, random.below(8)))
          reader.add(line.trim());
        broken.keep(link, reader.parts);
        continue;
      }
      const whole = broken.complete(link, parts);
      isWhole = whole.every(({ after }) => after === 0);
      if (isWhole) own.merge({ parts: whole });
      if (isWhole) expect(own.sum, `seed ${seed}`).toBe(source.sum);
      expect(step).toBeLessThan(10);
    }
  }
});

function answerOf(source: Replica, asker: BrokenAnswers, isAudit: boolean): deltas.Delta {
  const seen = new Map(asker.positions().map(({ writer, last }) => [writer.id, last]));
  return source.deltaAfter({ get: ({ id }) => seen.get(id) }, isAudit);
}
