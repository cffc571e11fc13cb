/**
 * Writes a grade in the format that Gradescope reads from `results.json`
 * (gradescope-autograders.readthedocs.io/en/latest/specs). A student sees `output` at once, but
 * sees `score` only when no test waits for publication.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { durationOf } from '../grade/grade.js';
import { roundPoints } from '../grade/points.js';
import type { GradeView, ItemView } from './grade-view.js';
import { testName } from './platform-results.js';
import { errorLines, faultLines } from './program-faults.js';
import { publicView } from './public-view.js';
import { runNotes } from './run-notes.js';

/** Only staff sees what is `hidden`. */
type Visibility = 'visible' | 'after_published' | 'hidden';

interface ShownText {
  readonly output: string;
  readonly output_format: 'text';
  readonly visibility: Visibility;
}

/** One box in the list of results. */
interface GradescopeTest extends ShownText {
  readonly name: string;
  readonly score: number;
  readonly max_score?: number;
  readonly status?: 'passed' | 'failed';
  readonly tags: readonly string[];
}

interface GradescopeResults extends ShownText {
  readonly score?: number;
  readonly tests: readonly GradescopeTest[];
  readonly execution_time?: number;
  readonly stdout_visibility: 'hidden';
}

const noGradeNote =
  'There is no grade yet. This does not mean 0 points: the teaching staff will decide.';
const openNote = 'Open points are not lost: staff decides about them.';

export function gradescopeResults(view: GradeView): GradescopeResults {
  const shown = publicView(view);
  const results =
    view.score === undefined ? ungradedResults(shown.notGraded) : gradedResults(view, shown);
  const staffLines = [...view.warningsForStaff, ...view.notGradedForStaff];
  const staffTests = staffLines.length > 0 ? [alertOf('For staff', staffLines, 'hidden')] : [];
  const notes = runNotes(shown.reports).map(escapeControlCharacters);
  return {
    ...results,
    tests: [...results.tests, ...staffTests],
    execution_time: Math.round(durationOf(shown.reports) / 1_000),
    output: [...faultLines(shown.reports), results.output, ...notes].join('\n'),
  };
}

function gradedResults(view: GradeView, shown: GradeView): GradescopeResults {
  const { notGraded, scoreText, rubric, open } = shown;
  const lines = [...notGraded, `${scoreText} (${rubric})`, ...(open > 0 ? [openNote] : [])];
  // A deduction stops at a total of 0, so its size can give hidden points away.
  const isHidden = view.items.some((item) => item.isHidden);
  const deductions = view.deductionItems.map((item) => ({ ...item, isHidden }));
  return {
    score: roundPoints(view.earned),
    tests: [...view.items, ...deductions].map((item) => testOf(item, view)),
    ...textOf(lines, 'visible'),
    stdout_visibility: 'hidden',
  };
}

/**
 * Gradescope shows the reason only if the file has a number, so the tests have 0 points, without a
 * maximum. The second test waits for publication, which keeps the total of 0 from the student.
 */
export function ungradedResults(notGraded: readonly string[]): GradescopeResults {
  const [reason = 'the evidence was not sufficient for any item', ...more] = notGraded;
  const lines = [noGradeNote, `Reason: ${reason.replace(/^not graded: /, '')}`, ...more];
  const remedy = 'Staff must run the autograder again, or grade this submission by hand.';
  return {
    tests: [
      alertOf('NOT GRADED', lines, 'visible'),
      alertOf("NOT GRADED: the autograder's total of 0 is not a mark", [remedy], 'after_published'),
    ],
    ...textOf(lines, 'visible'),
    stdout_visibility: 'hidden',
  };
}

/** Gradescope takes a score below the maximum for a failure, so an open item has no maximum. */
function testOf(item: ItemView, { reports }: GradeView): GradescopeTest {
  const { verdict, earned, points, fullExplanation, isHidden } = item;
  const isOpen = verdict === 'unknown';
  const errors = isHidden ? errorLines(reports.filter(({ id }) => id === item.id)) : [];
  return {
    name: testName(item),
    score: roundPoints(earned),
    ...(!isOpen && { max_score: points, status: verdict === 'pass' ? 'passed' : 'failed' }),
    ...textOf(
      [...errors, ...fullExplanation.split('\n')],
      isHidden ? 'after_published' : 'visible',
    ),
    tags: [...(isOpen ? ['open'] : []), ...(item.pointsText === 'advice' ? ['advice'] : [])],
  };
}

/** A red box without points. */
function alertOf(name: string, lines: readonly string[], visibility: Visibility): GradescopeTest {
  return { name, score: 0, status: 'failed', ...textOf(lines, visibility), tags: ['needs-staff'] };
}

function textOf(lines: readonly string[], visibility: Visibility): ShownText {
  const output = lines.map(escapeControlCharacters).join('\n');
  return { output, output_format: 'text', visibility };
}
