/** Saves downloads to a folder or to one path. Existing files are never overwritten. */

import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  fstatSync,
  fsync,
  ftruncateSync,
  linkSync,
  lstatSync,
  openSync,
  type Stats,
  statfsSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type {
  DownloadTarget,
  FileCheck,
  PartialFile,
  RemoteFile,
} from '@hearsay/common/node/file-store';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { isSameFile, removePath, renamePath } from '../system/files.js';
import { system } from '../system/system.js';
import { FileDigest } from './file-digest.js';
import { splitPlainName } from './folder-file.js';

const defaultAlternative = 'name another file with -o';

/**
 * Saves files under the last component of their name.
 *
 * @param alternative what to do if a name is taken, for error messages.
 */
export function folderTarget(dir: string, alternative = defaultAlternative): DownloadTarget {
  return {
    open: (file) => {
      const name = splitPlainName(file.name)?.at(-1);
      if (name === undefined) {
        return failure(
          `${JSON.stringify(file.name)} is not a valid file name here: ${alternative}`,
        );
      }
      return openPartialFile({ path: join(resolve(dir), name), alternative }, file);
    },
  };
}

/** Saves one file to this path. */
export function fileTarget(path: string): DownloadTarget {
  return {
    open: (file) => openPartialFile({ path: resolve(path), alternative: defaultAlternative }, file),
  };
}

/** The error is one line. Never throws. */
function openPartialFile(destination: DownloadPath, file: RemoteFile): Result<PartialFile, string> {
  try {
    if (lstatSync(destination.path, { throwIfNoEntry: false }) === undefined) {
      return success(new DiskPartialFile(destination, file));
    }
    const stats = statSync(destination.path, { throwIfNoEntry: false });
    if (stats?.isDirectory())
      return failure(`${destination.path}: this is a folder: ${destination.alternative}`);
    const mayBeSame = stats?.isFile() && stats.size === file.size;
    return mayBeSame
      ? success(new ExistingFile(destination, file))
      : failure(occupiedError(destination));
  } catch (error) {
    return failure(describeWriteError(error, destination));
  }
}

const fsyncAsync = promisify(fsync);

/** Hexadecimal digits of the SHA-256 in the name, enough to distinguish versions. */
const digestDigits = 8;
/** Bytes of the original name in the partial file's name. File systems allow 255 in total. */
const nameBytesMax = 200;

/** Never follows a link or blocks on a FIFO. These flags do not exist on Windows. */
const readWriteFlags = constants.O_RDWR | (constants.O_NONBLOCK ?? 0) | (constants.O_NOFOLLOW ?? 0);

/**
 * A hidden file beside the destination, named after the SHA-256: `.movie.mp4.3f2a9c1b.part`. Bytes
 * are appended in order, so its size is the position to resume from.
 *
 * There is no lock. If two processes download the same version, the one that finds an unexpected
 * size gives up. A complete file is therefore never changed after it was verified.
 */
class DiskPartialFile implements PartialFile {
  readonly resumeOffset: number;
  private readonly path: string;
  private readonly file: number;
  private readonly digest: FileDigest;
  private writtenBytes: number;
  private state: FileCheck = 'checking';
  private finishing: Promise<void> | undefined;
  private isClosed = false;

  /** Resumes or creates the file. Throws system errors. */
  constructor(
    private readonly destination: DownloadPath,
    private readonly remoteFile: RemoteFile,
  ) {
    this.path = partialPathOf(destination.path, remoteFile.sha256);
    this.file = openPartial(this.path, remoteFile.size);
    this.resumeOffset = fstatSync(this.file).size;
    this.writtenBytes = this.resumeOffset;
    this.digest = new FileDigest(this.file);
    this.hashAppended();
  }

  append(bytes: Uint8Array): string | undefined {
    const { path } = this.destination;
    if (this.isClosed || this.writtenBytes + bytes.length > this.remoteFile.size) {
      return `${path}: received more bytes than the file has`;
    }
    try {
      if (fstatSync(this.file).size !== this.writtenBytes || !this.isAt(this.path)) {
        const { alternative } = this.destination;
        return `${path}: another process is fetching it: wait for it, or ${alternative}`;
      }
      this.write(bytes);
    } catch (error) {
      return describeWriteError(error, this.destination);
    }
    this.writtenBytes += bytes.length;
    this.hashAppended();
    return undefined;
  }

  check(): FileCheck {
    return this.state;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    // The system reuses a descriptor as soon as it is closed.
    const unused = Promise.all([this.digest.stop(), this.finishing]);
    void unused.then(() => closeSync(this.file));
  }

  private write(bytes: Uint8Array): void {
    try {
      // An almost full disk accepts some bytes and refuses the rest in the next call.
      for (let done = 0; done < bytes.length;) {
        done += writeSync(this.file, bytes, done, bytes.length - done, this.writtenBytes + done);
      }
    } catch (error) {
      ftruncateSync(this.file, this.writtenBytes);
      throw error;
    }
  }

  private hashAppended(): void {
    this.digest.extendTo(this.writtenBytes);
    if (this.writtenBytes === this.remoteFile.size) this.finishing ??= this.finish();
  }

  /** Never rejects. */
  private async finish(): Promise<void> {
    try {
      const sha256 = await this.digest.digest();
      if (sha256 === undefined) return;
      if (sha256 === this.remoteFile.sha256) {
        await fsyncAsync(this.file);
        this.state = this.moveIntoPlace();
      } else {
        if (this.isAt(this.path)) removePath(this.path);
        this.state = 'wrong';
      }
    } catch (error) {
      this.state = { error: describeWriteError(error, this.destination) };
    }
    this.close();
  }

