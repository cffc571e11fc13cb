/**
 * Terminal input and output: log lines, answers and the prompt share one screen, and a paused or
 * closed terminal never blocks the node.
 */

import { spawnSync } from 'node:child_process';
import { constants, openSync, readSync } from 'node:fs';
import {
  clearScreenDown,
  createInterface,
  cursorTo,
  type Interface,
  moveCursor,
} from 'node:readline';
import type { Writable } from 'node:stream';
import { isatty, type ReadStream } from 'node:tty';
import { LIMITS } from '@hearsay/common/limits';
import { attempt } from '@hearsay/common/result';
import { readProcess } from '../process/process-entry.js';
import { system } from '../system/system.js';

/** Milliseconds between reads of unused input. */
const pollMs = 1_000;
/** Lines per read, more than a terminal buffers. */
const linesMax = 1_000;
/** The longest line that a terminal buffers. */
const lineBytesMax = 4_096;

/**
 * Whether this process is in the terminal's foreground. The system stops a background process that
 * reads the terminal, and its neighbors would consider it dead. Undefined except on Linux.
 */
function isInForeground(): boolean | undefined {
  const status = readProcess(process.pid);
  return status === undefined ? undefined : status.group === status.foregroundGroup;
}

/** The same for macOS. It starts a process, so it is not for polling. */
function isInForegroundByPs(): boolean | undefined {
  if (!system.hasUnixTools) return undefined;
  const { stdout } = spawnSync('ps', ['-o', 'pgid=', '-o', 'tpgid=', '-p', `${process.pid}`]);
  const [, group, foregroundGroup] = /(\d+)\s+(-?\d+)/.exec(`${stdout}`) ?? [];
  return group === undefined ? undefined : group === foregroundGroup;
}

/**
 * Buffers terminal output in memory, as Node does for pipes. Otherwise Ctrl-S would block the whole
 * process, and the network would consider it dead.
 */
export function makeNonBlocking(out: object): void {
  const { _handle: handle } = out as { _handle?: { setBlocking?: (on: boolean) => void } };
  if ('isTTY' in out && out.isTTY === true) handle?.setBlocking?.(false);
}

/**
 * Reads and discards terminal input of a program without commands. Otherwise a pasted page could
 * fill the terminal's buffer, and Ctrl-C would not get through. It polls in the foreground only,
 * since another program may own the keys (Ctrl-Z and `bg`, or `seed | less`). Returns a function
 * that stops it.
 */
export function discardInput(): () => void {
  if (!isatty(0) || !isatty(1)) return () => {};
  // The terminal is opened again, so that non-blocking mode does not affect the shell.
  const terminal = attempt(() => openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
  if (terminal === undefined) return () => {};
  const buffer = Buffer.alloc(lineBytesMax);
  const polling = setInterval(() => {
    if (isInForeground() !== true) return;
    try {
      for (let lines = 0; lines < linesMax && readSync(terminal, buffer) > 0; lines += 1);
    } catch {
      // No input, or the terminal is closed.
    }
  }, pollMs);
  polling.unref();
  return () => clearInterval(polling);
}

/**
 * Standard output. Lines are printed above the line that the user is typing. If the reader closes
 * the pipe (`peer | head`), output is ignored and the node continues.
 */
export class Screen {
  private isClosed = false;
  private prompt: Interface | undefined;

  /** @param out standard output, except in tests. */
  constructor(readonly out: Writable & { readonly isTTY?: boolean; readonly columns?: number }) {
    // EPIPE, or EIO if the terminal is closed.
    out.on('error', () => {
      this.isClosed = true;
    });
  }

  /** Prints lines above this prompt from now on. */
  setPrompt(prompt: Interface | undefined): void {
    if (this.prompt !== undefined) this.clearTypedLine();
    this.prompt = prompt;
  }

  /** Bytes that the system has not accepted yet. */
  get waitingBytes(): number {
    return this.isClosed ? 0 : this.out.writableLength;
  }

  /** @param text whole lines. They are dropped if too many bytes are waiting. */
  print(text: string): void {
    if (this.isClosed || this.waitingBytes >= LIMITS.outputQueueBytesMax) return;
    this.clearTypedLine();
    this.out.write(text);
    if (this.prompt === undefined || !this.out.isTTY) return;
    // Otherwise readline goes up by the rows of the typed line, and erases what was just printed.
    Object.assign(this.prompt, { prevRows: 0 });
    this.prompt.prompt(true);
  }

  /** Resolves when the system has accepted all output, or the reader is gone. */
  flushed(): Promise<void> {
    return new Promise((resolve) => {
      if (this.isClosed) resolve();
      else this.out.write('', () => resolve());
    });
  }

  private clearTypedLine(): void {
    if (this.prompt === undefined || !this.out.isTTY || this.isClosed) return;
    moveCursor(this.out, 0, -this.prompt.getCursorPos().rows);
    cursorTo(this.out, 0);
    clearScreenDown(this.out);
  }
}

export interface PromptListener {
  readonly lineEntered: (line: string) => void;
  /** Ctrl-C, which readline reports as a key and not as a signal. */
  readonly interrupted: () => void;
  /** Ctrl-D. */
  readonly ended: () => void;
  readonly terminalClosed: () => void;
}

/** Whether this process is in the terminal's foreground; assumed if the system does not tell. */
export function mayReadTerminal(): boolean {
  return isInForeground() ?? isInForegroundByPs() ?? true;
}

/** Whether a user can type commands. */
export function isInteractive(input: ReadStream): boolean {
  return input.isTTY === true && mayReadTerminal();
}

/** The command prompt, where standard input is a terminal in the foreground. */
export class Prompt {
  private readonly lines: Interface;
  private isClosed = false;

  constructor(input: ReadStream, screen: Screen, listener: PromptListener) {
    const onTerminalClosed = () => {
      if (!this.isClosed) listener.terminalClosed();
    };
    // Must run before readline's own handler, which would emit the unfinished line.
    input.on('end', onTerminalClosed);
    this.lines = createInterface({ input, output: screen.out, prompt: '> ' });
    // Includes errors when readline restores the settings of a closed terminal.
    this.lines.on('error', onTerminalClosed);
    this.lines.on('line', (line) => {
      if (this.isClosed) return;
      this.lines.prompt();
      listener.lineEntered(line);
    });
    this.lines.on('SIGINT', listener.interrupted);
    this.lines.on('SIGTSTP', () => this.suspend(input));
    this.lines.on('close', () => {
      screen.setPrompt(undefined);
      if (!this.isClosed) listener.ended();
    });
    screen.setPrompt(this.lines);
    this.lines.prompt();
  }

  /**
   * Ctrl-Z. Readline would stop only this process while npx and its shell keep the terminal, so the
   * whole process group is stopped, as the terminal does.
   */
  private suspend(input: ReadStream): void {
    process.once('SIGCONT', () => {
      if (this.isClosed) return;
      input.setRawMode(true);
      this.lines.prompt(true);
    });
    input.setRawMode(false);
    process.kill(0, 'SIGTSTP');
  }

  /** Closes the prompt and restores the terminal. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.lines.close();
  }
}
