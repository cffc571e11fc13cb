/**
 * Writes a node's log file without ever blocking the node. If the file cannot be written (full
 * disk, missing folder), lines are queued and retried, so a short failure loses nothing.
 *
 * Lines are never split: a line cut by a full disk is completed later, or written again if the file
 * was replaced.
 */
import {
  close,
  constants,
  fchmodSync,
  fstatSync,
  openSync,
  type Stats,
  stat,
  statSync,
  unwatchFile,
  watchFile,
  write,
} from 'node:fs';
import { dirname } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { makeFolder } from '../files/make-folder.js';
import { describeError } from '../files/system-error.js';
import { isSameFile } from '../system/files.js';
import { realTime, type Timer } from '../system/real-time.js';
import { findLogOwner } from './log-owner.js';
import { isRegularFile, rotateLog } from './log-rotation.js';

/** Milliseconds between checks whether the file still exists and can be written. */
const checkMs = 500;
/** Milliseconds before retrying a full pipe (`mkfifo`). */
const pipeRetryMs = 20;

/** Identifies an open file independently of its name. */
interface OpenedLog {
  readonly file: number;
  readonly stats: Stats;
}

export class LogFile {
  /** Only `makePrivate` changes this. */
  isPrivate = false;
  /** Undefined until the first line, and while the file cannot be opened. */
  private opened: OpenedLog | undefined;
  /** The first buffer may be partly written. */
  private queue: Buffer[] = [];
  /** Bytes of the first buffer that have been written. */
  private writtenBytes = 0;
  private isWriting = false;
  private hasFailed = false;
  /** Whether this run has written anything. */
  private hasWritten = false;
  /** Whether the file name now refers to another file, or to none. */
  private isReplaced = false;
  /** The file has at least this size, unless another program has truncated it. */
  private size = 0;
  private truncations = 0;
  /** Called when the queue is empty or the last attempt has failed. */
  private onEnded: (() => void) | undefined;
  private retryTimer: Timer | undefined;
  private checkTimer: Timer | undefined;
  private readonly onChange = () => this.check();

  /**
   * @param warn receives a line when writing fails, works again, or continues in a new file.
   * @param firstLine identifies the run and its node; every new file starts with it.
   * @param onAttempted is called after each attempt to write.
   */
  constructor(
    private readonly path: string,
    private readonly ownAddress: string,
    private readonly warn: (line: string) => void,
    private readonly firstLine: () => string,
    private readonly onAttempted?: () => void,
  ) {
    // Unlike a timer, it polls without running JavaScript, which halves its cost for an idle node.
    watchFile(path, { interval: checkMs, persistent: false }, this.onChange);
  }

  get waitingBytes(): number {
    return this.queue.reduce((sum, { length }) => sum + length, -this.writtenBytes);
  }

  /** From now on, only this user can read the file, and each file that replaces it. */
  makePrivate(): void {
    this.isPrivate = true;
    if (this.opened !== undefined) closeToOthers(this.opened);
  }

  /** @param lines whole lines, each with its line end. */
  write(lines: string): void {
    this.queue.push(Buffer.from(lines));
    if (!this.hasFailed) this.writeNext();
  }

  /** Checks whether the file was removed or moved, and writes queued lines. */
  check(): void {
    const { size, opened, truncations } = this;
    stat(this.path, (error, found) => {
      if (this.onEnded !== undefined) return;
      // The answer may be older than the file, or show a truncation that another check has handled.
      if (this.opened !== opened || this.truncations !== truncations) return this.checkSoon();
      if (this.opened !== undefined) this.isReplaced = !isSameLog(this.opened, error, found);
      if (!this.isReplaced && found?.isFile() && found.size < size) {
        // Another program has truncated the file, so the first line must be repeated.
        this.truncations += 1;
        // Not the size that was found: it may include a write that is yet to be counted.
        this.size = 0;
        if (!this.isWriting) this.restartLine();
        this.queue.push(Buffer.from(this.firstLine()));
      }
      this.writeNext();
    });
  }

  /** Resolves when the system has accepted all lines, or cannot. */
  async end(): Promise<void> {
    unwatchFile(this.path, this.onChange);
    realTime.clearTimeout(this.checkTimer);
    await new Promise<void>((resolve) => {
      this.onEnded = resolve;
      this.writeNext();
    });
    this.close();
  }

  /** For what `watchFile` cannot see: a disk with room again, a write undone between two polls. */
  private checkSoon(): void {
    if (this.onEnded !== undefined) return;
    this.checkTimer ??= realTime
      .setTimeout(() => {
        this.checkTimer = undefined;
        this.check();
      }, checkMs)
      .unref();
  }

