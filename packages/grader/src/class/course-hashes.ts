/**
 * What a saved grade of a course depends on. Another submission, edition or set of stages needs a
 * new run. Other code in a stage does not, because marks change only when staff asks for it.
 */

import type { Course } from '../grade/course-file.js';
import { jsonHash } from './saved-grading.js';

/** @param content the hash of the submission's files. */
export function courseHashes(content: string, course: Course) {
  const ids = course.stages.map(({ id }) => id).sort();
  return { runHash: jsonHash([content, course.edition, ids]), judgeHash: stagesHash(course) };
}

/** Line ends and comments do not count. The bundler writes a stage's source path as a comment. */
export function stagesHash({ stages }: Course): string {
  const linesOf = (code: string) => code.split(/\r?\n/).filter((line) => !/^\s*\/\//.test(line));
  return jsonHash(stages.map(({ id, code }) => [id, ...linesOf(code)].join('\n')).sort());
}
