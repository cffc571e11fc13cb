/**
 * Unpacks students' archives, which may contain anything. Nothing is written outside the target
 * folder, no links are created, and the number and size of files are limited. An archive that
 * violates this is refused as a whole, since that does not happen by accident.
 */
import { createWriteStream, openAsBlob } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Writable } from 'node:stream';
import { failure, type Result, success } from '@hearsay/common/result';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { BlobReader, type Entry, ZipReader } from '@zip.js/zip.js/lib/zip-core-custom.js';
import { extract } from 'tar';
import { SizeLimit } from '../../program/submission/size-limit.js';
import { isInside, isSystemName } from '../../program/submission/submission-files.js';

/**
 * The names of archives that can be unpacked. Canvas calls the second upload of `p2p.tar.gz`
 * `p2p.tar-1.gz`.
 */
export const archivePattern = /\.(zip|tar|tar(-\d+)?\.gz|tgz)$/i;

/** Other formats that students rename to `.zip`, by their first bytes. */
const otherKinds = [
  ['a RAR archive', 'Rar!'],
  ['a 7-Zip archive', '7z\u00bc\u00af'],
  ['a PDF', '%PDF'],
  ['a web page', '<'],
] as const;
const signatureBytes = 4;
/**
 * A zip archive begins with the first if it has files, and with the second if it is empty. `PK`
 * alone could also be the name of the first file of a tar archive.
 */
const zipSignatures = ['PK\u0003\u0004', 'PK\u0005\u0006'];

/** Bytes of metadata headers in a tar archive; a long name takes some hundred. */
const metaBytesMax = 65_536;
/** The file type bits of a mode, and the type of a symbolic link (POSIX). */
const typeBits = 0o170000;
const linkType = 0o120000;
/** Files get one of two modes, whatever the archive says. */
const fileMode = 0o644;
const programMode = 0o755;

/** Unpacks an archive into a new folder. The error is a sentence about the archive. */
export async function extractArchive(
  archive: string,
  folder: string,
): Promise<Result<void, string>> {
  try {
    await mkdir(folder, { recursive: true });
    const guard = new ExtractionGuard(folder);
    // The file extension is often wrong, so decide by the content.
    const beginning = readUpTo(archive, signatureBytes).toString('latin1', 0, signatureBytes);
    const other = otherKinds.find(([, signature]) => beginning.startsWith(signature))?.[0];
    if (other !== undefined) {
      return failure(`it is ${other}, whatever its name says: ask for a .zip`);
    }
    if (zipSignatures.includes(beginning)) await extractZip(archive, guard);
    else await extractTar(archive, guard);
    if (guard.entries > 0) return success(undefined);
    return failure('it is not an archive, or it is empty');
  } catch (error) {
    const message = (error as Error).message.replace(/^TAR_\w+: /, '');
    return failure(`it cannot be unpacked: ${message}`);
  }
}

/** Decides which entries are extracted. Throws if the whole archive must be refused. */
class ExtractionGuard {
  entries = 0;
  private readonly limit = new SizeLimit();

  constructor(readonly folder: string) {}

  /** The path that an entry is written to; undefined if it is skipped. */
  targetOf(path: string, bytes: number, isLink: boolean): string | undefined {
    const target = resolve(this.folder, path);
    if (path.startsWith('/') || !isInside(this.folder, target)) {
      throw new Error(`${JSON.stringify(path)} is a path outside of it`);
    }
    if (path.includes('\0')) throw new Error('it is damaged: a file name has a zero byte');
    this.entries += 1;
    const isLeftOut = isLink || path.split('/').some(isSystemName);
    const exceeded = this.limit.add(path, isLeftOut ? 0 : bytes);
    if (exceeded !== undefined) throw new Error(`it holds more than ${exceeded}`);
    return isLeftOut ? undefined : target;
  }
}

async function extractZip(archive: string, guard: ExtractionGuard): Promise<void> {
  const zip = new ZipReader(new BlobReader(await openAsBlob(archive)), {
    // The guard checks the names. Windows writes backslashes.
    filenameValidation: 'tolerant',
    normalizeFilename: (name) => name.replaceAll('\\', '/'),
    strictness: 'tolerant',
    useWebWorkers: false,
  });
  const targets: [target: string, entry: Entry][] = [];
  // The central directory lists all entries, so check them before writing anything.
  for await (const entry of zip.getEntriesGenerator()) {
    if (entry.encrypted) throw new Error('it has a password');
    const isLink = (modeOf(entry) & typeBits) === linkType;
    const target = guard.targetOf(entry.filename, entry.uncompressedSize, isLink);
    if (target !== undefined) targets.push([target, entry]);
  }
  for (const [target, entry] of targets) {
    await mkdir(entry.directory ? target : dirname(target), { recursive: true });
    if (entry.directory) continue;
    const file = createWriteStream(target, { mode: safeMode(modeOf(entry)) });
    // An entry that is larger than it declares ends with an error.
    await entry.getData(Writable.toWeb(file));
  }
}

function modeOf({ externalFileAttributes }: Entry): number {
  return externalFileAttributes >>> 16;
}

function safeMode(mode: number): number {
  return (mode & 0o111) === 0 ? fileMode : programMode;
}

async function extractTar(archive: string, guard: ExtractionGuard): Promise<void> {
  await extract({
    file: archive,
    cwd: guard.folder,
    preserveOwner: false,
    maxMetaEntrySize: metaBytesMax,
    // The guard limits the size, and an honest file of zeros would exceed any ratio.
    maxDecompressionRatio: Number.POSITIVE_INFINITY,
    filter: (path, entry) => {
      const isPlain = /^(Old|Contiguous)?File$|^Directory$/.test(entry.type);
      if (guard.targetOf(path, entry.size, !isPlain) === undefined) return false;
      entry.mode = entry.type === 'Directory' ? programMode : safeMode(entry.mode ?? 0);
      return true;
    },
    // After a warning the library continues, which would leave half of a submission.
    onwarn: (code, message) => {
      if (code !== 'TAR_ENTRY_INFO') throw new Error(message);
    },
  });
}
