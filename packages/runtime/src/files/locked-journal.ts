/**
 * Writes a data file. Before each write and after each sync, it checks that the lock and the file
 * are as it left them. So a node that has lost either confirms nothing and overwrites nothing.
 */

import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { sumOf } from '@hearsay/common/averages';
import type { Journal, Lines } from '@hearsay/common/node/journal';
import { attempt } from '@hearsay/common/result';
import { isSameFile, removePath, renamePath, syncFolder } from '../system/files.js';
import { realTime } from '../system/real-time.js';
import { Checksums, savedCountIn, verify } from './checksums.js';
import type { FileLock } from './file-lock.js';
import { describeError } from './system-error.js';

interface JournalOptions {
  readonly header: string;
  readonly bytesMax: number;
  /** The file as it was before it was read, unless it is new. */
  readonly stats: fs.Stats | undefined;
  readonly isDamaged: boolean;
  /** What it means for the user if the file cannot be written. */
  readonly unwritable: string;
  warn(line: string): void;
}

/** What is needed to append. Any bytes after `size` are the rest of a failed write. */
interface Tail {
  size: number;
  sums: Checksums;
  lacksLineEnd: boolean;
  readonly countAt: number | undefined;
}

/** Longer lines are not copied to share one write with their checksum. */
const joinedBytesMax = 1_048_576;

const bytesOf = (lines: Lines) => (typeof lines === 'string' ? Buffer.from(lines) : lines);

export class LockedJournal implements Journal {
  /** The cause of the last failure. */
  problem = '';
  /** This is also set when another node has written the file. */
  isClosed = false;
  private readonly path: string;
  private stats: fs.Stats | undefined;
  private isDamaged: boolean;
  /** Undefined if only a replacement can make the file complete. */
  private tail: Tail | undefined;
  /** A file that is open for appending cannot be written at a position, so it is opened twice. */
  private readonly handles = new Map<'a' | 'r+', number>();
  private isFailing = false;

  constructor(
    private readonly lock: FileLock,
    private readonly options: JournalOptions,
  ) {
    this.path = lock.path;
    this.stats = options.stats;
    this.isDamaged = options.isDamaged;
  }

  /** Continues a file that cannot be replaced. @param intact the bytes with which it begins. */
  resume(intact: Buffer): void {
    // A replacement may also have failed after its rename.
    if (this.stats === this.options.stats) this.tail = tailOf(intact, verify(intact).sums);
  }

  append(lines: Lines): boolean {
    const isDone = this.run(() => {
      const tail = this.checkedTail();
      const stats = this.stats as fs.Stats;
      const body = bytesOf(lines);
      const sums = tail.sums.after(body);
      const parts = [tail.lacksLineEnd ? '\n' : '', body, `${sums.line}\n`].map(bytesOf);
      const size = tail.size + sumOf(parts, ({ length }) => length);
      if (size > this.options.bytesMax) throw new Error('it is too large');
      if (stats.size > tail.size) fs.ftruncateSync(this.handle('r+'), tail.size);
      stats.size = tail.size;
      for (const bytes of body.length < joinedBytesMax ? [Buffer.concat(parts)] : parts)
        for (const start = stats.size; stats.size < start + bytes.length;)
          stats.size += fs.writeSync(this.handle('a'), bytes, stats.size - start);
      this.tail = { ...tail, size: stats.size, sums, lacksLineEnd: false };
    });
    return isDone || this.report(false);
  }

  sync(): boolean {
    const isDone = this.run(() => {
      this.checkedTail();
      fs.fdatasyncSync(this.handle('a'));
      const { sums, countAt } = this.checkedTail();
      // The count follows the sync, so it is never ahead of the lines after a power failure.
      if (countAt !== undefined) fs.writeSync(this.handle('r+'), sums.countText, countAt);
    });
    // After a failed sync, the system may have dropped any of the appended lines.
    if (!isDone) this.tail = undefined;
    return this.report(isDone);
  }

