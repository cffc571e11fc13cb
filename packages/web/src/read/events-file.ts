/**
 * Reads `events.ndjson`, which the lab writes beside the report when a run ends. Programs in a
 * scenario know each other by addresses of the lab's proxy, so the page cannot draw their logs.
 * Of the events that do not change the map, such as further copies of a message, the lab keeps
 * 1,500 for each scenario.
 *
 * Each line is a JSON object. A scenario begins with a line that has `"format": "hearsay-events"`,
 * `"version": 1` and the other fields of `runSchema`. Its events follow, and the `evidence` of a
 * verdict gives their numbers, from 1. An event has `atMs` (the time since the scenario began),
 * `node`, `role`, `kind`, sometimes a `reason`, and for people `place` and `text`. The `kind` says
 * what `node` did:
 *
 * - `start`, `stop`, `kill`, `suspend`, `resume`: it started, ended in good order, died, was
 *   suspended, or continued.
 * - `link`, `unlink`: it gained or lost the neighbor `other`.
 * - `send`, `receive`: it sent `message` as its author, or first received it, from `other`.
 * - `answer`, `strike`, `report`: it received a reply from `other`, missed `count` replies in a
 *   row, or reported `other` as dead.
 * - `add`, `remove`, `status`: as a seed, it listed `other`, removed it, or had the list `peers`.
 * - `cut`, `heal`: it was cut off from `other`, or can reach it again.
 * - `gap`: some of its events are left out.
 * - `note`, `other`: it did something else, which is worth listing (`note`) or routine (`other`).
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { LogBlocks } from '@hearsay/runtime/log/log-reader';
import * as z from 'zod';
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
