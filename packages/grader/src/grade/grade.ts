/**
 * Calculates a grade from the verdicts of scenarios by a rubric. An item earns its points if all of
 * its expectations are met, and loses them if one is not. If a verdict is unknown, the points stay
 * *open* and staff decides. Earned, lost and open points always add up to the possible points.
 * Points that staff deducts count as lost.
 */

import { type Outcome, type ScenarioReport, verdictOfAll } from '../run/outcome.js';
import type { Verdict } from '../run/verdict.js';
import { roundPoints, sumOf } from './points.js';
import { type Rubric, type RubricItem, scoredExpectations, withoutExpectations } from './rubric.js';

/** An expectation together with its scenario. */
export interface ItemOutcome extends Outcome {
  readonly scenario: string;
}

/** The result of one item of a rubric. */
export interface GradedItem extends RubricItem {
  readonly verdict: Verdict;
  readonly outcomes: readonly ItemOutcome[];
  /** Points that it earned. */
  readonly earned: number;
  /** The decision of staff, which overrides the verdict. */
  readonly correction?: Correction;
}

/** A decision of staff about one item, or a deduction. */
export interface Correction {
  readonly points: number;
  readonly because: string;
  /** A ruling is for the whole course, and counts only where its item does not apply. */
  readonly isRuling?: true;
  /** The points of a deduction are taken from the total. Its name is that of no item. */
  readonly isDeduction?: true;
  /** The hash of the hand-in that staff saw, if the correction names it. */
  readonly handIn?: string;
}

/** A deduction as it counts in a grade. */
export interface Deduction {
  readonly name: string;
  /** The points that staff has named. */
  readonly points: number;
  /** These are fewer if the total would otherwise fall below 0. */
  readonly deducted: number;
  readonly because: string;
}

/** The grade of one submission. */
export interface Grade {
  /** The name of the submission: that of its folder. */
  readonly submission: string;
  readonly rubric: string;
  readonly items: readonly GradedItem[];
  readonly deductions?: readonly Deduction[];
  /** The points of all items, less the deductions. */
  readonly earned: number;
  /** Points of the undecided items. */
  readonly open: number;
  readonly possible: number;
  readonly reports: readonly ScenarioReport[];
  /** Why there is no grade, as lines; staff then decides every item. */
  readonly notGraded?: readonly string[];
}

/** The sums of a grade; the rest is lost. */
export type Totals = Pick<Grade, 'earned' | 'open' | 'possible'>;

/**
 * Calculates the grade.
 *
 * @param corrections by the item's title.
 * @param notGraded why the verdicts say nothing about the program; empty if they do.
 */
export function gradeOf(
  submission: string,
  rubric: Rubric,
  allReports: readonly ScenarioReport[],
  corrections: ReadonlyMap<string, Correction> = new Map(),
  notGraded: readonly string[] = [],
): Grade {
  const reports = notGraded.length === 0 ? allReports : allReports.map(withoutVerdicts);
  const outcomesByReference = new Map<string, ItemOutcome>();
  const hasGossiped = reports.some(({ outcomes }) => outcomes.some(showsGossip));
  const all = reports.flatMap(({ id, outcomes }) =>
    outcomes.map((one) => ({ ...one, scenario: id })),
  );
  for (const one of all) {
    const outcome = shownElsewhere(one, all) ?? (hasGossiped ? unlessOnlySlow(one) : one);
    outcomesByReference.set(`${one.scenario}/${one.name}`, outcome);
  }
  chargeCrashesOnce(rubric, outcomesByReference);
  const newer = reports.flatMap(({ id, predates = [] }) => predates.map((name) => `${id}/${name}`));
  const itemsAsRun = withoutExpectations(rubric.items, (reference) => newer.includes(reference));
  const items = itemsAsRun.map((item): GradedItem => {
    const { shownBy } = item;
    const outcomes = shownBy.flatMap((reference) => outcomesByReference.get(reference) ?? []);
    const isWhole = outcomes.length === shownBy.length;
    const verdict = verdictOfAll(isWhole ? outcomes : [...outcomes, { verdict: 'unknown' }]);
    const decision = corrections.get(item.item);
    const takesRuling = notGraded.length === 0 && isInapplicable({ shownBy, outcomes });
    const correction = decision?.isRuling && !takesRuling ? undefined : decision;
    const earned = correction?.points ?? (verdict === 'pass' ? item.points : 0);
    return { ...item, verdict, outcomes, earned, ...(correction && { correction }) };
  });
  const open = items.filter(({ verdict, correction }) => verdict === 'unknown' && !correction);
  const isProgramOpen = open.some(({ points, isMarkedByStaff }) => points > 0 && !isMarkedByStaff);
  return {
    submission,
    rubric: rubric.title,
    items,
    reports,
    ...afterDeductions(items, corrections),
    open: sumOf(open, ({ points }) => points),
    possible: sumOf(items, ({ points }) => points),
    // When staff has decided every item of the program, there is a grade.
    ...(notGraded.length > 0 && isProgramOpen && { notGraded }),
  };
}

