/**
 * The log of a command: writes a node's records to the log file and the screen, through winston.
 *
 * winston's own file transport loses lines: its logger cannot be closed while the file is behind,
 * and a full disk goes unnoticed while memory fills up.
 */
import { type EventName, isForScreen } from '@hearsay/common/log/records';
import winston from 'winston';
import Transport from 'winston-transport';
import type { Colors } from '../cli/colors.js';
import type { Screen } from '../cli/terminal.js';
import type { LogLine } from './line-transport.js';
import { RecordLog, type RecordLogOptions } from './record-log.js';
import { ScreenView } from './screen-view.js';

export interface NodeLogOptions extends RecordLogOptions {
  /** Undefined for `--quiet`. */
  readonly screen: Screen | undefined;
  /** Whether the screen also gets the records that are usually only in the file. */
  readonly showsAll?: boolean;
  readonly colors: Colors;
  /** What a person can do after an event, shown on the screen below its line. */
  readonly advice?: Partial<Record<EventName, string>> | undefined;
}

export class NodeLog extends RecordLog {
  /** The default format would convert the lines to JSON. */
  private readonly logger = winston.createLogger({ format: winston.format((info) => info)() });

  constructor(options: NodeLogOptions) {
    super(options);
    if (options.screen !== undefined) this.openScreen(options.screen, options);
    for (const transport of this.transports) {
      const log = (info: { readonly lines: readonly LogLine[] }, next: () => void) => {
        transport.log(info.lines);
        next();
      };
      this.logger.add(new Transport({ log }));
    }
  }

  protected override deliver(lines: readonly LogLine[]): void {
    this.logger.log({ level: 'info', message: '', lines });
  }

  private openScreen(screen: Screen, options: NodeLogOptions): void {
    const { format, showsAll = false } = options;
    const view = new ScreenView(screen.out, { ...options, path: this.path });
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
}
