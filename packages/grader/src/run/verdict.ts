/** What a stage or a check has found out about a program. */

import type { RunEvent } from '../history/run-event.js';

/** A rule of the assignment, A1 to A16; docs/learn/the-assignment.md lists them. */
export type Rule = `A${number}`;

export type Verdict = 'pass' | 'fail' | 'unknown';

export interface CheckResult {
  readonly verdict: Verdict;
  /** What happened, for a student: `peer 3 registered with 1 of 3 seeds`. */
  readonly saw: string;
  /** The events that show it, the most important first. */
  readonly evidence: readonly RunEvent[];
  /** It failed because nothing was done, which confirms nothing wrong that another run saw. */
  readonly isOmission?: boolean;
  /** No delay can explain this failure, so it also counts on an overloaded machine. */
  readonly isLoadIndependent?: boolean;
  /** It is `unknown` because the situation that the check tests cannot arise in this program. */
  readonly isNotApplicable?: boolean;
  /** It failed because a node exited by itself. A grade takes the points for that only once. */
  readonly isCrash?: boolean;
  /** It failed because the peers had not begun to talk, which they may do in a longer scenario. */
  readonly isIdle?: boolean;
  /** This run gave no exact count of the misses before a report. A grade uses one that did. */
  readonly isUncounted?: boolean;
  /** Why the lab does not trust the failure that it saw, and leaves the verdict open. */
  readonly doubt?: string;
}
