/**
 * Finds out how a submission is built and started by trying it: each guess is run, its prompts are
 * answered, and the ports on which it then listens show whether it was right. A guess that nearly
 * works is repaired and tried again.
 */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { claimPorts } from '@hearsay/cluster/ports/run-ports';
import type { NodeRole } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { adapterSchema } from '../program/adapters/adapter.js';
import { setupFailure } from '../program/adapters/placeholders.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import type { SandboxedProgram } from '../program/sandbox/sandboxed-program.js';
import { ProgramBuilds } from '../program/submission/build.js';
import { type ProjectFiles, readProject } from '../program/submission/project-text.js';
import { missingIn, oldRuntimeWarning } from '../program/submission/runtime-needs.js';
import { isToldItsRow } from '../run/startup-addresses.js';
import { lastLineOf, type PromptedAnswer } from './answer-prompt.js';
import { guessBuilds, guessRuns, isSource } from './project-files.js';
import { type Attempt, attemptStart } from './start-attempt.js';
import {
  codeIn,
  guessSeedList,
  homesOf,
  loopbackChanges,
  missingFolders,
  portableChanges,
  type Replacement,
  type SeedListGuess,
  withFolders,
} from './surroundings.js';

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
  readonly 'starts-within'?: string;
  readonly replace?: readonly Replacement[];
}

export interface StartSearch {
  readonly name: string;
  readonly files: ProjectFiles;
  readonly submission: string;
  /** A new folder for the copies that are run. */
  readonly folder: string;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  /** Reports what is being tried, once for each command. */
  readonly onTry: (what: string) => void;
}

const seedCount = 3;
const repairsMax = 4;
/** Seeds that vote refuse peers until they have found each other. */
const votersSettleMs = 3_000;

/** The error says what was tried, as lines. */
export async function findStart(search: StartSearch): Promise<Result<StartKeys, string>> {
  const { files, submission, signal } = search;
  for (const role of ['seed', 'peer'] as const) {
    if (guessRuns(files, role).length === 0) return failure(`no file looks like a ${role}`);
  }
  const finder = new StartFinder(search);
  for (const build of guessBuilds(files)) {
    const found = signal.aborted ? undefined : await finder.find(build);
    if (found !== undefined) return success(found);
  }
  const tried = [...finder.problems].map(([problem, command]) => `${command}\n  ${problem}`);
  const cause = missingIn(tried.join('\n')) ?? oldRuntimeWarning(files);
  const first = `${submission} could not be started${cause === undefined ? '' : `: ${cause}`}`;
  return failure([first, ...tried].join('\n'));
}

/** Gives each node an IP of its own, since the `ping` command knows no ports. */
export function withOwnIps(start: StartKeys, files: ProjectFiles): StartKeys {
  const { replace = [] } = start;
  const changes = loopbackChanges(files).filter(
    (change) => !replace.some((one) => one.in === change.in && one.with === '{seeds}'),
  );
  return { ...start, 'own-ips': true, replace: [...replace, ...changes] };
}

/** The attempt that tells how a guess went, with the keys that it has taught. */
interface Trial extends Attempt {
  readonly role: NodeRole;
  readonly keys: StartKeys;
  /** Whether the node listened where it should, or else on the port of another seed. */
  readonly isAtOwnPort: boolean;
  readonly isAtSeedPort: boolean;
}

/** A program may complain that it lacks its list of seeds, and listen nevertheless. */
const complaintPattern =
  /no such file|FileNotFound|(?:not|error|fail|unable).{0,20}(?:open|read|load).{0,30}(?:config|file)|config\S* (?:file )?not found|^usage/im;
