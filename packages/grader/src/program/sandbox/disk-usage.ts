/**
 * Measures folders with `du`, in a separate process, so that many files do not block the lab's
 * connections.
 */
import { execFile } from 'node:child_process';
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** After a timeout, the sizes printed so far are used. */
const countTimeoutMs = 10_000;
const kibibyte = 1_024;

/** In bytes. Folders that could not be measured are missing. */
export function diskUsage(folders: Iterable<string>): Promise<ReadonlyMap<string, number>> {
  return new Promise((resolve) => {
    const words = ['-sk', '--', ...new Set(folders)];
    execFile('du', words, { timeout: countTimeoutMs, killSignal: 'SIGKILL' }, (_error, counted) => {
      // Errors only mean that a file disappeared, or that there is no `du`.
      const lines = counted.matchAll(/^(\d+)\t(.*)$/gm);
      resolve(new Map([...lines].map(([, size, path = '']) => [path, Number(size) * kibibyte])));
    });
  });
}

/** Few enough to be counted within milliseconds in this process. */
const smallEntriesMax = 200;
/** Unit of `stat.blocks`, whatever the disk uses. */
const blockBytes = 512;

/** Measures a small folder immediately; undefined for any other. */
export function diskUsageIfSmall(folder: string): number | undefined {
  const paths = [folder];
  let bytes = 0;
  try {
    for (const path of paths) {
      if (paths.length > smallEntriesMax) return undefined;
      const entry = lstatSync(path);
      bytes += entry.blocks * blockBytes;
      if (entry.isDirectory()) paths.push(...readdirSync(path).map((name) => join(path, name)));
    }
  } catch {
    return undefined; // A file disappeared while it was counted.
  }
  return bytes;
}
