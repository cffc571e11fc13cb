/**
 * Unpacks a submission and finds the folder of its program. Students pack the files or their
 * folder, and platforms put the archive into another folder or export single files. Links are not
 * followed, and only regular files are opened.
 */
import { type Dirent, existsSync, readFileSync, statSync } from 'node:fs';
import { cp, mkdir, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { copyFiles, listFiles } from '../../program/submission/file-list.js';
import { isNeverCopied, isSystemName } from '../../program/submission/submission-files.js';
import { archivePattern, extractArchive } from './archive.js';
import { mayBeProgram, originalName, type Upload } from './find-submissions.js';

/** Levels of nesting: a platform's folder, its archive, and a student's own archive. */
const nestingMax = 3;

/**
 * Returns the program's folder.
 *
 * @param unpackTo where archives are unpacked; it may not exist yet.
 * @returns the path, or a sentence about why there is none.
 */
export async function unpackSubmission(
  uploads: readonly Upload[],
  unpackTo: string,
): Promise<Result<string, string>> {
  try {
    const [first, ...others] = uploads.filter(mayBeProgram);
    if (uploads.length === 0) return failure('it is empty');
    if (first === undefined) {
      return failure('it is neither a folder nor a supported archive (.zip, .tar, .tar.gz)');
    }
    if (typeof first.kind === 'object') return failure(first.kind.odd);
    if (others.length === 0 && first.kind !== 'file') return await unwrapNested(first, unpackTo);
    return await mergeUploads(uploads, join(unpackTo, 'files'));
  } catch (error) {
    return failure(`it cannot be read: ${(error as Error).message}`);
  }
}

/** A classmate's program may be running as another user while a submission is unpacked. */
async function makeClosedFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o770 });
}

/** Collects files that were submitted separately in one folder. */
async function mergeUploads(
  uploads: readonly Upload[],
  folder: string,
): Promise<Result<string, string>> {
  await makeClosedFolder(folder);
  const names = originalNames(uploads);
  for (const [index, { path, kind }] of uploads.entries()) {
    const target = join(folder, names[index] as string);
    if (kind === 'file') await copyUnlessDifferent(path, target);
    if (kind === 'folder') {
      const entries = await listFiles(path, (one) => !isNeverCopied(join(path, one.path), target));
      await copyFiles(path, target, entries);
    }
    // The seed may be in one archive and the peer in another, and both need their common files.
    if (kind === 'archive') {
      const own = `${folder}-${index}`;
      const unpacked = await extractArchive(path, own);
      if (!unpacked.ok) return unpacked;
      await copyUnlessDifferent(own, folder);
    }
  }
  return success(folder);
}

/**
 * Adds a file or a folder's content. Throws if a different file of that name exists, since it is
 * unclear which one counts.
 */
async function copyUnlessDifferent(from: string, to: string): Promise<void> {
  const filter = (source: string, target: string): boolean => {
    if (!existsSync(target) || statSync(source).isDirectory()) return true;
    if (readFileSync(source).equals(readFileSync(target))) return false;
    throw new Error(`there are two different files called ${basename(target)}`);
  };
  await cp(from, to, { recursive: true, dereference: true, filter });
}

/** The students' names for the files, unless two would be equal. */
export function originalNames(uploads: readonly Upload[]): string[] {
  const names = uploads.map(({ file }) => file);
  const first = uploads.map(({ file, canvasNumber }) =>
    canvasNumber > 0 ? originalName(file) : file,
  );
  return new Set(first).size === names.length ? first : names;
}

/** Opens nested folders and archives until there is more than one entry. */
async function unwrapNested(
  { path, kind }: Upload,
  unpackTo: string,
): Promise<Result<string, string>> {
  let at = path;
  let archive = kind === 'archive' ? path : undefined;
  for (let count = 1; count <= nestingMax; count += 1) {
    if (archive !== undefined) {
      await makeClosedFolder(unpackTo);
      at = join(unpackTo, String(count));
      const unpacked = await extractArchive(archive, at);
      if (!unpacked.ok) return unpacked;
    }
    let entries = await contentsOf(at);
    const [only, ...others] = entries;
    if (others.length === 0 && only?.isDirectory()) {
      at = join(at, only.name);
      entries = await contentsOf(at);
    }
    if (entries.length === 0) return failure('it is empty');
    const inner = onlyArchiveIn(entries);
    if (inner === undefined) return success(at);
    archive = join(at, inner);
  }
  return failure('it contains too many nested archives');
}

/** The archive in a folder that holds no other program, but perhaps a report. */
function onlyArchiveIn(entries: readonly Dirent[]): string | undefined {
  const isArchive = (entry: Dirent): boolean => entry.isFile() && archivePattern.test(entry.name);
  const [only, ...others] = entries.filter(
    (entry) =>
      isArchive(entry) ||
      mayBeProgram({ kind: entry.isFile() ? 'file' : 'folder', file: entry.name }),
  );
  return only && others.length === 0 && isArchive(only) ? only.name : undefined;
}

async function contentsOf(folder: string): Promise<Dirent[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return entries.filter(({ name }) => !isSystemName(name));
}
