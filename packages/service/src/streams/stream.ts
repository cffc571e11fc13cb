/**
 * One run of one author, as this peer knows it. Batches may arrive twice and out of order. They
 * enter the log and reach the reader once and in order, and each jump is reported as a gap.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { type Batch, idsOfStream, lastOf } from '../wire/batch.js';
import { type Note, type StreamKey, streamKeyOf } from '../wire/stream-message.js';
import { emptyPast, type Past, unknownPast } from './past.js';
import type { Retention } from './retention.js';
import { clockOffsetOf } from './start-time.js';
import { countsOf, type Passed, type Stored, StreamLog, topicsOf } from './stream-log.js';
import { sumOf, type Totals } from './totals.js';

/** A verified batch with the facts of its arrival. */
export interface Arrived {
  readonly stream: Stream;
  /** The buffers of its messages are parts of `bytes`, which are stored before users get them. */
  readonly batch: Batch;
  readonly bytes: Buffer;
  /** This is given if the batch is an excerpt, which is delivered but not stored. */
  readonly passed?: Passed | undefined;
  readonly publishedMs: number;
  /** The sender as it appears in the log, and its neighbor, if it is one. */
  readonly from: string;
  readonly neighbor: Neighbor | undefined;
  /** The reason for each message that is refused, by its index. The reader's `judge` adds to it. */
  readonly refusals: Map<number, string>;
  /** The batch is only fetched for others, and may have been judged before. */
  readonly isCopy?: boolean | undefined;
  isJudged: boolean;
  /** When a hole before it is given up. */
  dueMs?: number;
}

export const refusedOnTheWay = 'refused on the way';

/** The part of the peer that gets the messages. */
export interface StreamReader {
  /** Decides which messages are refused. It may call `done` later. */
  judge(arrived: Arrived, done: () => void): void;
  /** @param start the index of the first message that the reader has not had. */
  deliver(arrived: Arrived, start: number): void;
  /**
   * @param topics the number on each counted topic, if it is known.
   * @param isVague whether some of the messages may not be owed to the reader.
   */
  skipped(author: NodeId, count: number, topics: Totals | undefined, isVague: boolean): void;
  /** The reader may have missed any number of messages of any authors. */
  lostTrack(): void;
  /** Whether `judge` must see topics to which the reader has not subscribed. */
  judgesOtherTopics?(): boolean;
}

export interface StreamHost {
  readonly context: HostContext;
  readonly reader: StreamReader;
  readonly retention: Retention;
  readonly startMs: number;
  /** The bytes of the batches that wait for a verdict. */
  unjudgedBytes: number;
  /** The log has another end, and with `stored` a new batch. */
  changed(stream: Stream, stored?: Stored, from?: Neighbor): void;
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

export class Stream {
  readonly key: StreamKey;
  readonly log: StreamLog;
  readonly idAt: (number: number) => string;
  /** When its first message was published, if that is known, and when its last one was. */
  beganMs: number | undefined;
  activeMs = Number.NEGATIVE_INFINITY;
  /** The number of the first message that has not arrived. It is 0 until the log has begun. */
  nextToReceive = 0;
  /** The first message for the reader, if the peer could not learn which ones it should get. */
  guessedFirst = 0;
  /** The next messages may precede this peer's start, or the reader may have had them. */
  isVague = false;
  /** A relay that lags names too early a beginning, so the next source may still correct it. */
  isUnsettled = true;
  /** The highest time on any of its batches, by the author's clock. */
  sentAt = Number.NEGATIVE_INFINITY;
  /** The difference between this peer's clocks when it heard of the stream. Sleep increases it. */
  readonly openedClockMs: number;
  /** The last message that any neighbor has had. */
  acknowledged = 0;
  /** The messages up to `last` were published before the reader's topics went beyond `version`. */
  cleared = { last: 0, version: 0 };
  /** The start time of the author's process, if it has left messages out. */
  authorRun: number | undefined;
  /** The batches that arrive until this time are kept for other members. */
  keptUntilMs = Number.NEGATIVE_INFINITY;
  private lowestSeen = Number.POSITIVE_INFINITY;
  /** The batches that wait for a verdict or for earlier ones, in order. */
  private readonly waiting: Arrived[] = [];
  /** A jump that waits for the verdicts on the batches before it. */
  private jumps: ({ next: number; past: Past; isStart: boolean } | Passed)[] = [];
  private isAdvancing = false;
  private readonly holeTimer: Timer;

