/**
 * Writes a grade in the format that the autograding reporter of GitHub Classroom reads from its
 * runners (github.com/classroom-resources/autograding-grading-reporter). A workflow passes it on as
 * the output of a step: `echo "result=$(base64 -w0 classroom.json)" >> "$GITHUB_OUTPUT"`.
 */

import { roundPoints } from '../grade/points.js';
import { verdictOfAll } from '../run/outcome.js';
import type { GradeView } from './grade-view.js';

/** The reporter has no status for an open item, so it becomes an `error`. */
const statuses = { pass: 'pass', fail: 'fail', unknown: 'error' } as const;

/**
 * The content of `classroom.json`. Advice is left out, since one failed test there fails the whole.
 * Without a grade there is no `max_score`: the reporter then skips the runner, where it would turn
 * any other value into a zero.
 */
export function classroomResults({ scored, score, possible, notGraded }: GradeView) {
  const tests = scored.map((item) => ({
    name: item.title,
    status: statuses[item.verdict],
    message: [...(item.open > 0 ? notGraded : []), item.explanation].join('\n\n') || null,
    test_code: item.shownBy.join(' '),
    filename: '',
    line_no: 0,
    duration: 0,
    score: roundPoints(item.earned),
  }));
  return {
    version: 1,
    status: statuses[verdictOfAll(scored.map(({ verdict }) => verdict))],
    max_score: score === undefined ? 0 : roundPoints(possible),
    tests,
  };
}
