/**
 * The streams of other processes. Each short-lived publisher leaves one behind, so the table is
 * bounded, and it makes sure that what it forgets is no silent loss:
 * - Only the streams that fell silent last keep the times of their evicted messages.
 * - A forgotten stream leaves its position behind for a while, and goes on from there.
 * - The latest forgotten streams are named to each neighbor, as samples of all earlier ones. A
 *   neighbor that has missed a sample reports a gap of unknown size, and passes the samples on.
 * - When a position is lost too, messages that the reader may have had become a gap (`Doubt`).
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import {
  parseStreamKey,
  type Sample,
  type StreamKey,
  streamKeyOf,
} from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import { Source } from './source.js';
import { clockToleranceMs, type Start } from './start-time.js';
import { type Doubt, noDoubt, type SavedPosition, Stream, type StreamHost } from './stream.js';
import type { Transfers } from './transfers.js';

export interface KnownStream {
  readonly stream: Stream;
  readonly source: Source;
}

interface Forgotten {
  /** The messages up to this one were delivered, reported or not owed. */
  readonly last: number;
  readonly activeMs: number;
  /** A peer has this only if it has read the stream itself. */
  readonly position?: SavedPosition | undefined;
}

/** The history waits, so that a program can still subscribe when its peer has joined. */
const historyDelayMs = 1_000;
const samplesMax = 256;
/** No known member lacks a retired stream, so a few samples of them are enough. */
const retiredSamplesMax = 4;
/** The new streams of this many milliseconds cause one pass over the table. */
const condenseDelayMs = 10_000;

export class StreamTable {
  /** The stream that changed longest ago comes first. */
  private readonly known: BoundedMap<StreamKey, KnownStream>;
  /** The known streams that are not retired (`Retirement`). */
  private readonly unretired = new Set<KnownStream>();
  private readonly forgotten: BoundedMap<StreamKey, Forgotten>;
  /** Another neighbor gets some time to bring these streams. */
  private readonly missed = new BoundedMap<StreamKey, Forgotten & { isOwed: boolean }>(
    samplesMax,
    ({ isOwed }) => {
      this.hasLostTrack ||= isOwed;
    },
  );
  private hasLostTrack = false;
  /** Samples up to this time were passed on already, and must not go round in circles. */
  private passedOnMs = Number.NEGATIVE_INFINITY;
  private doubt = noDoubt;
  private newest: Stream | undefined;
  private readsFromMs: number | undefined;
  private readonly timer: Timer;
  private readonly condenseTimer: Timer;

  constructor(
    private readonly host: StreamHost,
    private readonly senders: Senders,
    private readonly transfers: Transfers,
    private readonly absent: AbsentMembers,
  ) {
    const { limits, timers } = host.context;
    this.known = new BoundedMap(limits.streamsMax, (one) => this.forget(one));
    this.forgotten = new BoundedMap(limits.forgottenStreamsMax, ({ position }) => {
      this.doubt = widest(this.doubt, position?.doubt ?? noDoubt);
    });
    this.timer = timers.create(() => this.giveUp());
    this.condenseTimer = timers.create(() => this.condense());
  }

  values(): KnownStream[] {
    return [...this.known.values()];
  }

  active(): KnownStream[] {
    return [...this.unretired];
  }

  retire(known: KnownStream): void {
    this.unretired.delete(known);
    known.source.retire();
    if (this.newest === known.stream) this.newest = undefined;
  }

  find(key: StreamKey): KnownStream | undefined {
    return this.known.get(key);
  }

  /** Whether this peer has read a stream up to this message, and forgotten it since. */
  isDoneWith(key: StreamKey, last: number): boolean {
    return !this.known.has(key) && last < (this.forgotten.get(key)?.position?.next ?? 0);
  }

  /** The stream is created if it is new. */
  open(author: NodeId, run: number): KnownStream {
    const key = streamKeyOf(author, run);
    const found = this.known.get(key);
    if (found !== undefined) return found;
    const { settings, limits } = this.host.context;
    const position = this.forgotten.get(key)?.position;
    this.forgotten.delete(key);
    const stream = new Stream(this.host, author, run, position?.isGapExact ? noDoubt : this.doubt);
    this.readsFromMs ??= this.nowMs + (settings.wantsHistory ? historyDelayMs : 0);
    const source = new Source(this.host, this.transfers, this.absent, stream, this.readsFromMs);
    const known = { stream, source };
    this.known.set(key, known);
    this.unretired.add(known);
    if (this.known.size > limits.detailedStreamsMax && !this.condenseTimer.isSet)
      this.condenseTimer.after(condenseDelayMs);
    if (position !== undefined) stream.restore(position);
    return known;
  }

  changed(known: KnownStream): void {
    const { stream } = known;
    if (stream === this.newest) return;
    this.newest = stream;
    this.known.setNewest(stream.key, known);
    this.unretired.add(known);
  }

  /** The runs of the earlier processes at an address. */
  runsAt(author: NodeId): number[] {
    const keys = [...this.known.keys(), ...this.forgotten.keys()];
    return keys
      .filter((key) => key.startsWith(`${author}/`))
      .map((key) => Number(key.slice(author.length + 1)));
  }

  // Telling neighbors

