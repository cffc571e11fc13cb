/** One output stream of a handler: its first bytes are kept, and logged line by line. */
import { HANDLER_LIMITS } from './handler.js';

const { outputBytesMax, outputLinesMax, lineCharactersMax } = HANDLER_LIMITS;

export class HandlerOutput {
  /** All that has arrived, up to the limit. */
  text = '';
  bytes = 0;
  private readonly decoder = new TextDecoder();
  private lineStart = 0;
  private lines = 0;

  constructor(private readonly log: (line: string) => void) {}

  /** @returns whether more is wanted. */
  add(chunk: Uint8Array): boolean {
    if (this.bytes > outputBytesMax) return false;
    const kept = chunk.subarray(0, outputBytesMax - this.bytes);
    this.text += this.decoder.decode(kept, { stream: true });
    this.bytes += chunk.length;
    this.logUpTo(this.text.lastIndexOf('\n') + 1);
    if (this.bytes <= outputBytesMax) return true;
    this.end();
    this.logCut();
    return false;
  }

  /** Logs a last line without a line end. */
  end(): void {
    this.logUpTo(this.text.length);
  }

  private logUpTo(end: number): void {
    if (end <= this.lineStart) return;
    const lines = this.text.slice(this.lineStart, end).split(/\r?\n/);
    this.lineStart = end;
    for (const line of lines.filter((one) => one !== '')) {
      if (this.lines >= outputLinesMax) return this.logCut();
      this.lines += 1;
      this.log(line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax)}…` : line);
    }
  }

  private logCut(): void {
    if (this.lines > outputLinesMax) return;
    this.lines = outputLinesMax + 1;
    this.log('(further output is not logged: redirect it to a file)');
  }
}
