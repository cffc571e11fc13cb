/** Tells staff if an adapter runs code that was handed in compiled. */
import { basename } from 'node:path';
import { isCompiledLibrary } from '@hearsay/grader/program/submission/build-products';
import {
  compiledCodeWarnings,
  filesOf,
  readSource,
  unbuiltPrefix,
} from '@hearsay/grader/program/submission/source';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import type { ProgramRun } from './node-folders.js';

/** Without a `build`, the submission runs as it is, since staff may have compiled it by hand. */
export async function unbuiltCodeWarnings(run: Omit<ProgramRun, 'supervisor'>): Promise<string[]> {
  const { adapter, submission, builds, folder } = run;
  const source = await readSource(submission, folder);
  const built = await builds?.folderFor([], {});
  if (built !== undefined) return built.ok ? compiledCodeWarnings(source, built.value) : [];
  const words = runWordsOf(adapter);
  const started = [...source.products, ...filesOf(source.entries).filter(isCompiledLibrary)].find(
    (path) => words.has(basename(path, '.class')),
  );
  if (started === undefined) return [];
  return [`${unbuiltPrefix}, because the adapter has no \`build\`: ${started}`];
}

/** The names of the files, folders and Java classes in the commands that start the programs. */
function runWordsOf(adapter: Adapter): Set<string> {
  const words = programConfigsOf(adapter).flatMap(({ run }) => run.split(/[^\w.-]+/));
  return new Set(words.map((word) => word.replace(/.*\.(?=[A-Z])/, '')));
}
