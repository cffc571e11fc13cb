/**
 * Writes a grade in the format that Gradescope reads from `results.json`
 * (gradescope-autograders.readthedocs.io/en/latest/specs). Gradescope knows only passed and failed,
 * so an open item has no points there, and its name and text say that it is open.
 *
 * A submission without a grade has neither a score nor tests. Gradescope then reports that the
 * autograder failed; a number or an empty list of tests would count as a zero.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { durationOf, formatPoints, roundPoints } from '../grade/points.js';
import type { GradeView, ItemView } from './grade-view.js';

const visibleText = { output_format: 'text', visibility: 'visible' } as const;

/** The content of `results.json`. */
export function gradescopeResults(view: GradeView) {
  const { rubric, score, scoreText, open, items, reports, notGraded } = view;
  const openNote =
    `${formatPoints(open)} more points are open: the evidence was not sufficient, and staff ` +
    'decides about them.';
  const lines =
    score === undefined
      ? noGradeLines(notGraded)
      : [...notGraded, `${scoreText} (${rubric})`, ...(open > 0 ? [openNote] : [])];
  return {
    ...(score !== undefined && { score: roundPoints(score), tests: items.map(testOf) }),
    execution_time: Math.round(durationOf(reports) / 1_000),
    output: lines.map(escapeControlCharacters).join('\n'),
    ...visibleText,
  };
}

/** Says that a missing grade is no zero, and the reason. */
function noGradeLines(notGraded: readonly string[]): string[] {
  const [reason = 'the evidence was not sufficient for any item', ...more] = notGraded;
  return [
    'There is no grade yet. This does not mean 0 points: the teaching staff will decide.',
    `Reason: ${reason.replace(/^not graded: /, '')}`,
    ...more,
  ];
}

/** One box in the student's list. */
function testOf({ title, verdict, earned, points, fullExplanation }: ItemView) {
  const isOpen = verdict === 'unknown';
  const mark = isOpen ? 'OPEN: ' : points === 0 ? 'Advice: ' : '';
  return {
    name: `${mark}${title}`,
    score: roundPoints(earned),
    max_score: points,
    status: verdict === 'pass' ? 'passed' : 'failed',
    output: fullExplanation,
    ...visibleText,
    tags: [...(isOpen ? ['open'] : []), ...(points === 0 ? ['advice'] : [])],
  };
}
