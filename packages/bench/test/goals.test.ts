/** Goals are compared with the measured figures. */
import { evaluateGoal, type Goal, ratioOf } from '@hearsay/bench/goals';
import { verdictOf } from '@hearsay/bench/report';
import { expect, test } from 'vitest';

/** The rates of two systems in three rounds; the machine was slow in the second. */
const rows = [
  { round: 1, system: 'ours', pace: 800 },
  { round: 1, system: 'theirs', pace: 100 },
  { round: 2, system: 'ours', pace: 60 },
  { round: 2, system: 'theirs', pace: 10 },
  { round: 3, system: 'ours', pace: 700 },
  { round: 3, system: 'theirs', pace: 100 },
];

function goalOf(must: Goal['must'], theirs = 'theirs'): Goal {
  const figure = ratioOf('pace', { system: 'ours' }, { system: theirs });
  return { name: 'pace against theirs', must, ...figure };
}

test('a ratio compares figures of the same round, and the median of all rounds counts', () => {
  const { figure } = evaluateGoal(goalOf({ atLeast: 1 }), rows);
  expect(figure).toEqual({ median: 7, low: 6, high: 8 });
});

test('a goal is met exactly at its limit, and missed beyond it', () => {
  const isMet = (must: Goal['must']) => evaluateGoal(goalOf(must), rows).isMet;
  expect([isMet({ atLeast: 7 }), isMet({ atLeast: 7.1 })]).toEqual([true, false]);
  expect([isMet({ atMost: 7 }), isMet({ atMost: 6.9 })]).toEqual([true, false]);
});

test('a goal without measurements is not met', () => {
  const judgement = evaluateGoal(goalOf({ atMost: 7 }, 'absent'), rows);
  expect(judgement).toMatchObject({ figure: undefined, isMet: false });
});

test('a goal without a figure for each round is not met, but shows the other rounds', () => {
  const { figure, isMet } = evaluateGoal(goalOf({ atLeast: 1 }), rows.slice(0, -1));
  expect(figure).toEqual({ median: 7, low: 6, high: 8 });
  expect(isMet).toBe(false);
});

test('a goal for each round is missed if one round misses it', () => {
  const isMet = (atLeast: number) =>
    evaluateGoal({ ...goalOf({ atLeast }), isForEachRound: true }, rows).isMet;
  expect([isMet(6), isMet(6.1)]).toEqual([true, false]);
});

test.each([
  [[1.06], 'MET'],
  [[1.04], 'TIE'],
  [[1], 'TIE'],
  [[0.99], 'MISSED'],
  [[1.3, 0.9, 1.2], 'TIE'],
  [[0.7, 1.1], 'MISSED'],
])('rounds with the ratios %j to a rival have the verdict %s', (ratios, verdict) => {
  const rounds = ratios.flatMap((pace, round) => [
    { round, system: 'ours', pace },
    { round, system: 'theirs', pace: 1 },
  ]);
  const result = evaluateGoal({ ...goalOf({ atLeast: 1 }), canTie: true }, rounds);
  expect([verdictOf(result), result.isMet]).toEqual([verdict, verdict === 'MET']);
});
