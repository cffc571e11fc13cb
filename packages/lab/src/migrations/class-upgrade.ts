/** Chooses the upgrade of a class's folder by the kind of its rubric. */

import type { ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import type { ClassUpgrade } from '@hearsay/grader/class/grade-class';
import { classUpgrade, courseUpgrade } from '@hearsay/grader/class/migrations/class-folder';
import type { Rubric } from '@hearsay/grader/grade/rubric';

export async function classUpgradeFor(rubric: Rubric): Promise<ClassUpgrade> {
  if (rubric.course !== undefined) return courseUpgrade(rubric.course);
  // Assisted grading is large, so it is loaded only for a rubric of scenarios.
  const { formerScenarioHashes } = await import('@hearsay/assisted/migrations/run-hashes');
  return classUpgrade(formerScenarioHashes((rubric as ScenarioRubric).scenarios));
}
