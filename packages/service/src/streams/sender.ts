/**
 * The batches that this peer sends to one neighbor: those of the streams that it wants, in turn. In
 * a mesh, a `Selection` leaves out the messages of this peer that it has not subscribed to.
 */

import { TokenBucket } from '@hearsay/common/token-bucket';
import type { HostContext } from '../host-context.js';
import { invariant } from '../invariant.js';
import type { Holdings } from '../link/holdings.js';
import type { Link } from '../link/link.js';
import { type Producer, ranks } from '../link/producer.js';
import type { Start } from '../link/start-time.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import {
  type Base,
  type Frame,
  frameOf,
  type Note,
  type Retell,
  type Want,
} from '../wire/stream-message.js';
import { isPrefix, type Outline } from '../wire/topic-outline.js';
import type { Agenda } from './agenda.js';
import { baseAt, firstBase, skippedBefore } from './bases.js';
import type { DataFrames } from './data-frames.js';
import type { Lag, Retention } from './retention.js';
import type { Pin } from './ring.js';
import { Selection } from './selection.js';
import type { Sources } from './sources.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';
import { StreamNotes } from './stream-notes.js';

/** A neighbor's request for a stream. */
interface Cursor {
  readonly stream: Stream;
  /** Whether it may have something to send, and waits for its turn. */
  isReady: boolean;
  /** The next message to send. It is 0 until the first one has been chosen. */
  next: number;
  want: Omit<Want, 'type' | 'stream'>;
  /** The next messages may precede the neighbor's start, so its beginning is checked again. */
  mayBeEarly: boolean;
}

/** What the senders of all links share. */
export interface SenderParts {
  readonly peer: HostContext;
  readonly topicLists: TopicLists;
  readonly frames: DataFrames;
  readonly agenda: Agenda;
  readonly sources: Sources;
  readonly retention: Retention;
}

/** A relay that lags can name only the end of its log, and the next batches may be old as well. */
const isTentative = ({ log, facts }: Stream, { next }: Base) =>
  next >= log.next && facts.acknowledged >= log.next;

export class Sender implements Producer {
  readonly rank = ranks.messages;
  readonly held: Holdings['streams'];
  readonly notes: StreamNotes;
  /** This bounds the neighbor's requests for streams. */
  readonly requestRate: TokenBucket;
  /** Invariant: this is set once, when this peer first publishes in a mesh. */
  private ownSelection: Selection | undefined;
  private readonly cursors = new Map<Stream, Cursor>();
  /** When the neighbor first asked any peer for each history. */
  private readonly firstWantMs = new WeakMap<Stream, number>();
  /** The message at which this peer last had to stop sending each stream. */
  private readonly lackedAt = new WeakMap<Stream, number>();
  /** The first one has its turn. Invariant: these are the cursors that have `isReady`. */
  private readonly ready: Cursor[] = [];
  /** The batch of which a part has been sent. No other data may come before its rest. */
  private current: { stream: Stream; stored: Stored; offset: number } | undefined;
  /** The memory of the retention to which the latest frames refer. */
  private pin: Pin | undefined;

  constructor(
    private readonly parts: SenderParts,
    readonly link: Link,
  ) {
    const { streamRequestsMax, streamRequestsPerSecondMax } = parts.peer.limits;
    this.held = link.holdings.streams;
    this.notes = new StreamNotes(parts.peer, parts.agenda, parts.sources, link);
    this.requestRate = new TokenBucket(streamRequestsMax, streamRequestsPerSecondMax);
  }

  get selection(): Selection | undefined {
    return this.ownSelection;
  }

  /** The next message that the neighbor will hear of, if it wants the stream. */
  positionIn(stream: Stream): number | undefined {
    return this.selectionOf(stream)?.leftOutFrom ?? this.unsentIn(stream);
  }

  /** The same, but behind the messages that are left out. */
  unsentIn(stream: Stream): number | undefined {
    return this.current?.stream === stream
      ? this.current.stored.first
      : this.cursors.get(stream)?.next;
  }

  /**
   * The first batch that the neighbor lacks, unless it has made no progress for that long. The wait
   * for a batch begins when it is stored, or when the neighbor connects.
   */
  lagIn(stream: Stream, patienceMs: number): Lag | undefined {
    const unsent = this.unsentIn(stream);
    const isOwed = unsent || stream.kind === 'own';
    const lag = isOwed ? this.lagAt(stream, unsent) : this.seekerLag(stream);
    const nowMs = this.parts.peer.runtime.monotonicMs();
    return lag && nowMs < lag.progressMs + patienceMs ? lag : undefined;
  }

