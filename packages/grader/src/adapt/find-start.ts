/**
 * Finds out how a submission is built and started by trying it: each guess is run, its prompts are
 * answered, and the ports on which it then listens show whether it was right.
 */
import { mkdir } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address, NodeRole } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { type Adapter, adapterSchema } from '../program/adapters/adapter.js';
import {
  commandWords,
  createInvocation,
  type PlaceholderValues,
  setupFailure,
  trySetup,
} from '../program/adapters/placeholders.js';
import { programEnvironment, resolveInterpreter } from '../program/sandbox/environment.js';
import { waitUntilListening } from '../program/sandbox/listening-ports.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { runOneShotCommand, SandboxedProgram } from '../program/sandbox/sandboxed-program.js';
import { createNodeFolder } from '../program/submission/node-folders.js';
import type { ProjectFiles } from '../program/submission/project-text.js';
import { copySubmission } from '../program/submission/submission-files.js';
import { runnablePerCpu } from '../run/host-load.js';
import { answerFor, isQuestion, type PromptedAnswer } from './answer-prompt.js';
import { guessSeedList, guessStarts, type SeedListGuess } from './project-files.js';

interface RunKeys {
  readonly run: string;
  readonly answers?: readonly PromptedAnswer[];
}

/** The keys of an adapter that say how a program is started. */
export interface StartKeys {
  readonly name: string;
  readonly build?: string;
  readonly seed?: RunKeys;
  readonly peer: RunKeys;
  readonly config?: SeedListGuess;
  readonly 'one-process-for-all-seeds'?: boolean;
  readonly 'chooses-ports'?: boolean;
  readonly 'own-ips'?: boolean;
  readonly replace?: readonly {
    readonly in: string;
    readonly find: string;
    readonly with: string;
  }[];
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
  /** Reports what is being tried. */
  readonly onTry: (what: string) => void;
}

/** Time for a program to listen after its last output, where it has a processor to itself. */
const patienceMs = 4_000;
/** Time without output after which the last words count as a prompt. */
const quietMs = 400;
/** Programs that compile or load much say nothing for a while. */
const silentStartMs = 3_000;
const answersMax = 8;
const pollMs = 100;

/** How one attempt went. */
interface Attempt {
  readonly program: SandboxedProgram;
  readonly listensAt: readonly number[];
  readonly answers: readonly PromptedAnswer[];
  /** The last that it printed. */
  readonly said: string;
}

/** The error says what was tried, as lines. */
export async function findStart(search: StartSearch): Promise<Result<StartKeys, string>> {
  const { files, name, submission, folder, signal } = search;
  const { builds, runs } = guessStarts(files);
  for (const role of ['seed', 'peer'] as const) {
    if (runs[role].length === 0) return failure(`no file looks like a ${role}`);
  }
  const base: StartKeys = {
    name,
    peer: { run: 'x' },
    ...seedListOf(files),
    ...foreignIpsIn(files),
  };
  const tried: string[] = [];
  for (const build of builds.length > 0 ? builds : [undefined]) {
    if (signal.aborted) break;
    const built = await buildCopy(search, build, join(folder, `build-${tried.length + 1}`));
    if (!built.ok) {
      tried.push(built.error);
      continue;
    }
    const finder = new StartFinder(search, built.value, { ...base, ...(build && { build }) });
    const found = await finder.find(runs);
    if (found.ok) return found;
    tried.push(found.error);
  }
  return failure([`${submission} could not be started`, ...tried].join('\n'));
}

async function buildCopy(
  { submission, supervisor, signal, onTry }: StartSearch,
  build: string | undefined,
  folder: string,
): Promise<Result<string, string>> {
  if (build === undefined) return success(submission);
  onTry(build);
  const copied = await copySubmission(submission, folder);
  if (!copied.ok) return failure(copied.error.fix);
  const command = trySetup(() => commandWords(build, { submission: folder, folder }));
  if (!command.ok) return failure(command.error.fix);
  const { limits } = adapterSchema.parse({ name: 'x', peer: { run: 'x' } });
  const output = `${folder}.output.txt`;
  const options = { command: command.value, folder, limits, output };
  const problem = await runOneShotCommand(options, supervisor, signal);
  return problem === undefined ? success(folder) : failure(`${build}\n${problem}`);
}

function seedListOf(files: ProjectFiles): Pick<StartKeys, 'config'> {
  const list = guessSeedList(files);
  return list === undefined ? {} : { config: list };
}

/** Addresses of its authors' machines, which no other machine has. */
function foreignIpsIn(files: ProjectFiles): Pick<StartKeys, 'replace'> {
  const isForeign = (ip: string): boolean =>
    !/^(?:127\.|0\.0\.0\.0|255\.|8\.8\.|1\.1\.1\.1|10\.255\.)/.test(ip);
  const replace = ipsInSources(files, isForeign);
  return replace.length === 0 ? {} : { replace };
}

