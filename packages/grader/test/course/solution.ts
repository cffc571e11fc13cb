/** Copies of the course's solution, and a way to run stages against them. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { testFolder } from '../../src/course/own-folder.js';
import {
  courseFolder,
  defaultCourseFile,
  type Edition,
  loadCourse,
} from '../../src/grade/course-file.js';
import type { ScenarioReport } from '../../src/run/outcome.js';

export type Change = readonly [file: string, text: string, by: string];

export const withVotes: Change = ['program.yaml', '.py\n', '.py --votes\n'];

export function solutionWith(...changes: readonly Change[]): string {
  const folder = scratchFolder('hearsay solution ');
  cpSync(join(courseFolder, 'solution'), folder, { recursive: true });
  for (const [file, text, by] of changes) {
    const source = readFileSync(join(folder, file), 'utf8');
    if (!source.includes(text)) throw new Error(`${file} lacks ${text}`);
    writeFileSync(join(folder, file), source.replaceAll(text, by));
  }
  return folder;
}

export function courseOf(edition: Edition) {
  const course = loadCourse(defaultCourseFile, edition);
  if (!course.ok) throw new Error(JSON.stringify(course.error));
  return course.value;
}

/** Runs the named stages, or all. Throws if the tester cannot run. */
export async function play(
  submission: string,
  ids?: readonly string[],
  edition: Edition = 2025,
  rng = 1,
) {
  const stages = courseOf(edition).stages.filter(({ id }) => ids?.includes(id) ?? true);
  const { signal } = new AbortController();
  const run = () => testFolder({ submission, edition, stages, rng, signal, onFinish: () => {} });
  // On a busy machine the tester gives no verdict, and tells its user to try again.
  const isBusy = (result: Awaited<ReturnType<typeof run>>) =>
    !result.ok && result.error.includes('too busy');
  let reports = await run();
  for (let attempts = 1; attempts < 3 && isBusy(reports); attempts += 1) reports = await run();
  if (!reports.ok) throw new Error(reports.error);
  if (reports.value.length !== (ids ?? stages).length) throw new Error('a stage has not run');
  return reports.value;
}

/** The conversations of the failed stages, by id. */
export function failuresOf(reports: readonly ScenarioReport[]): Record<string, readonly string[]> {
  const failed = reports.filter(({ outcomes }) => outcomes[0]?.verdict !== 'pass');
  return Object.fromEntries(
    failed.map(({ id, outcomes }) => [id, outcomes[0]?.conversation ?? []]),
  );
}
