/** Estimates the time of a run from the scenarios' waiting times, and how many can run at once. */

import { sumOf } from '@hearsay/grader/grade/points';
import type { Adapter } from '../adapters/adapter.js';
import { hasLongIntervals, processLimitFor, startIntervalMs } from '../run/capacity-limiter.js';
import { atOwnIntervals } from '../run/own-intervals.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { estimateScenarioMs } from '../run/scenario-duration.js';
import { countedPart, type ScenarioRubric } from './rubric-file.js';

/**
 * Milliseconds that the scenarios of a rubric will take with a program, without repetitions.
 *
 * @param areFailing estimates their repetitions instead, which wait for each deadline.
 */
export function estimateDurationMs(
  adapter: Adapter,
  scenarios: readonly NamedScenario[],
  processesMax?: number,
  areFailing = false,
): number {
  const parts = scenarios.map(({ scenario }) => {
    const run = areFailing ? atOwnIntervals(adapter, scenario) : { adapter, scenario };
    const ms = estimateScenarioMs(run.adapter, run.scenario, areFailing);
    return { ms, nodes: scenario.network.seeds + scenario.network.peers };
  });
  const work = sumOf(parts, ({ ms, nodes }) => ms * nodes);
  const startsMs = hasLongIntervals(adapter, areFailing) ? parts.length * startIntervalMs : 0;
  const limit = processesMax ?? processLimitFor(adapter, areFailing);
  return startsMs + Math.max(work / limit, ...parts.map(({ ms }) => ms));
}

/** Milliseconds that it takes to confirm failures in all scenarios that can cost points. */
export function estimateConfirmationMs(
  adapter: Adapter,
  rubric: ScenarioRubric,
  processesMax?: number,
): number {
  return estimateDurationMs(adapter, countedPart(rubric).scenarios, processesMax, true);
}
