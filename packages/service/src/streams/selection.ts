/**
 * Chooses which messages of this peer a neighbor in a mesh gets. The others are left out, and the
 * neighbor is told in `pass` frames how far the stream has come and on which topics. Such a frame
 * waits for the next wanted message or the next tick, so a message costs only its subscribers.
 *
 * The neighbor may have subscribed since this peer has last heard of it. So each frame names the
 * version of the topics by which it was chosen, and outlines the topics of its messages. The
 * neighbor asks for them again only if a newer subscription may match.
 */

import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import { type Frame, frameOf, type Pass } from '../wire/stream-message.js';
import {
  countedTopicsOf,
  isPrefix,
  type Outline,
  outlineOf,
  recentTopicsMax,
  roomIn,
} from '../wire/topic-outline.js';
import type { Totals } from '../wire/totals.js';
import type { Agenda } from './agenda.js';
import type { DataFrames } from './data-frames.js';
import { PassCounts } from './pass-counts.js';
import type { Retention } from './retention.js';
import type { Stream } from './stream.js';
import { countsOf, type Stored } from './stream-log.js';

interface SelectionParts {
  readonly peer: HostContext;
  readonly topicLists: TopicLists;
  readonly frames: DataFrames;
  readonly agenda: Agenda;
  readonly retention: Retention;
}

/** The messages that were left out since the last frame. */
interface LeftOut {
  readonly from: number;
  readonly version: number;
  readonly firstMs: number;
  readonly offset: number;
  last: Stored;
  /** How often a batch had a topic that the stream's totals do not count. */
  uncountedTopics: number;
}

/** Long outlines are costly, so they end when the neighbor's topics have rested for this time. */
const detailMs = 1_000;

export class Selection {
  /** A keeper gets whole batches for as long as `Copies` needs it. */
  private role: 'subscriber' | 'keeper' = 'subscriber';
  /** Any neighbor gets whole batches until this time, if it has asked or holds a copy. */
  private wholeUntilMs: number | undefined;
  /**
   * When the next `pass` frame leaves:
   * - `later`: with the next wanted message, or at the next tick.
   * - `position`: at once, if messages were left out.
   * - `counts`: at once, and with the counts, however many they are. Only such a frame ends this.
   */
  private due: 'later' | 'position' | 'counts' = 'later';
  /** Invariant: these messages end at the sender's cursor, and no frame has named them. */
  private leftOut: LeftOut | undefined;
  /** These span the left-out messages since the neighbor was last known to be past all of them. */
  private readonly doubted = { first: 0, last: 0 };
  /** After a frame without counts, the neighbor waits for them, so all batches must be counted. */
  private lastPass: 'counted' | 'uncounted' = 'counted';
  private readonly counts: PassCounts;
  /**
   * These states follow each other: all outlines were `exact`, one had to be `cut`, and one was
   * `misleading`, since the neighbor has asked again after it.
   */
  private outlines: 'exact' | 'cut' | 'misleading' = 'exact';
  private detailedUntilMs = Number.NEGATIVE_INFINITY;
  /** The last topic that the neighbor has wanted, and the revision of all members' topics then. */
  private wantedTopic: string | undefined;
  private wantedRevision = 0;
  /** Invariant: once the neighbor has wanted a message, this stays true. */
  private hasWanted = false;

  constructor(
    private readonly parts: SelectionParts,
    private readonly link: Link,
    readonly stream: Stream,
  ) {
    this.counts = new PassCounts(parts.peer.limits, stream.log);
  }

  /** The first message that was left out, and that no frame has named yet. */
  get leftOutFrom(): number | undefined {
    return this.leftOut?.from;
  }

  /** A neighbor that asks again discards all later frames too, so it may need these once more. */
  get mayAskFrom(): number {
    const { doubted, heldLast } = this;
    const isOpen = doubted.last > heldLast && this.isInterested;
    return isOpen ? Math.max(doubted.first, heldLast + 1) : Infinity;
  }

  private get heldLast(): number {
    return this.link.holdings.streams.get(this.stream)?.last ?? 0;
  }

  /** Whether a `pass` frame is due sooner or later. */
  get hasWork(): boolean {
    return this.leftOut !== undefined || this.lastPass === 'uncounted';
  }

  assign(role: Selection['role']): void {
    this.role = role;
  }

  sendWholeUntil(ms: number): void {
    this.wholeUntilMs = Math.max(this.wholeUntilMs ?? ms, ms);
  }

  /** The neighbor's position has changed in another way than by this object. */
  reset(): void {
    this.leftOut = undefined;
    this.forgetTotals();
  }

  forgetTotals(): void {
    this.counts.forgetTotals();
  }

  /** A short outline may have seemed to match a new subscription. */
  askedAgain(): void {
    if (this.outlines === 'cut') this.outlines = 'misleading';
  }

  topicsChanged(): void {
    if (this.outlines === 'misleading') this.detailedUntilMs = this.nowMs + detailMs;
  }

  /** The next frame does not wait for the tick. */
  hurry(): void {
    if (this.due === 'later') this.due = 'position';
  }

  tick(): void {
    if (this.hasWork) this.due = 'counts';
    else if (this.due === 'counts') this.due = 'position';
  }

  readonly isWanted = (topic: string): boolean =>
    this.parts.topicLists.subscribes(this.link.neighbor.id, topic);

