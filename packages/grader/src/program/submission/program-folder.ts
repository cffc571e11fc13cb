/**
 * Finds the folder of the program in a submission, which may lie deeper than the adapter says, and
 * checks that the files that the adapter names are there.
 */
import { type Dirent, readdirSync, statSync } from 'node:fs';
import { basename, extname, join, relative } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import { withSlashes } from '@hearsay/runtime/system/files';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import { splitShellWords } from '../adapters/shell-words.js';
import { contentHash, isSystemName, libraryFolderNames } from './submission-files.js';

/**
 * Deeper levels may hold other programs, such as the reference solution in a copy of this project,
 * which must not be graded as the student's.
 */
const levelsMax = 2;
/** A search stops after this many folders. */
const foldersMax = 1_000;
/** A word of a command line that is a file of the submission. */
const filePattern = /^[\w-][\w./-]*\.[a-z]\w*$/i;

/** The folder that the command lines refer to, or `root` if that is not clear. */
export async function findProgramFolder(root: string, adapter: Adapter): Promise<string> {
  // Files that are built do not exist yet.
  if (adapter.build !== undefined || adapter.prepare !== undefined) return codeFolder(root);
  const files = programConfigsOf(adapter).flatMap(({ run }) => fileWordsIn(run).slice(0, 1));
  return (files.length > 0 && (await findFolderWith(root, files))) || root;
}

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

/** The words of a command line that are files of the submission; the program comes first. */
function fileWordsIn(command: string): string[] {
  const words = splitShellWords(command);
  const names = words.ok ? words.value : [];
  return names
    .map((word) => word.replace(/^(\.|\{submission\})\//, ''))
    .filter((word) => filePattern.test(word));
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
    .filter((entry) => entry.isDirectory() && !libraryFolderNames.has(entry.name))
    .map(({ name }) => join(folder, name))
    .toSorted();
}

/** Returns no entries if the folder cannot be read; the copy reports that later. */
function entriesOf(folder: string): Dirent[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter(({ name }) => !isSystemName(name));
}

/** Only regular files count, since reading a named pipe would block. */
function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) ?? false;
}

/** The lab or the program creates these. */
const dataPattern = /\.(cfg|conf|csv|env|ini|json|log|txt|ya?ml)$/i;

/**
 * Compares the files that an adapter names with those of the submission, before anything runs. If
 * the adapter names a wrong path, the program must not lose points for it.
 *
 * Says which files the adapter probably means. Undefined if it fits, or if no file is similar to
 * what it names: then it shows whether the program starts.
 */
export function adapterMisfit(submission: string, adapter: Adapter): string | undefined {
  const { build, prepare, replace } = adapter;
  const started = programConfigsOf(adapter).flatMap(({ run }) => fileWordsIn(run).slice(0, 1));
  // What is built does not exist yet, but its sources do.
  const sources = build === undefined ? started : fileWordsIn(build);
  const named = [...(prepare === undefined ? sources : []), ...replace.map((one) => one.in)];
  const missing = [...new Set(named)].filter(
    (file) => !dataPattern.test(file) && !isFile(join(submission, file)),
  );
  const files = missing.length === 0 ? [] : filesBelow(submission);
  const meant = missing.flatMap((file) => {
    const similar = similarFiles(file, files);
    return similar.length === 0 ? [] : [{ file, similar: similar.join(' or ') }];
  });
  if (meant.length === 0) return undefined;
  const found = meant.map(({ similar }) => similar).join(' and ');
  const written = meant.map(({ file }) => file).join(' and ');
  return `adapter does not fit: found ${found}, but it names ${written}`;
}

/** Files with the same name elsewhere, or else with almost the same name. */
function similarFiles(file: string, files: readonly string[]): readonly string[] {
  const nameOf = (path: string) => basename(path).toLowerCase();
  const named = (name: string) => files.filter((path) => nameOf(path) === name);
  const same = named(nameOf(file));
  if (same.length > 0) return same;
  const alike = files.map(nameOf).filter((name) => extname(name) === extname(nameOf(file)));
  return suggestNames(nameOf(file), [...new Set(alike)]).flatMap(named);
}

/** The paths of all files from the folder on, the topmost first. Links are left out. */
export function filesBelow(root: string): string[] {
  const folders = [root];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    if (folders.length < foldersMax) folders.push(...subfoldersOf(folder));
  }
  return folders.flatMap((folder) =>
    filesIn(folder).map((name) => withSlashes(relative(root, join(folder, name)))),
  );
}
