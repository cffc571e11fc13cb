/** Estimates how long one scenario takes, from its waiting times. */

import type { Adapter } from '../adapters/adapter.js';
import { defaultDeadline, durationMs } from '../adapters/duration.js';
import { checks } from '../judge/check-registry.js';
import { timingOf } from './run-scenario.js';
import type { Scenario } from './scenario/scenario.js';

/** Milliseconds that a program needs to start, measured with Python and Node on a busy machine. */
const startMs = 250;
/** The share of their time limit after which expectations are met or given up, on average. */
const metShare = 0.75;
/** Preparing a run, waiting for its seeds, and ending it take about so many liveness intervals. */
const overheadIntervals = 0.5;

/** @param isFailing whether each expectation is awaited until its deadline. */
export function estimateScenarioMs(
  adapter: Adapter,
  scenario: Scenario,
  isFailing = false,
): number {
  const awaitedShare = isFailing ? 1 : metShare;
  const { timing } = timingOf(adapter, scenario);
  const { seeds, peers } = scenario.network;
  let ms =
    overheadIntervals * timing.livenessMs + (seeds + peers) * (startMs + adapter['starts-apart']);
  ms += adapter['ready-after'] ?? 0;
  // Consecutive expectations are awaited together.
  let groupMs = 0;
  for (const step of scenario.steps) {
    const { wait, expect, 'wait-for': condition, within = defaultDeadline, probes = 0 } = step;
    const deadlineMs = durationMs(within, timing);
    if (expect !== undefined) {
      const isAwaited = checks[expect].holds === 'once';
      groupMs = Math.max(groupMs, isAwaited ? deadlineMs * awaitedShare : 0);
      continue;
    }
    ms += groupMs + (wait === undefined ? 0 : durationMs(wait, timing));
    ms += probes * timing.livenessMs;
    ms += condition === undefined ? 0 : deadlineMs * awaitedShare;
    groupMs = 0;
  }
  return ms + groupMs;
}
