/** The hash under which the results of a run are saved. */

import { jsonHash } from '@hearsay/grader/class/saved-grading';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';

/** Every saved hash covers this constant, so another value would make all classes run again. */
const judge = '0dccaea0bd0726b414417799977d1543507641c384b69c72c5465ab4f549c4c8';

/** What determines how a scenario runs: everything but its title and description. */
export function withoutTexts({ id, scenario }: NamedScenario): unknown {
  const { title, about, ...rest } = scenario;
  return { id, scenario: rest };
}

/** @param content the hash of the submission's files. */
export function runHashOf(
  content: string,
  adapter: unknown,
  scenarios: readonly unknown[],
): string {
  return jsonHash({ content, adapter, scenarios, judge });
}
