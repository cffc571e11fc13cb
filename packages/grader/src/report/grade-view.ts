/**
 * What a reader is told about a grade: each item's verdict, points, note and explanation, after the
 * decisions of staff. Every format is written from this view, so all formats say the same.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import {
  formatPoints,
  type Grade,
  type GradedItem,
  hasGrade,
  type ItemOutcome,
  PointCosts,
  type Points,
} from '../grade/grade.js';
import type { Verdict } from '../judge/check.js';
import { explanationOf } from './event-text.js';
import { type PlayedProgram, Replay } from './page-replay.js';

/** One item. Its title, notes and explanations have their control characters escaped. */
export interface ItemView extends GradedItem, Points {
  readonly title: string;
  /** That of staff, if there is one. An item that has lost some of its points has failed. */
  readonly verdict: Verdict;
  /** The verdict for people: `part` if staff has given a part of the points. */
  readonly label: Verdict | 'part';
  /** `3 of 5`, `5 open` or `advice`. */
  readonly pointsText: string;
  /** The reason that staff has given, as a sentence on one line. */
  readonly staffNote: string | undefined;
  /** Says how many expectations have no outcome. */
  readonly uncheckedNote: string | undefined;
  /** The notes, and what was done, expected and seen where the lab found a fault or had a doubt. */
  readonly explanation: string;
  /** The same, with the expectations that were met. */
  readonly fullExplanation: string;
}

/** The whole grade. */
export interface GradeView extends Grade, Points {
  readonly items: readonly ItemView[];
  /** The items with points; the others are advice. */
  readonly scored: readonly ItemView[];
  /** This is undefined if there is no grade. */
  readonly score: number | undefined;
  /** `7 of 10 points` or `no grade`. */
  readonly scoreText: string;
  readonly notGraded: readonly string[];
  readonly costs: PointCosts;
  readonly replay: Replay;
}

/** @param program how the submission was run, to say what was done before a failure. */
export function gradeView(grade: Grade, program?: PlayedProgram): GradeView {
  const replay = new Replay(program, grade.reports);
  const items = grade.items.map((item) => itemView(item, replay));
  const score = hasGrade({ items }) ? grade.earned : undefined;
  const scoreText = `${formatPoints(grade.earned)} of ${formatPoints(grade.possible)} points`;
  return {
    ...grade,
    items,
    scored: items.filter(({ points }) => points > 0),
    lost: items.reduce((sum, { lost }) => sum + lost, 0),
    score,
    scoreText: score === undefined ? 'no grade' : scoreText,
    notGraded: (grade.notGraded ?? []).map(escapeControlCharacters),
    costs: new PointCosts(items),
    replay,
  };
}

/** The sentence about open points; none if there are none. */
export function openNotes(open: number): string[] {
  if (open === 1) return ['1 point is open: staff decides about it.'];
  return open > 0 ? [`${formatPoints(open)} points are open: staff decides about them.`] : [];
}

function itemView(item: GradedItem, replay: Replay): ItemView {
  const { points, earned, correction, outcomes, shownBy } = item;
  const decided = earned < points ? 'fail' : 'pass';
  const verdict = correction === undefined ? item.verdict : decided;
  const open = verdict === 'unknown' ? points : 0;
  const share = `${formatPoints(earned)} of ${formatPoints(points)}`;
  const reason = correction?.because.trim().replace(/\s+/g, ' ');
  const staffNote = correction && escapeControlCharacters(`Decided by staff: ${reason}`);
  const unchecked = shownBy.length - outcomes.length;
  const why = 'could not be checked, since the scenario did not run.';
  const uncheckedNote = unchecked > 0 ? `${pluralize(unchecked, 'expectation')} ${why}` : undefined;
  const explain = (shown: readonly ItemOutcome[]): string => {
    const texts = shown.map((one) => explanationOf(one, replay.doneBefore(one, one.scenario)));
    return [staffNote ?? openNotes(open), texts, uncheckedNote ?? []].flat().join('\n\n');
  };
  return {
    ...item,
    title: escapeControlCharacters(item.item),
    verdict,
    label: earned > 0 && earned < points ? 'part' : verdict,
    open,
    lost: Math.max(0, points - earned - open),
    pointsText: points === 0 ? 'advice' : open > 0 ? `${formatPoints(open)} open` : share,
    staffNote,
    uncheckedNote,
    explanation: explain(outcomes.filter((one) => one.verdict !== 'pass')),
    fullExplanation: explain(outcomes),
  };
}
