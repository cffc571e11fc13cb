/**
 * Files in which a node keeps data for its next run. They grow by appended lines, and are replaced
 * as a whole by renaming, so a crash can only cut off the last line.
 *
 * A file of known peers names the process that writes it, and other processes refuse to use it.
 * This is no lock: processes that start at the same time or in different containers do not notice
 * each other. The files in a data folder therefore have a `FileLock` instead.
 */
import {
  appendFileSync,
  closeSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { LineProblem } from '@hearsay/common/result';
import { failure, type Result, success } from '@hearsay/common/result';
import { isSameFile, removePath, renamePath } from '../system/files.js';
import { hasFileOpen } from '../system/processes.js';
import { makeFolder } from './make-folder.js';
import { toUtf8 } from './text-encoding.js';

const writerLine = `# Process ${process.pid} writes here.\n`;
const writerPattern = /^# Process (\d+) writes here\./m;
/** Contains `writerLine`. */
const headingBytesMax = 1_024;

export interface FoundJournal {
  /** If the name is a link, its target: that is replaced, not the link. */
  readonly path: string;
  /** As UTF-8; undefined if there is no file yet. */
  readonly text: Buffer | undefined;
}

/** The ID of the running process that writes the file, if there is one. */
export function runningWriterOf({ path, text }: FoundJournal): number | undefined {
  const writer = Number(
    writerPattern.exec(text?.toString('latin1', 0, headingBytesMax) ?? '')?.[1],
  );
  return text !== undefined && hasFileOpen(writer, path) ? writer : undefined;
}

/**
 * Reads a file, and creates its folder. The error is one line. Throws system errors.
 *
 * @param alternative how the user names another file.
 */
export function readJournal(
  name: string,
  bytesMax: number,
  alternative: string,
): Result<FoundJournal, string> {
  makeFolder(dirname(name));
  const stats = statSync(name, { throwIfNoEntry: false });
  if (stats === undefined) return success({ path: name, text: undefined });
  const path = realpathSync(name);
  if (!stats.isFile()) return failure(`${path}: this is not a file: ${alternative}`);
  if (stats.size > bytesMax)
    return failure(`${path}: larger than ${bytesMax} bytes: ${alternative}`);
  const text = toUtf8(readFileSync(path));
  return success({ path, text });
}

/**
 * Writes a new file and renames it. Throws system errors.
 *
 * @param closeOld is called just before the rename, since Windows replaces no open file.
 * @returns the open file.
 */
export function replaceJournal(
  path: string,
  closeOld: () => void,
  header: string,
  ...parts: (string | Buffer)[]
): number {
  const temporaryPath = `${path}.new`;
  // It may be left over from a crash; a link must not be followed.
  removePath(temporaryPath);
  const file = openSync(temporaryPath, 'ax+', 0o600);
  try {
    for (const part of [header + writerLine, ...parts]) appendFileSync(file, part);
    fsyncSync(file);
    closeOld();
    renamePath(temporaryPath, path);
  } catch (error) {
    closeSync(file);
    removePath(temporaryPath);
    throw error;
  }
  return file;
}

/** Throws if the open file no longer has this path. */
export function checkSameFile(path: string, file: number): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!isSameFile(found, fstatSync(file))) throw new Error('the file was removed or replaced');
}

export function describeProblem(path: string, { line, text, fix }: LineProblem): string {
  return `${path}:${line}: ${JSON.stringify(text)} is not valid: ${fix}`;
}
