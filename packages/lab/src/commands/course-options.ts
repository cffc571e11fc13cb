/** How the subcommands of `course` find their course, and name each other. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { choice, file, unset, type Values } from '@hearsay/common/options/builders';
import {
  type Course,
  courseFileName,
  defaultCourseFile,
  type Edition,
  editions,
  loadCourse,
} from '@hearsay/grader/grade/course-file';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { loaded } from './lab-command.js';
import { isWholePackage } from './package-kind.js';

export const courseOptions = {
  course: file('--course FILE', unset(`${courseFileName}, if it exists`), {
    help: 'course file with the edition, the points and the hidden stages',
  }),
  edition: choice('--edition YEAR', unset("the course's, or 2025"), editions.map(String), {
    help: `edition of the assignment: ${editions.join(', ')}`,
  }),
};

/** @param folder may have a course file of its own. */
export function chosenCourse(values: Values<typeof courseOptions>, folder: string): Course {
  const own = join(folder, courseFileName);
  const path = values.course ?? (existsSync(own) ? own : defaultCourseFile);
  const year = values.edition === undefined ? undefined : (Number(values.edition) as Edition);
  const course = loaded(loadCourse(path, year));
  const { edition } = isWholePackage ? course : loaded(loadCourse(defaultCourseFile));
  if (edition === course.edition) return course;
  const fix = year === undefined ? `correct ${path}` : 'leave out --edition';
  throw new UsageError(`this kit has only the edition ${edition}: ${fix}`);
}

/** A subcommand as this user can paste it in a folder, where npx may not find Hearsay. */
export function courseCommand(words: string, folder = ''): string {
  const typed = typedCommand(`course ${words}`);
  if (typed.startsWith('hearsay')) return typed;
  const launcher = join(projectFolder, isWholePackage ? 'packages/lab/bin' : '', 'hearsay.js');
  return `node ${typedPath(relative(folder, launcher))} course ${words}`;
}
