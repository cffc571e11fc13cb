/** Writes the files of a report into the folder of its run. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { failure, type Result, success } from '@hearsay/common/result';
import type { RunEvent } from '../history/run-event.js';
import type { ScenarioReport } from '../run/outcome.js';
import { evidenceOf, selectEvents } from './event-selection.js';
import { eventLine, truncate } from './event-text.js';
import type { GradeView } from './grade-view.js';
import { gradescopeResults } from './gradescope-results.js';
import { junitXml } from './junit.js';
import { type ReportedRun, writeNetworkPage } from './network-page.js';
import { gradePage, runPage } from './page.js';
import { classroom50Results, classroomResults } from './platform-results.js';

/** The page for people; the other files are for programs. */
export const pageName = 'report.html';

/** Writes the report of a grade. Returns the path of the page, or why it could not be written. */
export function writeGrade(view: GradeView, folder: string): Result<string, string> {
  const classroom50 = classroom50Results(view, process.env);
  return writeFiles(folder, view, {
    ...(classroom50 && { 'classroom50.json': jsonText(classroom50) }),
    [pageName]: gradePage(view),
    'results.json': jsonText(gradescopeResults(view)),
    'classroom.json': jsonText(classroomResults(view)),
  });
}

/** Writes the report of scenarios without a rubric. @returns as {@link writeGrade}. */
export function writeRun(
  name: string,
  reports: readonly ScenarioReport[],
  folder: string,
): Result<string, string> {
  return writeFiles(folder, { submission: name, reports }, { [pageName]: runPage(name, reports) });
}

function writeFiles(
  folder: string,
  view: ReportedRun,
  files: Readonly<Record<string, string>>,
): Result<string, string> {
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    writeFileSync(join(folder, 'junit.xml'), junitXml(view.submission, view.reports, view));
    // Write one scenario at a time, so that the whole text is never in memory.
    const timeline = join(folder, 'timeline.txt');
    writeFileSync(timeline, '');
    for (const report of view.reports) appendFileSync(timeline, timelineOf(report));
    writeNetworkPage(view, folder);
  } catch (error) {
    return failure(`the report could not be written: ${(error as Error).message}`);
  }
  return success(join(folder, pageName));
}

function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/**
 * The most lines that `timeline.txt` has for one scenario. Usual scenarios have some thousands, but
 * a program that floods could fill the disk. 25 scenarios with 10,000 lines of 150 characters take
 * at most 40 MB.
 */
const linesMax = 10_000;
/** Characters of a line, except for those that a verdict rests on. */
const charactersMax = 300;

/** Returns the same key for all events that were found in one log line. */
function sourceOf(event: RunEvent): RunEvent | string {
  return event.kind === 'logged' ? `${event.file}:${event.line}: ${event.text}` : event;
}

function timelineOf(report: ScenarioReport): string {
  const { events, leftOut } = selectEvents(report, linesMax);
  const evidence = new Set([...evidenceOf(report)].map(sourceOf));
  const shown = new Set<RunEvent | string>();
  const lines = events.flatMap((event) => {
    const source = sourceOf(event);
    if (shown.has(source)) return [];
    shown.add(source);
    const line = `${formatSeconds(event.atMs).padStart(8)}  ${eventLine(event)}`;
    return evidence.has(source) ? `${line}  ← evidence` : truncate(line, charactersMax);
  });
  const { id, title, tookMs, factsLeftOut } = report;
  const head = [`== ${id}: ${escapeControlCharacters(title)} (${formatSeconds(tookMs)}) ==`];
  const missing = leftOut + factsLeftOut;
  if (missing > 0) head.push(`(${missing} more events are left out, most of them gossip)`);
  return `${[...head, ...lines].join('\n')}\n\n`;
}
