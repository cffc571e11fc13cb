/** What counts as delivered in the benchmark of queries. */

import { evaluateGoal } from '@hearsay/bench/goals';
import { agent } from '@hearsay/bench/questions/agent';
import { expect, test } from 'vitest';

test('no goal is met if a query was incomplete, however fast the others were', () => {
  const metWith = (incomplete: number) => {
    const figures = { firstMs: 1, medianMs: 1, worstMs: 1, incomplete, round: 1 };
    const rows = agent.points('full').map((point) => ({ ...point, ...figures }));
    return agent.goals.filter((goal) => evaluateGoal(goal, rows).isMet);
  };
  expect(metWith(0)).toEqual(agent.goals);
  expect(metWith(0.05)).toEqual([]);
});
