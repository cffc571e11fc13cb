/**
 * Tells which unmet expectations of a graded submission cost points. A scenario checks more than a
 * rubric demands, and staff can decide that a failure costs nothing.
 */

import type { Verdict } from '../judge/check.js';
import { type Outcome, type ScenarioReport, verdictOfAll } from '../run/outcome.js';
import type { Points } from './points.js';
import type { RubricItem } from './rubric.js';

/** What a scenario shows for the points; `advice` if no points depend on what it found. */
export type PointsVerdict = Verdict | 'advice';

export class PointCosts {
  /** For each expectation with points: whether an item that needs it has lost or open points. */
  private readonly areMissing = new Map<string, boolean>();

  private readonly inItems: ReadonlySet<string>;

  constructor(items: readonly (RubricItem & Points)[]) {
    this.inItems = new Set(items.flatMap(({ shownBy }) => shownBy));
    for (const { shownBy, lost, open } of items.filter(({ points }) => points > 0)) {
      for (const reference of shownBy) {
        const isMissing = lost + open > 0 || this.areMissing.get(reference) === true;
        this.areMissing.set(reference, isMissing);
      }
    }
  }

  /** Whether an expectation was not met, or is open, without a cost in points. */
  isFree(scenario: string, { name, verdict }: Outcome): boolean {
    return verdict !== 'pass' && this.areMissing.get(`${scenario}/${name}`) !== true;
  }

  /** Whether an item of the rubric, or its advice, shows the expectation. */
  isInItem(scenario: string, { name }: Outcome): boolean {
    return this.inItems.has(`${scenario}/${name}`);
  }

  /** `pass` if all points of the scenario are earned, whatever else it found. */
  verdictOf({ id, outcomes }: ScenarioReport): PointsVerdict {
    const costly = outcomes.filter((outcome) => !this.isFree(id, outcome));
    if (costly.length === outcomes.length) return verdictOfAll(outcomes.map(verdictIn));
    const hasPoints = outcomes.some(({ name }) => this.areMissing.has(`${id}/${name}`));
    if (!hasPoints) return 'advice';
    return costly.length === 0 ? 'pass' : verdictOfAll(costly.map(verdictIn));
  }
}

function verdictIn({ verdict }: Outcome): Verdict {
  return verdict;
}
