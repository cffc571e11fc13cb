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
import { anyTopic, type Outline } from './topic-outline.js';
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
  /** The link to that neighbor, even if the batch has come as a flooded line. */
  readonly link: Link | undefined;
  /** The reason for each message that is refused, by its index. The reader's `judge` adds to it. */
  refusals: Map<number, string> | undefined;
  /** Only `Stream` sets this, when the reader's verdict has come. */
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
  readonly gaps: GapReader;
  /** Whether `judge` must see topics to which the reader has not subscribed. */
  judgesOtherTopics(): boolean;
  positionIn(stream: Stream): PassReader;
}

/** Decides whether the reader can do without messages that an author in a mesh has left out. */
export interface PassReader {
  /** @param version the version of the reader's topics by which the author has chosen. */
  mayNeed(last: number, topics: Outline, version: number): boolean;
  /** The author was asked to send the messages up to this one again. */
  resendRequested(last: number): void;
  /** Further messages were on their way before that request, so they come again too. */
  resendExtended(last: number): void;
}

export interface GapReader {
  /** @param isExact is false if some of the messages may not be owed to the reader. */
  skipped(stream: Stream, skipped: Skipped, isExact: boolean): void;
  /** The reader may have missed any number of messages of any authors. */
  lostTrack(): void;
}

/** The part of `Streams` that a stream uses. The two files may not import each other. */
export interface StreamHost {
  readonly peer: HostContext;
  readonly reader: StreamReader;
  readonly retention: Retention;
  readonly startMs: number;
  readonly inflow: { addUnjudged(bytes: number): void; retry(): void };
  /** This chooses the shelf of the retention for the stream's next batch. */
  readonly keeper: { shelfFor(stream: Stream, nowMs: number): Shelf };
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
  readonly identity: object;
}

/** A move to a later message. The reader hears of a gap, unless this is its beginning. */
interface Jump {
  readonly next: number;
  readonly past: Past;
  readonly isStart: boolean;
}

/** This hears of each move of a stream's position, and of the end of the stream. */
export interface StreamObserver {
  advanced(): void;
  stopped(): void;
}

/** What this peer has learned about a stream. Each fact only becomes more complete. */
interface Facts {
  /** When its first message was published, if that is known. */
  beganMs: number | undefined;
  /** When its last known message was published. Invariant: it only grows. */
  activeMs: number;
  /** The highest time on any of its batches, by the author's clock. Invariant: it only grows. */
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
  /** A copy collects older messages for a backfill. They are judged, but never delivered. */
  readonly isCopy: boolean;
  /** A stream that is forgotten and opened again keeps this, and so the reader keeps its place. */
  readonly identity: object;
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
  private waiting = new Fifo<Arrived | Jump | Passed>();
  /** The log's last batch, while the reader has paused in it. */
  private unread: { readonly arrived: Arrived; readonly start: number } | undefined;
  private observer: StreamObserver | undefined;
  private isAdvancing = false;

  constructor(
    private readonly host: StreamHost,
    readonly author: NodeId,
    readonly run: number,
    { doubt = noDoubt, isCopy = false, identity = {} } = {},
  ) {
    this.doubt = doubt;
    this.isCopy = isCopy;
    this.identity = identity;
    const { limits, runtime } = host.peer;
    this.key = streamKeyOf(author, run);
    this.idAt = idsOfStream(this.key);
    this.openedClockMs = clockOffsetOf(runtime);
    this.log = new StreamLog(limits, this.key);
    this.ages = new Ages(host.peer, this.key);
  }

  /** The memory that the batches of all streams may take at present. */
  get retentionBytes(): number {
    return this.host.retention.sizeBytes;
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
    const hasPassed = log.before === 'passed' && this.host.peer.settings.overlay === 'mesh';
    return hasPassed ? [...note, true] : note;
  }

