/**
 * Finds files in a shared folder by names from other nodes. Only plain names are accepted: no
 * parent folders, no hidden files, and nothing that another system interprets differently. The real
 * path is checked too, because of links and alternative names (`SSH~1` is `.ssh`).
 *
 * Users who can write to the folder decide what is in it, so there is no protection against a link
 * created between the check and the opening.
 */

import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  opendirSync,
  openSync,
  realpathSync,
  type Stats,
} from 'node:fs';
import { join, relative } from 'node:path';
import type { FileList, ListedFile } from '@hearsay/common/node/file-store';
import { attempt } from '@hearsay/common/result';
import { isReservedName, withSlashes } from '../system/files.js';

/** The caller closes it. */
export interface OpenFile {
  readonly descriptor: number;
  /** At the time of opening. */
  readonly stats: Stats;
  /** Changes whenever the content may have changed. */
  readonly version: string;
}

interface FoundFile {
  /** Without links. */
  readonly path: string;
  readonly stats: Stats;
}

/** Never blocks on a FIFO or follows a link. These flags do not exist on Windows. */
const readOnlyFlags =
  constants.O_RDONLY | (constants.O_NONBLOCK ?? 0) | (constants.O_NOFOLLOW ?? 0);

/**
 * @param root the folder without links.
 * @returns undefined if the file must not be shared. Throws system errors, also for a missing file.
 */
function findWithin(root: string, name: string): FoundFile | undefined {
  const parts = splitPlainName(name);
  if (parts === undefined) return undefined;
  const path = realpathSync.native(join(root, ...parts));
  const realName = withSlashes(relative(root, path));
  if (splitPlainName(realName) === undefined) return undefined;
  const stats = lstatSync(path);
  return stats.isFile() ? { path, stats } : undefined;
}

/** Finds and opens a file. */
export function openWithin(root: string, name: string): OpenFile | undefined {
  const found = findWithin(root, name);
  if (found === undefined) return undefined;
  const descriptor = openSync(found.path, readOnlyFlags);
  const stats = fstatSync(descriptor);
  if (stats.isFile()) return { descriptor, stats, version: versionOf(stats) };
  closeSync(descriptor);
  return undefined;
}

export function isUnchanged({ descriptor, stats }: OpenFile): boolean {
  const { size, mtimeMs, ctimeMs } = fstatSync(descriptor);
  // Programs can reset `mtime`, but not `ctime`.
  return size === stats.size && mtimeMs === stats.mtimeMs && ctimeMs === stats.ctimeMs;
}

function versionOf({ dev, ino, size, mtimeMs, ctimeMs }: Stats): string {
  return `${dev} ${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** About 15 µs each. */
const filesMax = 1_000;
/** Limits the time to about 50 ms, since the node is blocked meanwhile. */
const entriesMax = 5_000;

/**
 * Lists shared files by name. If there are too many, those in upper folders are preferred.
 * @param root the folder without links.
 */
export function listFolder(root: string): FileList {
  const files: ListedFile[] = [];
  let entriesLeft = entriesMax;
  // Grows during the loop.
  const folders = [''];
  for (const folder of folders) {
    for (const entry of readEntries(join(root, folder))) {
      if (files.length === filesMax || entriesLeft === 0) return sortedList(files, false);
      entriesLeft -= 1;
      const name = `${folder}${entry.name}`;
      if (splitPlainName(entry.name) === undefined) continue;
      // Linked folders are not followed: a link to a parent would never end.
      if (entry.isDirectory()) folders.push(`${name}/`);
      else {
        const found = attempt(() => findWithin(root, name));
        if (found !== undefined) files.push({ name, size: found.stats.size });
      }
    }
  }
  return sortedList(files, true);
}

function* readEntries(path: string) {
  try {
    const folder = opendirSync(path);
    try {
      for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) yield entry;
    } finally {
      folder.closeSync();
    }
  } catch {
    // Removed or not readable, so it is not shared.
  }
}

function sortedList(files: readonly ListedFile[], isComplete: boolean): FileList {
  return { files: files.toSorted((a, b) => (a.name < b.name ? -1 : 1)), isComplete };
}

/**
 * Control characters, surrogates, and characters that change the writing direction and can make
 * `exe.txt` look like `txt.exe`. Windows treats a backslash as `/`.
 */
const forbiddenCharacters = /[\\\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/u;

/** The components of a plain name; undefined if any of them is not plain. */
export function splitPlainName(
  name: string,
  platform?: NodeJS.Platform,
): readonly string[] | undefined {
  const parts = name.split('/');
  return parts.every((part) => isPlainPart(part, platform)) ? parts : undefined;
}

function isPlainPart(part: string, platform?: NodeJS.Platform): boolean {
  if (part === '' || part.startsWith('.') || forbiddenCharacters.test(part)) return false;
  return !isReservedName(part, platform);
}
