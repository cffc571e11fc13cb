/**
 * Drafts the adapter of one submission: finds out how it starts, watches it, and learns from that.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { claimPorts } from '@hearsay/cluster/ports/run-ports';
import { failure, type Result, success } from '@hearsay/common/result';
import { adapterSchema } from '../program/adapters/adapter.js';
import { isolated } from '../program/sandbox/namespace.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { codeFolder } from '../program/submission/program-folder.js';
import { readProject } from '../program/submission/project-text.js';
import { type Draft, draftAdapter } from './draft.js';
import { findStart, type StartKeys, withOwnIps } from './find-start.js';
import type { Observation } from './observation.js';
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

/** For three seeds and a peer. */
const startPorts = 4;

/** The error says why the program could not be watched, as lines. */
export async function adaptSubmission(options: AdaptOptions): Promise<Result<Draft, string>> {
  const { folder, onStep } = options;
  const submission = codeFolder(options.submission);
  await mkdir(folder, { recursive: true });
  const files = readProject(submission);
  const { ip, ports, release } = await claimPorts(startPorts);
  const start = await isolated('findStart', findStart, {
    ...options,
    submission,
    folder: join(folder, 'starts'),
    files,
    addresses: ports.map((port) => ({ ip, port })),
    onTry: (command) => onStep(`trying: ${command}`),
  }).finally(release);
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
  const draft = draftAdapter(start.value, observation.value);
  if (!observation.value.pings) return success(draft);
  // `ping` knows no ports, so it tells nodes apart only if each has its own IP.
  const withIps = withOwnIps(start.value, files);
  const again = await watch(withIps, 'watched-again');
  if (!again.ok) return success(draft);
  const second = draftAdapter(withIps, again.value);
  return success(second.knowsDeath || !draft.knowsDeath ? second : draft);
}
