/**
 * The interface between grades and the programs that earn them. The stages of a course implement
 * it, and so does assisted grading. The commands choose one by the kind of the rubric.
 */

import type { Markup } from '@hearsay/common/html';
import { type Failure, failure, type Result } from '@hearsay/common/result';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import type { Outcome, ScenarioReport } from '../run/outcome.js';

/** A method may add plain data of its own, which a shard file stores. */
export interface GradedProgram {
  /** The folder of the program. */
  readonly submission: string;
}

export interface GradingMethod<Program extends GradedProgram = GradedProgram> {
  /** What gives the verdicts, as a sentence for staff calls it. */
  readonly judgeName: string;
  /** How many reports a complete run has. */
  readonly reportCount: number;
  /** Whether a second run confirms failures. Only such a method can make a quick draft. */
  readonly confirmsFailures: boolean;
  /** Finds the program of a student, and names the hashes under which its results are saved. */
  prepare(upload: UnpackedUpload): Promise<Result<RunnableSubmission<Program>, NotRunnable>>;
  /** A quick trial, if staff can correct a failed start. Returns undefined if it succeeds. */
  checkStart?(program: Program, run: TrialRun): Promise<StartFailure | undefined>;
  estimate(program: Program, processesMax: number | undefined): Estimate;
  /** Throws if the grader itself cannot run. */
  run(program: Program, run: GradingRun): Promise<ScenarioReport[]>;
  /** The folder of which the nodes of a run get copies, if it is not the submission. */
  buildFolder?(program: Program, runFolder: string): string | undefined;
  explain(program: Program, reports: readonly ScenarioReport[]): Explanation;
  /** Shows one report in the terminal, as soon as it is finished. */
  reportLines(report: ScenarioReport, style: TerminalStyle): string[];
}

export interface UnpackedUpload {
  readonly folder: string;
  /** The student's name, followed by the names of the uploaded files. */
  readonly names: readonly string[];
  readonly classFolder: string;
}

export type RunnableSubmission<Program extends GradedProgram = GradedProgram> = Program & {
  /** Changes when the submission has to run again. */
  readonly runHash: string;
  /** The hash of the code that gives the verdicts: the judge, or the stages of a course. */
  readonly judgeHash: string;
};

/** Why a submission cannot be run: it has no adapter, or there is another problem. */
export interface NotRunnable {
  readonly kind: 'no-adapter' | 'unreadable';
  readonly why: string;
}

/** Why a program does not start. */
export interface StartFailure {
  /** The reason, as a sentence. */
  readonly why: string;
  /** The first lines that it printed. */
  readonly printed: readonly string[];
}

export function unreadable(why: string): Failure<NotRunnable> {
  return failure({ kind: 'unreadable', why });
}

export interface Estimate {
  readonly firstMs: number;
  /** The additional time if every failure has to be confirmed. */
  readonly confirmationMs: number;
}

interface TrialRun {
  /** The logs go here. */
  readonly folder: string;
  readonly rng: number;
  readonly signal: AbortSignal;
}

export interface GradingRun extends TrialRun {
  /** By default, as many processes run at once as the machine can handle. */
  readonly processesMax: number | undefined;
  /** Whether failures are not confirmed by a second run. */
  readonly isDraft: boolean;
  /** The folder of an earlier run, whose recordings may be judged again. */
  readonly earlier: string | undefined;
  readonly callbacks: RunCallbacks;
}

/** `doubts` are the expectations that cost points if they fail again. */
export interface RunCallbacks {
  onFinish(report: ScenarioReport): void;
  /** The report is not final, and its scenario will be repeated. */
  onRetry(report: ScenarioReport, doubts: readonly string[]): void;
  /** A repetition begins, and `left` more are planned. */
  onRepeat(id: string, doubts: readonly string[], left: number): void;
}

export interface Explanation {
  /** Why the verdicts say nothing about the program, as lines. It is empty if they do. */
  readonly notGraded: readonly string[];
  readonly replay?: Replay;
}

/** Tells a student what has led to a failure. `id` names the report. */
export interface Replay {
  /** What was done before an expectation was not met; undefined if it was met. */
  doneBefore(outcome: Outcome, id: string): string | undefined;
  /** How to repeat the run until all of these outcomes can be seen. */
  homeBlock(outcomes: readonly Outcome[], id: string): Markup | undefined;
}
