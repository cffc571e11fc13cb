/** What it means that the lab has not seen a message or a log line. */

import type { NodeRole } from '@hearsay/common/address';
import { pluralize } from '@hearsay/common/pluralize';
import type { LogEventName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { evidenceMax } from './check.js';
import { failed, unsure } from './check-helpers.js';
import type { Run } from './run.js';

/** A line comes at most this long after its event. */
const lateLineMs = 5_000;

/** The result if the peers may talk to each other without the proxy. */
export function wireUnreadable(run: Run, isRead = run.wireComplete): CheckResult | undefined {
  return isRead ? undefined : unsure('the messages between the peers cannot be read');
}

/** The result if the lab could not read most of what the peers sent to others of a role. */
export function mostlyUnread(run: Run, to: NodeRole): CheckResult | undefined {
  const unread = to === 'seed' ? run.unreadReports(run.peers) : run.unreadTo(to);
  const all = run.unread.countBetween(run.peers, to === 'seed' ? run.allSeeds : run.allPeers);
  if (unread.length * 2 <= all) return undefined;
  const what = `${unread.length} of ${all} messages from peers to ${to}s`;
  return unsure(`the grader could not read ${what}`, ...unread.slice(0, evidenceMax));
}

/** Fails since something was not seen, unless it may be in a message that cannot be read. */
export function unlessUnread(
  unread: readonly RunEvent[],
  saw: string,
  ...evidence: readonly RunEvent[]
): CheckResult {
  if (unread.length === 0) return failed(saw, ...evidence);
  const cause = `the grader could not read ${pluralize(unread.length, 'message')}`;
  return unsure(`${cause}, so this is not certain: ${saw}`, ...unread.slice(0, evidenceMax));
}

/**
 * The result if a kind of log line cannot be found; undefined if the adapter has a pattern for it.
 */
export function logUnavailable(
  { logs }: Run,
  role: NodeRole,
  eventName: LogEventName,
): CheckResult | undefined {
  if (logs.never.has(eventName))
    return failed('the adapter says that the program does not log this');
  if (logs[role].has(eventName)) return undefined;
  return unsure('the adapter has no pattern for this log line');
}

/**
 * The result if a log line is missing.
 *
 * @param possible a line that may be it, since no template knows it.
 */
export function missingLine(
  saw: string,
  possible: RunEvent | undefined,
  ...evidence: readonly RunEvent[]
): CheckResult {
  if (possible === undefined) return failed(saw, ...evidence);
  const excuse = 'unless a line does that the adapter has no pattern for';
  return unsure(`${saw}, ${excuse}`, possible, ...evidence);
}

/**
 * The result if neither the wire nor the peers' logs can show an event. A program that does not log
 * something may still do it.
 */
export function notObservable(run: Run, eventName: LogEventName, isOnWire = run.wireComplete) {
  const isSeen = isOnWire || logUnavailable(run, 'peer', eventName) === undefined;
  return isSeen ? undefined : unsure('neither the messages nor the logs show this');
}

/** Like {@link logUnavailable}, for a line that can also be found by its values. */
export function lineUnfindable(run: Run, role: NodeRole, eventName: LogEventName) {
  return isByValue(run, role, eventName) ? undefined : logUnavailable(run, role, eventName);
}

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
  return unsure(`the grader may not have read all logs: ${saw} in those that it read`, ...evidence);
}
