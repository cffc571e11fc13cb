/**
 * Estimates how long grading will take: first from the scenarios' waiting times and how many can
 * run at once, then corrected by the submissions that have been graded.
 */
import { sumOf } from '../grade/grade.js';
import { countedPart, type Rubric } from '../grade/rubric.js';
import type { Adapter } from '../program/adapters/adapter.js';
import { hasLongIntervals, processLimitFor, startIntervalMs } from '../run/capacity-limiter.js';
import { atOwnIntervals } from '../run/own-intervals.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { estimateScenarioMs } from '../run/scenario-duration.js';

/** About how long the stages of a course take, whose submissions have no adapter. */
const courseMs = 15_000;

/**
 * Milliseconds that the scenarios of a rubric will take with a program, without repetitions.
 *
 * @param areFailing estimates their repetitions instead, which wait for each deadline.
 */
export function estimateDurationMs(
  adapter: Adapter | undefined,
  scenarios: readonly NamedScenario[],
  processesMax?: number,
  areFailing = false,
): number {
  if (adapter === undefined) return areFailing ? 0 : courseMs;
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
  adapter: Adapter | undefined,
  rubric: Rubric,
  processesMax?: number,
): number {
  return estimateDurationMs(adapter, countedPart(rubric).scenarios, processesMax, true);
}

/** Corrects estimates by measured durations. */
export class DurationEstimator {
  private estimatedMs = 0;
  private measuredMs = 0;

  /** Records how long a submission took. */
  addMeasurement(estimateMs: number, tookMs: number): void {
    this.estimatedMs += estimateMs;
    this.measuredMs += tookMs;
  }

  /** Milliseconds that the remaining submissions will take. */
  remainingMs(estimatesMs: readonly number[]): number {
    const factor = this.estimatedMs === 0 ? 1 : this.measuredMs / this.estimatedMs;
    return estimatesMs.reduce((sum, one) => sum + one, 0) * factor;
  }
}

/**
 * How long grading takes, for the reader: without repetitions, and if all failures are repeated.
 */
export function durationText(firstMs: number, confirmationMs: number): string {
  return (
    `takes about ${formatRoughly(firstMs)}, and up to ${formatRoughly(firstMs + confirmationMs)} ` +
    'if failures in every scenario have to be confirmed'
  );
}

/** A rounded duration: `40 s`, `12 min`, `3 h 10 min`. */
export function formatRoughly(ms: number): string {
  const tens = Math.max(1, Math.ceil(ms / 10_000));
  if (tens < 12) return `${tens * 10} s`;
  const minutes = Math.ceil(ms / 60_000);
  if (minutes < 90) return `${minutes} min`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
