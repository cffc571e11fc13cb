/**
 * Runs a node as a process: listens, opens the log, handles signals, and exits after the last
 * records have been written.
 *
 * Exit codes: 0 normal end; 2 the node cannot start, for a reason that the user can fix; 70
 * (`EX_SOFTWARE` of sysexits) a bug; 130 a second Ctrl-C. If its terminal is closed, the node
 * writes its last records and then ends itself with SIGHUP. Without a terminal (nohup, systemd),
 * SIGHUP does not end it.
 */
import { createInterface } from 'node:readline';
import { setTimeout as elapsed } from 'node:timers/promises';
import { type Address, formatAddress } from '@hearsay/common/address';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { OperatorEvents } from '@hearsay/common/log/operator-events';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Monitor } from '@hearsay/common/node/monitor';
import type { Node } from '@hearsay/common/node/runtime';
import type { Endpoint } from '@hearsay/common/options/parsers';
import type { Result } from '@hearsay/common/result';
import { colorsFor } from './cli/colors.js';
import { discardInput, isInteractive, makeNonBlocking, Prompt, Screen } from './cli/terminal.js';
import { readTypedLines } from './cli/typed-lines.js';
import type { ControlSocket } from './control/listen-for-control.js';
import { NodeLog } from './log/node-log.js';
import type { LogFormat } from './log/record-file.js';
import { type MoveCause, NodeMover } from './node-mover.js';
import { bindHttp, bindPorts, type NodeSetup } from './node-setup.js';
import { hasTerminal, isStartedByNpm, onParentExit } from './process/parent-process.js';
import { SocketRuntime } from './sockets/socket-runtime.js';
import { orExit } from './start-error.js';
import { endBySignal } from './system/processes.js';

export interface RunOptions<N extends Node = Node> {
  /** An empty text means that there is no log file. */
  readonly logDir: string;
  readonly logEvents?: 'all' | 'operator';
  readonly logFormat: LogFormat;
  /** Print only answers to the user's commands. */
  readonly quiet: boolean;
  /** What a person at the terminal can do after a record, if anything. It gets every record. */
  readonly advice?: (record: LogRecord) => string | undefined;
  /** Whether a terminal shows the pings of neighbors. */
  readonly showsPings?: boolean;
  /** Read commands from standard input even if it is not a terminal. */
  readonly stdin?: boolean;
  /** Takes a line of that input, and calls `next` when the node can take another. */
  enterInput?(node: N, line: string, next: () => void): void;
  /** Where the figures of the monitor are served. */
  readonly http?: Endpoint | undefined;
  readonly monitor?: Monitor<N>;
  /** Lets the node start again at another IP if its IP has become useless. */
  readonly move?: {
    isPossible(node: N, cause: MoveCause): Promise<boolean>;
    setUp(): Promise<NodeSetup<N>>;
  };
  /** Opens the control socket of the running node. An error is only a warning. */
  openControl?(node: N, runtime: SocketRuntime): Promise<Result<ControlSocket, string>>;
}

/** Runs a node until the process ends. */
export async function runNode<N extends Node>(
  setup: NodeSetup<N>,
  options: RunOptions<N>,
): Promise<void> {
  const run = new NodeRun(setup, options);
  process.on('uncaughtException', (error) => run.crash(error));
  // The node must still write its last records after the terminal was closed.
  process.stderr.on('error', () => {});
  for (const out of [process.stdout, process.stderr]) makeNonBlocking(out);
  await run.start().catch((error) => run.crash(error));
}

function warn({ role }: NodeSetup, line: string): void {
  writeToStderr(`${role}: ${line}\n`);
}

/** Drops the text while stderr is not being read: a queue of it would grow without limit. */
function writeToStderr(text: string): void {
  if (!process.stderr.writableNeedDrain) process.stderr.write(text);
}

