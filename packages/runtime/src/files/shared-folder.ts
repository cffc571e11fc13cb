/**
 * Shares the files of a folder. Tens of thousands of blocks are read per second, so files stay open
 * for half a second. Replaced or deleted files are noticed after that, changed ones at once.
 */

import { accessSync, closeSync, constants, readSync, realpathSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { FileList, FileStore, SharedFile } from '@hearsay/common/node/file-store';
import { failure, type Result, success } from '@hearsay/common/result';
import { realTime } from '../system/real-time.js';
import { FileDigest } from './file-digest.js';
import { isUnchanged, listFolder, type OpenFile, openWithin } from './folder-file.js';
import { codeOf } from './system-error.js';

/** Each open file is one connection less. */
const cachedFilesMax = 16;
/** Milliseconds. */
const cacheMs = 500;
/** Longer than any datagram. */
const blockBytesMax = 65_536;

/**
 * The error is one line. Never throws.
 *
 * @param warn receives a line if a requested file cannot be read, once per error code.
 */
export function openSharedFolder(
  dir: string,
  warn: (line: string) => void,
): Result<FileStore, string> {
  const alternative = 'name another with --share';
  try {
    const root = realpathSync.native(dir);
    if (!statSync(root).isDirectory()) {
      return failure(`${resolve(dir)}: this is not a folder: ${alternative}`);
    }
    accessSync(root, constants.R_OK | constants.X_OK);
    return success(new SharedFolder(root, warn));
  } catch (error) {
    const code = codeOf(error);
    const isAbsent = code === 'ENOENT' || code === 'ENOTDIR';
    const cause = isAbsent ? 'there is no such folder: make it' : `it cannot be read (${code})`;
    return failure(`${resolve(dir)}: ${cause}${isAbsent ? ', or' : ':'} ${alternative}`);
  }
}

class SharedFolder implements FileStore {
  private readonly openFiles = new BoundedMap<string, OpenFile>(cachedFilesMax, (file) =>
    closeSync(file.descriptor),
  );
  private readonly digests: DigestCache;
  private readonly reportedCodes = new Set<string>();
  /** Reused for every block, since allocating one takes longer than reading it. */
  private readonly readBuffer = Buffer.allocUnsafeSlow(blockBytesMax);

  constructor(
    private readonly root: string,
    private readonly warn: (line: string) => void,
  ) {
    this.digests = new DigestCache(root);
  }

  find(name: string): SharedFile | undefined {
    return this.orWarn(name, () => {
      const file = this.openFile(name);
      return file && { size: file.stats.size, sha256: this.digests.digestOf(name, file) };
    });
  }

  read(name: string, offset: number, length: number): Uint8Array | undefined {
    if (length > blockBytesMax) return undefined;
    return this.orWarn(name, () => {
      const file = this.openFile(name);
      if (file === undefined) return undefined;
      const wantedBytes = Math.max(0, Math.min(length, file.stats.size - offset));
      const { readBuffer } = this;
      const isWhole = wantedBytes === readSync(file.descriptor, readBuffer, 0, wantedBytes, offset);
      // The file has just been truncated.
      return isWhole ? readBuffer.subarray(0, wantedBytes) : undefined;
    });
  }

  list(): FileList {
    return listFolder(this.root);
  }

  /** Opens a file, or reuses the descriptor if the file has not changed. */
  private openFile(name: string): OpenFile | undefined {
    const cached = this.openFiles.get(name);
    if (cached !== undefined) {
      if (isUnchanged(cached)) return cached;
      this.close(name, cached);
    }
    const file = openWithin(this.root, name);
    if (file === undefined) return undefined;
    this.openFiles.set(name, file);
    realTime.setTimeout(() => this.close(name, file), cacheMs).unref();
    return file;
  }

  private close(name: string, file: OpenFile): void {
    // The system may have reused the descriptor, so close it only once.
    if (this.openFiles.get(name) !== file) return;
    this.openFiles.delete(name);
    closeSync(file.descriptor);
  }

  /** Undefined if the system refuses access. */
  private orWarn<T>(name: string, access: () => T | undefined): T | undefined {
    try {
      return access();
    } catch (error) {
      const code = codeOf(error);
      if (!expectedCodes.has(code) && !this.reportedCodes.has(code)) {
        this.reportedCodes.add(code);
        this.warn(`${this.root}: other nodes request ${name}, and it cannot be read (${code})`);
      }
      return undefined;
    }
  }
}

/** Errors that any request for a wrong name causes. */
const expectedCodes = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP', 'EINVAL']);

/** About 200 bytes each. */
const digestsMax = 10_000;
/** Other nodes can request any number of files; they ask again if the queue is full. */
const waitingMax = 1_000;
/**
 * Milliseconds for which a version must have been unchanged. File times only advance every few
 * milliseconds, so a second change within one tick would go unnoticed.
 */
const minimumAgeMs = 20;

/** Smaller files do not wait for larger ones. */
const smallBytesMax = 16_777_216;

interface WaitingFile {
  readonly name: string;
  readonly isLarge: boolean;
  readonly seenAtMs: number;
}

/** The SHA-256 of each file version, computed in the background on first request. */
class DigestCache {
  private readonly digests = new BoundedMap<string, string>(digestsMax);
  private readonly waiting = new Map<string, WaitingFile>();
  /** Whether the queues of large (true) and small files are being processed. */
  private readonly runningQueues = new Set<boolean>();

  /** @param root the folder without links. */
  constructor(private readonly root: string) {}

  /** SHA-256 in hexadecimal; undefined until it has been computed. */
  digestOf(name: string, { version, stats }: OpenFile): string | undefined {
    const known = this.digests.get(version);
    if (known !== undefined || this.waiting.has(version)) return known;
    if (this.waiting.size < waitingMax) {
      const isLarge = stats.size > smallBytesMax;
      this.waiting.set(version, { name, isLarge, seenAtMs: realTime.monotonicMs() });
      if (!this.runningQueues.has(isLarge)) void this.computeAll(isLarge);
    }
    return undefined;
  }

  private async computeAll(areLarge: boolean): Promise<void> {
    this.runningQueues.add(areLarge);
    for (const [version, { name, isLarge, seenAtMs }] of this.waiting) {
      if (isLarge !== areLarge) continue;
      const remainingMs = seenAtMs + minimumAgeMs - realTime.monotonicMs();
      if (remainingMs > 0) await realTime.sleep(remainingMs, { ref: false });
      const digest = await this.compute(name, version);
      this.waiting.delete(version);
      if (digest !== undefined) this.digests.set(version, digest);
    }
    this.runningQueues.delete(areLarge);
  }

  /** Undefined if the version no longer exists. */
  private async compute(name: string, version: string): Promise<string | undefined> {
    let file: OpenFile | undefined;
    try {
      file = openWithin(this.root, name);
      if (file === undefined || file.version !== version) return undefined;
      const digest = new FileDigest(file.descriptor);
      digest.extendTo(file.stats.size);
      // If the file changes meanwhile, the digest is stored for a version that no longer exists.
      return await digest.digest();
    } catch {
      return undefined; // Reading the file reports the same error.
    } finally {
      if (file !== undefined) closeSync(file.descriptor);
    }
  }
}
