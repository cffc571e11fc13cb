/** How the shares of the memory budget compete, and what counts in them. */

import { detached, memoryOfText, NameCache } from '@hearsay/common/text-memory';
import { Charge, MemoryBudget } from '@hearsay/service/memory/budget';
import { Unread } from '@hearsay/service/memory/unread';
import { expect, test } from 'vitest';

const mebibyte = 2 ** 20;
const container = () => new MemoryBudget(128 * mebibyte, 128 * mebibyte);

function fill(share: MemoryBudget['shares']['maps'], objects = 10_000, buffers = 0): number {
  while (share.fits(objects, buffers)) share.add(objects, buffers);
  return Math.round(share.bytes / mebibyte);
}

test('on a large machine, each share reaches its maximum, and the retention keeps its size', () => {
  const budget = new MemoryBudget(4_096 * mebibyte, 128 * mebibyte);
  const { retained, ...others } = budget.shares;
  for (const share of Object.values(others)) expect(fill(share)).toBe(share.bytesMax / mebibyte);
  expect(budget.stats.memoryLimitBytes.retained).toBe(128 * mebibyte);
});

test('in a container, the objects of all shares fit the heap, whichever share grows first', () => {
  const names = Object.keys(container().shares).filter((name) => name !== 'retained') as 'maps'[];
  for (const first of names) {
    const budget = container();
    const sizes = [first, ...names].map((name) => fill(budget.shares[name])).slice(1);
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(1);
    expect(sizes.reduce((sum, one) => sum + one)).toBeLessThan(85);
    expect(budget.retainableBytes).toBeLessThan(13 * mebibyte);
  }
});

test('a backlog leaves room for state, and a full budget still passes the largest message', () => {
  const { unread, maps, outgoing } = container().shares;
  fill(unread);
  expect(fill(maps)).toBeGreaterThan(5);
  expect(outgoing.fits(400, 16 * mebibyte)).toBe(true);
  outgoing.add(400, 16 * mebibyte);
  expect(outgoing.fits(400)).toBe(false);
});

test('retained batches do not hinder the other shares, and are asked to give way', () => {
  const budget = container();
  let calls = 0;
  budget.onGrowth = () => (calls += 1);
  budget.shares.retained.add(10 * mebibyte, 100 * mebibyte);
  expect([calls, fill(budget.shares.unread, 0, 10_000)]).toEqual([0, 64]);
  expect(calls).toBeGreaterThan(60);
  expect(Math.round(budget.retainableBytes / mebibyte)).toBe(128 - 64 - 5);
});

test('a share is full at the limit that the figures show', () => {
  const budget = container();
  new Charge(budget.shares.subscriptions).set(40 * mebibyte);
  const limit = budget.stats.memoryLimitBytes.maps;
  expect(fill(budget.shares.maps)).toBe(Math.round(limit / mebibyte));
});

test('a small message counts with the whole buffer that it keeps in memory, but only once', () => {
  const { unread: share } = container().shares;
  const [unread, queue, chunk] = [new Unread(share), { dropOldest() {} }, Buffer.alloc(1_000_000)];
  const fields = { author: 'a', receivedFrom: 'a', sentAt: 0, id: '', signer: undefined, text: '' };
  const contents = [0, 1].map((at) =>
    unread.addMessage(queue, { ...fields, data: chunk.subarray(at, at + 1) }),
  );
  const sizes = contents.map((content) => [share.bytes, unread.remove(queue, content)][0]);
  expect([...sizes.map((bytes = 0) => Math.round(bytes / 10_000)), share.bytes]).toEqual([
    100, 100, 0,
  ]);
});

test('one wide character doubles the memory of a text, and a detached text is equal', () => {
  expect(['abé', 'ab€'].map(memoryOfText)).toEqual([3, 6]);
  expect(['', ' a', '\udc80'].map(detached)).toEqual(['', ' a', '\udc80']);
});

test('a cache of names holds many short ones, or a few long ones', () => {
  const keptOf = (length: number) => {
    const cache = new NameCache<true>();
    const names = Array.from({ length: 1_000 }, (_, n) => `${n}`.padEnd(length, '.'));
    for (const name of names) cache.add(name, true);
    return names.filter((name) => cache.get(name)).length;
  };
  expect(keptOf(40)).toBe(1_000);
  expect(keptOf(4_000)).toBeLessThan(100);
});
