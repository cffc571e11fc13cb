/**
 * What the shipped scenarios have gained since version 0.1.2. Classes and shards that a
 * release has graded lack these results, and keep their marks until staff grade them again.
 */

import { posix } from 'node:path';
import type { NamedScenario } from './load-scenarios.js';

const added = ['stopped-peer/three-misses-first', 'seed-returns/listed'];

/** @param reference has the form `scenario/expectation`, with any folders before it. */
export function isAddedExpectation(reference: string): boolean {
  return added.some((one) => `/${reference}`.endsWith(`/${one}`));
}

/** An item of a rubric with the expectations that it had in the releases. */
export function withoutAdded<Item extends { readonly shownBy: readonly string[] }>(
  item: Item,
): Item {
  return { ...item, shownBy: item.shownBy.filter((one) => !isAddedExpectation(one)) };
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
