/** When log lines are found by their values, and what it means if none is found. */

import type { NodeRole } from '@hearsay/common/address';
import type { LogEventName, RunEvent } from '../history/run-event.js';
import type { CheckResult } from './check.js';
import { failed, unsure } from './check-helpers.js';
import type { Run } from './run.js';

/** A line comes at most this long after its event. */
const lateLineMs = 5_000;

/** Whether the adapter says nothing about an event, and the wire shows what to look for. */
export function isByValue(run: Run, role: NodeRole, eventName: LogEventName): boolean {
  return run.showsSenders && !run.logs[role].has(eventName) && !run.logs.never.has(eventName);
}

/**
 * Fails only if the lab has read all that the program writes.
 *
 * @param possible a line that may be the missing one.
 */
export function noLineFound(
  run: Run,
  role: NodeRole,
  saw: string,
  possible: RunEvent | undefined,
  ...evidence: readonly RunEvent[]
): CheckResult {
  if (possible !== undefined)
    return unsure(`a log line is unclear: ${saw}, unless that line counts`, possible, ...evidence);
  const isKept = evidence.some(({ atMs }) => atMs + lateLineMs < run.lines.keptUntilMs);
  if (run.logs.complete?.has(role) && isKept) return failed(saw, ...evidence);
  return unsure(`the lab may not have read all logs: ${saw} in those that it read`, ...evidence);
}
