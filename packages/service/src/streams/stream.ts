/**
 * One run of one author, as this peer knows it. Its batches wait for their verdicts, and then enter
 * the log and reach the reader once and in order. Messages that are skipped are reported as a gap.
 */

import type { NodeId } from '@hearsay/common/address';
import { Fifo } from '@hearsay/common/fifo';
import type { Neighbor } from '@hearsay/common/node/service';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import type { Link } from '../link/link.js';
import { type Batch, idsOfStream } from '../wire/batch.js';
import { type Note, type StreamKey, streamKeyOf } from '../wire/stream-message.js';
import { Ages } from './ages.js';
import { emptyPast, type Past } from './past.js';
import type { Retention, Shelf } from './retention.js';
import { clockOffsetOf } from './start-time.js';
import {
  countsOf,
  type Passed,
  type Skipped,
  type Stored,
  StreamLog,
  topicsOf,
} from './stream-log.js';
import { sumOf } from './totals.js';

/** A verified batch with the facts of its arrival. */
export interface Arrived {
  readonly stream: Stream;
  /** The buffers of its messages are parts of `bytes`, which are stored before users get them. */
  readonly batch: Batch;
  readonly bytes: Buffer;
  /** This is given if the batch is an excerpt, which is delivered but not stored. */
  readonly passed?: Passed | undefined;
  readonly arrivedMs: number;
  readonly publishedMs: number;
  /** The sender as it appears in the log, and its neighbor, if it is one. */
  readonly from: string;
  /** The fingerprint of the key that has signed the batch. */
  readonly signer: string | undefined;
  readonly neighbor: Neighbor | undefined;
  /** The link to that neighbor, and whether the batch has come over it, or else as a line. */
  readonly link: Link | undefined;
  readonly isFlooded: boolean;
  /** The reason for each message that is refused, by its index. The reader's `judge` adds to it. */
  refusals: Map<number, string> | undefined;
  /** The batch is only fetched for others, and may have been judged before. */
  readonly isCopy?: boolean | undefined;
  isJudged: boolean;
  /** The subscriptions up to this serial may begin at the batch. The reader's `judge` sets it. */
  serial: number;
}

export const refusedOnTheWay = 'refused on the way';

/** The part of the peer that gets the messages. */
export interface StreamReader {
  /** Decides which messages are refused. @returns false if `done` will follow. */
  judge(arrived: Arrived, done: (arrived: Arrived) => void): boolean;
  /**
   * @param start the index of the first message that the reader has not had.
   * @returns the next `start`, if the reader has paused. It then calls `resume` in a later turn.
   */
  deliver(arrived: Arrived, start: number, resume: () => void): number | undefined;
  readonly gaps?: GapReader;
  /** Whether `judge` must see topics to which the reader has not subscribed. */
  judgesOtherTopics?(): boolean;
}

export interface GapReader {
  /** @param isExact is false if some of the messages may not be owed to the reader. */
  skipped(stream: Stream, skipped: Skipped, isExact: boolean): void;
  /** The reader may have missed any number of messages of any authors. */
  lostTrack(): void;
}

/** This is `Streams`, or a stand-in without a reader for the older messages of a backfill. */
export interface StreamHost {
  readonly context: HostContext;
  readonly reader: StreamReader;
  readonly retention: Retention;
  readonly startMs: number;
  readonly inflow: { unjudgedBytes: number; retry(): void };
  /** The shelf of the retention for the stream's next batch. */
  shelfFor(stream: Stream, nowMs: number): Shelf;
  /** The log has another end, and with `stored` a new batch. */
  changed(stream: Stream, stored?: Stored): void;
}

/**
 * A stream that seems new may be one whose position the peer has lost. The reader may have had a
 * batch of it if the batch is within both bounds, one by its author's clock and one by this peer's.
 */
export interface Doubt {
  readonly sentAt: number;
  readonly untilMs: number;
}

export const noDoubt: Doubt = { sentAt: -Infinity, untilMs: -Infinity };

