/**
 * Writes a grade in the formats that the classrooms on GitHub read. The writers only rename the
 * fields of the `GradeView`, so all platforms show the same.
 */

import { roundPoints, sumOf } from '../grade/points.js';
import { verdictOfAll } from '../run/outcome.js';
import type { GradeView, ItemView } from './grade-view.js';
import { faultLines } from './program-faults.js';

/** Where a platform knows only passed and failed, the name says that an item is open. */
export function testName({ title, verdict, label, pointsText }: ItemView): string {
  if (label === 'inapplicable') return `OPEN, not applicable: ${title}`;
  if (verdict === 'unknown') return `OPEN: ${title}`;
  return pointsText === 'advice' ? `Advice: ${title}` : title;
}

/** Where a format has only tests, the first unmet one begins with the program's errors. */
function withFaults({ scored, deductionItems, reports }: GradeView): ItemView[] {
  const first = scored.find(({ verdict }) => verdict !== 'pass') ?? scored[0];
  const explanation = [...faultLines(reports), '', first?.explanation].join('\n').trim();
  return [...scored, ...deductionItems].map((item) =>
    item === first ? { ...item, explanation } : item,
  );
}

/** The reporter has no status for an open item, so it becomes an `error`. */
const statuses = { pass: 'pass', fail: 'fail', unknown: 'error' } as const;

/**
 * Writes a grade in the format that the autograding reporter of GitHub Classroom reads from its
 * runners (github.com/classroom-resources/autograding-grading-reporter). A workflow passes it on as
 * the output of a step: `echo "result=$(base64 -w0 classroom.json)" >> "$GITHUB_OUTPUT"`.
 *
 * The content of `classroom.json`. Advice is left out, since one failed test there fails the whole.
 * Without a grade there is no `max_score`: the reporter then skips the runner, where it would turn
 * any other value into a zero.
 */
export function classroomResults(view: GradeView) {
  const { scored, score, possible, notGraded } = view;
  // An item that staff has yet to mark must not fail the workflow of a correct program.
  const isUnmarked = ({ label }: ItemView) => label === 'unmarked';
  const tests = withFaults(view).map((item) => ({
    name: isUnmarked(item) ? testName(item) : item.title,
    status: statuses[isUnmarked(item) ? 'pass' : item.verdict],
    message: [...(item.open > 0 ? notGraded : []), item.explanation].join('\n\n') || null,
    test_code: item.shownBy.join(' '),
    filename: '',
    line_no: 0,
    duration: 0,
    score: roundPoints(item.earned),
  }));
  return {
    version: 1,
    status: statuses[verdictOfAll(scored.filter((item) => !isUnmarked(item)))],
    max_score: score === undefined ? 0 : roundPoints(possible),
    tests,
  };
}

/**
 * Writes a grade in the format that Classroom 50 reads from an autograder
 * (github.com/foundation50/classroom50, schema `classroom50/result/v1`). Its runner says in the
 * environment which submission this is, and overwrites the owner and the times itself.
 *
 * Its points are whole numbers, so all are multiplied if some have decimals.
 *
 * The content of `classroom50.json`; undefined outside of Classroom 50, and without a grade: its
 * runner then reports an error, where it would read any file as a grade.
 */
export function classroom50Results(view: GradeView, environment: NodeJS.ProcessEnv) {
  const { score, reports } = view;
  const { CLASSROOM, ASSIGNMENT, SUBMISSION_TAG, COMMIT_URL, RELEASE_URL } = environment;
  const { OWNER, REVIEW_URL, ASSIGNMENT_TYPE } = environment;
  if (!CLASSROOM || !ASSIGNMENT || !SUBMISSION_TAG || !COMMIT_URL || !RELEASE_URL || !OWNER) {
    return undefined;
  }
  if (score === undefined) return undefined;
  const items = withFaults(view);
  const factor = factorFor(items.flatMap((item) => [item.points, item.earned]));
  const tests = items.map((item) => ({
    'test-name': testName(item),
    passed: item.verdict === 'pass',
    // The format has no negative scores, so a deduction lowers only the total.
    score: Math.max(0, Math.round(item.earned * factor)),
    'max-score': Math.round(item.points * factor),
    output: item.explanation,
  }));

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
    score: Math.max(
      0,
      sumOf(items, ({ earned }) => Math.round(earned * factor)),
    ),
    'max-score': sumOf(tests, (test) => test['max-score']),
    tests,
  };
}

/** The smallest factor that makes all points whole. */
function factorFor(points: readonly number[]): number {
  const isEnough = (factor: number) => points.every((one) => roundPoints(one * factor) % 1 === 0);
  return [1, 10].find(isEnough) ?? 100;
}
