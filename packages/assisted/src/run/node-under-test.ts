/**
 * A program of the submission, across restarts, with its log files. It runs one seed or peer, or
 * all seeds at once.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Address, NodeRole } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import type { NodeName } from '@hearsay/grader/history/run-event';
import { brakeLibrary } from '@hearsay/grader/program/sandbox/brake';
import {
  mayHoldBackOutput,
  programEnvironment,
  resolveInterpreter,
} from '@hearsay/grader/program/sandbox/environment';
import { callerVariable, type FakePing } from '@hearsay/grader/program/sandbox/fake-ping';
import {
  type Readiness,
  waitUntilListening,
} from '@hearsay/grader/program/sandbox/listening-ports';
import { LogFollower } from '@hearsay/grader/program/sandbox/log-follower';
import {
  machineFaultIn,
  memoryKills,
  reportsPortInUse,
} from '@hearsay/grader/program/sandbox/machine-fault';
import type { OutputLine } from '@hearsay/grader/program/sandbox/output-recorder';
import { SandboxedProgram } from '@hearsay/grader/program/sandbox/sandboxed-program';
import { SetupError, setupFailure } from '@hearsay/grader/program/setup-error';
import { type ProjectFiles, readProject } from '@hearsay/grader/program/submission/project-text';
import { ErrorReader } from '@hearsay/grader/run/error-reader';
import { connectionPorts } from '@hearsay/runtime/ports/port-state';
import { programOf } from '../adapters/adapter.js';
import type { LogReader } from '../adapters/log-reader.js';
import {
  createInvocation,
  type Invocation,
  type PlaceholderValues,
} from '../adapters/placeholders.js';
import type { NodeFolders, ProgramRun } from '../submission/node-folders.js';
import type { EventRecorder } from './event-recorder.js';
import type { SharedFiles } from './guests/shared-files.js';
import { sharesFiles } from './startup-addresses.js';

/** On a busy machine, the start timeout is extended by at most this factor. */
const startTimeoutFactorMax = 6;

/** What all nodes of a run share. */
export interface RunContext extends ProgramRun {
  readonly nodeFolders: NodeFolders;
  readonly ping: FakePing;
  readonly recorder: EventRecorder;
  readonly logReader: LogReader;
  readonly files: SharedFiles;
  /** Logs written by several programs, as `role name`. Each is read once. */
  readonly sharedLogs: Set<string>;
}

export interface NodeSpec {
  /** This is the first node, if the program runs several. */
  readonly name: NodeName;
  readonly names: readonly NodeName[];
  readonly role: NodeRole;
  /** There are none if the program chooses its port. */
  readonly ports: readonly number[];
  /** The seeds as this node is to know them. */
  readonly seeds: () => Promise<readonly Address[]>;
  /** The values of its placeholders at the next start. */
  readonly values: () => Promise<PlaceholderValues>;
  /** It is called when the program listens, and with undefined when it has exited. */
  readonly onListening: (at: readonly Address[] | undefined) => Promise<void>;
}

const sourcesByRun = new WeakMap<RunContext, ProjectFiles>();

/** A run reads the source once, and only if a program prints a stack trace. */
function sourcesOf(context: RunContext): ProjectFiles {
  return sourcesByRun.getOrInsertComputed(context, () => readProject(context.submission));
}

export class NodeUnderTest {
  private program: SandboxedProgram | undefined;
  private logFollower: LogFollower | undefined;
  private hasListened = false;
  private errors: ErrorReader | undefined;
  private startCount = 0;
  /** How long the current process has waited for a processor. */
  private waitedMs = 0;
  /** Whether some of its output or of its logs was not read. */
  hasSkippedOutput = false;
  /** Whether the lab ended the current process. */
  private wasEndedByLab = false;
  /** Whether the scenario has ended. */
  private isOver = false;
  private memoryKillsBefore = 0;
  /** What the machine lacked, as a sentence, if this has ended the program. */
  machineFault: string | undefined;

  constructor(
    private readonly context: RunContext,
    readonly spec: NodeSpec,
  ) {}

  get isRunning(): boolean {
    return this.program !== undefined && this.program.exit === undefined;
  }

  get isListening(): boolean {
    return this.isRunning && this.hasListened;
  }

  /** Running and not suspended. */
  get isResponsive(): boolean {
    return this.isRunning && this.program?.isSuspended === false;
  }

  /** Builds the program with the values of this node. `start` reports errors. */
  async build(): Promise<void> {
    await this.context.nodeFolders.build({ ...this.spec, values: await this.spec.values() });
  }

