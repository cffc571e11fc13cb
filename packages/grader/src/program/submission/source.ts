/**
 * The source of a submission: its files without anything that an earlier build has made. Every
 * build starts from a copy of the source, so that a mark never comes from an old binary.
 */
import { existsSync, lstatSync, utimesSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { formatNames } from '../../history/excerpts.js';
import {
  isCompiledLibrary,
  isProductFile,
  isProductFolder,
  productsAmong,
} from './build-products.js';
import { copyFiles, type Entry, inTurns, listFiles } from './file-list.js';
import { addNodeModules } from './node-modules.js';
import { makefilePattern, makeRunnable } from './scripts.js';
import { isLibraryFolder, isNeverCopied, isSystemName } from './submission-files.js';
import { addEnvironment } from './virtual-environment.js';

/** All paths are below `root`, and have slashes. */
export interface Source {
  readonly root: string;
  readonly entries: readonly Entry[];
  /** The folders of installed libraries, or links to such folders. */
  readonly libraries: readonly Entry[];
  /** The files and folders that are left out, because a build has made them. */
  readonly products: readonly string[];
}

/** In a copy, what a build may have made is older than the rest, so that it is made again. */
const sourceTime = new Date('2020-01-02');
const outdatedTime = new Date('2020-01-01');

/**
 * @param workFolder will hold the copies, and may lie in the submission.
 * @param runWords the words of the commands that start the programs.
 */
export async function readSource(
  root: string,
  workFolder: string,
  runWords: readonly string[] = [],
): Promise<Source> {
  const libraries: Entry[] = [];
  const products: string[] = [];
  const listed = await listFiles(root, ({ path, status }) => {
    const file = join(root, path);
    if (isSystemName(basename(path)) || isNeverCopied(file, workFolder)) return false;
    if (!status.isFile() && isLibraryFolder(file)) {
      libraries.push({ path, status });
      return false;
    }
    const isProduct = status.isDirectory() ? isProductFolder(file) : isProductFile(file);
    if (isProduct) products.push(path);
    return !isProduct;
  });
  const derived = new Set(productsAmong(root, filesOf(listed), runWords));
  const entries = listed.filter(({ path }) => !derived.has(path));
  return { root, entries, libraries, products: [...products, ...derived] };
}

export function filesOf(entries: readonly Entry[]): string[] {
  return entries.filter(({ status }) => status.isFile()).map(({ path }) => path);
}

/**
 * Copies the source without its libraries, and repairs its scripts.
 *
 * @param targets the files for which the build has rules.
 */
export async function copySource(source: Source, folder: string, targets = new Set<string>()) {
  const entries = source.entries.filter((one) => !targets.has(one.path) || mayBeHandWritten(one));
  await copyFiles(source.root, folder, entries);
  const cmakeFolders = source.products.flatMap(
    (path) => /^.+\/(?=CMakeCache\.txt$)/.exec(path) ?? [],
  );
  for await (const path of inTurns(filesOf(entries))) {
    makeRunnable(join(folder, path));
    const isOutdated =
      targets.has(path) ||
      isCompiledLibrary(path) ||
      cmakeFolders.some((one) => path.startsWith(one));
    const time = isOutdated ? outdatedTime : sourceTime;
    utimesSync(join(folder, path), time, time);
  }
}

/** A rule may only touch or update its target. Stamps, launchers and libraries are made anew. */
function mayBeHandWritten({ path, status }: Entry): boolean {
  if (makefilePattern.test(path) || basename(path) === 'configure') return true;
  return status.size > 0 && !['', '.stamp'].includes(extname(path)) && !isCompiledLibrary(path);
}

/** Whether a command has written or removed a file since `copySource`. */
export function wasChanged(file: string): boolean {
  return attempt(() => lstatSync(file).mtime > sourceTime) ?? true;
}

/** @param mayLink whether the copy may use the original's folders, which a grading never does. */
export async function addLibraries({ root, libraries }: Source, folder: string, mayLink: boolean) {
  for (const { path, status } of libraries) {
    const original = join(root, path);
    if (status.isSymbolicLink() && !(mayLink && existsSync(original))) continue;
    if (basename(path) === 'node_modules') await addNodeModules(root, folder, path, mayLink);
    else await addEnvironment(original, join(folder, path), mayLink);
  }
}

/** The beginning of the warnings about compiled code, which staff sees beside the mark. */
export const unbuiltPrefix = 'not built from the source';

/** Tells staff about compiled code that the build in this folder has not replaced. */
export function compiledCodeWarnings({ entries }: Source, folder: string): string[] {
  const kept = filesOf(entries)
    .filter((path) => isCompiledLibrary(path) && !/(gradle|maven)-wrapper\.jar$/.test(path))
    .filter((path) => !wasChanged(join(folder, path)));
  if (kept.length === 0) return [];
  return [`${unbuiltPrefix}, which is fine only for libraries: ${formatNames(kept)}`];
}

const notFoundPattern = /not found|no such file|(not|n't) (find|open)|unable to access|no rule to/i;

/** A remark if a program or a build complains that a file is missing which was left out. */
export function missedProducts({ products }: Source, printed: readonly string[]): string[] {
  const complaints = printed.filter((line) => notFoundPattern.test(line)).join(' ');
  const classes = /(?<=main class )\S+/.exec(complaints)?.[0].split('.') ?? [];
  const words = new Set([...complaints.split(/[^\w.-]+/), ...classes]);
  const missed = products.filter((path) => words.has(basename(path, '.class')));
  if (missed.length === 0) return [];
  return [`only source counts, so \`build\` must make ${formatNames(missed)} anew`];
}
