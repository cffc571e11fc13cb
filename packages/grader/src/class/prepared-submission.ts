/**
 * A submission that is ready for grading: unpacked, with its program and the saved results of
 * earlier runs. One that cannot be run is included too, so that its student is in the table.
 */

import { basename, join } from 'node:path';
import { failure, type Result } from '@hearsay/common/result';
import {
  type GradingMethod,
  type NotRunnable,
  type RunnableSubmission,
  unreadable,
} from '../grade/grading-method.js';
import { removeFolder } from '../program/submission/submission-files.js';
import { ownFingerprints } from './own-code.js';
import { loadSavedGrading, type SavedGrading } from './saved-grading.js';
import type { StudentSubmission } from './uploads/find-submissions.js';
import { unpackSubmission } from './uploads/unpack-submission.js';

/** One submission. */
export interface PreparedSubmission extends StudentSubmission {
  /** The folder of its report, which may not exist yet. */
  readonly reportFolder: string;
  /** The folder that it was unpacked into, or why it could not be. */
  readonly unpacked: Result<string, string>;
  /** Those of the student's own code, by which hand-ins are compared. */
  readonly fingerprints: readonly number[];
  runnable: Result<RunnableSubmission, NotRunnable>;
  saved: SavedGrading | undefined;
  /** Why the lab could not grade it this time. */
  problem?: string | undefined;
}

/** Settings for preparing a submission. */
export interface PrepareOptions {
  /** The folder of the class. */
  readonly folder: string;
  /** The folder of the class's reports. */
  readonly out: string;
  readonly method: GradingMethod;
}

/** Unpacks a submission and finds its program. */
export async function prepareSubmission(
  submitted: StudentSubmission,
  options: PrepareOptions,
): Promise<PreparedSubmission> {
  const reportFolder = join(options.out, 'reports', submitted.folderName);
  const unpacked = await unpackAgain(submitted, options);
  const runnable = await makeRunnable(submitted, unpacked, options);
  const saved = runnable.ok ? loadSavedGrading(reportFolder, runnable.value.runHash) : undefined;
  const fingerprints = unpacked.ok ? ownFingerprints(unpacked.value) : [];
  return { ...submitted, reportFolder, unpacked, fingerprints, runnable, saved };
}

/** Looks at the program again, since staff may have corrected its adapter in the meantime. */
export async function prepareAgain(
  prepared: PreparedSubmission,
  options: PrepareOptions,
): Promise<void> {
  const { runnable: before, reportFolder } = prepared;
  prepared.runnable = await makeRunnable(prepared, prepared.unpacked, options);
  const { runnable } = prepared;
  if (!runnable.ok || (before.ok && before.value.runHash === runnable.value.runHash)) return;
  prepared.saved = loadSavedGrading(reportFolder, runnable.value.runHash);
}

async function unpackAgain(
  { uploads, folderName }: StudentSubmission,
  { out }: PrepareOptions,
): Promise<Result<string, string>> {
  const unpackTo = join(out, 'submissions', folderName);
  try {
    await removeFolder(unpackTo);
  } catch (error) {
    return failure(`it cannot be unpacked again: ${(error as Error).message}`);
  }
  return unpackSubmission(uploads, unpackTo);
}

async function makeRunnable(
  submitted: StudentSubmission,
  unpacked: Result<string, string>,
  { folder, method }: PrepareOptions,
): Promise<Result<RunnableSubmission, NotRunnable>> {
  if (!unpacked.ok) return unreadable(unpacked.error);
  const files = submitted.uploads.map(({ path }) => basename(path).normalize('NFC'));
  try {
    return await method.prepare({
      folder: unpacked.value,
      names: [submitted.student, ...files],
      classFolder: folder,
    });
  } catch (error) {
    return unreadable(`it cannot be read: ${(error as Error).message}`);
  }
}
