/**
 * Finds out how a submission is built and started by trying it: each guess is run, its prompts are
 * answered, and the ports on which it then listens show whether it was right. A guess that nearly
 * works is repaired and tried again.
 */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import type { Address, NodeRole } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { adapterSchema } from '../program/adapters/adapter.js';
import {
  createInvocation,
  fillPlaceholders,
  setupFailure,
} from '../program/adapters/placeholders.js';
import { programEnvironment, resolveInterpreter } from '../program/sandbox/environment.js';
import { waitUntilListening } from '../program/sandbox/listening-ports.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { SandboxedProgram } from '../program/sandbox/sandboxed-program.js';
import { ProgramBuilds } from '../program/submission/build.js';
import { NodeFolders } from '../program/submission/node-folders.js';
import { type ProjectFiles, readProject } from '../program/submission/project-text.js';
import { missingIn, oldRuntimeWarning } from '../program/submission/runtime-needs.js';
import { runnablePerCpu } from '../run/host-load.js';
import { isToldItsRow } from '../run/startup-addresses.js';
import {
  answerFor,
  isLateQuestion,
  isQuestion,
  lastLineOf,
  type PromptedAnswer,
} from './answer-prompt.js';
import { guessBuilds, guessRuns, isSource } from './project-files.js';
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
  /** For three seeds and a peer. */
  readonly addresses: readonly Address[];
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  /** Reports what is being tried, once for each command. */
  readonly onTry: (what: string) => void;
}

/** Times without output, where the program has a processor to itself. */
const idleMsUntil = {
  /** The last words count as a prompt. */
  prompt: 400,
  /** A program that listens has started. */
  started: 800,
  /** A program that was told no port has opened all of its ports. */
  allPorts: 2_000,
  /** A program that says nothing waits for input. */
  silentInput: 3_000,
  /** The lab gives up a guess. The likeliest guess gets three times as long. */
  givenUp: 4_000,
};
const answersMax = 8;
const repairsMax = 4;
const pollMs = 100;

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
  const causes = [missingIn(tried.join('\n')), oldRuntimeWarning(files)].flatMap(
    (one) => one ?? [],
  );
  return failure(
    [[`${submission} could not be started`, ...causes].join(': '), ...tried].join('\n'),
  );
}

/** Gives each node an IP of its own, since the `ping` command knows no ports. */
export function withOwnIps(start: StartKeys, files: ProjectFiles): StartKeys {
  const { replace = [] } = start;
  const isNew = (change: Replacement): boolean =>
    !replace.some((one) => one.in === change.in && one.with === '{seeds}');
  return {
    ...start,
    'own-ips': true,
    replace: [...replace, ...loopbackChanges(files).filter(isNew)],
  };
}

/** How the start of one node went. */
interface Attempt {
  /** With the answers that the program was given. */
  readonly keys: StartKeys;
  readonly folder: string;
  /** The ports on which it listened. */
  readonly ports: readonly number[];
  /** The last that it printed. */
  readonly said: string;
  readonly hasEnded: boolean;
}

/** A program may complain that it lacks its list of seeds, and listen nevertheless. */
const complaintPattern =
  /no such file|FileNotFound|(?:not|error|fail|unable).{0,20}(?:open|read).{0,30}(?:config|file)|config\S* (?:file )?not found|^usage/im;

class StartFinder {
  /** The first command that had each problem. */
  readonly problems = new Map<string, string>();
  private readonly tried = new Set<string>();
  private readonly running: SandboxedProgram[] = [];
  private readonly seeds: readonly Address[];
  private builds: ProgramBuilds | undefined;
  private folders = 0;

  constructor(private readonly search: StartSearch) {
    this.seeds = search.addresses.slice(0, 3);
  }