class NodeRun {
  private readonly screen = new Screen(process.stdout);
  private readonly hasUser: boolean;
  private log: NodeLog | undefined;
  private runtime: SocketRuntime | undefined;
  private node: Node | undefined;
  private prompt: Prompt | undefined;
  private control: ControlSocket | undefined;
  private isStopping = false;
  private isEnding = false;
  private readonly mover: NodeMover | undefined;
  private httpUrl: string | undefined;
  private isCrashing = false;
  private isTerminalClosed = false;

  constructor(
    private setup: NodeSetup,
    private readonly options: RunOptions,
  ) {
    // A seed takes commands without a prompt.
    this.hasUser = setup.role === 'peer' && isInteractive(process.stdin);
    this.mover = options.move && this.moverFor(options.move);
  }

  async start(): Promise<void> {
    const { role } = this.setup;
    const { http, monitor } = this.options;
    const server = http && monitor && (await orExit(role, bindHttp(http, role, monitor)));
    this.httpUrl = server?.url;
    await this.startNode();
    if (this.isEnding) return;
    process.on('SIGINT', () => this.onInterrupt());
    process.on('SIGTERM', () => this.stop('SIGTERM'));
    process.on('SIGHUP', () => this.onHangUp());
    // Other daemons reopen their logs on SIGUSR1 too. Node would start its debugger.
    process.on('SIGUSR1', () => this.log?.reopen());
    if (isStartedByNpm(this.setup.role)) onParentExit(() => this.stop('parent-ended'));
    if (this.hasUser) this.openPrompt();
    else if (this.options.stdin) this.readInput().catch((error) => this.crash(error));
    else if (role === 'seed') readTypedLines((line) => this.enterLine(line));
    else discardInput();
    await this.openControl();
  }

  private async startNode(): Promise<void> {
    const { httpUrl } = this;
    const { monitor } = this.options;
    const listening = await orExit(this.setup.role, bindPorts(this.setup));
    const { limits, credentials } = this.setup;
    const { listenAddress, ownAddress } = listening;
    // Binding the port ensures that no other run of this node writes the file.
    const log = this.openLog(ownAddress, listenAddress.port);
    const filter = this.options.logEvents === 'operator' ? new OperatorEvents() : undefined;
    const advice = this.hasUser && process.stdout.isTTY ? this.options.advice : undefined;
    const record = (one: LogRecord) => {
      for (const logged of filter?.linesFor(one, performance.now()) ?? [one]) log.record(logged);
      const hint = advice?.(one);
      if (hint !== undefined) log.advise(hint);
      if (httpUrl !== undefined) monitor?.record(one);
      this.mover?.notice(one);
    };
    new SocketRuntime(listening, {
      credentials,
      limits,
      log: { record },
      makeNode: (runtime) => {
        this.runtime = runtime;
        this.node = this.setup.makeNode(runtime, ownAddress, log.path || undefined);
        return this.node;
      },
      print: (lines) => this.print(lines),
      onExit: () => {
        if (!this.mover?.isMoving) void this.end();
      },
    });
    if (this.isEnding) return;
    monitor?.watch(this.node as Node);
    if (httpUrl !== undefined) record({ event: 'http-listening', url: httpUrl });
  }

  private moverFor(move: NonNullable<RunOptions['move']>): NodeMover {
    const canMove = async (cause: MoveCause) =>
      (await move.isPossible(this.node as Node, cause)) && !this.isEnding && !this.isStopping;
    const leave = async (cause: MoveCause) => {
      this.node?.stopping(cause);
      this.node = undefined;
      this.control?.close();
      this.runtime?.destroy();
      this.setup.close?.();
      await this.flushOutput();
      this.setup = await orExit(this.setup.role, move.setUp());
    };
    const startAgain = () => this.startNode().then(() => this.openControl());
    return new NodeMover({ canMove, leave, startAgain }, this.setup.limits.refreshBackoffMsMax);
  }

  private async openControl(): Promise<void> {
    const control = await this.options.openControl?.(
      this.node as Node,
      this.runtime as SocketRuntime,
    );
    if (control?.ok === false) warn(this.setup, escapeControlCharacters(control.error));
    else if (this.isEnding) control?.value.close();
    else this.control = control?.value;
  }

