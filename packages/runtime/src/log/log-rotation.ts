/**
 * Keeps old log files as logrotate does: `.1` is the newest. It never takes a file from another
 * running node: two nodes on different IPs with the same port use the same file name.
 */

import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import { renamePath } from '../system/files.js';
import { hasFileOpen } from '../system/processes.js';
import { LogBlocks } from './log-reader.js';

const logPattern = /^((?:seed|peer)log_\d+\.txt)(?:\.\d)?$/;
/** Old files per log. */
const oldLogsMax = 5;

/**
 * Renames the log to `.1` and each older one to the next number. Only regular files are moved,
 * since links and devices are there on purpose. A log that cannot be moved, such as a file mounted
 * into a container, is appended to.
 */
export function rotateLog(path: string): void {
  try {
    // Must be first, so that no older log moves if it fails.
    if (isRegularFile(path)) renamePath(path, `${path}.0`);
    for (let number = oldLogsMax - 1; number >= 0; number -= 1) {
      const from = `${path}.${number}`;
      if (isRegularFile(from)) renamePath(from, `${path}.${number + 1}`);
    }
  } catch {
    // Opening the file will show whether it can be written.
  }
}

/**
 * Rotates all logs of a folder, so that the new ones belong to one network. Logs of running nodes
 * stay.
 */
export function rotateAllLogs(folder: string): void {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const logs = names.flatMap((name) => logPattern.exec(name)?.[1] ?? []);
  for (const name of new Set(logs)) {
    const path = join(folder, name);
    if (!isRegularFile(path) || findLogOwner(path) === undefined) rotateLog(path);
  }
}

export function isRegularFile(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

/**
 * Names the running node that writes this file, found by the process ID in its first record. This
 * is no lock: a node that has not written its first line yet is not found.
 *
 * @param ownAddress this node's address; an earlier node with the same address must have ended.
 */
export function findLogOwner(path: string, ownAddress?: string): string | undefined {
  const file = new LogBlocks(path);
  // If the file was truncated, this record need not be in the first line.
  const started = parseEntry(file.peek('first').find((line) => /(seed|peer)-started/.test(line)));
  const last = parseEntry(file.peek('last').at(-1));
  const record = started?.record;
  if (started === undefined || started.address === ownAddress) return undefined;
  if (record?.event !== 'seed-started' && record?.event !== 'peer-started') return undefined;
  if (last?.record.event === 'stopped' || !hasFileOpen(record.process, path)) return undefined;
  return `${started.address}, process ${record.process}`;
}

function parseEntry(line: string | undefined): LogEntry | undefined {
  const entry = parseLogLine(line ?? '');
  return entry.ok ? entry.value : undefined;
}
