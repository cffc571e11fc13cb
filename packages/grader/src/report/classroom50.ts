/**
 * Writes a grade in the format that Classroom 50 reads from an autograder
 * (github.com/foundation50/classroom50, schema `classroom50/result/v1`). Its runner says in the
 * environment which submission this is, and overwrites the owner and the times itself.
 *
 * Its points are whole numbers, so all are multiplied if some have decimals.
 */

import { roundPoints } from '../grade/points.js';
import type { GradeView } from './grade-view.js';

/**
 * The content of `classroom50.json`; undefined outside of Classroom 50, and without a grade: its
 * runner then reports an error, where it would read any file as a grade.
 */
export function classroom50Results(
  { scored, score, reports }: GradeView,
  environment: NodeJS.ProcessEnv,
) {
  const { CLASSROOM, ASSIGNMENT, SUBMISSION_TAG, COMMIT_URL, RELEASE_URL } = environment;
  const { OWNER, REVIEW_URL, ASSIGNMENT_TYPE } = environment;
  if (!CLASSROOM || !ASSIGNMENT || !SUBMISSION_TAG || !COMMIT_URL || !RELEASE_URL || !OWNER) {
    return undefined;
  }
  if (score === undefined) return undefined;
  const factor = factorFor(scored.flatMap((item) => [item.points, item.earned]));
  const tests = scored.map((item) => ({
    'test-name': item.title,
    passed: item.verdict === 'pass',
    score: Math.round(item.earned * factor),
    'max-score': Math.round(item.points * factor),
    output: item.explanation,
  }));
  const sum = (key: 'score' | 'max-score') => tests.reduce((total, test) => total + test[key], 0);
  const gradedMs = Math.max(0, ...reports.map(({ beganWallMs, tookMs }) => beganWallMs + tookMs));
  return {
    schema: 'classroom50/result/v1',
    classroom: CLASSROOM,
    assignment: ASSIGNMENT,
    assignment_type: ASSIGNMENT_TYPE || 'individual',
    owner: OWNER,
    submission: SUBMISSION_TAG,
    commit: COMMIT_URL,
    release: RELEASE_URL,
    review: REVIEW_URL || COMMIT_URL,
    datetime: `${new Date(gradedMs).toISOString().slice(0, 19)}Z`,
    score: sum('score'),
    'max-score': sum('max-score'),
    tests,
  };
}

/** The smallest factor that makes all points whole. */
function factorFor(points: readonly number[]): number {
  return [1, 10].find((factor) => points.every((one) => isWhole(one * factor))) ?? 100;
}

function isWhole(number: number): boolean {
  return Number.isInteger(roundPoints(number));
}
