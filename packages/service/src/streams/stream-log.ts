/**
 * The batches of one stream that a peer retains, without a hole between them. The log is also the
 * send buffer: each neighbor has a position in it.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Skipped } from '../delivery/gaps.js';
import { invariant } from '../invariant.js';
import type { ServiceLimits } from '../limits.js';
import type { Batch } from '../wire/batch.js';
import type { Pass, StreamKey } from '../wire/stream-message.js';
import { anyTopic, type Outline, PastTopics } from '../wire/topic-outline.js';
import { add, type Counts, difference, subtract, sumOf, type Totals } from '../wire/totals.js';
import {
  addSpan,
  emptyPast,
  joined,
  type Mark,
  type Past,
  type Span,
  spanFor,
  unknownPast,
} from './past.js';
import type { Ring } from './ring.js';

export interface NewBatch {
  readonly last: number;
  readonly header: string;
  /** The topic of all its messages from the log's end on, or the number on each topic. */
  readonly topics: string | Totals;
  /** When it was published, by this peer's monotonic clock. */
  readonly publishedMs: number;
  readonly refused: readonly number[] | undefined;
}

/**
 * Each field that changes has one writer. The log sets `log`, `Sender` counts the `readers`,
 * `DataFrames` uses up the `headroom`, `OwnStream` sets `onSent`, and `Retention` writes the rest.
 */
export interface Stored extends NewBatch {
  log: StreamLog;
  /** The batch may begin before `first`, if the log had those messages already. */
  readonly first: number;
  /** Where the retention has its bytes, how many they are, and since when. */
  ring: Ring;
  position: number;
  readonly size: number;
  readonly storedMs: number;
  /** The bytes that the log had taken before this batch. */
  readonly offset: number;
  /** The neighbors that have been sent only a part of it. For them, its bytes outlast eviction. */
  readers: number;
  rescued: Buffer | undefined;
  /** So many bytes before it in the ring are free for the head of a frame. */
  headroom: number;
  /** The memory with which the retention charges it. */
  cost: number;
  /** This is told the share of the batch that a neighbor has just acknowledged. */
  onSent: ((before: number, after: number) => void) | undefined;
}

/** Messages that the author has left out, all or some of them. The fields are those of `Pass`. */
export interface Passed extends Pick<Pass, 'next' | 'proof' | 'totals' | 'counts' | 'since'> {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly topics: Outline;
  readonly version: number;
}

/**
 * Why a log lacks the messages before its first one:
 * - `unread`: this peer has begun after them, or has skipped them.
 * - `passed`: it has done without them, and their author may still have them.
 * - `evicted`: it has dropped them, or their author has, so it does not fetch them again.
 */
type Absence = 'unread' | 'passed' | 'evicted';

export class StreamLog {
  /** The next message. Invariant: this only grows, and is 0 until the beginning is known. */
  next = 0;
  /**
   * These count the messages before `next`, or before `open.first`. They are undefined if a count
   * is missing.
   */
  totals: Totals | undefined;
  /** The author has yet to count the messages from `first` on. These of them have arrived. */
  open: { readonly first: number; readonly arrived: Totals; readonly version: number } | undefined;
  /** The bytes that the log has taken so far. */
  offset = 0;
  private absence: Absence = 'unread';
  /** Invariant: these hold all messages from `first` to before `next`. */
  private batches = new Fifo<Stored>();
  /** Invariant: these cover all messages before `first`. */
  private spans: Span[] = [];
  private pastTopics = new PastTopics();

  constructor(
    private readonly limits: ServiceLimits,
    readonly key: StreamKey,
  ) {}

  /** The number of the oldest message that is retained, or `next`. */
  get first(): number {
    return this.batches.at(0)?.first ?? this.next;
  }

  get before(): Absence {
    return this.absence;
  }

  /** A neighbor has said that the author no longer has the messages before the log. */
  giveUpOlder(absence: 'unread' | 'evicted'): void {
    if (this.absence !== 'evicted') this.absence = absence;
  }

