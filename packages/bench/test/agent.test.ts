/** What counts as delivered in the benchmark of large messages and queries. */

import { evaluateGoal } from '@hearsay/bench/goals';
import { Receipts, receiptFor } from '@hearsay/bench/measuring/receipts';
import { agent } from '@hearsay/bench/questions/agent';
import { expect, test } from 'vitest';

const at = (atMs: number, content = 'sent') => ({ ...receiptFor(content), atMs });

test('a message takes until the first receipt of its last receiver', async () => {
  const receipts = new Receipts(3, 60_000);
  // A receiver can report before the sender does.
  receipts.add(1, at(130));
  const ms = receipts.timeToAll(0, at(100));
  receipts.add(1, at(900));
  receipts.add(2, at(120));
  expect(await ms).toBe(30);
});

test.each([
  ['other content', 2, 'damaged'],
  ['a second copy', 1, 'sent'],
  ['the own copy of the sender', 0, 'sent'],
])('%s does not replace a missing receipt', async (_, node, content) => {
  const receipts = new Receipts(3, 0);
  receipts.add(1, at(110));
  receipts.add(node, at(120, content));
  expect(await receipts.timeToAll(0, at(100))).toBeNull();
});

test('no goal is met if a message or a query was incomplete, however fast the others were', () => {
  const metWith = (incomplete: number) => {
    const figures = { firstMs: 1, medianMs: 1, worstMs: 1, copiesPerLink: 1, incomplete, round: 1 };
    const rows = agent.points('full').map((point) => ({ ...point, ...figures }));
    return agent.goals.filter((goal) => evaluateGoal(goal, rows).isMet);
  };
  expect(metWith(0)).toEqual(agent.goals);
  expect(metWith(0.05)).toEqual([]);
});
