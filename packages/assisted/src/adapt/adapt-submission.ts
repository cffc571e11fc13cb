/**
 * Drafts the adapter of one submission: finds out how it starts, watches it, and learns from that.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { confined } from '@hearsay/grader/program/confinement/confined';
import { wouldReveal } from '@hearsay/grader/program/confinement/installed-tools';
import { isolated } from '@hearsay/grader/program/sandbox/namespace';
import { codeFolder } from '@hearsay/grader/program/submission/program-folder';
import { readProject } from '@hearsay/grader/program/submission/project-text';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { system } from '@hearsay/runtime/system/system';
import { adapterSchema } from '../adapters/adapter.js';
import { parseAdapter } from '../adapters/load-adapter.js';
import { runSuite } from '../run/suite-run.js';
import { outsidePathsOf } from '../submission/adapter-files.js';
import { oldRuntimeWarning } from '../submission/runtime-needs.js';
import { type Draft, draftAdapter } from './draft.js';
import { findStart, type StartKeys, withOwnIps } from './find-start.js';
import type { Misfit } from './fit.js';
import { learnMessages } from './learn-messages.js';
import { misfitsIn, rehearsals } from './rehearsal.js';
import { type Death, watchProgram } from './watch.js';

export interface AdaptOptions {
  /** How reports will call the program. */
  readonly name: string;
  readonly submission: string;
  /** For the copies that are run. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly onStep: (what: string) => void;
}

/** The error says why the program could not be watched, as lines. */
export async function adaptSubmission(options: AdaptOptions): Promise<Result<Draft, string>> {
  const { folder, signal, onStep } = options;
  const submission = codeFolder(options.submission);
  await mkdir(folder, { recursive: true });
  const files = readProject(submission);
  const run = { submission, results: [folder], signal };
  const start = await confined(run, (supervisor) =>
    isolated('findStart', findStart, {
      ...options,
      supervisor,
      submission,
      folder: join(folder, 'starts'),
      files,
      onTry: (command) => onStep(`trying: ${command}`),
    }),
  );
  if (!start.ok) return start;
  const watch = async (keys: StartKeys, name: string, death: Death = 'kill') => {
    onStep('watching three seeds and five peers');
    const adapter = adapterSchema.safeParse(keys);
    if (!adapter.success) return failure(adapter.error.message);
    // A draft counts as staff's adapter, but its commands come from the student's files.
    const outside = outsidePathsOf(adapter.data).find(wouldReveal);
    if (outside !== undefined)
      return failure(`its commands name ${outside} outside its folder: write its adapter by hand`);
    const own = { submission, death, adapter: adapter.data, folder: join(folder, name) };
    const seen = await confined(run, (supervisor) =>
      isolated('watchProgram', watchProgram, { ...options, ...own, supervisor }),
    );
    if (!seen.ok) return seen;
    return success({ keys, seen: seen.value, kinds: learnMessages(seen.value).groups });
  };
  const first = await watch(start.value, 'watched');
  if (!first.ok) return first;
  let best = first.value;
  const isReported = best.kinds.has('dead-node');
  if (best.seen.pinged.length > 0) {
    // `ping` knows no ports, so it tells nodes apart only if each has its own IP.
    const again = await watch(withOwnIps(best.keys, files), 'watched-again');
    if (again.ok && (again.value.kinds.has('dead-node') || !isReported)) best = again.value;
  } else if (!isReported && best.kinds.has('gossip') && system.canSuspend) {
    // Some peers forget a neighbor that closes its connection, and report only a silent one.
    const again = await watch(best.keys, 'watched-again', 'suspend');
    if (again.ok && again.value.kinds.has('dead-node')) best = again.value;
  }
  const runtime = oldRuntimeWarning(files);
  const misfits: Misfit[] = runtime === undefined ? [] : [{ part: 'runtime', line: runtime }];
  const draft = draftAdapter(best.keys, best.seen, misfits);
  const more =
    draft.fit.verdict === 'not-fit' ? [] : await rehearse(draft, { ...options, submission });
  if (options.signal.aborted) return failure('interrupted');
  return success(draftAdapter(best.keys, best.seen, [...misfits, ...more]));
}

/** Runs the draft as a graded run would. No failure is repeated, since none costs points. */
async function rehearse({ yaml }: Draft, options: AdaptOptions): Promise<Misfit[]> {
  const { name, submission, folder, signal, onStep } = options;
  const adapter = parseAdapter(`${name}.yaml`, yaml);
  if (!adapter.ok) return [{ part: 'start', line: adapter.error.map(formatProblem).join(' ') }];
  onStep('rehearsing with the draft');
  const reports = await runSuite({
    ...{ adapter: adapter.value, submission, folder, signal, scenarios: rehearsals },
    ...{ callbacks: {}, processesMax: undefined, rng: 1, scored: new Set() },
  });
  return misfitsIn(reports);
}