  /** Drops all batches, and goes on at another number. */
  restart(next: number, { marks = [], isPassed, skipped, ...past }: Past, beganMs = -Infinity) {
    this.evictUpTo(this.next);
    const { from = next, topics = [], firstMs = -Infinity } = skipped ?? {};
    if (from > this.next) this.pastTopics.add('*', Math.min(from, next) - 1);
    for (const entry of topics) this.pastTopics.add(entry, next - 1);
    let sinceMs = from > this.next ? beganMs : Math.max(beganMs, firstMs);
    for (const { next: border, totals, lastMs, nextMs } of marks) {
      if (border < this.next || border >= next) continue;
      this.skipTo(border, { totals, lastMs, proof: undefined }, sinceMs);
      sinceMs = nextMs;
    }
    this.skipTo(next, past, sinceMs);
    if (isPassed) this.absence = 'passed';
    else if (this.absence === 'passed') this.absence = 'unread';
  }

  /** Drops all batches, and goes on after messages that were not sent or not all sent. */
  pass(passed: Passed, arrived: Counts = []): void {
    const { next, totals, firstMs, lastMs, proof, version } = passed;
    const counts = passed.since === (this.open?.first ?? this.next) ? passed.counts : undefined;
    const told = totals && new Map(totals);
    if (next > this.next) {
      this.evictUpTo(this.next);
      const span = spanFor(this.spans, this.next, firstMs, this.limits.pastSpansMax, lastMs);
      span.proof = proof;
      for (const entry of passed.topics) this.pastTopics.add(entry, next - 1);
      const added = this.open ? undefined : (counts ?? difference(told, this.totals, Infinity));
      if (added === undefined) span.totals = undefined;
      for (const [topic, number] of added ?? []) if (span.totals) add(span.totals, topic, number);
      this.absence = 'passed';
    }
    this.totals = told ?? this.totals;
    const isCounted = totals !== undefined || counts !== undefined;
    this.open = isCounted
      ? undefined
      : (this.open ?? { first: this.next, arrived: new Map(), version });
    this.countAll(isCounted ? (counts ?? []) : arrived);
    this.next = next;
  }

  /** The messages up to a later position. */
  skippedUpTo(next: number, { totals, lastMs, proof, skipped }: Past): Skipped {
    const { first = this.next, arrived = [], version } = this.open ?? {};
    const counts = difference(totals, this.totals, next - first);
    const count = counts ? next - first - sumOf(arrived) : next - this.next;
    for (const [topic, number] of arrived)
      if (counts?.has(topic)) counts.set(topic, Math.max(0, (counts.get(topic) ?? 0) - number));
    const { topics, firstMs } = this.outlineFromEnd(skipped) ?? {
      topics: anyTopic,
      firstMs: lastMs,
    };
    return { count, countMax: next - this.next, counts, version, topics, firstMs, lastMs, proof };
  }

  /** A neighbor that takes this log to be further describes only the later of its lost messages. */
  private outlineFromEnd(skipped: Past['skipped']): Past['skipped'] {
    if (skipped === undefined || skipped.from <= this.next) return skipped;
    return { from: this.next, topics: anyTopic, firstMs: Number.NEGATIVE_INFINITY };
  }

  private skipTo(next: number, past: Past, sinceMs: number): void {
    const first = Math.max(1, this.next);
    if (next > first) {
      const before = first > 1 ? this.totals : new Map();
      const totals = this.open ? undefined : difference(past.totals, before, next - first);
      const firstMs = Math.max(sinceMs, this.evictedMs);
      addSpan(this.spans, { ...past, first, firstMs, totals }, this.limits.pastSpansMax);
    }
    this.next = next;
    this.totals = past.totals;
    this.open = undefined;
  }

  /** Takes over a log that ends where this one begins. */
  prepend({ batches, spans, pastTopics, before }: StreamLog): void {
    for (let at = 0; at < batches.length; at += 1) (batches.at(at) as Stored).log = this;
    while (this.batches.length > 0) batches.push(this.batches.shift() as Stored);
    this.batches = batches;
    this.spans = spans;
    if (pastTopics.lastUnknown < this.pastTopics.lastUnknown) this.pastTopics = pastTopics;
    if (before === 'evicted') this.absence = before;
  }

