/** Creates folders. */
import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorCodeOf } from './system-error.js';

/**
 * Creates a folder and its parents; throws system errors. The `recursive` option of Node 26.1 never
 * returns for some errors (under `/proc`).
 */
export function makeFolder(path: string): void {
  if (isFolder(path)) return;
  // If the parent is a file, the error below says so.
  if (dirname(path) !== path && !existsSync(dirname(path))) makeFolder(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    // Another node may have created it at the same time.
    if (!isFolder(path)) throw error;
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** Creates a folder. Returns the system's error code if no files can be written to it. */
export function writeErrorOf(folder: string): string | undefined {
  return errorCodeOf(() => {
    makeFolder(folder);
    accessSync(folder, constants.W_OK);
  });
}

/** Creates a log folder. Returns one line if it cannot be written. */
export function unwritableReason(logDir: string): string | undefined {
  const code = writeErrorOf(logDir);
  return code && `cannot write logs to ${logDir} (${code}): choose another folder with --log-dir`;
}
