/**
 * The expectations that the shipped scenarios have gained since version 0.1.2. Stored reports may
 * lack their results, and keep their marks until staff grade them again.
 */

import { posix } from 'node:path';
import { type Rubric, withoutExpectations } from '../rubric.js';

const added = ['stopped-peer/three-misses-first', 'seed-returns/listed'];

/** @param reference has the form `scenario/expectation`, with any folders before it. */
export function isAddedExpectation(reference: string): boolean {
  return added.some((one) => `/${reference}`.endsWith(`/${one}`));
}

/** The names of those that one scenario has gained. */
export function addedExpectationsOf(scenario: string): string[] {
  return added
    .map((one) => posix.basename(one))
    .filter((name) => isAddedExpectation(`${scenario}/${name}`));
}

/** The rubric with the expectations that its items had in version 0.1.2. */
export function withoutAddedExpectations(rubric: Rubric): Rubric {
  return { ...rubric, items: withoutExpectations(rubric.items, isAddedExpectation) };
}
