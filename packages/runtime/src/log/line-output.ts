/**
 * Writes log lines to the file or the screen in batches, since a write costs about the same for one
 * line as for many. Output that is read too slowly is queued up to a limit; further lines are
 * omitted and counted.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import { type Immediate, realTime, type Timer } from '../system/real-time.js';

export interface LogLine {
  readonly record: LogRecord;
  readonly wallMs: number;
  /** The line in the file, without the line end. */
  readonly text: string;
}

/** A file or the screen. */
export interface LineSink {
  /** Returns what this output shows of the lines, without line ends. */
  readonly render: (lines: readonly LogLine[]) => readonly string[];
  /** @param lines whole lines, each with its line end. */
  readonly write: (lines: string) => void;
  /** Bytes that have been accepted but not written yet. */
  readonly waitingBytes: () => number;
  /** Called once after the last write. Resolves when writing has finished or failed. */
  readonly end: () => Promise<void>;
  /** Called once, when the first line is omitted. */
  readonly onFallenBehind: () => void;
  /** Makes the line that replaces omitted ones. */
  readonly lineOf: (record: LogRecord) => LogLine;
}

/**
 * Larger batches are written early: V8 stores strings above 128 KiB separately, and joining lines
 * is then four times slower.
 */
const charactersMax = 65_536;

export class LineOutput {
  private batch: LogLine[] = [];
  private characters = 0;
  private firstFlush: Immediate | undefined;
  private flushTimer: Timer | undefined;
  private omittedCount = 0;
  private hasFallenBehind = false;
  private ended: Promise<void> | undefined;

  constructor(private readonly sink: LineSink) {}

  /** Lines are ignored after `end`. */
  add(line: LogLine): void {
    if (this.ended !== undefined) return;
    // The first line is written soon, because it marks the file as used by this node. It waits for
    // the end of this turn: a test or a user who sees the line may signal the process, which must
    // be ready.
    this.firstFlush ??= realTime.setImmediate(() => this.flush());
    this.flushTimer ??= realTime.setTimeout(() => this.flush(), LIMITS.logBatchMs);
    this.batch.push(line);
    this.characters += line.text.length;
    // The screen must get a peer's last Message List together with `stopped`, which follows it.
    if (this.characters >= charactersMax && line.record.event !== 'ml-entry') this.flush();
  }

  flush(): void {
    const lines = this.takeBatch();
    if (lines.length === 0) return;
    if (this.hasRoom()) this.write(lines);
    else this.omit(this.sink.render(lines).length);
  }

  /**
   * Writes the last lines even if the queue is full. Resolves when all lines are written, which
   * never happens if a pipe is not read.
   */
  end(): Promise<void> {
    this.ended ??= this.writeLastLines();
    return this.ended;
  }

  private async writeLastLines(): Promise<void> {
    this.write(this.takeBatch());
    await this.sink.end();
  }

  private takeBatch(): readonly LogLine[] {
    const { batch } = this;
    realTime.clearTimeout(this.flushTimer);
    this.flushTimer = undefined;
    this.batch = [];
    this.characters = 0;
    return batch;
  }

  private write(lines: readonly LogLine[]): void {
    const count = this.omittedCount;
    const gap = count > 0 ? [this.sink.lineOf({ event: 'left-out', count })] : [];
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