  private lagAt(stream: Stream, unsent: number | undefined): Lag | undefined {
    const { link } = this;
    const { log } = stream;
    const held = this.held.get(stream)?.last;
    // A neighbor without a cursor has another source, or is about to ask.
    const batch = log.find(unsent || (unsent === undefined && held ? held + 1 : log.first));
    if (batch === undefined) return undefined;
    const acknowledgedMs = unsent === undefined ? -Infinity : link.acknowledgedMs;
    const isKnown = unsent !== undefined || held !== undefined;
    const storedMs = isKnown ? batch.storedMs : -Infinity;
    return { batch, progressMs: Math.max(acknowledgedMs, link.offeredMs, storedMs) };
  }

  /** Outside of a mesh, a neighbor without a source may be about to ask this relay. */
  private seekerLag(stream: Stream): Lag | undefined {
    const hasOtherSource = !this.cursors.has(stream) && this.notes.hasSource(stream);
    if (hasOtherSource || this.parts.peer.settings.overlay === 'mesh') return undefined;
    const held = this.held.get(stream)?.last ?? 0;
    const batch = stream.log.find(Math.max(held + 1, this.lackedAt.get(stream) ?? 0));
    return batch && { batch, progressMs: batch.storedMs };
  }

  /** Whether the neighbor is fetching the messages before its own log from this peer. */
  isBackfilling(stream: Stream): boolean {
    return this.cursors.get(stream)?.want.since !== undefined;
  }

  select(own: Stream): void {
    this.ownSelection = new Selection(this.parts, this.link, own);
  }

  /** A repeated request never moves back, since the batches in between are on their way. */
  wanted(stream: Stream, want: Cursor['want']): void {
    const cursor = this.cursors.get(stream) ?? {
      stream,
      isReady: false,
      next: 0,
      want,
      mayBeEarly: false,
    };
    if (want.from > cursor.next) this.selectionOf(stream)?.reset();
    cursor.next = Math.max(want.from, cursor.next);
    cursor.want = want;
    if (want.historyMs > 0 && !this.firstWantMs.has(stream))
      this.firstWantMs.set(stream, this.parts.peer.runtime.monotonicMs() - (want.waitedMs ?? 0));
    cursor.mayBeEarly = cursor.next > 0 && want.awakeMs !== undefined;
    this.cursors.set(stream, cursor);
    this.parts.agenda.eagerChanged();
    this.hurry(stream);
  }

  /** Tells the neighbor its position at once, also if the last messages were left out. */
  hurry(stream: Stream): void {
    this.selectionOf(stream)?.hurry();
    if (this.cursors.has(stream)) this.changed(stream);
  }

  /** Decides anew about the requests that wait for messages which this peer lacks. */
  retryWaiting(): void {
    for (const { stream, next } of this.cursors.values())
      if (next < stream.log.first) this.changed(stream);
  }

  /** The neighbor may now want some of the messages that were just left out. */
  topicsChanged(): void {
    this.selection?.topicsChanged();
    if (this.selection?.leftOutFrom !== undefined) this.hurry(this.selection.stream);
  }

  sendWhole(untilMs: number): void {
    const { selection } = this;
    if (selection === undefined) return;
    selection.sendWholeUntil(untilMs);
    if (selection.leftOutFrom !== undefined) this.hurry(selection.stream);
  }

  /** Answers the frame `retell`. */
  sendAgain(stream: Stream, { from, whole }: Retell): void {
    const { runtime, limits } = this.parts.peer;
    const [selection, cursor] = [this.selectionOf(stream), this.cursors.get(stream)];
    if (selection === undefined || cursor === undefined) return;
    if (whole) this.sendWhole(runtime.monotonicMs() + limits.wholeBatchesMs);
    selection.forgetTotals();
    if (from !== undefined && from > 0 && from < cursor.next) {
      selection.askedAgain();
      this.forget(stream);
      this.wanted(stream, { ...cursor.want, from, awakeMs: undefined, resume: undefined });
    }
    this.hurry(stream);
  }

  noted(stream: Stream, [, first, last, isSeeking, hasPassed]: Note): void {
    stream.heldBy(this.link, first, last, hasPassed === true);
    this.notes.noted(stream, isSeeking);
    const cursor = this.cursors.get(stream);
    if (isSeeking) {
      this.forget(stream);
      if (stream.log.next - 1 > last) this.notes.sendSoon(stream);
      return;
    }
    if (cursor === undefined || cursor.next === 0 || cursor.next > last) return;
    cursor.next = last + 1;
    this.selectionOf(stream)?.reset();
    // A cursor that has waited for missing messages may now be past them.
    if (stream.log.find(cursor.next)) this.changed(stream);
  }

  /** Whether the neighbor must hear of each change of the stream at once. */
  isEager(stream: Stream): boolean {
    return this.cursors.has(stream) || this.notes.isEager(stream);
  }

  changed(stream: Stream): void {
    const cursor = this.cursors.get(stream);
    if (cursor === undefined) return this.notes.sendSoon(stream);
    if (!cursor.isReady) this.ready.push(cursor);
    cursor.isReady = true;
    this.link.wake(this);
  }

