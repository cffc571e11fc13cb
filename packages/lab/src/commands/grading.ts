/** The options and inputs that the commands of the grader share. */

import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { count, described, file, flag, option, unset } from '@hearsay/common/options/builders';
import { path } from '@hearsay/common/options/parsers';
import { findCourseFolder, followsContract } from '@hearsay/grader/course/program-file';
import {
  courseFileName,
  defaultCourseFile,
  isCourseFile,
  loadCourse,
} from '@hearsay/grader/grade/course-file';
import type { Rubric } from '@hearsay/grader/grade/rubric';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { loaded, rngOption } from './lab-command.js';

const shippedPattern = /^(scenarios|adapters|rubrics|course|packages[/\\]lab)([/\\]|$)/;

/**
 * Finds the scenarios, adapters and rubrics that come with Hearsay, so that `scenarios/gossip.yaml`
 * also works outside of the checkout. If the user has a file of that name, it is preferred.
 */
export function ownOrShipped(typed: string): string {
  const shipped = join(projectFolder, typed);
  if (!shippedPattern.test(typed) || existsSync(typed) || !existsSync(shipped)) return typed;
  return shipped;
}

const parseShipped = (text: string) => path(ownOrShipped(text));

/** A path whose default is always the one that comes with Hearsay. */
export function shippedOption(usage: `--${string}`, shipped: string, help: string) {
  return option(usage, described(shipped, join(projectFolder, shipped)), parseShipped, { help });
}

export function adapterOption(
  defaultText = "the submission's own adapter.yaml",
  help = 'adapter: how to start the program and read its output',
) {
  return option('--adapter FILE', unset(defaultText), parseShipped, { help });
}

export const rubricOption = shippedOption(
  '--rubric FILE',
  'rubrics/2025.yaml',
  'rubric with the requirements and their points',
);

export function rubricOrCourseOption(describe = (text: string) => text) {
  const defaultText = describe(rubricOption.fallbackText);
  return option('--rubric FILE', unset(defaultText), parseShipped, {
    help: `rubric or course file; without adapters, ./${courseFileName} is found by itself`,
  });
}

/**
 * The course file that is meant if neither a rubric nor an adapter is named: that of the current
 * folder, or else the default one if a submission follows the contract and none has an adapter.
 */
export async function impliedCourse(
  adapter: string | undefined,
  submissions: readonly string[],
): Promise<string | undefined> {
  if (adapter !== undefined) return undefined;
  const some = async (test: (folder: string) => Promise<unknown>) =>
    (await Promise.all(submissions.map(test))).some(Boolean);
  const [hasAdapter, hasContract] = [await some(ownAdapterFile), await some(followsContract)];
  if (hasContract ? existsSync(courseFileName) : !hasAdapter && isCourseFile(courseFileName))
    return courseFileName;
  if (!hasContract || hasAdapter) return undefined;
  const { edition } = loaded(loadCourse(defaultCourseFile));
  for (const folder of submissions) {
    const own = loadCourse(join(await findCourseFolder(folder), courseFileName));
    if (!own.ok || own.value.edition === edition) continue;
    const fix = `write your \`edition\` into ${courseFileName}, or name a file with --rubric`;
    throw new UsageError(`a submission was written for the edition ${own.value.edition}: ${fix}`);
  }
  return defaultCourseFile;
}

export function refuseAdapter({ course }: Rubric, adapter: string | undefined): void {
  if (course !== undefined && adapter !== undefined)
    throw new UsageError('the stages of a course need no adapter: leave out --adapter');
}

export function correctionsOption(defaultText: string) {
  return file('--corrections FILE', unset(defaultText), { help: 'corrections by staff' });
}

export const quickOption = flag('--quick', {
  help: 'a draft: failures are not confirmed by a second run',
});

export const gradingRngOption = option('--rng N', unset(rngOption.fallbackText), rngOption.parse, {
  help: `${rngOption.help}; a course file can set it too`,
});

export const runsOption = file('--runs-dir DIR', 'runs', {
  help: 'folder for the reports, with a subfolder for each run',
});

export const processesOption = count(
  '--processes N',
  unset('depends on the machine'),
  [1, 2_000, 40],
  {
    help: 'maximum number of processes at once',
  },
);

export function isFolder(given: string): boolean {
  return existsSync(given) && statSync(given).isDirectory();
}

/** The absolute path of a submission. Throws a {@link UsageError}. */
export function submissionFolder(given: string): string {
  if (isFolder(resolve(given))) return resolve(given);
  throw new UsageError(`${given} is not a folder: name the folder of the submission`);
}
