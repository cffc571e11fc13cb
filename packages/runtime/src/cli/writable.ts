/** Checks that results can be written before a run of minutes begins. */

import { accessSync, constants, existsSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeFolder } from '../files/make-folder.js';
import { UsageError } from './usage-error.js';

/** Throws unless files can be written to the folder. The error names the flag for another. */
export function requireWritable(folder: string, flag: string): void {
  const code = writeErrorOf(folder);
  if (code === undefined) return;
  throw new UsageError(`nothing can be written to ${folder} (${code}): name another ${flag}`);
}

/**
 * The system's error code, if writing fails. A missing folder is created and deleted again, so that
 * a command that is stopped early leaves nothing.
 */
function writeErrorOf(folder: string): string | undefined {
  try {
    const made = topmostMissing(resolve(folder));
    makeFolder(folder);
    accessSync(folder, constants.W_OK);
    if (made !== undefined) rmSync(made, { recursive: true });
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

function topmostMissing(path: string): string | undefined {
  if (existsSync(path)) return undefined;
  return topmostMissing(dirname(path)) ?? path;
}