  private writeNext(): void {
    if (this.isWriting) return;
    try {
      if (this.isReplaced) this.closeReplaced();
      // A replaced file is created again even if no line is waiting.
      if (this.queue.length > 0 || this.hasWritten) this.opened ??= this.open();
    } catch (error) {
      this.fail(error as Error);
      return;
    }
    const [chunk] = this.queue;
    if (this.opened === undefined || chunk === undefined) {
      this.onEnded?.();
      return;
    }
    this.isWriting = true;
    const { file } = this.opened;
    write(
      file,
      chunk,
      this.writtenBytes,
      chunk.length - this.writtenBytes,
      null,
      (error, bytes) => {
        this.isWriting = false;
        if (error === null) this.advance(bytes);
        else this.fail(error);
      },
    );
  }

  private advance(bytes: number): void {
    this.onAttempted?.();
    this.checkSoon();
    this.hasWritten = true;
    this.writtenBytes += bytes;
    this.size += bytes;
    if (this.writtenBytes === this.queue[0]?.length) {
      this.writtenBytes = 0;
      this.queue = this.queue.length === 1 ? [] : [Buffer.concat(this.queue.slice(1))];
    }
    if (this.hasFailed && this.queue.length === 0) {
      this.hasFailed = false;
      this.warn(`the log file ${this.path} can be written again`);
    }
    this.writeNext();
  }

  private fail(error: NodeJS.ErrnoException): void {
    this.onAttempted?.();
    if (error.code === 'EAGAIN') {
      this.retryTimer ??= realTime.setTimeout(() => {
        this.retryTimer = undefined;
        this.writeNext();
      }, pipeRetryMs);
      return;
    }
    const problem = `cannot write the log file ${this.path} (${describeError(error)})`;
    if (!this.hasFailed) this.warn(`${problem}; the node continues and will retry`);
    this.hasFailed = true;
    this.checkSoon();
    this.onEnded?.();
  }

  private open(): OpenedLog {
    makeFolder(dirname(this.path));
    if (isRegularFile(this.path)) {
      const owner = findLogOwner(this.path, this.ownAddress);
      if (owner !== undefined)
        throw new Error(`${owner}, is writing it: choose another folder with --log-dir`);
      if (!this.hasWritten) rotateLog(this.path);
    }
    const opened = openLog(this.path, this.isPrivate);
    this.size = 0;
    if (this.hasWritten) {
      this.warn(`the log file ${this.path} was removed or moved; a new one was created`);
      this.queue.unshift(Buffer.from(this.firstLine()));
    }
    return opened;
  }

  private close(): void {
    // Network disks can report errors on close; they must not end the node.
    if (this.opened !== undefined) close(this.opened.file, () => {});
    this.opened = undefined;
  }

  /** Closing also frees the disk space of a removed file. */
  private closeReplaced(): void {
    this.close();
    this.isReplaced = false;
    this.restartLine();
  }

  /** Starts the first queued buffer at the beginning of a line. */
  private restartLine(): void {
    const [chunk] = this.queue;
    if (chunk === undefined || this.writtenBytes === 0) return;
    this.queue[0] = chunk.subarray(chunk.lastIndexOf('\n', this.writtenBytes - 1) + 1);
    this.writtenBytes = 0;
  }
}

function isSameLog(opened: OpenedLog, error: NodeJS.ErrnoException | null, found: Stats): boolean {
  // The file may exist although it cannot be accessed.
  if (error !== null) return error.code !== 'ENOENT' && error.code !== 'ENOTDIR';
  return isSameFile(found, opened.stats);
}

/**
 * Appends to the file. A pipe is also opened for reading, because otherwise opening it requires a
 * reader.
 */
function openLog(path: string, isPrivate: boolean): OpenedLog {
  const isPipe = statSync(path, { throwIfNoEntry: false })?.isFIFO() ?? false;
  const { O_RDWR, O_WRONLY, O_CREAT, O_APPEND, O_NONBLOCK } = constants;
  const flags = (isPipe ? O_RDWR : O_WRONLY | O_CREAT | O_APPEND) | O_NONBLOCK;
  const file = openSync(path, flags, isPrivate ? 0o600 : 0o666);
  const opened = { file, stats: fstatSync(file) };
  if (isPrivate) closeToOthers(opened);
  return opened;
}

/** A device, a pipe or another user's file is there on purpose, and keeps its mode. */
function closeToOthers({ file, stats }: OpenedLog): void {
  if (stats.isFile()) attempt(() => fchmodSync(file, 0o600));
}
