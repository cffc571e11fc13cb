/** How a peer finds its memory limits. test/e2e/memory-limits.test.ts asks a real Node. */
import { type MemoryFacts, memoryLimitsFor } from '@hearsay/runtime/memory-limit';
import { controlGroupBytes } from '@hearsay/runtime/system/control-groups';
import { expect, test } from 'vitest';

const mebibyte = 2 ** 20;

function megabytesFor(heapLimitMb: number, facts: Partial<MemoryFacts> = {}) {
  const { heapBytes, memoryBudgetBytes } = memoryLimitsFor({
    ...{ systemBytes: 32_768 * mebibyte, flags: '', ...facts },
    heapLimitBytes: heapLimitMb * mebibyte,
  });
  return { heap: heapBytes / mebibyte, budget: memoryBudgetBytes / mebibyte };
}

test.each<[string, number, Partial<MemoryFacts>, number]>([
  ['the defaults', 4_192, {}, 4_096],
  ['the defaults in a container', 560, { systemBytes: 1_024 * mebibyte }, 512],
  ['a flag', 176, { flags: '--max-old-space-size=128' }, 128],
  ['another spelling', 176, { flags: '"--max_old_space_size=128"' }, 128],
  [
    'the last of two flags',
    304,
    { flags: '--max-old-space-size=128 -max-old-space-size=256' },
    256,
  ],
  ['a flag that was set for child processes', 4_192, { flags: '--max-old-space-size=64' }, 4_096],
  ['a flag that the peer cannot see', 224, {}, 128],
  ['a large young generation', 4_864, { flags: '--max-semi-space-size=200' }, 4_096],
  ['a worker thread', 140, { workerOldMb: 128 }, 128],
])('the young generation is no room, with %s', (_, heapLimitMb, facts, oldMb) => {
  expect(megabytesFor(heapLimitMb, facts).heap).toBe(oldMb);
});

test('the budget is the heap or half of the system, but leaves room for large messages', () => {
  const budgets = [
    megabytesFor(16_480, { systemBytes: 65_536 * mebibyte }),
    megabytesFor(4_192, { systemBytes: 256 * mebibyte }),
    megabytesFor(160, { flags: '--max-old-space-size=64' }),
    megabytesFor(Infinity),
  ].map(({ budget }) => budget);
  expect(budgets).toEqual([16_384, 128, 128, 4_096]);
});

test.each<[string, string, Record<string, string>, number]>([
  ['no limit', '0::/a/b', { 'a/memory.max': 'max' }, Infinity],
  ['a parent', '0::/a/b/c', { 'a/memory.max': '500', 'a/b/c/memory.max': '900' }, 500],
  ['a soft limit', '0::/a/b', { 'a/memory.high': '400', 'a/memory.max': '500' }, 400],
  ['the root of a namespace', '0::/', { 'memory.max': '500' }, 500],
  ['a root that is not above the process', '0::/../b', { 'memory.max': '500' }, Infinity],
  ['version 1', '5:cpu:/x\n4:memory:/a/b\n0::/', { 'memory/a/memory.limit_in_bytes': '500' }, 500],
  [
    'a parent of version 1 that a container cannot see',
    '4:memory:/docker/a',
    { 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 500' },
    500,
  ],
])('the limit of a control group is found for %s', (_, groups, files, bytes) => {
  const read = (path: string) =>
    path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')];
  expect(controlGroupBytes((path) => read(path)?.concat('\n'))).toBe(bytes);
});
