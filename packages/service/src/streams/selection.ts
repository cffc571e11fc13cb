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
import { type Frame, frameOf, type Pass } from '../wire/stream-message.js';
import { type Interests, wants } from './interests.js';
import type { Stream } from './stream.js';
import { countsOf, type Stored } from './stream-log.js';
import {
  countedTopicsOf,
  isPrefix,
  type Outline,
  outlineOf,
  recentTopicsMax,
  roomIn,
} from './topic-outline.js';
import { add, type Totals } from './totals.js';

/** The messages that were left out since the last frame. */
interface Untold {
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
  /** The neighbor gets whole batches while it is a keeper, and until a time if it has asked. */
  isKeeper = false;
  wholeUntilMs = Number.NEGATIVE_INFINITY;
  /** Whether an outline had to be cut, and whether the neighbor has asked again since. */
  private outlines: 'exact' | 'cut' | 'misleading' = 'exact';
  private detailedUntilMs = Number.NEGATIVE_INFINITY;
  private hasWantedAny = false;
  /** Only this class changes what the neighbor has not been told. */
  untold: Untold | undefined;
  /** The messages that the neighbor has yet to count. Without these it needs the totals. */
  private counts: { readonly since: number; readonly topics: Totals } | undefined;
  private hasTotals = false;
  /** The last frame had no counts. */
  private isOpen = false;
  private isUrgent = false;
  /** The counts are due too. */
  private isTick = false;
  /** The last topic that the neighbor has wanted, and the revision of all members' topics then. */
  private wantedTopic: string | undefined;
  private wantedRevision = 0;
  /** Whether a `pass` frame is due sooner or later. */
  hasWork = false;

  constructor(
    private readonly context: HostContext,
    private readonly subscriptions: Interests,
    private readonly link: Link,
    readonly stream: Stream,
    private readonly shortOutlineOf: (from: number, next: number) => Outline,
  ) {}

  /** The neighbor's position has changed in another way than by this object. */
  reset(): void {
    this.untold = undefined;
    this.hasWork = this.isOpen;
    this.forgetTotals();
  }

  forgetTotals(): void {
    this.counts = undefined;
    this.hasTotals = false;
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
    this.isUrgent = true;
  }

  tick(): void {
    this.isTick = this.hasWork;
  }

  /** Whether the neighbor would be sent a message on this topic. */
  mayWant(topic: string): boolean {
    const isWhole = this.isKeeper || this.nowMs < this.wholeUntilMs;
    return isWhole || this.version === undefined || this.isWanted(topic);
  }

  readonly isWanted = (topic: string): boolean => wants(this.subscriptions, this.link, topic);

  shareOf({ topics, header }: Stored): 'all' | 'some' | 'none' {
    const { revision } = this.subscriptions.index;
    if (topics === this.wantedTopic && revision === this.wantedRevision) return 'all';
    // Other lines than `Batch` are flooded for old nodes, so the neighbor has them anyway.
    if (this.version === undefined || !header.startsWith('Batch')) return 'all';
    const all = typeof topics === 'string' ? [topics] : [...topics.keys()];
    const firstWanted = all.findIndex(this.isWanted);
    this.hasWantedAny ||= firstWanted >= 0;
    this.wantedTopic = all[firstWanted];
    this.wantedRevision = revision;
    if (this.isKeeper || (firstWanted === 0 && all.slice(1).every(this.isWanted))) return 'all';
    if (this.wholeUntilMs > Number.NEGATIVE_INFINITY) {
      if (this.nowMs < this.wholeUntilMs) return 'all';
      // A relay that still needs all batches learns of their end only from a frame.
      this.wholeUntilMs = Number.NEGATIVE_INFINITY;
      this.hurry();
    }
    return firstWanted >= 0 ? 'some' : 'none';
  }

  /** Whether the neighbor has wanted messages of this peer, or has topics that it may want. */
  get interest(): 'shown' | 'possible' | 'none' {
    if (this.hasWantedAny || this.version === undefined) return 'shown';
    return this.subscriptions.hasTopics(this.link.neighbor.id) ? 'possible' : 'none';
  }