export function afterDeductions(
  items: readonly GradedItem[],
  corrections: ReadonlyMap<string, Correction>,
): Pick<Grade, 'earned' | 'deductions'> {
  let earned = sumOf(items, (item) => item.earned);
  const deductions: Deduction[] = [];
  for (const [name, { points, because, isDeduction }] of corrections) {
    if (!isDeduction) continue;
    const deducted = roundPoints(Math.min(points, earned));
    deductions.push({ name, points, deducted, because });
    earned = roundPoints(roundPoints(earned) - deducted);
  }
  return { earned, ...(deductions.length > 0 && { deductions }) };
}

/** Whether an item is open only because its situation cannot arise in the program. */
export function isInapplicable({
  outcomes,
  shownBy,
}: Pick<GradedItem, 'outcomes' | 'shownBy'>): boolean {
  const unmet = outcomes.filter(({ verdict }) => verdict !== 'pass');
  return (
    outcomes.length === shownBy.length &&
    unmet.length > 0 &&
    unmet.every(({ verdict, isNotApplicable }) => verdict === 'unknown' && isNotApplicable)
  );
}

/**
 * The outcome that replaces one whose scenario could not show the rule. If a seed did not
 * understand the grader's report, that of a real peer shows what it does. The misses before a
 * report may be countable only for a frozen node, or only for a killed one. That no report came
 * costs other points.
 */
function shownElsewhere(
  outcome: ItemOutcome,
  all: readonly ItemOutcome[],
): ItemOutcome | undefined {
  const { check, verdict, isUncounted } = outcome;
  const shown = all.find((other) => other.check === check && other.verdict === 'pass');
  if (isUncounted) return shown ?? { ...outcome, verdict: 'unknown' };
  return check === 'removed' && verdict === 'unknown' ? shown : undefined;
}

function showsGossip({ evidence }: Outcome): boolean {
  return evidence.some(
    (one) => one.kind === 'said' && one.message.kind === 'gossip' && one.from.startsWith('peer'),
  );
}

/** Peers that gossip in another scenario only needed more time than this one gave them. */
function unlessOnlySlow(outcome: ItemOutcome): ItemOutcome {
  if (outcome.verdict !== 'fail' || outcome.isIdle !== true) return outcome;
  const doubt = 'the peers begin later than this scenario allows, and do gossip in another one';
  return { ...outcome, verdict: 'unknown', saw: `${doubt}: ${outcome.saw}`, doubt };
}

/**
 * A crash costs only the points of the item that asks for running programs, or else of the first
 * item that it fails. The other items that it spoils stay open.
 */
