/** Keeps old log files as logrotate does: `.1` is the newest. */

import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { renamePath } from '../system/files.js';
import { findLogOwner } from './log-owner.js';

const logPattern = /^((?:seed|peer)log_(?:[\w.-]+_)?\d+\.txt)(?:\.\d)?$/;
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