/** Gives each node an IP of its own, since the `ping` command knows no ports. */
export function withOwnIps(start: StartKeys, files: ProjectFiles): StartKeys {
  const loopback = ipsInSources(files, (ip) => ip === '127.0.0.1');
  return { ...start, 'own-ips': true, replace: [...(start.replace ?? []), ...loopback] };
}

function ipsInSources(
  files: ProjectFiles,
  isMeant: (ip: string) => boolean,
): NonNullable<StartKeys['replace']> {
  return [...files].flatMap(([file, text]) => {
    if (!/\.(?:py|[cm]?js|java|c|cc|cpp|cxx|h|hpp|go)$/i.test(file)) return [];
    // Scripts that only start the nodes have addresses too.
    if (/subprocess|child_process/.test(text) && !/socket|listen/i.test(text)) return [];
    const quoted = [...text.matchAll(/(["'])(\d{1,3}(?:\.\d{1,3}){3})\1/g)].map(
      ([, , ip = '']) => ip,
    );
    return [...new Set(quoted)].filter(isMeant).map((ip) => ({ in: file, find: ip, with: '{ip}' }));
  });
}

class StartFinder {
  private folders = 0;
  private readonly running: SandboxedProgram[] = [];

  constructor(
    private readonly search: StartSearch,
    private readonly built: string,
    private readonly keys: StartKeys,
  ) {}

  /** Starts three seeds, and then a peer. */
  async find(
    runs: Readonly<Record<NodeRole, readonly string[]>>,
  ): Promise<Result<StartKeys, string>> {
    try {
      const seeds = await this.findSeed(runs.seed);
      if (!seeds.ok) return seeds;
      return await this.findPeer(runs.peer, seeds.value);
    } finally {
      await Promise.all(this.running.map((program) => program.end()));
    }
  }

  private get seedAddresses(): readonly Address[] {
    return this.search.addresses.slice(0, 3);
  }

  private async findSeed(runs: readonly string[]): Promise<Result<StartKeys, string>> {
    const tried: string[] = [];
    for (const run of runs) {
      const [first, ...others] = this.seedAddresses as [Address, ...Address[]];
      const attempt = await this.attempt('seed', run, first);
      if (!attempt.ok) {
        tried.push(attempt.error);
        continue;
      }
      const { listensAt, answers } = attempt.value;
      const seed = { run, ...(answers.length > 0 && { answers: [...answers] }) };
      const isForAll = this.seedAddresses.every(({ port }) => listensAt.includes(port));
      const isToldPort = listensAt.includes(first.port);
      const keys = isToldPort ? this.keys : this.withPortReplaced(listensAt, run);
      if (keys === undefined) {
        tried.push(`${run}\n  listens on port ${listensAt.join(', ')} instead of ${first.port}`);
        await attempt.value.program.end();
        continue;
      }
      if (isForAll) return success({ ...keys, seed, 'one-process-for-all-seeds': true });
      if (!isToldPort) await attempt.value.program.end();
      const found = { ...keys, seed };
      for (const address of isToldPort ? others : this.seedAddresses) {
        const other = await this.attempt('seed', run, address, found);
        if (!other.ok) tried.push(other.error);
      }
      return success(found);
    }
    return failure(tried.join('\n'));
  }

  private async findPeer(
    runs: readonly string[],
    keys: StartKeys,
  ): Promise<Result<StartKeys, string>> {
    const address = this.search.addresses[3] as Address;
    const tried: string[] = [];
    for (const run of runs) {
      const attempt = await this.attempt('peer', run, address, keys);
      if (!attempt.ok) {
        tried.push(attempt.error);
        continue;
      }
      const { listensAt, answers } = attempt.value;
      const peer = { run, ...(answers.length > 0 && { answers: [...answers] }) };
      if (listensAt.includes(address.port)) return success({ ...keys, peer });
      const replaced = this.withPortReplaced(listensAt, run, keys);
      if (replaced !== undefined) return success({ ...replaced, peer });
      return success({ ...keys, peer, 'chooses-ports': true });
    }
    return failure(tried.join('\n'));
  }

  /**
   * How long a program may be silent until it counts as waiting for input. One that is told its
   * port may just be slow.
   */
  private silenceBeforeInput(run: string): number {
    const reads = ([, text]: [string, string]): boolean => inputPattern.test(text);
    const isWaiting = !run.includes('{port}') && this.filesStartedBy(run).some(reads);
    return isWaiting ? silentStartMs : Number.POSITIVE_INFINITY;
  }

  /** The file that a command line names and what it uses; all files, if a script starts them. */
  private filesStartedBy(run: string): [file: string, text: string][] {
    const all = [...this.search.files];
    const words = new Set(run.split(/[\s./]+/));
    const nameOf = (file: string): string => basename(file, extname(file));
    const named = all.filter(([file]) => words.has(nameOf(file)));
    if (named.length === 0) return all;
    const used = all.filter(([file]) =>
      named.some(
        ([, text]) => /^\w+$/.test(nameOf(file)) && new RegExp(`\\b${nameOf(file)}\\b`).test(text),
      ),
    );
    return [...new Set([...named, ...used])];
  }

  /** For a program with a port in its source. */
  private withPortReplaced(
    ports: readonly number[],
    run: string,
    keys = this.keys,
  ): StartKeys | undefined {
    for (const [file, text] of this.filesStartedBy(run)) {
      for (const port of ports) {
        const line = text.split(/\r?\n/).find((one) => new RegExp(`\\b${port}\\b`).test(one));
        if (line === undefined) continue;
        const find = line.trim();
        const change = { in: file, find, with: find.replace(String(port), '{port}') };
        return { ...keys, replace: [...(keys.replace ?? []), change] };
      }
    }
    return undefined;
  }

  /** Starts a node and answers its prompts. The error says what it did instead of listening. */
  private async attempt(
    role: NodeRole,
    run: string,
    own: Address,
    keys = this.keys,
  ): Promise<Result<Attempt, string>> {
    const { supervisor, signal, onTry, folder: parent } = this.search;
    if (signal.aborted) return failure('interrupted');
    onTry(run);
    this.folders += 1;
    const folder = join(parent, `${role}-${this.folders}`);
    const seed = { run };
    const adapter = adapterSchema.parse({ ...keys, seed, peer: seed });
    const values = await this.valuesFor(adapter, folder, own);
    if (!values.ok) return values;
    const invocation = trySetup(() => createInvocation(adapter.peer, adapter, values.value));
    if (!invocation.ok) return failure(invocation.error.fix);
    const [word = '', ...words] = invocation.value.command;
    let said = '';
    let idleMs = 0;
    const program = new SandboxedProgram(
      {
        command: [await resolveInterpreter(word, folder), ...words],
        folder,
        environment: programEnvironment(),
        answers: [],
        limits: adapter.limits,
        output: `${folder}.output.txt`,
      },
      supervisor,
      {
        onOutput: (piece) => {
          said = (said + piece.toString()).slice(-2_000);
          idleMs = 0;
        },
      },
    );
    this.running.push(program);
    const answers: PromptedAnswer[] = [];
    const silenceMs = this.silenceBeforeInput(run);
    for (;;) {
      const beganMs = performance.now();
      const ready = await waitUntilListening(program, [own.port], pollMs);
      idleMs += (performance.now() - beganMs) / Math.max(1, runnablePerCpu());
      const at = 'at' in ready ? ready.at.map(({ port }) => port) : [];
      if (ready.kind === 'listening') return success({ program, listensAt: at, answers, said });
      if (ready.kind === 'exited') {
        return failure(`${run}\n  ended: ${said.trim().split('\n').at(-1) || 'without a word'}`);
      }
      const isAsking = said === '' ? idleMs > silenceMs : idleMs > quietMs && isQuestion(said);
      if (isAsking && at.length === 0 && answers.length < answersMax) {
        const answer = answerFor(said, answers);
        const line = trySetup(() => commandWords(`'${answer.type}'`, values.value));
        answers.push(answer);
        program.type(line.ok ? (line.value[0] ?? '') : '');
        said = '';
        idleMs = 0;
      } else if (idleMs > patienceMs) {
        if (at.length > 0) return success({ program, listensAt: at, answers, said });
        await program.end();
        return failure(
          `${run}\n  does not listen: ${said.trim().split('\n').at(-1) || 'it says nothing'}`,
        );
      }
      if (signal.aborted) return failure('interrupted');
      await elapsed(0);
    }
  }

  private async valuesFor(
    adapter: Adapter,
    folder: string,
    { ip, port }: Address,
  ): Promise<Result<PlaceholderValues, string>> {
    await mkdir(folder, { recursive: true });
    const values = { ip, port: String(port), 'seeds-count': String(this.seedAddresses.length) };
    const created = await createNodeFolder({
      ...{ submission: this.built, folder, adapter, values, seeds: this.seedAddresses },
    }).then(success, setupFailure);
    return created.ok ? success({ ...created.value, ...values }) : failure(created.error.fix);
  }
}

/** How programs read what people type. */
const inputPattern =
  /\b(?:raw_)?input\(|sys\.stdin|System\.in\b|\bcin\s*>>|\bscanf\(|getline\(\s*(?:std::)?cin|readline|process\.stdin|os\.Stdin|fmt\.Scan/;
