/**
 * What checks share: results, kinds of checks, and the nodes that they are about. Missing evidence
 * never accuses: where events were omitted, a failure or an invariant that held becomes `unknown`.
 */
import type { NodeRole } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import type { LogEventName, NodeName, RunEvent } from '../history/run-event.js';
import type { RunHistory, Timing } from '../history/run-history.js';
import {
  type Check,
  type CheckParameters,
  type CheckResult,
  evidenceMax,
  type Verdict,
} from './check.js';
import { availabilityIn } from './projections/availability.js';
import { deadNodesOf } from './projections/deaths.js';
import { type LoggedLine, logLinesIn } from './projections/log-lines.js';
import { processesIn } from './projections/processes.js';
import {
  mayBeMissed,
  unreadMessagesIn,
  unreadReports,
  unreadTo,
} from './projections/unread-messages.js';

/** Names or sentences that a sentence lists before it says "and 4 more". */
const listedMax = 3;

export function passed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'pass', saw, evidence };
}

export function failed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'fail', saw, evidence };
}

export function unsure(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'unknown', saw, evidence };
}

/**
 * Combines results: one failure fails all, then one unknown leaves all unknown. The sentence has
 * only the results that decide.
 */
export function allMustPass(results: readonly CheckResult[], emptyMessage: string): CheckResult {
  const verdict = (['fail', 'unknown', 'pass'] as const).find((one) =>
    results.some((result) => result.verdict === one),
  );
  if (verdict === undefined) return unsure(emptyMessage);
  return mergeResults(
    verdict,
    results.filter((result) => result.verdict === verdict),
  );
}

/**
 * Like {@link allMustPass}, but one that passes is enough if none fails: all nodes run the same
 * program.
 */
export function onePassSuffices(
  results: readonly CheckResult[],
  emptyMessage: string,
): CheckResult {
  const passing = results.filter(({ verdict }) => verdict === 'pass');
  const hasFailure = results.some(({ verdict }) => verdict === 'fail');
  return passing.length > 0 && !hasFailure
    ? mergeResults('pass', passing)
    : allMustPass(results, emptyMessage);
}

function mergeResults(
  verdict: Verdict,
  results: readonly Omit<CheckResult, 'verdict'>[],
): CheckResult {
  const sentences = [...new Set(results.map(({ saw }) => saw))];
  const more = sentences.length - listedMax;
  const saw = sentences.slice(0, listedMax).join('; ') + (more > 0 ? `; and ${more} more` : '');
  // Take the first event of each result before the second of any.
  const deepest = Math.max(0, ...results.map(({ evidence }) => evidence.length));
  const evidence = Array.from({ length: Math.min(deepest, evidenceMax) }, (_, depth) =>
    results.slice(0, evidenceMax).flatMap((one) => one.evidence[depth] ?? []),
  );
  return { verdict, saw, evidence: [...new Set(evidence.flat())].slice(0, evidenceMax) };
}

/** A check that something happens before its deadline. */
export function eventualCheck(check: Omit<Check, 'holds'>): Check {
  return {
    ...check,
    holds: 'once',
    judge(history, parameters) {
      const result = check.judge(history, parameters);
      if (result.verdict === 'unknown') return peersExited(history) ?? result;
      return result.verdict === 'fail' && history.omittedEvents > 0
        ? downgradeToUnknown(result, history)
        : result;
    },
  };
}

interface EachCheck<T> extends Omit<Check, 'holds' | 'takes' | 'judge'> {
  /** Merged with the subjects' own `about`. */
  readonly takes?: Check['takes'];
  readonly combine?: typeof allMustPass;
  /** What is said if there are subjects, but no result. */
  readonly none?: string;
  /** Returns one result for all subjects, or the function that judges each. */
  judge(
    history: RunHistory,
    parameters: CheckParameters,
  ): CheckResult | ((subject: T) => CheckResult | readonly CheckResult[]);
}

/** Makes a kind of check that asks the same question about each of several subjects. */
export function eachCheck<T>(
  about: string,
  noSubject: (parameters: CheckParameters) => string,
  subjectsOf: (history: RunHistory, parameters: CheckParameters) => readonly T[],
): (check: EachCheck<T>) => Check {
  return ({ takes, combine = allMustPass, none, judge, ...check }) =>
    eventualCheck({
      ...check,
      takes: { about, ...takes },
      judge(history, parameters) {
        const judged = judge(history, parameters);
        if (typeof judged !== 'function') return judged;
        const subjects = subjectsOf(history, parameters);
        const results = subjects.flatMap((subject) => judged(subject));
        const noResult = subjects.length === 0 ? undefined : none;
        return combine(results, noResult ?? noSubject(parameters));
      },
    });
}

