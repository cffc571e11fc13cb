/**
 * The {@link Shell} of this machine: `/bin/sh`, or cmd on Windows. Each command has a process group
 * and a private temporary folder. Its input is a file there, which it need not read.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, rm, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import type { Shell, ShellCommand, ShellListener, ShellProcess } from '@hearsay/common/node/shell';
import { attempt } from '@hearsay/common/result';
import { errorCodeOf } from './files/system-error.js';
import { launchFor } from './system/command-line.js';
import { groupOptions, ownVariables, signalGroup } from './system/processes.js';
import { realTime, type Timer } from './system/real-time.js';
import { system } from './system/system.js';

/** Between SIGTERM and SIGKILL. */
const graceMs = 1_000;
/** The wait for output after the shell has exited, if a background process keeps a pipe open. */
const lastOutputMs = 100;

/**
 * Not inherited: a peer that a handler starts would take the former for its options, and would
 * conclude from the latter that it must end with its parent. `hearsay` needs the folder of sockets.
 */
const ownVariablePattern = /^(HEARSAY_(?!CONTROL_DIR$)|npm_lifecycle_)/i;

const exitCodeHints: Record<number, string> = {
  126: ': the command cannot be run; try chmod +x',
  127: ': the command was not found',
};

export const systemShell: Shell = {
  start: (command, listener) => new SystemProcess(command, listener),
  after: (ms, callback) => {
    const timer = realTime.setTimeout(callback, ms);
    return () => realTime.clearTimeout(timer);
  },
};

/** For a crash, or a second Ctrl-C. */
const running = new Set<SystemProcess>();

function abandonAll(): void {
  for (const one of running) one.abandon();
}

class SystemProcess implements ShellProcess {
  private folder: string | undefined;
  private child: ChildProcess | undefined;
  private problem: string | undefined;
  private hasExited = false;
  private killTimer: Timer | undefined;

  constructor(
    command: ShellCommand,
    private readonly listener: ShellListener,
  ) {
    if (running.size === 0) process.on('exit', abandonAll);
    running.add(this);
    // Starting takes milliseconds, in which the peer should not hold back what it forwards.
    realTime.setImmediate(() => {
      try {
        if (running.has(this)) this.start(command);
      } catch (error) {
        this.failToStart(error as Error);
      }
    });
  }

  end(): void {
    if (this.hasExited || this.killTimer !== undefined) return;
    this.signal('SIGTERM');
    this.killTimer = realTime.setTimeout(() => {
      this.signal('SIGKILL');
      this.finish();
    }, graceMs);
  }

  abandon(): void {
    if (this.killTimer !== undefined) this.signal('SIGKILL', true);
    else if (!this.hasExited) this.signal('SIGTERM', true);
    this.release();
  }

  private start({ text, variables, input, file }: ShellCommand): void {
    this.folder = mkdtempSync(guardedPrefix());
    const own = Object.fromEntries(ownVariables().filter(([key]) => !ownVariablePattern.test(key)));
    if (file !== undefined) own[file.variable] = writeFile(this.folder, 'message', file.content);
    const { file: program, args, warning, ...options } = launchFor(text, own, variables);
    if (warning !== undefined) this.listener.output('stderr', Buffer.from(`${warning}\n`));
    const stdin = openSync(writeFile(this.folder, 'event.json', input), 'r');
    try {
      this.child = spawn(program, args, {
        ...options,
        ...groupOptions,
        stdio: [stdin, 'pipe', 'pipe'],
      });
    } finally {
      closeSync(stdin);
    }
    this.child.on('error', (error) => this.failToStart(error));
    this.child.on('exit', (code, signal) => this.exited(code, signal));
    this.child.on('close', () => this.finishUnlessEnding());
    for (const name of ['stdout', 'stderr'] as const) {
      const stream = this.child[name];
      stream?.on('error', () => {});
      stream?.on('data', (bytes) => {
        if (!this.listener.output(name, bytes)) discard(stream);
      });
    }
  }

  private failToStart({ message }: Error): void {
    this.problem = `cannot be started: ${message}`;
    this.finish();
  }

  private exited(code: number | null, signal: string | null): void {
    this.hasExited = true;
    if (code === null) this.problem = `ended by ${signal}`;
    else if (code !== 0) this.problem = `exit code ${code}${exitCodeHints[code] ?? ''}`;
    // An immediate follows a poll, so the pipes are read even if this process was paused.
    realTime
      .setTimeout(() => realTime.setImmediate(() => this.finishUnlessEnding()), lastOutputMs)
      .unref();
  }

  /** A child of the shell may ignore SIGTERM, and must not run beside the next command. */
  private finishUnlessEnding(): void {
    if (!running.has(this)) return;
    if (this.killTimer === undefined || !this.signal(0)) this.finish();
  }

  private finish(): void {
    if (!running.has(this)) return;
    this.release();
    this.listener.ended(this.problem);
  }

  private release(): void {
    running.delete(this);
    if (running.size === 0) process.off('exit', abandonAll);
    realTime.clearTimeout(this.killTimer);
    this.child?.unref();
    for (const stream of [this.child?.stdout, this.child?.stderr]) if (stream) discard(stream);
    // On Windows, a virus scanner or a background process may hold a file. The peer does not wait.
    const { folder } = this;
    const whole = { recursive: true, force: true };
    if (folder !== undefined && errorCodeOf(() => rmSync(folder, whole)))
      rm(folder, { ...whole, maxRetries: 5 }, () => {});
  }

  /** @returns whether the group has a process. */
  private signal(signal: NodeJS.Signals | 0, isExiting = false): boolean {
    const pid = this.child?.pid;
    return pid !== undefined && signalGroup(pid, signal, isExiting);
  }
}

const folderName = `hearsay-handler-${randomBytes(6).toString('hex')}-`;
const guardedPrefixes = new Set<string>();

/**
 * The beginning of the paths of this process's temporary folders. A small shell removes them when
 * its input ends, which happens however this process ends, also by `kill -9`. A file without a name
 * would need no such guard, but handlers may move their file or pass its path to other programs.
 */
function guardedPrefix(): string {
  const prefix = resolve(tmpdir(), folderName);
  if (!system.hasUnixTools || guardedPrefixes.has(prefix)) return prefix;
  const script = 'trap "" HUP INT TERM; read -r _; rm -rf -- "$1"*';
  const guard = spawn('/bin/sh', ['-c', script, 'hearsay-cleanup', prefix], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    cwd: '/',
  });
  guardedPrefixes.add(prefix);
  for (const event of ['error', 'exit']) guard.on(event, () => guardedPrefixes.delete(prefix));
  guard.unref();
  (guard.stdin as Socket | undefined)?.unref();
  return prefix;
}

function writeFile(folder: string, name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

/**
 * Leaves a pipe to `cat`, which ends with the last writer. Closing it would kill a daemon at its
 * next line of output, and reading on would cost the peer time and last only as long as the peer.
 */
function discard(stream: Readable): void {
  stream.removeAllListeners('data');
  if (!system.hasUnixTools || stream.destroyed || stream.readableEnded) return void stream.resume();
  // If no further process can be started, the writer loses its pipe.
  const reader = attempt(() =>
    spawn('cat', { stdio: [stream, 'ignore', 'ignore'], detached: true, cwd: '/' }),
  );
  reader?.on('error', () => {}).unref();
  stream.destroy();
}
