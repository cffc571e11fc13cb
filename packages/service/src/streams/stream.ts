/**
 * One run of one author, as this peer knows it. Batches may arrive twice and out of order. They
 * enter the log and reach the reader once and in order, and each jump is reported as a gap.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { type Batch, idsOfStream, lastOf } from '../wire/batch.js';
import { type StreamKey, streamKeyOf } from '../wire/stream-message.js';
import { add, type Past, type Stored, StreamLog, type Totals, unknownPast } from './stream-log.js';

/** A verified batch with the facts of its arrival. */
export interface Arrived {
  readonly stream: Stream;
  /** Users get the buffers of its messages, so these must not be parts of `bytes`. */
  readonly batch: Batch;
  readonly bytes: Buffer;
  readonly publishedMs: number;
  /** The sender as it appears in the log, and its neighbor, if it is one. */
  readonly from: string;
  readonly neighbor: Neighbor | undefined;
  /** The reason for each message that is refused, by its index. The reader's `judge` adds to it. */
  readonly refusals: Map<number, string>;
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
  /** @param topics the number on each topic, if it is known. */
  skipped(author: NodeId, count: number, topics: Totals | undefined): void;
}

export interface StreamHost {
  readonly context: HostContext;
  readonly reader: StreamReader;
  readonly startMs: number;
  /** The bytes of the batches that wait for a verdict. */
  unjudgedBytes: number;
  /** The wall time of the last message in any stream that this peer has forgotten. */
  readonly forgottenAt: number;
  /** The log has another end, and with `stored` a new batch. */
  changed(stream: Stream, stored?: Stored, from?: Neighbor): void;
}

type LogState =
  /** The reader has had everything up to the end of the log. */
  | { readonly kind: 'in-step' }
  /** The log is filled again from an earlier message, while the reader waits at `next`. */
  | { readonly kind: 'backfilling'; readonly next: number; readonly totals: Totals | undefined };

const inStep: LogState = { kind: 'in-step' };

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
  private lowestSeen = Number.POSITIVE_INFINITY;
  private state: LogState = inStep;
  /** The batches that wait for a verdict or for earlier ones, in order. */
  private readonly waiting: Arrived[] = [];
  /** A jump that waits for the verdicts on the batches before it. */
  private jumps: { next: number; past: Past }[] = [];
  private isAdvancing = false;
  /** The reader may have had the messages up to this time, before the stream was forgotten. */
  private readonly doubtfulAt: number;
  private readonly holeTimer: Timer;

  constructor(
    private readonly host: StreamHost,
    readonly author: NodeId,
    readonly run: number,
  ) {
    const { timers, limits } = host.context;
    this.key = streamKeyOf(author, run);
    this.idAt = idsOfStream(this.key);
    this.doubtfulAt = host.forgottenAt;
    this.log = new StreamLog(limits.countedTopicsMax);
    this.holeTimer = timers.create(() => this.giveUpHole());
  }

  /** The number of the next message for the reader, or 0 if it has not begun. */
  get nextToDeliver(): number {
    return this.state.kind === 'backfilling' ? this.state.next : this.nextToReceive;
  }

  get isBackfilling(): boolean {
    return this.state.kind === 'backfilling';
  }

  /** Goes on at a later message. The reader hears of a gap, unless this is its beginning. */
  jump(next: number, past: Past): void {
    if (next <= this.nextToReceive) return;
    this.jumps.push({ next, past });
    this.activeMs = Math.max(this.activeMs, past.lastMs);
    this.nextToReceive = next;
    this.advance();
  }

  /** Empties the log, so that it can begin at an earlier message for a neighbor that needs it. */
  backfill(): boolean {
    const { log } = this;
    if (this.isBackfilling || this.nextToReceive !== log.next) return false;
    this.state = { kind: 'backfilling', next: log.next, totals: log.totals };
    this.nextToReceive = 0;
    log.restart(0, unknownPast);
    return true;
  }

  /** Unless the peer learns in time where to begin, it begins at the lowest number it has seen. */
  guessLater(number: number, waitMs: number): void {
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
    const { log, host, state } = this;
    const readerNext = state.kind === 'backfilling' ? state.next : 0;
    const { batch, bytes, publishedMs, refusals } = arrived;
    const start = Math.max(log.next, readerNext) - batch.first;
    const refused = refusals.size > 0 ? [...refusals.keys()] : undefined;
    const storedMs = host.context.runtime.monotonicMs();
    const stored = log.append(batch, { bytes, publishedMs, storedMs, refused });
    if (batch.first === 1) this.beganMs = publishedMs;
    this.activeMs = publishedMs;
    if (log.next >= readerNext) this.state = inStep;
    const count = batch.entries.length - start;
    if (count > 0 && batch.sentAt > this.doubtfulAt) host.reader.deliver(arrived, start);
    else if (count > 0) host.reader.skipped(this.author, count, undefined);
    host.changed(this, stored, arrived.neighbor);
  }

  private takeJump(): boolean {
    const jump = this.jumps.shift();
    if (jump === undefined) return false;
    const { next, past } = jump;
    const { log, host } = this;
    if (next <= log.next) return true;
    const reader =
      this.state.kind === 'backfilling' ? this.state : { next: log.next, totals: log.totals };
    if (next >= reader.next) this.state = inStep;
    if (reader.next > 0 && next > reader.next) {
      const count = next - reader.next;
      host.reader.skipped(this.author, count, difference(past.totals, reader.totals, count));
    }
    log.restart(next, past);
    host.changed(this);
    return true;
  }

  /** Nodes without streams forward numbered lines, but cannot say which ones are lost for good. */
  private giveUpHole(): void {
    if (this.nextToDeliver === 0) {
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

/** The totals come from a neighbor, so they count only if they agree with the numbers. */
function difference(after: Totals | undefined, before: Totals | undefined, count: number) {
  if (after === undefined || before === undefined) return undefined;
  const missed = new Map(after);
  for (const [topic, number] of before) add(missed, topic, -number);
  const numbers = [...missed.values()];
  const isSound = numbers.every((one) => one > 0) && numbers.reduce((a, b) => a + b, 0) === count;
  return isSound ? missed : undefined;
}