  /** Builds the program, starts three seeds, and then a peer. */
  async find(build: string | undefined): Promise<StartKeys | undefined> {
    const { name, files, submission } = this.search;
    const replace = portableChanges(files, guessSeedList(files));
    const folder = await this.build(build, replace);
    if (folder === undefined) return undefined;
    // A build may copy the list of seeds into the folder from which the program runs.
    const all = new Map([...readProject(folder), ...files]);
    const config = guessSeedList(all);
    const executables = [...all.keys()].filter((file) => {
      const [now, before] = [folder, submission].map((at) =>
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
    try {
      const seeds = await this.findSeeds(keys, guessRuns(all, 'seed', built));
      return seeds && (await this.findPeer(seeds, guessRuns(all, 'peer', built)));
    } finally {
      await this.endFrom(0);
    }
  }

  /** Returns the folder of the program that can run. */
  private async build(build: string | undefined, replace: Replacement[]) {
    const { submission, supervisor, signal } = this.search;
    this.builds = undefined;
    if (build === undefined) return submission;
    this.announce(build);
    const { limits } = adapterSchema.parse({ name: 'x', peer: { run: 'x' } });
    this.builds = new ProgramBuilds(
      submission,
      build,
      limits,
      this.newFolder(),
      supervisor,
      signal,
    );
    const { ip } = this.seeds[0] as Address;
    const built = await this.builds.folderFor(replace, { ip, seeds: `${ip}:1` });
    if (built.ok) return built.value;
    this.problems.set(built.error.fix.replace(`: ${build}`, ':'), build);
    return undefined;
  }

  private async findSeeds(base: StartKeys, runs: readonly string[]) {
    for (const run of runs) {
      const first = await this.startRepaired('seed', { ...base, seed: { run } }, run === runs[0]);
      const { keys } = first;
      const hasStarted = ({ ports, hasEnded }: Attempt, index: number): boolean =>
        !hasEnded && ports.includes(this.seeds[index]?.port ?? 0);
      if (hasStarted(first, 0)) {
        if (hasStarted(first, 1)) return { ...keys, 'one-process-for-all-seeds': true };
        const others = await Promise.all([1, 2].map((index) => this.start('seed', keys, index)));
        if (others.every((other, index) => hasStarted(other, index + 1))) return keys;
      }
      await this.endFrom(0);
    }
    return undefined;
  }

  private async findPeer(base: StartKeys, runs: readonly string[]) {
    const seedsRunning = this.running.length;
    let doubtful: StartKeys | undefined;
    for (const run of runs) {
      const peer = await this.startRepaired('peer', { ...base, peer: { run } }, run === runs[0]);
      await this.endFrom(seedsRunning);
      if (peer.ports.length === 0) continue;
      const isTold = peer.ports.includes(this.search.addresses[3]?.port ?? 0);
      const keys = isTold ? peer.keys : { ...peer.keys, 'chooses-ports': true };
      if (!peer.hasEnded && !complaintPattern.test(peer.said)) return keys;
      // The first peer of a correct command may crash because it is alone.
      doubtful ??= keys;
    }
    return doubtful;
  }

  /** Starts the first seed or the peer. A repair that makes matters worse is dropped. */
  private async startRepaired(role: NodeRole, keys: StartKeys, isLikeliest: boolean) {
    const before = this.running.length;
    const own = this.search.addresses[role === 'seed' ? 0 : 3] as Address;
    let attempt = await this.start(role, keys, 0, isLikeliest);
    for (let repairs = 0; repairs < repairsMax; repairs += 1) {
      const moved = attempt.ports.includes(own.port) ? undefined : this.withOwnPort(role, attempt);
      const repaired = withMissingFolder(attempt) ?? moved;
      if (repaired === undefined) break;
      await this.endFrom(before);
      const next = await this.start(role, repaired, 0, isLikeliest);
      if (repaired === moved && !next.ports.includes(own.port)) break;
      attempt = next;
    }
    return attempt;
  }

  /** For a program that listens elsewhere: it counts from 0, or has its port in a file. */
  private withOwnPort(role: NodeRole, { keys, ports }: Attempt): StartKeys | undefined {
    const own = JSON.stringify(keys[role]);
    if (own.includes('{number}') && this.seeds.some(({ port }) => ports.includes(port)))
      return { ...keys, [role]: JSON.parse(own.replaceAll('{number}', '{index}')) };
    const settings = [...this.search.files].filter(
      ([file]) =>
        !isSource(file) && /conf|cfg|setting|propert|\.env|^peers?\.\w+$/i.test(basename(file)),
    );
    for (const [file, text] of [...this.codeStartedBy(keys[role]?.run ?? ''), ...settings]) {
      const port = ports
        .map((one) => new RegExp(`\\b${one}\\b`, 'g'))
        .find((one) => text.match(one));
      if (port === undefined) continue;
      const lines = text.split('\n').filter((line) => line.match(port));
      const changes = [...new Set(lines.map((line) => line.trim()))].map((find) => {
        const literal = find.replace(/\{[a-z][a-z-]*\}/g, '{$&}');
        return { in: file, find, with: literal.replace(port, '{port}') };
      });
      // Each node has its own copy of the file, and must read the same entry of it.
      const fixed = JSON.parse(own.replaceAll('{number}', '1')) as RunKeys;
      // These changes come first, since the others may change the same lines.
      const others = (keys.replace ?? []).filter(
        (other) => other.in !== file || !lines.some((line) => other.find.includes(line.trim())),
      );
      return { ...keys, [role]: fixed, replace: [...changes, ...others] };
    }
    return undefined;
  }

  /** The code that a command line names and what that uses; all code, if a script starts it. */
  private codeStartedBy(run: string): [file: string, text: string][] {
    const all = codeIn(this.search.files);
    const wordsOf = (text: string) => new Set(text.split(/[^\w-]+/));
    const among = (words: Set<string>) =>
      all.filter(([file]) => words.has(basename(file, extname(file))));
    const named = among(wordsOf(run));
    const used = among(wordsOf(named.map(([, text]) => text).join(' ')));
    return named.length === 0 ? all : [...new Set([...named, ...used])];
  }

  /** Starts a node, answers its prompts, and notes what it did instead of listening. */
  private async start(role: NodeRole, keys: StartKeys, index: number, isPatient = true) {
    const { run } = keys[role] as RunKeys;
    const own = this.search.addresses[role === 'seed' ? index : 3] as Address;
    const attempt = await this.watchStart(role, keys, own, isPatient).then(success, setupFailure);
    if (!attempt.ok) {
      this.problems.set(attempt.error.fix, run);
      return { keys, folder: '', ports: [], said: '', hasEnded: true };
    }
    const { ports, said, hasEnded } = attempt.value;
    const cause = said.split('\n').findLast((line) => missingIn(line)) ?? lastLineOf(said);
    const where =
      ports.length > 0
        ? `listens on port ${ports.join(', ')} instead of ${own.port}`
        : `does not listen: ${cause || 'it says nothing'}`;
    const problem = hasEnded ? `ended: ${cause || 'without a word'}` : where;
    if ((hasEnded || !ports.includes(own.port)) && !this.problems.has(problem))
      this.problems.set(problem, run);
    return attempt.value;
  }

  /** Throws a `SetupError` if the keys do not fit the submission. */
  private async watchStart(
    role: NodeRole,
    keys: StartKeys,
    own: Address,
    isPatient: boolean,
  ): Promise<Attempt> {
    const { supervisor, signal, submission } = this.search;
    const { run } = keys[role] as RunKeys;
    if (signal.aborted) return { keys, folder: '', ports: [], said: 'interrupted', hasEnded: true };
    this.announce(run);
    const adapter = adapterSchema.parse(keys);
    const isInOrder = role === 'peer' || isToldItsRow(adapter);
    const seeds = isInOrder ? this.seeds : [...new Set([own, ...this.seeds])];
    const folders = new NodeFolders({
      adapter,
      submission,
      supervisor,
      builds: this.builds,
      folder: this.newFolder(),
    });
    const values = await folders.prepare({
      name: `${role} ${Math.max(0, this.seeds.indexOf(own)) + 1}`,
      values: { ip: own.ip, port: `${own.port}`, 'seeds-count': `${seeds.length}` },
      seeds: async () => seeds,
    });
    const { folder = '' } = values;
    const invocation = createInvocation(adapter[role] ?? adapter.peer, adapter, values);
    const [word = '', ...words] = invocation.command;
    const command = [await resolveInterpreter(word, submission), ...words];
    const options = { command, folder, limits: adapter.limits, output: `${folder}.output.txt` };
    let said = '';
    let idleMs = 0;
    const onOutput = (piece: Buffer): void => {
      said = (said + piece.toString()).slice(-2_000);
      idleMs = 0;
    };
    const environment = programEnvironment();
    const program = new SandboxedProgram(
      { ...options, environment, answers: invocation.answers },
      supervisor,
      { onOutput },
    );
    this.running.push(program);
    const answers = [...(keys[role]?.answers ?? [])];
    const isAnswered = answers.length > 0;
    const mayWait =
      !run.includes('{port}') &&
      this.codeStartedBy(run).some(([, code]) => inputPattern.test(code));
    let ports: number[] = [];
    /** The time since the last answer or the last new port, which output does not reset. */
    let steadyMs = 0;
    let startMs = 0;
    while (program.exit === undefined && !signal.aborted) {
      const beganMs = performance.now();
      // No program listens on port 0, so this takes the whole time and returns all ports.
      const ready = await waitUntilListening(program, [0], pollMs);
      const passedMs = (performance.now() - beganMs) / Math.max(1, runnablePerCpu());
      idleMs += passedMs;
      steadyMs += passedMs;
      const at = 'at' in ready ? ready.at.map(({ port }) => port) : [];
      if (at.some((port) => !ports.includes(port))) [ports, steadyMs] = [at, 0];
      if (ports.length === 0) startMs += passedMs;
      const asks = ports.length > 0 ? isLateQuestion : isQuestion;
      const isSilent = mayWait && ports.length === 0 && idleMs > idleMsUntil.silentInput;
      const isAsking = isSilent || (said !== '' && idleMs > idleMsUntil.prompt && asks(said));
      const answer = answerFor(isAsking && isQuestion(said) ? said : '', role, answers);
      const isRepeated = ports.length > 0 && answers.some(({ after }) => after === answer.after);
      if (isAsking && !isAnswered && !isRepeated && answers.length < answersMax) {
        answers.push(answer);
        program.type(fillPlaceholders(answer.type, values));
        [said, idleMs, steadyMs] = ['', 0, 0];
      }
      const isTold = JSON.stringify([run, answers]).includes('{port}');
      const isComplete = isTold || role === 'peer' || ports.length >= seeds.length;
      const settledMs = isComplete ? idleMsUntil.started : idleMsUntil.allPorts;
      if (steadyMs > (ports.length > 0 ? settledMs : idleMsUntil.givenUp * (isPatient ? 3 : 1)))
        break;
    }
    const found = {
      ...keys,
      [role]: { run, ...(answers.length > 0 && { answers }) },
      ...(ports.length > 0 && startMs > idleMsUntil.givenUp && { 'starts-within': '30s' }),
    };
    return { keys: found, folder, ports, said, hasEnded: program.exit !== undefined };
  }

  private announce(command: string): void {
    if (!this.tried.has(command)) this.search.onTry(command);
    this.tried.add(command);
  }

  private newFolder(): string {
    this.folders += 1;
    return join(this.search.folder, `try-${this.folders}`);
  }

  /** Ends the programs that were started after the first `count`. */
  private async endFrom(count: number): Promise<void> {
    await Promise.all(this.running.splice(count).map((program) => program.end()));
  }
}

/** How Python, Node.js, Java and Go name a file that they could not create. */
const missingPathPattern =
  /no such file or directory(?::|, open) '([^']+)'|(\S+)(?: \(|: )no such file or directory/i;

function withMissingFolder({ keys, said, folder }: Attempt): StartKeys | undefined {
  const [, quoted, bare] = missingPathPattern.exec(said) ?? [];
  const path = quoted ?? bare;
  if (path === undefined || !existsSync(folder)) return undefined;
  const missing = relative(folder, dirname(resolve(folder, path)));
  if (missing.startsWith('..') || existsSync(join(folder, missing))) return undefined;
  return { ...keys, ...withFolders(keys.prepare, [missing.replace(/^(?=-)/, './')]) };
}

/** How programs read what people type. */
const inputPattern =
  /\b(?:raw_)?input\(|sys\.stdin|System\.in\b|\bcin\s*>>|\bscanf\(|getline\(\s*(?:std::)?cin|readline|process\.stdin|os\.Stdin|fmt\.Scan|stdin\(\)/;
