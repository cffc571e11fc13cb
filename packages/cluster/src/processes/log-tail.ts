/** Follows the log file of a node. Each poll returns the entries completed since the last one. */
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import { LogReader } from '@hearsay/runtime/log/log-reader';

/** One poll reads at most this much, so that a long log does not delay the others. */
const pollBytesMax = 4_194_304;
/** The longest entry, a full peer list, has 2.4 MB. Longer lines are skipped. */
const lineBytesMax = 4_194_304;

export class LogTail extends LogReader {
  private readonly entries: LogEntry[] = [];
  private readonly splitter = splitterOfSingleLines((line) => {
    const entry = parseLogLine(line.toString('utf8').replace(/\r$/, ''));
    if (entry.ok) this.entries.push(entry.value);
  }, lineBytesMax);

  /** Skips lines that are no log entries, and never throws. */
  poll(): LogEntry[] {
    const { splitter } = this;
    this.follow(pollBytesMax, splitter.push.bind(splitter), splitter.reset.bind(splitter));
    return this.entries.splice(0);
  }
}
