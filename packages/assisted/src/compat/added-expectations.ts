/**
 * What the shipped scenarios have gained since version 0.1.2. Classes and shards that a
 * release has graded lack these results, and keep their marks until staff grade them again.
 */

import { posix } from 'node:path';
import type { RubricItem } from '@hearsay/grader/grade/rubric';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';

const added = ['stopped-peer/three-misses-first', 'seed-returns/listed'];

/** @param reference has the form `scenario/expectation`, with any folders before it. */
function isAddedExpectation(reference: string): boolean {
  return added.some((one) => `/${reference}`.endsWith(`/${one}`));
}

export function addedAmong(items: readonly RubricItem[]): string[] {
  return items.flatMap(({ shownBy }) => shownBy.filter(isAddedExpectation));
}

/** A scenario with the steps that it had in the releases. */
export function asReleased({ id, scenario }: NamedScenario): NamedScenario {
  const steps = scenario.steps.flatMap((step) => {
    if (isAddedExpectation(`${id}/${step.expect}`)) return [];
    const { count, within, ...unmeasured } = step;
    const measures = posix.basename(id) === 'four-neighbors' && step.expect === 'liveness-interval';
    return measures ? unmeasured : step;
  });
  return { id, scenario: { ...scenario, steps } };
}
