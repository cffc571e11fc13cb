/**
 * Estimates how long grading will take: first from the scenarios' waiting times and how many can
 * run at once, then corrected by the submissions that have been graded.
 */
import { sumOf } from '../grade/grade.js';
import { countedPart, type Rubric } from '../grade/rubric.js';
import { checks } from '../judge/check-registry.js';
import type { Adapter } from '../program/adapters/adapter.js';
import { defaultDeadline, durationMs } from '../program/adapters/duration.js';
import { atOwnIntervals } from '../run/own-intervals.js';
import { timingOf } from '../run/run-scenario.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import type { Scenario } from '../run/scenario/scenario.js';
import { processLimitFor } from '../run/suite-run.js';

/** Milliseconds that a program needs to start, measured with Python and Node on a busy machine. */
const startMs = 250;
/** Expectations are usually met in about half of their time limit. */
const metShare = 0.5;

/** Milliseconds that the scenarios of a rubric will take with a program, without repetitions. */
export function estimateDurationMs(
  adapter: Adapter,
  scenarios: readonly NamedScenario[],
  processesMax: number = processLimitFor(adapter),
): number {
  const parts = scenarios.map(({ scenario }) => {
    const { seeds, peers } = scenario.network;
    return { ms: estimateScenarioMs(adapter, scenario, metShare), nodes: seeds + peers };
  });
  const work = sumOf(parts, ({ ms, nodes }) => ms * nodes);
  return Math.max(work / processesMax, ...parts.map(({ ms }) => ms));
}

/** Milliseconds that it takes to confirm failures in all scenarios that can cost points. */
export function estimateConfirmationMs(adapter: Adapter, rubric: Rubric): number {
  const runs = countedPart(rubric).scenarios.map((one) => atOwnIntervals(adapter, one.scenario));
  return sumOf(runs, (run) => estimateScenarioMs(run.adapter, run.scenario, 1));
}

/** @param awaitedShare the share of its deadline after which an expectation is decided. */
function estimateScenarioMs(adapter: Adapter, scenario: Scenario, awaitedShare: number): number {
  const { timing } = timingOf(adapter, scenario);
  const { seeds, peers } = scenario.network;
  let ms = (seeds + peers) * (startMs + adapter['starts-apart']);
  // Consecutive expectations are awaited together.
  let groupMs = 0;
  for (const { wait, expect, 'wait-for': condition, within = defaultDeadline } of scenario.steps) {
    const deadlineMs = durationMs(within, timing);
    if (expect !== undefined) {
      const isAwaited = checks[expect].holds === 'once';
      groupMs = Math.max(groupMs, isAwaited ? deadlineMs * awaitedShare : 0);
      continue;
    }
    ms += groupMs + (wait === undefined ? 0 : durationMs(wait, timing));
    ms += condition === undefined ? 0 : deadlineMs * metShare;
    groupMs = 0;
  }
  return ms + groupMs;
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
