/** Opens the submission that is given to `lab grade` and `lab check`. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { Adapter } from '@hearsay/grader/program/adapters/adapter';
import { loadAdapter } from '@hearsay/grader/program/adapters/load-adapter';
import { findProgramFolder } from '@hearsay/grader/program/submission/program-folder';
import { ownAdapterFile } from '@hearsay/grader/report/grading-setup';
import { shellWord } from '@hearsay/runtime/cli/shell-word';
import { printProblems } from './run-settings.js';

/** A submission and how it is run. */
interface LoadedSubmission {
  /** The name of the given folder. */
  readonly name: string;
  /** The absolute path of the program's folder in it. */
  readonly submission: string;
  readonly adapterFile: string;
  readonly adapter: Adapter;
}

/** Opens a submission; undefined after printing an error that says what to do. */
export async function loadSubmission(
  folderArgument: string,
  adapterGiven: string | undefined,
): Promise<LoadedSubmission | undefined> {
  const submission = resolve(folderArgument);
  if (!existsSync(submission) || !statSync(submission).isDirectory()) {
    process.stderr.write(
      `lab: ${folderArgument} is not a folder: name the folder of the submission\n`,
    );
    return undefined;
  }
  const adapterFile = adapterGiven ?? (await ownAdapterFile(submission));
  if (adapterFile === undefined) {
    const command = `npx --no-install lab adapt ${shellWord(folderArgument)}`;
    const fix = `use --adapter, or draft one: ${command}`;
    process.stderr.write(`lab: ${folderArgument} has no adapter.yaml: ${fix}\n`);
    return undefined;
  }
  const adapter = loadAdapter(adapterFile);
  if (!adapter.ok) {
    printProblems(adapter.error);
    return undefined;
  }
  const root = adapterGiven === undefined ? dirname(adapterFile) : submission;
  const folder = await findProgramFolder(root, adapter.value);
  return { name: basename(submission), submission: folder, adapterFile, adapter: adapter.value };
}
