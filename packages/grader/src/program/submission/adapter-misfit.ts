/**
 * Compares the files that an adapter names with those of the submission, before anything runs. If
 * the adapter names a wrong path, the program must not lose points for it.
 */
import { basename, extname, join, relative } from 'node:path';
import { suggestNames } from '@hearsay/common/suggest-names';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import { filesIn, fileWordsIn, isFile, subfoldersOf } from './program-folder.js';

/** The lab or the program creates these. */
const dataPattern = /\.(cfg|conf|csv|env|ini|json|log|txt|ya?ml)$/i;
/** Folders that are searched for a file. */
const foldersMax = 200;

/**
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

/** The paths of all files, from the folder on. */
function filesBelow(root: string): string[] {
  const folders = [root];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    if (folders.length < foldersMax) folders.push(...subfoldersOf(folder));
  }
  return folders.flatMap((folder) =>
    filesIn(folder).map((name) => relative(root, join(folder, name))),
  );
}
