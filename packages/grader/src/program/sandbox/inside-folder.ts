/**
 * Opens files in a folder that a program can change at any moment. The program could leave a link
 * there, and so make the grader read or write a file that the program itself cannot reach.
 */
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { system } from '@hearsay/runtime/system/system';

/** Opening a named pipe would block. Windows has neither flag. */
const safeFlags = (constants.O_NOFOLLOW ?? 0) | (constants.O_NONBLOCK ?? 0);

/** Returns a file descriptor. Throws if a link leads out of the folder. */
export function openInside(folder: string, path: string, flags = constants.O_RDONLY): number {
  const real = attempt(() => realpathSync.native(path)) ?? path;
  // An open folder cannot be exchanged between the check and its use.
  const held = system.hasProc ? openSync(dirname(real), constants.O_DIRECTORY) : undefined;
  try {
    const parent = held === undefined ? dirname(real) : `/proc/self/fd/${held}`;
    if (!(realpathSync.native(parent) + sep).startsWith(realpathSync.native(folder) + sep))
      throw new Error(`${path} is a link that leads out of the program's folder`);
    return openSync(join(parent, basename(real)), flags | safeFlags);
  } finally {
    if (held !== undefined) closeSync(held);
  }
}

/** Returns the beginning of a file, or nothing of a pipe. */
export function readInside(
  folder: string,
  path: string,
  bytesMax = Number.POSITIVE_INFINITY,
): Buffer {
  const file = openInside(folder, path);
  try {
    const bytes = Buffer.alloc(Math.min(fstatSync(file).size, bytesMax));
    return bytes.subarray(0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

export function writeInside(folder: string, path: string, content: string | Uint8Array): void {
  const file = openInside(folder, path, constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC);
  try {
    writeFileSync(file, content);
  } finally {
    closeSync(file);
  }
}