  /** Chooses how much of the next batch the neighbor gets. */
  chooseShare({ topics, header }: Stored): 'all' | 'some' | 'none' {
    const { revision } = this.parts.topicLists.index;
    if (topics === this.wantedTopic && revision === this.wantedRevision) return 'all';
    // A numbered line is also flooded as gossip, so the neighbor has them anyway.
    if (this.version === undefined || !header.startsWith('Batch')) return 'all';
    const all = typeof topics === 'string' ? [topics] : [...topics.keys()];
    const firstWanted = all.findIndex(this.isWanted);
    if (firstWanted >= 0) this.hasWanted = true;
    this.wantedTopic = all[firstWanted];
    this.wantedRevision = revision;
    const wantsAll = firstWanted === 0 && all.slice(1).every(this.isWanted);
    if (wantsAll || this.role === 'keeper') return 'all';
    if (this.wholeUntilMs !== undefined) {
      if (this.nowMs < this.wholeUntilMs) return 'all';
      // A relay that still needs all batches learns of their end only from a frame.
      this.wholeUntilMs = undefined;
      this.hurry();
    }
    return firstWanted >= 0 ? 'some' : 'none';
  }

  /** Whether the neighbor has wanted messages of this peer, or has topics that it may want. */
  get isInterested(): boolean {
    if (this.hasWanted || this.version === undefined) return true;
    return this.parts.topicLists.hasTopics(this.link.neighbor.id);
  }

  sentWhole(stored: Stored): void {
    if (this.lastPass === 'uncounted') this.count(stored);
  }

  leaveOut(stored: Stored): void {
    const { first: from, publishedMs: firstMs, offset } = stored;
    this.leftOut ??= {
      from,
      version: this.version as number,
      firstMs,
      offset,
      last: stored,
      uncountedTopics: 0,
    };
    this.leftOut.last = stored;
    const { doubted } = this;
    if (doubted.last <= this.heldLast || doubted.first < this.stream.log.first)
      doubted.first = from;
    doubted.last = stored.last;
    this.count(stored);
  }

  /** Messages that the neighbor may ask for again must not wait until they are evicted. */
  get isDue(): boolean {
    const { leftOut, due } = this;
    if (leftOut === undefined) return due === 'counts' && this.lastPass === 'uncounted';
    const isLong = leftOut.last.offset - leftOut.offset > this.parts.retention.sizeBytes / 16;
    // After a crash of this peer, the others must still know the topics that the neighbor lacks.
    const isVaried = leftOut.uncountedTopics > recentTopicsMax / 2 && this.isInterested;
    return due !== 'later' || isLong || isVaried;
  }

  /**
   * Tells what the neighbor has yet to hear about the messages before `next`.
   * @param excerpt has the wanted messages of the one batch that is left out.
   */
  tell(next: number, excerpt?: Buffer): Frame {
    const { leftOut, counts, due, nowMs } = this;
    const { key } = this.stream;
    // Beside an excerpt, a frame has no room for many counts.
    const isCounted =
      (due === 'counts' && !excerpt) || counts.topicCount <= this.parts.peer.limits.passedTopicsMax;
    const pass: { -readonly [Name in keyof Pass]: Pass[Name] } = {
      type: 'pass',
      stream: key,
      from: leftOut?.from ?? next,
      next,
      version: leftOut?.version ?? 0,
      firstAgeMs: Math.floor(nowMs - (leftOut?.firstMs ?? nowMs)),
      ageMs: Math.floor(nowMs - (leftOut?.last.publishedMs ?? nowMs)),
      proof: excerpt ? undefined : leftOut?.last.header,
      ...(isCounted && counts.take(next)),
    };
    if (countedTopicsOf(pass) === undefined) pass.topics = this.outlineFor(pass, excerpt?.length);
    this.leftOut = undefined;
    // A neighbor that is catching up must also hear of the messages that are left out after these.
    const rest = due !== 'later' && next < this.stream.log.next ? 'position' : 'later';
    if (isCounted || due === 'position') this.due = rest;
    this.lastPass = isCounted ? 'counted' : 'uncounted';
    return frameOf(pass, excerpt);
  }

  private outlineFor(pass: Pass, excerptBytes = 0): Outline {
    const { from, next } = pass;
    const short = this.parts.frames.outlineOf(this.stream.log, from, next);
    if (!short.some(isPrefix)) return short;
    this.parts.agenda.tellPosition(next);
    if (this.outlines === 'exact') this.outlines = 'cut';
    if (this.nowMs >= this.detailedUntilMs) return short;
    const topics = this.stream.log.topicsIn(from, next);
    return outlineOf(topics, recentTopicsMax, roomIn(pass) - excerptBytes);
  }

  private count(stored: Stored): void {
    const { countedTopicsMax } = this.parts.peer.limits;
    const totals = this.stream.log.totals as Totals;
    const { leftOut } = this;
    if (leftOut !== undefined && totals.size >= countedTopicsMax)
      for (const [topic] of countsOf(stored)) if (!totals.has(topic)) leftOut.uncountedTopics += 1;
    this.counts.add(stored);
  }

  private get version(): number | undefined {
    return this.parts.topicLists.versionOf(this.link);
  }

  private get nowMs(): number {
    return this.parts.peer.runtime.monotonicMs();
  }
}