  private moveIntoPlace(): FileCheck {
    const { path } = this.destination;
    if (this.isAt(this.path)) linkIntoPlace(this.path, path);
    // Otherwise another process finished first.
    return this.isAt(path) ? 'whole' : { error: occupiedError(this.destination) };
  }

  private isAt(path: string): boolean {
    return isSameFile(lstatSync(path, { throwIfNoEntry: false }), fstatSync(this.file));
  }
}

function partialPathOf(path: string, sha256: string): string {
  let name = basename(path);
  while (Buffer.byteLength(name) > nameBytesMax) name = [...name].slice(0, -1).join('');
  return join(dirname(path), `.${name}.${sha256.slice(0, digestDigits)}.part`);
}

function openPartial(path: string, sizeMax: number): number {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  // Anything else, such as a file with another hard link, must not be changed.
  const isThere = stats !== undefined && isPartial(stats, sizeMax);
  if (stats !== undefined && !isThere) removePath(path);
  // A provider must not be able to fill the disk with a file that does not fit.
  if (sizeMax - (isThere ? stats.size : 0) > freeBytes(dirname(path))) {
    throw Object.assign(new Error('no room'), { code: 'ENOSPC' });
  }
  return openSync(path, readWriteFlags | constants.O_CREAT, 0o666);
}

function isPartial(stats: Stats, sizeMax: number): boolean {
  return stats.isFile() && stats.nlink <= 1 && stats.size <= sizeMax;
}

/** Renames a file unless the destination exists. */
function linkIntoPlace(from: string, to: string): void {
  try {
    // Unlike `rename`, `link` never replaces an existing file.
    linkSync(from, to);
    removePath(from);
  } catch {
    // Some file systems (FAT) do not support hard links.
    if (lstatSync(to, { throwIfNoEntry: false }) === undefined) renamePath(from, to);
  }
}

/** A file of the same name and size exists. If its hash matches, the download is complete. */
class ExistingFile implements PartialFile {
  readonly resumeOffset: number;
  private readonly digest: FileDigest;
  private state: FileCheck = 'checking';

  /** Throws system errors. */
  constructor(
    private readonly destination: DownloadPath,
    private readonly remoteFile: RemoteFile,
  ) {
    this.resumeOffset = remoteFile.size;
    const file = openSync(destination.path, 'r');
    this.digest = new FileDigest(file);
    this.digest.extendTo(remoteFile.size);
    void this.compare().finally(() => closeSync(file));
  }

  append(): string {
    return occupiedError(this.destination);
  }

  check(): FileCheck {
    return this.state;
  }

  close(): void {
    void this.digest.stop();
  }

  private async compare(): Promise<void> {
    const sha256 = await this.digest.digest().catch(() => 'unreadable');
    if (sha256 === undefined) return;
    const isSame = sha256 === this.remoteFile.sha256;
    this.state = isSame ? 'whole' : { error: occupiedError(this.destination) };
  }
}

export interface DownloadPath {
  readonly path: string;
  /** What to do if this path cannot be used, such as `name another file with -o`. */
  readonly alternative: string;
}

function occupiedError({ path, alternative }: DownloadPath): string {
  return `${path}: another file already exists, and is not overwritten: ${alternative}`;
}

function describeWriteError(error: unknown, { path, alternative }: DownloadPath): string {
  const { code } = error as NodeJS.ErrnoException;
  switch (code) {
    case 'ENOSPC':
    case 'EDQUOT':
      return `${path}: the disk is full: free some space and fetch it again to resume`;
    case 'EFBIG':
      return `${path}: the file system does not support files of this size: ${alternative}`;
    case 'ENOENT':
    case 'ENOTDIR':
      return `${path}: there is no such folder: make it, or ${alternative}`;
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return `${path}: writing there is not permitted: ${alternative}`;
    case 'ENAMETOOLONG':
      return `${path}: the name is too long: ${alternative}`;
    default:
      return `${path}: it cannot be written (${code ?? error}): ${alternative}`;
  }
}

interface FileSystem {
  readonly bavail: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/** Up to this block size, `bsize` and `frsize` are equal. */
const commonBlockBytes = 4_096;
const dfTimeoutMs = 2_000;

/**
 * Bytes that the user may still write to a folder; infinity if unknown. File systems count in units
 * of `frsize`, which Bun and Deno do not report. Usually `bsize` is the same, but on
 * container mounts it can be 256 times larger: then `df` is used.
 */
export function freeBytes(folder: string, disk: FileSystem = statfsSync(folder)): number {
  const { bavail, bsize, frsize } = disk;
  if (frsize !== undefined) return bavail * frsize;
  return bsize > commonBlockBytes && system.hasTwoBlockSizes ? freeByDf(folder) : bavail * bsize;
}

function freeByDf(folder: string): number {
  const options = { stdio: 'pipe', timeout: dfTimeoutMs } as const;
  const table = attempt(() => execFileSync('df', ['-Pk', folder], options).toString()) ?? '';
  // The last line has these fields: name, total kilobytes, used, available, used percent, folder.
  const kilobytes = /\s(\d+)\s+\d+%\s.*\n$/.exec(table)?.[1];
  return kilobytes === undefined ? Number.POSITIVE_INFINITY : 1_024 * Number(kilobytes);
}
