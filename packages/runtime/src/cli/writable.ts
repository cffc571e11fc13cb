/** Checks that results can be written before a run of minutes begins. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { writeErrorOf } from '../files/make-folder.js';
import { removePath } from '../system/files.js';
import { UsageError } from './usage-error.js';

/** Throws unless files can be written to the folder. The error names the flag for another. */
export function requireWritable(folder: string, flag: string): void {
  const made = topmostMissing(resolve(folder));
  const code = writeErrorOf(folder);
  if (code !== undefined)
    throw new UsageError(`nothing can be written to ${folder} (${code}): name another ${flag}`);
  // A new folder is deleted again, so that a command that is stopped early leaves nothing.
  if (made !== undefined) removePath(made, { recursive: true });
}

function topmostMissing(path: string): string | undefined {
  if (existsSync(path)) return undefined;
  return topmostMissing(dirname(path)) ?? path;
}
