/**
 * Drafts the adapter of one submission: finds out how it starts, watches it, and learns from that.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { adapterSchema } from '../program/adapters/adapter.js';
import { parseAdapter } from '../program/adapters/load-adapter.js';
import { isolated } from '../program/sandbox/namespace.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { codeFolder } from '../program/submission/program-folder.js';
import { readProject } from '../program/submission/project-text.js';
import { oldRuntimeWarning } from '../program/submission/runtime-needs.js';
import { runSuite } from '../run/suite-run.js';
import { formatProblem } from '../yaml/problem.js';
import { type Draft, draftAdapter } from './draft.js';
import { findStart, type StartKeys, withOwnIps } from './find-start.js';
import type { Misfit } from './fit.js';
import type { Observation } from './observation.js';
import { guestProblemIn, rehearsal } from './rehearsal.js';
import { watchProgram } from './watch.js';

export interface AdaptOptions {
  /** How reports will call the program. */
  readonly name: string;
  readonly submission: string;
  /** For the copies that are run. */
  readonly folder: string;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  readonly onStep: (what: string) => void;
}

/** The error says why the program could not be watched, as lines. */
export async function adaptSubmission(options: AdaptOptions): Promise<Result<Draft, string>> {
  const { folder, onStep } = options;
  const submission = codeFolder(options.submission);
  await mkdir(folder, { recursive: true });
  const files = readProject(submission);
  const start = await isolated('findStart', findStart, {
    ...options,
    submission,
    folder: join(folder, 'starts'),
    files,
    onTry: (command) => onStep(`trying: ${command}`),
  });
  if (!start.ok) return start;
  const watch = async (keys: StartKeys, name: string): Promise<Result<Observation, string>> => {
    onStep('watching three seeds and five peers');
    const adapter = adapterSchema.safeParse(keys);
    if (!adapter.success) return failure(adapter.error.message);
    const watched = { ...options, submission, adapter: adapter.data };
    return isolated('watchProgram', watchProgram, { ...watched, folder: join(folder, name) });
  };
  const observation = await watch(start.value, 'watched');
  if (!observation.ok) return observation;
  let best = { keys: start.value, seen: observation.value };
  if (best.seen.pings) {
    // `ping` knows no ports, so it tells nodes apart only if each has its own IP.
    const keys = withOwnIps(best.keys, files);
    const again = await watch(keys, 'watched-again');
    const isBetter = (seen: Observation): boolean =>
      draftAdapter(keys, seen).knowsDeath || !draftAdapter(best.keys, best.seen).knowsDeath;
    if (again.ok && isBetter(again.value)) best = { keys, seen: again.value };
  }
  const runtime = oldRuntimeWarning(files);
  const misfits: Misfit[] = runtime === undefined ? [] : [{ part: 'runtime', line: runtime }];
  const draft = draftAdapter(best.keys, best.seen, misfits);
  if (draft.fit.verdict === 'not-fit') return success(draft);
  const more = await rehearse(draft, { ...options, submission });
  if (options.signal.aborted) return failure('interrupted');
  return success(more ? draftAdapter(best.keys, best.seen, [...misfits, more]) : draft);
}

/** Runs the draft as a graded run would, with the lab's guest in the network. */
async function rehearse({ yaml }: Draft, options: AdaptOptions): Promise<Misfit | undefined> {
  const { name, submission, folder, signal, onStep } = options;
  const adapter = parseAdapter(`${name}.yaml`, yaml);
  if (!adapter.ok) return { part: 'start', line: adapter.error.map(formatProblem).join(' ') };
  onStep("rehearsing the lab's guest");
  const [report] = await runSuite({
    ...{ adapter: adapter.value, submission, folder, signal, scenarios: [rehearsal] },
    ...{ callbacks: {}, processesMax: undefined, rng: 1 },
  });
  const problem = report && guestProblemIn(report);
  if (problem === undefined) return undefined;
  return { part: 'guest', line: `The lab's guest could not join the network: ${problem}` };
}
