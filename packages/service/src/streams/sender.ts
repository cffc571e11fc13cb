/**
 * What this peer sends to one neighbor: the streams that it wants, in turn and as far as the window
 * allows, and for all other streams a note of how far this peer is.
 */

import type { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import type { Channel } from '../link/channel.js';
import { type Base, type Frame, frameOf, type Note, type Want } from '../wire/stream-message.js';
import { clockOffsetOf, type Start, sleepIn } from './start-time.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';

/** A neighbor's request for a stream. */
interface Cursor {
  /** The next message to send. It is 0 until the first one has been chosen. */
  next: number;
  want: Pick<Want, 'from' | 'historyMs' | 'acceptsLoss' | 'resume' | 'awakeMs'>;
  /** The neighbor may have asked for messages from before its start. */
  mayBeEarly: boolean;
}

export interface SenderHost {
  readonly context: HostContext;
  /** The latest frames, since several neighbors usually get the same ones at about one time. */
  readonly frames: BoundedMap<string, Frame>;
  noteOf(stream: Stream, channel: Channel): Note;
  /** Fetches older messages than the log has. @returns false if that cannot be done. */
  backfill(stream: Stream, mayAsk: (channel: Channel) => boolean): boolean;
}

const notesPerFrameMax = 512;

export class Sender {
  /** This is undefined until the neighbor has sent its `hello`. */
  start: Start | undefined;
  /** The messages that the neighbor has acknowledged, by a note or by sending them. */
  readonly held = new WeakMap<Stream, { first: number; last: number }>();
  /** The streams that the neighbor has yet to hear of. The last ones are named first. */
  unannounced: Stream[] = [];
  private readonly cursors = new Map<Stream, Cursor>();
  /** The streams with a cursor that may have something to send. The first one has its turn. */
  private readonly ready = new Set<Stream>();
  /** The streams that the neighbor takes from another peer, so that their notes can wait. */
  private readonly supplied = new WeakSet<Stream>();
  /** The first note on a stream never waits, since the neighbor seeks only where it has one. */
  private readonly named = new WeakSet<Stream>();
  private readonly urgentNotes = new Set<Stream>();
  private readonly laterNotes = new Set<Stream>();
  /** The batch of which a part has been sent. No other data may come before its rest. */
  private current: { stream: Stream; stored: Stored; offset: number } | undefined;

  constructor(
    private readonly host: SenderHost,
    readonly channel: Channel,
  ) {}

  /** The next message that the neighbor will be sent, if it wants the stream. */
  positionIn(stream: Stream): number | undefined {
    return this.current?.stream === stream
      ? this.current.stored.first
      : this.cursors.get(stream)?.next;
  }

  /** A repeated request never moves back, since the batches in between are on their way. */
  wanted(stream: Stream, want: Cursor['want']): void {
    const next = Math.max(want.from, this.cursors.get(stream)?.next ?? 0);
    this.cursors.set(stream, { next, want, mayBeEarly: next > 0 && want.awakeMs !== undefined });
    this.ready.add(stream);
  }

  holds(stream: Stream, first: number, last: number): void {
    if (last === 0) return;
    stream.acknowledged = Math.max(stream.acknowledged, last);
    const known = this.held.get(stream) ?? { first, last };
    this.held.set(stream, {
      first: Math.min(known.first, first),
      last: Math.max(known.last, last),
    });
  }

  noted(stream: Stream, [, first, last, isSeeking]: Note): void {
    this.holds(stream, first, last);
    const cursor = this.cursors.get(stream);
    if (!isSeeking) {
      this.supplied.add(stream);
      if (cursor !== undefined && cursor.next > 0) cursor.next = Math.max(cursor.next, last + 1);
      return;
    }
    this.forget(stream);
    this.supplied.delete(stream);
    if (stream.log.next - 1 > last) this.urgentNotes.add(stream);
  }

  changed(stream: Stream): void {
    if (this.cursors.has(stream)) this.ready.add(stream);
    else if (this.supplied.has(stream) && this.named.has(stream)) this.laterNotes.add(stream);
    else this.urgentNotes.add(stream);
  }

  noteSoon(stream: Stream): void {
    this.urgentNotes.add(stream);
  }

  forget(stream: Stream): void {
    this.cursors.delete(stream);
    this.ready.delete(stream);
    if (this.current?.stream === stream && this.isRecent) this.current = undefined;
  }

  /** Tells the neighbor where this peer's own stream ends, unless it has been sent all of it. */
  end(stream: Stream): void {
    const { key, log } = stream;
    if (this.positionIn(stream) === log.next && this.channel.pacer?.isIdle !== false) return;
    const { totals, proof } = this.baseAt(stream, log.next);
    this.channel.send({ type: 'end', stream: key, next: log.next, totals, proof });
  }

  get hasUrgentWork(): boolean {
    return this.ready.size + this.urgentNotes.size > 0;
  }

  get hasWork(): boolean {
    return (
      this.hasUrgentWork ||
      this.laterNotes.size + this.unannounced.length > 0 ||
      this.current !== undefined
    );
  }

  /** Names more streams, at a pace that leaves the neighbor room for its requests. */
  announceMore(): void {
    const { streamRequestsPerSecondMax, noteIntervalMs } = this.host.context.limits;
    const count = Math.ceil((streamRequestsPerSecondMax * noteIntervalMs) / 1_000 / 3);
    if (!this.channel.neighbor.isAnswering) return;
    for (const stream of this.unannounced.splice(-count)) this.noteSoon(stream);
  }

  /** @param isTick whether the notes that could wait are due. */
  flush(isTick = false): void {
    this.sendNotes(this.urgentNotes);
    if (isTick) this.sendNotes(this.laterNotes);
    if (this.start === undefined) return;
    while (this.channel.hasRoom) {
      if (this.current !== undefined) {
        if (!this.sendPart(this.current)) return;
        continue;
      }
      const { value: stream } = this.ready.values().next();
      if (stream === undefined) return;
      this.ready.delete(stream);
      const outcome = this.step(stream, this.cursors.get(stream) as Cursor);
      if (outcome !== 'idle') this.ready.add(stream);
      if (outcome === 'blocked') return;
    }
  }

  private sendNotes(streams: Set<Stream>): void {
    if (streams.size === 0) return;
    const all = [...streams];
    for (let at = 0; at < all.length; at += notesPerFrameMax) {
      const some = all.slice(at, at + notesPerFrameMax);
      const notes = some.map((stream) => this.host.noteOf(stream, this.channel));
      if (!this.channel.send({ type: 'notes', notes })) return;
      for (const stream of some) {
        streams.delete(stream);
        this.named.add(stream);
        this.laterNotes.delete(stream);
        // The neighbor now knows that there is more, and will ask for it if it has no source.
        if (stream.log.next > 1) this.supplied.add(stream);
      }
    }
  }

  private step(stream: Stream, cursor: Cursor): 'idle' | 'more' | 'blocked' {
    const { log } = stream;
    const { historyMs, acceptsLoss } = cursor.want;
    const isStart = cursor.next === 0;
    if (log.next === 0 || cursor.next >= log.next) return 'idle';
    const sinceMs = (this.start as Start).earliestMs - historyMs;
    if (cursor.mayBeEarly) return this.correctStart(stream, cursor, sinceMs);
    const stored = log.find(cursor.next);
    const isMissing = isStart ? log.evictedMs >= sinceMs : stored === undefined;
    if ((isMissing || stored?.refused !== undefined) && !acceptsLoss) {
      if (!this.channel.send({ type: 'lacks', stream: stream.key })) return 'blocked';
      this.forget(stream);
      this.noteSoon(stream);
      return 'idle';
    }
    if (isMissing && this.host.backfill(stream, (other) => other !== this.channel)) return 'idle';
    if (stored !== undefined) {
      const [last, bytes = 0] = cursor.want.resume ?? [];
      const offset = last === stored.last && bytes < stored.bytes.length ? bytes : 0;
      this.current = { stream, stored, offset };
      cursor.next = stored.last + 1;
      return 'more';
    }
    const base = isStart ? this.startOf(stream, sinceMs) : this.baseAt(stream, log.first);
    if (!this.channel.sendCounted(frameOf(base))) return 'blocked';
    cursor.next = base.next;
    return 'more';
  }

  private correctStart(stream: Stream, cursor: Cursor, sinceMs: number): 'more' | 'blocked' {
    const base = this.startOf(stream, sinceMs);
    const isNews = base.next > cursor.next || base.vague;
    if (isNews && !this.channel.sendCounted(frameOf({ ...base, start: true }))) return 'blocked';
    cursor.next = Math.max(cursor.next, base.next);
    cursor.mayBeEarly = false;
    return 'more';
  }

  /** If messages for the neighbor were evicted, it begins before them, and a gap follows. */
  private startOf(stream: Stream, sinceMs: number): Base {
    const { earliestMs, latestMs } = this.start as Start;
    const span = stream.log.spanSince(earliestMs);
    const base = this.baseAt(stream, span?.first ?? stream.log.firstSince(sinceMs));
    const firstMs = span?.firstMs ?? stream.log.find(base.next)?.publishedMs ?? Infinity;
    // If this peer has slept, the messages are older than they seem.
    const sleptMs = sleepIn(clockOffsetOf(this.host.context.runtime) - stream.openedClockMs);
    if (firstMs - sleptMs >= latestMs) return base;
    return { ...base, vague: true, ...(span && !this.isRecent && { totals: undefined }) };
  }

  /** A node of 29134f90 ignores `vague` and `offset`. */
  private get isRecent(): boolean {
    return this.channel.understands('forgot');
  }

  private baseAt({ log, key, beganMs = -Infinity }: Stream, next: number): Base {
    const { totals, lastMs, proof } = log.pastOf(next);
    const ages = { ageMs: this.ageOf(lastMs), streamAgeMs: this.ageOf(beganMs) };
    const marks = log.marks.map(
      (one) =>
        [
          one.next,
          this.ageOf(one.lastMs) ?? 0,
          this.ageOf(one.nextMs) ?? 0,
          [...one.totals],
        ] as const,
    );
    const past = { totals: totals && [...totals], proof, ...(marks.length > 0 && { marks }) };
    return { type: 'base', stream: key, next, ...ages, ...past };
  }

  private sendPart(current: NonNullable<Sender['current']>): boolean {
    const { stream, stored, offset } = current;
    const { bytes, last, refused, publishedMs, onSent } = stored;
    const end = Math.min(bytes.length, offset + this.channel.partBytesMax);
    const more = end < bytes.length || undefined;
    const frame = this.host.frames.getOrCreate(`${stream.key} ${last} ${offset} ${end}`, () => {
      const ageMs = this.ageOf(publishedMs) as number;
      const data = {
        type: 'data',
        stream: stream.key,
        last,
        ageMs,
        refused,
        more,
        offset,
      } as const;
      return frameOf(data, bytes.subarray(offset, end));
    });
    const notify = onSent && (() => onSent(offset / bytes.length, end / bytes.length));
    if (!this.channel.sendCounted(frame, notify)) return false;
    current.offset = end;
    if (!more) this.current = undefined;
    return true;
  }

  private ageOf(atMs: number): number | undefined {
    const ageMs = Math.floor(this.host.context.runtime.monotonicMs() - atMs);
    return Number.isFinite(ageMs) ? ageMs : undefined;
  }
}