  observe(observer: StreamObserver): void {
    this.observer = observer;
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
   */
  guessFailed(number: number): void {
    const count = this.at.guessedFrom - number;
    if (count <= 0) return;
    this.at.guessedFrom = number;
    const nowMs = this.host.peer.runtime.monotonicMs();
    const times = { firstMs: nowMs, lastMs: nowMs, proof: undefined };
    const lost = { count, counts: undefined, topics: anyTopic };
    this.host.reader.gaps.skipped(this, { ...lost, ...times }, false);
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
    this.advance();
  }

  /** Goes on after messages that the reader has not subscribed to. */
  pass(passed: Passed): void {
    this.known.activeMs = Math.max(this.known.activeMs, passed.lastMs);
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
    inflow.addUnjudged(arrived.bytes.length);
    if (!reader.judge(arrived, this.judgedLater)) return;
    arrived.isJudged = true;
    inflow.addUnjudged(-arrived.bytes.length);
  }

  private readonly judgedLater = (arrived: Arrived): void => {
    arrived.isJudged = true;
    this.host.inflow.addUnjudged(-arrived.bytes.length);
    this.host.inflow.retry();
    this.advance();
  };

  /** Drops what waits, so that the reader gets nothing after the end of the log. */
  stop(): void {
    this.waiting = new Fifo();
    this.observer?.stopped();
  }

  save(): SavedPosition {
    const { log } = this;
    const { sentAt, activeMs } = this.known;
    // A batch seems younger by the time that it has spent on the way.
    const doubt = { sentAt, untilMs: activeMs + this.host.peer.limits.repairWindowMs };
    return {
      next: log.next,
      past: log.pastOf(log.next),
      doubt,
      identity: this.identity,
      isGapExact: this.at.isGapExact,
    };
  }

  restore({ next, past, doubt, isGapExact }: SavedPosition): void {
    this.jump({ next, past, isStart: true });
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

  private enqueue(step: Arrived | Jump | Passed, next: number): void {
    // The step may wait for a verdict. A later beginning behind it would skip messages silently.
    if (this.at.kind === 'tentative' && !('isStart' in step && step.isStart)) this.settle();
    this.waiting.push(step);
    this.at.next = next;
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
    this.observer?.advanced();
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
      const shelf = host.keeper.shelfFor(this, arrivedMs);
      const position = shelf.ring.claim(bytes.length);
      shelf.ring.write(position, bytes, bytes.length);
      stored = log.append(added, shelf.ring, position, arrivedMs);
      host.retention.add(shelf, stored);
    }
    if (batch.first === 1) this.known.beganMs = publishedMs;
    this.known.activeMs = Math.max(this.known.activeMs, publishedMs);
    this.known.sentAt = Math.max(this.known.sentAt, batch.sentAt);
    const mayBeRepeated = batch.sentAt <= doubt.sentAt && publishedMs <= doubt.untilMs;
    this.at.isGapExact = !mayBeRepeated;
    if (mayBeRepeated) this.withhold(arrived, start);
    else if (!this.isCopy) this.deliver(arrived, start);
    if (stored && link && !this.isCopy) this.heldBy(link, stored.first, stored.last);
    host.changed(this, stored);
  }

  /** Reports a gap in place of the messages from an index on, which may have come before. */
  withhold({ batch, publishedMs }: Arrived, start: number): void {
    const range = { first: batch.first + start, last: batch.last };
    const counts = new Map(countsOf({ topics: topicsOf(batch, start), ...range }));
    const lost = { count: sumOf(counts), counts, topics: [...counts.keys()] };
    const times = { firstMs: publishedMs, lastMs: publishedMs, proof: batch.header };
    this.host.reader.gaps.skipped(this, { ...lost, ...times }, false);
  }

  private deliver(arrived: Arrived, from: number): void {
    const start = this.host.reader.deliver(arrived, from, this.advance);
    this.unread = start === undefined ? undefined : { arrived, start };
  }

  private commitPass(passed: Passed): void {
    if (this.log.next === 1) this.known.beganMs = passed.firstMs;
    this.log.pass(passed);
    this.host.changed(this);
  }

  private commitJump({ next, past, isStart }: Jump): void {
    const { log, host, at, doubt } = this;
    if (isStart) at.isGapExact &&= doubt.untilMs <= (this.known.beganMs ?? -Infinity);
    else {
      if (!this.isCopy) host.reader.gaps.skipped(this, log.skippedUpTo(next, past), at.isGapExact);
      at.isGapExact = past.lastMs >= doubt.untilMs;
    }
    log.restart(next, past, this.known.beganMs);
    host.changed(this);
  }
}
