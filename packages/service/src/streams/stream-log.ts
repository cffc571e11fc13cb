/**
 * The batches of one stream that a peer retains, without a hole between them. The log is also the
 * send buffer: each neighbor has a position in it.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { Limits } from '@hearsay/common/limits';
import { type Batch, lastOf } from '../wire/batch.js';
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
import { add, difference, subtract, type Totals } from './totals.js';

export interface Stored {
  log: StreamLog;
  /** The batch may begin before `first`, if the log had those messages already. */
  readonly first: number;
  readonly last: number;
  readonly bytes: Buffer;
  /** When it was published, and when it was stored, by this peer's monotonic clock. */
  readonly publishedMs: number;
  readonly storedMs: number;
  /** The bytes that the log had taken before this batch. */
  readonly offset: number;
  /** The topic of all its messages, or the number on each topic. */
  readonly topics: string | Totals;
  readonly refused: readonly number[] | undefined;
  /** This is told the share of the batch that a neighbor has just acknowledged. */
  onSent: ((before: number, after: number) => void) | undefined;
}

export class StreamLog {
  /** The number of the next message. It is 0 until the peer knows where it begins to read. */
  next = 0;
  /** These count the messages before `next`. They are undefined if a count is missing. */
  totals: Totals | undefined;
  /** The bytes that the log has taken so far. */
  offset = 0;
  hasEvicted = false;
  private batches = new Fifo<Stored>();
  /** These cover all messages before `first`. */
  private spans: Span[] = [];

  constructor(private readonly limits: Limits) {}

  /** The number of the oldest message that is retained, or `next`. */
  get first(): number {
    return this.batches.at(0)?.first ?? this.next;
  }

  /** Drops all batches, and goes on at another number. */
  restart(next: number, { marks = [], ...past }: Past, beganMs = -Infinity): void {
    this.evictUpTo(this.next);
    let sinceMs = beganMs;
    for (const { next: border, totals, lastMs, nextMs } of marks) {
      if (border < this.next || border >= next) continue;
      this.skipTo(border, { totals, lastMs, proof: undefined }, sinceMs);
      sinceMs = nextMs;
    }
    this.skipTo(next, past, sinceMs);
  }

  private skipTo(next: number, past: Past, sinceMs: number): void {
    const first = Math.max(1, this.next);
    if (next > first) {
      const totals = difference(past.totals, first > 1 ? this.totals : new Map(), next - first);
      const firstMs = Math.max(sinceMs, this.evictedMs);
      addSpan(this.spans, { ...past, first, firstMs, totals }, this.limits.pastSpansMax);
    }
    this.next = next;
    this.totals = past.totals;
  }

  /** Takes over a log that ends where this one begins. */
  prepend({ batches, spans }: StreamLog): void {
    for (let at = 0; at < batches.length; at += 1) (batches.at(at) as Stored).log = this;
    while (this.batches.length > 0) batches.push(this.batches.shift() as Stored);
    this.batches = batches;
    this.spans = spans;
  }

  /** @param batch must have the message `next`. */
  append(
    batch: Batch,
    fields: Pick<Stored, 'bytes' | 'publishedMs' | 'storedMs' | 'refused'>,
  ): Stored {
    const { next: first, offset } = this;
    const topics = topicsOf(batch, first - batch.first);
    const { bytes, publishedMs, storedMs, refused } = fields;
    const last = lastOf(batch);
    const stored: Stored = {
      log: this,
      first,
      last,
      bytes,
      publishedMs,
      storedMs,
      offset,
      topics,
      refused,
      onSent: undefined,
    };
    this.batches.push(stored);
    this.next = last + 1;
    this.offset += bytes.length;
    const { totals, limits } = this;
    if (totals === undefined) return stored;
    for (const [topic, number] of countsOf(stored))
      if (totals.has(topic) || totals.size < limits.countedTopicsMax || topic === '')
        add(totals, topic, number);
    return stored;
  }

  /** Does nothing if the batch was dropped by `restart`. */
  evict({ last }: Stored): void {
    this.hasEvicted ||= last >= this.first;
    this.evictUpTo(last);
  }

  private evictUpTo(last: number): void {
    while ((this.batches.at(0)?.last ?? Infinity) <= last) {
      const stored = this.batches.shift() as Stored;
      const span = spanFor(this.spans, stored.first, stored.publishedMs, this.limits.pastSpansMax);
      span.proof = headerOf(stored);
      if (this.totals === undefined) span.totals = undefined;
      for (const [topic, number] of countsOf(stored))
        if (span.totals && this.totals?.has(topic)) add(span.totals, topic, number);
    }
  }

  /** Joins all spans. A neighbor that has started among them then gets a gap that is not exact. */
  condense(): void {
    if (this.spans.length > 1) this.spans = [this.spans.reduce(joined)];
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  /** The batch with this message, if it is retained. */
  find(number: number): Stored | undefined {
    if (number < this.first || number >= this.next) return undefined;
    const newest = this.batches.at(this.batches.length - 1) as Stored;
    return number >= newest.first ? newest : this.batches.at(this.indexOf(number));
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

  /** The oldest span with a message that was published at this time or later. */
  spanSince(sinceMs: number): Span | undefined {
    return this.spans.find(({ lastMs }) => lastMs >= sinceMs);
  }

  /** @param position the first message of a span or of a retained batch, or `next`. */
  pastOf(position: number): Past {
    if (position === 1) return emptyPast();
    const start = this.indexOf(position);
    const later = this.spans.filter(({ first }) => first >= position);
    const isCounted = this.totals !== undefined && later.every((span) => span.totals);
    const totals = isCounted ? new Map(this.totals) : undefined;
    if (totals !== undefined) {
      for (const span of later) subtract(totals, span.totals ?? []);
      for (let index = start; index < this.batches.length; index += 1)
        subtract(totals, countsOf(this.batches.at(index) as Stored));
    }
    const before = this.batches.at(start - 1);
    if (before) return { totals, lastMs: before.publishedMs, proof: headerOf(before) };
    const { lastMs, proof } = this.spans.at(-1 - later.length) ?? unknownPast;
    // A later batch proves as well that the earlier messages exist.
    const oldest = this.batches.at(0);
    const laterProof = oldest ? headerOf(oldest) : later.at(-1)?.proof;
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

function headerOf({ bytes }: Stored): string {
  return bytes.toString('utf8', 0, bytes.indexOf(0x0a));
}

function topicsOf({ entries }: Batch, start: number): Stored['topics'] {
  const only = entries[start]?.topic;
  if (entries.every(({ topic }) => topic === only)) return only ?? '';
  const totals: Totals = new Map();
  for (const { topic = '' } of entries.slice(start)) add(totals, topic, 1);
  return totals;
}

export function countsOf({ topics, first, last }: Stored): [topic: string, count: number][] {
  return typeof topics === 'string' ? [[topics, last - first + 1]] : [...topics];
}
