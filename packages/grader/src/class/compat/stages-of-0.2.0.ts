/**
 * Migrates the results that version 0.2.0 saved for a course. Its `runHash` covered the code of the
 * stages, so only that same code can show that a submission is unchanged. If staff has edited a
 * stage of its own since then, that code is gone, and the times of the files must show it.
 */

import { lstatSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { type Course, editions } from '../../grade/course-file.js';
import { courseHashes } from '../course-hashes.js';
import {
  gradingFile,
  jsonHash,
  loadReports,
  readSavedGrading,
  saveGrading,
} from '../saved-grading.js';

/** This file has the bundled stages of 0.2.0 by their ids, and never changes. */
const formerStagesFile = join(projectFolder, 'packages/lab/former-stages.json');
/** Version 0.2.0 saved this as the `judge` of every result. */
const formerJudgeHash = '67639adf96700427ce99724a00937b4865628acdca10826fc1123fe40f8c33b8';

interface Submission {
  readonly reportFolder: string;
  readonly uploads: readonly { readonly path: string }[];
  /** The hash of its files. */
  readonly content: string;
}

export async function migrateStageResults(submission: Submission, course: Course): Promise<void> {
  const { reportFolder, content } = submission;
  const saved = readSavedGrading(reportFolder);
  if (saved?.judge !== formerJudgeHash) return;
  const shipped = new Map<string, string>(
    Object.entries(JSON.parse(readFileSync(formerStagesFile, 'utf8'))),
  );
  const stages = course.stages.map((one) => ({ ...one, code: shipped.get(one.id) ?? one.code }));
  const hashed = stages.map(({ id, code }) => `${id}\n${code}`).sort();
  const gradedEdition = editions.find(
    (edition) => saved.runHash === jsonHash([content, { edition, stages: hashed }]),
  );
  const { runHash, judgeHash } = courseHashes(content, { ...course, stages });
  if (gradedEdition === course.edition)
    saveGrading(reportFolder, { ...saved, runHash, judge: judgeHash });
  else if (gradedEdition === undefined && (await isOnlyStageEdited(submission, course)))
    saveGrading(reportFolder, { ...saved, runHash, judge: 'unknown' });
}

async function isOnlyStageEdited({ reportFolder, uploads }: Submission, course: Course) {
  const results = statSync(join(reportFolder, gradingFile));
  if (!course.ownStageFiles.some((file) => statSync(file).mtimeMs > results.mtimeMs)) return false;
  if (!uploads.every(({ path }) => isOlder(realpathSync(path), results))) return false;
  // Results that cannot be read need a new run in any case.
  const reports = await loadReports(reportFolder).catch(() => []);
  const idsOf = (all: readonly { id: string }[]) => jsonHash(all.map(({ id }) => id).sort());
  return idsOf(reports) === idsOf(course.stages);
}

/** Unpacking a later attempt can give its files any `mtime`, but not an earlier `ctime`. */
function isOlder(path: string, results: Stats): boolean {
  const stats = lstatSync(path);
  if (stats.mtimeMs >= results.mtimeMs || stats.ctimeMs >= results.ctimeMs) return false;
  const names = stats.isDirectory() ? readdirSync(path) : [];
  return names.every((name) => isOlder(join(path, name), results));
}
