/**
 * Saves the results of a submission in its report's folder for the next run of the command. They
 * are valid only for the same submission, adapter and scenarios.
 */

import { createHash } from 'node:crypto';
import {
  createReadStream,
  createWriteStream,
  mkdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import { attempt } from '@hearsay/common/result';
import { renamePath } from '@hearsay/runtime/system/files';
import type { StartFailure } from '../grade/grading-method.js';
import { upgradeReports } from '../grade/migrations/stored-reports.js';
import type { RunEvent } from '../history/run-event.js';
import type { Outcome, ScenarioReport } from '../run/outcome.js';
import type { ClassRow } from './marks-table.js';

export const gradingFile = 'memory.json';

/** The `judge` of results that belong to their submission only by the times of its files. */
export const unknownJudge = 'unknown';

/** The saved results. */
export interface SavedGrading {
  /** {@link jsonHash} of everything that determines how the scenarios run. */
  readonly runHash: string;
  /** The hash of the judge or of the stages, if it was saved. */
  readonly judge?: string;
  /** Why the program does not start; `null` if it does. */
  readonly trouble: StartFailure | null;
  readonly graded?: {
    /** Milliseconds that grading took. */
    readonly tookMs: number;
    /** {@link jsonHash} of everything that determines the points for the verdicts. */
    readonly weightHash: string;
    /** Whether the report must be written again, although the points still hold. */
    readonly isReportOutdated?: true;
    /** Whether failures were not confirmed; it is replaced when the class is graded for good. */
    readonly isDraft?: boolean;
    readonly row: ClassRow;
  };
}

/** The SHA-256 of a value's JSON, in hexadecimal digits. */
export function jsonHash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

/** The results saved in a folder, for any run. The file may be missing or incomplete. */
export function readSavedGrading(folder: string): SavedGrading | undefined {
  return attempt(() => JSON.parse(readFileSync(join(folder, gradingFile), 'utf8')));
}

/** The results saved in a folder; undefined if there are none for this run. */
export function loadSavedGrading(folder: string, runHash: string): SavedGrading | undefined {
  const saved = readSavedGrading(folder);
  return saved?.runHash === runHash ? saved : undefined;
}

/** Saves the results. Throws if the file cannot be written. */
export function saveGrading(folder: string, saved: SavedGrading): void {
  replaceFile(join(folder, gradingFile), `${JSON.stringify(saved)}\n`);
}

/** Replaces a file atomically, so that it is never incomplete. Throws if it cannot be written. */
export function replaceFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, text);
  renamePath(`${path}.new`, path);
}

/** The file in the submission's report folder. */
const reportsFile = 'reports.jsonl.gz';
/** Lines that are compressed together; one by one takes five times as long. */
const linesTogether = 500;

/**
 * An outcome whose evidence is given as indexes of events, or as the event if it is not in the
 * list.
 */
interface SavedOutcome extends Omit<Outcome, 'evidence'> {
  readonly evidence: readonly (number | RunEvent)[];
}

/** A report's first line. */
interface SavedReport extends Omit<ScenarioReport, 'events' | 'outcomes'> {
  readonly factsCount: number;
  readonly outcomes: readonly SavedOutcome[];
}

/** Writes the reports into a submission's folder. Throws if that fails. */
export async function saveReports(
  reports: readonly ScenarioReport[],
  folder: string,
): Promise<void> {
  const file = createWriteStream(join(folder, reportsFile));
  await pipeline(Readable.from(piecesOf(reports)), createGzip({ level: 1 }), file);
}

function* piecesOf(reports: readonly ScenarioReport[]): Generator<string> {
  for (const { events, outcomes, ...report } of reports) {
    const places = new Map(events.map((event, place) => [event, place]));
    const saved: SavedReport = {
      ...report,
      folder: basename(report.folder),
      factsCount: events.length,
      outcomes: outcomes.map((outcome) => ({
        ...outcome,
        evidence: outcome.evidence.map((event) => places.get(event) ?? event),
      })),
    };
    yield `${JSON.stringify(saved)}\n`;
    for (let from = 0; from < events.length; from += linesTogether) {
      const some = events.slice(from, from + linesTogether);
      yield some.map((event) => `${JSON.stringify(event)}\n`).join('');
    }
  }
}

/** Reads the reports from a submission's folder, which may have moved. Throws if that fails. */
export async function loadReports(folder: string): Promise<ScenarioReport[]> {
  const reports: ScenarioReport[] = [];
  let report: SavedReport | undefined;
  let events: RunEvent[] = [];
  const lines = splitterOfSingleLines((line) => {
    if (report === undefined) report = JSON.parse(String(line)) as SavedReport;
    else events.push(JSON.parse(String(line)) as RunEvent);
    if (events.length < report.factsCount) return;
    reports.push(restoreReport(report, events, folder));
    report = undefined;
    events = [];
  });
  await pipeline(createReadStream(join(folder, reportsFile)), createGunzip(), async (pieces) => {
    for await (const piece of pieces) lines.push(piece);
  });
  return upgradeReports(reports);
}

function restoreReport(
  { factsCount: _, outcomes, ...report }: SavedReport,
  events: readonly RunEvent[],
  folder: string,
): ScenarioReport {
  return {
    ...report,
    events,
    about: report.about,
    folder: join(folder, report.folder),
    outcomes: outcomes.map((outcome) => ({
      ...outcome,
      evidence: outcome.evidence.flatMap((one) =>
        typeof one === 'number' ? (events[one] ?? []) : one,
      ),
    })),
  };
}
