/**
 * What a crash means for a check. The events before the crash still count. If they do not decide
 * the check, its result is the crash itself, for which a grade takes points only once.
 */

import { pluralize } from '@hearsay/common/pluralize';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { type Check, evidenceMax } from './check.js';
import type { Run } from './run.js';

/** The result that replaces this one, if a crash has affected it. */
export function resultAfterCrash(
  run: Run,
  check: Check,
  result: CheckResult,
): CheckResult | undefined {
  if (isObservedFault(check, result)) return undefined;
  const crash = crashBehind(run, check, result);
  const [first] = run.crashes.filter(({ node }) => !run.guests.includes(node));
  if (crash === undefined || first === undefined) return undefined;
  if (check.showsHabit && result.verdict === 'pass') return result;
  const [downtime] = run.availability.downtimesIn(first.node, first.atMs, first.atMs);
  const crashMs = downtime?.event === first ? downtime.fromMs : first.atMs;
  const { about, sinceMs, count, text } = run;
  const earlier = check.judge(historyBefore(run, crashMs), { about, sinceMs, count, text });
  // Whatever had not happened yet might have happened without the crash.
  const isViolated = check.holds === 'always' && earlier.verdict === 'fail' && !earlier.isOmission;
  const isShown = check.showsHabit && earlier.verdict === 'pass';
  return isShown || isViolated || isObservedFault(check, earlier) ? earlier : crash;
}

/** Whether a program has done something wrong, as opposed to not doing something in time. */
function isObservedFault(check: Check, result: CheckResult): boolean {
  const isCertain = result.isLoadIndependent || check.isLoadIndependent;
  return result.verdict === 'fail' && isCertain === true && !result.isOmission;
}

/** Projections are cached for each array of events, so all checks share the shorter array. */
const cache = new WeakMap<readonly RunEvent[], Pick<RunHistory, 'events' | 'nowMs'>>();

function historyBefore(history: RunHistory, nowMs: number): RunHistory {
  const { events } = history;
  if (cache.get(events)?.nowMs !== nowMs)
    cache.set(events, { nowMs, events: events.filter(({ atMs }) => atMs < nowMs) });
  return { ...history, ...cache.get(events) };
}

/** The crash that kept the check from passing, or that helped it to pass. */
function crashBehind(run: Run, check: Check, result: CheckResult): CheckResult | undefined {
  const crashes = run.crashes.filter(({ node }) => !run.guests.includes(node));
  const crashed = new Set(crashes.map(({ node }) => node));
  const peers = run.peers.filter((peer) => run.availability.wasStarted(peer));
  const lost = peers.filter((peer) => crashed.has(peer)).length;
  const isNetworkLost = lost > 0 && (check.needsAllPeers || peers.length - lost < 2);
  const isNeeded = [...crashed].some(
    (node) => run.seeds.includes(node) || run.about?.includes(node),
  );
  const isCause =
    result.verdict === 'pass'
      ? isNetworkLost && (check.needsAllPeers || check.holds === 'always')
      : isNetworkLost || isNeeded;
  // The checks of the processes themselves belong to all rules, and report crashes in their way.
  if (!isCause || check.rules.includes('A1')) return undefined;
  const others = crashed.size > 1 ? ` and ${pluralize(crashed.size - 1, 'other node')}` : '';
  const saw = `${crashes[0]?.node}${others} exited without being told to`;
  return { verdict: 'fail', saw, evidence: crashes.slice(0, evidenceMax), isCrash: true };
}
