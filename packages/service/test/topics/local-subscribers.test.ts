import { expect, test } from 'vitest';
import { LocalSubscribers } from '../../src/topics/local-subscribers.js';

/** Counts how often a remaining subscription is looked at, when so many patterns end together. */
function comparisonsFor(patternCount: number): number {
  const local = new LocalSubscribers();
  let reads = 0;
  const since = {
    wallMs: 1,
    get monotonicMs() {
      reads += 1;
      return 1;
    },
  };
  local.change('topic', 'topic', (one) => (one.clients = 1), since);
  for (let n = 0; n < patternCount; n += 1) {
    const pattern = `room:${n}:*`;
    for (const clients of [1, 0])
      local.change(pattern, { pattern }, (one) => (one.clients = clients));
  }
  local.passOnBeginnings();
  return reads;
}

test('the end of a thousand patterns costs a remaining subscription no more than the end of one', () => {
  expect(comparisonsFor(1)).toBeGreaterThan(0);
  expect(comparisonsFor(1_000)).toBeLessThanOrEqual(comparisonsFor(1));
});
