/** The shipped scenarios as earlier releases had them. Stored hashes and shards cover them. */

import { posix } from 'node:path';
import { isAddedExpectation } from '@hearsay/grader/grade/migrations/added-expectations';
import { scenarioDurationText } from '../adapters/duration.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';

/** A scenario with the steps that it had up to version 0.4.0, which timed each freeze. */
export function withTimedFreeze({ id, scenario }: NamedScenario): NamedScenario {
  const stop = scenario.steps.find(({ probes }) => probes === 2);
  if (posix.basename(id) !== 'two-misses' || stop === undefined) return { id, scenario };
  const { probes, ...timed } = stop;
  const steps = scenario.steps.map((step) => (step === stop ? timed : step));
  const end = [{ wait: scenarioDurationText.parse('1.9 liveness') }, { continue: stop.stop }];
  return { id, scenario: { ...scenario, steps: steps.toSpliced(-1, 0, ...end) } };
}

/** A scenario with the steps that it had in version 0.1.2. */
export function asReleased(today: NamedScenario): NamedScenario {
  const { id, scenario } = withTimedFreeze(today);
  const steps = scenario.steps.flatMap((step) => {
    if (isAddedExpectation(`${id}/${step.expect}`)) return [];
    const { count, within, ...unmeasured } = step;
    const measures = posix.basename(id) === 'four-neighbors' && step.expect === 'liveness-interval';
    return measures ? unmeasured : step;
  });
  return { id, scenario: { ...scenario, steps } };
}
