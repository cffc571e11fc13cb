/** Says which files belong to a submission, and hashes and removes them. */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { chmod, readdir, readlink, rm, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { withSlashes } from '@hearsay/runtime/system/files';
import { copiedBytesMax, isBulky, mebibyte } from './size-limit.js';

/** Where `course test` leaves its logs in a student's folder. */
export const testReportFolder = 'hearsay-report';
/** Neither that nor the history of a version control system is needed to run a program. */
const excludedNames = new Set(['.git', '.hg', '.svn', testReportFolder]);

/** The folder of a run begins with its time. */
const runFolderPattern = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-/;

/** Whether a path is the folder itself or lies below it. */
export function isInside(folder: string, path: string): boolean {
  const relativePath = relative(folder, path);
  return (
    relativePath === '' ||
    (relativePath !== '..' && !relativePath.startsWith(`..${sep}`) && !isAbsolute(relativePath))
  );
}

/** Whether this is a `node_modules`, or a virtual environment of Python with any name. */
export function isLibraryFolder(folder: string): boolean {
  return basename(folder) === 'node_modules' || existsSync(join(folder, 'pyvenv.cfg'));
}

/** Whether no program needs this path. The grader's own runs may lie in the submission. */
export function isNeverCopied(path: string, workFolder: string): boolean {
  const isRun = runFolderPattern.test(basename(path)) && isInside(dirname(path), workFolder);
  return excludedNames.has(basename(path)) || path === workFolder || isRun;
}

/** Files that operating systems create; not part of a submission. */
const systemNames = new Set(['__MACOSX', '.DS_Store', 'Thumbs.db', 'desktop.ini', '.git']);

/** Archives from macOS also contain a `._NAME` beside each NAME. */
export function isSystemName(name: string): boolean {
  return systemNames.has(name) || name.startsWith('._');
}

/** Beyond this limit, the large files of builds and libraries count only by their sizes. */
const hashedBytesMax = 4 * copiedBytesMax;
/** Programs create these when they run, so the hash leaves them out. */
const generatedNames = new Set(['__pycache__']);

/**
 * SHA-256 of all names and contents below a folder, in hexadecimal. Throws if the folder is too
 * large: hashing terabytes would take hours.
 *
 * @param asLink returns a target for each folder that is to count as a link.
 */
export async function contentHash(
  folder: string,
  asLink?: (folder: string) => string | undefined,
): Promise<string> {
  const hash = createHash('sha256');
  let [bytes, ownBytes] = [0, 0];
  const add = async (below: string): Promise<void> => {
    const entries = await readdir(join(folder, below), { withFileTypes: true });
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      if (isSystemName(entry.name) || generatedNames.has(entry.name)) continue;
      const path = withSlashes(join(below, entry.name));
      hash.update(`${JSON.stringify(path)}\n`);
      const link = entry.isDirectory() ? asLink?.(join(folder, path)) : undefined;
      if (link !== undefined) hash.update(link);
      else if (entry.isDirectory()) await add(path);
      else if (entry.isSymbolicLink()) hash.update(await readlink(join(folder, path)));
      else if (entry.isFile()) {
        const { size } = await stat(join(folder, path));
        bytes += size;
        const isSkipped = bytes > hashedBytesMax && isBulky(path) && size > mebibyte;
        if (!isBulky(path)) ownBytes += size;
        if (ownBytes > hashedBytesMax)
          throw new Error(`it has more than ${hashedBytesMax / mebibyte} MiB`);
        hash.update(isSkipped ? String(size) : await fileHash(join(folder, path)));
      }
    }
  };
  await add('');
  return hash.digest('hex');
}

/** The SHA-256 of a file of any size. */
export async function fileHash(path: string): Promise<Buffer> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(path)) hash.update(piece);
  return hash.digest();
}

/** Removes a folder, including folders that a program has made read-only. Throws if it cannot. */
export async function removeFolder(folder: string): Promise<void> {
  try {
    await rm(folder, { recursive: true, force: true });
  } catch {
    await makeWritable(folder);
    // On Windows, a virus scanner may hold a file for a moment.
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * Ignores errors: files may disappear in the meantime, and the next attempt reports what is left.
 */
async function makeWritable(folder: string): Promise<void> {
  await chmod(folder, 0o700).catch(() => {});
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) {
    // Links are not directories, so this never leaves the folder.
    if (entry.isDirectory()) await makeWritable(join(folder, entry.name));
  }
}
