/**
 * The streams of other processes. Each short-lived publisher leaves one behind, so the table is
 * bounded, and it makes sure that what it forgets is no silent loss:
 * - Only the streams that fell silent last keep the times of their evicted messages.
 * - A retired stream is forgotten when newer ones have taken the memory for ended processes.
 * - If the share `members` is full, streams lose their counters, and then the oldest is forgotten.
 * - A forgotten stream leaves its position behind for a while, and goes on from there.
 * - The latest forgotten streams are named to each neighbor, as samples of all earlier ones. A
 *   neighbor that has missed a sample reports a gap of unknown size, and passes the samples on.
 * - A neighbor that was cut off from only some members may have the samples, and lack an earlier
 *   stream. So it also reports that gap if a stream from its time away can no longer be named.
 * - A neighbor that wants the history is owed all streams that are younger than the retention, and
 *   so it hears of them or of their samples, even if their messages are gone.
 * - When a position is lost too, messages that the reader may have had become a gap (`Doubt`).
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import { clockToleranceMs } from '../clock.js';
import type { Delivery } from '../delivery/delivery.js';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import type { Start } from '../link/start-time.js';
import { Charge, type Share } from '../memory/budget.js';
import {
  type Forgot,
  parseStreamKey,
  type Sample,
  type StreamKey,
  streamKeyOf,
} from '../wire/stream-message.js';
import { MissedStreams, type Progress, type StreamEnd, samplesMax } from './missed-streams.js';
import type { Retention } from './retention.js';
import type { Schedule } from './schedule.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import { type KnownStream, Source, type SourceParts } from './source.js';
import { type Doubt, noDoubt, type SavedPosition, Stream } from './stream.js';

interface TableParts extends SourceParts {
  readonly senders: Senders;
  readonly schedule: Schedule;
  readonly retention: Retention;
  readonly delivery: Delivery;
}

/** The messages up to its end were delivered, reported or not owed. */
interface Forgotten extends StreamEnd {
  /** A peer has this only if it has read the stream itself. */
  readonly position?: SavedPosition | undefined;
  /** No member lacked anything of it, so no neighbor is told of it. */
  readonly wasRetired?: boolean;
}

/** The history waits, so that a program can still subscribe when its peer has joined. */
export const historyDelayMs = 1_000;
/** No known member lacks a retired stream, so a few samples of them are enough. */
const retiredSamplesMax = 4;
/** While streams change, one pass over the table weighs them after this many milliseconds. */
const weighMs = 2_000;
/** The memory of a stream without its counters, of a forgotten one, and of its counter. */
const overheadBytes = { known: 3_500, forgotten: 600, counter: 200 };

export class StreamTable {
  /** The stream that changed longest ago comes first. */
  private readonly known: BoundedMap<StreamKey, KnownStream>;
  /** The known streams that are not retired (`Retirement`). */
  private readonly unretired = new Set<KnownStream>();
  private readonly forgotten: BoundedMap<StreamKey, Forgotten>;
  private readonly missed: MissedStreams;
  /** Invariant: this is set while any stream is missed. */
  private readonly missedTimer: Timer;
  /** The newest sample that was passed on. Without its name, only this time stops a circle. */
  private passedOnMs = Number.NEGATIVE_INFINITY;
  /** The time of the newest stream that a member may lack, and that is not even a sample. */
  private unnamedMs = Number.NEGATIVE_INFINITY;
  private doubt = noDoubt;
  private newest: Stream | undefined;
  private readsFromMs: number | undefined;
  private readonly weighTimer: Timer;
  private readonly charge: Charge;
  private readonly peer: HostContext;

  constructor(
    private readonly parts: TableParts,
    share: Share,
  ) {
    this.peer = parts.peer;
    const { limits, timers } = parts.peer;
    this.known = new BoundedMap(limits.streamsMax, (one) => this.forget(one));
    this.forgotten = new BoundedMap(limits.forgottenStreamsMax, (entry) => {
      this.doubt = widest(this.doubt, entry.position?.doubt ?? noDoubt);
      if (!entry.wasRetired) this.unnamedMs = Math.max(this.unnamedMs, entry.activeMs);
    });
    this.missed = new MissedStreams(parts.peer, parts.absent);
    this.missedTimer = timers.create(() => this.checkMissed());
    this.weighTimer = timers.create(() => this.weigh());
    this.charge = new Charge(share);
    // Each weighing counts all streams anew.
    share.owners.push(() => this.charge.bytes);
  }