/** How programs read what people type. */
const inputPattern = /input\(|stdin|System\.(?:in\b|console)|\bcin\b|\bscanf\(|readline|fmt\.Scan/i;

class StartFinder {
  /** The first command that had each problem. */
  readonly problems = new Map<string, string>();
  private readonly announced = new Set<string>();
  private builds: ProgramBuilds | undefined;
  private folders = 0;

  constructor(private readonly search: StartSearch) {}

  /** Builds the program, and finds the command of the seeds and then that of the peers. */
  async find(build: string | undefined): Promise<StartKeys | undefined> {
    const { name, files, submission, supervisor, signal } = this.search;
    const replace = portableChanges(files, guessSeedList(files));
    const { limits } = adapterSchema.parse({ name, peer: { run: 'x' } });
    this.builds =
      build === undefined
        ? undefined
        : new ProgramBuilds(
            submission,
            this.announce(build),
            limits,
            this.newFolder(),
            supervisor,
            signal,
          );
    const anySeed = { ip: '127.0.0.1', seeds: '127.0.0.1:1' };
    const folder = (await this.builds?.folderFor(replace, anySeed)) ?? success(submission);
    if (!folder.ok) {
      this.problems.set(folder.error.fix.replace(`: ${build}`, ':'), build ?? '');
      return undefined;
    }
    // A build may copy the list of seeds into the folder from which the program runs.
    const all = new Map([...readProject(folder.value), ...files]);
    const config = guessSeedList(all);
    const executables = [...all.keys()].filter((file) => {
      const [now, before] = [folder.value, submission].map((at) =>
        statSync(join(at, file), { throwIfNoEntry: false }),
      );
      const isProgram = all.get(file) === '' && !/\.(?!bin|out|exe)\w+$|CMakeFiles/.test(file);
      // A program that came compiled may not be that of the sources.
      return isProgram && now?.size !== before?.size && ((now?.mode ?? 0) & 0o100) !== 0;
    });
    const built = { executables, homes: homesOf(all, config) };
    const keys: StartKeys = {
      ...{ name, peer: { run: 'x' }, ...(build && { build }), ...(config && { config }) },
      ...withFolders(undefined, missingFolders(all)),
      ...(replace.length > 0 && { replace }),
    };
    const withSeed = await this.findRun('seed', keys, guessRuns(all, 'seed', built));
    return withSeed && this.findRun('peer', withSeed, guessRuns(all, 'peer', built));
  }

  private async findRun(role: NodeRole, base: StartKeys, runs: readonly string[]) {
    let doubtful: StartKeys | undefined;
    for (const run of runs) {
      if (this.search.signal.aborted) return undefined;
      const trial = await this.tryRepaired(role, { ...base, [role]: { run } }, run === runs[0]);
      if (trial?.role !== role || trial.ports.length === 0) continue;
      if (role === 'seed' && (trial.hasEnded || !trial.isAtOwnPort)) continue;
      const keys = trial.isAtOwnPort ? trial.keys : { ...trial.keys, 'chooses-ports': true };
      if (!trial.hasEnded && !complaintPattern.test(trial.said)) return keys;
      // The command may be right nevertheless: some peers crash if they are the first.
      doubtful ??= keys;
    }
    return doubtful;
  }

  /** A repair after which the program no longer listens is dropped. */
  private async tryRepaired(role: NodeRole, keys: StartKeys, isLikeliest: boolean) {
    let trial = await this.tryNetwork(role, keys, isLikeliest);
    for (let count = 0; count < repairsMax && trial !== undefined; count += 1) {
      const last = trial;
      const [repaired] = repairs.flatMap((repair) => repair(last, this.search.files) ?? []);
      const next = repaired && (await this.tryNetwork(role, repaired, isLikeliest));
      if (next === undefined || (last.ports.length > 0 && !next.isAtOwnPort)) break;
      trial = next;
    }
    return trial;
  }

  /**
   * Starts the seeds and, to test the peers' command, one peer. Returns the first trial that
   * failed, or the last. Each guess gets new seeds on new ports: the old seeds would name dead
   * peers, and many programs cannot listen on a port again at once.
   */
  private async tryNetwork(tested: NodeRole, guess: StartKeys, isLikeliest: boolean) {
    const { ip, ports: claimed, release } = await claimPorts(seedCount + 1);
    const seedPorts = claimed.slice(0, seedCount);
    const running: SandboxedProgram[] = [];
    const start = async (role: NodeRole, keys: StartKeys, index: number): Promise<Trial> => {
      const { run } = keys[role] as RunKeys;
      const port = claimed[role === 'seed' ? index : seedCount] as number;
      const adapter = adapterSchema.parse(keys);
      const isInOrder = role === 'peer' || isToldItsRow(adapter);
      const listed = isInOrder ? seedPorts : [...new Set([port, ...seedPorts])];
      this.announce(run);
      const attempt = await attemptStart({
        ...{ ...this.search, adapter, role, running, builds: this.builds },
        name: `${role} ${index + 1}`,
        folder: this.newFolder(),
        values: { ip, port: `${port}`, 'seeds-count': `${seedCount}` },
        seeds: async () => listed.map((one) => ({ ip, port: one })),
        readsInput: codeStartedBy(run, this.search.files).some(([, code]) =>
          inputPattern.test(code),
        ),
        isLikeliest: isLikeliest || role !== tested,
      });
      const { answers, ports, isSlow } = attempt;
      const isAtOwnPort = ports.includes(port);
      const problem = problemOf(attempt);
      if ((attempt.hasEnded || !isAtOwnPort) && !this.problems.has(problem))
        this.problems.set(problem, run);
      const taught = {
        [role]: { run, ...(answers.length > 0 && { answers }) },
        ...(isSlow && ports.length > 0 && { 'starts-within': '30s' }),
        ...(seedPorts.every((one) => ports.includes(one)) && { 'one-process-for-all-seeds': true }),
      };
      const isAtSeedPort = seedPorts.some((one) => ports.includes(one));
      return { ...attempt, role, keys: { ...keys, ...taught }, isAtOwnPort, isAtSeedPort };
    };
    try {
      const first = await start('seed', guess, 0);
      const { keys } = first;
      const isUp = ({ isAtOwnPort, hasEnded }: Trial): boolean => isAtOwnPort && !hasEnded;
      const others = isUp(first) && !keys['one-process-for-all-seeds'] ? [1, 2] : [];
      const seeds = [first, ...(await Promise.all(others.map((one) => start('seed', keys, one))))];
      if (tested === 'seed' || !seeds.every(isUp)) return seeds.find((one) => !isUp(one)) ?? first;
      if (codeIn(this.search.files).some(([, code]) => /consensus|quorum|vote/i.test(code)))
        await elapsed(votersSettleMs);
      return await start('peer', keys, 0);
    } catch (error) {
      this.problems.set(setupFailure(error).error.fix, guess[tested]?.run ?? '');
      return undefined;
    } finally {
      await Promise.all(running.map((program) => program.end()));
      release();
    }
  }

  private announce(command: string): string {
    if (!this.announced.has(command)) this.search.onTry(command);
    this.announced.add(command);
    return command;
  }

  private newFolder(): string {
    this.folders += 1;
    return join(this.search.folder, `try-${this.folders}`);
  }
}

function problemOf({ ports, said, hasEnded }: Attempt): string {
  const cause = said.split('\n').findLast((line) => missingIn(line)) ?? lastLineOf(said);
  if (hasEnded) return `ended: ${cause || 'without a word'}`;
  if (ports.length === 0) return `does not listen: ${cause || 'it says nothing'}`;
  return `listens on port ${ports.join(', ')} instead of the port that it was given`;
}

/** The code that a command line names and what that uses; all code, if a script starts it. */
function codeStartedBy(run: string, files: ProjectFiles): [file: string, code: string][] {
  const all = codeIn(files);
  const namedIn = (text: string) => {
    const words = new Set(text.split(/[^\w-]+/));
    return all.filter(([file]) => words.has(basename(file, extname(file))));
  };
  const named = namedIn(run);
  const used = namedIn(named.map(([, code]) => code).join(' '));
  return named.length === 0 ? all : [...new Set([...named, ...used])];
}

/** Each returns better keys if it knows what went wrong. The first that does is tried. */
const repairs: readonly ((trial: Trial, files: ProjectFiles) => StartKeys | undefined)[] = [
  withMissingFolder,
  withOneSeed,
  withIndex,
  withOnePeer,
  withToldPort,
];

/** How Python, Node.js, Java and Go name a file that they could not create. */
const missingPathPattern =
  /no such file or directory(?::|, open) '([^']+)'|(\S*\/\S+)(?: \(|: )no such file or directory/i;

