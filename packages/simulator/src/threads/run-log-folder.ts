/**
 * Writes the log files of a run, and its faults in `story.txt`. Formats and file names are the
 * normal ones, so that all log tools can read them.
 */
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder } from '@hearsay/runtime/files/make-folder';
import { removePath } from '@hearsay/runtime/system/files';
import type { RunObserver } from '../simulation-run.js';

/** Characters buffered per file, since thousands of files cannot all stay open. */
const bufferedMax = 65_536;

/** The IP of all nodes, except in networks of thousands. */
const defaultIp = '127.0.0.1';
const runFilePattern = /^(story|(peer|seed)log_[\d._]+)\.txt$/;
/** The first line of `story.txt`, by which a later run recognizes a folder of simulated logs. */
const storyHeading = '   seconds  what happened in this simulation';

/** Whether a run would delete log files in the folder that no simulation has written. */
export function hasOtherLogs(folder: string): boolean {
  if (!existsSync(folder) || !readdirSync(folder).some((file) => runFilePattern.test(file)))
    return false;
  const story = join(folder, 'story.txt');
  return !existsSync(story) || !readFileSync(story, 'utf8').startsWith(storyHeading);
}

export class RunLogFolder implements RunObserver {
  private readonly buffered = new Map<string, string>();

  /** Creates the folder, and removes the files of an earlier run. */
  constructor(private readonly folder: string) {
    makeFolder(folder);
    for (const file of readdirSync(folder)) {
      if (runFilePattern.test(file)) removePath(join(folder, file));
    }
    this.write('story.txt', storyHeading);
  }

  logged({ role, address }: Parameters<NonNullable<RunObserver['logged']>>[0], line: string): void {
    // Nodes of a large network have several IPs with the same ports.
    const ip = address.ip === defaultIp ? '' : `${address.ip}_`;
    this.write(`${role}log_${ip}${address.port}.txt`, line);
  }

  announced(text: string, nowMs: number): void {
    this.write('story.txt', `${(nowMs / 1_000).toFixed(3).padStart(10)}  ${text}`);
  }

  /** Writes all buffers. */
  flush(): void {
    for (const [path, text] of this.buffered) if (text !== '') this.append(path, text);
  }

  private write(file: string, line: string): void {
    const path = join(this.folder, file);
    const before = this.buffered.get(path);
    if (before === undefined) writeFileSync(path, '');
    const text = `${before ?? ''}${line}\n`;
    this.buffered.set(path, text);
    if (text.length > bufferedMax) this.append(path, text);
  }

  private append(path: string, text: string): void {
    appendFileSync(path, text);
    this.buffered.set(path, '');
  }
}
