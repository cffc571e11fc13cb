/**
 * What this peer sends to one neighbor: the streams that it wants, in turn and as far as the window
 * allows, and for all other streams a note of how far this peer is. In a mesh, a `Selection` leaves
 * out the messages of this peer that the neighbor has not subscribed to.
 */

import type { HostContext } from '@hearsay/common/node/service';
import { invariant } from '../invariant.js';
import type { Channel } from '../link/channel.js';
import { type Base, frameOf, type Note, type Retell, type Want } from '../wire/stream-message.js';
import { baseAt, firstBase, skippedBefore } from './bases.js';
import type { DataFrames } from './data-frames.js';
import { type Interests, wants } from './interests.js';
import { Selection } from './selection.js';
import type { Start } from './start-time.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';
import { isPrefix, type Outline } from './topic-outline.js';

/** A neighbor's request for a stream. */
interface Cursor {
  /** The next message to send. It is 0 until the first one has been chosen. */
  next: number;
  want: Pick<Want, 'from' | 'historyMs' | 'acceptsLoss' | 'resume' | 'awakeMs' | 'since'>;
  /** The neighbor may have asked for messages from before its start. */
  mayBeEarly: boolean;
}

/** The messages that a neighbor has acknowledged, by a note or by sending them. */
export interface Held {
  readonly first: number;
  readonly last: number;
  /** It lacks the earlier messages because their author has left them out. */
  readonly hasPassed: boolean;
}

/** The part of `Streams` that a sender uses. The two files may not import each other. */
export interface SenderHost {
  readonly context: HostContext;
  readonly subscriptions: Interests;
  readonly frames: DataFrames;
  readonly schedule: {
    readonly due: Set<Sender>;
    forgetEager(): void;
    tellPosition(own: Stream, next: number, first: Sender): void;
  };
  noteOf(stream: Stream, channel: Channel): Note;
  /** Fetches the messages from `since` up to the log. @returns false if that cannot be done. */
  backfill(stream: Stream, mayAsk: (channel: Channel) => boolean, since: number): boolean;
  /** Whether an author in a mesh may still run, and may have the messages just before `next`. */
  authorMayHave(stream: Stream, next: number): boolean;
}

const notesPerFrameMax = 512;

export class Sender {
  /** This is undefined until the neighbor has sent its `hello`. */
  start: Start | undefined;
  readonly held = new WeakMap<Stream, Held>();
  wantsHistory = false;
  /** The streams that the neighbor has yet to hear of. The last ones are named first. */
  unannounced: Stream[] = [];
  /** This is undefined until this peer publishes in a mesh. */
  selection: Selection | undefined;
  private readonly cursors = new Map<Stream, Cursor>();
  /** All streams with a cursor that may have something to send. The first one has its turn. */
  private readonly ready = new Set<Stream>();
  /** The notes on these streams can wait, since the neighbor has a source or was told of one. */
  private readonly supplied = new WeakMap<Stream, 'has-source' | 'told'>();
  /** The first note on a stream never waits, since the neighbor seeks only where it has one. */
  private readonly lastNotes = new WeakMap<Stream, Note>();
  private readonly notes = new Set<Stream>();
  /** The batch of which a part has been sent. No other data may come before its rest. */
  private current: { stream: Stream; stored: Stored; offset: number } | undefined;

  constructor(
    private readonly host: SenderHost,
    readonly channel: Channel,
  ) {}

  /** The next message that the neighbor will hear of, if it wants the stream. */
  positionIn(stream: Stream): number | undefined {
    return this.selectionOf(stream)?.untoldFrom ?? this.unsentIn(stream);
  }

  /** The same, but behind the messages that are left out. */
  unsentIn(stream: Stream): number | undefined {
    return this.current?.stream === stream
      ? this.current.stored.first
      : this.cursors.get(stream)?.next;
  }

  select(own: Stream): void {
    const { host, channel } = this;
    const outlineOf = (from: number, next: number) => {
      const outline = host.frames.outlineOf(own.log, from, next);
      if (outline.some(isPrefix)) host.schedule.tellPosition(own, next, this);
      return outline;
    };
    this.selection = new Selection(host.context, host.subscriptions, channel, own, outlineOf);
  }