  /** Prints the stack trace of a bug, writes the log and exits. */
  async crash(error: Error): Promise<void> {
    if (this.isCrashing) process.exit(70); // The cleanup below has failed as well.
    this.isCrashing = true;
    this.isEnding = true;
    // Print this first, since the rest may fail.
    warn(this.setup, `this is a bug; the node stops\n${error.stack ?? error}`);
    this.control?.close();
    this.runtime?.destroy();
    this.prompt?.close();
    await this.flushOutput();
    process.exit(70);
  }

  private openLog(ownAddress: Address, port: number): NodeLog {
    this.log = new NodeLog({
      role: this.setup.role,
      address: formatAddress(ownAddress),
      port,
      dir: this.options.logDir,
      format: this.options.logFormat,
      screen: this.options.quiet ? undefined : this.screen,
      showsAll: this.options.logEvents === 'operator',
      showsPings: this.options.showsPings === true,
      colors: colorsFor(process.stdout, process.env),
      warn: (line) => warn(this.setup, line),
    });
    return this.log;
  }

  /** Answers the user, or the program that writes to standard input. */
  private print(lines: readonly string[]): void {
    const isForPerson = this.hasUser || this.setup.role === 'seed';
    if (!isForPerson && !this.options.stdin) return;
    const text = lines.map((line) => `${line}\n`).join('');
    // A program that reads JSON cannot read answers in between.
    if (isForPerson || this.options.logFormat === 'text') this.screen.print(text);
    else writeToStderr(text);
  }

  private openPrompt(): void {
    this.prompt = new Prompt(process.stdin, this.screen, {
      lineEntered: (line) => this.enterLine(line),
      interrupted: () => this.onInterrupt(),
      ended: () => this.stop('Ctrl-D'),
      terminalClosed: () => this.onHangUp(),
    });
  }

  /** Reads commands from another program. The node continues after the input ends. */
  private async readInput(): Promise<void> {
    const { enterInput } = this.options;
    for await (const line of createInterface({ input: process.stdin })) {
      const { node } = this;
      if (node === undefined || this.isEnding || enterInput === undefined) this.enterLine(line);
      else if (!this.isStopping) await new Promise<void>((next) => enterInput(node, line, next));
    }
  }

  private enterLine(line: string): void {
    if (!this.isEnding) this.node?.lineEntered(line);
  }

  /** Ctrl-C. A second one exits at once. */
  private onInterrupt(): void {
    if (this.isStopping || this.isEnding) process.exit(130);
    this.stop('SIGINT');
  }

  /** The terminal was closed. Without a terminal, a log file was moved (logrotate). */
  private onHangUp(): void {
    if (hasTerminal) {
      this.isTerminalClosed = true;
      this.stop('SIGHUP');
    } else {
      this.log?.reopen();
    }
  }

  private stop(reason: string): void {
    if (this.isEnding) return;
    this.isStopping = true;
    this.node?.stopping(reason);
    if (this.node === undefined || this.mover?.isMoving) void this.end();
  }

  private async end(): Promise<void> {
    if (this.isEnding) return;
    this.isEnding = true;
    this.control?.close();
    this.runtime?.halt();
    this.prompt?.close();
    await Promise.all([this.runtime?.flushed(), this.flushOutput()]);
    this.setup.close?.();
    if (this.isTerminalClosed) endBySignal('SIGHUP');
    process.exit(0);
  }

  /** Resolves when all output has been written, or after `logFlushMs`. */
  private async flushOutput(): Promise<void> {
    const errors = new Promise((resolve) => process.stderr.write('', resolve));
    const lines = Promise.all([this.log?.close(), this.screen.flushed(), errors]);
    // This timer also keeps the process alive. Otherwise Node could exit here with code 0 after a
    // crash.
    await Promise.race([lines, elapsed(this.setup.limits.logFlushMs)]);
  }
}