export const livePeerCheck = eachCheck(
  'the peers (default: all)',
  () => 'no peer runs',
  (...of) => checkedLiveNodes(...of, 'peer'),
);
export const liveSeedCheck = eachCheck(
  'the seeds (default: all)',
  () => 'no seed runs',
  (...of) => checkedLiveNodes(...of, 'seed'),
);
export const deathCheck = eachCheck(
  'the dead nodes (default: all)',
  ({ about }) =>
    about === undefined ? 'no node is dead' : `the lab has not killed ${formatNames(about)}`,
  deadNodesOf,
);

/**
 * Fails a check that can no longer pass, because all peers but at most one have exited by
 * themselves.
 */
function peersExited(history: RunHistory): CheckResult | undefined {
  const availability = availabilityIn(history);
  const peers = nodesWithRole(history, 'peer', 'no guests').filter((name) =>
    availability.wasStarted(name),
  );
  const exited = peers.filter((name) => availability.currentDowntime(name)?.hasEnded);
  const exits = processesIn(history).failures.filter(
    (event) => event.kind === 'ended' && exited.includes(event.node),
  );
  const haveAllExited =
    peers.length > 0 && peers.length - exited.length <= Math.min(1, peers.length - 1);
  const exitedUnasked = new Set(exits.map(({ node }) => node));
  if (!haveAllExited || exited.some((name) => !exitedUnasked.has(name))) return undefined;
  return failed(`${formatNames(exited)} exited without being told to`, ...exits);
}

/** A forbidden event. */
export type CheckViolation = Omit<CheckResult, 'verdict'>;

/** What an invariant's check has found. */
export interface Inspection {
  readonly violations: readonly CheckViolation[];
  /** The sentence for a pass; undefined if there was nothing to check. */
  readonly passMessage: string | undefined;
  /** The sentence if there was nothing to check. */
  readonly unknownMessage: string;
  /** Why there was nothing to check, if that is the programs' fault; it counts at the end. */
  readonly missing?: CheckViolation | undefined;
}

/** A check that something holds during the whole run. */
export function invariantCheck({
  inspect,
  isConclusive = false,
  reads,
  ...check
}: Omit<Check, 'holds' | 'judge'> & {
  /** Whose messages from peers must be readable for a pass, which is a silence. */
  readonly reads?: NodeRole;
  /** Whether omitted events cannot excuse a violation. */
  readonly isConclusive?: boolean;
  inspect(history: RunHistory, parameters: CheckParameters): Inspection;
}): Check {
  return {
    ...check,
    holds: 'always',
    judge(history, parameters) {
      const { violations, passMessage, unknownMessage, missing } = inspect(history, parameters);
      if (violations.length > 0) {
        const violation = mergeResults('fail', violations);
        return history.omittedEvents > 0 && !isConclusive
          ? downgradeToUnknown(violation, history)
          : violation;
      }
      if (passMessage === undefined) {
        const isDecided =
          missing !== undefined && history.isComplete && history.omittedEvents === 0;
        return isDecided ? omitted(missing) : unsure(unknownMessage);
      }
      if (history.omittedEvents > 0) return downgradeToUnknown(passed(passMessage), history);
      const unreadable = reads && mostlyUnread(history, reads);
      if (unreadable !== undefined) return unreadable;
      return history.isComplete ? passed(passMessage) : unsure(`so far: ${passMessage}`);
    },
  };
}

/** Fails since nothing was done. */
export function omitted({ saw, evidence }: CheckViolation): CheckResult {
  return { ...failed(saw, ...evidence), isOmission: true };
}

function downgradeToUnknown(
  { saw, evidence }: CheckResult,
  { omittedEvents }: RunHistory,
): CheckResult {
  return unsure(`${saw}, but ${omittedEvents} events were not recorded`, ...evidence);
}

