/**
 * Writes a node's records to a log file and the screen, through winston. The node never waits for
 * its log, and after `close` every record is written if the disk accepts it. Output that is read
 * too slowly is queued up to a limit; further lines are omitted and counted.
 *
 * winston's own file transport loses lines: its logger cannot be closed while the file is behind,
 * and a full disk goes unnoticed while memory fills up.
 */

import { join } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { formatJsonLine, formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import { type EventName, isForScreen, type LogRecord } from '@hearsay/common/log/records';
import { withNote } from '@hearsay/common/log/severity';
import winston from 'winston';
import Transport from 'winston-transport';
import type { Colors } from '../cli/colors.js';
import type { Screen } from '../cli/terminal.js';
import { LogFile } from './log-file.js';
import { type LogLine, ScreenView } from './screen-view.js';

export type LogFormat = 'text' | 'json';

export interface NodeLogOptions {
  readonly role: NodeRole;
  /** The address that the node advertises. */
  readonly address: string;
  /** Part of the file name. */
  readonly port: number;
  /** Created if it does not exist. An empty text means that there is no log file. */
  readonly dir: string;
  readonly format: LogFormat;
  /** Undefined for `--quiet`. */
  readonly screen: Screen | undefined;
  /** Whether the screen also gets the records that are usually only in the file. */
  readonly showsAll?: boolean;
  readonly colors: Colors;
  /** What a person can do after an event, shown on the screen below its line. */
  readonly advice?: Partial<Record<EventName, string>> | undefined;
  /** Replaces the clock of the machine. */
  readonly wallMs?: () => number;
  /** Receives lines about the log itself. */
  readonly warn: (line: string) => void;
}

export class NodeLog {
  /** Empty if there is no log file. */
  readonly path: string;
  /** The default format would convert the lines to JSON. */
  private readonly logger = winston.createLogger({ format: winston.format((info) => info)() });
  private readonly batcher = new LineBatcher((lines) => {
    if (this.transports.length > 0) this.logger.log({ level: 'info', message: '', lines });
  });
  private readonly formatLine: (entry: LogEntry) => string;
  /** Empty after `close`. */
  private transports: LineTransport[] = [];
  private readonly file: LogFile | undefined;
  /** The version and settings of the run, repeated at the start of each new file. */
  private firstRecord: LogRecord | undefined;

  /** Create this after binding the port: its first record rotates the previous log. */
  constructor(private readonly options: NodeLogOptions) {
    const { role, port, dir, format, screen } = options;
    this.path = dir === '' ? '' : join(dir, `${role}log_${port}.txt`);
    this.formatLine = format === 'json' ? formatJsonLine : formatLogLine;
    this.file = dir === '' ? undefined : this.openFile();
    if (screen !== undefined) this.openScreen(screen);
  }

  record(record: LogRecord): void {
    if (this.firstRecord === undefined) {
      this.firstRecord = record;
      // Writes the first record soon, because it marks the file as used by this node. It waits for
      // the end of this turn: a test or a user who sees the line may signal the process, which must
      // be ready.
      setImmediate(() => this.batcher.flush());
    }
    if (this.transports.length === 0) return;
    this.batcher.add(this.toLine(record));
  }

  /** Continues in a new file if the file was moved, as logrotate requires. */
  reopen(): void {
    this.file?.check();
  }

  /**
   * Resolves when all records are written, which never happens if a pipe is not read. Later records
   * are ignored.
   */
  async close(): Promise<void> {
    const { transports } = this;
    const lines = this.batcher.take();
    this.transports = [];
    await Promise.all(transports.map((transport) => transport.finish(lines)));
  }

  private openFile(): LogFile {
    const { address, warn } = this.options;
    const firstLine = () =>
      this.firstRecord === undefined ? '' : `${this.toLine(this.firstRecord).text}\n`;
    const file = new LogFile(this.path, address, warn, firstLine);
    this.addOutput(`the log file ${this.path} is written too slowly or not at all`, {
      render: (lines) => lines.map(({ text }) => text),
      write: (lines) => file.write(lines),
      waitingBytes: () => file.waitingBytes,
      end: () => file.end(),
    });
    return file;
  }

  private openScreen(screen: Screen): void {
    const { format, showsAll = false } = this.options;
    const view = new ScreenView(screen.out, { ...this.options, path: this.path });
    this.addOutput('the output is read too slowly or not at all', {
      render: (lines) => {
        const shown = lines.filter(({ record }) => showsAll || isForScreen(record));
        return format === 'json' ? shown.map(({ text }) => text) : view.render(shown);
      },
      write: (lines) => screen.print(lines),
      waitingBytes: () => screen.waitingBytes,
      end: () => screen.flushed(),
    });
  }

  private toLine(record: LogRecord): LogLine {
    const { role, address, wallMs = Date.now } = this.options;
    const entry = { wallMs: wallMs(), role, address, record: withNote(record) };
    return { record, wallMs: entry.wallMs, text: this.formatLine(entry) };
  }

  /** If lines are omitted, it warns on stderr at once, and marks the gap in the output later. */
  private addOutput(why: string, output: Omit<LineSink, 'onFallenBehind' | 'gapLine'>): void {
    const transport = new LineTransport({
      ...output,
      onFallenBehind: () => this.options.warn(`${why}: lines are omitted`),
      gapLine: (count) => this.toLine({ event: 'left-out', count }),
    });
    this.logger.add(transport);
    this.transports.push(transport);
  }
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
export class LineTransport extends Transport {
  private omittedCount = 0;
  private hasFallenBehind = false;

  constructor(private readonly sink: LineSink) {
    super();
  }

  override log(info: { readonly lines: readonly LogLine[] }, next: () => void): void {
    if (this.hasRoom()) this.writeAll(info.lines);
    else this.omit(this.sink.render(info.lines).length);
    next();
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
