/**
 * Records the events of a run in order. Times are relative to the creation of the recorder, by a
 * monotonic clock.
 */

import {
  type LabEvent,
  type LineSource,
  type LoggedEvent,
  noConnection,
  type RunEvent,
  type WireEvent,
  type WirePiece,
} from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import { type Directory, ValueReader } from '../values/value-reader.js';

/**
 * A flood of 2,000 messages among ten nodes causes about 100,000 events, of half a kilobyte each.
 * The limit protects the lab's memory from programs that flood on their own.
 */
const eventsMax = 300_000;

/**
 * Only these kinds of events are limited. The lab's own events are few, and the checks need them to
 * know which nodes are running.
 */
const causedByPrograms: ReadonlySet<RunEvent['kind']> = new Set([
  'said',
  'logged',
  'dialed',
  'hung-up',
  'unreachable',
  'pinged',
]);

/** A run whose nodes send and write more characters than this leaves no recording. */
const inputCharactersMax = 16_000_000;
/** The size of an input in a recording, without its text. */
const inputCharacters = 100;

export type UntimedEvent = LabEvent | WireEvent | LoggedEvent;

/** Text that no template has read yet. An empty piece is the end of its stream. */
type RawInput =
  | ({ readonly kind: 'piece' } & WirePiece)
  | { readonly kind: 'line'; readonly source: LineSource; readonly text: string };

/** The events of a run can be computed from its inputs and an adapter. */
export type RecordedInput = { readonly atMs: number } & (RawInput | LabEvent | WireEvent);

/** The constant part of a history. */
type HistoryFrame = Omit<
  RunHistory,
  'events' | 'nowMs' | 'isComplete' | 'wireComplete' | 'omittedEvents'
>;

/** Says how much of a run the lab could observe. */
interface Observed extends Pick<RunHistory, 'wireComplete'> {
  /** Whether some output of the programs was not read. */
  readonly hasSkippedOutput: boolean;
}

export class EventRecorder {
  /** In order of time. */
  events: RunEvent[] = [];
  private values: ValueReader | undefined;
  /** Events beyond the limit. */
  private omittedEvents = 0;

  /** Milliseconds since the epoch. */
  readonly beganWallMs = Date.now();
  /** They are kept only if this is set to a list. It becomes undefined if there are too many. */
  inputs: RecordedInput[] | undefined;
  private inputSize = 0;

  constructor(
    private readonly frame: HistoryFrame,
    private readonly clock: () => number = stopwatch(),
  ) {}

  get nowMs(): number {
    return this.clock();
  }

  /** From now on, each history also has the kinds and IDs that the values of messages show. */
  readValuesWith(directory: Directory): void {
    this.values = new ValueReader(this.frame.nodes, directory);
  }

  /** Adds an event with the current time. */
  add(event: UntimedEvent): void {
    const isFromPiece = event.kind === 'said' && event.connection !== noConnection;
    if (event.kind !== 'logged' && !isFromPiece) this.addInput(event);
    if (causedByPrograms.has(event.kind) && this.events.length >= eventsMax)
      this.omittedEvents += 1;
    else this.events.push({ atMs: this.nowMs, ...event } as RunEvent);
  }

  addInput(input: RawInput | LabEvent | WireEvent): void {
    this.inputs?.push({ atMs: this.nowMs, ...input });
    this.inputSize += inputCharacters + ('text' in input ? input.text.length : 0);
    if (this.inputSize > inputCharactersMax) this.inputs = undefined;
  }

  /** The first events, and all later ones that the lab caused. */
  excerpt(eventsMax: number): RunEvent[] {
    return this.events.filter(({ kind }, at) => at < eventsMax || !causedByPrograms.has(kind));
  }

  /** @param isComplete whether the run has ended. */
  history({ wireComplete, hasSkippedOutput }: Observed, isComplete = false): RunHistory {
    // Projections are cached for each array, and must start again if an old event has changed.
    if (this.values?.update(this.events)) this.events = [...this.events];
    const { events, nowMs } = this;
    const omittedEvents = this.omittedEvents + (hasSkippedOutput ? 1 : 0);
    return { ...this.frame, events, omittedEvents, wireComplete, nowMs, isComplete };
  }
}

function stopwatch(): () => number {
  const beganMs = performance.now();
  return () => performance.now() - beganMs;
}
