/**
 * Grades a class: first prepares all submissions, then grades one after the other, except those
 * that were graded before. The table and the page are rewritten after each one, so that the folder
 * is complete whenever the lab ends.
 */

import { existsSync, readdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { itemsOfShard } from '@hearsay/runtime/cli/shard';
import { hasGrade } from '../grade/grade.js';
import type { RunCallbacks, RunnableSubmission, StartFailure } from '../grade/grading-method.js';
import { sumOf } from '../grade/points.js';
import { removeFolder } from '../program/submission/submission-files.js';
import { rowFor, writeOverview } from './class-overview.js';
import { type ClassPart, writeClassShard } from './class-shard.js';
import { DurationEstimator } from './duration-estimator.js';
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
  prepareAgain,
  prepareSubmission,
} from './prepared-submission.js';
import type { ClassProgress } from './progress.js';
import { type SavedGrading, saveGrading } from './saved-grading.js';
import { similaritiesOf } from './similar-hand-ins.js';
import { findSubmissions } from './uploads/find-submissions.js';

/** Brings the results in a class's folder into today's format, and updates each `saved`. */
export type ClassUpgrade = (
  submissions: readonly PreparedSubmission[],
  options: Pick<ClassOptions, 'folder' | 'out' | 'setup'>,
) => Promise<void>;

/** A class and how it is graded. */
export interface ClassOptions extends GradingOptions, Omit<PrepareOptions, 'method'> {
  /** The part of the class to grade; by default all. */
  readonly part?: ClassPart | undefined;
  readonly upgrade: ClassUpgrade;
  readonly progress: Pick<ClassProgress, keyof ClassProgress & `on${string}`>;
}

type ReadySubmission = PreparedSubmission & {
  readonly runnable: { readonly ok: true; readonly value: RunnableSubmission };
};