  /** Resolves when the program listens. The error says why it does not. */
  async start(): Promise<Result<void, string>> {
    const { name, onListening } = this.spec;
    if (this.isRunning) return failure(`${name} is already running`);
    const program = await this.launch().then(success, setupFailure);
    if (!program.ok) return failure(`${name} could not be started: ${program.error.fix}`);
    this.program = program.value;
    this.wasEndedByLab = false;
    this.recordEvent('started');
    const exitHandled = program.value.exited.then(() => this.handleExit(program.value));
    // Callers that wait for it still get the error; this only prevents an unhandled rejection.
    exitHandled.catch(() => {});
    // A failed start means that the machine has no process or memory left, or on Windows lacks the
    // command, unless the program has removed its own folder.
    if (program.value.pid === undefined && existsSync(this.folder)) {
      await exitHandled;
      throw new Error(`no process could be started for ${name}${this.exitDetails}`);
    }
    const ready = await this.waitUntilReady(program.value);
    const problem = this.startProblemOf(ready);
    if (problem !== undefined) {
      if (ready.kind === 'exited') await exitHandled;
      return failure(problem);
    }
    this.hasListened = true;
    await onListening(ready.kind === 'listening' ? ready.at : []);
    this.recordEvent('listening');
    return success(undefined);
  }

  /** Resolves when it has exited. */
  async kill(): Promise<void> {
    this.wasEndedByLab = true;
    this.program?.kill();
    await this.program?.exited;
  }

  suspend(): void {
    this.program?.suspend();
    this.recordEvent('stopped');
  }

  resume(): void {
    this.program?.resume();
    this.recordEvent('continued');
  }

  /** Returns false if the program does not read its input. */
  typeLine(text: string): boolean {
    this.context.recorder.add({ kind: 'typed', node: this.spec.name, text });
    return this.program?.type(text) ?? false;
  }

  /** Ends the program for good and reads the rest of its output. */
  async end(): Promise<void> {
    this.wasEndedByLab = true;
    this.isOver = true;
    await this.program?.end();
    await this.context.nodeFolders.close();
    this.closeLogs();
  }

  /** At its next start, the program finds none of its old files. */
  replaceFolder(): void {
    this.closeLogs();
    this.context.nodeFolders.replaceFolder(this.spec.name);
  }

  private closeLogs(): void {
    this.logFollower?.finish();
    if (this.logFollower?.skippedBytes) this.hasSkippedOutput = true;
    this.logFollower = undefined;
  }

  /** The time in which the program waits for a processor does not count towards the timeout. */
  private async waitUntilReady(program: SandboxedProgram): Promise<Readiness> {
    const { 'starts-within': withinMs, transport: gossipTransport } = this.context.adapter;
    // Seeds always accept TCP connections, whatever peers use among themselves.
    const transport = this.spec.role === 'seed' ? 'tcp' : gossipTransport;
    const extensionMs = () => Math.min(this.waitedMs, withinMs * (startTimeoutFactorMax - 1));
    return waitUntilListening(program, this.spec.ports, withinMs, transport, extensionMs);
  }

  /** Describes the exit if the lab did not cause it. */
  get unexpectedExit(): string | undefined {
    if (this.program?.exit === undefined || this.wasEndedByLab) return undefined;
    return `${this.spec.name} exited by itself${this.exitDetails}`;
  }

  private get exitDetails(): string {
    if (this.program?.exceededLimit) return `; it used ${this.program.exceededLimit}`;
    const text = this.errors?.lastWords;
    return text === undefined ? ', without any output' : `; it had printed: ${text}`;
  }

  /** Working directory. */
  private get folder(): string {
    return join(this.context.folder, this.context.nodeFolders.folderNameFor(this.spec.name));
  }

  private recordEvent(kind: 'started' | 'listening' | 'stopped' | 'continued'): void {
    for (const node of this.spec.names) this.context.recorder.add({ kind, node });
  }

  private startProblemOf(ready: Readiness): string | undefined {
    const { name, ports } = this.spec;
    if (ready.kind === 'exited') return `${name} exited before it listened${this.exitDetails}`;
    if (ready.kind !== 'silent') return undefined;
    const expected = ports.length === 0 ? 'somewhere' : `on port ${ports.join(', ')}`;
    const found = ready.at.map(({ port }) => port);
    const text = this.errors?.lastWords ?? '';
    if (reportsPortInUse(text))
      return `${name} could not listen ${expected}, and went on without it: ${text}`;
    const taken = ports.find((port) => !found.includes(port) && connectionPorts().has(port));
    if (taken !== undefined)
      return `${name} could not listen on port ${taken}, which is in use, and went on without it`;
    const where = found.length === 0 ? 'nowhere' : `on port ${found.join(', ')}`;
    return `${name} should listen ${expected}, but listens ${where}`;
  }

