/**
 * Follows the log files of a program, even if they are created late, renamed, truncated, binary, or
 * written by several processes. Output beyond the limits is skipped and counted.
 *
 * `*` in a name matches anything, since some programs put a time or a port into file names.
 */

import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { LogReader } from '@hearsay/runtime/log/log-reader';
import { withSlashes } from '@hearsay/runtime/system/files';
import { openInside } from './inside-folder.js';
import {
  lineText,
  OutputLimiter,
  type OutputLine,
  OutputSplitter,
  repeatsReportedMax,
} from './output-recorder.js';
import { nextPoll } from './shared-timer.js';

export interface LogFileLine extends OutputLine {
  /** The path is relative to the program's folder. */
  readonly file: string;
}

const pollMs = 100;
/** One poll reads at most this much of each file. */
const pollBytesMax = 4_194_304;
/** The last poll, after the program has ended, may read more. */
const lastPollBytesMax = 67_108_864;
/** No more files are followed, since some programs create a file for each message. */
const filesMax = 64;

/** The files that match a name with `*`. */
export function matchingFiles(name: string, folder: string): string[] {
  const literals = basename(name).split('*');
  const pattern = literals.map(RegExp.escape).join('.*');
  const below = dirname(name);
  // The program may not have created the folder yet.
  const names = attempt(() => readdirSync(join(folder, below))) ?? [];
  const matches = (one: string) => new RegExp(`^${pattern}$`, 's').test(one);
  return names.filter(matches).map((one) => withSlashes(join(below, one)));
}

interface FollowedFile {
  readonly reader: LogReader;
  readonly splitter: OutputSplitter;
}

export class LogFollower {
  private readonly limiter = new OutputLimiter();
  private readonly files = new Map<string, FollowedFile>();
  private isFinished = false;

  /** @param names relative to `folder`. */
  constructor(
    private readonly folder: string,
    private readonly names: readonly string[],
    private readonly onLine: (line: LogFileLine) => void,
  ) {
    void this.keepPolling();
  }

  /** If there are any, a missing log line proves nothing. */
  get skippedBytes(): number {
    return this.limiter.skippedBytes;
  }

  poll(bytesMax = pollBytesMax): void {
    for (const name of this.names) {
      for (const file of name.includes('*') ? matchingFiles(name, this.folder) : [name])
        if (!this.files.has(file) && this.files.size < filesMax) this.follow(file);
    }
    for (const { reader, splitter } of this.files.values()) {
      const onRestart = (): void => {
        splitter.endLine();
        splitter.lineCount = 0;
      };
      reader.follow(bytesMax, (bytes) => splitter.write(bytes), onRestart);
    }
  }

  /** Reads the files to their ends and closes them. */
  finish(): void {
    this.isFinished = true;
    this.poll(lastPollBytesMax);
    for (const { reader, splitter } of this.files.values()) {
      this.limiter.countSkipped(reader.unreadBytes);
      splitter.endLine();
      reader.close();
    }
    this.files.clear();
  }

  private async keepPolling(): Promise<void> {
    for (await nextPoll(pollMs); !this.isFinished; await nextPoll(pollMs)) this.poll();
  }

  private follow(file: string): void {
    const { limiter } = this;
    const onLine = (line: Buffer, times: number): void => {
      if (!limiter.accepts(line.length)) return limiter.countSkipped(times * (line.length + 1));
      const { isComplete, lineCount } = splitter;
      const text = lineText(line);
      for (let time = 1; time <= Math.min(times, repeatsReportedMax + 1); time += 1)
        this.onLine({ file, number: lineCount + time, text, isComplete });
    };
    const splitter = new OutputSplitter(limiter, onLine, (bytes) => limiter.countSkipped(bytes));
    const reader = new LogReader(join(this.folder, file), (path) => openInside(this.folder, path));
    this.files.set(file, { reader, splitter });
  }
}
