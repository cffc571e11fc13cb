/** Describes the result of each expectation of a scenario. */

import type { Outcome } from '@hearsay/grader/run/outcome';
import type { CheckResult, Rule } from '@hearsay/grader/run/verdict';
import type { Check } from '../judge/check.js';
import { checks } from '../judge/check-registry.js';
import type { Scenario } from './scenario/scenario.js';

/** The outcome of each expectation. `judgementOf` is given the index of its step, and its name. */
export function outcomesOf(
  { steps }: Scenario,
  judgementOf: (step: number, name: string) => (CheckResult & Partial<Outcome>) | undefined,
): Outcome[] {
  return steps.flatMap(({ expect: check, name = check, rule, points = 1 }, step) => {
    if (check === undefined || name === undefined) return [];
    const judgement = judgementOf(step, name);
    const { rules, expected }: Check = checks[check];
    // The checks of the processes themselves belong to all rules, and so to none in particular.
    const usualRule = rules.includes('A1') ? undefined : rules[0];
    const about = { name, check, rule: (rule ?? usualRule) as Rule | undefined, points, expected };
    return judgement === undefined ? [] : { ...judgement, ...about };
  });
}
