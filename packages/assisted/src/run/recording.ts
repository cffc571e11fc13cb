/**
 * The recording of a run: what the nodes sent and wrote before any template read it, and what the
 * lab did. With it, a run can be judged again by another adapter or judge (`replay.ts`).
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Adapter } from '../adapters/adapter.js';
import type { RecordedInput } from './event-recorder.js';
import type { DirectoryEntries } from './proxy/node-directory.js';
import type { Scenario } from './scenario/scenario.js';
import type { Wait } from './step-runner.js';

const formatVersion = 1;

export interface Recording {
  /** The hash of the submission's files. */
  readonly content: string;
  readonly adapter: Adapter;
  readonly scenario: Scenario;
  readonly history: Omit<RunHistory, 'events' | 'logs'>;
  readonly inputs: readonly RecordedInput[];
  readonly directory: DirectoryEntries;
  readonly waits: readonly Wait[];
  /** Why a guest could not do its part. */
  readonly guestProblem: string | undefined;
  readonly report: Omit<ScenarioReport, 'events'>;
}

/** Where a run leaves its recording. */
export interface RecordingTarget extends Pick<Recording, 'content'> {
  readonly file: string;
}

export function recordingsFolder(suiteFolder: string): string {
  return join(suiteFolder, 'recordings');
}

/** @param run is the name of the run's own folder in the folder of its suite. */
export function recordingFile(suiteFolder: string, run: string): string {
  return join(recordingsFolder(suiteFolder), `${run}.json.gz`);
}

/** Throws if the file cannot be written. */
export async function saveRecording(file: string, recording: Recording): Promise<void> {
  const text = JSON.stringify({ version: formatVersion, ...recording });
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, await promisify(gzip)(text, { level: 1 }));
}

/** Returns undefined if the file is missing, damaged or of another version. */
export async function loadRecording(file: string): Promise<Recording | undefined> {
  try {
    const saved = JSON.parse(String(await promisify(gunzip)(await readFile(file))));
    return saved.version === formatVersion ? saved : undefined;
  } catch {
    return undefined;
  }
}
