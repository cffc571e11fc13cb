/** What checks share: results, kinds of checks, and sentences. */

import type { NodeRole } from '@hearsay/common/address';
import { pluralize } from '@hearsay/common/pluralize';
import type { LogEventName, RunEvent } from '../history/run-event.js';
import { type Check, type CheckResult, evidenceMax, type Verdict } from './check.js';
import { deadNodesOf } from './projections/deaths.js';
import { reviewed } from './review.js';
import { type Run, runOf } from './run.js';

/** Names or sentences that a sentence lists before it says "and 4 more". */
const listedMax = 3;

export function passed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'pass', saw, evidence };
}

/** Fails on any machine, since no delay can explain it. */
export function forbidden(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { ...failed(saw, ...evidence), isLoadIndependent: true };
}

export function failed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'fail', saw, evidence };
}

export function unsure(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'unknown', saw, evidence };
}

/** The situation that a check tests cannot arise in this program. */
export function notApplicable(saw: string): CheckResult {
  return { ...unsure(saw), isNotApplicable: true };
}

/**
 * Combines results: one failure fails all, then one unknown leaves all unknown. The sentence has
 * only the results that decide.
 */
export function allMustPass(results: readonly CheckResult[], emptyMessage: string): CheckResult {
  for (const verdict of ['fail', 'unknown', 'pass'] as const) {
    const deciding = results.filter((result) => result.verdict === verdict);
    if (deciding.length > 0) return mergeResults(verdict, deciding);
  }
  return unsure(emptyMessage);
}

/**
 * Like {@link allMustPass}, but one that passes is enough if none fails: all nodes run the same
 * program.
 */
export function onePassSuffices(
  results: readonly CheckResult[],
  emptyMessage: string,
): CheckResult {
  const decided = results.filter(({ verdict }) => verdict !== 'unknown');
  return allMustPass(decided.length > 0 ? decided : results, emptyMessage);
}

/** Failures that no delay can explain speak for all. */
function mergeResults(verdict: Verdict, all: readonly CheckViolation[]): CheckResult {
  const certain = all.filter(({ isLoadIndependent }) => isLoadIndependent);
  const results = certain.length > 0 ? certain : all;
  const sentences = [...new Set(results.map(({ saw }) => saw))];
  const more = sentences.length - listedMax;
  const saw = sentences.slice(0, listedMax).join('; ') + (more > 0 ? `; and ${more} more` : '');
  // A duplicate or an echo takes two events to show, so each result keeps at least two.
  const each = Math.max(2, Math.floor(evidenceMax / results.length));
  const events = results.slice(0, evidenceMax).flatMap(({ evidence }) => evidence.slice(0, each));
  const evidence = [...new Set(events)].slice(0, evidenceMax);
  const idle = results.every(({ isIdle }) => isIdle) && { isIdle: true };
  return {
    verdict,
    saw,
    evidence,
    ...idle,
    ...(certain.length > 0 && { isLoadIndependent: true }),
  };
}

type CheckHead = Omit<Check, 'holds' | 'judge'>;

/** Every result is reviewed, so a check need not consider crashes or misread messages. */
function checkOf(head: Omit<Check, 'judge'>, judge: (run: Run) => CheckResult): Check {
  return {
    ...head,
    judge(history, parameters) {
      const run = runOf(history, parameters);
      return reviewed(run, head, judge(run));
    },
  };
}

/** A check that something happens before its deadline. */
export function eventualCheck(check: CheckHead & { judge(run: Run): CheckResult }): Check {
  return checkOf({ ...check, holds: 'once' }, check.judge);
}

interface EachCheck<T> extends Omit<Check, 'holds' | 'takes' | 'judge'> {
  /** Merged with the subjects' own `about`. */
  readonly takes?: Check['takes'];
  readonly combine?: typeof allMustPass;
  /** What is said if there are subjects, but no result. */
  readonly none?: string;
  /** Returns one result for all subjects, or the function that judges each. */
  judge(run: Run): CheckResult | ((subject: T) => CheckResult | readonly CheckResult[]);
}

/** Makes a kind of check that asks the same question about each of several subjects. */
export function eachCheck<T>(
  about: string,
  noSubject: (run: Run) => string,
  subjectsOf: (run: Run) => readonly T[],
): (check: EachCheck<T>) => Check {
  return ({ takes, combine = allMustPass, none, judge, ...check }) =>
    eventualCheck({
      ...check,
      takes: { about, ...takes },
      judge(run) {
        const judged = judge(run);
        if (typeof judged !== 'function') return judged;
        const subjects = subjectsOf(run);
        const results = subjects.flatMap((subject) => judged(subject));
        const noResult = subjects.length === 0 ? undefined : none;
        return combine(results, noResult ?? noSubject(run));
      },
    });
}

export const livePeerCheck = eachCheck(
  'the peers (default: all)',
  () => 'no peer runs',
  (run) => run.live('peer'),
);
export const liveSeedCheck = eachCheck(
  'the seeds (default: all)',
  () => 'no seed runs',
  (run) => run.live('seed'),
);
export const deathCheck = eachCheck(
  'the dead nodes (default: all)',
  ({ about }) =>
    about === undefined ? 'no node is dead' : `the lab has not killed ${formatNames(about)}`,
  deadNodesOf,
);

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
  reads,
  ...check
}: CheckHead & {
  /** Whose messages from peers must be readable for a pass, which is a silence. */
  readonly reads?: NodeRole;
  inspect(run: Run): Inspection | CheckResult;
}): Check {
  return checkOf({ ...check, holds: 'always' }, (run) => {
    const found = inspect(run);
    if ('verdict' in found) return found;
    const { violations, passMessage, unknownMessage, missing } = found;
    if (violations.length > 0) return mergeResults('fail', violations);
    if (passMessage === undefined)
      return missing && run.isComplete ? omitted(missing) : unsure(unknownMessage);
    const result = run.isComplete ? passed(passMessage) : unsure(`so far: ${passMessage}`);
    return (reads && mostlyUnread(run, reads)) ?? result;
  });
}

/** Fails since nothing was done. */
export function omitted(missing: CheckViolation): CheckResult {
  return { ...missing, verdict: 'fail', isOmission: true };
}

/** The result if the lab could not read most of what the peers sent to others of a role. */
export function mostlyUnread(run: Run, to: NodeRole): CheckResult | undefined {
  const unread = to === 'seed' ? run.unreadReports(run.peers) : run.unreadTo(to);
  const all = run.unread.countBetween(run.peers, to === 'seed' ? run.allSeeds : run.allPeers);
  if (unread.length * 2 <= all) return undefined;
  const what = `${unread.length} of ${all} messages from peers to ${to}s`;
  return unsure(`the lab could not read ${what}`, ...unread.slice(0, evidenceMax));
}

/** Fails since something was not seen, unless it may be in a message that cannot be read. */
export function unlessUnread(
  unread: readonly RunEvent[],
  saw: string,
  ...evidence: readonly RunEvent[]
): CheckResult {
  if (unread.length === 0) return failed(saw, ...evidence);
  const cause = `the lab could not read ${pluralize(unread.length, 'message')}`;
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
 * The result if neither the wire nor the logs can show an event. A program that does not log
 * something may still do it.
 */
export function notObservable(
  run: Run,
  role: NodeRole,
  eventName: LogEventName,
): CheckResult | undefined {
  if (logUnavailable(run, role, eventName) === undefined) return undefined;
  return unsure('neither the messages nor the logs show this');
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

export const wireUnreadable = 'the messages between the peers cannot be read';
