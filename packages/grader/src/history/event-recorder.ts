/**
 * Records the events of a run in order. Times are relative to the creation of the recorder, by a
 * monotonic clock.
 */
import type { LabEvent, LoggedEvent, RunEvent, WireEvent } from './run-event.js';
import type { RunHistory } from './run-history.js';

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

export type UntimedEvent = LabEvent | WireEvent | LoggedEvent;

/** The constant part of a history. */
type HistoryFrame = Pick<
  RunHistory,
  'nodes' | 'timing' | 'expectedTiming' | 'logs' | 'mayPing' | 'canRefuse'
>;

/** Says how much of a run the lab could observe. */
interface Observed extends Pick<RunHistory, 'wireComplete'> {
  /** Whether some output of the programs was not read. */
  readonly hasSkippedOutput: boolean;
}

export class EventRecorder {
  /** In order of time. */
  readonly events: RunEvent[] = [];
  /** Events beyond the limit. */
  private omittedEvents = 0;

  /** Milliseconds since the epoch. */
  readonly beganWallMs = Date.now();
  private readonly beganMs = performance.now();

  constructor(private readonly frame: HistoryFrame) {}

  get nowMs(): number {
    return performance.now() - this.beganMs;
  }

  /** Adds an event with the current time. */
  add(event: UntimedEvent): void {
    if (causedByPrograms.has(event.kind) && this.events.length >= eventsMax)
      this.omittedEvents += 1;
    else this.events.push({ atMs: this.nowMs, ...event } as RunEvent);
  }

  /** The first events, and all later ones that the lab caused. */
  excerpt(eventsMax: number): RunEvent[] {
    return this.events.filter(({ kind }, at) => at < eventsMax || !causedByPrograms.has(kind));
  }

  /** @param isComplete whether the run has ended. */
  history({ wireComplete, hasSkippedOutput }: Observed, isComplete = false): RunHistory {
    const { events, nowMs } = this;

    const omittedEvents = this.omittedEvents + (hasSkippedOutput ? 1 : 0);
    return { ...this.frame, events, omittedEvents, wireComplete, nowMs, isComplete };
  }
}
