/**
 * Recognizes a saved grade whose hash differs only because its report was worded differently. Such
 * a grade is kept even if its reports can no longer be read.
 */

import { withoutAddedExpectations } from '../../grade/migrations/added-expectations.js';
import { asDraft, type GradingSetup } from '../../report/grading-setup.js';
import { gradingHashOf, gradingVersion } from '../grading-hash.js';
import type { SavedGrading } from '../saved-grading.js';

const samePointsVersions = [5, 6, 7, 8, 9, gradingVersion];

/** Gives such a grade today's hash, and notes that its report must be written again. */
export function upgradePoints(
  saved: SavedGrading | undefined,
  student: string,
  given: GradingSetup,
): SavedGrading | undefined {
  if (saved?.graded === undefined) return saved;
  const { graded } = saved;
  const setup = graded.isDraft ? asDraft(given) : given;
  const weightHash = gradingHashOf(student, setup);
  if (graded.weightHash === weightHash || !hasSamePoints(graded.weightHash, student, setup))
    return saved;
  return { ...saved, graded: { ...graded, weightHash, isReportOutdated: true } };
}

function hasSamePoints(weightHash: string, student: string, setup: GradingSetup): boolean {
  const released = { ...setup, rubric: withoutAddedExpectations(setup.rubric) };
  return [setup, released, withFormerTitles(released)].some((worded) =>
    samePointsVersions.some((version) => weightHash === gradingHashOf(student, worded, version)),
  );
}

/** The setup as it was before its items were reworded. */
function withFormerTitles({ rubric, method, corrections }: GradingSetup): GradingSetup {
  const formerOf = (title: string) =>
    rubric.items.find(({ item }) => item === title)?.formerly?.[0] ?? title;
  const items = rubric.items.map((item) => ({ ...item, item: formerOf(item.item) }));
  const retitled = [...corrections].map(([student, decided]) => {
    return [student, new Map([...decided].map(([title, one]) => [formerOf(title), one]))] as const;
  });
  return { rubric: { ...rubric, items }, method, corrections: new Map(retitled) };
}
