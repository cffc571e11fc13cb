/** Upgrades the file of a part of a class as it is read. The part's folder is not changed. */

import { join } from 'node:path';
import type { ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import { withoutTexts } from '@hearsay/assisted/grading/run-hash';
import { asReleased } from '@hearsay/assisted/migrations/released-scenarios';
import { withShippedNames } from '@hearsay/assisted/migrations/shipped-names';
import { success } from '@hearsay/common/result';
import type { ClassShard } from '@hearsay/grader/class/class-shard';
import { stagesHash } from '@hearsay/grader/class/course-hashes';
import { readSavedGrading } from '@hearsay/grader/class/saved-grading';
import type { FoundShard } from '@hearsay/grader/class/shard-file';
import type { RunnableSubmission } from '@hearsay/grader/grade/grading-method';
import { withoutAddedExpectations } from '@hearsay/grader/grade/migrations/added-expectations';
import { stableName } from '@hearsay/grader/grade/rubric';

type Submission = ClassShard['results'][number];

/** Up to version 0.4.0, saved results could have any of these hashes in place of `runHash`. */
type StoredProgram = RunnableSubmission & { readonly earlierRunHashes?: readonly string[] };

/** Throws if the file is damaged. */
export function upgradeShard(stored: FoundShard): FoundShard {
  const { job, folder } = stored;
  if (!job.rubric) return stored;
  const rubric = withShippedNames(job.rubric as ScenarioRubric);
  const results = (stored.results as Submission[]).map((one) => withSavedHash(one, folder));
  return { ...stored, job: { ...job, rubric }, results };
}

function withSavedHash(submission: Submission, folder: string): Submission {
  const { runnable, folderName } = submission;
  if (!runnable.ok) return submission;
  const { earlierRunHashes = [], ...program }: StoredProgram = runnable.value;
  const saved = readSavedGrading(join(folder, 'reports', folderName));
  const runHash = earlierRunHashes.find((hash) => hash === saved?.runHash) ?? program.runHash;
  return { ...submission, runnable: success({ ...program, runHash }) };
}

/** A rubric stays the same when its items and scenarios are reworded or made more exact. */
export function comparableRubric(rubric: ScenarioRubric): unknown {
  const { title, items, course } = withoutAddedExpectations(rubric);
  return {
    title,
    course: course && [course.edition, stagesHash(course)],
    items: items.map((item) => [stableName(item), item.points, item.shownBy]),
    scenarios: course ? [] : rubric.scenarios.map(asReleased).map(withoutTexts),
  };
}
