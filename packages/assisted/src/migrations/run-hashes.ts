/** The hashes under which earlier versions saved the results of a run. */

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { FormerRunHashes } from '@hearsay/grader/class/migrations/class-folder';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { runHashOf, withoutTexts } from '../grading/run-hash.js';
import type { AdaptedProgram } from '../grading/start-problem.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { asReleased, withTimedFreeze } from './released-scenarios.js';

type Texts = Readonly<Record<string, { readonly title: string; readonly about?: string }>>;

/** Titles and descriptions of scenarios, by path, as they were when `runHash` covered them. */
const formerTextsFile = join(projectFolder, 'packages/lab/migrations/former-scenario-texts.json');

/**
 * The scenarios with their former texts, as the first version hashed them. The ids depend on the
 * folder that the rubric names, so there is one list for each folder of the shipped scenarios.
 */
function withFormerTexts(scenarios: readonly NamedScenario[]): NamedScenario[][] {
  const formerTexts: Texts = JSON.parse(readFileSync(formerTextsFile, 'utf8'));
  const folders = new Set(Object.keys(formerTexts).map(posix.dirname));
  return [...folders].map((folder) =>
    scenarios.map(({ id, scenario }) => ({
      id,
      scenario: { ...scenario, ...formerTexts[posix.join(folder, id)] },
    })),
  );
}

export function formerScenarioHashes(scenarios: readonly NamedScenario[]): FormerRunHashes {
  const released = scenarios.map(asReleased);
  const timed = scenarios.map(withTimedFreeze);
  const forms = [timed, released, released.map(withoutTexts), ...withFormerTexts(released)];
  return (content, program) => {
    const { adapter } = program as AdaptedProgram;
    // The adapters of the first version had no `examples`.
    const { examples, ...formerAdapter } = adapter;
    const adapters = Object.keys(examples).length === 0 ? [adapter, formerAdapter] : [adapter];
    return [
      // Only the hash of the files may have been another.
      runHashOf(content, adapter, scenarios.map(withoutTexts)),
      runHashOf(content, adapter, timed.map(withoutTexts)),
      ...forms.flatMap((hashed) => adapters.map((one) => runHashOf(content, one, hashed))),
    ];
  };
}
