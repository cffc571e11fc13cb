/** Follows the log file of a node. Each poll returns the entries completed since the last one. */
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import { FileTail } from '@hearsay/runtime/log/file-tail';
import { LineSplitter } from '@hearsay/runtime/log/line-splitter';

/** Limit for one poll, so that a long log does not delay the others. */
const pollBytesMax = 4_194_304;
/** The longest entry, a full peer list, has 2.4 MB. Longer lines are skipped. */
const lineBytesMax = 4_194_304;

export class LogTail {
  /** Lines that could not be parsed, or were too long. */
  unreadableLines = 0;
  private readonly file: FileTail;
  private readonly splitter = new LineSplitter(
    lineBytesMax,
    (line, times) => this.parseLine(line, times),
    () => {
      this.unreadableLines += 1;
    },
  );
  private entries: LogEntry[] = [];

  /** @param path the file need not exist yet. */
  constructor(readonly path: string) {
    this.file = new FileTail(path, {
      onBytes: (bytes) => this.splitter.push(bytes),
      onRestart: () => this.splitter.reset(),
    });
  }

  /** Never throws. */
  poll(): LogEntry[] {
    this.file.poll(pollBytesMax);
    const { entries } = this;
    this.entries = [];
    return entries;
  }

  close(): void {
    this.file.close();
  }

  private parseLine(line: Buffer, times: number): void {
    const text = line.toString('utf8').replace(/\r$/, '');
    const entry = parseLogLine(text);
    for (let time = 0; time < times; time += 1) {
      if (entry.ok) this.entries.push(entry.value);
      else if (text !== '') this.unreadableLines += 1;
    }
  }
}
