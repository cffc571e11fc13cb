/** Keeps the first bytes of one output stream of a command, and logs them line by line. */

import { TextDecoder } from 'node:util';
import { isText } from '../control/event-json.js';
import type { Reply } from '../types.js';

/** What is logged of one run, for each of its two streams. An answer may have more bytes. */
export const OUTPUT_LIMITS = { bytesMax: 65_536, linesMax: 200, lineCharactersMax: 1_000 } as const;

export class HandlerOutput {
  /** This is all that has arrived, up to the limit. */
  text = '';
  bytes = 0;
  private readonly chunks: Uint8Array[] = [];
  private readonly decoder = new TextDecoder();
  private lineStart = 0;
  private lines = 0;
  private isCut = false;

  constructor(
    private readonly bytesMax: number,
    private readonly log: (line: string) => void,
  ) {}

  /** @returns whether more is wanted. */
  add(chunk: Uint8Array): boolean {
    const { bytesMax } = this;
    if (this.bytes > bytesMax) return false;
    const kept = chunk.subarray(0, bytesMax - this.bytes);
    this.chunks.push(kept);
    this.text += this.decoder.decode(kept, { stream: true });
    this.bytes += chunk.length;
    if (!this.isCut) this.logUpTo(this.text.lastIndexOf('\n') + 1);
    if (this.bytes <= bytesMax) return true;
    this.end();
    this.logCut();
    return false;
  }

  /** The output with all its bytes. Only a text loses the line break that `echo` ends it with. */
  get answer(): Reply {
    const data = Buffer.concat(this.chunks);
    return isText(data) ? { text: data.toString().replace(/\r?\n$/, '') } : { text: '', data };
  }

  /** Logs a last line without a line end. */
  end(): void {
    this.logUpTo(this.text.length);
  }

  private logUpTo(end: number): void {
    const { linesMax, lineCharactersMax } = OUTPUT_LIMITS;
    if (end <= this.lineStart || this.isCut) return;
    const lines = this.text.slice(this.lineStart, end).split(/\r?\n/);
    this.lineStart = end;
    for (const line of lines.filter((one) => one !== '')) {
      if (this.lines === linesMax) return this.logCut();
      this.lines += 1;
      this.log(line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax)}…` : line);
    }
  }

  private logCut(): void {
    if (this.isCut) return;
    this.isCut = true;
    this.log('(further output is not logged: redirect it to a file)');
  }
}
