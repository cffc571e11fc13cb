/**
 * Starts the long test files first, so that none of them runs alone at the end. Vitest does that
 * only if it knows their times from a former run. In a fresh clone it goes by the files' sizes.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** These files take long for their size, mostly because they wait for real programs. */
const longFiles = [
  /\/test\/e2e\/(first-network|course|soak|six-hosts)\.test/,
  /\/test\/released\/(rolling-upgrade|stages)\.test/,
  /\/grader\/test\/course\/(defects|stages)\.test/,
  /\/assisted\/test\/adapt\/find-start\.test/,
];

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const rank = ({ moduleId }: TestSpecification) => {
      if (longFiles.some((pattern) => pattern.test(moduleId))) return 0;
      // A test of whole programs takes longer than a test of one package.
      return /\/packages\/\w+\/test\//.test(moduleId) ? 2 : 1;
    };
    return sorted.toSorted((one, other) => rank(one) - rank(other));
  }
}
