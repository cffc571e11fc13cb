/** Adds to the reports of a stored run what today's reports record. */

import { firstErrorIn } from '../../program/sandbox/one-shot-command.js';
import { buildFailed, type ScenarioReport, type StartProblem } from '../../run/outcome.js';
import { addedExpectationsOf } from './added-expectations.js';

export function upgradeReports(reports: readonly ScenarioReport[]): ScenarioReport[] {
  const inferred = reports[0]?.startProblems === undefined ? startProblemsIn(reports) : [];
  return reports.map((report, index) => {
    const predates = addedExpectationsOf(report.id).filter(
      (added) => !report.outcomes.some(({ name }) => name === added),
    );
    return {
      ...report,
      ...(predates.length > 0 && { predates }),
      ...(index === 0 && inferred.length > 0 && { startProblems: inferred }),
    };
  });
}

/** Before 0.4.0, a run did not record which programs never started, but its failures show it. */
function startProblemsIn(reports: readonly ScenarioReport[]): StartProblem[] {
  const failures = reports.flatMap(({ id, outcomes }) =>
    outcomes.flatMap((one) =>
      one.check === 'stage' && one.verdict === 'fail' ? { ...one, id } : [],
    ),
  );
  const unbuilt = failures.find(({ saw }) => saw.startsWith(buildFailed));
  if (unbuilt !== undefined) {
    const error = firstErrorIn(unbuilt.conversation?.slice(0, -1) ?? []) ?? unbuilt.saw;
    return [{ cause: buildFailed, error, isInferred: true }];
  }
  const silent = failures.find(({ id }) => id === 'seed-listens');
  if (silent === undefined) return [];
  return [{ cause: 'the seed does not listen', error: silent.saw, isInferred: true }];
}