  /** A new neighbor hears of the newest streams at once, and later of all since its start. */
  announce(sender: Sender): void {
    const isOwed = ({ activeMs }: Stream) => activeMs >= (sender.start as Start).earliestMs;
    const isNamed = (one: KnownStream) =>
      this.unretired.has(one) ||
      isOwed(one.stream) ||
      (sender.wantsHistory && !one.stream.log.isEmpty);
    const all = oldestFirst(this.values().filter(isNamed));
    const retired = this.values().filter((one) => !isNamed(one));
    for (const stream of all.splice(-this.host.context.limits.announcedStreamsMax))
      sender.notes.sendSoon(stream);
    sender.notes.announceLater(all.filter(isOwed));
    // A neighbor that is too young for the other streams may meet a peer that is not.
    const omitted = all.filter((stream) => !isOwed(stream)).slice(-samplesMax);
    omitted.push(...oldestFirst(retired).slice(-retiredSamplesMax));
    this.tell(sender, [...this.forgotten, ...omitted.map(sampleOf)]);
    this.passedOnMs = -Infinity;
  }

  /** The newest streams without messages in which none of these neighbors has a position yet. */
  unknownTo(senders: readonly Sender[]): Stream[] {
    return oldestFirst(this.active())
      .slice(-this.host.context.limits.announcedStreamsMax)
      .filter(({ log }) => log.isEmpty && log.next > 1)
      .filter((stream) => !senders.some(({ held }) => held.has(stream)));
  }

  /** What only this peer knows is forgotten when it leaves. */
  leave(staying: readonly Sender[]): void {
    const samples = this.unknownTo(staying).map(sampleOf);
    for (const sender of staying) this.tell(sender, samples);
  }

  private tell({ link, start }: Sender, all: (readonly [StreamKey, Forgotten])[]): void {
    if (start === undefined || !link.can.takeSamples) return;
    const streams = all
      .filter(([, { last, activeMs }]) => last > 0 && activeMs > -Infinity)
      .sort(([, a], [, b]) => a.activeMs - b.activeMs)
      .slice(-samplesMax)
      .map(
        ([key, { last, activeMs }]): Sample => [
          key,
          last,
          Math.floor(this.nowMs - activeMs),
          activeMs >= start.earliestMs,
        ],
      );
    if (streams.length > 0) link.send({ type: 'forgot', streams });
  }

  // Forgetting

  private condense(): void {
    const silent = oldestFirst(this.values()).filter(({ log }) => log.isEmpty);
    for (const { log } of silent.slice(0, -this.host.context.limits.detailedStreamsMax))
      log.condense();
  }

  private forget(known: KnownStream): void {
    const { stream, source } = known;
    this.unretired.delete(known);
    const { key, log, activeMs } = stream;
    const { next } = log;
    // The neighbor that has named the last messages may have left since.
    const last = Math.max(source.knownLast, stream.acknowledged, stream.position.next - 1);
    if (last > 0 && last >= next) this.miss(key, { last, activeMs: this.nowMs }, true);
    source.release();
    stream.stop();
    const entry = { last: next - 1, activeMs, position: stream.save() };
    if (next > 0) this.forgotten.setNewest(key, entry);
    for (const sender of this.senders.all) {
      sender.forget(stream);
      if ((sender.held.get(stream)?.last ?? 0) < entry.last) this.tell(sender, [[key, entry]]);
    }
  }

  /** A neighbor can no longer serve these streams. */
  receiveSamples(samples: readonly Sample[]): void {
    for (const [key, last, ageMs, isOwed] of samples) {
      const author = parseStreamKey(key)?.author;
      if (author === undefined || this.accountsFor(key, last)) continue;
      this.miss(
        key,
        { last, activeMs: this.nowMs - ageMs },
        isOwed && author !== this.host.context.selfId,
      );
    }
  }

  private accountsFor(key: StreamKey, last: number): boolean {
    const next = this.known.get(key)?.stream.position.next ?? 0;
    return last < next || last <= (this.forgotten.get(key)?.last ?? 0);
  }

  private miss(key: StreamKey, entry: Forgotten, isOwed: boolean): void {
    const known = this.missed.get(key);
    const later = known !== undefined && known.last > entry.last ? known : entry;
    this.missed.set(key, { ...later, isOwed: isOwed || known?.isOwed === true });
    if (!this.timer.isSet) this.timer.after(this.host.context.limits.stallMs);
  }

  private giveUp(): void {
    const lost = [...this.missed].filter(([key, { last }]) => !this.accountsFor(key, last));
    this.missed.clear();
    for (const [key, { last, activeMs, isOwed }] of lost) {
      this.forgotten.setNewest(key, {
        last,
        activeMs,
        position: this.forgotten.get(key)?.position,
      });
      this.hasLostTrack ||= isOwed;
    }
    if (this.hasLostTrack) this.host.reader.gaps?.lostTrack();
    this.hasLostTrack = false;
    const newestMs = Math.max(...lost.map(([, { activeMs }]) => activeMs));
    if (newestMs <= this.passedOnMs + clockToleranceMs) return;
    this.passedOnMs = newestMs;
    for (const sender of this.senders.all) this.tell(sender, lost);
  }

  private get nowMs(): number {
    return this.host.context.runtime.monotonicMs();
  }
}

function oldestFirst(all: readonly KnownStream[]): Stream[] {
  return all.map(({ stream }) => stream).sort((a, b) => a.activeMs - b.activeMs);
}

function sampleOf({ key, log, activeMs }: Stream): [StreamKey, Forgotten] {
  return [key, { last: log.next - 1, activeMs }];
}

function widest(a: Doubt, b: Doubt): Doubt {
  return { sentAt: Math.max(a.sentAt, b.sentAt), untilMs: Math.max(a.untilMs, b.untilMs) };
}
