/**
 * The log of a command, which is a winston logger. Each record gets a level, and its event as the
 * message. A format turns it into a line of text or JSON, and the transports carry that line to the
 * file and the screen. The file takes every level, and the screen leaves out `debug`.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import { isForScreen, type LogRecord } from '@hearsay/common/log/records';
import { severityOf } from '@hearsay/common/log/severity';
import winston from 'winston';
import type { Screen } from '../cli/terminal.js';
import { isReceivedPing } from './ping-filter.js';
import { entryOf, lineFormats, RecordFile } from './record-file.js';
import { FileTransport, type ScreenOptions, ScreenTransport } from './transports.js';

export interface NodeLogOptions extends ScreenOptions {
  /** An empty text means that there is no log file. */
  readonly dir: string;
  /** Undefined for `--quiet`. */
  readonly screen: Screen | undefined;
  /** Whether the screen also gets the records that are usually only in the file. */
  readonly showsAll?: boolean;
  /** Whether a terminal also gets the pings of neighbors. A pipe never does. */
  readonly showsPings?: boolean;
}

const levels = { death: 'error', warning: 'warn', normal: 'info' } as const;

export class NodeLog {
  /** Empty if there is no log file. */
  readonly path: string;
  private readonly showsPings: boolean;
  private readonly logger: winston.Logger;
  private readonly file: RecordFile | undefined;
  private readonly transports: (FileTransport | ScreenTransport)[] = [];

  /** Create this after binding the port: its first record rotates the previous log. */
  constructor(private readonly options: NodeLogOptions) {
    const { dir, format, screen, showsAll, showsPings = false } = options;
    const { transports } = this;
    this.showsPings = showsPings && format === 'text' && screen?.out.isTTY === true;
    this.file = dir === '' ? undefined : new RecordFile(options);
    this.path = this.file?.path ?? '';
    if (this.file !== undefined) transports.push(new FileTransport(this.file, 'debug'));
    if (screen !== undefined)
      transports.push(new ScreenTransport(screen, showsAll ? 'debug' : 'info', this.file, options));
    const formatLine = lineFormats[format];
    this.logger = winston.createLogger({
      format: winston.format.printf((info) => formatLine(info as typeof info & LogEntry)),
      transports,
      // winston would complain about each record that has no transport.
      silent: transports.length === 0,
    });
  }

  /** Both transports have the record when this returns, so a crash cannot lose it in between. */
  record(record: LogRecord): void {
    const isShown = isForScreen(record) || (this.showsPings && isReceivedPing(record));
    const level = isShown ? levels[severityOf(record)] : 'debug';
    // Spreading the entry would cost a flooded peer more than naming its fields.
    const { wallMs, role, address, record: noted } = entryOf(record, this.options);
    this.logger.log({ level, message: record.event, wallMs, role, address, record: noted });
  }

  /** Tells a person what to do, below the last line. A screen with JSON gets only records. */
  advise(text: string): void {
    const { format, colors } = this.options;
    const screen = this.transports.find((transport) => transport instanceof ScreenTransport);
    if (format === 'text') screen?.print(colors.bold(text));
  }

  /** Continues in a new file if the file was moved, as logrotate requires. */
  reopen(): void {
    this.file?.reopen();
  }

  /**
   * Resolves when all records are written, which never happens if a pipe is not read. Later records
   * are ignored. It does not wait for the logger, whose stream is stuck if a transport has thrown.
   */
  async close(): Promise<void> {
    await Promise.all(this.transports.map((transport) => transport.finish()));
  }
}