  sentWhole(stored: Stored): void {
    if (this.isOpen) this.count(stored);
  }

  leaveOut(stored: Stored): void {
    const { first: from, publishedMs: firstMs, offset } = stored;
    this.untold ??= {
      from,
      version: this.version as number,
      firstMs,
      offset,
      last: stored,
      uncountedTopics: 0,
    };
    this.untold.last = stored;
    this.hasWork = true;
    this.count(stored);
  }

  /** Messages that the neighbor may ask for again must not wait until they are evicted. */
  get isDue(): boolean {
    const { untold, isTick } = this;
    if (untold === undefined) return isTick && this.isOpen;
    const isLong = untold.last.offset - untold.offset > this.stream.retentionBytes / 16;
    // After a crash of this peer, the others must still know the topics that the neighbor lacks.
    const isVaried = untold.uncountedTopics > recentTopicsMax / 2 && this.interest !== 'none';
    return isTick || this.isUrgent || isLong || isVaried;
  }

  /**
   * Tells what the neighbor has yet to hear about the messages before `next`.
   * @param excerpt has the wanted messages of the one batch that is left out.
   */
  tell(next: number, excerpt?: Buffer): Frame {
    const { untold, counts, hasTotals, isTick, nowMs } = this;
    const { key, log } = this.stream;
    const topicCount = (hasTotals ? counts?.topics.size : log.totals?.size) ?? 0;
    // Beside an excerpt, a frame has no room for many counts.
    const isCounted = (isTick && !excerpt) || topicCount <= this.context.limits.passedTopicsMax;
    const pass: { -readonly [Name in keyof Pass]: Pass[Name] } = {
      type: 'pass',
      stream: key,
      from: untold?.from ?? next,
      next,
      version: untold?.version ?? 0,
      firstAgeMs: Math.floor(nowMs - (untold?.firstMs ?? nowMs)),
      ageMs: Math.floor(nowMs - (untold?.last.publishedMs ?? nowMs)),
      proof: excerpt ? undefined : untold?.last.header,
      ...(isCounted && !hasTotals && { totals: [...(log.pastOf(next).totals ?? [])] }),
      ...(isCounted && hasTotals && { since: counts?.since, counts: [...(counts?.topics ?? [])] }),
    };
    if (countedTopicsOf(pass) === undefined) pass.topics = this.outlineFor(pass, excerpt?.length);
    this.untold = undefined;
    this.isUrgent = false;
    this.isTick &&= !isCounted;
    this.isOpen = !isCounted;
    this.hasWork = this.isOpen;
    this.hasTotals ||= isCounted;
    if (isCounted) this.counts = undefined;
    return frameOf(pass, excerpt);
  }

  private outlineFor(pass: Pass, excerptBytes = 0): Outline {
    const { from, next } = pass;
    const short = this.shortOutlineOf(from, next);
    if (!short.some(isPrefix)) return short;
    if (this.outlines === 'exact') this.outlines = 'cut';
    if (this.nowMs >= this.detailedUntilMs) return short;
    const topics = this.stream.log.topicsIn(from, next);
    return outlineOf(topics, recentTopicsMax, roomIn(pass) - excerptBytes);
  }

  private count(stored: Stored): void {
    const { countedTopicsMax, passedTopicsMax } = this.context.limits;
    const totals = this.stream.log.totals as Totals;
    const { untold } = this;
    if (untold !== undefined && totals.size >= countedTopicsMax)
      for (const [topic] of countsOf(stored)) if (!totals.has(topic)) untold.uncountedTopics += 1;
    if (!this.hasTotals) return;
    this.counts ??= { since: stored.first, topics: new Map() };
    const { topics } = this.counts;
    for (const [topic, number] of countsOf(stored))
      if (totals.has(topic)) add(topics, topic, number);
    // Once most topics have a count, the totals are hardly longer, and need no further counting.
    if (topics.size > Math.max(passedTopicsMax, 0.75 * totals.size)) this.forgetTotals();
  }

  private get version(): number | undefined {
    return this.link.can.select ? this.subscriptions.versionOf(this.link) : undefined;
  }

  private get nowMs(): number {
    return this.context.runtime.monotonicMs();
  }
}