  /** Throws a `SetupError` if the adapter does not fit the submission. */
  private async launch(): Promise<SandboxedProgram> {
    const { adapter, submission, supervisor, nodeFolders, ping, recorder, files } = this.context;
    const { name: node } = this.spec;
    const values = await nodeFolders.prepare({ ...this.spec, values: await this.spec.values() });
    const { shared } = values;
    if (shared !== undefined && sharesFiles(adapter)) await files.copyTo(node, shared);
    const invocation = createInvocation(programOf(adapter, node), adapter, values);
    const { answers, environment, logsToStdout } = invocation;
    const [word = '', ...words] = invocation.command;
    const command = [await resolveInterpreter(word, submission, environment), ...words];
    if (this.isOver) throw new SetupError('the scenario is over');
    if (logsToStdout && mayHoldBackOutput(word)) this.hasSkippedOutput = true;
    const { folder } = this;
    this.followLogs(invocation, folder);
    this.startCount += 1;
    this.hasListened = false;
    this.waitedMs = 0;
    this.memoryKillsBefore = memoryKills();
    const startSuffix = this.startCount === 1 ? '' : `-${this.startCount}`;
    const output = `${node.replace(' ', '-')}.output${startSuffix}.txt`;
    this.errors = new ErrorReader(
      output,
      () => sourcesOf(this.context),
      (error) => {
        // The lab's shutdown interrupts the programs, and breaks their connections.
        if (!this.isOver) recorder.add({ kind: 'errored', node, ...error });
      },
    );

    const brake = this.context.maySpin ? '' : brakeLibrary();
    const options = {
      command,
      answers,
      folder,
      readable: [submission, values.submission ?? [], ping.folder, brake || []].flat(),
      writable: [ping.callsFile],
      limits: adapter.limits,
      output: join(this.context.folder, output),
      environment: programEnvironment(
        { [callerVariable]: node, ...environment },
        [ping.folder],
        brake,
      ),
    };
    return new SandboxedProgram(options, supervisor, {
      onLine: (line) => {
        this.errors?.addLine(line);
        if (logsToStdout) this.readLine(node, output, line);
      },
      isUp: () => this.hasListened,
      onLoad: (load) => {
        this.waitedMs += load.waitedMs;
        recorder.add({ kind: 'load', node, ...load });
      },
      onLimitExceeded: (limit) => recorder.add({ kind: 'exceeded', node, limit }),
    });
  }

  /** A log that several programs write is read by the first to start. */
  private followLogs({ logFiles }: Invocation, folder: string): void {
    if (this.logFollower !== undefined) return;
    const { sharedLogs, nodeFolders } = this.context;
    const { name, role } = this.spec;
    const sharedFiles = logFiles.filter(({ isShared }) => isShared).map((log) => log.name);
    const files = logFiles.map((log) => log.name);
    const ownFiles = files.filter((file) => !sharedLogs.has(`${role} ${file}`));
    if (ownFiles.length === 0) return;
    for (const file of sharedFiles) sharedLogs.add(`${role} ${file}`);
    const folderName = nodeFolders.folderNameFor(name);
    this.logFollower = new LogFollower(folder, ownFiles, (line) => {
      // In a shared log, only the line itself can tell who wrote it.
      const isOwn =
        sharedFiles.length === 0 ||
        (ownFiles.includes(line.file) && !sharedFiles.includes(line.file));
      const writer = isOwn ? name : undefined;
      this.readLine(writer, `${folderName}/${line.file}`, line);
    });
  }

  private readLine(
    node: NodeName | undefined,
    file: string,
    { number: line, text, isComplete }: OutputLine,
  ): void {
    // An unfinished line may end in the middle of an address.
    if (!isComplete) return;
    const { logReader, recorder } = this.context;
    const source = { node, role: this.spec.role, file, line };
    recorder.addInput({ kind: 'line', source, text });
    for (const event of logReader.read(source, text)) recorder.add(event);
  }

  private async handleExit(program: SandboxedProgram): Promise<void> {
    const { code, signal } = await program.exited;
    this.errors?.finish(signal);
    const asked = this.wasEndedByLab;
    const how = (signal ?? `exit code ${code}`) + (asked ? '' : this.exitDetails);
    if (program.skippedBytes > 0) this.hasSkippedOutput = true;
    if (!asked && program.exceededLimit === undefined) {
      const wasKilled = signal === 'SIGKILL' && memoryKills() > this.memoryKillsBefore;
      const fault = wasKilled
        ? 'the memory was full'
        : machineFaultIn(this.errors?.lastWords ?? '');
      this.machineFault ??= fault && `${this.spec.name} ended because ${fault}`;
    }
    const { names, onListening } = this.spec;
    for (const node of names) this.context.recorder.add({ kind: 'ended', node, asked, how });
    await onListening(undefined);
  }
}
