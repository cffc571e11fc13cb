/**
 * Lists and copies the files of an untrusted folder. A list is bounded, and has only files, folders
 * and links that stay inside.
 */
import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { basename, dirname, join, posix, relative, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { system } from '@hearsay/runtime/system/system';
import { openInside } from '../sandbox/inside-folder.js';
import { SetupError } from '../setup-error.js';
import { mebibyte, SizeLimit } from './size-limit.js';
import { isInside } from './submission-files.js';

export interface Entry {
  /** The path below the listed folder, with slashes. */
  readonly path: string;
  readonly status: Stats;
}

const turnMs = 5;
const linklessErrorCodes = new Set(['ENOTSUP', 'EPERM', 'EINVAL', 'EISDIR', 'UNKNOWN']);

/**
 * Yields the items, and lets running stages go on in between. For many small files, synchronous
 * calls in such a loop are several times faster than asynchronous ones.
 */
export async function* inTurns<T>(items: Iterable<T>): AsyncGenerator<T> {
  let beganMs = performance.now();
  for (const item of items) {
    yield item;
    if (performance.now() - beganMs < turnMs) continue;
    await nextTurn();
    beganMs = performance.now();
  }
}

/** The wanted entries at and below these paths of `root`. A folder comes before its content. */
export async function listFiles(
  root: string,
  isWanted: (entry: Entry) => boolean,
  paths: readonly string[] = readdirSync(root).sort(),
): Promise<Entry[]> {
  const entries: Entry[] = [];
  const limit = new SizeLimit();
  // The loop also visits the paths that it adds.
  const waiting = [...paths];
  for await (const path of inTurns(waiting)) {
    const file = join(root, path);
    // An editor may have removed its temporary file in the meantime.
    const status = lstatSync(file, { throwIfNoEntry: false });
    if (status === undefined || !isWanted({ path, status })) continue;
    const isInnerLink = status.isSymbolicLink() && isInside(root, targetOf(file));
    if (!status.isFile() && !status.isDirectory() && !isInnerLink) continue;
    const exceeded = limit.add(path, status.isFile() ? status.size : 0);
    if (exceeded !== undefined) {
      const fix = 'remove files that the programs do not need';
      throw new SetupError(`it has more than ${exceeded}: ${fix}`);
    }
    entries.push({ path, status });
    if (!status.isDirectory()) continue;
    for (const name of readdirSync(file).sort()) waiting.push(posix.join(path, name));
  }
  return entries;
}

function targetOf(link: string): string {
  return resolve(dirname(link), readlinkSync(link));
}

/** Copies listed entries. The files keep their times, and become writable. */
export async function copyFiles(from: string, to: string, entries: readonly Entry[]) {
  mkdirSync(to, { recursive: true });
  for await (const { path, status } of inTurns(entries)) {
    const [source, target] = [join(from, path), join(to, path)];
    if (status.isDirectory()) {
      mkdirSync(target, { recursive: true });
    } else if (status.isSymbolicLink()) {
      // A link to its own folder becomes `.`.
      symlinkSync(relative(dirname(source), targetOf(source)) || '.', target);
    } else {
      await copyInside(from, source, target, status.size);
      chmodSync(target, status.mode & 0o111 ? 0o755 : 0o644);
      utimesSync(target, status.atime, status.mtime);
    }
  }
}

/** A running program may have replaced the file with a link since it was listed. */
async function copyInside(folder: string, source: string, target: string, bytes: number) {
  const copy = bytes > mebibyte ? copyFile : copyFileSync;
  // Only Linux confines programs.
  const held = system.hasProc ? openInside(folder, source) : undefined;
  try {
    const checked = held === undefined ? source : `/proc/self/fd/${held}`;
    // Shares disk blocks until one copy changes, where the file system supports it.
    await copy(checked, target, constants.COPYFILE_FICLONE);
  } finally {
    if (held !== undefined) closeSync(held);
  }
}

/** Returns false if there can be no such link, as to a network drive of Windows. */
export function tryToLink(folder: string, link: string): boolean {
  try {
    // On Windows, only this kind of link needs no administrator.
    symlinkSync(folder, link, 'junction');
    return true;
  } catch (error) {
    if (linklessErrorCodes.has((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

/** Copies the folder if it cannot be linked. Both paths must end with the same name. */
export async function linkFolder(folder: string, link: string): Promise<void> {
  if (tryToLink(folder, link)) return;
  const [parent, name] = [dirname(folder), basename(folder)];
  await copyFiles(parent, dirname(link), await listFiles(parent, () => true, [name]));
}

/** These errors are the fault of the machine, not of the submission. */
const resourceErrorCodes = new Set(['ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE', 'ENOMEM']);

/** Says what is wrong with a submission that cannot be copied. Throws any other error again. */
export function copyProblem(error: NodeJS.ErrnoException): string {
  if (error instanceof SetupError) return error.message;
  if (error.syscall === undefined || resourceErrorCodes.has(error.code ?? '')) throw error;
  return `make it readable: ${error.message}`;
}
