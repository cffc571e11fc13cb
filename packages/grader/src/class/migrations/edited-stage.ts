/**
 * Keeps the results of version 0.2.0 if staff has edited a stage of its own since then. Their hash
 * cannot be verified without the stage's former code, so the times of the files must show that a
 * submission is unchanged. A copy can have misleading times, so staff is told of each such result.
 */

import { lstatSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Course } from '../../grade/course-file.js';
import type { PreparedSubmission } from '../prepared-submission.js';
import {
  gradingFile,
  jsonHash,
  loadReports,
  readSavedGrading,
  saveGrading,
  unknownJudge,
} from '../saved-grading.js';

/** Version 0.2.0 saved this as the `judge` of every result. */
const formerJudgeHash = '67639adf96700427ce99724a00937b4865628acdca10826fc1123fe40f8c33b8';

/** Gives each unchanged submission of the class its saved results. */
export async function keepResultsOfEditedStage(
  submissions: readonly PreparedSubmission[],
  course: Course,
): Promise<void> {
  // An edited stage breaks every hash. So if one still holds, the other submissions have changed.
  const isVerified = ({ saved }: PreparedSubmission) => saved && saved.judge !== unknownJudge;
  if (submissions.some(isVerified)) return;
  for (const one of submissions) {
    const { runnable, reportFolder } = one;
    const former = readSavedGrading(reportFolder);
    if (!runnable.ok || former?.judge !== formerJudgeHash) continue;
    // Results that cannot be read need a new run.
    if (!(await isOnlyStageEdited(one, course).catch(() => false))) continue;
    const saved = { ...former, runHash: runnable.value.runHash, judge: unknownJudge };
    saveGrading(reportFolder, saved);
    one.saved = saved;
  }
}

async function isOnlyStageEdited({ reportFolder, uploads }: PreparedSubmission, course: Course) {
  const results = statSync(join(reportFolder, gradingFile));
  const idsOf = (all: readonly { id: string }[]) => jsonHash(all.map(({ id }) => id).sort());
  return (
    course.ownStageFiles.some((file) => statSync(file).mtimeMs > results.mtimeMs) &&
    uploads.every(({ path }) => isOlder(realpathSync(path), results)) &&
    gradedEdition(reportFolder) === course.edition &&
    idsOf(await loadReports(reportFolder)) === idsOf(course.stages)
  );
}

/** Outside its hash, version 0.2.0 saved the edition only at the end of the report's title. */
function gradedEdition(reportFolder: string): number {
  const { output } = JSON.parse(readFileSync(join(reportFolder, 'results.json'), 'utf8'));
  return Number(/.*, edition (\d+)/.exec(output)?.[1]);
}

/** Unpacking a later attempt can give its files any `mtime`, but not an earlier `ctime`. */
function isOlder(path: string, results: Stats): boolean {
  const stats = lstatSync(path);
  if (stats.mtimeMs >= results.mtimeMs || stats.ctimeMs >= results.ctimeMs) return false;
  const names = stats.isDirectory() ? readdirSync(path) : [];
  return names.every((name) => isOlder(join(path, name), results));
}
