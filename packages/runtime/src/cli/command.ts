/**
 * The frame of each command that does a job and ends. It reads the command line, and owns the
 * output, `--json`, the progress line, Ctrl-C and the exit codes 2 (a {@link UsageError}) and 130
 * (interrupted). Seeds and peers run until they are stopped, and have `runNode` instead.
 */
import { once } from 'node:events';
import { controlCharacterPattern } from '@hearsay/common/control-characters';
import { escapeForJson } from '@hearsay/common/log/log-line';
import { flag, type Options, type Values } from '@hearsay/common/options/builders';
import { type TerminalStyle, terminalStyleOf } from './colors.js';
import { type Program, readCommandLine } from './command-line.js';
import { endNow, onInterrupt } from './interrupt.js';
import { withNpmFlags } from './npm-flags.js';
import { ProgressLine } from './progress-line.js';
import { UsageError } from './usage-error.js';

export const interruptedCode = 130;

export const jsonOption = flag('--json', {
  help: 'print the results as JSON on stdout, and all else on stderr',
});

export interface Command {
  /** Takes the words after the command's name, and resolves to the exit code. */
  run(words: readonly string[]): Promise<number>;
}

/** Does the work of a command, and resolves to its exit code. */
export type Job<O extends Options> = (values: Values<O>, cli: Cli) => Promise<number>;

/** @param prefix stands before each message on stderr. */
export function command<O extends Options>(
  program: Program<O>,
  job: Job<O>,
  prefix = program.name,
): Command {
  const run = async (words: readonly string[]) => {
    const typed = withNpmFlags(program, words);
    if (!typed.ok) {
      writeIfRead(process.stderr, `${prefix}: ${typed.error}\n`);
      return 2;
    }
    const read = readCommandLine(program, typed.value);
    writeIfRead(process.stderr, read.stderr);
    if (read.kind === 'run') {
      const cli = new Cli(prefix, read.args, read.values.json === true);
      return cli.run(() => job(read.values, cli));
    }
    writeIfRead(process.stdout, read.stdout);
    return read.code;
  };
  return { run };
}

/** Answers words that name none of a program's subcommands. Returns the exit code. */
export function printHelpOrError(program: Program, words: readonly string[]): number {
  const read = readCommandLine(program, words.length === 0 ? ['--help'] : words);
  if (read.kind === 'run') return 0;
  writeIfRead(words.length === 0 ? process.stderr : process.stdout, read.stdout);
  writeIfRead(process.stderr, read.stderr);
  return words.length === 0 ? 2 : read.code;
}

/** Writes a help or a usage error. If the reader has gone (`| head`), the exit code stays. */
function writeIfRead(out: NodeJS.WriteStream, text: string): void {
  if (text !== '') out.once('error', () => {}).write(text);
}

/** What a job uses to talk to its user. Each kind of output first removes the progress line. */
export class Cli {
  /** Where text goes: stdout, or stderr if `--json` needs stdout. */
  readonly out: NodeJS.WriteStream;
  readonly style: TerminalStyle;
  readonly progress = new ProgressLine(process.stderr);
  private readonly cleanups: (() => unknown)[] = [];
  private interrupt: AbortSignal | undefined;

  /** @param args the positional arguments. */
  constructor(
    private readonly prefix: string,
    readonly args: readonly string[],
    private readonly wantsJson: boolean,
  ) {
    this.out = wantsJson ? process.stderr : process.stdout;
    this.style = terminalStyleOf(this.out, process.env);
  }

  /** Prints lines of the result. */
  print(lines: readonly string[]): void {
    this.write(this.out, lines);
  }

  /** Prints the result as one line of JSON, if the user has asked for that. */
  printJson(value: unknown): void {
    if (!this.wantsJson) return;
    // JSON itself leaves some characters that control a terminal.
    const line = JSON.stringify(value).replace(controlCharacterPattern, escapeForJson);
    this.write(process.stdout, [line]);
  }

  /** Prints lines that are not part of the result on stderr. */
  note(lines: readonly string[]): void {
    this.write(process.stderr, lines);
  }

  /** Prints a warning or an error on stderr, after the name of the command. */
  tell(line: string): void {
    this.note([`${this.prefix}: ${line}`]);
  }

  /** Runs `cleanup` when the job ends in any way, before those that were added earlier. */
  atEnd(cleanup: () => unknown): void {
    this.cleanups.unshift(cleanup);
  }

  /**
   * From now on Ctrl-C aborts the returned signal, so that the job can stop cleanly. The exit code
   * is then 130, whatever the job returns. A second Ctrl-C ends the process at once.
   */
  catchInterrupt(): AbortSignal {
    const controller = new AbortController();
    this.atEnd(onInterrupt((isRepeated) => (isRepeated ? endNow() : controller.abort())));
    this.interrupt = controller.signal;
    return controller.signal;
  }

  /** Waits for Ctrl-C as the normal end of a server, whose own exit code then counts. */
  async untilInterrupt(): Promise<void> {
    const signal = this.interrupt ?? this.catchInterrupt();
    if (!signal.aborted) await once(signal, 'abort');
    this.interrupt = undefined;
  }

  async run(job: () => Promise<number>): Promise<number> {
    let code = 2;
    try {
      code = await job();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (error.namesPlace) this.note([error.message]);
      else this.tell(error.message);
    } finally {
      this.progress.clear();
      for (const cleanup of this.cleanups) await cleanup();
    }
    return this.interrupt?.aborted ? interruptedCode : code;
  }

  private write(out: NodeJS.WriteStream, lines: readonly string[]): void {
    this.progress.clear();
    out.write(lines.map((line) => `${line}\n`).join(''));
  }
}
