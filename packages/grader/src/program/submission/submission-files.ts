/**
 * Copies, hashes and removes the files of submissions. A submission is untrusted: copies are
 * bounded, and contain only files, folders, and links that stay inside.
 */

import { createHash } from 'node:crypto';
import { constants, createReadStream } from 'node:fs';
import {
  chmod,
  copyFile,
  lstat,
  mkdir,
  readdir,
  readlink,
  rm,
  stat,
  symlink,
} from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { withSlashes } from '@hearsay/runtime/system/files';
import { SetupError, setupFailure } from '../setup-error.js';

/** The most files and folders that are copied. Submissions of courses have a few dozen. */
const copiedEntriesMax = 10_000;
export const copiedBytesMax = 268_435_456;

/** Installed libraries are large and only read, so the copy links to them. */
export const libraryFolderNames: ReadonlySet<string> = new Set(['node_modules', '.venv', 'venv']);
/** Where `course test` leaves its logs in a student's folder. */
export const testReportFolder = 'hearsay-report';
/** Neither that nor the history of a version control system is needed to run a program. */
const excludedNames = new Set(['.git', '.hg', '.svn', testReportFolder]);

/** These errors are the fault of the machine, not of the submission. */
const resourceErrorCodes = new Set(['ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE', 'ENOMEM']);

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

/**
 * Copies the folder `from`, whose links must be resolved, to `to`. Throws if the machine lacks
 * resources.
 */
export async function copySubmission(from: string, to: string): Promise<Result<void, SetupError>> {
  let entries = 0;
  let bytes = 0;
  const copyFolder = async (below: string): Promise<void> => {
    await mkdir(join(to, below), { recursive: true });
    for (const name of await readdir(join(from, below))) {
      const path = join(below, name);
      const [source, target] = [join(from, path), join(to, path)];
      // The lab's own runs may lie in the submission, with the copies for other nodes.
      const isRun = runFolderPattern.test(name) && isInside(dirname(source), to);
      if (excludedNames.has(name) || source === to || isRun) continue;
      const status = await lstat(source);
      entries += 1;
      if (entries > copiedEntriesMax) throw tooLarge(`${copiedEntriesMax} files`);
      if (status.isSymbolicLink()) {
        await copyLink(source, target);
      } else if (status.isDirectory()) {
        // On Windows, only this kind of link needs no administrator.
        await (libraryFolderNames.has(name)
          ? symlink(source, target, 'junction')
          : copyFolder(path));
      } else if (status.isFile()) {
        bytes += status.size;
        if (bytes > copiedBytesMax) throw tooLarge(`${copiedBytesMax / 1_048_576} MiB`);
        // Shares disk blocks until one copy changes, where the file system supports it.
        await copyFile(source, target, constants.COPYFILE_FICLONE);
      }
    }
  };
  const copyLink = async (source: string, target: string): Promise<void> => {
    const linkTarget = resolve(dirname(source), await readlink(source));
    // A link to its own folder becomes `.`.
    const relativePath = relative(dirname(source), linkTarget) || '.';
    if (isInside(from, linkTarget)) await symlink(relativePath, target);
  };
  return copyFolder('').then(success, (error: NodeJS.ErrnoException) => {
    if (error instanceof SetupError || resourceErrorCodes.has(error.code ?? ''))
      return setupFailure(error);
    return failure(new SetupError(`make it readable: ${error.message}`));
  });
}

function tooLarge(limit: string): SetupError {
  return new SetupError(`it has more than ${limit}: remove files that the programs do not need`);
}

/** Files that operating systems create; not part of a submission. */
const systemNames = new Set(['__MACOSX', '.DS_Store', 'Thumbs.db', 'desktop.ini', '.git']);

/** Archives from macOS also contain a `._NAME` beside each NAME. */
export function isSystemName(name: string): boolean {
  return systemNames.has(name) || name.startsWith('._');
}

/** The hash includes installed libraries, which are not copied, so its limit is higher. */
const hashedBytesMax = 4 * copiedBytesMax;
/** Programs create these when they run, so the hash leaves them out. */
const generatedNames = new Set(['__pycache__']);

/**
 * SHA-256 of all names and contents below a folder, in hexadecimal. Throws if the folder is too
 * large: hashing terabytes would take hours.
 */
export async function contentHash(folder: string): Promise<string> {
  const hash = createHash('sha256');
  let bytes = 0;
  const add = async (below: string): Promise<void> => {
    const entries = await readdir(join(folder, below), { withFileTypes: true });
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      if (isSystemName(entry.name) || generatedNames.has(entry.name)) continue;
      const path = withSlashes(join(below, entry.name));
      hash.update(`${JSON.stringify(path)}\n`);
      if (entry.isDirectory()) await add(path);
      else if (entry.isSymbolicLink()) hash.update(await readlink(join(folder, path)));
      else if (entry.isFile()) {
        bytes += (await stat(join(folder, path))).size;
        if (bytes > hashedBytesMax)
          throw new Error(`it has more than ${hashedBytesMax / 1_048_576} MiB`);
        hash.update(await fileHash(join(folder, path)));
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
