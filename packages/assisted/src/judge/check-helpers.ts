/** The results of checks, how several are combined, and how their sentences list names. */

import { listedMax } from '@hearsay/grader/history/excerpts';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult, Verdict } from '@hearsay/grader/run/verdict';
import { evidenceMax } from './check.js';

/** The only way to pass. Without an event that shows the sentence, the result stays open. */
export function passed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  if (evidence.length === 0) return unsure(`no event of the run shows that ${saw}`);
  return { verdict: 'pass', saw, evidence };
}

/** One pass for all occasions on which a rule was kept, or no result if there was none. */
export function held(saw: string, occasions: readonly RunEvent[]): CheckResult[] {
  return occasions.length > 0 ? [passed(saw, ...occasions.slice(0, evidenceMax))] : [];
}

/** Fails on any machine, since no delay can explain it. */
export function forbidden(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { ...failed(saw, ...evidence), isLoadIndependent: true };
}

export function failed(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { verdict: 'fail', saw, evidence };
}

/** Fails since nothing was done. */
export function omitted(saw: string, ...evidence: readonly RunEvent[]): CheckResult {
  return { ...failed(saw, ...evidence), isOmission: true };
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
function mergeResults(verdict: Verdict, all: readonly CheckResult[]): CheckResult {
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
  const sure = certain.length > 0 && { isLoadIndependent: true };
  const uncounted = results.every(({ isUncounted }) => isUncounted) && { isUncounted: true };
  return { verdict, saw, evidence, ...idle, ...sure, ...uncounted };
}
