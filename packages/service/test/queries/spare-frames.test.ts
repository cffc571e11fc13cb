/** The memory of confirmed frames serves again, but only their own link and within bounds. */

import type { Link } from '@hearsay/service/link/link';
import { SpareFrames } from '@hearsay/service/queries/spare-frames';
import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { LanCluster } from '../helpers/lan-cluster.js';

const frameBytes = SERVICE_LIMITS.requestPartBytes + 100;

function setUp() {
  const cluster = new LanCluster().form(3);
  const { context, links } = cluster.serviceAt(1);
  const spare = new SpareFrames(context.peer.timers);
  const [one, other] = [...links.open.values()] as [Link, Link];
  const released = new Set<ArrayBufferLike>();
  const allocate = (link: Link, count: number) =>
    Array.from({ length: count }, () => spare.allocate(link, frameBytes));
  const release = (link: Link, count: number) => {
    for (const frame of allocate(link, count)) {
      released.add(frame.buffer);
      spare.release(link, frame);
    }
  };
  /** @returns how many of that many new frames have the memory of released ones. */
  const reusedOf = (link: Link, count: number) =>
    allocate(link, count).filter(({ buffer }) => released.has(buffer)).length;
  return { cluster, one, other, release, reusedOf };
}

test('a frame serves its own link once more, and never another link', () => {
  const { one, other, release, reusedOf } = setUp();
  release(one, 2);
  expect([reusedOf(other, 3), reusedOf(one, 3)]).toEqual([0, 2]);
});

test('all links together keep 64 frames', () => {
  const { one, other, release, reusedOf } = setUp();
  release(one, 40);
  release(other, 40);
  expect([reusedOf(one, 40), reusedOf(other, 40)]).toEqual([40, 24]);
});

test('frames are kept for one second, and then make room for others', () => {
  const { cluster, one, release, reusedOf } = setUp();
  release(one, 64);
  cluster.wait(900);
  expect(reusedOf(one, 1)).toBe(1);
  cluster.wait(200);
  expect(reusedOf(one, 1)).toBe(0);
  release(one, 64);
  expect(reusedOf(one, 64)).toBe(64);
});
