/**
 * Grades a class: first prepares all submissions, then grades one after the other, except those
 * that were graded before. The table and the page are rewritten after each one, so that the folder
 * is complete whenever the lab ends.
 */
import { existsSync, readdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { failure } from '@hearsay/common/result';
import { itemsOfShard } from '@hearsay/runtime/cli/shard';
import { scoreOf } from '../grade/grade.js';
import { removeFolder } from '../program/submission/submission-files.js';
import { rowFor, writeOverview } from './class-overview.js';
import type { ClassPart } from './class-shard.js';
import { writeClassShard } from './class-shard.js';
import {
  DurationEstimator,
  estimateConfirmationMs,
  estimateDurationMs,
} from './duration-estimator.js';
import {
  type GradingOptions,
  gradeSubmission,
  runningFolderOf,
  updateGrade,
} from './grade-submission.js';
import type { ClassRow } from './marks-table.js';
import {
  type PreparedSubmission,
  type PrepareOptions,
  prepareSubmission,
  type RunnableSubmission,
  reloadAdapter,
} from './prepared-submission.js';
import { type SavedGrading, saveGrading } from './saved-grading.js';
import { checkStart, type StartFailure } from './start-check.js';
import { findSubmissions } from './uploads/find-submissions.js';

/** A class and how it is graded. */
export interface ClassOptions extends Omit<PrepareAllOptions, 'crashed' | 'onPrepared'> {
  /** The title of the page. */
  readonly title: string;
  /** Whether to run a student's submission again although it was graded before. */
  readonly mustRunAgain: (student: string) => boolean;
  readonly callbacks: ClassCallbacks;
}

/** Callbacks that report progress. */
export interface ClassCallbacks {
  /** A submission has been unpacked and tried; `done` of `all` so far. */
  onPrepared(done: number, all: number): void;
  /**
   * All submissions are prepared; `pending` will be graded, in about so many milliseconds, and in
   * `longestMs` if failures in every scenario have to be confirmed.
   */
  onAllPrepared(
    submissions: readonly PreparedSubmission[],
    pending: readonly PreparedSubmission[],
    leftMs: number,
    longestMs: number,
  ): void;
  /** A submission has started, or one of its scenarios has ended; `share` of it is done. */
  onProgress(submission: PreparedSubmission, share: number, leftMs: number): void;
  /** A scenario is repeated to confirm failures. */
  onConfirming(
    submission: PreparedSubmission,
    scenario: string,
    expectations: readonly string[],
  ): void;
  /** A submission has its grade, or the row says why it has none. */
  onGraded(row: ClassRow): void;
}

type ReadySubmission = PreparedSubmission & {
  readonly runnable: { readonly ok: true; readonly value: RunnableSubmission };
};

/** Grades all submissions. Returns their rows, sorted by name. */
export async function gradeClass(options: ClassOptions): Promise<readonly ClassRow[]> {
  const { out, setup, signal, callbacks, processesMax, mustRunAgain, isDraft, part } = options;
  const { scenarios } = setup.rubric;
  const runningFolder = runningFolderOf(out);
  const crashed = new Set(existsSync(runningFolder) ? readdirSync(runningFolder) : []);
  await removeFolder(runningFolder);
  const onPrepared = (done: number, all: number) => callbacks.onPrepared(done, all);
  const submissions = await prepareAll({ ...options, crashed, onPrepared });
  // Keep the complete table of an earlier run instead of writing half of one.
  if (signal.aborted) return [];
  const failures = new Map<PreparedSubmission, string>();
  const rows = () => submissions.map((one) => rowFor(one, setup, failures.get(one)));

  const writeAll = (): void => {
    writeOverview(rows(), options);
    if (part !== undefined) writeClassShard(submissions, failures, part, options);
  };

  // Submissions that may cause problems come last: those that do not start, and those during which
  // the lab ended.
  const riskOf = ({ folderName, saved }: PreparedSubmission) =>
    crashed.has(folderName) ? 2 : Number(Boolean(saved?.trouble));
  const runnableSubmissions = submissions.filter((one): one is ReadySubmission => one.runnable.ok);
  const pending = runnableSubmissions
    .filter((one) => needsGrading(one, isDraft) || mustRunAgain(one.student))
    .toSorted((a, b) => riskOf(a) - riskOf(b));
  const estimator = new DurationEstimator();
  const estimateOf = ({ runnable }: ReadySubmission) =>
    estimateDurationMs(runnable.value.adapter, scenarios, processesMax);
  for (const one of runnableSubmissions) {
    if (one.saved?.graded) estimator.addMeasurement(estimateOf(one), one.saved.graded.tookMs);
  }
  const left = pending.map(estimateOf);
  writeAll();
  const confirmationMs = pending
    .map(({ runnable }) => estimateConfirmationMs(runnable.value.adapter, setup.rubric))
    .reduce((sum, one) => sum + (isDraft ? 0 : one), 0);
  const leftMs = estimator.remainingMs(left);
  callbacks.onAllPrepared(submissions, pending, leftMs, leftMs + confirmationMs);

  const prepareOptions = prepareOptionsOf(options);
  const queue: PreparedSubmission[] = [...pending];
  for (let one = queue.shift(); one !== undefined && !signal.aborted; one = queue.shift()) {
    const current = one;
    const estimateMs = left.shift() ?? 0;
    let done = 0;
    const reportProgress = () => {
      const share = done / scenarios.length;
      const rest = [estimateMs * (1 - share), ...left];
      callbacks.onProgress(current, share, estimator.remainingMs(rest));
      done += 1;
    };
    reportProgress();
    await reloadAdapter(one, prepareOptions);
    const saved = one.runnable.ok
      ? await gradeSubmission(
          one,
          one.runnable.value,
          options,
          reportProgress,
          (scenario, expectations) => callbacks.onConfirming(current, scenario, expectations),
        )
      : failure(one.runnable.error.why);
    if (signal.aborted && !saved.ok) break;
    if (saved.ok) {
      one.saved = saved.value;
      failures.delete(one);
      estimator.addMeasurement(estimateMs, saved.value.graded?.tookMs ?? 0);
    } else {
      failures.set(one, saved.error);
    }
    writeAll();
    callbacks.onGraded(rowFor(one, setup, failures.get(one)));
    if (queue.length === 0) queue.push(...(await newlyRunnable(submissions, prepareOptions)));
  }
  return rows();
}

/** Submissions that could not be run, and have been given an adapter in the meantime. */
async function newlyRunnable(
  submissions: readonly PreparedSubmission[],
  options: PrepareOptions,
): Promise<PreparedSubmission[]> {
  const others = submissions.filter(({ runnable, unpacked }) => unpacked.ok && !runnable.ok);
  for (const one of others) await reloadAdapter(one, options);
  return others.filter(({ runnable }) => runnable.ok);
}

/** Whether it has no grade yet. Try again what another version of the lab could not grade. */
function needsGrading({ saved, runnable }: ReadySubmission, isDraft: boolean): boolean {
  if (saved?.graded === undefined || (saved.graded.isDraft && !isDraft)) return true;
  const { items, earned } = saved.graded.row;
  return saved.judge !== runnable.value.judgeHash && scoreOf(items, earned) === undefined;
}

/** The submissions to prepare. */
export interface PrepareAllOptions extends GradingOptions {
  /** The folder of the submissions. */
  readonly folder: string;
  /** The adapter file for submissions that have none. */
  readonly adapterFile: string | undefined;
  /** The part of the class to grade; by default all. */
  readonly part?: ClassPart | undefined;
  /** Folder names of submissions during which the lab ended. They are not tried. */
  readonly crashed: ReadonlySet<string>;
  /** Called after each submission. */
  readonly onPrepared: (done: number, all: number) => void;
}

/** The settings for each submission. */
export function prepareOptionsOf({
  folder,
  out,
  adapterFile,
  setup,
}: Omit<PrepareAllOptions, 'crashed' | 'onPrepared'>): PrepareOptions {
  return { folder, out, adapterFile, scenarios: setup.rubric.scenarios };
}

/** Returns the submissions, sorted by name; none if interrupted. */
export async function prepareAll(options: PrepareAllOptions): Promise<PreparedSubmission[]> {
  const { folder, out, setup, crashed, onPrepared, signal } = options;
  const submissions = itemsOfShard(findSubmissions(folder, out), options.part?.shard);
  const prepareOptions = prepareOptionsOf(options);
  const preparedSubmissions: PreparedSubmission[] = [];
  let next = 0;
  let done = 0;
  const prepareNext = async (): Promise<void> => {
    for (let index = next++; index < submissions.length && !signal.aborted; index = next++) {
      const preparedSubmission = await prepareSubmission(
        submissions[index] as (typeof submissions)[number],
        prepareOptions,
      );
      preparedSubmissions[index] = preparedSubmission;
      const { saved, runnable } = preparedSubmission;
      if (runnable.ok && saved !== undefined) {
        preparedSubmission.saved = await updateGrade(
          preparedSubmission,
          runnable.value,
          setup,
          saved,
        );
      } else if (runnable.ok && !signal.aborted && !crashed.has(preparedSubmission.folderName)) {
        preparedSubmission.saved = await tryAndSave(preparedSubmission, runnable.value, options);
      }
      done += 1;
      onPrepared(done, submissions.length);
    }
  };
  // One at a time for each processor, since starting a program uses all of one.
  await Promise.all(Array.from({ length: availableParallelism() }, prepareNext));
  return signal.aborted ? [] : preparedSubmissions;
}

/** Checks that a submission starts, and saves the result unless it was interrupted. */
async function tryAndSave(
  { folderName, reportFolder }: PreparedSubmission,
  { submission, adapter, runHash }: RunnableSubmission,
  { out, rng, signal }: PrepareAllOptions,
): Promise<SavedGrading | undefined> {
  const folder = join(runningFolderOf(out), folderName);
  let trouble: StartFailure | undefined;
  try {
    await mkdir(folder, { recursive: true });
    trouble = await checkStart({ adapter, submission, folder, rng, signal });
  } catch (error) {
    trouble = { why: `the lab failed: ${(error as Error).message}`, printed: [] };
  }
  await removeFolder(folder).catch(() => {}); // The next run deletes it.
  if (signal.aborted) return undefined;
  const saved = { runHash, trouble: trouble ?? null };
  saveGrading(reportFolder, saved);
  return saved;
}
