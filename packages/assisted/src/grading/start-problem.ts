/**
 * Distinguishes a program that never started from a bad one. Its adapter may name a wrong path, so
 * it gets no grade, and staff sees which commands were tried and which files the folder contains.
 */

import type { NodeRole } from '@hearsay/common/address';
import type { GradedProgram } from '@hearsay/grader/grade/grading-method';
import { roleOf } from '@hearsay/grader/history/run-event';
import { filesBelow } from '@hearsay/grader/program/submission/program-folder';
import { nodesWith, type ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Adapter } from '../adapters/adapter.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { nodeNamesOf } from '../run/scenario/node-selection.js';
import { adapterMisfit } from '../submission/adapter-files.js';

export interface AdaptedProgram extends GradedProgram {
  readonly adapter: Adapter;
}

/** Files of a submission that are listed. */
const filesMax = 12;

/**
 * Why there is no grade, as lines: the cause, the commands, and the submission's files. Empty if in
 * at least one scenario all seeds and peers that were started began to listen. Nothing has run if
 * the adapter names files that are elsewhere.
 */
export function startProblem(
  reports: readonly ScenarioReport[],
  scenarios: readonly NamedScenario[],
  { adapter, submission }: AdaptedProgram,
): string[] {
  const misfit = reports.length === 0 ? adapterMisfit(submission, adapter) : undefined;
  if (misfit !== undefined) return [`not graded: ${misfit}`];
  const starts = reports.flatMap((report) => nodeStartsOf(report, scenarios));
  const failed = starts.find(({ role }) => !starts.some((one) => one.role === role && one.listens));
  const hasPassed = reports.some(({ outcomes }) =>
    outcomes.some(({ verdict }) => verdict === 'pass'),
  );
  const first = failed?.report ?? reports[0];
  if (first === undefined || (failed === undefined && (starts.length > 0 || hasPassed))) return [];
  const isProgram = first.outcomes.some(({ verdict }) => verdict === 'fail');
  const why = (first.notes[0] ?? first.outcomes[0]?.saw ?? 'no scenario began')
    // The folder of the run is another one by the time that this is read.
    .replace(new RegExp(`[^\\s'"]*/${first.id}/(seed|peer)-\\d+/`, 'g'), '')
    .split('\n');
  if (!isProgram) return [`not graded: ${why[0]}`, ...why.slice(1)];
  const { run } = (failed?.role === 'peer' ? undefined : adapter.seed) ?? adapter.peer;
  return [
    `not graded: it does not start with this adapter: ${why[0]}`,
    ...why.slice(1),
    `tried: ${run.trim()}`,
    `the folder holds ${listFiles(submission)}`,
  ];
}

/** A node of the submission that was started. */
interface NodeStart {
  readonly role: NodeRole;
  readonly listens: boolean;
  readonly report: ScenarioReport;
}

/**
 * The started nodes of a scenario, without the lab's own programs, which say nothing about the
 * submission.
 */
function nodeStartsOf(report: ScenarioReport, scenarios: readonly NamedScenario[]): NodeStart[] {
  const { network } = scenarios.find(({ id }) => id === report.id)?.scenario ?? {};
  const labNodes = new Set(network?.classic && nodeNamesOf(network.classic, network));
  // Seeds that the lab plays listen too, but were never started.
  const listening = new Set(nodesWith(report, 'listening'));
  return nodesWith(report, 'started')
    .filter((node) => !labNodes.has(node))
    .map((node) => ({ role: roleOf(node), listens: listening.has(node), report }));
}

/** The names of the first files, which show if a path is wrong. */
function listFiles(submission: string): string {
  const files = filesBelow(submission);
  if (files.length === 0) return 'nothing that can be read';
  const more = files.length > filesMax ? ', …' : '';
  return files.slice(0, filesMax).join(', ') + more;
}
