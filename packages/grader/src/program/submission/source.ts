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
  /** Those of them that only look like that, as build-products.ts explains. */
  readonly doubtful: readonly Entry[];
  /** The paths of entries that look like products, but that a build has failed to make again. */
  readonly restored?: readonly string[];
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
  const products: Entry[] = [];
  const listed = await listFiles(root, ({ path, status }) => {
    const file = join(root, path);
    if (isSystemName(basename(path)) || isNeverCopied(file, workFolder)) return false;
    if (!status.isFile() && isLibraryFolder(file)) {
      libraries.push({ path, status });
      return false;
    }
    const isProduct = status.isDirectory() ? isProductFolder(file) : isProductFile(file);
    if (isProduct) products.push({ path, status });
    return !isProduct;
  });
  const { derived, isDoubtful } = productsAmong(root, filesOf(listed), runWords);
  const derivedPaths = new Set(derived);
  const isDerived = ({ path }: Entry) => derivedPaths.has(path);
  products.push(...listed.filter(isDerived));
  return {
    root,
    entries: listed.filter((entry) => !isDerived(entry)),
    libraries,
    products: products.map(({ path }) => path),
    doubtful: products.filter(({ path, status }) => status.isFile() && isDoubtful(path)),
  };
}

/** The source, of which every copy also has these files that look like products. */
export function withFiles(source: Source, files: readonly Entry[]): Source {
  const restored = filesOf(files);
  return {
    ...source,
    entries: [...new Set([...source.entries, ...files])],
    products: source.products.filter((path) => !restored.includes(path)),
    restored,
  };
}

export function filesOf(entries: readonly Entry[]): string[] {
  return entries.filter(({ status }) => status.isFile()).map(({ path }) => path);
}

/**
 * Copies the source without its libraries, and repairs its scripts. Returns the files that it has
 * left out although they may be no products.
 *
 * @param targets the files for which the build has rules.
 */
export async function copySource(source: Source, folder: string, targets = new Set<string>()) {
  const { restored = [] } = source;
  const isCopied = (one: Entry) =>
    !targets.has(one.path) || mayBeHandWritten(one) || restored.includes(one.path);
  const entries = source.entries.filter(isCopied);
  await copyFiles(source.root, folder, entries);
  const cmakeFolders = source.products.flatMap(
    (path) => /^.+\/(?=CMakeCache\.txt$)/.exec(path) ?? [],
  );
  for await (const path of inTurns(filesOf(entries))) {
    makeRunnable(join(folder, path));
    const isOutdated =
      targets.has(path) ||
      restored.includes(path) ||
      isCompiledLibrary(path) ||
      cmakeFolders.some((one) => path.startsWith(one));
    const time = isOutdated ? outdatedTime : sourceTime;
    utimesSync(join(folder, path), time, time);
  }
  return [...source.doubtful, ...source.entries.filter((one) => !isCopied(one))];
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
export function compiledCodeWarnings({ entries, doubtful }: Source, folder: string): string[] {
  const kept = [...filesOf(entries).filter(isCompiledLibrary), ...filesOf(doubtful)]
    .filter((path) => !/(gradle|maven)-wrapper\.jar$/.test(path))
    .filter((path) => !wasChanged(join(folder, path)));
  if (kept.length === 0) return [];
  return [`${unbuiltPrefix}, which is fine only for libraries: ${formatNames(kept)}`];
}

const notFoundPattern =
  /not found|no such file|(not|n't) (find|open)|unable to access|no rule to|no module named/i;

/** Remarks on the missing files that a program or a build complains about. */
export function missedFiles({ products, entries }: Source, printed: readonly string[]): string[] {
  const complaints = printed.filter((line) => notFoundPattern.test(line)).join(' ');
  const classes = /(?<=main class )\S+/.exec(complaints)?.[0].split('.') ?? [];
  const modules = complaints.match(/(?<=No module named ')\w+/g)?.map((name) => `${name}.py`) ?? [];
  const words = new Set([...complaints.split(/[^\w.-]+/), ...classes, ...modules]);
  const missed = products.filter((path) => words.has(basename(path, '.class')));
  const misspelled = [...words].flatMap((word) =>
    word.includes('.') ? otherSpelling(word, filesOf(entries)) : [],
  );
  if (missed.length === 0) return misspelled;
  return [`only source counts, so \`build\` must make ${formatNames(missed)} anew`, ...misspelled];
}

/** A remark if a file has this name only on Windows and macOS, which ignore the case. */
export function otherSpelling(name: string, paths: readonly string[]): string[] {
  const names = paths.map((path) => basename(path));
  const other = names.find((one) => one.toLowerCase() === name.toLowerCase());
  if (other === undefined || names.includes(name)) return [];
  return [`the file is called ${other} and not ${name}, and capital letters matter on Linux`];
}
