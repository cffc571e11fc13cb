/** The operations on files that differ between systems. They throw system errors. */
import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
} from 'node:fs';
import { sep } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { isWindows, system } from './system.js';

/** Together they are shorter than the time in which a node must answer a probe. */
const retryPausesMs = [10, 20, 40, 80, 160, 320];

/** Whether an error may only mean that another program, such as a virus scanner, holds the file. */
export function isHeld(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException;
  return isWindows && ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'].includes(code);
}

function retryWhileHeld(change: () => void): void {
  for (const pauseMs of retryPausesMs) {
    try {
      return change();
    } catch (error) {
      if (!isHeld(error)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
  }
  change();
}

/** Renames a file or a folder. Windows replaces no open file, so the caller closes `to` first. */
export function renamePath(from: string, to: string): void {
  retryWhileHeld(() => renameSync(from, to));
}

/** Removes a file if it exists, and with `recursive` also a folder. */
export function removePath(path: string, { recursive = false } = {}): void {
  retryWhileHeld(() => rmSync(path, { recursive, force: true }));
}

/** With these errors, a file system such as a shared folder says that it syncs no folders. */
const unsupportedCodes = ['EINVAL', 'ENOTSUP', 'ENOSYS', 'EBADF', 'EISDIR', 'EPERM', 'EACCES'];

/** Makes the names in a folder survive a power failure. Windows cannot sync a folder. */
export function syncFolder(path: string): void {
  if (isWindows) return;
  let folder: number | undefined;
  try {
    folder = openSync(path, 'r');
    fsyncSync(folder);
  } catch (error) {
    if (!unsupportedCodes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    if (folder !== undefined) closeSync(folder);
  }
}

/**
 * Whether two `stat` results describe the same file. On Windows, some versions of Node report
 * different devices for a path and for the open file, so only the number of the file counts there.
 */
export function isSameFile(a: Stats | undefined, b: Stats): boolean {
  return a?.ino === b.ino && (isWindows || a.dev === b.dev);
}

/**
 * Windows reserves device names in every folder, uses `:` for drives and streams, and removes
 * trailing dots and spaces.
 */
const reservedOnWindowsPattern =
  /[<>:"|?*]|[. ]$|^(con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]|conin\$|conout\$) *(\.|$)/i;

/** Whether the system would take this name for something other than a file of that name. */
export function isReservedName(name: string, platform = process.platform): boolean {
  return platform === 'win32' && reservedOnWindowsPattern.test(name);
}

/** Spells a relative path as every system can read it. */
export function withSlashes(path: string): string {
  return path.replaceAll(sep, '/');
}

/** Reads a file below /proc. The text is empty if there is no such file. Never throws. */
export function readProc(path: string): string {
  return (system.hasProc && attempt(() => readFileSync(`/proc/${path}`, 'latin1'))) || '';
}
