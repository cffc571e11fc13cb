/**
 * Finds the folder of the program in a submission, which may lie deeper than the adapter says, and
 * checks that the files that the adapter names are there.
 */

import { basename, extname, isAbsolute, join } from 'node:path';
import { suggestNames } from '@hearsay/common/suggest-names';
import { splitShellWords } from '@hearsay/grader/program/shell-words';
import {
  codeFolder,
  filesBelow,
  findFolderWith,
  isFile,
} from '@hearsay/grader/program/submission/program-folder';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';

/** A word of a command line that is a file of the submission. */
const filePattern = /^[\w-][\w./-]*\.[a-z]\w*$/i;

/** The folder that the command lines refer to, or `root` if that is not clear. */
export async function findProgramFolder(root: string, adapter: Adapter): Promise<string> {
  // Files that are built do not exist yet.
  if (adapter.build !== undefined || adapter.prepare !== undefined) return codeFolder(root);
  const files = programConfigsOf(adapter).flatMap(({ run }) => fileWordsIn(run).slice(0, 1));
  return (files.length > 0 && (await findFolderWith(root, files))) || root;
}

/** The words of a command line that are files of the submission; the program comes first. */
function fileWordsIn(command: string): string[] {
  const words = splitShellWords(command);
  const names = words.ok ? words.value : [];
  return names
    .map((word) => word.replace(/^(\.|\{submission\})\//, ''))
    .filter((word) => filePattern.test(word));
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

/** The absolute paths in the adapter's commands, such as an interpreter or a class path. */
export function outsidePathsOf(adapter: Adapter): string[] {
  const { build = '', prepare = '' } = adapter;
  return [build, prepare, ...programConfigsOf(adapter).map(({ run }) => run)]
    .map((command) => splitShellWords(command))
    .flatMap((words) => (words.ok ? words.value : []))
    .flatMap((word) => [word, ...word.split(/[\s=:;]|^-[IL]/)])
    .filter((word) => isAbsolute(word));
}