  constructor(
    private readonly host: StreamHost,
    readonly author: NodeId,
    readonly run: number,
    private readonly doubt = noDoubt,
  ) {
    const { timers, limits, runtime } = host.context;
    this.key = streamKeyOf(author, run);
    this.idAt = idsOfStream(this.key);
    this.openedClockMs = clockOffsetOf(runtime);
    this.log = new StreamLog(limits, this.key);
    this.holeTimer = timers.create(() => this.giveUpHole());
  }

  noteOf(isSeeking: boolean): Note {
    const { key, log } = this;
    const note = [key, log.first, Math.max(0, log.next - 1), isSeeking] as const;
    return log.before === 'passed' ? [...note, true] : note;
  }

  /** Goes on at a later message. The reader hears of a gap, unless this is its beginning. */
  jump(next: number, past: Past, isStart = false): void {
    if (next <= this.nextToReceive) return;
    this.jumps.push({ next, past, isStart });
    this.activeMs = Math.max(this.activeMs, past.lastMs);
    this.nextToReceive = next;
    this.advance();
  }

  /** Goes on after messages that the reader has not subscribed to. */
  pass(passed: Passed): void {
    this.jumps.push(passed);
    this.activeMs = Math.max(this.activeMs, passed.lastMs);
    this.nextToReceive = passed.next;
    this.advance();
  }

  /** Drops what waits, so that the reader gets nothing after the end of the log. */
  stop(): void {
    this.waiting.length = 0;
    this.jumps = [];
    this.holeTimer.clear();
  }

  /**
   * Unless the peer learns in time where to begin, it begins at the lowest number it has seen.
   * @param isTold whether a neighbor should tell it. The earlier messages are then a gap.
   */
  guessLater(number: number, waitMs: number, isTold: boolean): void {
    this.isVague ||= isTold;
    this.lowestSeen = Math.min(this.lowestSeen, number);
    if (!this.holeTimer.isSet) this.holeTimer.after(waitMs);
  }

  /** @param hasSource whether a neighbor will send the batch again if it is dropped here. */
  add(arrived: Arrived, hasSource: boolean): void {
    const { waiting, host } = this;
    const { first } = arrived.batch;
    const last = lastOf(arrived.batch);
    if (last < this.nextToReceive) return;
    let index = waiting.length;
    while (index > 0 && (waiting[index - 1] as Arrived).batch.first > first) index -= 1;
    const before = waiting[index - 1];
    if (before !== undefined && lastOf(before.batch) >= last) return;
    const isOver =
      first > this.nextToReceive && waiting.length >= host.context.limits.earlyMessagesMax;
    if (isOver && hasSource) return;
    if (first > this.nextToReceive)
      arrived.dueMs = host.context.runtime.monotonicMs() + host.context.limits.holeMs;
    waiting.splice(index, 0, arrived);
    host.unjudgedBytes += arrived.bytes.length;
    host.reader.judge(arrived, () => {
      arrived.isJudged = true;
      host.unjudgedBytes -= arrived.bytes.length;
      this.advance();
    });
    if (isOver) this.giveUpHole();
    else this.advance();
  }

