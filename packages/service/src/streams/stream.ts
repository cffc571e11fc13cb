/**
 * One run of one author, as this peer knows it: its log, this peer's position in it, and the steps
 * that lead from the one to the other. A change of the position only adds a step. `Intake` takes
 * the steps, so its `advance` must follow each such change.
 */

import type { NodeId } from '@hearsay/common/address';
import { Fifo } from '@hearsay/common/fifo';
import { clockOffsetOf } from '../clock.js';
import type { Skipped } from '../delivery/gaps.js';
import type { ReceivedBatch } from '../delivery/received-batch.js';
import type { StreamReader } from '../delivery/stream-reader.js';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import type { Link } from '../link/link.js';
import { idsOfStream } from '../wire/batch.js';
import { type Note, type StreamKey, streamKeyOf } from '../wire/stream-message.js';
import { anyTopic } from '../wire/topic-outline.js';
import { Ages } from './ages.js';
import { emptyPast, type Past } from './past.js';
import { type Passed, StreamLog } from './stream-log.js';

/** A verified batch with the facts of its arrival. */
export interface Arrived extends ReceivedBatch {
  /**
   * The buffers of its messages are parts of these bytes, which are stored before users get them.
   */
  readonly bytes: Buffer;
  /** This is given if the batch is an excerpt, which is delivered but not stored. */
  readonly passed?: Passed | undefined;
  /** The link to its neighbor, even if the batch has come as a flooded line. */
  readonly link: Link | undefined;
  /** Only `Intake` sets this, when the last verdict has come. */
  isJudged: boolean;
}

/** Whose messages a stream has, and what becomes of them. */
type Purpose =
  | { readonly kind: 'own' }
  /** The stream is another process's. If it is forgotten and opened again, it keeps its reader. */
  | { readonly kind: 'read'; readonly reader: StreamReader; readonly doubt: Doubt }
  /** A copy collects older messages for a backfill. They are judged, but never delivered. */
  | { readonly kind: 'copy' };

/**
 * A stream that seems new may be one whose position the peer has lost. The reader may have had a
 * batch of it if the batch is within both bounds, one by its author's clock and one by this peer's.
 */
export interface Doubt {
  readonly sentAt: number;
  readonly untilMs: number;
}

export const noDoubt: Doubt = { sentAt: -Infinity, untilMs: -Infinity };

/** How far this peer has received a stream. */
interface Position {
  /**
   * The states follow each other in this order:
   * - `unknown`: the peer has yet to learn where the stream begins for it.
   * - `tentative`: a relay that lags names too early a beginning, so a source may still correct it.
   * - `settled`: a message is on its way to the reader, or the author has confirmed the beginning.
   */
  kind: 'unknown' | 'tentative' | 'settled';
  /** The first message that has not arrived. Invariant: it only grows, and is 0 while `unknown`. */
  next: number;
  /** This is false if the next messages may precede this peer's start, or were delivered before. */
  isGapExact: boolean;
  /**
   * If the beginning was only a guess, the reader may be owed the messages before this one, and has
   * not heard of them. Otherwise this is 0.
   */
  guessedFrom: number;
}

/** What a peer needs to go on with a stream that it has forgotten. */
export interface SavedPosition extends Pick<Position, 'next' | 'isGapExact'> {
  readonly past: Past;
  readonly doubt: Doubt;
  readonly reader: StreamReader | undefined;
}

/** A move to a later message. The reader hears of a gap, unless this is its beginning. */
export interface Jump {
  readonly next: number;
  readonly past: Past;
  readonly isStart: boolean;
}

type Step = Arrived | Jump | Passed;

/** What a jump has cost the reader. */
interface Loss {
  readonly skipped: Skipped;
  readonly isExact: boolean;
  readonly before: Past;
}

/** What this peer has learned about a stream. Each fact only becomes more complete. */
interface Facts {
  /** When its first message was published, if that is known. */
  beganMs: number | undefined;
  /** When its last known message was published. Invariant: it only grows. */
  activeMs: number;
  /** The highest time of a message that the reader has passed. Invariant: it only grows. */
  sentAt: number;
  /** The last message that any neighbor has had. Invariant: it only grows. */
  acknowledged: number;
  /** The start time that identifies the author's process. Invariant: once set, it never changes. */
  authorRun: number | undefined;
}

