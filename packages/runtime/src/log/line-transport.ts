/**
 * Carries log lines to an output in batches. Output that is read too slowly is queued up to a
 * limit; further lines are omitted and counted.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';

export interface LogLine {
  readonly record: LogRecord;
  readonly wallMs: number;
  /** The line in the file, without the line end. */
  readonly text: string;
}

/** A file or the screen. */
export interface LineSink {
  /** Formats lines without line ends, and filters those that are not for this output. */
  readonly render: (lines: readonly LogLine[]) => readonly string[];
  /** @param lines whole lines, each with its line end. */
  readonly write: (lines: string) => void;
  /** Bytes that have been accepted but not written yet. */
  readonly waitingBytes: () => number;
  /** Called once after the last write. Resolves when writing has finished or failed. */
  readonly end: () => Promise<void>;
  /** Called once, when the first line is omitted. */
  readonly onFallenBehind: () => void;
  /** The line that replaces omitted ones. */
  readonly gapLine: (count: number) => LogLine;
}

/** Writes batches of lines to one output, and omits lines if too many bytes are waiting. */
export class LineTransport {
  private omittedCount = 0;
  private hasFallenBehind = false;

  constructor(private readonly sink: LineSink) {}

  log(lines: readonly LogLine[]): void {
    if (this.hasRoom()) this.writeAll(lines);
    else this.omit(this.sink.render(lines).length);
  }

  /** Writes the last lines directly, since the logger may be broken after a crash. */
  finish(lines: readonly LogLine[]): Promise<void> {
    this.writeAll(lines);
    return this.sink.end();
  }

  private writeAll(lines: readonly LogLine[]): void {
    const gap = this.omittedCount > 0 ? [this.sink.gapLine(this.omittedCount)] : [];
    const rendered = this.sink.render([...gap, ...lines]);
    this.omittedCount = 0;
    if (rendered.length > 0) this.sink.write(`${rendered.join('\n')}\n`);
  }

  /** After omitting lines, the queue must shrink to half, or there would be many small gaps. */
  private hasRoom(): boolean {
    const max = LIMITS.outputQueueBytesMax;
    return this.sink.waitingBytes() < (this.omittedCount > 0 ? max / 2 : max);
  }

  private omit(count: number): void {
    this.omittedCount += count;
    if (count === 0 || this.hasFallenBehind) return;
    this.hasFallenBehind = true;
    this.sink.onFallenBehind();
  }
}

/**
 * Larger batches are written early: V8 stores strings above 128 KiB separately, and joining lines
 * is then four times slower.
 */
const charactersMax = 65_536;

/**
 * Batches lines for a moment. Passing them through winston, streams and the disk costs the same for
 * one line as for many.
 */
export class LineBatcher {
  private lines: LogLine[] = [];
  private characters = 0;
  private flushTimer: NodeJS.Timeout | undefined;

  /** @param onBatch receives at least one line. */
  constructor(private readonly onBatch: (lines: readonly LogLine[]) => void) {}

  add(line: LogLine): void {
    this.flushTimer ??= setTimeout(() => this.flush(), LIMITS.gatheredLinesMs);
    this.lines.push(line);
    this.characters += line.text.length;
    // The screen must get a peer's last Message List together with `stopped`, which follows it.
    if (this.characters >= charactersMax && line.record.event !== 'ml-entry') this.flush();
  }

  flush(): void {
    if (this.lines.length === 0) return;
    this.onBatch(this.lines);
    // Removed only now: if `onBatch` throws, the lines are still written before the process ends.
    this.take();
  }

  /** Removes and returns the lines that have not been flushed. */
  take(): readonly LogLine[] {
    const { lines } = this;
    clearTimeout(this.flushTimer);
    this.flushTimer = undefined;
    this.lines = [];
    this.characters = 0;
    return lines;
  }
}
