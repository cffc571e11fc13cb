/** The shipped scenarios as version 0.1.2 had them, whose stored hashes and shards cover them. */

import { posix } from 'node:path';
import { isAddedExpectation } from '@hearsay/grader/grade/migrations/added-expectations';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';

/** A scenario with the steps that it had in that version. */
export function asReleased({ id, scenario }: NamedScenario): NamedScenario {
  const steps = scenario.steps.flatMap((step) => {
    if (isAddedExpectation(`${id}/${step.expect}`)) return [];
    const { count, within, ...unmeasured } = step;
    const measures = posix.basename(id) === 'four-neighbors' && step.expect === 'liveness-interval';
    return measures ? unmeasured : step;
  });
  return { id, scenario: { ...scenario, steps } };
}