  /** @param batch must have the message `next`. Its bytes reach to the end of the ring. */
  append(batch: NewBatch, ring: Ring, position: number, storedMs: number, headroom = 0): Stored {
    const size = ring.end - position;
    const { last, header, topics, publishedMs, refused } = batch;
    const stored: Stored = {
      log: this,
      first: this.next,
      last,
      header,
      topics,
      publishedMs,
      refused,
      ring,
      position,
      size,
      storedMs,
      offset: this.offset,
      readers: 0,
      rescued: undefined,
      headroom,
      cost: 0,
      onSent: undefined,
    };
    this.batches.push(stored);
    this.next = last + 1;
    this.offset += size;
    if (typeof topics === 'string') this.count(topics, last - stored.first + 1);
    else this.countAll(topics);
    return stored;
  }

  private countAll(counts: Counts): void {
    for (const [topic, number] of counts) this.count(topic, number);
  }

  private count(topic: string, number: number): void {
    const totals = this.open?.arrived ?? this.totals;
    if (totals === undefined || number === 0) return;
    const before = totals.get(topic);
    if (before !== undefined || totals.size < this.limits.countedTopicsMax || topic === '')
      totals.set(topic, (before ?? 0) + number);
    else if (this.open) this.totals = undefined;
  }

  /** Does nothing if the batch was dropped by `restart` or `pass`. */
  evict({ last }: Stored, cause: 'passed' | 'evicted'): void {
    if (last >= this.first) this.absence = cause;
    this.evictUpTo(last);
  }

  private evictUpTo(last: number): void {
    while ((this.batches.at(0)?.last ?? Infinity) <= last) {
      const stored = this.batches.shift() as Stored;
      const span = spanFor(this.spans, stored.first, stored.publishedMs, this.limits.pastSpansMax);
      span.proof = stored.header;
      if (this.totals === undefined || this.open) span.totals = undefined;
      for (const [topic, number] of countsOf(stored)) {
        this.pastTopics.add(topic, stored.last);
        if (span.totals && this.totals?.has(topic)) add(span.totals, topic, number);
      }
    }
  }

  /** Joins all spans. A neighbor that has started among them then gets a gap that is not exact. */
  condense(): void {
    if (this.spans.length > 1) this.spans = [this.spans.reduce(joined)];
    this.pastTopics.condense();
  }

  /** The entries about single topics. The spans share the names of theirs, and so count less. */
  get counterCount(): number {
    const { totals, open, pastTopics, spans } = this;
    const inSpans = spans.reduce((sum, span) => sum + 4 + (span.totals?.size ?? 0), 0);
    return (totals?.size ?? 0) + (open?.arrived.size ?? 0) + pastTopics.size + (inSpans >> 2);
  }

  dropBatches(): void {
    this.evictUpTo(this.next);
  }

