/** Finds the log files of a network in a folder. Links are never followed. */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { LogBlocks } from '@hearsay/runtime/log/log-reader';
import { eventOfLogLine } from './log-line-event.js';

export interface FoundFile {
  /** The path relative to the folder. */
  readonly name: string;
  readonly isLink: boolean;
  readonly inode: string;
  readonly size: number;
  readonly changedMs: number;
}

export function isLog({ name }: FoundFile): boolean {
  return /(seed|peer)log.*\.txt$|\.(log|jsonl)$|^story\.txt$/i.test(name);
}

/** Whether a node (`.txt.1`) or logrotate (`.txt-20260201`) has renamed the log. */
export function isRotatedLog({ name }: FoundFile): boolean {
  return /(seed|peer)log.*\.txt[.-]\d+$/.test(name);
}

/** Lists all files and links by name. @param depth the levels of subfolders that are read. */
export function listFiles(folder: string, depth: number, subfolder = ''): FoundFile[] {
  const entries =
    attempt(() => readdirSync(join(folder, subfolder), { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const name = subfolder === '' ? entry.name : `${subfolder}/${entry.name}`;
    if (entry.isDirectory()) return depth > 0 ? listFiles(folder, depth - 1, name) : [];
    const isLink = entry.isSymbolicLink();
    const stats = attempt(() => lstatSync(join(folder, name), { bigint: true }));
    // There are no stats if the file was just removed, or its name is not valid UTF-8.
    if (stats === undefined || (!entry.isFile() && !isLink)) return [];
    const { dev, ino, size, mtimeMs } = stats;
    return { name, isLink, inode: `${dev} ${ino}`, size: Number(size), changedMs: Number(mtimeMs) };
  });
}

/**
 * The rotated logs that belong to the same network as the current ones, oldest first: those of
 * nodes that were restarted while others kept running. The rest is from earlier networks.
 */
export function earlierLives(folder: string, files: readonly FoundFile[]): FoundFile[] {
  const rotated = files.filter(isRotatedLog);
  if (rotated.length === 0) return [];
  const timeAt = (end: 'first' | 'last', { name }: FoundFile): number | undefined => {
    const lines = attempt(() => new LogBlocks(join(folder, name)).peek(end)) ?? [];
    const times = lines.flatMap((line) => eventOfLogLine(line)?.atMs ?? []);
    return times.at(end === 'first' ? 0 : -1);
  };
  let startMs = Math.min(...files.filter(isLog).flatMap((file) => timeAt('first', file) ?? []));
  const newestFirst = rotated
    .map((file) => ({ file, lastMs: timeAt('last', file) ?? 0 }))
    .sort((a, b) => b.lastMs - a.lastMs);
  const found: FoundFile[] = [];
  for (const { file, lastMs } of newestFirst) {
    if (lastMs < startMs) break;
    found.unshift(file);
    startMs = Math.min(startMs, timeAt('first', file) ?? startMs);
  }
  return found;
}
