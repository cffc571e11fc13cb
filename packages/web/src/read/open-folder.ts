/** Opens what `lab watch` is given: a folder of logs, a run of the lab, or one of its scenarios. */
import { existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { failure, type Result, success } from '@hearsay/common/result';
import { errorCodeOf } from '@hearsay/runtime/files/system-error';
import { eventsFileName, type Run, readEventsFile } from './events-file.js';
import { isLog, isRotatedLog, listFiles } from './log-files.js';
import { LogFolder, type ReadProgress } from './log-folder.js';

export interface OpenedFolder {
  readonly title: string;
  readonly runs: readonly Run[];
  /** Reads the lines that were added. */
  update(): Promise<void>;
}

export interface OpenOptions {
  /** Ends the reading early. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: ReadProgress) => void;
}

/** The longest time for which reading holds up the process. */
const sliceMs = 30;

/** The error is a sentence with the remedy. A folder without logs is no error: they may come. */
export async function openFolder(
  given: string,
  options: OpenOptions = {},
): Promise<Result<OpenedFolder, string>> {
  const code = errorCodeOf(() => readdirSync(realpathSync(given)));
  if (code === 'ENOTDIR') return failure(`${given} is a file: name its folder, ${dirname(given)}`);
  if (code !== undefined) {
    const why = code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`;
    return failure(`${given} ${why}: name a folder with logs, such as logs or runs/latest`);
  }
  const folder = realpathSync(given);
  const recorded = openLabRun(folder);
  if (recorded !== undefined) return recorded;
  if (isOfLab(folder)) {
    return failure(
      `${given} is a run of the grader without ${eventsFileName}: ` +
        'wait until it has ended, or run it again',
    );
  }
  if (isFile(join(folder, 'latest', eventsFileName)))
    return failure(`${given} has several runs: name one, such as ${join(given, 'latest')}`);
  // Subfolders beside logs are other networks; on their own they are the machines of one.
  const hasOwnLogs = listFiles(folder, 0).some((file) => isLog(file) || isRotatedLog(file));
  const logs = new LogFolder(folder, hasOwnLogs ? 0 : 1);
  await readInSlices(logs, options);
  if (!logs.recording.hasLogs && logs.hasForeignLogs) {
    return failure(
      `the logs in ${given} are not from Hearsay: run the program with ` +
        '`lab run scenarios/ --submission DIR`, and watch runs/latest',
    );
  }
  return success(followLogs(folder, logs));
}

/** Reads nothing until the first update. */
export function followLogs(folder: string, logs = new LogFolder(folder)): OpenedFolder {
  const title = basename(resolve(folder));
  let reading: Promise<void> | undefined;
  return {
    title,
    runs: [{ id: 'logs', title, verdicts: [], recording: logs.recording }],
    update: () => {
      reading ??= readInSlices(logs, {}).finally(() => {
        reading = undefined;
      });
      return reading;
    },
  };
}

function openLabRun(folder: string): Result<OpenedFolder, string> | undefined {
  const home = [folder, dirname(folder)].find((one) => isFile(join(one, eventsFileName)));
  if (home === undefined) return undefined;
  const read = readEventsFile(join(home, eventsFileName));
  if (!read.ok) return home === folder ? read : undefined;
  const runs = read.value.filter(
    ({ header }) => home === folder || header.folder === basename(folder),
  );
  const title = runs[0]?.header.subject;
  return title === undefined ? undefined : success({ title, runs, update: async () => {} });
}

/** In a scenario each node has a folder, and knows the others by addresses of the lab's proxy. */
function isOfLab(folder: string): boolean {
  const hasReport = (one: string) => existsSync(join(one, 'timeline.txt'));
  const isNamedAsRun = (one: string) => /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-/.test(basename(one));
  const hasNodeFolders = (one: string) => existsSync(join(one, 'peer-1'));
  const isRun = (one: string) => hasReport(one) || isNamedAsRun(one);
  if (hasNodeFolders(folder)) return isRun(dirname(folder));
  return isRun(folder) && readdirSync(folder).some((name) => hasNodeFolders(join(folder, name)));
}

/** A link is not one. */
function isFile(path: string): boolean {
  return existsSync(path) && lstatSync(path).isFile();
}

async function readInSlices(logs: LogFolder, { signal, onProgress }: OpenOptions): Promise<void> {
  let pauseMs = performance.now() + sliceMs;
  for (const progress of logs.read()) {
    if (performance.now() < pauseMs) continue;
    onProgress?.(progress);
    await setImmediate();
    if (signal?.aborted) return;
    pauseMs = performance.now() + sliceMs;
  }
}
