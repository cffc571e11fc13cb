/** The hash under which the results of a run are saved, and those that earlier versions used. */

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { jsonHash } from '@hearsay/grader/class/saved-grading';
import type { RunHashes } from '@hearsay/grader/grade/grading-method';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { Adapter } from '../adapters/adapter.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { asReleased } from './added-expectations.js';

/**
 * The hash of the judge when a changed judge still required running all submissions again. It stays
 * a constant part of `runHash`, so that results that were saved then are still valid.
 */
const firstJudgeHash = '0dccaea0bd0726b414417799977d1543507641c384b69c72c5465ab4f549c4c8';

/** Titles and descriptions of scenarios, by path, as they were when `runHash` covered them. */
const formerTexts: Readonly<Record<string, { readonly title: string; readonly about?: string }>> =
  JSON.parse(readFileSync(join(projectFolder, 'packages/lab/former-scenario-texts.json'), 'utf8'));

/**
 * The scenarios with their former texts, as the first version hashed them. The ids depend on the
 * folder that the rubric names, so there is one list for each folder of the shipped scenarios.
 */
function withFormerTexts(scenarios: readonly NamedScenario[]): NamedScenario[][] {
  const folders = new Set(Object.keys(formerTexts).map(posix.dirname));
  return [...folders].map((folder) =>
    scenarios.map(({ id, scenario }) => ({
      id,
      scenario: { ...scenario, ...formerTexts[posix.join(folder, id)] },
    })),
  );
}

/** What determines how a scenario runs: everything but its title and description. */
export function withoutTexts({ id, scenario }: NamedScenario): unknown {
  const { title, about, ...rest } = scenario;
  return { id, scenario: rest };
}

/**
 * @param content the hash of the submission's files.
 * @param formerContent that of earlier versions, if it can differ.
 */
export function runHashesOf(
  content: string,
  adapter: Adapter,
  scenarios: readonly NamedScenario[],
  formerContent?: string,
): RunHashes {
  const hashOf = (hashed: readonly unknown[], described: unknown = adapter) =>
    jsonHash({ content, adapter: described, scenarios: hashed, judge: firstJudgeHash });
  const runHash = hashOf(scenarios.map(withoutTexts));
  // The adapters of the first version had no `examples`.
  const { examples, ...formerAdapter } = adapter;
  const adapters = Object.keys(examples).length === 0 ? [adapter, formerAdapter] : [adapter];
  const released = scenarios.map(asReleased);
  const forms = [scenarios, released, released.map(withoutTexts), ...withFormerTexts(released)];
  const hashes = forms.flatMap((hashed) => adapters.map((described) => hashOf(hashed, described)));
  if (formerContent !== undefined) {
    const former = runHashesOf(formerContent, adapter, scenarios);
    hashes.push(former.runHash, ...former.earlierRunHashes);
  }
  const earlierRunHashes = [...new Set(hashes)];
  return { runHash, earlierRunHashes };
}
