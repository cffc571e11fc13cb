/**
 * Reads log files, which may grow, or be renamed, truncated or replaced at any time. `LogReader`
 * reads the bytes, and `LogBlocks` turns them into blocks of lines that can be read again later.
 *
 * Callers poll, since file notifications differ between systems and drop events.
 */
import { closeSync, constants, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { attempt } from '@hearsay/common/result';
import { decodeText, type Encoding, encodeText, encodingOf } from '../files/text-encoding.js';

/** Without O_NONBLOCK, opening a named pipe would block the process. */
const openFlags = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);
const chunkBytes = 65_536;

export class LogReader {
  /** The number of bytes that have been read. */
  position = 0;
  private file: number | undefined;
  private chunk: Buffer | undefined;

  /** @param path the file need not exist yet. */
  constructor(
    public path: string,
    private readonly open: (path: string, flags: number) => number = openSync,
  ) {}

  /**
   * Reads new data, up to about `bytesMax`, so that a long file does not delay the others. The file
   * stays open, so that it is read to its end even if it is renamed. Then the reader goes on to the
   * new file of that name. A file that is missing or unreadable is tried again at the next call.
   *
   * @param onBytes the next call overwrites its buffer.
   * @param onRestart the file was truncated or replaced, so the next bytes are its beginning.
   */
  follow(bytesMax: number, onBytes: (bytes: Buffer) => void, onRestart: () => void): void {
    this.chunk ??= Buffer.allocUnsafe(chunkBytes);
    for (let budget = bytesMax; budget > 0;) {
      let bytes: Buffer | undefined;
      try {
        bytes = this.readInto(this.chunk, this.position);
        if (bytes === undefined || (bytes.length === 0 && !this.isReplaced())) return;
      } catch {
        return;
      }
      this.position += bytes.length;
      budget -= bytes.length;
      if (bytes.length > 0) onBytes(bytes);
      // The writer may have added lines between the last read and the rename.
      else if (this.unreadBytes === 0) {
        this.close();
        this.position = 0;
        onRestart();
      }
    }
  }

  get unreadBytes(): number {
    return this.file === undefined ? 0 : Math.max(0, fstatSync(this.file).size - this.position);
  }

  close(): void {
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }

  /** Opens the file if necessary. Returns undefined if it is no regular file, and may throw. */
  protected readInto(target: Buffer, offset: number, flags = openFlags): Buffer | undefined {
    if (this.file === undefined) {
      this.file = this.open(this.path, flags);
      if (!fstatSync(this.file).isFile()) return void this.close();
    }
    return target.subarray(0, readSync(this.file, target, 0, target.length, offset));
  }

  /** Whether the open file was truncated, or another file has its name. Throws if none has. */
  private isReplaced(): boolean {
    const named = statSync(this.path);
    return named.ino !== fstatSync(this.file as number).ino || named.size < this.position;
  }
}

export interface Block {
  readonly offset: number;
  readonly bytes: number;
  /** Whether it is only the start of one line that is longer than a block. */
  readonly isCut: boolean;
}

const blockBytesMax = 262_144;
/** A file is recognized by this many bytes at its start, since a log begins with a time. */
const headBytes = 64;
/** The first line of a log can name a thousand IPv6 seeds. */
const peekBytes = 65_536;
const buffer = Buffer.allocUnsafe(blockBytesMax);

/**
 * A folder can hold thousands of logs, so this reader closes its file after each read, and its
 * owner updates `path` after a rename. It reads UTF-8 and UTF-16, and never follows a link.
 */
export class LogBlocks extends LogReader {
  private head: Buffer | undefined;
  private encoding: Encoding = 'UTF-8';
  private lineEnd: '\n' | '\r' = '\n';
  private isInLongLine = false;

  /**
   * Returns the next block and its lines, or undefined at the end. Throws if the file
   * cannot be read.
   *
   * @param isFinal whether a last line without a line end is complete.
   */
  next(isFinal: boolean): { block: Block; lines: string[] } | undefined {
    for (;;) {
      const offset = this.position;
      const bytes = this.read(offset, blockBytesMax);
      if (bytes === undefined || bytes.length === 0) return undefined;
      const lineEnd = encodeText(this.lineEnd, this.encoding);
      if (this.isInLongLine) {
        const end = bytes.indexOf(lineEnd, 0, this.searchUnit);
        this.isInLongLine = end < 0;
        this.position += end < 0 ? bytes.length : end + lineEnd.length;
        continue;
      }
      const end = bytes.lastIndexOf(lineEnd, -1, this.searchUnit);
      const isCut = end < 0 && bytes.length === blockBytesMax;
      if (end < 0 && !isCut && !isFinal) return undefined;
      const block = { offset, bytes: end < 0 ? bytes.length : end + lineEnd.length, isCut };
      this.position += block.bytes;
      this.isInLongLine = isCut;
      return { block, lines: this.linesIn(bytes.subarray(0, block.bytes)) };
    }
  }

  /** Returns undefined if the file is gone or has other contents now. */
  reread(block: Block): string[] | undefined {
    const bytes = attempt(() => this.read(block.offset, block.bytes));
    return bytes?.length === block.bytes ? this.linesIn(bytes) : undefined;
  }

  /** Returns the first or last lines, of which one may be cut. Throws if it cannot read them. */
  peek(end: 'first' | 'last'): string[] {
    const offset = end === 'first' ? 0 : Math.max(0, statSync(this.path).size - peekBytes);
    return this.linesIn(this.read(offset, peekBytes) ?? Buffer.alloc(0));
  }

  /** Whether the path still leads to the file that was read so far. */
  isSameFile(): boolean {
    return this.position === 0 || this.read(this.position - 1, 1)?.length === 1;
  }

  /** In UTF-16, a search must not match the halves of two neighboring characters. */
  private get searchUnit(): BufferEncoding {
    return this.encoding === 'UTF-8' ? 'utf8' : 'utf16le';
  }

  /**
   * Returns undefined if the path leads to another file now. The next call overwrites the result.
   */
  private read(offset: number, length: number): Buffer | undefined {
    try {
      const flags = openFlags | (constants.O_NOFOLLOW ?? 0);
      const head = this.readInto(buffer.subarray(0, headBytes), 0, flags);
      if (head === undefined) return undefined;
      if (this.position === 0) this.head = Buffer.from(head);
      else if (!this.head?.equals(head.subarray(0, this.head.length))) return undefined;
      const bytes = this.readInto(buffer.subarray(0, length), offset) as Buffer;
      if (this.position === 0) {
        this.encoding = encodingOf(this.head as Buffer);
        this.lineEnd = lineEndOf(decodeText(bytes, this.encoding));
      }
      return bytes;
    } finally {
      this.close();
    }
  }

  private linesIn(bytes: Buffer): string[] {
    const text = decodeText(bytes, this.encoding);
    const lines = text.split(this.lineEnd === '\n' && text.includes('\r') ? /\r?\n/ : this.lineEnd);
    if (lines.length > 1) lines.pop();
    return lines;
  }
}

/** A CR at the very end may be the first half of a CRLF that is being written. */
function lineEndOf(text: string): '\n' | '\r' {
  return !text.includes('\n') && text.slice(0, -1).includes('\r') ? '\r' : '\n';
}
