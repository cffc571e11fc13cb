/**
 * Prepares all submissions of a class before any is graded: unpacks them, updates the reports of
 * earlier runs, and checks that new ones start.
 */
import { mkdir } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { itemsOfShard } from '@hearsay/runtime/cli/shard';
import { removeFolder } from '../program/submission/submission-files.js';
import type { ClassPart } from './class-shard.js';
import { type GradingOptions, runningFolderOf, updateGrade } from './grade-submission.js';
import {
  type PreparedSubmission,
  type PrepareOptions,
  prepareSubmission,
  type RunnableSubmission,
} from './prepared-submission.js';
import { type SavedGrading, saveGrading } from './saved-grading.js';
import { checkStart, type StartFailure } from './start-check.js';
import { findSubmissions } from './uploads/find-submissions.js';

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