  get byKey(): ReadonlyMap<StreamKey, KnownStream> {
    return this.known;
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
    this.weighSoon();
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
    const { settings } = this.peer;
    const position = this.forgotten.get(key)?.position;
    this.forgotten.delete(key);
    const doubt = position?.isGapExact ? noDoubt : this.doubt;
    const reader = position?.reader ?? this.parts.delivery.newReader(author);
    const stream = new Stream(this.peer, author, run, { kind: 'read', reader, doubt });
    this.readsFromMs ??= this.nowMs + (settings.wantsHistory ? historyDelayMs : 0);
    const source = new Source(this.parts, stream, this.readsFromMs, () => this.changed(stream));
    const known = { stream, source };
    this.known.set(key, known);
    this.unretired.add(known);
    this.weighSoon();
    if (position === undefined) return known;
    stream.restore(position);
    this.changed(stream);
    return known;
  }

  /** The log of a stream or of its copy has other messages. */
  changed(stream: Stream): void {
    const known = this.known.get(stream.key);
    if (stream.kind === 'copy') return known?.source.olderChanged();
    if (known !== undefined) this.markNewest(known);
    this.parts.schedule.changed(stream, known?.source);
  }

  private markNewest(known: KnownStream): void {
    const { stream } = known;
    this.weighSoon();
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

  /** A new neighbor hears of the newest streams at once, and later of all that it is owed. */
  announce(sender: Sender): void {
    const isHistory = (activeMs: number) => sender.link.wantsHistory && this.isUnexpired(activeMs);
    const isOwed = ({ facts: { activeMs } }: Stream) =>
      activeMs >= (sender.link.start as Start).earliestMs || isHistory(activeMs);
    const isNamed = (one: KnownStream) => this.unretired.has(one) || isOwed(one.stream);
    const all = oldestFirst(this.values().filter(isNamed));
    const retired = this.values().filter((one) => !isNamed(one));
    for (const stream of all.splice(-this.peer.limits.announcedStreamsMax))
      sender.notes.sendSoon(stream);
    sender.notes.announceLater(all.filter(isOwed));
    // A neighbor that is too young for the other streams may meet a peer that is not.
    const omitted = all.filter((stream) => !isOwed(stream)).slice(-samplesMax);
    omitted.push(...oldestFirst(retired).slice(-retiredSamplesMax));
    const forgotten = [...this.forgotten].filter(
      ([, one]) => !one.wasRetired || isHistory(one.activeMs),
    );
    this.tell(sender, [...forgotten, ...omitted.map(sampleOf)]);
    this.passedOnMs = -Infinity;
    if (this.unnamedMs < (sender.link.start as Start).earliestMs) return;
    const unnamedAgeMs = Math.floor(this.nowMs - this.unnamedMs);
    sender.link.send({ type: 'forgot', streams: [], unnamedAgeMs });
  }

  /**
   * Answers a request for a stream that this peer has forgotten since its last note. The neighbor
   * must not wait for it. It gets the sample too, since it may have been unknown at the retirement.
   */
  refuse(sender: Sender, key: StreamKey): void {
    const entry = this.forgotten.get(key);
    sender.link.send({ type: 'notes', notes: [[key, 0, 0, true]] });
    if (entry?.wasRetired) this.tell(sender, [[key, entry]]);
  }

  /** The newest streams without messages in which none of these neighbors has a position yet. */
  unknownTo(senders: readonly Sender[]): Stream[] {
    return oldestFirst(this.active())
      .slice(-this.peer.limits.announcedStreamsMax)
      .filter(({ log }) => log.isEmpty && log.next > 1)
      .filter((stream) => !senders.some(({ held }) => held.get(stream)));
  }

  /**
   * What only this peer knows is forgotten when it leaves. The members that have joined lately have
   * not heard of the retired streams, but must be able to tell a newcomer that history is missing.
   */
  leave(staying: readonly Sender[]): void {
    const samples = this.unknownTo(staying).map(sampleOf);
    const retired = this.values().filter((one) => !this.unretired.has(one));
    const forgotten = [...this.forgotten].filter(([, { wasRetired }]) => wasRetired);
    for (const sender of staying) {
      const startMs = sender.link.start?.earliestMs ?? -Infinity;
      const isNews = ([, { activeMs }]: [StreamKey, Forgotten]) =>
        activeMs < startMs && this.isUnexpired(activeMs);
      this.tell(sender, retired.map(({ stream }) => sampleOf(stream)).filter(isNews));
      this.tell(sender, forgotten.filter(isNews));
      this.tell(sender, samples);
    }
  }

  /** Whether a message of that time belongs to the history. */
  private isUnexpired(publishedMs: number): boolean {
    return publishedMs > this.nowMs - this.peer.settings.retentionMs;
  }

  private tell({ link }: Sender, all: readonly (readonly [StreamKey, StreamEnd])[]): void {
    const { start } = link;
    if (start === undefined) return;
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

  private weighSoon(): void {
    if (!this.weighTimer.isSet) this.weighTimer.after(weighMs);
  }

  /** A log that has batches changes without notice when they are evicted. */
  private weigh(): void {
    if (this.values().some(({ stream }) => !stream.log.isEmpty)) this.weighSoon();
    this.condense();
    this.forgetRetired();
    this.makeRoom();
  }

  /** The member list has the other half of the memory for ended processes. */
  private forgetRetired(): void {
    const retired = this.values().filter((one) => !this.unretired.has(one));
    let roomBytes = this.peer.limits.endedBytesMax / 2;
    for (const known of retired.reverse()) {
      // The counters of retained messages must not cost a newcomer the history of other authors.
      roomBytes -= known.stream.log.isEmpty ? memoryOf(known) : overheadBytes.known;
      if (roomBytes < 0) this.forget(known);
    }
  }

  private makeRoom(): void {
    const { charge } = this;
    const { senders } = this.parts;
    let bytes = this.values().reduce((sum, one) => sum + memoryOf(one), 0);
    for (const { position } of this.forgotten.values())
      bytes += overheadBytes.forgotten + overheadBytes.counter * (position?.past.totals?.size ?? 0);
    charge.set(bytes);
    const shrink = (change: (known: KnownStream) => void, keptCount: number) => {
      for (const known of this.values().slice(0, Math.max(0, this.known.size - keptCount))) {
        if (!charge.share.isOverfull()) return;
        bytes -= memoryOf(known);
        change(known);
        bytes += this.known.has(known.stream.key) ? memoryOf(known) : overheadBytes.forgotten;
        charge.set(bytes);
      }
    };
    shrink(({ stream }) => stream.log.dropCounters(), 0);
    shrink((known) => this.forget(known), senders.all.length);
  }

  private condense(): void {
    if (this.known.size <= this.peer.limits.detailedStreamsMax) return;
    const silent = oldestFirst(this.values().filter(({ stream }) => stream.log.isEmpty));
    for (const { log } of silent.slice(0, -this.peer.limits.detailedStreamsMax)) log.condense();
  }

  private forget(known: KnownStream): void {
    const { stream, source } = known;
    const wasRetired = !this.unretired.delete(known);
    const { key, log } = stream;
    const { activeMs, acknowledged } = stream.facts;
    this.known.delete(key);
    const { next } = log;
    // The neighbor that has named the last messages may have left since.
    const last = Math.max(source.knownLast, acknowledged, stream.position.next - 1);
    if (last > 0 && last >= next) this.miss(key, { last, activeMs: this.nowMs }, true);
    source.release();
    stream.stop();
    // The batches would keep the whole log in memory until they expire.
    if (wasRetired) log.dropBatches();
    this.parts.retention.dropped();
    if (wasRetired || log.counterCount > this.peer.limits.passedTopicsMax) log.dropCounters();
    const entry = { last: next - 1, activeMs, position: stream.save(), wasRetired };
    if (next > 0) this.forgotten.setNewest(key, entry);
    for (const sender of this.parts.senders.all) {
      sender.forget(stream);
      if (!wasRetired && (sender.held.get(stream)?.last ?? 0) < entry.last)
        this.tell(sender, [[key, entry]]);
    }
  }

  /** A neighbor can no longer serve these streams. */
  receiveSamples(link: Link, { streams, unnamedAgeMs = Infinity }: Forgot): void {
    const { selfId, settings } = this.peer;
    if (this.nowMs - unnamedAgeMs > (link.silentSinceMs ?? Infinity)) {
      this.missed.addUnnamed();
      this.checkMissedSoon();
    }
    for (const [key, last, ageMs, isSinceStart] of streams) {
      const author = parseStreamKey(key)?.author;
      if (author === undefined || this.accountsFor(key, last)) continue;
      const activeMs = this.nowMs - ageMs;
      const isOwed = isSinceStart || (settings.wantsHistory && this.isUnexpired(activeMs));
      this.miss(key, { last, activeMs }, isOwed && author !== selfId);
    }
  }

  private miss(key: StreamKey, end: StreamEnd, isOwed: boolean): void {
    this.missed.add(key, end, isOwed);
    this.checkMissedSoon();
  }

  private checkMissedSoon(): void {
    if (!this.missedTimer.isSet) this.missedTimer.after(this.peer.limits.stallMs);
  }

  private checkMissed(): void {
    const { lost, hasLostTrack } = this.missed.takeLost((key, last) =>
      this.accountsFor(key, last) ? undefined : this.progressIn(key),
    );
    if (!this.missed.isEmpty) this.checkMissedSoon();
    this.giveUp(lost);
    if (hasLostTrack) this.parts.delivery.gaps.lostTrack();
  }

  /** Whether the messages up to this one were delivered, reported or not owed. */
  private accountsFor(key: StreamKey, last: number): boolean {
    const next = this.known.get(key)?.stream.position.next ?? 0;
    return last < next || last <= (this.forgotten.get(key)?.last ?? 0);
  }

  private progressIn(key: StreamKey): Progress {
    const { stream, source } = this.known.get(key) ?? {};
    return { next: stream?.position.next ?? 0, offeredLast: source?.knownLast ?? 0 };
  }

  /** These streams will not come, so the other neighbors must hear of them too. */
  private giveUp(lost: readonly (readonly [StreamKey, StreamEnd])[]): void {
    for (const [key, { last, activeMs }] of lost) {
      const position = this.forgotten.get(key)?.position;
      this.forgotten.setNewest(key, { last, activeMs, position });
    }
    const newestMs = Math.max(...lost.map(([, { activeMs }]) => activeMs));
    // A sample that is still among the forgotten streams is not given up twice.
    if (newestMs <= Math.min(this.passedOnMs, this.unnamedMs) + clockToleranceMs) return;
    this.passedOnMs = Math.max(this.passedOnMs, newestMs);
    for (const sender of this.parts.senders.all) this.tell(sender, lost);
  }

  private get nowMs(): number {
    return this.peer.runtime.monotonicMs();
  }
}

function memoryOf({ stream }: KnownStream): number {
  return overheadBytes.known + overheadBytes.counter * stream.log.counterCount;
}

function oldestFirst(all: readonly KnownStream[]): Stream[] {
  return all.map(({ stream }) => stream).sort((a, b) => a.facts.activeMs - b.facts.activeMs);
}

function sampleOf({ key, log, facts }: Stream): [StreamKey, Forgotten] {
  return [key, { last: log.next - 1, activeMs: facts.activeMs }];
}

function widest(a: Doubt, b: Doubt): Doubt {
  return { sentAt: Math.max(a.sentAt, b.sentAt), untilMs: Math.max(a.untilMs, b.untilMs) };
}
