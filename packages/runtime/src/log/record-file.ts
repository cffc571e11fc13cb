/**
 * The log file of a node: its name, the form of its lines, and its first line. The node never waits
 * for the file, and after `close` every record is written if the disk accepts it.
 *
 * The commands write it through winston (node-log.ts). The library calls `record` directly, so that
 * it does not load winston into a user's program.
 */
import { isConfidential } from '@hearsay/common/log/confidential';
import { formatJsonLine, formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { withNote } from '@hearsay/common/log/severity';
import { realTime } from '../system/real-time.js';
import { LineOutput, type LogLine } from './line-output.js';
import { LogFile } from './log-file.js';
import { type LoggingNode, reserveLog } from './log-name.js';
import { withPlace } from './log-owner.js';

export const lineFormats = { text: formatLogLine, json: formatJsonLine };

export type LogFormat = keyof typeof lineFormats;

export interface RecordFileOptions extends LoggingNode {
  readonly format: LogFormat;
  /** Replaces the clock of the machine. */
  readonly wallMs?: () => number;
  /** Receives lines about the log itself. */
  readonly warn: (line: string) => void;
}

export class RecordFile {
  readonly path: string;
  private readonly file: LogFile;
  private readonly output: LineOutput;
  /** The version and settings of the run, repeated at the start of each new file. */
  private firstRecord: LogRecord | undefined;

  /** Create this after binding the port: its first record rotates the previous log. */
  constructor(private readonly options: RecordFileOptions) {
    const { address, warn } = options;
    const { path, release } = reserveLog(options);
    const firstLine = () =>
      this.firstRecord === undefined ? '' : `${lineOf(this.firstRecord, options).text}\n`;
    this.path = path;
    this.file = new LogFile(path, address, warn, firstLine, release);
    this.output = new LineOutput({
      render: (lines) => lines.map(({ text }) => text),
      write: (lines) => this.file.write(lines),
      waitingBytes: () => this.file.waitingBytes,
      end: () => this.file.end().finally(release),
      onFallenBehind: () =>
        warn(`the log file ${this.path} is written too slowly or not at all: lines are omitted`),
      lineOf: (record) => lineOf(record, options),
    });
  }

  record(record: LogRecord): void {
    this.add(lineOf(record, this.options));
  }

  add(line: LogLine): void {
    this.firstRecord ??= line.record;
    if (!this.file.isPrivate && isConfidential(line.record)) this.file.makePrivate();
    this.output.add(line);
  }

  flush(): void {
    this.output.flush();
  }

  /** Continues in a new file if the file was moved, as logrotate requires. */
  reopen(): void {
    this.file.check();
  }

  /** Resolves when all records are written. Later records are ignored. */
  close(): Promise<void> {
    return this.output.end();
  }
}

/** The record as it is written, with the present time and its node. */
export function entryOf(record: LogRecord, options: RecordFileOptions): LogEntry {
  const { role, address, dir, wallMs = realTime.wallMs } = options;
  const placed = dir === '' ? record : withPlace(record);
  return { wallMs: wallMs(), role, address, record: withNote(placed) };
}

/** Formats a record that does not pass through winston. */
export function lineOf(record: LogRecord, options: RecordFileOptions): LogLine {
  const entry = entryOf(record, options);
  return { record, wallMs: entry.wallMs, text: lineFormats[options.format](entry) };
}
