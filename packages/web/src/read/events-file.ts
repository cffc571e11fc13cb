/**
 * `events.ndjson`: the runs that the lab has recorded. Each has one line with its verdicts, and
 * then one line for each event. docs/guides/web-view.md describes the format.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { LogBlocks } from '@hearsay/runtime/log/log-reader';
import { z } from 'zod';
import { MemoryTexts } from '../model/line-texts.js';
import { eventKinds } from '../model/network-event.js';
import { Recording } from '../model/recording.js';
import type { RunInfo } from '../model/source.js';

export const eventsFileName = 'events.ndjson';
export const eventsFormat = { format: 'hearsay-events', version: 1 } as const;

/** Events are held in memory; the lab writes at most 50,000 for a scenario. */
const eventsMax = 2_000_000;
const runsMax = 1_000;

const textUpTo = (charactersMax: number) =>
  z.string().transform((text) => escapeControlCharacters(text.slice(0, charactersMax)));
const [name, text] = [textUpTo(200), textUpTo(2_000)];
const timeMs = z.number().min(0).max(1e12);

const runSchema = z.object({
  format: z.literal(eventsFormat.format),
  version: z.number(),
  run: name,
  title: text,
  /** What was tested. */
  subject: text,
  /** The subfolder with the logs of its nodes. */
  folder: name,
  endMs: timeMs,
  notes: z.array(text),
  verdicts: z.array(
    z.object({
      name,
      verdict: z.enum(['pass', 'fail', 'unknown']),
      expected: text,
      saw: text,
      points: text.optional(),
      isFree: z.boolean().optional(),
      evidence: z.array(z.int()),
    }),
  ),
});

const eventSchema = z.object({
  atMs: timeMs,
  node: name,
  role: z.enum(['seed', 'peer']).optional(),
  kind: z.enum(eventKinds),
  other: name.optional(),
  message: z.union([text, z.number()]).optional(),
  count: z.number().optional(),
  peers: z.array(name).optional(),
  reason: text.optional(),
  place: text,
  text: text.optional(),
});

/** The first line of a run. Its evidence gives the numbers of its events, from 1. */
export type RunHeader = z.input<typeof runSchema>;
export type RecordedEvent = z.input<typeof eventSchema>;

export interface Run extends RunInfo {
  readonly recording: Recording;
}

/** Builds a run from the lines of the file, or directly from what the lab would write. */
export class LabRun implements Run {
  readonly id: string;
  readonly title: string;
  readonly verdicts: RunInfo['verdicts'];
  readonly recording: Recording;
  private readonly texts = new MemoryTexts();
  private count = 0;

  constructor(readonly header: RunHeader) {
    this.id = header.run;
    this.title = header.title;
    this.verdicts = header.verdicts.map((one) => ({ ...one, evidence: one.evidence.map(String) }));
    this.recording = new Recording(this.texts, header.endMs);
    for (const note of header.notes) this.recording.notes.add(note);
  }

  /** @param event undefined for a line that cannot be read; it keeps its number. */
  add(event: RecordedEvent | undefined): void {
    this.count += 1;
    if (event === undefined) {
      this.recording.notes.add(`${eventsFileName} has lines that cannot be read.`);
      return;
    }
    this.texts.add({ id: String(this.count), place: event.place, text: event.text ?? '' });
    this.recording.add(event);
  }
}

/** The error is a sentence with the remedy. */
export function readEventsFile(path: string): Result<LabRun[], string> {
  const runs: LabRun[] = [];
  const file = new LogBlocks(path);
  let count = 0;
  try {
    for (let next = file.next(true); next !== undefined; next = file.next(true)) {
      for (const value of next.lines.filter((line) => line.trim() !== '').map(parseJson)) {
        count += 1;
        if (count > eventsMax || runs.length > runsMax)
          return failure(`${path} is too large: run fewer scenarios at once`);
        if (value?.format === undefined) {
          runs.at(-1)?.add(eventSchema.safeParse(value).data);
          continue;
        }
        if (typeof value.version === 'number' && value.version > eventsFormat.version)
          return failure(`${path} has version ${value.version} of the format: update Hearsay`);
        const header = runSchema.safeParse(value).data;
        if (header === undefined) return failure(`${path} is damaged: run the scenarios again`);
        runs.push(new LabRun(header));
      }
    }
  } catch (error) {
    return failure(`${path} cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
  return runs.length > 0 ? success(runs) : failure(`${path} has no run: run the scenarios again`);
}

function parseJson(line: string): Record<string, unknown> | undefined {
  return attempt(() => JSON.parse(line)) ?? undefined;
}