  /** Tells the neighbor of the changes that could wait, unless it gets the stream from here. */
  grown(stream: Stream, isQuiet: boolean): void {
    if (!this.cursors.has(stream)) this.notes.grown(stream, isQuiet);
  }

  /** The positions that could wait are due. */
  tick(): void {
    this.notes.announceMore();
    this.selection?.tick();
    if (this.selection?.hasWork) this.link.wake(this);
  }

  forget(stream: Stream): void {
    const cursor = this.cursors.get(stream);
    this.cursors.delete(stream);
    if (cursor?.isReady) this.ready.splice(this.ready.indexOf(cursor), 1);
    this.selectionOf(stream)?.reset();
    this.parts.agenda.eagerChanged();
    if (this.current?.stream === stream) this.endTransfer();
  }

  retire(stream: Stream): void {
    this.link.holdings.forgetMessages(stream);
    this.notes.retire(stream);
  }

  endTransfer(): void {
    if (this.current !== undefined) this.current.stored.readers -= 1;
    this.current = undefined;
  }

  private selectionOf(stream: Stream): Selection | undefined {
    return this.selection?.stream === stream ? this.selection : undefined;
  }

  /** Tells the neighbor where this peer's own stream ends, unless it has been sent all of it. */
  end(stream: Stream): void {
    const { key, log } = stream;
    if (this.positionIn(stream) === log.next && this.link.pacer.isIdle) return;
    const { runtime } = this.parts.peer;
    const base = baseAt(runtime, stream, log.next);
    const { totals, proof } = base;
    const skipped = skippedBefore(runtime, stream, base, (this.held.get(stream)?.last ?? 0) + 1);
    this.link.send({ type: 'end', stream: key, next: log.next, totals, proof, skipped });
  }

  checkInvariants(): void {
    const { cursors, ready, current, notes } = this;
    for (const cursor of ready)
      invariant(cursors.get(cursor.stream) === cursor, 'a ready stream has a cursor');
    for (const { stream, next, isReady } of cursors.values())
      invariant(!stream.log.find(next) || isReady, 'a stream with unsent data is ready');
    invariant(!current || current.stored.readers > 0, 'a batch is retained while it is sent');
    const hasData = this.link.start !== undefined && (ready.length > 0 || current !== undefined);
    this.link.checkInvariants([...(hasData ? [this] : []), ...(notes.due.size > 0 ? [notes] : [])]);
  }

  // Frames

  next(bytesMax: number): Frame | undefined {
    const { ready, current, selection } = this;
    if (current !== undefined)
      return this.partOf(current.stream, current.stored, current.offset, bytesMax);
    while (ready.length > 0 && this.link.start !== undefined) {
      const cursor = ready.shift() as Cursor;
      const { stream, next, want } = cursor;
      const stored = stream.log.find(next);
      cursor.isReady = false;
      const frame =
        stored !== undefined && !cursor.mayBeEarly && (want.acceptsLoss || !stored.refused)
          ? this.takeBatch(cursor, stored, bytesMax)
          : this.reposition(cursor, stored);
      if (frame === 'idle') continue;
      if (cursor.next < stream.log.next) this.changed(stream);
      if (frame !== undefined) return frame;
    }
    return selection?.hasWork === true ? this.duePass(selection) : undefined;
  }

  /** @returns undefined if the batch is left out. */
  private takeBatch(cursor: Cursor, stored: Stored, bytesMax: number): Frame | undefined {
    const { stream, want } = cursor;
    const selection =
      want.since === undefined && this.selection?.stream === stream ? this.selection : undefined;
    // Only a numbered line can bring a neighbor into the middle of a batch.
    const share = (cursor.next === stored.first && selection?.chooseShare(stored)) || 'all';
    if (share !== 'none' && selection?.leftOutFrom !== undefined)
      return selection.tell(cursor.next);
    cursor.next = stored.last + 1;
    if (share === 'all' || selection === undefined) {
      const { resume } = want;
      const isResumed = resume?.[0] === stored.last && resume[1] < stored.size;
      if (selection?.hasWork === true) selection.sentWhole(stored);
      return this.partOf(stream, stored, isResumed ? resume[1] : 0, bytesMax);
    }
    selection.leaveOut(stored);
    if (share === 'none') return undefined;
    return selection.tell(cursor.next, this.parts.frames.excerptOf(stored, selection.isWanted));
  }