  /** Saves memory. Gaps are not exact until a neighbor tells the totals again. */
  dropCounters(): void {
    this.condense();
    this.totals = undefined;
    this.open?.arrived.clear();
    for (const span of this.spans) span.totals = undefined;
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  /** The batch with this message, if it is retained. */
  find(number: number): Stored | undefined {
    const newest = this.batches.at(this.batches.length - 1);
    if (newest === undefined || number >= this.next) return undefined;
    if (number >= newest.first) return newest;
    return number < this.first ? undefined : this.batches.at(this.indexOf(number));
  }

  /** The bytes of the retained batches from this message on. */
  bytesFrom(number: number): number {
    return this.offset - (this.find(Math.max(number, this.first))?.offset ?? this.offset);
  }

  /** The first retained message after all that were published before a time, or `next`. */
  firstSince(sinceMs: number): number {
    let index = 0;
    while ((this.batches.at(index)?.publishedMs ?? sinceMs) < sinceMs) index += 1;
    return this.batches.at(index)?.first ?? this.next;
  }

  /** When the newest message that is not retained was published. */
  get evictedMs(): number {
    return this.spans.at(-1)?.lastMs ?? -Infinity;
  }

  /** The retained batches that have a message from `from` to before `next`. */
  *batchesIn(from: number, next = this.next): Iterable<Stored> {
    for (let at = this.indexOf(from); (this.batches.at(at)?.first ?? next) < next; at += 1)
      yield this.batches.at(at) as Stored;
  }

  /** This covers the topics of those messages, even if they are not retained, with repetitions. */
  topicsIn(from: number, next: number): Outline {
    const entries = from < this.first ? this.pastTopics.since(from) : [];
    for (const { topics } of this.batchesIn(from, next))
      entries.push(...(typeof topics === 'string' ? [topics] : topics.keys()));
    return entries;
  }

  /** A message was published no earlier than this. */
  earliestMsOf(number: number): number {
    const span = this.spans.findLast(({ first }) => first <= number);
    return this.find(number)?.publishedMs ?? span?.firstMs ?? -Infinity;
  }

  /** The oldest span with a message that was published at this time or later. */
  spanSince(sinceMs: number): Span | undefined {
    return this.spans.find(({ lastMs }) => lastMs >= sinceMs);
  }

  /** @param position the first message of a span or of a retained batch, or `next`. */
  pastOf(position: number): Past {
    if (position === 1) return emptyPast();
    const start = this.indexOf(position);
    const later = this.spans.filter(({ first }) => first >= position);
    const isCounted = this.totals && !this.open && later.every((span) => span.totals);
    const totals = isCounted ? new Map(this.totals) : undefined;
    if (totals !== undefined) {
      for (const span of later) subtract(totals, span.totals ?? []);
      for (let index = start; index < this.batches.length; index += 1)
        subtract(totals, countsOf(this.batches.at(index) as Stored));
    }
    const before = this.batches.at(start - 1);
    if (before) return { totals, lastMs: before.publishedMs, proof: before.header };
    const { lastMs, proof } = this.spans.at(-1 - later.length) ?? unknownPast;
    // A later batch proves as well that the earlier messages exist.
    const oldest = this.batches.at(0);
    const laterProof = oldest ? oldest.header : later.at(-1)?.proof;
    return { totals, lastMs, proof: proof ?? laterProof };
  }

  /** The latest borders between the spans, as far as their totals fit into a frame. */
  get marks(): Mark[] {
    const { spans, limits } = this;
    const totals = spans.length > 1 ? this.pastOf(this.first).totals : undefined;
    const marks: Mark[] = [];
    const marksMax = limits.countedTopicsMax / (this.totals?.size ?? 1) - 2;
    for (let at = spans.length - 1; totals && at > 0 && marks.length < marksMax; at -= 1) {
      const [{ lastMs }, span] = [spans[at - 1] as Span, spans[at] as Span];
      if (span.totals === undefined || lastMs === -Infinity) break;
      subtract(totals, span.totals);
      marks.unshift({ next: span.first, lastMs, nextMs: span.firstMs, totals: new Map(totals) });
    }
    return marks;
  }

  checkInvariants(): void {
    const newest = this.batches.at(this.batches.length - 1);
    const span = this.spans.at(-1);
    invariant(!newest || newest.last + 1 === this.next, 'the batches reach the end of their log');
    invariant(span ? span.first < this.first : this.first <= 1, 'spans cover what a log lacks');
  }

  private indexOf(number: number): number {
    let [low, high] = [0, this.batches.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.batches.at(middle) as Stored).last < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The topics of the messages from an index on, apart from those that are left out. */
export function topicsOf({ entries }: Batch, start: number): Stored['topics'] {
  const only = entries[start]?.topic;
  let alike = 0;
  while (entries[alike] !== undefined && entries[alike]?.topic === only) alike += 1;
  if (alike === entries.length) return only ?? '';
  const totals: Totals = new Map();
  for (const one of entries.slice(start)) if (one !== undefined) add(totals, one.topic ?? '', 1);
  return totals;
}

export function countsOf({
  topics,
  first,
  last,
}: Pick<Stored, 'topics' | 'first' | 'last'>): Counts {
  return typeof topics === 'string' ? [[topics, last - first + 1]] : topics;
}