export class Stream {
  readonly key: StreamKey;
  readonly log: StreamLog;
  readonly ages: Ages;
  readonly idAt: (number: number) => string;
  /** The difference between this peer's clocks when it heard of the stream. Sleep increases it. */
  readonly openedClockMs: number;
  readonly kind: Purpose['kind'];
  readonly reader: StreamReader | undefined;
  /** The log's last batch, while the reader has paused in it. Only `Intake` writes these two. */
  unread: { readonly arrived: Arrived; readonly start: number } | undefined;
  isAdvancing = false;
  /** Whether the stream is forgotten, or its backfill has ended. */
  isStopped = false;
  private readonly doubt: Doubt;
  private readonly known: Facts = {
    beganMs: undefined,
    activeMs: Number.NEGATIVE_INFINITY,
    sentAt: Number.NEGATIVE_INFINITY,
    acknowledged: 0,
    authorRun: undefined,
  };
  /** Invariant: the log ends at this position whenever no step is waiting. */
  private readonly at: Position = { kind: 'unknown', next: 0, isGapExact: true, guessedFrom: 0 };
  /** Other classes see both through these read-only views, so this class is their only writer. */
  readonly facts: Readonly<Facts> = this.known;
  readonly position: Readonly<Position> = this.at;
  /**
   * These steps lead from the log's end to the position. Invariant: the first one waits only for a
   * verdict, or for the reader to finish `unread`.
   */
  private waiting = new Fifo<Step>();

  constructor(
    private readonly peer: HostContext,
    readonly author: NodeId,
    readonly run: number,
    purpose: Purpose,
  ) {
    this.kind = purpose.kind;
    this.reader = purpose.kind === 'read' ? purpose.reader : undefined;
    this.doubt = purpose.kind === 'read' ? purpose.doubt : noDoubt;
    this.key = streamKeyOf(author, run);
    this.idAt = idsOfStream(this.key);
    this.openedClockMs = clockOffsetOf(peer.runtime);
    this.log = new StreamLog(peer.limits, this.key);
    this.ages = new Ages(peer, this.key, author);
  }

  /** Whether this peer has lost the positions of some streams, so it may have read this before. */
  get mayBeForgotten(): boolean {
    return this.doubt.untilMs > noDoubt.untilMs;
  }

  /** The first message that the reader has not passed. */
  get nextToRead(): number {
    return this.unread ? this.unread.arrived.batch.first + this.unread.start : this.log.next;
  }

  noteOf(isSeeking: boolean): Note {
    const { key, log } = this;
    const note = [key, log.first, Math.max(0, log.next - 1), isSeeking] as const;
    const hasPassed = log.before === 'passed' && this.peer.settings.overlay === 'mesh';
    return hasPassed ? [...note, true] : note;
  }

  /** The first message was published at this time, unless this peer knows better. */
  beganAt(ms: number): void {
    this.known.beganMs ??= ms;
  }

  /** @param run the process that is now listed at the author's address, if any. */
  identifyAuthor(run: number | undefined): void {
    this.known.authorRun ??= run;
  }

  /** A neighbor has shown that it has these messages. */
  heldBy({ holdings }: Link, first: number, last: number, hasPassed = false): void {
    if (last === 0) return;
    this.known.acknowledged = Math.max(this.known.acknowledged, last);
    holdings.addMessages(this, first, last, hasPassed);
  }

  /** Sets the first message for the reader, or corrects it while the position is tentative. */
  begin(next = 1, past = emptyPast(), isGapExact = this.at.isGapExact): void {
    this.at.isGapExact = isGapExact;
    this.at.guessedFrom = past.isGuess ? next : 0;
    this.jump({ next, past, isStart: true });
  }

  /**
   * The reader was owed this message, although it precedes the guessed beginning. The later ones
   * may have been delivered, so it is too late for it, and for all up to that beginning.
   * @returns those of them that no earlier call has returned.
   */
  guessFailed(number: number): Skipped | undefined {
    const count = this.at.guessedFrom - number;
    if (count <= 0) return undefined;
    this.at.guessedFrom = number;
    const nowMs = this.peer.runtime.monotonicMs();
    const times = { firstMs: nowMs, lastMs: nowMs, proof: undefined };
    return { count, counts: undefined, topics: anyTopic, ...times };
  }

  /** From now on, no source may correct the beginning. */
  settle(): void {
    if (this.at.kind === 'tentative') this.at.kind = 'settled';
  }

  markGapInexact(): void {
    this.at.isGapExact = false;
  }