function withMissingFolder({ keys, said, folder }: Trial): StartKeys | undefined {
  const [, quoted, path = quoted] = missingPathPattern.exec(said) ?? [];
  const missing = relative(folder, dirname(resolve(folder, path ?? 'file')));
  if (/^[.-]/.test(missing) || existsSync(join(folder, missing))) return undefined;
  return { ...keys, ...withFolders(keys.prepare, [missing]) };
}

/** A program that asks how many seeds to run, and then for each port, is told to run one. */
function withOneSeed({ role, keys, answers }: Trial): StartKeys | undefined {
  const [, second] = answers.filter(({ type }) => type.includes('{port}'));
  if (second === undefined || !answers.some(({ type }) => type === '{seeds-count}'))
    return undefined;
  const once = answers.slice(0, answers.indexOf(second));
  return withField(
    { ...keys, [role]: { ...keys[role], answers: once } },
    role,
    '{seeds-count}',
    '1',
  );
}

/** A seed that takes the row of another seed counts from 0. */
function withIndex({ role, keys, isAtOwnPort, isAtSeedPort }: Trial): StartKeys | undefined {
  const isCounted = JSON.stringify(keys[role]).includes('{number}');
  return isCounted && isAtSeedPort && !isAtOwnPort
    ? withField(keys, role, '{number}', '{index}')
    : undefined;
}