  replace(lines: Lines): boolean {
    const isDone = this.run(() => {
      this.isUnchanged();
      const { draftPath } = this.lock;
      const body = bytesOf(lines);
      const sums = new Checksums().after(body);
      const head = Buffer.from(this.options.header + sums.heading);
      const parts = [head, body, Buffer.from(`${sums.line}\n`)];
      try {
        writeSynced(draftPath, parts);
        this.install(draftPath);
      } finally {
        attempt(() => removePath(draftPath));
      }
      this.tail = { ...tailOf(head, sums), size: sumOf(parts, ({ length }) => length) };
    });
    return isDone && this.report(true);
  }

  close(): void {
    this.isClosed = true;
    this.closeHandles();
    this.lock.release();
  }

  private install(draftPath: string): void {
    const { path } = this;
    const isEvidence = !this.isUnchanged() || this.isDamaged;
    // Windows and shared folders rename no open file.
    this.closeHandles();
    if (isEvidence && fs.existsSync(path)) {
      const kept = `${path}.damaged-${realTime.wallMs()}`;
      renamePath(path, kept);
      this.options.warn(`${path}: its former content is kept in ${kept}`);
    }
    renamePath(draftPath, path);
    this.tail = undefined;
    this.isDamaged = false;
    const stats = fs.statSync(path);
    if (!this.lock.isHeld) throw new Error('its lock was removed');
    this.stats = stats;
    // While the file is open, no other file can get its number.
    this.handle('a');
    syncFolder(dirname(path));
  }

  /** Throws if the file belongs to another node now. */
  private isUnchanged(): boolean {
    const look = () => fs.statSync(this.path, { throwIfNoEntry: false });
    // In this order, the change of a node that has taken the lock never passes for damage.
    const before = look();
    const wasHeld = this.lock.isHeld;
    const hasRival = !wasHeld && !this.lock.renew();
    const found = wasHeld ? before : look();
    const isSame = !!found && isSameFile(this.stats, found) && found.size === this.stats?.size;
    if (hasRival || (!wasHeld && found && !isSame)) {
      this.close();
      throw new Error('another node has taken this file over');
    }
    return isSame;
  }

  private checkedTail(): Tail {
    const isUnchanged = this.isUnchanged();
    if (this.tail === undefined) throw new Error(this.problem);
    if (!isUnchanged) throw new Error('the file was changed, removed or replaced');
    return this.tail;
  }

  private handle(mode: 'a' | 'r+'): number {
    return this.handles.getOrInsertComputed(mode, () => fs.openSync(this.path, mode, 0o600));
  }

  private closeHandles(): void {
    for (const handle of this.handles.values()) attempt(() => fs.closeSync(handle));
    this.handles.clear();
  }

  private run(work: () => void): boolean {
    if (this.isClosed) return false;
    try {
      work();
      return true;
    } catch (error) {
      this.problem = describeError(error);
      if (this.isClosed) this.warnUntil('you restart this node with a --data-dir of its own');
      return false;
    }
  }

  /** Warns when saving begins to fail, and when it works again. */
  private report(isSaved: boolean): boolean {
    if (this.isClosed || this.isFailing !== isSaved) return isSaved;
    this.isFailing = !isSaved;
    if (isSaved) this.options.warn(`${this.path}: it can be written again`);
    else this.warnUntil('the file can be written');
    return isSaved;
  }

  private warnUntil(end: string): void {
    this.options.warn(`${this.path}: ${this.problem}: ${this.options.unwritable} until ${end}`);
  }
}

function tailOf(bytes: Buffer, sums: Checksums): Tail {
  const countAt = savedCountIn(bytes)?.at;
  return { size: bytes.length, sums, countAt, lacksLineEnd: bytes.at(-1) !== 0x0a };
}

function writeSynced(path: string, parts: readonly Buffer[]): void {
  const file = fs.openSync(path, 'wx', 0o600);
  try {
    for (const bytes of parts) fs.writeFileSync(file, bytes);
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}
