/** The result of a scenario: a verdict for each expectation, with its evidence. */

import { basename, posix } from 'node:path';
import type { NodeName, RunEvent } from '../history/run-event.js';
import type { HostLoad } from './host-load.js';
import type { CheckResult, Rule, Verdict } from './verdict.js';

export interface Outcome extends CheckResult {
  /** Used in rubrics; unique in its scenario. */
  readonly name: string;
  /** The name of the check. `stage` is the only outcome of a stage of the course. */
  readonly check: string;
  /** Undefined if the assignment has no such rule. */
  readonly rule: Rule | undefined;
  /** Default value if no rubric assigns points. */
  readonly points: number;
  /** A sentence. */
  readonly expected: string;
  /** The scenario ended before this expectation, because the program did not start in time. */
  readonly isUnseen?: boolean;
  /** The lines that have led to the failure of a stage. The last has the mark. */
  readonly conversation?: readonly string[];
  readonly hint?: string;
}

/** What protected the machine from the programs, as a sentence. */
export const protectionTexts = {
  namespace: 'The programs ran with resource limits, and without access to any outside network.',
  limits: "The programs ran with resource limits, but with access to the machine's network.",
  none: "The programs ran without resource limits, and with access to the machine's network.",
};

type Protection = keyof typeof protectionTexts;

/** A program of a course that has worked in no stage, because it did not build or start. */
export interface StartProblem {
  /** Words that other hand-ins share. */
  readonly cause: string;
  /** The first error of this hand-in. */
  readonly error: string;
  /** It was concluded from the failures of a stored run, and adds no note to the marks. */
  readonly isInferred?: true;
}

/** The cause if a build fails. What the stages saw begins with the same words. */
export const buildFailed = 'the build failed';

export interface ScenarioReport {
  /** File name without its extension; used in rubrics. */
  readonly id: string;
  readonly title: string;
  readonly about: string | undefined;
  readonly outcomes: readonly Outcome[];
  /** The expectations that its scenario has gained since it ran. They do not count. */
  readonly predates?: readonly string[];
  /** Other facts for the reader, such as steps that failed. */
  readonly notes: readonly string[];
  /** What may have changed the behavior of the programs, such as an old runtime. */
  readonly warnings?: readonly string[];
  /** In order. If there are too many, the first ones and the lab's own. */
  readonly events: readonly RunEvent[];
  /** Number of missing events. Evidence of verdicts is always included. */
  readonly factsLeftOut: number;
  /** Another run may show more: it reached its time limit, or the machine lacked something. */
  readonly wasCutShort?: boolean;
  /** It was judged from the recording of an earlier run. */
  readonly isReplayed?: boolean;
  /** Undefined if no program ran, or if a stored report does not say. */
  readonly protection?: Protection;
  /** The first report of a course has those of the whole run. */
  readonly startProblems?: readonly StartProblem[];
  /** The value of `--rng` for a stage of the course. A scenario has none. */
  readonly rng?: number;
  readonly strain: HostLoad;
  readonly tookMs: number;
  /** Milliseconds since the epoch. */
  readonly beganWallMs: number;
  /** Contains the logs of the programs. */
  readonly folder: string;
}

/** The path from the report's page to the logs. An id can have a folder, like `2026/forged`. */
export function logsPathOf({ id, folder }: ScenarioReport): string {
  return posix.join(posix.dirname(id), basename(folder));
}

export function isStage({ rng }: ScenarioReport): boolean {
  return rng !== undefined;
}

/** Whether the network's page shows this run. Most stages have only one program. */
export function hasReplay(report: ScenarioReport): boolean {
  return !isStage(report) || nodesWith(report, 'started').length > 0;
}

/** The beginning of a warning about a copy. */
export const notOwnWork = "this may not be the student's own work";

/** These warnings, each once. */
export function copyWarningsOf(reports: readonly ScenarioReport[]): string[] {
  const all = reports.flatMap(({ warnings = [] }) => warnings);
  return [...new Set(all.filter((warning) => warning.startsWith(notOwnWork)))];
}

/** The beginning of a note about a fault of the machine or of a guest. */
export const noBlame = 'no failure counts';

/** The beginning of what an expectation saw if this system cannot test it. */
export const skippedPrefix = 'skipped, because';

export function isSkipped({ saw }: Outcome): boolean {
  return saw.startsWith(skippedPrefix);
}

/** The verdict of what this system could test. */
export function verdictOfTested(outcomes: readonly Outcome[]): Verdict {
  return verdictOfAll(outcomes.filter((outcome) => !isSkipped(outcome)));
}

/** Whether the scenario ended before it could check this; then a note says why. */
export function wasNeverChecked({ notes }: ScenarioReport, { saw }: Outcome): boolean {
  return notes.includes(saw);
}

/** `fail` if any failed; otherwise `unknown` if any is unknown or there are none. */
export function verdictOfAll(judged: readonly { readonly verdict: Verdict }[]): Verdict {
  if (countOf(judged, 'fail') > 0) return 'fail';
  return judged.length === 0 || countOf(judged, 'unknown') > 0 ? 'unknown' : 'pass';
}

/** How many outcomes or items have this verdict. */
export function countOf(judged: readonly { readonly verdict: Verdict }[], wanted: Verdict): number {
  return judged.filter(({ verdict }) => verdict === wanted).length;
}

export function exitCodeOf(verdict: Verdict): number {
  return { pass: 0, fail: 1, unknown: 2 }[verdict];
}

/** The nodes that were started in a scenario, or that began to listen. */
export function nodesWith({ events }: ScenarioReport, kind: 'started' | 'listening'): NodeName[] {
  return events.flatMap((event) => (event.kind === kind ? event.node : []));
}
