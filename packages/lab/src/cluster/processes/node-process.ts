/**
 * A `seed` or `peer` process.
 *
 * It runs in its own session, so that Ctrl-C reaches only the lab, which then ends its nodes in
 * order. It also holds an IPC channel to the lab, and exits when it is asked there or the channel
 * closes (`bin/end-with-parent.cjs`); only a suspended process cannot notice.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Address, formatAddress, type NodeId, type NodeRole } from '@hearsay/common/address';
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import { logPathOf } from '@hearsay/runtime/log/log-name';
import { LogReader } from '@hearsay/runtime/log/log-reader';
import { type ExitStatus, RunningProcess } from '@hearsay/runtime/process/running-process';
import { projectFolder } from '@hearsay/runtime/project-folder';

export interface NodeProcessOptions {
  readonly role: NodeRole;
  readonly address: Address;
  /** The file that lists the seeds. */
  readonly config: string;
  readonly logDir: string;
  /** Additional flags, such as `--gossip-interval`, `1s`. */
  readonly flags?: readonly string[];
  /** Whether it reads lines from standard input. */
  readonly takesInput?: boolean;
  /** Tests replace the program with this one. */
  readonly program?: string | undefined;
  /** This is called with each line on stderr. */
  readonly onStderr?: (line: string) => void;
}

/** The last characters are kept, since they hold the cause of a crash. */
const stderrCharactersMax = 8_192;
/** After SIGTERM, a node has this long to write its last records. */
const graceMs = 3_000;

const endWithParentHook = join(projectFolder, 'packages/lab/bin/end-with-parent.cjs');

export function launcherPath(role: NodeRole): string {
  return join(projectFolder, `packages/${role}/bin/${role}.js`);
}

/**
 * Removes Hearsay's own variables: a single `HEARSAY_PORT` would apply to every node. Nodes get
 * flags instead. The folder of control sockets has no flag, and holds for all nodes.
 */
function inheritedEnvironment(): NodeJS.ProcessEnv {
  const variables = Object.entries(process.env);
  return Object.fromEntries(variables.filter(([name]) => !/^HEARSAY_(?!CONTROL_DIR$)/i.test(name)));
}

export class NodeProcess extends RunningProcess {
  readonly role: NodeRole;
  readonly address: NodeId;
  readonly port: number;
  readonly logFile: string;
  /** The time in milliseconds since the epoch. */
  readonly startedMs = Date.now();
  /** Its cluster sets this when the node has logged its start. */
  isListening = false;
  /** This is undefined if no process could be started. */
  readonly pid: number | undefined;
  readonly exited: Promise<ExitStatus>;
  stderr = '';
  private readonly child: ChildProcess;

  constructor(options: NodeProcessOptions) {
    super(graceMs);
    this.role = options.role;
    this.address = formatAddress(options.address);
    this.port = options.address.port;
    const { role, address, port } = this;
    this.logFile = logPathOf({ role, address, port, dir: options.logDir });
    const program = options.program ?? launcherPath(options.role);
    const flags = [
      ...['--port', String(this.port), '--host', options.address.ip],
      ...['--config', options.config, '--log-dir', options.logDir],
      ...(options.takesInput === true ? ['--stdin'] : []),
      ...(options.flags ?? []),
    ];
    this.child = spawn(process.execPath, ['--require', endWithParentHook, program, ...flags], {
      stdio: [options.takesInput === true ? 'pipe' : 'ignore', 'ignore', 'pipe', 'ipc'],
      detached: true,
      env: inheritedEnvironment(),
    });
    this.pid = this.child.pid;
    this.exited = this.watchExit(options);
  }

  /** Types a line into standard input: a message or a command. */
  type(line: string): void {
    this.child.stdin?.write(`${line}\n`);
  }

  protected signal(signal: NodeJS.Signals): void {
    // Sending fails if the node has just exited.
    if (signal === 'SIGTERM' && this.child.connected) this.child.send('stop', () => {});
    else this.child.kill(signal);
  }

  private watchExit({ onStderr }: NodeProcessOptions): Promise<ExitStatus> {
    const { child } = this;
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.stderr = (this.stderr + text).slice(-stderrCharactersMax);
    });
    if (child.stderr && onStderr) createInterface({ input: child.stderr }).on('line', onStderr);
    const recordExit = (code: number | null, signal: NodeJS.Signals | null): ExitStatus => {
      this.exit ??= { code, signal, wallMs: Date.now() };
      return this.exit;
    };
    return new Promise((resolve) => {
      child.on('exit', recordExit);
      child.on('close', (code, signal) => resolve(recordExit(code, signal)));
      child.on('error', (error) => {
        this.stderr += error.message;
        // If there is no process, `close` never follows.
        if (this.pid === undefined) resolve(recordExit(1, null));
      });
    });
  }
}

/** One poll reads at most this much, so that a long log does not delay the others. */
const pollBytesMax = 4_194_304;
/** The longest entry, a full peer list, has 2.4 MB. Longer lines are skipped. */
const lineBytesMax = 4_194_304;

/** Follows the log file of a node. Each poll returns the entries completed since the last one. */
export class LogTail extends LogReader {
  private readonly entries: LogEntry[] = [];
  private readonly splitter = splitterOfSingleLines((line) => {
    const entry = parseLogLine(line.toString('utf8').replace(/\r$/, ''));
    if (entry.ok) this.entries.push(entry.value);
  }, lineBytesMax);

  /** Skips lines that are no log entries, and never throws. */
  poll(): LogEntry[] {
    const { splitter } = this;
    this.follow(pollBytesMax, splitter.push.bind(splitter), splitter.reset.bind(splitter));
    return this.entries.splice(0);
  }
}
