/**
 * The expectations that the shipped scenarios have gained since version 0.1.2. Stored reports may
 * lack their results, and keep their marks until staff grade them again.
 */

import type { ScenarioReport } from '../../run/outcome.js';
import type { Rubric, RubricItem } from '../rubric.js';

const added = ['stopped-peer/three-misses-first', 'seed-returns/listed'];

/** @param reference has the form `scenario/expectation`, with any folders before it. */
export function isAddedExpectation(reference: string): boolean {
  return added.some((one) => `/${reference}`.endsWith(`/${one}`));
}

/** The rubric with the expectations that its items had in version 0.1.2. */
export function withoutAddedExpectations(rubric: Rubric): Rubric {
  return { ...rubric, items: without(rubric.items, isAddedExpectation) };
}

/** The items without the expectations that were added after their scenario had run. */
export function itemsAsRun({ items }: Rubric, reports: readonly ScenarioReport[]): RubricItem[] {
  const isNewerThanRun = (reference: string): boolean =>
    isAddedExpectation(reference) &&
    reports.some(({ id }) => reference.startsWith(`${id}/`)) &&
    !reports.some(({ id, outcomes }) => outcomes.some(({ name }) => `${id}/${name}` === reference));
  return without(items, isNewerThanRun);
}

function without(items: readonly RubricItem[], isLeftOut: (reference: string) => boolean) {
  return items.map((item) => ({ ...item, shownBy: item.shownBy.filter((one) => !isLeftOut(one)) }));
}
