/** How the shares of the memory budget compete, and what counts in them. */

import { Charge, MemoryBudget, type Share } from '@hearsay/service/memory/budget';
import { Unread } from '@hearsay/service/memory/unread';
import { expect, test } from 'vitest';
import { detached, detachedBytes, memoryOfText, NameCache } from '../../src/text-memory.js';
import { AgentCluster } from '../helpers/agent-cluster.js';

const mebibyte = 2 ** 20;
const budgetOf = (megabytes: number, heapMegabytes = megabytes, onGrowth?: () => void) =>
  new MemoryBudget(
    { memoryBudgetBytes: megabytes * mebibyte, heapBytes: heapMegabytes * mebibyte },
    128 * mebibyte,
    onGrowth,
  );
const container = () => budgetOf(128);

function fill(share: MemoryBudget['shares']['maps'], objects = 10_000, buffers = 0): number {
  while (share.fits(objects, buffers)) share.add(objects, buffers);
  return Math.round(share.bytes / mebibyte);
}

test('on a large machine, a share can take half of the budget, and the retention keeps its size', () => {
  for (const name of ['outgoing', 'requests', 'responding', 'subscriptions', 'maps'] as const) {
    const budget = budgetOf(4_096);
    expect(fill(budget.shares[name])).toBe(2_048);
    expect(budget.stats.memoryLimitBytes.retained).toBe(128 * mebibyte);
  }
});

test('a small heap holds fewer objects, but as many buffers', () => {
  expect(fill(budgetOf(128, 64).shares.maps)).toBeLessThan(30);
  const [small, large] = [64, 128].map((heap) => budgetOf(128, heap).shares.outgoing) as [
    Share,
    Share,
  ];
  expect(fill(small, 0, 10_000)).toBe(fill(large, 0, 10_000));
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
  let calls = 0;
  const budget = budgetOf(128, 128, () => (calls += 1));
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
  const unread = new Unread(container().shares.unread);
  const [{ share }, chunk] = [unread, Buffer.alloc(1_000_000)];
  const fields = { author: 'a', receivedFrom: 'a', sentAt: 0, id: '', signer: undefined, text: '' };
  const contents = [0, 1].map((at) =>
    unread.addMessage({ ...fields, data: chunk.subarray(at, at + 1) }),
  );
  const sizes = contents.map((content) => [share.bytes, unread.remove(content)][0]);
  expect([...sizes.map((bytes = 0) => Math.round(bytes / 10_000)), share.bytes]).toEqual([
    100, 100, 0,
  ]);
});

test('messages that no reader takes give way to another share, but those of a reader stay', () => {
  const limits = { memoryBudgetBytes: 128 * mebibyte, heapBytes: 128 * mebibyte };
  const { flow, memory: budget } = new AgentCluster({ limits }).line({}).agent(1);
  const queueOf = (isWaitedFor: boolean, count: number) => {
    const queue = flow.readers.create({
      keys: () => [],
      echo: false,
      dropOldest: (): unknown => queue.take(),
    });
    queue.isWaitedFor = isWaitedFor;
    while (queue.length < count) queue.add(0, {}, mebibyte);
    return queue;
  };
  const [read, abandoned] = [queueOf(true, 10), queueOf(false, 40)];
  expect(fill(budget.shares.maps)).toBeGreaterThan(50);
  expect([read.length, abandoned.length]).toEqual([10, 1]);
});

test.each(['ж'.repeat(2_000), Buffer.alloc(20_000, 7)])(
  'a copy that is kept holds no other bytes in memory (%#)',
  (content) => {
    const copy = detachedBytes(content);
    expect(copy).toEqual(Buffer.from(content));
    expect(copy.buffer.byteLength).toBe(copy.length);
  },
);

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
