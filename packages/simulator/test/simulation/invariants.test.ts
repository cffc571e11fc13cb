/** Damages the state of a peer, and expects that the simulator names the broken rule. */

import { Acknowledgements } from '@hearsay/service/link/acknowledgements';
import { Pacer } from '@hearsay/service/link/pacer';
import { Share } from '@hearsay/service/memory/budget';
import { Sender } from '@hearsay/service/streams/sender';
import { Source } from '@hearsay/service/streams/source';
import { Stream } from '@hearsay/service/streams/stream';
import { StreamLog } from '@hearsay/service/streams/stream-log';
import { parsePlan } from '@hearsay/simulator/plans/plan';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

const plan = parsePlan({
  peers: 3,
  seeds: 1,
  forMs: 5_000,
  talkers: 0,
  agent: { callIntervalMs: 100 },
});

const defects: Record<string, () => void> = {
  'only a verdict or a reader delays a stream': () =>
    replace(Stream.prototype, 'takeStep', () => undefined),
  'a log follows the position': () => replace(Stream.prototype, 'takeStep', (real) => void real()),
  'the batches reach the end of their log': () =>
    replace(StreamLog.prototype, 'append', (real, ...args) =>
      Object.assign(real(...args) as object, { last: 99 }),
    ),
  'a source is a supplier': () =>
    replace(Source.prototype, 'take', (real, supplier: object) => real({ ...supplier })),
  'a stream with unsent data is ready': () => replace(Sender.prototype, 'isEager', () => false),
  'only counted bytes are acknowledged': () =>
    vi.spyOn(Acknowledgements.prototype, 'count').mockImplementation((link, lane, bytes) => {
      link.received.counted[lane] -= bytes;
      return true;
    }),
  'the bytes in flight are the unconfirmed ones': () =>
    vi.spyOn(Pacer.prototype, 'add').mockImplementation(function (this: Pacer) {
      Object.assign(this, { bytesInFlight: 1 });
    }),
  'every charge is released': () =>
    replace(Share.prototype, 'add', (real, objects: number, buffers: number = 0) =>
      real(Math.max(0, objects), Math.max(0, buffers)),
    ),
};

test.each(Object.entries(defects))('a run fails unless %s', (rule, addDefect) => {
  addDefect();
  expect(play(plan).breaches).toMatchObject([
    { property: 'never-throws', found: expect.stringContaining(rule) },
  ]);
});
