/**
 * Tries a guessed start in a small network, and names its worst flaw.
 *
 * A start works if three seeds listen, and a peer runs alone in its process and connects to a seed.
 */
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { NodeRole } from '@hearsay/common/address';
import type { SandboxedProgram } from '@hearsay/grader/program/sandbox/sandboxed-program';
import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import { claimPorts } from '@hearsay/runtime/ports/run-ports';
import { adapterSchema } from '../adapters/adapter.js';
import { isToldItsRow } from '../run/startup-addresses.js';
import type { ProgramRun } from '../submission/node-folders.js';
import type { PromptedAnswer } from './answer-prompt.js';
import { type Attempt, attemptStart, portsOf } from './start-attempt.js';
import { codeIn, type Replacement, type SeedListGuess } from './surroundings.js';

interface RunKeys {
  readonly run: string;
  readonly answers?: readonly PromptedAnswer[];
}

/** The keys of an adapter that say how a program is started. */
export interface StartKeys {
  readonly name: string;
  readonly build?: string;
  readonly prepare?: string;
  readonly seed?: RunKeys;
  readonly peer: RunKeys;
  readonly config?: SeedListGuess;
  readonly 'one-process-for-all-seeds'?: boolean;
  readonly 'chooses-ports'?: boolean;
  readonly 'own-ips'?: boolean;
  readonly relayed?: boolean;
  readonly 'starts-within'?: string;
  readonly replace?: readonly Replacement[];
}

export interface TrialOptions extends Omit<ProgramRun, 'adapter'> {
  readonly files: ProjectFiles;
  readonly signal: AbortSignal;
  /** Whether the command is the likeliest one, which gets more time. */
  readonly isLikeliest: boolean;
}

/** With these flaws, a scenario would not run the network that it describes. The worst is first. */
const fatalFlaws = ['is-down', 'is-elsewhere', 'runs-many', 'is-alone'] as const;
/** These may be the program's habits or defects, so such a start is used if none is better. */
const lesserFlaws = ['complains', 'later-fails', 'chooses-port', undefined] as const;
const flaws = [...fatalFlaws, ...lesserFlaws];

/** How the first node that failed, or else the first node of the tested role, has started. */
export interface Trial extends Attempt {
  readonly role: NodeRole;
  /** The guess, with what the trial has taught. */
  readonly keys: StartKeys;
  readonly flaw: (typeof flaws)[number];
  /** Whether the node listened where it should, and whether on the port of any seed. */
  readonly isAtOwnPort: boolean;
  readonly isAtSeedPort: boolean;
}

/** A better trial has a higher rank. It is negative if the start must not be used. */
export const rankOf = ({ flaw }: Trial): number => flaws.indexOf(flaw) - fatalFlaws.length;

/** A program may complain that it lacks its list of seeds, and listen nevertheless. */
const complaintPattern =
  /no such file|FileNotFound|(?:not|error|fail|unable).{0,20}(?:open|read|load).{0,30}(?:config|file)|config\S* (?:file )?not found|^usage/im;

function flawOf(trial: Omit<Trial, 'flaw'>): Trial['flaw'] {
  const { role, keys, ports, hasEnded, isAtOwnPort } = trial;
  if (ports.length === 0 || (role === 'seed' && hasEnded)) return 'is-down';
  if (role === 'seed' && !isAtOwnPort) return 'is-elsewhere';
  // A peer may have a second port, for example for its liveness requests.
  if (role === 'peer' && ports.length > 2) return 'runs-many';
  // Several seeds in the code must not all become the same one.
  const hasOneSeedTwice = JSON.stringify(keys).split('{seed-port}').length > 2;
  if (role === 'peer' && (!trial.hasReachedSeed || hasOneSeedTwice)) return 'is-alone';
  if (hasEnded || complaintPattern.test(trial.said)) return 'complains';
  return isAtOwnPort ? undefined : 'chooses-port';
}

/** The number of seeds, and also of peers. */
const count = 3;
/** Seeds that vote refuse peers until they have found each other. */
const votersSettleMs = 3_000;

/**
 * Starts the seeds and, to test the peers' command, the peers one after the other. Each trial gets
 * new ports, since many programs cannot listen on a port again at once. Throws a `SetupError`.
 */
export async function tryStart(tested: NodeRole, guess: StartKeys, options: TrialOptions) {
  await mkdir(options.folder, { recursive: true });
  const folder = await mkdtemp(join(options.folder, 'try-'));
  const { ip, ports: claimed, release } = await claimPorts(2 * count);
  const seedPorts = claimed.slice(0, count);
  const running: SandboxedProgram[] = [];
  const start = async (role: NodeRole, guessed: StartKeys, index: number): Promise<Trial> => {
    const port = claimed[role === 'seed' ? index : count + index] as number;
    const adapter = adapterSchema.parse(guessed);
    const isInOrder = role === 'peer' || isToldItsRow(adapter);
    const listed = isInOrder ? seedPorts : [...new Set([port, ...seedPorts])];
    const attempt = await attemptStart({
      ...{ ...options, adapter, role, running, folder, name: `${role} ${index + 1}` },
      values: { ip, port: `${port}`, 'seeds-count': `${count}` },
      seeds: async () => listed.map((one) => ({ ip, port: one })),
      isLikeliest: options.isLikeliest || role !== tested || index > 0,
    });
    const { answers, ports, isSlow } = attempt;
    const keys = {
      ...guessed,
      [role]: { run: guessed[role]?.run, ...(answers.length > 0 && { answers }) },
      ...(isSlow && ports.length > 0 && { 'starts-within': '30s' }),
      ...(seedPorts.every((one) => ports.includes(one)) && { 'one-process-for-all-seeds': true }),
    };
    const isAtSeedPort = seedPorts.some((one) => ports.includes(one));
    const trial = { ...attempt, role, keys, isAtOwnPort: ports.includes(port), isAtSeedPort };
    return { ...trial, flaw: flawOf(trial) };
  };
  const startPeers = async (keys: StartKeys): Promise<Trial> => {
    const first = await start('peer', keys, 0);
    const program = running.at(-1) as SandboxedProgram;
    let { flaw } = first;
    for (let index = 1; index < count && [undefined, 'chooses-port'].includes(flaw); index += 1) {
      const { hasEnded, ports } = await start('peer', first.keys, index);
      if (hasEnded || ports.length === 0) flaw = 'later-fails';
    }
    // A program that runs many peers may pause between them.
    const ports = await portsOf(program, first.ports);
    return ports.length > first.ports.length
      ? { ...first, ports, flaw: 'runs-many' }
      : { ...first, flaw };
  };
  try {
    const first = await start('seed', guess, 0);
    const { keys } = first;
    const others = rankOf(first) >= 0 && !keys['one-process-for-all-seeds'] ? [1, 2] : [];
    const seeds = [first, ...(await Promise.all(others.map((one) => start('seed', keys, one))))];
    const failed = seeds.find((one) => rankOf(one) < 0);
    if (tested === 'seed' || failed !== undefined) return failed ?? first;
    if (codeIn(options.files).some(([, code]) => /consensus|quorum|vote/i.test(code)))
      await elapsed(votersSettleMs);
    return await startPeers(keys);
  } finally {
    await Promise.all(running.map((program) => program.end()));
    release();
  }
}