function chargeCrashesOnce(rubric: Rubric, outcomes: Map<string, ItemOutcome>): void {
  const scored = [...scoredExpectations(rubric)].filter((reference) => outcomes.has(reference));
  const all = scored.map(
    (reference) => [reference, outcomes.get(reference) as ItemOutcome] as const,
  );
  const crashes = all.filter(([, one]) => one.verdict === 'fail' && isCrash(one));
  const [first] = crashes;
  if (first === undefined) return;
  const running = all.filter(([, { check }]) => check === 'keeps-running');
  const [charged, own] = running.find(([, one]) => one.verdict === 'fail') ?? running[0] ?? first;
  for (const [reference, crash] of crashes) {
    const saw = `a crash, which costs its points only once, hid this: ${crash.saw}`;
    outcomes.set(reference, { ...crash, verdict: 'unknown', saw });
  }
  // If the scenarios of that item did not run, it is open, and no other item pays in its place.
  const isAsked = [...scoredExpectations(rubric)].some((one) => one.endsWith('/keeps-running'));
  if (isAsked && running.length === 0) return;
  const { expected } = own;
  outcomes.set(charged, own.verdict === 'fail' ? own : { ...first[1], expected });
}

/** A scenario ends before its expectations if a node exits while it starts. */
function isCrash({ isCrash, isUnseen, evidence }: Outcome): boolean {
  return (
    isCrash ?? (isUnseen === true && evidence.some((one) => one.kind === 'ended' && !one.asked))
  );
}

function withoutVerdicts(report: ScenarioReport): ScenarioReport {
  const outcomes = report.outcomes.map((one) => ({ ...one, verdict: 'unknown' as const }));
  return { ...report, outcomes };
}

/** The points of one item. */
export interface Points {
  readonly earned: number;
  readonly lost: number;
  /** Undecided; staff decides. */
  readonly open: number;
}

type ItemPoints = Points & Pick<RubricItem, 'isMarkedByStaff'>;

/**
 * Whether any points of the program are decided. While all are open there is no grade, since a
 * platform would read 0 points, or those of a written report alone, as one.
 */
export function hasGrade({ items }: { readonly items: readonly ItemPoints[] }): boolean {
  const scored = items.filter(({ earned, lost, open }) => earned + lost + open > 0);
  const tested = scored.filter(({ isMarkedByStaff }) => !isMarkedByStaff);
  return (tested.length > 0 ? tested : scored).some(({ open }) => open === 0);
}

/** Milliseconds in which a scenario was running. Scenarios can overlap, or be days apart. */
export function durationOf(reports: readonly ScenarioReport[]): number {
  let [totalMs, endMs] = [0, Number.NEGATIVE_INFINITY];
  for (const { beganWallMs, tookMs } of reports.toSorted((a, b) => a.beganWallMs - b.beganWallMs)) {
    totalMs += Math.max(0, beganWallMs + tookMs - Math.max(beganWallMs, endMs));
    endMs = Math.max(endMs, beganWallMs + tookMs);
  }
  return totalMs;
}

/** What a scenario shows for the points; `advice` if no points depend on what it found. */
export type PointsVerdict = Verdict | 'advice';

/**
 * Tells which unmet expectations of a graded submission cost points. A scenario checks more than a
 * rubric demands, and staff can decide that a failure costs nothing.
 */
export class PointCosts<Item extends RubricItem & Points = RubricItem & Points> {
  constructor(private readonly items: readonly Item[]) {}

  /** The items of the rubric, and its advice, that show the expectation. */
  itemsShowing(scenario: string, { name }: Outcome): Item[] {
    return this.items.filter(({ shownBy }) => shownBy.includes(`${scenario}/${name}`));
  }

  /** Whether an expectation was not met, or is open, without a cost in points. */
  isFree(scenario: string, outcome: Outcome): boolean {
    const items = this.itemsShowing(scenario, outcome);
    return outcome.verdict !== 'pass' && !items.some(({ lost, open }) => lost + open > 0);
  }

  /** `pass` if all points of the scenario are earned, whatever else it found. */
  verdictOf({ id, outcomes }: ScenarioReport): PointsVerdict {
    const costly = outcomes.filter((outcome) => !this.isFree(id, outcome));
    if (costly.length === outcomes.length) return verdictOfAll(outcomes);
    const items = outcomes.flatMap((outcome) => this.itemsShowing(id, outcome));
    if (items.every(({ points }) => points === 0)) return 'advice';
    return costly.length === 0 ? 'pass' : verdictOfAll(costly);
  }
}
