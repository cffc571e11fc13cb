/**
 * The two winston transports of a command: its log file and its screen. They accept each line at
 * once, so winston never holds one back, and they write in batches.
 *
 * winston's own transports do not suit a node. Its file transport loses the last lines if the file
 * is behind at the exit, and fills the memory unnoticed on a full disk. Its console transport would
 * write over the prompt.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import Transport from 'winston-transport';
import type { Colors } from '../cli/colors.js';
import type { Screen } from '../cli/terminal.js';
import { LineOutput, type LogLine } from './line-output.js';
import { lineOf, type RecordFile, type RecordFileOptions } from './record-file.js';
import { ScreenView } from './screen-view.js';

/** The key under which a winston format stores the finished line. */
const MESSAGE: unique symbol = Symbol.for('message');

type FormattedEntry = LogEntry & { readonly [MESSAGE]: string };

export interface ScreenOptions extends RecordFileOptions {
  readonly colors: Colors;
}

export class FileTransport extends Transport {
  constructor(
    private readonly file: RecordFile,
    level: string,
  ) {
    super({ level });
  }

  override log(info: FormattedEntry, next: () => void): void {
    this.file.add(lineIn(info));
    next();
  }

  finish(): Promise<void> {
    return this.file.close();
  }
}

export class ScreenTransport extends Transport {
  private readonly output: LineOutput;

  /** @param file is written first, so that it has each line that a user has seen. */
  constructor(
    private readonly screen: Screen,
    level: string,
    file: RecordFile | undefined,
    options: ScreenOptions,
  ) {
    super({ level });
    const view = new ScreenView(screen.out, { ...options, path: file?.path ?? '' });
    this.output = new LineOutput({
      render: (lines) =>
        options.format === 'json' ? lines.map(({ text }) => text) : view.render(lines),
      write: (lines) => {
        file?.flush();
        screen.print(lines);
      },
      waitingBytes: () => screen.waitingBytes,
      end: () => screen.flushed(),
      onFallenBehind: () =>
        options.warn('the output is read too slowly or not at all: lines are omitted'),
      lineOf: (record) => lineOf(record, options),
    });
  }

  override log(info: FormattedEntry, next: () => void): void {
    this.output.add(lineIn(info));
    next();
  }

  /** Prints a text that is no log line, below the lines so far. */
  print(text: string): void {
    this.output.flush();
    this.screen.print(`${text}\n`);
  }

  finish(): Promise<void> {
    return this.output.end();
  }
}

function lineIn(info: FormattedEntry): LogLine {
  return { record: info.record, wallMs: info.wallMs, text: info[MESSAGE] };
}