  /** Moves what is ready into the log. The reader may call back into the stream meanwhile. */
  private advance(): void {
    if (this.isAdvancing) return;
    this.isAdvancing = true;
    const { waiting, log } = this;
    const before = log.next;
    let taken = 0;
    for (;;) {
      const oldest = waiting[taken];
      const isNext = oldest !== undefined && log.next > 0 && oldest.batch.first <= log.next;
      if (isNext && !oldest.isJudged) break;
      if (isNext) {
        taken += 1;
        if (lastOf(oldest.batch) >= log.next) this.commit(oldest);
      } else if (!this.takeJump()) break;
    }
    waiting.splice(0, taken);
    this.isAdvancing = false;
    this.nextToReceive = Math.max(this.nextToReceive, log.next);
    for (const { batch } of waiting) {
      if (this.nextToReceive === 0 || batch.first > this.nextToReceive) break;
      this.nextToReceive = Math.max(this.nextToReceive, lastOf(batch) + 1);
    }
    const hasHole = (waiting.at(-1)?.batch.first ?? 0) > this.nextToReceive;
    if (!hasHole) this.holeTimer.clear();
    else if (log.next !== before || !this.holeTimer.isSet)
      this.holeTimer.after(this.host.context.limits.holeMs);
  }

  private commit(arrived: Arrived): void {
    const { log, host, doubt } = this;
    const { batch, bytes, publishedMs, refusals, passed } = arrived;
    const start = log.next - batch.first;
    const refused = refusals.size > 0 ? [...refusals.keys()] : undefined;
    const topics = topicsOf(batch, start);
    const added = { last: lastOf(batch), header: batch.header, topics, publishedMs, refused };
    const counts = countsOf({ topics, first: log.next, last: added.last });
    const stored = passed ? undefined : host.retention.store(log, added, [bytes]);
    if (passed) log.pass(passed, counts);
    this.isUnsettled = false;
    if (batch.first === 1) this.beganMs = publishedMs;
    this.activeMs = Math.max(this.activeMs, publishedMs);
    this.sentAt = Math.max(this.sentAt, batch.sentAt);
    this.isVague = batch.sentAt <= doubt.sentAt && publishedMs <= doubt.untilMs;
    if (this.isVague) host.reader.skipped(this.author, sumOf(counts), new Map(counts), true);
    else host.reader.deliver(arrived, start);
    host.changed(this, stored, arrived.neighbor);
  }

  private takeJump(): boolean {
    const jump = this.jumps.shift();
    if (jump === undefined) return false;
    const { log, host } = this;
    if (!('past' in jump)) {
      this.isUnsettled = false;
      if (log.next === 1) this.beganMs = jump.firstMs;
      if (jump.next >= log.next) log.pass(jump);
      host.changed(this);
      return true;
    }
    const { next, past, isStart } = jump;
    if (next <= log.next) return true;
    if (log.next > 0 && !isStart) {
      this.isUnsettled = false;
      const { count, topics } = log.countUpTo(next, past.totals);
      host.reader.skipped(this.author, count, topics, this.isVague);
      this.isVague = past.lastMs < this.doubt.untilMs;
    } else this.isVague ||= this.doubt.untilMs > (this.beganMs ?? -Infinity);
    log.restart(next, past, this.beganMs);
    host.changed(this);
    return true;
  }

  /** Nodes without streams forward numbered lines, but cannot say which ones are lost for good. */
  private giveUpHole(): void {
    if (this.isVague) this.jump(1, emptyPast());
    if (this.nextToReceive === 0) {
      this.guessedFirst = this.lowestSeen;
      // The guess holds only for this peer. A neighbor that is older may have missed messages.
      const lastMs = this.host.startMs - 1;
      return this.jump(this.lowestSeen, { ...unknownPast, lastMs });
    }
    const first = this.waiting.find(({ batch }) => batch.first > this.nextToReceive)?.batch.first;
    if (first === undefined) return;
    const lastMs = this.host.context.runtime.monotonicMs();
    this.jump(first, { ...unknownPast, lastMs });
    // The next hole has waited as well. Otherwise each hole would add to the delay.
    const next = this.waiting.find(({ batch }) => batch.first > this.nextToReceive);
    if (next?.dueMs !== undefined) this.holeTimer.set(next.dueMs);
  }
}
