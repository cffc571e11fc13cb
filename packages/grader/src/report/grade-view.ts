/**
 * What a reader is told about a grade: each item's verdict, points, note and explanation, after the
 * decisions of staff. Every format is written from this view, so all formats say the same.
 * Students read it, so it has no advice for staff.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import {
  type Grade,
  type GradedItem,
  hasGrade,
  type ItemOutcome,
  isInapplicable,
  PointCosts,
  type Points,
  type Totals,
} from '../grade/grade.js';
import type { Replay } from '../grade/grading-method.js';
import { formatPoints, sumOf } from '../grade/points.js';
import type { Verdict } from '../run/verdict.js';
import { findingLines, formatEvent } from './event-text.js';
import { forStudent } from './student-text.js';

/** What each verdict is called in a page or a summary. */
export const verdictWords = {
  pass: 'met',
  fail: 'not met',
  unknown: 'open',
  advice: 'advice',
  part: 'partly met',
  inapplicable: 'not applicable',
} as const;

/** One item. Its title, notes and explanations have their control characters escaped. */
export interface ItemView extends GradedItem, Points {
  readonly title: string;
  /** That of staff, if there is one. An item that has lost some of its points has failed. */
  readonly verdict: Verdict;
  /** The verdict for people: `part` if staff has given a part of the points. */
  readonly label: Verdict | 'part' | 'inapplicable';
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
  /** {@link pointsText}, or `no grade`. */
  readonly scoreText: string;
  readonly notGraded: readonly string[];
  /** The same lines with the advice for staff. */
  readonly notGradedForStaff: readonly string[];
  readonly costs: PointCosts<ItemView>;
  readonly replay: Replay | undefined;
}

export function gradeView(given: Grade, replay?: Replay): GradeView {
  const grade = forStudent(given);
  const items = grade.items.map((item) => itemView(item, replay));
  const score = hasGrade({ items }) ? grade.earned : undefined;
  return {
    ...grade,
    items,
    scored: items.filter(({ points }) => points > 0),
    lost: sumOf(items, ({ lost }) => lost),
    score,
    scoreText: score === undefined ? 'no grade' : pointsText(grade),
    notGraded: (grade.notGraded ?? []).map(escapeControlCharacters),
    notGradedForStaff: (given.notGraded ?? []).map(escapeControlCharacters),
    costs: new PointCosts(items),
    replay,
  };
}

/**
 * `7 of 10 points`. While points are open, that would read as a final mark, so the text is `7
 * points earned, 1 lost, 2 open`.
 */
export function pointsText({ earned, open, possible }: Totals): string {
  const unit = (points: number) => `${formatPoints(points)} ${points === 1 ? 'point' : 'points'}`;
  if (open === 0) return `${formatPoints(earned)} of ${unit(possible)}`;
  const lost = formatPoints(possible - earned - open);
  return `${unit(earned)} earned, ${lost} lost, ${formatPoints(open)} open`;
}

/** The sentence about open points; none if there are none. */
export function openNotes(open: number): string[] {
  if (open === 1) return ['1 point is open: staff decides about it.'];
  return open > 0 ? [`${formatPoints(open)} points are open: staff decides about them.`] : [];
}

function itemView(item: GradedItem, replay: Replay | undefined): ItemView {
  const { points, earned, correction, outcomes, shownBy } = item;
  const decided = earned < points ? 'fail' : 'pass';
  const verdict = correction === undefined ? item.verdict : decided;
  const open = verdict === 'unknown' ? points : 0;
  const share = `${formatPoints(earned)} of ${formatPoints(points)}`;
  const reason = correction?.because.trim().replace(/\s+/g, ' ');
  const scope = correction?.isRuling ? ' for all programs to which this does not apply' : '';
  const staffNote = correction && escapeControlCharacters(`Decided by staff${scope}: ${reason}`);
  const unchecked = shownBy.length - outcomes.length;
  const why = 'could not be checked, since the scenario did not run.';
  const uncheckedNote = unchecked > 0 ? `${pluralize(unchecked, 'expectation')} ${why}` : undefined;
  const explain = (shown: readonly ItemOutcome[]): string => {
    const texts = shown.map((one) => {
      const evidence = one.evidence.map((event) => `  ${formatEvent(event)}`);
      return [...findingLines(one, replay?.doneBefore(one, one.scenario)), ...evidence].join('\n');
    });
    return [staffNote ?? openNotes(open), texts, uncheckedNote ?? []].flat().join('\n\n');
  };
  const unmet = outcomes.filter((one) => one.verdict !== 'pass');
  const plainLabel = verdict === 'unknown' && isInapplicable(item) ? 'inapplicable' : verdict;
  return {
    ...item,
    title: escapeControlCharacters(item.item),
    verdict,
    label: earned > 0 && earned < points ? 'part' : plainLabel,
    open,
    lost: Math.max(0, points - earned - open),
    pointsText: points === 0 ? 'advice' : open > 0 ? `${formatPoints(open)} open` : share,
    staffNote,
    uncheckedNote,
    explanation: explain(unmet),
    fullExplanation: explain(outcomes),
  };
}