/** How far this peer has received a stream. Only `Stream` changes it. */
interface Position {
  /**
   * The states follow each other in this order:
   * - `unknown`: the peer has yet to learn where the stream begins for it.
   * - `tentative`: a relay that lags names too early a beginning, so a source may still correct it.
   * - `settled`: the reader has passed a message, or the author has confirmed the beginning.
   */
  kind: 'unknown' | 'tentative' | 'settled';
  /** The first message that has not arrived. It is 0 exactly while the position is unknown. */
  next: number;
  /** This is false if the next messages may precede this peer's start, or were delivered before. */
  isGapExact: boolean;
  /** If the beginning was only a guess, lines before this number are delivered as they come. */
  orderedFrom: number;
}

/** What a peer needs to go on with a stream that it has forgotten. */
export interface SavedPosition extends Pick<Position, 'next' | 'isGapExact'> {
  readonly past: Past;
  readonly doubt: Doubt;
}

/** A move to a later message. The reader hears of a gap, unless this is its beginning. */
interface Jump {
  readonly next: number;
  readonly past: Past;
  readonly isStart: boolean;
}

export class Stream {
  readonly key: StreamKey;
  readonly log: StreamLog;
  readonly idAt: (number: number) => string;
  /** When its first message was published, if that is known, and when its last one was. */
  beganMs: number | undefined;
  activeMs = Number.NEGATIVE_INFINITY;
  /** The highest time on any of its batches, by the author's clock. */
  private sentAt = Number.NEGATIVE_INFINITY;
  /** The difference between this peer's clocks when it heard of the stream. Sleep increases it. */
  readonly openedClockMs: number;
  /** The last message that any neighbor has had. */
  acknowledged = 0;
  /** This peer's subscriptions up to this serial have begun in the stream. It only grows. */
  begun = 0;
  /** Whether a sink of this process has had one of its messages. */
  hasDelivered = false;
  /**
   * The messages up to `last` were asked for again when this peer's topics had this version, and
   * its newest subscription this serial. Later subscriptions begin after those messages.
   */
  askedAgain = { last: 0, version: 0, serial: 0 };
  readonly ages: Ages;
  /** The start time of the author's process, if it has left messages out. */
  authorRun: number | undefined;
  /** The batches that arrive until this time are kept for other members. */
  keptUntilMs = Number.NEGATIVE_INFINITY;
  /** This holds the flooded lines that have come too early, if any ever did. */
  earlyLines: { release(): void; clear(): void } | undefined;
  /** Only this class changes the position. */
  readonly position: Position = { kind: 'unknown', next: 0, isGapExact: true, orderedFrom: 0 };
  /** These lead from the log's end to the position. They wait only for a verdict or `unread`. */
  private waiting = new Fifo<Arrived | Jump | Passed>();
  /** The log's last batch, while the reader has paused in it. */
  private unread: { readonly arrived: Arrived; readonly start: number } | undefined;
  private isAdvancing = false;

  constructor(
    private readonly host: StreamHost,
    readonly author: NodeId,
    readonly run: number,
    private readonly doubt = noDoubt,
  ) {
    const { limits, runtime } = host.context;
    this.key = streamKeyOf(author, run);
    this.idAt = idsOfStream(this.key);
    this.openedClockMs = clockOffsetOf(runtime);
    this.log = new StreamLog(limits, this.key);
    this.ages = new Ages(host.context, this.key);
  }

  /** The memory that the batches of all streams may take at present. */
  get retentionBytes(): number {
    return this.host.retention.sizeBytes;
  }

  /** The first message that the reader has not passed. */
  get nextToRead(): number {
    return this.unread ? this.unread.arrived.batch.first + this.unread.start : this.log.next;
  }

  noteOf(isSeeking: boolean): Note {
    const { key, log } = this;
    const note = [key, log.first, Math.max(0, log.next - 1), isSeeking] as const;
    return log.before === 'passed' ? [...note, true] : note;
  }