/** Grades all submissions. Returns their rows, sorted by name. */
export async function gradeClass(options: ClassOptions): Promise<readonly ClassRow[]> {
  const { out, setup, signal, progress, processesMax, mustRunAgain, isDraft, part } = options;
  const { method } = setup;
  const prepareOptions = { ...options, method };
  const runningFolder = runningFolderOf(out);
  const crashed = new Set(existsSync(runningFolder) ? readdirSync(runningFolder) : []);
  await removeFolder(runningFolder);
  const submissions = await prepareAll(prepareOptions, crashed);
  // Keep the complete table of an earlier run instead of writing half of one.
  if (signal.aborted) return [];
  const similarities = similaritiesOf(
    submissions.map(({ fingerprints }) => fingerprints),
    submissions.map(({ student }) => options.facts?.get(student)?.team),
  );
  const rows = () => submissions.map((one, index) => rowFor(one, options, similarities[index]));

  const writeAll = (): void => {
    writeOverview(rows(), options);
    if (part !== undefined) writeClassShard(submissions, part, options);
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
    method.estimate(runnable.value, processesMax).firstMs;
  for (const one of runnableSubmissions) {
    if (one.saved?.graded) estimator.addMeasurement(estimateOf(one), one.saved.graded.tookMs);
  }
  const left = pending.map(estimateOf);
  writeAll();
  const confirmationMs = sumOf(
    isDraft ? [] : pending,
    ({ runnable }) => method.estimate(runnable.value, processesMax).confirmationMs,
  );
  const leftMs = estimator.remainingMs(left);
  progress.onAllPrepared({
    submissions,
    pending,
    leftMs,
    longestMs: leftMs + confirmationMs,
    judgeName: method.judgeName,
  });

  const queue: PreparedSubmission[] = [...pending];
  while (queue.length > 0 && !signal.aborted) {
    const one = queue.shift() as PreparedSubmission;
    const estimateMs = left.shift() ?? 0;
    let done = 0;
    const reportProgress = () => {
      const share = done / method.reportCount;
      const rest = [estimateMs * (1 - share), ...left];
      progress.onProgress(one, share, estimator.remainingMs(rest));
      done += 1;
    };
    reportProgress();
    await prepareAgain(one, prepareOptions);
    const onRepeat: RunCallbacks['onRepeat'] = (id, doubts) =>
      progress.onConfirming(one, id, doubts);
    const saved = await gradeSubmission(one, options, reportProgress, onRepeat);
    if (signal.aborted && !saved.ok) break;
    one.problem = saved.ok ? undefined : saved.error;
    if (saved.ok) {
      one.saved = saved.value;
      estimator.addMeasurement(estimateMs, saved.value.graded?.tookMs ?? 0);
    }
    writeAll();
    progress.onGraded(rowFor(one, options));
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
  for (const one of others) await prepareAgain(one, options);
  return others.filter(({ runnable }) => runnable.ok);
}

/**
 * Whether a submission has no final grade yet. One that another version of the lab could not grade
 * is tried again.
 */
function needsGrading({ saved, runnable }: ReadySubmission, isDraft: boolean): boolean {
  if (saved?.graded === undefined || (saved.graded.isDraft && !isDraft)) return true;
  return saved.judge !== runnable.value.judgeHash && !hasGrade(saved.graded.row);
}

/**
 * Unpacks all submissions, updates the reports of earlier runs, and checks that new ones start.
 *
 * @param crashed the folder names of submissions during which the lab ended. They are not tried.
 */
async function prepareAll(options: ClassOptions & PrepareOptions, crashed: ReadonlySet<string>) {
  const { folder, out, setup, progress, signal } = options;
  const submissions = itemsOfShard(findSubmissions(folder, out), options.part?.shard);
  // Each submission takes two steps.
  let steps = 0;
  const countStep = () => {
    steps += 1;
    progress.onPrepared(Math.floor(steps / 2), submissions.length);
  };
  const prepared: PreparedSubmission[] = [];
  await onAllProcessors(submissions, signal, async (submitted, index) => {
    prepared[index] = await prepareSubmission(submitted, options);
    countStep();
  });
  if (signal.aborted) return [];
  await options.upgrade(prepared, options);
  await onAllProcessors(prepared, signal, async (one) => {
    const { saved, runnable } = one;
    if (runnable.ok && saved !== undefined) {
      one.saved = await updateGrade(one, runnable.value, setup, saved);
    } else if (runnable.ok && !crashed.has(one.folderName)) {
      one.saved = await tryAndSave(one, runnable.value, options);
    }
    countStep();
  });
  return prepared;
}

/** There is one worker for each processor, since starting a program uses all of one. */
async function onAllProcessors<Item>(
  items: readonly Item[],
  signal: AbortSignal,
  task: (item: Item, index: number) => Promise<void>,
): Promise<void> {
  // All workers take their next item from this one iterator.
  const waiting = items.entries();
  const work = async (): Promise<void> => {
    for (const [index, item] of waiting) {
      if (signal.aborted) return;
      await task(item, index);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
}

/** Checks that a submission starts, and saves the result unless it was interrupted. */
async function tryAndSave(
  { folderName, reportFolder }: PreparedSubmission,
  program: RunnableSubmission,
  { out, rng, signal, setup: { method } }: GradingOptions,
): Promise<SavedGrading | undefined> {
  if (method.checkStart === undefined) return undefined;
  const folder = join(runningFolderOf(out), folderName);
  let trouble: StartFailure | undefined;
  try {
    await mkdir(folder, { recursive: true });
    trouble = await method.checkStart(program, { folder, rng, signal });
  } catch (error) {
    trouble = { why: `the grader failed: ${(error as Error).message}`, printed: [] };
  }
  await removeFolder(folder).catch(() => {}); // The next run deletes it.
  if (signal.aborted) return undefined;
  const saved = { runHash: program.runHash, trouble: trouble ?? null };
  saveGrading(reportFolder, saved);
  return saved;
}
