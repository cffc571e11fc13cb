/** Versions before 0.4.0 did not record which programs never started, but the failures show it. */

import { firstErrorIn } from '../../program/sandbox/one-shot-command.js';
import { buildFailed, type ScenarioReport, type StartProblem } from '../outcome.js';

export function formerStartProblems(reports: readonly ScenarioReport[]): StartProblem[] {
  const failures = reports.flatMap(({ id, outcomes }) =>
    outcomes.flatMap((one) =>
      one.check === 'stage' && one.verdict === 'fail' ? { ...one, id } : [],
    ),
  );
  const unbuilt = failures.find(({ saw }) => saw.startsWith(buildFailed));
  if (unbuilt !== undefined) {
    const error = firstErrorIn(unbuilt.conversation?.slice(0, -1) ?? []) ?? unbuilt.saw;
    return [{ cause: buildFailed, error }];
  }
  const silent = failures.find(({ id }) => id === 'seed-listens');
  return silent === undefined ? [] : [{ cause: 'the seed does not listen', error: silent.saw }];
}
