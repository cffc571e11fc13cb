/**
 * Writes a node's records to its log file. The node never waits for its log, and after `close`
 * every record is written if the disk accepts it. The library uses this class, which needs no other
 * package. The commands use `NodeLog`, which adds the screen.
 */
import { join } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { formatJsonLine, formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { withNote } from '@hearsay/common/log/severity';
import { LineBatcher, type LineSink, LineTransport, type LogLine } from './line-transport.js';
import { LogFile } from './log-file.js';

export type LogFormat = 'text' | 'json';

export interface RecordLogOptions {
  readonly role: NodeRole;
  /** The address that the node advertises. */
  readonly address: string;
  /** Part of the file name. */
  readonly port: number;
  /** Created if it does not exist. An empty text means that there is no log file. */
  readonly dir: string;
  readonly format: LogFormat;
  /** Replaces the clock of the machine. */
  readonly wallMs?: () => number;
  /** Receives lines about the log itself. */
  readonly warn: (line: string) => void;
}

export class RecordLog {
  /** Empty if there is no log file. */
  readonly path: string;
  private readonly batcher = new LineBatcher((lines) => {
    if (this.transports.length > 0) this.deliver(lines);
  });
  private readonly formatLine: (entry: LogEntry) => string;
  /** Empty after `close`. */
  protected transports: LineTransport[] = [];
  private readonly file: LogFile | undefined;
  /** The version and settings of the run, repeated at the start of each new file. */
  private firstRecord: LogRecord | undefined;

  /** Create this after binding the port: its first record rotates the previous log. */
  constructor(private readonly options: RecordLogOptions) {
    const { role, port, dir, format } = options;
    this.path = dir === '' ? '' : join(dir, `${role}log_${port}.txt`);
    this.formatLine = format === 'json' ? formatJsonLine : formatLogLine;
    this.file = dir === '' ? undefined : this.openFile();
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

  protected deliver(lines: readonly LogLine[]): void {
    for (const transport of this.transports) transport.log(lines);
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

  private toLine(record: LogRecord): LogLine {
    const { role, address, wallMs = Date.now } = this.options;
    const entry = { wallMs: wallMs(), role, address, record: withNote(record) };
    return { record, wallMs: entry.wallMs, text: this.formatLine(entry) };
  }

  /** If lines are omitted, it warns on stderr at once, and marks the gap in the output later. */
  protected addOutput(why: string, output: Omit<LineSink, 'onFallenBehind' | 'gapLine'>): void {
    const transport = new LineTransport({
      ...output,
      onFallenBehind: () => this.options.warn(`${why}: lines are omitted`),
      gapLine: (count) => this.toLine({ event: 'left-out', count }),
    });
    this.transports.push(transport);
  }
}