  /** A neighbor has shown that it has these messages. */
  heldBy({ holdings }: Link, first: number, last: number, hasPassed = false): void {
    if (last === 0) return;
    this.acknowledged = Math.max(this.acknowledged, last);
    const known = holdings.streams.get(this);
    if (known === undefined) return void holdings.streams.set(this, { first, last, hasPassed });
    known.first = hasPassed ? first : Math.min(known.first, first);
    known.last = Math.max(known.last, last);
    known.hasPassed = hasPassed;
  }

  /** Sets the first message for the reader, or corrects it while the position is tentative. */
  begin(next = 1, past = emptyPast(), isGapExact = this.position.isGapExact): void {
    this.position.isGapExact = isGapExact;
    // A neighbor has no totals if it has guessed, or if the author has yet to count its passes.
    const isGuess = past.totals === undefined && past.isPassed !== true;
    this.position.orderedFrom = isGuess ? next : 0;
    this.jump({ next, past, isStart: true });
  }

  /** From now on, no source may correct the beginning. */
  settle(): void {
    if (this.position.kind === 'tentative') this.position.kind = 'settled';
  }

  markGapInexact(): void {
    this.position.isGapExact = false;
  }

  /** Gives up the messages before `next`. Without a beginning, any of them may have been owed. */
  skipTo(next: number, past: Past): void {
    if (this.position.kind === 'unknown') this.begin(1, emptyPast(), false);
    this.jump({ next, past, isStart: false });
  }

  private jump(jump: Jump): void {
    if (jump.next <= this.position.next) return;
    if (this.position.kind === 'unknown') this.position.kind = 'tentative';
    this.activeMs = Math.max(this.activeMs, jump.past.lastMs);
    this.enqueue(jump, jump.next);
    this.advance();
  }

  /** Goes on after messages that the reader has not subscribed to. */
  pass(passed: Passed): void {
    this.activeMs = Math.max(this.activeMs, passed.lastMs);
    this.enqueue(passed, passed.next);
    this.advance();
  }

  /** @param arrived must have the message at the position. */
  add(arrived: Arrived): void {
    this.enqueue(arrived, arrived.batch.last + 1);
    this.judge(arrived);
    this.advance();
  }

  /** Adds consecutive lines that were given to `judge` when they arrived. */
  addEarly(lines: readonly Arrived[]): void {
    for (const line of lines) this.enqueue(line, line.batch.last + 1);
    this.advance();
  }

  judge(arrived: Arrived): void {
    const { inflow, reader } = this.host;
    inflow.unjudgedBytes += arrived.bytes.length;
    if (!reader.judge(arrived, this.judgedLater)) return;
    arrived.isJudged = true;
    inflow.unjudgedBytes -= arrived.bytes.length;
  }

  private readonly judgedLater = (arrived: Arrived): void => {
    arrived.isJudged = true;
    this.host.inflow.unjudgedBytes -= arrived.bytes.length;
    this.host.inflow.retry();
    this.advance();
  };

  /** Drops what waits, so that the reader gets nothing after the end of the log. */
  stop(): void {
    this.waiting = new Fifo();
    this.earlyLines?.clear();
  }

  save(): SavedPosition {
    const { log, sentAt, activeMs } = this;
    // A batch seems younger by the time that it has spent on the way.
    const doubt = { sentAt, untilMs: activeMs + this.host.context.limits.repairWindowMs };
    return {
      next: log.next,
      past: log.pastOf(log.next),
      doubt,
      isGapExact: this.position.isGapExact,
    };
  }

  restore({ next, past, doubt, isGapExact }: SavedPosition): void {
    this.jump({ next, past, isStart: true });
    this.sentAt = doubt.sentAt;
    this.position.isGapExact = isGapExact;
    if (this.sentAt > -Infinity) this.settle();
  }

