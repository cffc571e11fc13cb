/** Tests a program in the student's own folder, and notices when the student saves a file. */
import { statSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { hasProductName, isProductFolder } from '../program/submission/build-products.js';
import { filesBelow, subfoldersOf } from '../program/submission/program-folder.js';
import { isBulky } from '../program/submission/size-limit.js';
import { removeFolder, testReportFolder } from '../program/submission/submission-files.js';
import { temporaryFolder } from '../program/submission/temporary-folder.js';
import { writeNetworkPage } from '../report/network-page.js';
import type { ScenarioReport } from '../run/outcome.js';
import { runStages, type StagesRun } from './run-stages.js';

/**
 * Runs the stages, and leaves their logs and the replay in the folder. These are written elsewhere
 * first, since a student may test in two terminals at once.
 */
export async function testFolder(
  run: Omit<StagesRun, 'folder' | 'supervisor'>,
  onUnsaved: (why: string) => void = () => {},
): Promise<Result<ScenarioReport[], string>> {
  try {
    await using temporary = await temporaryFolder('hearsay-report-');
    const folder = temporary.path;
    await using supervisor = new ProcessSupervisor();
    const reports = await runStages({ ...run, folder, supervisor, isOwnFolder: true });
    if (run.signal.aborted) return success(reports);
    writeNetworkPage({ submission: basename(resolve(run.submission)), reports }, folder);
    const kept = join(run.submission, testReportFolder);
    try {
      await removeFolder(kept);
      await cp(folder, kept, { recursive: true });
    } catch (error) {
      onUnsaved(`the logs were not saved (${(error as Error).message}): make ${kept} writable`);
    }
    return success(reports);
  } catch (error) {
    return failure((error as Error).message);
  }
}

/** Editors, programs and redirected output write these, and they are no source code. */
const unwatchedPattern =
  /(^|\/)(\.|__pycache__\/)|(~|(?<!CMakeLists)\.txt|\.(log|out|\w*json\w*))$/;
/** Polling also works on network drives and across WSL, where change events do not. */
const pollMs = 150;
/** A folder such as `build` or `vendor` with more files than this was not written by hand. */
const watchedFilesMax = 500;

/** A text that changes whenever a source file does. */
function folderState(folder: string, crowded: readonly string[]): string {
  return filesBelow(folder, (one) => crowded.includes(one) || isProductFolder(one))
    .filter((path) => !hasProductName(path))
    .filter((path) => !path.startsWith(`${testReportFolder}/`) && !unwatchedPattern.test(path))
    .map((path) => `${path} ${attempt(() => statSync(join(folder, path)).mtimeMs)}`)
    .join('\n');
}

/** Resolves when a source file has changed, or the signal has aborted. */
export async function nextSave(folder: string, signal: AbortSignal): Promise<void> {
  const crowded = subfoldersOf(folder).filter(
    (one) => isBulky(`${basename(one)}/`) && filesBelow(one).length > watchedFilesMax,
  );
  const state = folderState(folder, crowded);
  while (!signal.aborted && folderState(folder, crowded) === state) await elapsed(pollMs);
}
