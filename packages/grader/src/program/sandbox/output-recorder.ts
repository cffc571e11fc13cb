/**
 * Records the output of a program in a file. Repeated lines are stored once with a count, the total
 * size is limited, and the end is always kept, since it contains the cause of a crash.
 *
 * Invariant: every reported line has the same number in the file. The lab's own notes are in
 * brackets.
 */

import { closeSync, openSync, writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { LineSplitter } from '@hearsay/common/line-splitter';
import { TokenBucket } from '@hearsay/common/token-bucket';

/** Bytes kept from the end of the output. */
const tailBytesMax = 16_384;
/** A line that remains unfinished for this long is a prompt. */
const promptDelayMs = 50;

/** Splits output into lines while the limiter accepts them, and otherwise only counts its bytes. */
export class OutputSplitter extends LineSplitter {
  /** False while a line without a line end is being reported. */
  isComplete = true;

  constructor(
    private readonly limiter: OutputLimiter,
    onLine: (line: Buffer, times: number) => void,
    private readonly countSkipped: (bytes: number) => void,
  ) {
    super(lineBytesMax, onLine, countSkipped);
  }

  write(chunk: Buffer): void {
    if (this.limiter.isAccepting) return this.push(chunk);
    this.countSkipped(this.pendingBytes + chunk.length);
    this.skip(chunk);
  }

  /** Reports the unfinished line, if there is one. */
  endLine(): void {
    this.isComplete = false;
    if (this.pendingBytes > 0) this.finish();
    this.isComplete = true;
  }
}

export class OutputRecorder {
  private readonly file: number;
  private readonly limiter = new OutputLimiter();
  private readonly splitter = new OutputSplitter(
    this.limiter,
    (line, times) => this.handleLine(line, times),
    (bytes) => this.skip(bytes),
  );
  /** Number of the last line in the file. */
  private lineNumber = 0;
  /** The last line in the file, if the program wrote it, and how often it was repeated. */
  private lastLine: Buffer | undefined;
  private repeatCount = 0;
  /** Bytes that were skipped since that line. */
  private gapBytes = 0;
  private tail: Buffer = Buffer.alloc(0);
  private lastOutputMs = 0;

  private writeQueue: Buffer[] = [];

  /** @param path is overwritten. */
  constructor(
    path: string,
    private readonly onLine: (line: OutputLine) => void,
  ) {
    this.file = openSync(path, 'w');
  }

  /** If there are any, a missing line proves nothing. */
  get skippedBytes(): number {
    return this.limiter.skippedBytes;
  }

  write(chunk: Buffer): void {
    this.lastOutputMs = performance.now();
    const end = Buffer.concat([this.tail, chunk.subarray(-tailBytesMax)]);
    this.tail = end.subarray(-tailBytesMax);
    this.splitter.write(chunk);
    this.flush();
  }

  /**
   * Records typed input. Like the Enter key in a terminal, it ends the line of the prompt.
   *
   * @param atPrompt whether the program is known to have asked.
   */
  recordInput(text: string, atPrompt: boolean): void {
    if (atPrompt || performance.now() - this.lastOutputMs > promptDelayMs) this.splitter.endLine();
    this.writeNote(`typed: ${text}`);
    this.flush();
  }

  finish(): void {
    this.splitter.endLine();
    const tail = this.tail.subarray(-this.gapBytes);
    if (this.gapBytes > 0) {
      this.endGap();
      this.writeNote('end of the output:');
      this.writeQueue.push(tail.subarray(tail.indexOf('\n') + 1));
    }
    this.endRepeats();
    this.flush();
    closeSync(this.file);
  }

  private handleLine(line: Buffer, times: number): void {
    let repeatsLeft = times;
    if (this.gapBytes > 0 || this.lastLine?.equals(line) !== true) {
      if (!this.limiter.accepts(line.length)) {
        this.skip(times * (line.length + 1));
        return;
      }
      this.endGap();
      this.endRepeats();
      this.lastLine = Buffer.from(line);
      this.writeLine(this.lastLine);
      this.emitLastLine();
      repeatsLeft -= 1;
    }
    const emittedCount = Math.min(repeatsLeft, repeatsReportedMax - this.repeatCount);
    for (let time = 0; time < emittedCount; time += 1) this.emitLastLine();
    this.repeatCount += repeatsLeft;
  }

  private emitLastLine(): void {
    const text = lineText(this.lastLine as Buffer);
    this.onLine({ number: this.lineNumber, text, isComplete: this.splitter.isComplete });
  }

  private skip(bytes: number): void {
    this.gapBytes += bytes;
    this.limiter.countSkipped(bytes);
  }

  private endGap(): void {
    if (this.gapBytes === 0) return;
    this.endRepeats();
    this.writeNote(`${this.gapBytes} bytes skipped`);
    this.gapBytes = 0;
  }

  private endRepeats(): void {
    const { repeatCount } = this;
    this.repeatCount = 0;
    if (repeatCount > 0) this.writeNote(`the last line was repeated ${repeatCount} times`);
  }

  private writeNote(text: string): void {
    this.endRepeats();
    this.writeLine(Buffer.from(`[${text}]`));
    this.lastLine = undefined;
  }

  private writeLine(line: Buffer): void {
    this.writeQueue.push(line, Buffer.from('\n'));
    this.lineNumber += 1;
  }

  private flush(): void {
    if (this.writeQueue.length === 0) return;
    const bytes = Buffer.concat(this.writeQueue);
    this.writeQueue = [];
    try {
      writeSync(this.file, bytes);
    } catch {
      this.limiter.countSkipped(bytes.length); // The disk is full; the run continues.
    }
  }
}

/** This is far more than a network of a few dozen nodes logs. */
const linesPerSecondMax = 2_000;
export const linesBurstMax = 10_000;
/** The total is limited too, since reports keep the output of all nodes. */
export const acceptedBytesMax = 8_388_608;
/** Repetitions reported per line: enough to detect a line that is logged twice. */
export const repeatsReportedMax = 16;
/** Pause after exceeding the limit. */
const pauseMs = 100;

/**
 * Limits how much output of a program is examined. A spinning program prints millions of lines a
 * second, and reading them all would take processor time from the others. Skipped output is
 * counted, since a missing line then proves nothing.
 */
export class OutputLimiter {
  skippedBytes = 0;
  private readonly bucket = new TokenBucket(linesBurstMax, linesPerSecondMax);
  private acceptedBytes = 0;
  private pausedUntilMs = 0;

  /** Whether new output should be split into lines at all. */
  get isAccepting(): boolean {
    return performance.now() >= this.pausedUntilMs;
  }

  /** Whether the next line is within the limit. */
  accepts(lineBytes: number): boolean {
    const nowMs = performance.now();
    if (this.acceptedBytes + lineBytes <= acceptedBytesMax && this.bucket.take(nowMs)) {
      this.acceptedBytes += lineBytes;
      return true;
    }
    this.pausedUntilMs = nowMs + pauseMs;
    return false;
  }

  countSkipped(bytes: number): void {
    this.skippedBytes += bytes;
  }
}

/** Longer lines are skipped. This is enough for a list of some hundred addresses. */
export const lineBytesMax = 65_536;

export interface OutputLine {
  /** Line number in the file, from 1. */
  readonly number: number;
  readonly text: string;
  /** False if the line end is missing: a prompt, or a truncated line. */
  readonly isComplete: boolean;
}

/** Replaces invalid UTF-8 and removes terminal colors, which would break pattern matching. */
export function lineText(line: Buffer): string {
  const text = line.toString('utf8').replace(/\r+$/, '');
  return text.includes('\u001b') ? stripVTControlCharacters(text) : text;
}
