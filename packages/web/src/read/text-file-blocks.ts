/**
 * Reads a file of any size in blocks of whole lines, and reads a block again on request. The file
 * may grow, or be renamed or replaced at any time. Links and pipes are never opened.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { readOnlyFlags } from '@hearsay/runtime/files/folder-file';
import { unicodeEncodingOf } from '@hearsay/runtime/files/text-file';

export interface Block {
  readonly offset: number;
  readonly bytes: number;
  /** Whether it is only the start of one line that is longer than a block. */
  readonly isCut: boolean;
}

const blockBytesMax = 262_144;
/** The start of a file, by which it is recognized: a log begins with a time. */
const headBytes = 64;
const peekBytes = 32_768;
const buffer = Buffer.allocUnsafe(blockBytesMax);

export class TextFileBlocks {
  /** Bytes read. */
  position = 0;
  private head: Buffer | undefined;
  private lineEnd: '\n' | '\r' = '\n';
  private isInLongLine = false;

  /** @param path changes when the file is renamed. */
  constructor(public path: string) {}

  /**
   * The next block and its lines; undefined at the end. Throws if the file cannot be read.
   *
   * @param isFinal whether a last line without a line end is complete.
   */
  next(isFinal: boolean): { block: Block; lines: string[] } | undefined {
    for (;;) {
      const offset = this.position;
      const bytes = this.read(offset, blockBytesMax);
      if (bytes === undefined || bytes.length === 0) return undefined;
      const lineEnd = Buffer.from(this.lineEnd, this.encoding);
      if (this.isInLongLine) {
        const end = bytes.indexOf(this.lineEnd, 0, this.encoding);
        this.isInLongLine = end < 0;
        this.position += end < 0 ? bytes.length : end + lineEnd.length;
        continue;
      }
      const end = bytes.lastIndexOf(this.lineEnd, -1, this.encoding);
      const isCut = end < 0 && bytes.length === blockBytesMax;
      if (end < 0 && !isCut && !isFinal) return undefined;
      const block = { offset, bytes: end < 0 ? bytes.length : end + lineEnd.length, isCut };
      this.position += block.bytes;
      this.isInLongLine = isCut;
      return { block, lines: this.linesIn(bytes.subarray(0, block.bytes)) };
    }
  }

  /** Undefined if the file is gone or has other contents now. */
  reread(block: Block): string[] | undefined {
    try {
      const bytes = this.read(block.offset, block.bytes);
      return bytes?.length === block.bytes ? this.linesIn(bytes) : undefined;
    } catch {
      return undefined;
    }
  }

  /** The first or last few lines, of which one may be cut. Throws if the file cannot be read. */
  peek(end: 'first' | 'last', size: number): string[] {
    const offset = end === 'first' ? 0 : Math.max(0, size - peekBytes);
    return this.linesIn(this.read(offset, peekBytes) ?? Buffer.alloc(0));
  }

  /** Whether the path still leads to the file that was read so far. */
  isSameFile(): boolean {
    return this.position === 0 || this.read(this.position - 1, 1)?.length === 1;
  }

  private get encoding(): 'utf8' | 'utf16le' {
    return this.head === undefined || unicodeEncodingOf(this.head) === 'utf-8' ? 'utf8' : 'utf16le';
  }

  /** Valid until the next call. */
  private read(offset: number, length: number): Buffer | undefined {
    const file = openSync(this.path, readOnlyFlags);
    try {
      if (!fstatSync(file).isFile()) return undefined;
      const head = buffer.subarray(0, readSync(file, buffer, 0, headBytes, 0));
      if (this.position === 0) this.head = Buffer.from(head);
      else if (!this.head?.equals(head.subarray(0, this.head.length))) return undefined;
      const bytes = buffer.subarray(0, readSync(file, buffer, 0, length, offset));
      const isBigEndian = unicodeEncodingOf(this.head as Buffer) === 'utf-16be';
      if (isBigEndian) bytes.subarray(0, bytes.length - (bytes.length % 2)).swap16();
      if (this.position === 0) this.lineEnd = lineEndOf(bytes.toString(this.encoding));
      return bytes;
    } finally {
      closeSync(file);
    }
  }

  private linesIn(bytes: Buffer): string[] {
    const text = bytes.toString(this.encoding).replace(/^\ufeff/, '');
    const lines = text.split(this.lineEnd === '\n' && text.includes('\r') ? /\r?\n/ : this.lineEnd);
    if (lines.length > 1) lines.pop();
    return lines;
  }
}

/** A CR at the very end may be the first half of a CRLF that is being written. */
function lineEndOf(text: string): '\n' | '\r' {
  return !text.includes('\n') && text.slice(0, -1).includes('\r') ? '\r' : '\n';
}
