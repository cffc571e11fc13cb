/** What a reader is told about the conditions of a run. */

import { protectionTexts, type ScenarioReport } from '../run/outcome.js';

/** The warnings about a run, each once. */
export function warningsOf(reports: readonly ScenarioReport[]): string[] {
  const warnings = new Set(reports.flatMap((report) => report.warnings ?? []));
  return [...warnings].map((warning) => `Warning: ${warning}`);
}

/** The sentences about the weakest protection that a run had, and about the stages' random seed. */
export function conditionsOf(reports: readonly ScenarioReport[]): string[] {
  const used = (['none', 'limits', 'namespace'] as const).filter((one) =>
    reports.some(({ protection }) => protection === one),
  );
  const rng = reports[0]?.rng;
  return [
    ...used.slice(0, 1).map((one) => protectionTexts[one]),
    ...(rng === undefined ? [] : [`The stages ran with --rng ${rng}.`]),
  ];
}

/** What each format says about the conditions of the run. */
export function runNotes(reports: readonly ScenarioReport[]): string[] {
  return [...warningsOf(reports), ...conditionsOf(reports)];
}
