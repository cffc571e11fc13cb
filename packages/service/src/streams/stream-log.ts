/**
 * The batches of one stream that a peer retains, without a hole between them. The log is also the
 * send buffer: each neighbor has a position in it.
 */

import { Fifo } from '@hearsay/common/fifo';
import { type Batch, lastOf } from '../wire/batch.js';

/** The number of messages on each topic, where `''` stands for no topic. */
export type Totals = Map<string, number>;

export interface Stored {
  readonly log: StreamLog;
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

/** What is known about the messages before a position. */
export interface Past {
  readonly totals: Totals | undefined;
  /** When the last of them was published, and the header of its batch. */
  readonly lastMs: number;
  readonly proof: string | undefined;
}

/** Nothing is known about the earlier messages. */
export const unknownPast: Past = { totals: undefined, lastMs: -Infinity, proof: undefined };

/** There are no earlier messages. */
export const emptyPast = (): Past => ({ ...unknownPast, totals: new Map() });

export class StreamLog {
  /** The number of the next message. It is 0 until the peer knows where it begins to read. */
  next = 0;
  /** These count the messages before `next`. They are undefined if a count is missing. */
  totals: Totals | undefined;
  /** The bytes that the log has taken so far. */
  offset = 0;
  hasEvicted = false;
  private batches = new Fifo<Stored>();
  private evicted: Omit<Past, 'totals'> = { lastMs: -Infinity, proof: undefined };

  constructor(private readonly topicsMax: number) {}

  /** The number of the oldest message that is retained, or `next`. */
  get first(): number {
    return this.batches.at(0)?.first ?? this.next;
  }

  /** Drops all batches, and goes on at another number. */
  restart(next: number, { totals, lastMs, proof }: Past): void {
    this.batches = new Fifo();
    this.next = next;
    this.totals = totals;
    this.evicted = { lastMs, proof };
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
    if (this.totals !== undefined) count(this.totals, stored, 1);
    if ((this.totals?.size ?? 0) > this.topicsMax) this.totals = undefined;
    return stored;
  }

  /** Does nothing if the batch was dropped by `restart`. */
  evict(stored: Stored): void {
    if (this.batches.at(0) !== stored) return;
    this.batches.shift();
    this.hasEvicted = true;
    this.evicted = { lastMs: stored.publishedMs, proof: headerOf(stored) };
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
    return this.evicted.lastMs;
  }

  /** @param position the first message of a retained batch, or `next`. */
  pastOf(position: number): Past {
    const start = this.indexOf(position);
    const totals = this.totals && new Map(this.totals);
    for (let index = start; totals !== undefined && index < this.batches.length; index += 1)
      count(totals, this.batches.at(index) as Stored, -1);
    const before = this.batches.at(start - 1);
    if (before) return { totals, lastMs: before.publishedMs, proof: headerOf(before) };
    // A later batch proves as well that the earlier messages exist.
    const oldest = this.batches.at(0);
    return {
      totals,
      lastMs: this.evictedMs,
      proof: this.evicted.proof ?? (oldest && headerOf(oldest)),
    };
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

function count(totals: Totals, { topics, first, last }: Stored, sign: 1 | -1): void {
  if (typeof topics === 'string') add(totals, topics, sign * (last - first + 1));
  else for (const [topic, number] of topics) add(totals, topic, sign * number);
}

export function add(totals: Totals, topic: string, number: number): void {
  const sum = (totals.get(topic) ?? 0) + number;
  if (sum === 0) totals.delete(topic);
  else totals.set(topic, sum);
}