  checkInvariants(): void {
    const { kind, next } = this.position;
    const step = this.waiting.at(0);
    invariant((kind === 'unknown') === (next === 0), 'only an unknown position is 0');
    invariant(step ? this.log.next <= next : this.log.next === next, 'a log follows the position');
    const isReady = step !== undefined && !('batch' in step && !step.isJudged);
    invariant(!isReady || this.unread !== undefined, 'only a verdict or a reader delays a stream');
    this.log.checkInvariants();
  }

  private enqueue(step: Arrived | Jump | Passed, next: number): void {
    this.waiting.push(step);
    this.position.next = next;
  }

  /** Moves what is ready into the log. The reader may call back into the stream meanwhile. */
  private readonly advance = (): void => {
    if (this.isAdvancing) return;
    this.isAdvancing = true;
    if (this.unread) this.deliver(this.unread.arrived, this.unread.start);
    for (let step = this.waiting.at(0); step !== undefined; step = this.waiting.at(0)) {
      if (this.unread || ('batch' in step && !step.isJudged)) break;
      this.waiting.shift();
      if ('batch' in step) this.commit(step);
      else if ('past' in step) this.commitJump(step);
      else this.commitPass(step);
    }
    this.isAdvancing = false;
    this.earlyLines?.release();
  };

  private commit(arrived: Arrived): void {
    const { log, host, doubt } = this;
    const { batch, bytes, arrivedMs, publishedMs, refusals, passed, link } = arrived;
    const start = log.next - batch.first;
    const refused = refusals?.size ? [...refusals.keys()] : undefined;
    const topics = topicsOf(batch, start);
    const added = { last: batch.last, header: batch.header, topics, publishedMs, refused };
    let stored: Stored | undefined;
    if (passed) log.pass(passed, countsOf({ topics, first: log.next, last: added.last }));
    else {
      const shelf = host.shelfFor(this, arrivedMs);
      const position = shelf.ring.claim(bytes.length);
      shelf.ring.write(position, bytes, bytes.length);
      stored = log.append(added, shelf.ring, position, arrivedMs);
      host.retention.add(shelf, stored);
    }
    if (this.position.kind === 'tentative') this.settle();
    if (batch.first === 1) this.beganMs = publishedMs;
    this.activeMs = Math.max(this.activeMs, publishedMs);
    this.sentAt = Math.max(this.sentAt, batch.sentAt);
    const mayBeRepeated = batch.sentAt <= doubt.sentAt && publishedMs <= doubt.untilMs;
    this.position.isGapExact = !mayBeRepeated;
    if (mayBeRepeated) this.withhold(arrived, start);
    else this.deliver(arrived, start);
    if (stored && link && !arrived.isCopy) this.heldBy(link, stored.first, stored.last);
    host.changed(this, stored);
  }

  /** Reports a gap in place of the messages from an index on, which may have come before. */
  withhold({ batch, publishedMs }: Arrived, start: number): void {
    const range = { first: batch.first + start, last: batch.last };
    const counts = new Map(countsOf({ topics: topicsOf(batch, start), ...range }));
    const lost = { count: sumOf(counts), counts, topics: [...counts.keys()] };
    const times = { firstMs: publishedMs, lastMs: publishedMs, proof: batch.header };
    this.host.reader.gaps?.skipped(this, { ...lost, ...times }, false);
  }

  private deliver(arrived: Arrived, from: number): void {
    const start = this.host.reader.deliver(arrived, from, this.advance);
    this.unread = start === undefined ? undefined : { arrived, start };
  }

  private commitPass(passed: Passed): void {
    this.settle();
    if (this.log.next === 1) this.beganMs = passed.firstMs;
    this.log.pass(passed);
    this.host.changed(this);
  }

  private commitJump({ next, past, isStart }: Jump): void {
    const { log, host, position: at, doubt } = this;
    if (isStart) at.isGapExact &&= doubt.untilMs <= (this.beganMs ?? -Infinity);
    else {
      this.settle();
      host.reader.gaps?.skipped(this, log.skippedUpTo(next, past), at.isGapExact);
      at.isGapExact = past.lastMs >= doubt.untilMs;
    }
    log.restart(next, past, this.beganMs);
    host.changed(this);
  }
}
