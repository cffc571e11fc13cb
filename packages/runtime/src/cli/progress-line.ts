/**
 * Shows progress on stderr: one line that is overwritten on a terminal, else a new line every 10
 * seconds.
 */
import { clip } from './printable.js';

export interface LineStream {
  write(text: string): boolean;
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly writableNeedDrain?: boolean;
}

const plainIntervalMs = 10_000;
const defaultColumns = 80;

export class ProgressLine {
  private nextPlainMs = performance.now() + plainIntervalMs;
  private isShown = false;
  private ticker: NodeJS.Timeout | undefined;

  constructor(private readonly out: LineStream) {}

  show(text: string): void {
    // The terminal is paused (Ctrl-S).
    if (this.out.writableNeedDrain) return;
    if (this.out.isTTY === true) {
      this.isShown = true;
      this.out.write(`\r${clip(text, (this.out.columns || defaultColumns) - 1)}\x1b[K`);
    } else if (performance.now() >= this.nextPlainMs) {
      this.nextPlainMs = performance.now() + plainIntervalMs;
      this.out.write(`${text}\n`);
    }
  }

  /** On a terminal, shows a text that depends on the elapsed time, until the line is cleared. */
  showEachSecond(textAfter: (passedMs: number) => string): void {
    this.clear();
    if (this.out.isTTY !== true) return;
    const beganMs = performance.now();
    this.ticker = setInterval(() => this.show(textAfter(performance.now() - beganMs)), 1_000);
    this.show(textAfter(0));
  }

  clear(): void {
    clearInterval(this.ticker);
    if (this.isShown) this.out.write('\r\x1b[K');
    this.isShown = false;
  }
}
