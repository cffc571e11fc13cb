/**
 * Calculates a grade from the verdicts of scenarios by a rubric. An item earns its points if all of
 * its expectations are met, and loses them if one is not. If a verdict is unknown, the points stay
 * *open* and staff decides.
 */
import type { Verdict } from '../judge/check.js';
import { type Outcome, type ScenarioReport, verdictOfAll } from '../run/outcome.js';
import type { Rubric, RubricItem } from './rubric.js';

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

/** A decision of staff about one item. */
export interface Correction {
  readonly points: number;
  readonly because: string;
}

/** The grade of one submission. */
export interface Grade {
  /** The name of the submission: that of its folder. */
  readonly submission: string;
  readonly rubric: string;
  readonly items: readonly GradedItem[];
  readonly earned: number;
  /** Points of the undecided items. */
  readonly open: number;
  readonly possible: number;
  readonly reports: readonly ScenarioReport[];
  /** Why there is no grade, as lines (`start-problem.ts`); staff then decides every item. */
  readonly notGraded?: readonly string[];
}

/**
 * Calculates the grade.
 *
 * @param corrections by the item's text. @param notGraded why the verdicts say nothing about the
 * program; empty if they do.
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
  for (const { id, outcomes } of reports) {
    for (const outcome of outcomes)
      outcomesByReference.set(`${id}/${outcome.name}`, { ...outcome, scenario: id });
  }
  const items = rubric.items.map((item): GradedItem => {
    const outcomes = item.shownBy.flatMap((reference) => outcomesByReference.get(reference) ?? []);
    const isWhole = outcomes.length === item.shownBy.length;
    const verdicts = outcomes.map(({ verdict }): Verdict => verdict);
    const verdict = verdictOfAll(isWhole ? verdicts : [...verdicts, 'unknown']);
    const correction = corrections.get(item.item);
    const earned = correction?.points ?? (verdict === 'pass' ? item.points : 0);
    return { ...item, verdict, outcomes, earned, ...(correction && { correction }) };
  });
  const sum = (of: (item: GradedItem) => number) =>
    items.reduce((total, one) => total + of(one), 0);
  const open = sum(({ verdict, correction, points }) =>
    verdict === 'unknown' && correction === undefined ? points : 0,
  );
  return {
    submission,
    rubric: rubric.title,
    items,
    reports,
    earned: sum(({ earned }) => earned),
    open,
    possible: sum(({ points }) => points),
    // When staff has decided every item, there is a grade.
    ...(notGraded.length > 0 && open > 0 && { notGraded }),
  };
}

function withoutVerdicts(report: ScenarioReport): ScenarioReport {
  const outcomes = report.outcomes.map((one) => ({ ...one, verdict: 'unknown' as const }));
  return { ...report, outcomes };
}
