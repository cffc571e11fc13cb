/**
 * Upgrades the results in a class's folder, once its submissions are unpacked. Each result that
 * belongs to an unchanged submission gets today's folder name and today's hashes. All other
 * results stay as they are.
 */

import { renamePath } from '@hearsay/runtime/system/files';
import type { Course } from '../../grade/course-file.js';
import { type GradedProgram, unreadable } from '../../grade/grading-method.js';
import { contentHash, removeFolder } from '../../program/submission/submission-files.js';
import { courseHashes } from '../course-hashes.js';
import type { ClassUpgrade } from '../grade-class.js';
import type { PreparedSubmission } from '../prepared-submission.js';
import { readSavedGrading, saveGrading } from '../saved-grading.js';
import { keepResultsOfEditedStage } from './edited-stage.js';
import { formerFoldersIn } from './former-folders.js';
import { upgradePoints } from './former-points.js';
import { formerContentHash } from './linked-libraries.js';
import { migrateStageResults } from './stage-hashes.js';

/** What may have been saved as `runHash` for a program whose files have the hash `content`. */
export type FormerRunHashes = (content: string, program: GradedProgram) => readonly string[];

/** @param course undefined for a rubric of scenarios. */
export function classUpgrade(formerRunHashes: FormerRunHashes, course?: Course): ClassUpgrade {
  return async (submissions, { folder, out, setup }) => {
    const formerFoldersOf = formerFoldersIn(folder, out);
    for (const one of submissions) {
      try {
        await upgradeResults(one, formerFoldersOf(one), formerRunHashes, course);
      } catch (error) {
        // A new run would replace marks that may still be valid.
        one.runnable = unreadable(`it cannot be read: ${(error as Error).message}`);
      }
    }
    if (course !== undefined) await keepResultsOfEditedStage(submissions, course);
    for (const one of submissions) one.saved = upgradePoints(one.saved, one.student, setup);
  };
}

export function courseUpgrade(course: Course): ClassUpgrade {
  return classUpgrade((content) => [courseHashes(content, course).runHash], course);
}

async function upgradeResults(
  one: PreparedSubmission,
  formerFolders: readonly string[],
  formerRunHashes: FormerRunHashes,
  course: Course | undefined,
): Promise<void> {
  const { uploads, unpacked, runnable, reportFolder } = one;
  if (!unpacked.ok || !runnable.ok || one.saved?.graded !== undefined) return;
  const folders = [reportFolder, ...formerFolders];
  if (!folders.some(readSavedGrading)) return;
  const { submission, runHash } = runnable.value;
  const content = await contentHash(submission);
  const former = (await formerContentHash(uploads, unpacked.value, submission)) ?? content;
  if (course !== undefined) migrateStageResults(reportFolder, former, course);
  const hashes = [...new Set([content, former])].flatMap((hash) =>
    formerRunHashes(hash, runnable.value),
  );
  const resultsIn = (folder: string) => {
    const saved = readSavedGrading(folder);
    return saved && [runHash, ...hashes].includes(saved.runHash) ? saved : undefined;
  };
  const graded = folders.find((folder) => resultsIn(folder)?.graded !== undefined);
  if (graded !== undefined && graded !== reportFolder) {
    await removeFolder(reportFolder);
    renamePath(graded, reportFolder);
  }
  const saved = resultsIn(reportFolder);
  one.saved = saved && { ...saved, runHash };
  if (saved && saved.runHash !== runHash) saveGrading(reportFolder, { ...saved, runHash });
}