  /** A repeated request never moves back, since the batches in between are on their way. */
  wanted(stream: Stream, want: Cursor['want']): void {
    const before = this.cursors.get(stream)?.next ?? 0;
    const next = Math.max(want.from, before);
    if (next > before) this.selectionOf(stream)?.reset();
    this.cursors.set(stream, { next, want, mayBeEarly: next > 0 && want.awakeMs !== undefined });
    this.host.schedule.forgetEager();
    this.hurry(stream);
  }

  /** Tells the neighbor its position at once, also if the last messages were left out. */
  hurry(stream: Stream): void {
    this.selectionOf(stream)?.hurry();
    if (this.cursors.has(stream)) this.changed(stream);
  }

  /** The neighbor may now want some of the messages that were just left out. */
  topicsChanged(): void {
    this.selection?.topicsChanged();
    if (this.selection?.untoldFrom !== undefined) this.hurry(this.selection.stream);
  }

  sendWhole(untilMs: number): void {
    const { selection } = this;
    if (selection === undefined) return;
    selection.wholeUntilMs = Math.max(selection.wholeUntilMs, untilMs);
    this.hurry(selection.stream);
  }

  /** Answers the frame `retell`. */
  sendAgain(stream: Stream, { from, whole }: Retell): void {
    const { runtime, limits } = this.host.context;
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

  holds(stream: Stream, first: number, last: number, hasPassed = false): void {
    if (last === 0) return;
    stream.acknowledged = Math.max(stream.acknowledged, last);
    const known = this.held.get(stream) ?? { first, last };
    this.held.set(stream, {
      first: hasPassed ? first : Math.min(known.first, first),
      last: Math.max(known.last, last),
      hasPassed,
    });
  }

  noted(stream: Stream, [, first, last, isSeeking, hasPassed]: Note): void {
    this.holds(stream, first, last, hasPassed === true);
    const cursor = this.cursors.get(stream);
    if (isSeeking) {
      this.supplied.delete(stream);
      this.forget(stream);
      if (stream.log.next - 1 > last) this.noteSoon(stream);
      return;
    }
    if (!this.supplied.has(stream)) this.host.schedule.forgetEager();
    this.supplied.set(stream, 'has-source');
    if (cursor === undefined || cursor.next === 0 || cursor.next > last) return;
    cursor.next = last + 1;
    this.selectionOf(stream)?.reset();
    // A cursor that has waited for missing messages may now be past them.
    if (stream.log.find(cursor.next)) this.changed(stream);
  }

  /** Whether the neighbor must hear of each change of the stream at once. */
  isEager(stream: Stream): boolean {
    return this.cursors.has(stream) || !this.supplied.has(stream) || !this.lastNotes.has(stream);
  }

  changed(stream: Stream): void {
    (this.cursors.has(stream) ? this.ready : this.notes).add(stream);
    this.host.schedule.due.add(this);
  }

  /**
   * Tells the neighbor of the changes that could wait.
   * @param isQuiet whether the author sees to it that each member with a source gets the stream.
   */
  grown(stream: Stream, isQuiet: boolean): void {
    if (this.cursors.has(stream)) return;
    const isServed = this.supplied.get(stream) === 'has-source' && this.channel.can.select;
    if (isQuiet && isServed) return;
    const note = this.host.noteOf(stream, this.channel);
    if (`${note}` !== `${this.lastNotes.get(stream)}`) this.noteSoon(stream);
  }

  noteSoon(stream: Stream): void {
    this.notes.add(stream);
    this.host.schedule.due.add(this);
  }

  forget(stream: Stream): void {
    this.cursors.delete(stream);
    this.ready.delete(stream);
    this.selectionOf(stream)?.reset();
    this.host.schedule.forgetEager();
    if (this.current?.stream === stream && this.isRecent) this.endTransfer();
  }

  retire(stream: Stream): void {
    for (const table of [this.held, this.supplied, this.lastNotes]) table.delete(stream);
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
    if (this.positionIn(stream) === log.next && this.channel.pacer?.isIdle !== false) return;
    const { runtime } = this.host.context;
    const base = baseAt(runtime, stream, log.next);
    const { totals, proof } = base;
    const skipped = skippedBefore(runtime, stream, base, (this.held.get(stream)?.last ?? 0) + 1);
    this.channel.send({ type: 'end', stream: key, next: log.next, totals, proof, skipped });
  }

  /** Whether something waits for room on the channel. */
  get isBlocked(): boolean {
    return this.ready.size + this.notes.size > 0 || this.current !== undefined;
  }

  get hasWorkForTick(): boolean {
    return this.isBlocked || this.unannounced.length > 0 || this.selection?.hasWork === true;
  }

  /** Names more streams, at a pace that leaves the neighbor room for its requests. */
  announceMore(): void {
    const { streamRequestsPerSecondMax, noteIntervalMs } = this.host.context.limits;
    const count = Math.ceil((streamRequestsPerSecondMax * noteIntervalMs) / 1_000 / 3);
    if (!this.channel.neighbor.isAnswering) return;
    for (const stream of this.unannounced.splice(-count)) this.noteSoon(stream);
  }

  /** @param isTick whether the positions that could wait are due. */
  flush(isTick = false): void {
    if (this.notes.size > 0) this.sendNotes();
    if (this.start === undefined) return;
    this.sendBatches();
    const { selection, channel } = this;
    const next = selection?.isDue(isTick) && this.cursors.get(selection.stream)?.next;
    if (!selection || !next || next < selection.stream.log.first) return;
    if (this.current !== undefined || !channel.hasRoom || !selection.tell(next, isTick))
      this.hurry(selection.stream);
  }

  checkInvariants(): void {
    const { cursors, ready, current } = this;
    for (const stream of ready) invariant(cursors.has(stream), 'a ready stream has a cursor');
    for (const [stream, { next }] of cursors)
      invariant(!stream.log.find(next) || ready.has(stream), 'a stream with unsent data is ready');
    invariant(!current || current.stored.readers > 0, 'a batch is retained while it is sent');
    invariant(!this.isBlocked || this.host.schedule.due.has(this), 'a sender with work is due');
    this.channel.checkInvariants();
  }

  private sendBatches(): void {
    while (this.isBlocked && this.channel.hasRoom) {
      if (this.current !== undefined) {
        if (!this.sendPart(this.current)) return;
        continue;
      }
      const { value: stream } = this.ready.values().next();
      if (stream === undefined) return;
      const cursor = this.cursors.get(stream) as Cursor;
      const outcome = this.step(stream, cursor);
      const isDone = outcome === 'idle' || (cursor.next >= stream.log.next && outcome === 'more');
      if (isDone || this.ready.size > 1) this.ready.delete(stream);
      if (!isDone) this.ready.add(stream);
      if (outcome === 'blocked') return;
    }
  }

  private sendNotes(): void {
    const all = [...this.notes];
    for (let at = 0; at < all.length; at += notesPerFrameMax) {
      const some = all.slice(at, at + notesPerFrameMax);
      const notes = some.map((stream) => this.host.noteOf(stream, this.channel));
      if (!this.channel.send({ type: 'notes', notes })) return;
      for (const [index, stream] of some.entries()) {
        const wasEager = this.isEager(stream);
        this.notes.delete(stream);
        this.lastNotes.set(stream, notes[index] as Note);
        // The neighbor now knows that there is more, and will ask for it if it has no source.
        if (stream.log.next > 1 && !this.supplied.has(stream)) this.supplied.set(stream, 'told');
        if (wasEager !== this.isEager(stream)) this.host.schedule.forgetEager();
      }
    }
  }

  private step(stream: Stream, cursor: Cursor): 'idle' | 'more' | 'blocked' {
    const { log } = stream;
    const { historyMs, acceptsLoss, since } = cursor.want;
    const isStart = cursor.next === 0;
    if (log.next === 0 || cursor.next >= log.next) return 'idle';
    const stored = log.find(cursor.next);
    if (stored !== undefined && !cursor.mayBeEarly && (acceptsLoss || !stored.refused))
      return this.sendBatch(stream, cursor, stored);
    const sinceMs = (this.start as Start).earliestMs - historyMs;
    if (cursor.mayBeEarly) return this.correctStart(stream, cursor, sinceMs);
    const copied = since === undefined ? undefined : log.find(since);
    const isMissing = isStart ? copied === undefined && log.evictedMs >= sinceMs : !stored;
    if ((isMissing || stored !== undefined) && !acceptsLoss) {
      if (!this.channel.send({ type: 'lacks', stream: stream.key })) return 'blocked';
      this.forget(stream);
      this.noteSoon(stream);
      return 'idle';
    }
    if (isMissing) {
      const from = since ?? (cursor.next || (log.spanSince(sinceMs)?.first ?? 1));
      if (this.host.backfill(stream, (other) => other !== this.channel, from)) return 'idle';
      const isAwaited = since === undefined && this.host.authorMayHave(stream, log.first);
      if (isAwaited && this.mayWantAny(log.topicsIn(from, log.first))) return 'idle';
    }
    const base =
      isStart && since === undefined
        ? this.startOf(stream, sinceMs)
        : baseAt(this.host.context.runtime, stream, copied?.first ?? log.first);
    const { runtime } = this.host.context;
    const neededFrom = cursor.next || since;
    const skipped = neededFrom ? skippedBefore(runtime, stream, base, neededFrom) : undefined;
    if (!this.sendBase(stream, { ...base, skipped })) return 'blocked';
    if (isStart && this.selectionOf(stream))
      this.host.schedule.tellPosition(stream, base.next, this);
    cursor.next = base.next;
    this.selectionOf(stream)?.reset();
    return 'more';
  }

  private mayWantAny(topics: Outline): boolean {
    const { channel, host } = this;
    if (topics.some(isPrefix) || host.subscriptions.versionOf(channel) === undefined) return true;
    return topics.some((topic) => wants(host.subscriptions, channel, topic));
  }

  private sendBatch(stream: Stream, cursor: Cursor, stored: Stored): 'more' | 'blocked' {
    const selection = cursor.want.since === undefined ? this.selectionOf(stream) : undefined;
    // Only a numbered line can bring a neighbor into the middle of a batch.
    const share = (cursor.next === stored.first && selection?.shareOf(stored)) || 'all';
    if (share !== 'none' && selection?.untoldFrom !== undefined)
      return selection.tell(cursor.next, false) ? 'more' : 'blocked';
    if (share === 'all') {
      const [last, bytes = 0] = cursor.want.resume ?? [];
      const offset = last === stored.last && bytes < stored.size ? bytes : 0;
      this.current = { stream, stored, offset };
      stored.readers += 1;
      selection?.sentWhole(stored);
    } else selection?.leaveOut(stored);
    cursor.next = stored.last + 1;
    if (share !== 'some' || selection === undefined) return 'more';
    if (selection.tell(cursor.next, false, this.host.frames.excerptOf(stored, selection.isWanted)))
      return 'more';
    selection.reset();
    cursor.next = stored.first;
    return 'blocked';
  }

  private correctStart(stream: Stream, cursor: Cursor, sinceMs: number): 'more' | 'blocked' {
    const base = this.startOf(stream, sinceMs);
    const isNews = base.next > cursor.next || base.vague;
    if (isNews && !this.sendBase(stream, { ...base, start: true })) return 'blocked';
    if (base.next > cursor.next) this.selectionOf(stream)?.reset();
    cursor.next = Math.max(cursor.next, base.next);
    cursor.mayBeEarly = false;
    return 'more';
  }

  private sendBase(stream: Stream, base: Base): boolean {
    const passed = this.host.authorMayHave(stream, base.next) || undefined;
    return this.channel.sendCounted(frameOf({ ...base, passed }));
  }

  private startOf(stream: Stream, sinceMs: number): Base {
    const neighbor = { start: this.start as Start, isRecent: this.isRecent };
    return firstBase(this.host.context.runtime, stream, sinceMs, neighbor);
  }

  /** A node of 0.1.2 ignores `vague` and `offset`. */
  private get isRecent(): boolean {
    return this.channel.can.takeSamples;
  }

  private sendPart(current: NonNullable<Sender['current']>): boolean {
    const { stored, offset } = current;
    const { size, onSent } = stored;
    const end = Math.min(size, offset + this.channel.partBytesMax);
    const frame = this.host.frames.partOf(stored, offset, end);
    const pins = frame.body === undefined ? 0 : 1;
    const notify = () => {
      stored.unacknowledged -= pins;
      onSent?.(offset / size, end / size);
    };
    if (!this.channel.sendCounted(frame, pins > 0 || onSent ? notify : undefined)) return false;
    stored.unacknowledged += pins;
    current.offset = end;
    if (end === size) this.endTransfer();
    return true;
  }
}