  /** Gives up the messages before `next`. Without a beginning, any of them may have been owed. */
  skipTo(next: number, past: Past): void {
    if (this.at.kind === 'unknown') this.begin(1, emptyPast(), false);
    this.jump({ next, past, isStart: false });
  }

  private jump(jump: Jump): void {
    if (jump.next <= this.at.next) return;
    if (this.at.kind === 'unknown') this.at.kind = 'tentative';
    this.known.activeMs = Math.max(this.known.activeMs, jump.past.lastMs);
    this.enqueue(jump, jump.next);
  }

  /** Goes on after messages that the reader has not subscribed to. */
  pass(passed: Passed): void {
    this.known.activeMs = Math.max(this.known.activeMs, passed.lastMs);
    this.enqueue(passed, passed.next);
  }

  /** @param arrived must have the message at the position. */
  add(arrived: Arrived): void {
    this.enqueue(arrived, arrived.batch.last + 1);
  }

  /** Drops what waits, so that the reader gets nothing after the end of the log. */
  stop(): void {
    this.waiting = new Fifo();
    this.isStopped = true;
  }

  save(): SavedPosition {
    const { log } = this;
    const { sentAt, activeMs } = this.known;
    // A batch seems younger by the time that it has spent on the way.
    const doubt = { sentAt, untilMs: activeMs + this.peer.limits.repairWindowMs };
    return {
      next: log.next,
      past: log.pastOf(log.next),
      doubt,
      reader: this.reader,
      isGapExact: this.at.isGapExact,
    };
  }

  restore({ next, past, doubt, isGapExact }: SavedPosition): void {
    this.jump({ next, past, isStart: true });
    this.commitJump(this.waiting.shift() as Jump);
    this.known.sentAt = doubt.sentAt;
    this.at.isGapExact = isGapExact;
    if (this.known.sentAt > -Infinity) this.settle();
  }

  checkInvariants(): void {
    const { kind, next } = this.at;
    const step = this.waiting.at(0);
    invariant((kind === 'unknown') === (next === 0), 'only an unknown position is 0');
    invariant(step ? this.log.next <= next : this.log.next === next, 'a log follows the position');
    const isReady = step !== undefined && !('batch' in step && !step.isJudged);
    invariant(!isReady || this.unread !== undefined, 'only a verdict or a reader delays a stream');
    this.log.checkInvariants();
  }

  private enqueue(step: Step, next: number): void {
    // The step may wait for a verdict. A later beginning behind it would skip messages silently.
    if (this.at.kind === 'tentative' && !('isStart' in step && step.isStart)) this.settle();
    this.waiting.push(step);
    this.at.next = next;
  }

  // Taking the steps

  /** Removes the next step, unless it waits for a verdict or for the reader. */
  takeStep(): Step | undefined {
    const step = this.waiting.at(0);
    if (step === undefined || this.unread || ('batch' in step && !step.isJudged)) return undefined;
    return this.waiting.shift();
  }

  /** The log has taken this batch. @returns whether the reader has certainly not had it before. */
  commitBatch({ batch, publishedMs }: Arrived): boolean {
    const { known, doubt } = this;
    if (batch.first === 1) known.beganMs = publishedMs;
    known.activeMs = Math.max(known.activeMs, publishedMs);
    known.sentAt = Math.max(known.sentAt, batch.sentAt);
    const isNew = batch.sentAt > doubt.sentAt || publishedMs > doubt.untilMs;
    this.at.isGapExact = isNew;
    return isNew;
  }

  commitPass(passed: Passed): void {
    if (this.log.next === 1) this.known.beganMs = passed.firstMs;
    this.log.pass(passed);
  }

  /** @returns undefined if the jump only sets the beginning. */
  commitJump({ next, past, isStart }: Jump): Loss | undefined {
    const { log, at, doubt, known } = this;
    // The messages of a gap show no time, so this peer's clock stands in for their author's.
    if (!isStart)
      known.sentAt = Math.max(known.sentAt, past.lastMs + clockOffsetOf(this.peer.runtime));
    const loss = isStart
      ? undefined
      : {
          skipped: log.skippedUpTo(next, past),
          isExact: at.isGapExact,
          before: log.pastOf(log.next),
        };
    if (isStart) at.isGapExact &&= doubt.untilMs <= (known.beganMs ?? -Infinity);
    else at.isGapExact = past.lastMs >= doubt.untilMs;
    log.restart(next, past, known.beganMs);
    return loss;
  }
}
