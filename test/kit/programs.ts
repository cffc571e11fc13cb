/** Starts programs, collects what they print, and kills them after the test. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { groupOptions, signalGroup } from '@hearsay/runtime/system/processes';
import { cleanUpLater } from './clean-up.js';
import { root } from './folders.js';
import { until } from './until.js';

const commandOf = (path: string) => [process.execPath, join(root, 'packages', path)] as const;

/** The first words of each built command. */
export const commands = {
  hearsay: commandOf('lab/bin/hearsay.js'),
  lab: commandOf('lab/bin/lab.js'),
  peer: commandOf('peer/bin/peer.js'),
  seed: commandOf('seed/bin/seed.js'),
};

/** The exit code, or the signal that has ended a program. */
export type Exit = number | NodeJS.Signals;

type Stream = 'stdout' | 'stderr' | 'output';

export interface ProgramOptions {
  readonly cwd?: string | undefined;
  /** This replaces the environment, and `variables` adds to it. */
  readonly env?: NodeJS.ProcessEnv;
  readonly variables?: NodeJS.ProcessEnv;
  /** The whole standard input. Without it, the input stays open. */
  readonly input?: string | undefined;
  /** Signals reach all processes that the program has started, as Ctrl-C does in a terminal. */
  readonly isGroup?: boolean;
  /** A fixture that outlives the test, such as a shared network, ends its programs by itself. */
  readonly cleanUp?: typeof cleanUpLater;
}

export class Program {
  stdout = '';
  stderr = '';
  /** Both streams, in the order of their arrival. */
  output = '';
  /** This is set when the program has ended and all its output has been read. */
  exit: Exit | undefined;
  readonly ended: Promise<Exit>;
  readonly child: ChildProcessWithoutNullStreams;

  /** @param command the words of a command, or a line for the shell. */
  constructor(
    private readonly command: string | readonly string[],
    private readonly options: ProgramOptions = {},
  ) {
    const { cwd, env = process.env, variables, input, isGroup, cleanUp = cleanUpLater } = options;
    const shell = typeof command === 'string';
    const [file = '', ...words] = shell ? [command] : command;
    const place = { cwd, env: { ...env, ...variables }, ...(isGroup && groupOptions) };
    const child = spawn(file, words, { ...place, shell });
    this.child = child;
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text: string) => {
        this[name] += text;
        this.output += text;
      });
    }
    // A program need not read its input.
    child.stdin.on('error', () => {});
    if (input !== undefined) child.stdin.end(input);
    // A program that cannot be started has a negative exit code.
    child.on('error', ({ message }) => {
      this.output += message;
    });
    this.ended = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        this.exit = code ?? (signal as NodeJS.Signals);
        resolve(this.exit);
      });
    });
    cleanUp(async () => {
      // A process that the program has left behind may hold these pipes open.
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      await this.end('SIGKILL');
    });
  }

  /** The complete lines of the standard output. */
  get lines(): string[] {
    return this.stdout.split(/\r?\n/).slice(0, -1);
  }

  /** The records of a node that runs with `--log-format json`. */
  records(event: string): Record<string, unknown>[] {
    const mark = `"event":"${event}"`;
    return this.lines.filter((line) => line.includes(mark)).map((line) => JSON.parse(line));
  }

  /**
   * Resolves with the first match in the output, and by default waits for any output. It fails at
   * once if the program ends without a match.
   */
  async printed(wanted: RegExp | string = /./s, stream: Stream = 'stdout'): Promise<string> {
    const match = () => {
      if (wanted instanceof RegExp) return wanted.exec(this[stream])?.[0];
      return this[stream].includes(wanted) ? wanted : undefined;
    };
    const transcript = () => this.transcript();
    await until(`${wanted}`, () => match() ?? this.exit, { transcript });
    const found = match();
    if (found === undefined) throw new Error(`it has ended without ${wanted}\n${transcript()}`);
    return found;
  }

  /** Sends a signal, unless the program has ended, and waits for its end. */
  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<Exit> {
    const { pid } = this.child;
    if (this.exit === undefined && pid !== undefined) {
      if (this.options.isGroup) signalGroup(pid, signal);
      else this.child.kill(signal);
    }
    return this.ended;
  }

  /** Waits for the end like `ended`, but fails with the output if it takes too long. */
  untilExit(timeoutMs?: number): Promise<Exit> {
    return until('its end', () => this.exit, { timeoutMs, transcript: () => this.transcript() });
  }

  /** Types Ctrl-C, which must end a program within ten seconds. */
  interrupt(): Promise<Exit> {
    void this.end('SIGINT');
    return this.untilExit(10_000);
  }

  /** The command and all that it has printed, for a failure's message. */
  transcript(): string {
    const state = this.exit === undefined ? 'it runs' : `ended: ${this.exit}`;
    return `$ ${[this.command].flat().join(' ')} (${state})\n${this.output}`;
  }
}

/** Waits for the end of a program, whatever its exit code. Installations can take minutes. */
export async function resultOf(program: Program, timeoutMs = 240_000) {
  const exit = await program.untilExit(timeoutMs);
  const { stdout, stderr } = program;
  return { exit, stdout, stderr, transcript: program.transcript() };
}

/** Runs a program, whose input is empty by default. */
export function runToEnd(command: string | readonly string[], options?: ProgramOptions) {
  return resultOf(new Program(command, { input: '', ...options }));
}

/** Runs a program to its end, and fails with its output unless it exits with 0. */
export async function runWell(command: string | readonly string[], options?: ProgramOptions) {
  const { exit, stdout, stderr, transcript } = await runToEnd(command, options);
  if (exit !== 0) throw new Error(transcript);
  return { stdout, stderr };
}
