/**
 * Migrates the results that version 0.2.0 saved for a course. Its `runHash` covered the code of the
 * stages, so only that same code can show that a submission is unchanged.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { Course } from '../../grade/course-file.js';
import { courseHashes } from '../course-hashes.js';
import { jsonHash, readSavedGrading, saveGrading } from '../saved-grading.js';

/** This file has the bundled stages of 0.2.0 by their ids, and never changes. */
const formerStagesFile = join(projectFolder, 'packages/lab/migrations/former-stages.json');

/** @param content the hash of the submission's files. */
export function migrateStageResults(reportFolder: string, content: string, course: Course): void {
  const saved = readSavedGrading(reportFolder);
  if (saved === undefined || saved.runHash === courseHashes(content, course).runHash) return;
  const shipped = new Map<string, string>(
    Object.entries(JSON.parse(readFileSync(formerStagesFile, 'utf8'))),
  );
  const stages = course.stages.map((one) => ({ ...one, code: shipped.get(one.id) ?? one.code }));
  const hashed = stages.map(({ id, code }) => `${id}\n${code}`).sort();
  if (saved.runHash !== jsonHash([content, { edition: course.edition, stages: hashed }])) return;
  const { runHash, judgeHash } = courseHashes(content, { ...course, stages });
  saveGrading(reportFolder, { ...saved, runHash, judge: judgeHash });
}
