/**
 * A check asks one question about the history of a run. Its verdict and its sentence come from the
 * same events, and what the run has not shown is `unknown`. check-helpers.ts makes the results.
 *
 * A check that must hold `once` passes as soon as it does, and fails at its deadline. One that must
 * hold `always` fails at the first violation, and passes at the end of the run.
 */
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import type { CheckResult, Rule } from '@hearsay/grader/run/verdict';

/** More would hide the point. */
export const evidenceMax = 8;

/** What a scenario says about a check. */
export interface CheckParameters {
  /** The nodes to check; by default all peers, or seeds, that the lab started. */
  readonly about: readonly NodeName[] | undefined;
  /** When the last step before the check was done; earlier events do not count. */
  readonly sinceMs: number;
  readonly count: number | undefined;
  readonly text: string | undefined;
}

export interface Check {
  /** The rules that the check can show. */
  readonly rules: readonly Rule[];
  readonly holds: 'once' | 'always';
  /** The expectation as a sentence, for reports and the documentation. */
  readonly expected: string;
  /** What `about`, `count` and `text` mean to this check; one that is absent cannot be set. */
  readonly takes: {
    readonly about?: string;
    readonly count?: string;
    readonly text?: string;
  };
  /** Whether the lab must ask the seeds for their current lists before the last result. */
  readonly needsSeedLists?: boolean;
  /** Whether the grader must look for connections of peers to themselves, which no proxy sees. */
  readonly needsOwnConnections?: boolean;
  /**
   * Whether a failure also counts on an overloaded machine. A forbidden message is wrong at any
   * speed; a missing one may only be late.
   */
  readonly isLoadIndependent?: boolean;
  /** Whether omitted events cannot excuse a failure. */
  readonly isConclusive?: boolean;
  /** Whether it asks about the network as a whole, which a crashed peer must not help to pass. */
  readonly needsAllPeers?: boolean;
  /**
   * Whether it asks how the program does something that it does again and again. What the program
   * did before a crash then earns the pass.
   */
  readonly showsHabit?: boolean;
  /**
   * Judges the history so far. It is a pure function with a result for any history. A `once` check
   * returns `fail` or `unknown` until its condition holds; the caller knows the deadline.
   */
  judge(history: RunHistory, parameters: CheckParameters): CheckResult;
}