/** A program that runs a peer for each row of a file gets a file with one row. */
function withOnePeer({ role, keys, ports }: Trial, files: ProjectFiles): StartKeys | undefined {
  const portIn = (row: string) => ports.find((port) => new RegExp(`\\b${port}\\b`).test(row));
  for (const [file, text] of role === 'peer' && ports.length > 1 ? files : []) {
    const rows = text.trimEnd().split('\n');
    const [first, second] = rows.filter(portIn);
    if (!/^peers?\b/i.test(basename(file)) || isSource(file) || !first || !second) continue;
    const find = rows.slice(rows.findIndex((row) => /\d{4}/.test(row))).join('\n');
    const change = { in: file, find, with: first.trim().replace(`${portIn(first)}`, '{port}') };
    return { ...keys, replace: [change, ...(keys.replace ?? []).filter((one) => one.in !== file)] };
  }
  return undefined;
}

function withField(keys: StartKeys, role: NodeRole, field: string, text: string): StartKeys {
  const { run, answers } = keys[role] as RunKeys;
  const typed = answers?.map(({ after, type }) => ({ after, type: type.replace(field, text) }));
  return { ...keys, [role]: { run: run.replace(field, text), ...(typed && { answers: typed }) } };
}

/** How a program lets the system or chance choose its port. */
const chosenPortPatterns = [
  /(?<=\.bind\(\([^,]{1,40}, *|ServerSocket\(|htons\(|\.listen\()0(?=[,)])/g,
  /(?:random\.)?rand(?:int|range)\(\d{4,5}, *\d{4,5}\)/g,
  /(?<=port *:?= *)0(?![\w.])/gi,
];

/** A port in the code or in a settings file is replaced, and so is a seed's own choice. */
function withToldPort(trial: Trial, files: ProjectFiles): StartKeys | undefined {
  const { role, keys, ports } = trial;
  if (trial.isAtOwnPort || ports.length === 0) return undefined;
  const isSettings = (file: string): boolean =>
    !isSource(file) && /conf|cfg|setting|propert|\.env|^peers?\.\w+$/i.test(basename(file));
  const settings = [...files].filter(([file]) => isSettings(file));
  const texts = [...codeStartedBy(keys[role]?.run ?? '', files), ...settings];
  const literals = ports.toSorted((a, b) => a - b).map((port) => new RegExp(`\\b${port}\\b`, 'g'));
  for (const port of role === 'seed' ? [...literals, ...chosenPortPatterns] : literals) {
    const [file, text] = texts.find(([, one]) => one.match(port)) ?? [];
    if (file === undefined || text === undefined) continue;
    const lines = text.split('\n').flatMap((line) => (line.match(port) ? line.trim() : []));
    const changes = [...new Set(lines)].map((find) => {
      const literal = find.replace(/\{[a-z][a-z-]*\}/g, '{$&}');
      return { in: file, find, with: literal.replace(port, '{port}') };
    });
    const others = (keys.replace ?? []).filter(
      (other) => other.in !== file || !lines.some((line) => other.find.includes(line)),
    );
    // Each node has its own copy of the file, so all read the same entry. The new changes come
    // first, since the others may change the same lines.
    return { ...withField(keys, role, '{number}', '1'), replace: [...changes, ...others] };
  }
  return undefined;
}
