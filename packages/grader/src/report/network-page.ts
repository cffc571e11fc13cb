/** Writes `events.ndjson` and `network.html` beside a report. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { formatNumber } from '@hearsay/common/number-format';
import {
  eventsFileName,
  eventsFormat,
  LabRun,
  type RunHeader,
} from '@hearsay/web/read/events-file';
import { singleFile } from '@hearsay/web/single-file';
import type { RunEvent } from '../history/run-event.js';
import { hasReplay, type ScenarioReport } from '../run/outcome.js';
import { evidenceOf, sampleEvenly, selectEvents } from './event-selection.js';
import { sawCharactersMax, truncate } from './event-text.js';
import type { GradeView, ItemView } from './grade-view.js';
import { networkEventsOf, type TranslatedEvent } from './network-events.js';

/** The page beside the report that shows the network through time. */
export const networkPageName = 'network.html';

/** A scenario keeps so many copies of messages, liveness requests and lines that change nothing. */
const routineEventsMax = 1_500;

/** A grade, or a run without a rubric, which has no costs. */
export type ReportedRun = Pick<GradeView, 'submission' | 'reports'> & Partial<GradeView>;

/** Throws if a file cannot be written. */
export function writeNetworkPage(view: ReportedRun, folder: string): void {
  const { submission } = view;
  const reports = view.reports.filter(hasReplay);
  if (reports.length === 0) return;
  const file = join(folder, eventsFileName);
  writeFileSync(file, '');
  const runs: LabRun[] = [];
  for (const report of reports) {
    const { events, notes } = eventsOf(report);
    const header = { ...headerOf(view, report, events), notes };
    const lines = [header, ...events.map(({ source: _, ...event }) => event)];
    appendFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    const run = new LabRun(header);
    for (const event of events) run.add(event);
    runs.push(run);
  }
  const page = singleFile(submission, runs);
  if (!page.ok) throw new Error(page.error);
  writeFileSync(join(folder, networkPageName), page.value.html);
}

/**
 * A class of hundreds would fill the disk with routine events, so only a sample of them is kept.
 */
function eventsOf(report: ScenarioReport): { events: TranslatedEvent[]; notes: string[] } {
  const all = networkEventsOf(selectEvents(report, Number.POSITIVE_INFINITY).events);
  const evidence = evidenceOf(report);
  const isRoutine = ({ kind, source }: TranslatedEvent) =>
    kind === 'other' && !evidence.has(source as RunEvent);
  const sample = new Set(sampleEvenly(all.filter(isRoutine), routineEventsMax));
  const events = all.filter((event) => !isRoutine(event) || sample.has(event));
  // An attempt that was to be repeated, or a program that did not start.
  const notes =
    report.events.length === 0
      ? ['The map is incomplete: this run has no events but its evidence.']
      : [];
  if (events.length < all.length)
    notes.push(
      `Left out: ${formatNumber(all.length - events.length)} routine lines, which do not change the map.`,
    );
  if (report.factsLeftOut > 0) {
    notes.push(`The last ${formatNumber(report.factsLeftOut)} events were too many to keep.`);
    const { atMs = 0 } =
      report.events.findLast(({ kind }) => kind === 'said' || kind === 'logged') ?? {};
    for (const node of new Set(all.filter(({ kind }) => kind === 'start').map(({ node }) => node)))
      events.push({ atMs, node, kind: 'gap', place: `later events of ${node} are left out` });
  }
  return { events: events.sort((a, b) => a.atMs - b.atMs), notes };
}

function headerOf(
  { submission: subject, costs }: ReportedRun,
  { id, title, folder, tookMs, outcomes }: ScenarioReport,
  events: readonly TranslatedEvent[],
): Omit<RunHeader, 'notes'> {
  const numbers = new Map(events.map(({ source }, index) => [source, index + 1]));
  return {
    ...eventsFormat,
    run: id,
    title,
    subject,
    folder: basename(folder),
    endMs: Math.round(tookMs),
    verdicts: outcomes.map((outcome) => ({
      name: outcome.name,
      verdict: outcome.verdict,
      expected: outcome.expected,
      saw: truncate(outcome.saw, sawCharactersMax),
      points: costs && pointsOf(costs.itemsShowing(id, outcome)),
      isFree: costs?.isFree(id, outcome) ?? false,
      evidence: outcome.evidence.map((event) => numbers.get(event) as number),
    })),
  };
}

/** `0 of 10 points for “Seeds remove dead peers”`, for each item that needs the expectation. */
function pointsOf(items: readonly ItemView[]): string {
  const texts = items
    .filter(({ points }) => points > 0)
    .map((item) => `${item.pointsText} points for “${item.item}”`);
  return texts.length === 0 ? 'No points depend on this.' : texts.join('; ');
}
