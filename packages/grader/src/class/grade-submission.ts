/**
 * Grades one submission of a class. It runs in a temporary folder beside the reports, which
 * replaces its old report only when the new one is complete.
 */

import { existsSync } from 'node:fs';
import { lstat, mkdir, readdir, rmdir, truncate } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { removePath, renamePath } from '@hearsay/runtime/system/files';
import { durationOf } from '../grade/grade.js';
import type { GradedProgram, GradingRun, RunCallbacks } from '../grade/grading-method.js';
import { isMachineFault } from '../program/sandbox/machine-fault.js';
import { removeFolder } from '../program/submission/submission-files.js';
import { asDraft, type GradingSetup, gradeAndWrite } from '../report/grading-setup.js';
import type { OverviewOptions } from './class-overview.js';
import { gradingHashOf } from './grading-hash.js';
import { rowOf } from './marks-table.js';
import type { PreparedSubmission } from './prepared-submission.js';
import { loadReports, type SavedGrading, saveGrading, saveReports } from './saved-grading.js';
import { withCopyWarnings } from './solution-copies.js';

/** How submissions are run. */
export interface GradingOptions
  extends OverviewOptions,
    Omit<GradingRun, 'folder' | 'earlier' | 'callbacks'> {
  /** Whether to run a student's submission again although it was graded or recorded before. */
  readonly mustRunAgain: (student: string) => boolean;
}

/**
 * The folder in which submissions run. A folder that is left there shows that the lab ended during
 * that submission.
 */
export function runningFolderOf(out: string): string {
  return join(out, 'running');
}

/** Runs the scenarios and writes the report. Returns what to save, or why there is no grade. */
export async function gradeSubmission(
  { student, folderName, reportFolder, runnable, saved: formerResult }: PreparedSubmission,
  { out, setup: given, isDraft, mustRunAgain, rng, signal, processesMax }: GradingOptions,
  onScenarioEnd: () => void,
  onRepeat: RunCallbacks['onRepeat'],
): Promise<Result<SavedGrading, string>> {
  if (!runnable.ok) return failure(runnable.error.why);
  const { submission, runHash, judgeHash } = runnable.value;
  const beganMs = performance.now();
  const setup = isDraft ? asDraft(given) : given;
  const folder = join(runningFolderOf(out), folderName);
  // The nodes' folders are copies of the built program, if there is a build step.
  const original = setup.method.buildFolder?.(runnable.value, folder) ?? submission;
  const cleanups: Promise<void>[] = [];
  try {
    await removeFolder(folder);
    await mkdir(folder, { recursive: true });
    const finished = await setup.method.run(runnable.value, {
      folder,
      rng,
      signal,
      processesMax,
      isDraft,
      earlier: mustRunAgain(student) ? undefined : reportFolder,
      callbacks: {
        onRepeat: (id, ...repetition) => {
          // Not awaited: the repetition has a folder of its own.
          cleanups.push(removeFolder(join(folder, id)).catch(() => {}));
          onRepeat(id, ...repetition);
        },
        onFinish: (report) => {
          cleanups.push(prune(report.folder, original));
          onScenarioEnd();
        },
        onRetry: (report) => cleanups.push(prune(report.folder, original)),
      },
    });
    const reports = withCopyWarnings(finished, submission);
    await Promise.all(cleanups);
    if (signal.aborted) return failure('it was interrupted');
    await removeFolder(join(folder, 'build'));
    await saveReports(reports, folder);
    // Estimates for other submissions rest on this time, so recordings count with their length.
    const tookMs = Math.max(performance.now() - beganMs, durationOf(reports));
    const { grade, page } = gradeAndWrite(student, setup, runnable.value, reports, folder);
    if (!page.ok) return page;
    const graded = {
      tookMs,
      weightHash: gradingHashOf(student, setup),
      row: rowOf(grade),
      isDraft,
    };
    const saved = { runHash, judge: judgeHash, trouble: formerResult?.trouble ?? null, graded };
    saveGrading(folder, saved);
    await replaceFolder(reportFolder, folder);
    return success(saved);
  } catch (error) {
    const { message } = error as Error;
    return failure(isMachineFault(error) ? message : `the grader failed: ${message}`);
  } finally {
    await removeFolder(folder).catch(() => {}); // The next submission has a folder of its own.
  }
}

/**
 * Recalculates the grade if points or corrections have changed since. Returns what to save; without
 * a grade if the points may have changed and the old reports can no longer be read.
 */
export async function updateGrade(
  { student, reportFolder }: Pick<PreparedSubmission, 'student' | 'reportFolder'>,
  program: GradedProgram,
  given: GradingSetup,
  saved: SavedGrading,
): Promise<SavedGrading> {
  const { graded, ...rest } = saved;
  if (graded === undefined) return saved;
  const { tookMs, isDraft = false } = graded;
  const setup = isDraft ? asDraft(given) : given;
  const weightHash = gradingHashOf(student, setup);
  const hasSamePoints = graded.weightHash === weightHash;
  if (hasSamePoints && !graded.isReportOutdated) return saved;
  const fallback = hasSamePoints ? saved : rest;
  try {
    const reports = await loadReports(reportFolder);
    const { grade, page } = gradeAndWrite(student, setup, program, reports, reportFolder);
    if (!page.ok) return fallback;
    const updated = { ...rest, graded: { tookMs, weightHash, row: rowOf(grade), isDraft } };
    saveGrading(reportFolder, updated);
    return updated;
  } catch {
    return fallback;
  }
}

async function replaceFolder(old: string, by: string): Promise<void> {
  const aside = `${by}.old`;
  await mkdir(dirname(old), { recursive: true });
  if (existsSync(old)) renamePath(old, aside);
  renamePath(by, old);
  await removeFolder(aside);
}

/** Bytes of a log that are kept: some 50,000 lines. */
const fileBytesMax = 4_194_304;
/** Files that are kept of a scenario; a node has one or two logs. */
const filesMax = 500;

/**
 * Deletes files of a scenario that are not needed once it is judged: the nodes' copies of the
 * submission, and the rest of very long logs. Otherwise a class of hundreds could fill the disk.
 *
 * @param folder of the scenario, with a folder for each node.
 * @param submission the folder that the nodes' folders are copies of.
 */
async function prune(folder: string, submission: string): Promise<void> {
  let kept = 0;
  const pruneFile = async (path: string, original: string | undefined): Promise<void> => {
    const status = await lstat(path);
    const first = original === undefined ? undefined : await lstat(original).catch(() => undefined);
    const isCopy = first?.size === status.size;
    if (isCopy || !status.isFile() || status.size === 0 || kept >= filesMax)
      return removePath(path);
    kept += 1;
    if (status.size > fileBytesMax) await truncate(path, fileBytesMax);
  };
  const pruneFolder = async (path: string, original: string | undefined): Promise<void> => {
    for (const entry of await readdir(path, { withFileTypes: true })) {
      const one = join(path, entry.name);
      const first = original === undefined ? undefined : join(original, entry.name);
      // Only the nodes' folders are copies of the submission.
      const pruned = entry.isDirectory()
        ? pruneFolder(one, path === folder ? submission : first)
        : pruneFile(one, first);
      await pruned.catch(() => {}); // A file that cannot be deleted does no harm.
    }
    if (path !== folder) await rmdir(path).catch(() => {}); // The folder is not empty.
  };
  await pruneFolder(folder, undefined).catch(() => {}); // The folder does not exist.
}
