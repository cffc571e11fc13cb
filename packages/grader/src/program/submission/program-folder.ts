/** Searches the folders of a submission, whose program may lie below the top level. */
import { type Dirent, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { withSlashes } from '@hearsay/runtime/system/files';
import { contentHash, isLibraryFolder, isSystemName } from './submission-files.js';

/**
 * Deeper levels may hold other programs, such as the reference solution in a copy of this project,
 * which must not be graded as the student's.
 */
const levelsMax = 2;
/** A search stops after this many folders. */
const foldersMax = 1_000;

/** The adapter file in the submission's folder; undefined if there is none. */
export async function ownAdapterFile(submission: string): Promise<string | undefined> {
  const folder = await findFolderWith(submission, ['adapter.yaml']);
  return folder && join(folder, 'adapter.yaml');
}

/** Files that never belong to a program: reports, pictures and the like. */
const documentPattern = /\.(?:pdf|docx?|odt|pptx?|xlsx?|png|jpe?g|gif|mp4|mov|zip|tar|gz)$/i;

/** Skips folders that hold nothing but documents and a single folder. */
export function codeFolder(root: string): string {
  let folder = root;
  for (let level = 0; level < levelsMax; level += 1) {
    const [only, ...others] = subfoldersOf(folder);
    const hasFiles = filesIn(folder).some((name) => !documentPattern.test(name));
    if (only === undefined || others.length > 0 || hasFiles) break;
    folder = only;
  }
  return folder;
}

/** The names of the files in a folder. */
export function filesIn(folder: string): string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isFile())
    .map(({ name }) => name)
    .toSorted();
}

/**
 * The topmost folder that contains all these files. Undefined if there is none, or if several on
 * one level differ. Links are not followed.
 */
export async function findFolderWith(
  root: string,
  files: readonly string[],
): Promise<string | undefined> {
  let folders = [root];
  for (let level = 0; level <= levelsMax; level += 1) {
    const matching = folders.filter((folder) => files.every((file) => isFile(join(folder, file))));
    const [first] = matching;
    if (matching.length > 1) {
      // A folder too large to hash counts as different.
      const contents = matching.map((folder) => contentHash(folder).catch(() => folder));
      return new Set(await Promise.all(contents)).size === 1 ? first : undefined;
    }
    if (first !== undefined) return first;
    folders = folders.flatMap(subfoldersOf).slice(0, foldersMax);
  }
  return undefined;
}

/** The paths of the folders in a folder, without installed libraries. */
export function subfoldersOf(folder: string): string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isDirectory() && !isLibraryFolder(join(folder, entry.name)))
    .map(({ name }) => join(folder, name))
    .toSorted();
}

/** Returns no entries if the folder cannot be read; the copy reports that later. */
function entriesOf(folder: string): Dirent[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter(({ name }) => !isSystemName(name));
}

/** Only regular files count, since reading a named pipe would block. */
export function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) ?? false;
}

/** The paths of all files from the folder on, the topmost first. Links are left out. */
export function filesBelow(root: string, isSkipped?: (folder: string) => boolean): string[] {
  const folders = [root];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    if (folders.length < foldersMax)
      folders.push(...subfoldersOf(folder).filter((one) => !isSkipped?.(one)));
  }
  return folders.flatMap((folder) =>
    filesIn(folder).map((name) => withSlashes(relative(root, join(folder, name)))),
  );
}
