/** Reads the arguments that only assisted grading has. A course does not load this file. */

import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Adapter } from '@hearsay/assisted/adapters/adapter';
import { loadAdapter } from '@hearsay/assisted/adapters/load-adapter';
import { recordingsFolder } from '@hearsay/assisted/run/recording';
import { findProgramFolder, outsidePathsOf } from '@hearsay/assisted/submission/adapter-files';
import { showToSubmissions } from '@hearsay/grader/program/confinement/installed-tools';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { submissionFolder } from './grading.js';
import { loaded } from './lab-command.js';

/** Finds the program and the adapter of a submission. Throws a {@link UsageError}. */
export async function loadSubmission(given: string, adapterGiven: string | undefined) {
  const folder = submissionFolder(given);
  const adapterFile = adapterGiven ?? (await ownAdapterFile(folder));
  if (adapterFile === undefined) {
    const fix = `use --adapter, or draft one: ${typedCommand('lab adapt')} ${typedPath(given)}`;
    throw new UsageError(`${given} has no adapter.yaml: ${fix}`);
  }
  const adapter = adapterGiven ? readAdapter(adapterGiven) : loaded(loadAdapter(adapterFile));
  const root = adapterGiven === undefined ? dirname(adapterFile) : folder;
  const submission = await findProgramFolder(root, adapter);
  return { name: basename(folder), submission, adapterFile, adapter };
}

/** Follows the link `latest` before this grading takes it over. */
export function earlierGrading(folder: string): string {
  if (existsSync(recordingsFolder(folder))) return realpathSync(folder);
  throw new UsageError(
    `${folder} has no recordings: name the folder of an earlier report, or leave out --from`,
  );
}

/** Reads the file of `--adapter`, whose tools submissions may use. Throws a {@link UsageError}. */
export function readAdapter(file: string): Adapter {
  const adapter = loaded(loadAdapter(file));
  showToSubmissions(outsidePathsOf(adapter));
  return adapter;
}