/** The result if the lab could not read most of what the peers sent to others of a role. */
export function mostlyUnread(history: RunHistory, to: NodeRole): CheckResult | undefined {
  const senders = nodesWithRole(history, 'peer', 'no guests');
  const receivers = nodesWithRole(history, to, 'with guests');
  const unread =
    to === 'seed'
      ? unreadReports(history, senders)
      : unreadTo(history, to, senders).filter(mayBeMissed);
  const all = unreadMessagesIn(history).countBetween(senders, receivers);
  if (unread.length * 2 <= all) return undefined;
  const what = `${unread.length} of ${all} messages from peers to ${to}s`;
  return unsure(`the lab could not read ${what}`, ...unread.slice(0, evidenceMax));
}

export const wireUnreadable = 'the messages between the peers cannot be read';

/** The nodes with a role. Guests take part in the network, but are never judged. */
export function nodesWithRole(
  history: RunHistory,
  role: NodeRole,
  guests: 'with guests' | 'no guests',
) {
  const wanted = history.nodes.filter((node) => node.role === role);
  return wanted
    .filter(({ isGuest }) => !isGuest || guests === 'with guests')
    .map(({ name }) => name);
}

/** The nodes that a check names, or all with this role that the lab has started. */
export function checkedNodes(
  history: RunHistory,
  parameters: CheckParameters,
  role: NodeRole,
): NodeName[] {
  const judged = nodesWithRole(history, role, 'no guests');
  if (parameters.about !== undefined)
    return judged.filter((name) => parameters.about?.includes(name));
  const availability = availabilityIn(history);
  return judged.filter((name) => availability.wasStarted(name));
}

/**
 * Like {@link checkedNodes}, but without nodes that are suspended or have exited, unless the check
 * names them. A process that runs and does not listen is included.
 */
export function checkedLiveNodes(
  history: RunHistory,
  parameters: CheckParameters,
  role: NodeRole,
): NodeName[] {
  const names = checkedNodes(history, parameters, role);
  if (parameters.about !== undefined) return names;
  const availability = availabilityIn(history);
  return names.filter((name) => {
    const downtime = availability.currentDowntime(name);
    return downtime === undefined || (downtime.event.kind === 'started' && !downtime.hasEnded);
  });
}

/**
 * The result if a kind of log line cannot be found; undefined if the adapter has a pattern for it.
 */
export function logUnavailable(
  { logs }: RunHistory,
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
 * The result if neither the wire nor the logs can show an event. A program that does not log
 * something may still do it.
 */
export function notObservable(
  history: RunHistory,
  role: NodeRole,
  eventName: LogEventName,
): CheckResult | undefined {
  if (logUnavailable(history, role, eventName) === undefined) return undefined;
  return unsure('neither the messages nor the logs show this');
}

/** The log lines about an event that a node has written since its process started. */
export function currentLines(
  history: RunHistory,
  node: NodeName,
  eventName: LogEventName,
): LoggedLine[] {
  const sinceMs = availabilityIn(history).runStartMs(node, history.nowMs);
  return logLinesIn(history)
    .of(node, eventName)
    .filter(({ atMs }) => atMs >= sinceMs);
}

/** Names as a sentence lists them: `peer 1, peer 2 and 4 more`. */
export function formatNames(names: readonly string[]): string {
  if (names.length === 0) return 'none';
  const shown = names.slice(0, names.length > listedMax + 1 ? listedMax : names.length);
  const more = names.length - shown.length;
  const parts = more > 0 ? [...shown, `${more} more`] : shown;
  return parts.length === 1
    ? (parts[0] as string)
    : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

/** How much a program's intervals may differ from those of the assignment. */
const timingToleranceShare = 0.2;

/**
 * Fails if the program's own interval or count differs from the assignment's. The other checks then
 * use the program's value, or nothing could be judged.
 */
export function timingMismatch(
  history: RunHistory,
  setting: keyof Timing,
): CheckResult | undefined {
  const [actual, wanted] = [history.timing[setting], history.expectedTiming[setting]];
  const isTime = setting.endsWith('Ms');
  if (Math.abs(actual - wanted) <= (isTime ? timingToleranceShare * wanted : 0)) return undefined;
  const [actualText, expectedText] = isTime
    ? [formatSeconds(actual), formatSeconds(wanted)]
    : [actual, wanted];
  return failed(`the program uses ${actualText}, the assignment asks for ${expectedText}`);
}
