/**
 * A running program of a submission, in any language. Its output, its child processes and its files
 * cannot harm the lab, and nothing of it is left once `end` has resolved.
 *
 * It runs as long as any of its processes does, since some programs continue in the background
 * after the first process has exited.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type ExitStatus, RunningProcess } from '@hearsay/runtime/process/running-process';
import { exitAfter, groupOptions } from '@hearsay/runtime/system/processes';
import { system } from '@hearsay/runtime/system/system';
import type { CpuLoad } from '../../history/run-event.js';
import { diskLimitText, withLimits } from './limits.js';
import { type OutputPipe, openOutputPipe } from './output-pipe.js';
import { type OutputLine, OutputRecorder } from './output-recorder.js';
import type {
  Launch,
  ProcessSupervisor,
  SandboxCommand,
  SupervisedNode,
} from './process-supervisor.js';

/** A line that is typed when the program has printed a prompt. */
interface Answer {
  readonly after: string;
  readonly type: string;
}

export interface SandboxedProgramOptions extends SandboxCommand, Launch {
  /** The complete environment (`programEnvironment`). */
  readonly environment: Readonly<Record<string, string>>;
  readonly answers: readonly Answer[];
}

export interface ProgramCallbacks extends Partial<Omit<SupervisedNode, 'folder' | 'limits'>> {
  /** Output as it comes; prompts have no line end. The buffer is valid only during the call. */
  onOutput?(piece: Buffer): void;
  /** It is called with each line of stdout and stderr. */
  onLine?(line: OutputLine): void;
}

/** Time to exit after SIGTERM. */
const graceMs = 2_000;
/** Time to read the remaining output after the last process has exited. */
const outputGraceMs = 1_000;
/** No more input is written once this much is unread, since some programs never read. */
const inputCharactersMax = 65_536;

export class SandboxedProgram extends RunningProcess {
  /** This is undefined if no process could be started. */
  readonly pid: number | undefined;
  /** Resolves when none of its processes is left and its output is read. */
  readonly exited: Promise<ExitStatus>;
  /** The limit that it was killed for, in words. */
  exceededLimit: string | undefined;
  private readonly node: number;
  private readonly output: OutputRecorder;
  private readonly prompts: PromptAnswerer;
  private child!: ChildProcess;
  private lastSignal: NodeJS.Signals | undefined;

  constructor(
    private readonly options: SandboxedProgramOptions,
    private readonly supervisor: ProcessSupervisor,
    private readonly callbacks: ProgramCallbacks = {},
  ) {
    super(graceMs);
    const limited = { ...options, command: withLimits(options.command, options.limits) };
    const launch = supervisor.confinement?.confine(limited, options) ?? limited;
    this.output = new OutputRecorder(options.output, (line) => callbacks.onLine?.(line));
    this.prompts = new PromptAnswerer(options.answers);
    const pipe = openOutputPipe();
    const supervised = {
      ...options,
      onLimitExceeded: (limit: string) => this.reportExceededLimit(limit),
      onLoad: (load: CpuLoad) => callbacks.onLoad?.(load),
      isUp: () => callbacks.isUp?.() ?? false,
    };
    this.node = supervisor.start(supervised, (markerVariables) => {
      const [file = '', ...words] = launch.command;
      this.child = spawn(file, words, {
        cwd: options.folder,
        env: { ...launch.environment, ...markerVariables },
        // Many programs exit or spin when their input is closed.
        stdio: ['pipe', pipe.stdio, pipe.stdio],
        ...groupOptions,
      });
      return this.child.pid;
    });
    this.pid = this.child.pid;
    this.exited = this.watchExit(pipe);
    // A build that asks a question must not wait for an answer.
    if (options.isBuild) this.child.stdin?.end();
    // Some programs read their input without asking.
    this.answer(Buffer.alloc(0));
  }

  /** If there are any, a missing line proves nothing. */
  get skippedBytes(): number {
    return this.output.skippedBytes;
  }

  get hasFirstProcessEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Process IDs; empty if the system does not list processes. */
  get processes(): number[] {
    return this.supervisor.processesOf(this.node);
  }

  /**
   * Writes a line to its standard input. Returns false if it does not read its input.
   *
   * @param atPrompt whether the program is known to have asked.
   */
  type(line: string, atPrompt = false): boolean {
    const { stdin } = this.child;
    if (stdin === null || !stdin.writable || stdin.writableLength > inputCharactersMax)
      return false;
    stdin.write(`${line}\n`);
    this.output.recordInput(line, atPrompt);
    return true;
  }

  protected signal(signal: NodeJS.Signals): void {
    this.lastSignal = signal;
    this.supervisor.signal(this.node, signal);
  }

  private async watchExit(pipe: OutputPipe): Promise<ExitStatus> {
    const outputRead = pipe.read(this.child, (piece) => this.handleOutput(piece));
    this.child.stdin?.on('error', () => {}); // It closed its input, or has exited.
    const [code, signal] = await once(this.child, 'exit').catch((error: NodeJS.ErrnoException) => {
      // No process could be started.
      const isMissing = error.code === 'ENOENT' && !system.hasUnixTools;
      const missing = `there is no program ${error.path}: install it, or ${system.linuxAdvice}`;
      this.handleOutput(Buffer.from(`${isMissing ? missing : error.message}\n`));
      return [127, null];
    });
    // The system itself enforces the limit on the size of a file.
    if (signal === 'SIGXFSZ') this.reportExceededLimit(diskLimitText(this.options.limits));
    await this.supervisor.whenEnded(this.node);
    // Only a process that escaped the supervisor could still hold the pipe.
    const timer = setTimeout(() => pipe.close(), outputGraceMs);
    await outputRead;
    clearTimeout(timer);
    this.output.finish();
    this.child.stdin?.destroy();
    this.exit = { ...exitAfter(this.lastSignal, { code, signal }), wallMs: Date.now() };
    return this.exit;
  }

  /** The system and the supervisor may both detect the same excess. */
  private reportExceededLimit(limit: string): void {
    if (this.exceededLimit === undefined) this.callbacks.onLimitExceeded?.(limit);
    this.exceededLimit ??= limit;
  }

  private handleOutput(piece: Buffer): void {
    this.output.write(piece);
    this.callbacks.onOutput?.(piece);
    this.answer(piece);
  }

  private answer(output: Buffer): void {
    for (const answer of this.prompts.answersTo(output)) this.type(answer, true);
  }
}

/** Output kept for matching; longer than any prompt. */
const windowBytes = 4_096;

/**
 * Answers the prompts of a program, each once and in order. A prompt has no line end and may arrive
 * in pieces. If a later prompt appears first, the earlier ones are no longer expected.
 */
export class PromptAnswerer {
  /** Output since the last answer. */
  private window: Buffer = Buffer.alloc(0);

  constructor(private remaining: readonly Answer[]) {}

  /** Returns the answers to the prompts that this output completes. */
  answersTo(output: Buffer): string[] {
    if (this.remaining.length === 0) return [];
    const text = Buffer.concat([this.window, output]);
    // An empty prompt would be found in any output, before the earlier prompts.
    const places = this.remaining.map(({ after }, index) =>
      after === '' && index > 0 ? -1 : text.indexOf(after),
    );
    const first = Math.min(...places.filter((place) => place >= 0));
    const index = places.indexOf(first);
    const answer = this.remaining[index];
    this.window = answer ? Buffer.alloc(0) : text.subarray(-windowBytes);
    if (answer === undefined) return [];
    this.remaining = this.remaining.slice(index + 1);
    return [answer.type, ...this.answersTo(text.subarray(first + Buffer.byteLength(answer.after)))];
  }
}
