/**
 * Follows a growing file. The file may not exist yet, may be truncated, or may be renamed (`.1`)
 * and created again; then the old file is read to its end first.
 *
 * Files are polled, since file notifications differ between systems and drop events. Polling an
 * unchanged file takes one `read` and one `stat`.
 */
import { closeSync, constants, fstatSync, openSync, readSync, statSync } from 'node:fs';

const chunkBytes = 65_536;

export interface FileTailHandler {
  /** The buffer is reused after the call. */
  onBytes(bytes: Buffer): void;
  /** The file was truncated or replaced; the next bytes are its beginning. */
  onRestart(): void;
}

export class FileTail {
  private file: number | undefined;
  private position = 0;
  private readonly chunk = Buffer.allocUnsafe(chunkBytes);

  /** @param path the file need not exist yet. */
  constructor(
    readonly path: string,
    private readonly handler: FileTailHandler,
  ) {}

  /**
   * Reads new data, up to about `bytesMax`, so that a long file does not delay the others. Never
   * throws.
   */
  poll(bytesMax: number): void {
    let budget = bytesMax;
    this.file ??= this.open();
    while (this.file !== undefined) {
      const bytes = this.read(this.file);
      if (bytes > 0) {
        this.handler.onBytes(this.chunk.subarray(0, bytes));
        budget -= bytes;
        if (budget <= 0) break;
      } else if (!this.openSuccessor(this.file)) {
        break;
      }
    }
  }

  get unreadBytes(): number {
    if (this.file === undefined) return 0;
    return Math.max(0, fstatSync(this.file).size - this.position);
  }

  close(): void {
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }

  private open(): number | undefined {
    try {
      // Without O_NONBLOCK, opening a named pipe would block the lab.
      const file = openSync(this.path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
      if (fstatSync(file).isFile()) return file;
      closeSync(file);
    } catch {
      // Does not exist yet or is not readable; the next poll tries again.
    }
    return undefined;
  }

  private read(file: number): number {
    try {
      const bytes = readSync(file, this.chunk, 0, chunkBytes, this.position);
      this.position += bytes;
      return bytes;
    } catch {
      return 0;
    }
  }

  /** Opens the file that now has this name, if the old one has been read to its end. */
  private openSuccessor(file: number): boolean {
    try {
      const current = statSync(this.path);
      const previous = fstatSync(file);
      const truncated = current.ino === previous.ino && current.size < this.position;
      if (current.ino === previous.ino && !truncated) return false;
      // Data written between the last read and the rename must still be read.
      if (!truncated && previous.size > this.position) return true;
      closeSync(file);
    } catch {
      return false; // Renamed; the new file does not exist yet.
    }
    this.position = 0;
    this.handler.onRestart();
    this.file = this.open();
    return this.file !== undefined;
  }
}