  private partOf(stream: Stream, stored: Stored, offset: number, bytesMax: number): Frame {
    const end = Math.min(stored.size, offset + bytesMax);
    const frame = this.parts.frames.partOf(stored, offset, end);
    const { pin } = this;
    const { position } = frame;
    const to = stored.position + end;
    if (
      position !== undefined &&
      (pin?.ring !== stored.ring || position < pin.from || to > pin.to)
    ) {
      if (pin !== undefined) this.link.whenAcknowledged(pin.release);
      this.pin = stored.ring.pin(position, to);
    }
    if (this.current !== undefined) this.endTransfer();
    if (end === stored.size) return frame;
    this.current = { stream, stored, offset: end };
    stored.readers += 1;
    return frame;
  }

  private duePass(selection: Selection): Frame | undefined {
    const { stream } = selection;
    const next = this.link.start && selection.isDue && this.cursors.get(stream)?.next;
    if (next && next >= stream.log.first) return selection.tell(next);
    return void this.parts.agenda.tickSoon();
  }

  /** The cursor has no batch that it could simply send. Without a frame, it goes on at once. */
  private reposition(cursor: Cursor, stored: Stored | undefined): Frame | 'idle' | undefined {
    const { stream } = cursor;
    const { log } = stream;
    const { acceptsLoss, since } = cursor.want;
    const isStart = cursor.next === 0;
    if (log.next === 0 || cursor.next >= log.next) return 'idle';
    const sinceMs = this.owedSinceMs(cursor);
    if (cursor.mayBeEarly) return this.correctStart(stream, cursor, sinceMs);
    const copied = since === undefined ? undefined : log.find(since);
    const isMissing = isStart ? copied === undefined && log.evictedMs >= sinceMs : !stored;
    if ((isMissing || stored !== undefined) && !acceptsLoss) {
      this.link.send({ type: 'lacks', stream: stream.key });
      this.lackedAt.set(stream, cursor.next);
      this.notes.noted(stream, true);
      this.forget(stream);
      this.notes.sendSoon(stream);
      return 'idle';
    }
    if (isMissing) {
      const from = since ?? (cursor.next || (log.spanSince(sinceMs)?.first ?? 1));
      if (this.parts.sources.backfill(stream, (other) => other !== this.link, from)) return 'idle';
      const isAwaited = since === undefined && this.parts.sources.awaitsOlder(stream);
      if (isAwaited && this.mayWantAny(log.topicsIn(from, log.first))) {
        // No timer ends this wait. The neighbor asks again if it knows that this peer is ahead.
        this.notes.grown(stream, false);
        return 'idle';
      }
    }
    const { runtime } = this.parts.peer;
    const base =
      isStart && since === undefined
        ? this.startOf(stream, sinceMs)
        : baseAt(runtime, stream, copied?.first ?? log.first);
    const neededFrom = cursor.next || since;
    const skipped = neededFrom ? skippedBefore(runtime, stream, base, neededFrom) : undefined;
    if (isStart && this.selectionOf(stream)) this.parts.agenda.tellPosition(base.next);
    if (isStart && since === undefined) cursor.mayBeEarly = isTentative(stream, base);
    cursor.next = base.next;
    this.selectionOf(stream)?.reset();
    return this.baseFrame(stream, { ...base, skipped });
  }

  /**
   * A neighbor is owed the history that had not expired when it first asked. With an earlier time,
   * each newcomer to a busy stream would get a gap. With a later one, a wait could hide a loss.
   */
  private owedSinceMs({ stream, want }: Cursor): number {
    const { earliestMs } = this.link.start as Start;
    if (want.since !== undefined) return Number.NEGATIVE_INFINITY;
    const askedMs = this.firstWantMs.get(stream) ?? Number.POSITIVE_INFINITY;
    const unexpiredMs = askedMs - this.parts.peer.settings.retentionMs + 1;
    return Math.min(earliestMs, Math.max(earliestMs - want.historyMs, unexpiredMs));
  }

  private mayWantAny(topics: Outline): boolean {
    const { link } = this;
    const { topicLists } = this.parts;
    if (topics.some(isPrefix) || topicLists.versionOf(link) === undefined) return true;
    return topics.some((topic) => topicLists.subscribes(link.neighbor.id, topic));
  }

  private correctStart(stream: Stream, cursor: Cursor, sinceMs: number): Frame | undefined {
    const base = this.startOf(stream, sinceMs);
    const isNews = base.next > cursor.next || base.vague;
    if (base.next > cursor.next) this.selectionOf(stream)?.reset();
    cursor.next = Math.max(cursor.next, base.next);
    cursor.mayBeEarly = isTentative(stream, base);
    return isNews ? this.baseFrame(stream, { ...base, start: true }) : undefined;
  }

  private baseFrame(stream: Stream, base: Base): Frame {
    return frameOf({
      ...base,
      passed: this.parts.sources.authorMayHave(stream, base.next) || undefined,
    });
  }

  private startOf(stream: Stream, sinceMs: number): Base {
    return firstBase(this.parts.peer.runtime, stream, sinceMs, this.link.start as Start);
  }
}
