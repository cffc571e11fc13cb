/**
 * What a reader is told about a grade: each item's verdict, points, note and explanation, after the
 * decisions of staff. Every format is written from this view, so all formats say the same.
 * Students read it, so it has no advice for staff.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import {
  type Deduction,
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
import { formatPoints, roundPoints, sumOf } from '../grade/points.js';
import { copyWarningsOf } from '../run/outcome.js';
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
  unmarked: 'open',
  deduction: 'deducted',
} as const;

/** One item. Its title, notes and explanations have their control characters escaped. */
export interface ItemView extends GradedItem, Points {
  readonly title: string;
  /** That of staff, if there is one. An item that has lost some of its points has failed. */
  readonly verdict: Verdict;
  /** The verdict for people: `part` if staff has given a part of the points. */
  readonly label: Verdict | 'part' | 'inapplicable' | 'unmarked' | 'deduction';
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
  /** Each deduction as an item that earns negative points, so that a list of both adds up. */
  readonly deductionItems: readonly ItemView[];
  /** This is undefined if there is no grade. */
  readonly score: number | undefined;
  /** {@link pointsText}, or `no grade`. */
  readonly scoreText: string;
  readonly notGraded: readonly string[];
  /** The same lines with the advice for staff. */
  readonly notGradedForStaff: readonly string[];
  /** The warnings about copies, which `reports` no longer has. */
  readonly warningsForStaff: readonly string[];
  readonly costs: PointCosts<ItemView>;
  readonly replay: Replay | undefined;
}

export function gradeView(given: Grade, replay?: Replay): GradeView {
  const grade = forStudent(given);
  const items = grade.items.map((item) => itemView(item, replay));
  const deductionItems = (grade.deductions ?? []).map(deductionItem);
  const score = hasGrade({ items }) ? grade.earned : undefined;
  return {
    ...grade,
    items,
    scored: items.filter(({ points }) => points > 0),
    deductionItems,
    lost: sumOf([...items, ...deductionItems], ({ lost }) => lost),
    score,
    scoreText: score === undefined ? 'no grade' : pointsText(grade),
    notGraded: (grade.notGraded ?? []).map(escapeControlCharacters),
    notGradedForStaff: (given.notGraded ?? []).map(escapeControlCharacters),
    warningsForStaff: copyWarningsOf(given.reports).map((warning) => `Warning: ${warning}`),
    costs: new PointCosts(items),
    replay,
  };
}

/**
 * `7 of 10 points`. While points are open, that would read as a final mark, so the text is `7
 * points earned, 1 lost, 2 open`.
 */
export function pointsText({ earned, open, possible }: Totals): string {
  if (open === 0) return `${formatPoints(earned)} of ${withUnit(possible)}`;
  const lost = formatPoints(possible - earned - open);
  return `${withUnit(earned)} earned, ${lost} lost, ${formatPoints(open)} open`;
}

function withUnit(points: number): string {
  return `${formatPoints(points)} ${points === 1 ? 'point' : 'points'}`;
}

/** The sentence about open points; none if there are none. */
export function openNotes(open: number): string[] {
  if (open === 1) return ['1 point is open: staff decides about it.'];
  return open > 0 ? [`${formatPoints(open)} points are open: staff decides about them.`] : [];
}

/** A deduction and its reason, on one line. */
export function deductionNote({ points, deducted, because }: Deduction): string {
  const limit = deducted < roundPoints(points) ? ' (the total stops at 0)' : '';
  return `Staff deducted ${withUnit(points)}${limit}: ${oneLine(because)}`;
}

function oneLine(text: string): string {
  return escapeControlCharacters(text.trim().replace(/\s+/g, ' '));
}

function deductionItem(deduction: Deduction): ItemView {
  const title = `Deduction: ${oneLine(deduction.name)}`;
  const note = deductionNote(deduction);
  return {
    item: title,
    title,
    shownBy: [],
    outcomes: [],
    verdict: 'fail',
    label: 'deduction',
    points: 0,
    earned: -deduction.deducted,
    lost: deduction.deducted,
    open: 0,
    pointsText: formatPoints(-deduction.deducted),
    staffNote: note,
    uncheckedNote: undefined,
    explanation: note,
    fullExplanation: note,
  };
}

function itemView(item: GradedItem, replay: Replay | undefined): ItemView {
  const { points, earned, correction, outcomes, shownBy, isMarkedByStaff } = item;
  const decided = earned < points ? 'fail' : 'pass';
  const verdict = correction === undefined ? item.verdict : decided;
  const open = verdict === 'unknown' ? points : 0;
  const share = `${formatPoints(earned)} of ${formatPoints(points)}`;
  const scope = correction?.isRuling ? ' for all programs to which this does not apply' : '';
  const staffNote = correction && `Decided by staff${scope}: ${oneLine(correction.because)}`;
  const openNote = isMarkedByStaff ? 'Staff has not marked this item yet.' : openNotes(open);
  const unchecked = shownBy.length - outcomes.length;
  const why = 'could not be checked, since the scenario did not run.';
  const uncheckedNote = unchecked > 0 ? `${pluralize(unchecked, 'expectation')} ${why}` : undefined;
  const explain = (shown: readonly ItemOutcome[]): string => {
    const texts = shown.map((one) => {
      const evidence = one.evidence.map((event) => `  ${formatEvent(event)}`);
      return [...findingLines(one, replay?.doneBefore(one, one.scenario)), ...evidence].join('\n');
    });
    return [staffNote ?? openNote, texts, uncheckedNote ?? []].flat().join('\n\n');
  };
  const unmet = outcomes.filter((one) => one.verdict !== 'pass');
  const openLabel = isMarkedByStaff ? 'unmarked' : isInapplicable(item) ? 'inapplicable' : verdict;
  const plainLabel = verdict === 'unknown' ? openLabel : verdict;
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
