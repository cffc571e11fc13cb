/**
 * Recognizes messages that were received before, by their text or their SHA-256 (A8). Hashing is
 * the slowest step of receiving a message, so each message is hashed once.
 */
import { hash } from 'node:crypto';
import type { MessageId } from '@hearsay/common/protocol/message';

/** The first 64 bits of the digest, as signed 32-bit integers: these need no heap allocation. */
export interface DigestHalves {
  readonly high: number;
  readonly low: number;
}

export interface HashedMessage extends DigestHalves {
  readonly text: string;
  /** SHA-256, hexadecimal. */
  readonly hash: string;
}

export function hashMessage(text: string): HashedMessage {
  const digest = hash('sha256', text, 'hex');
  const { high, low } = digestHalves(digest);
  return { text, hash: digest, high, low };
}

/** Reads the halves from a message ID or from a whole digest. */
export function digestHalves(digits: MessageId): DigestHalves {
  return {
    high: Number.parseInt(digits.slice(0, 8), 16) | 0,
    low: Number.parseInt(digits.slice(8, 16), 16) | 0,
  };
}

/** @param number of the message among all that were cached. */
export interface CachedMessage extends HashedMessage {
  readonly number: number;
}

/**
 * Caches the newest messages by their text. Most texts that arrive are copies of these, which are
 * found without hashing or parsing them. Peers of one process can share a cache.
 */
export class MessageHashCache {
  // Two generations: dropping the older one is quicker than evicting single entries.
  private young = new Map<string, CachedMessage>();
  private old = new Map<string, CachedMessage>();
  private added = 0;
  /** The last lookup, because one message is looked up several times in a row. */
  private lastText = '';
  private last: CachedMessage | undefined;

  constructor(private readonly textsMin: number) {}

  find(text: string): CachedMessage | undefined {
    if (text !== this.lastText) {
      this.lastText = text;
      this.last = this.young.get(text) ?? this.old.get(text);
    }
    return this.last;
  }

  hashOf(text: string): HashedMessage {
    return this.find(text) ?? hashMessage(text);
  }

  /** Returns the cached message, which is an earlier object if the text was cached already. */
  add(hashed: HashedMessage): CachedMessage {
    const existing = this.find(hashed.text);
    if (existing !== undefined) return existing;
    if (this.young.size >= this.textsMin) {
      this.old = this.young;
      this.young = new Map();
    }
    const { text, hash, high, low } = hashed;
    const cached = { text, hash, high, low, number: this.added };
    this.added += 1;
    this.young.set(text, cached);
    this.lastText = text;
    this.last = cached;
    return cached;
  }
}

/**
 * A set of numbers that forgets those far below the highest: one bit each, in a ring. The bits of
 * messages in flight are close together in memory, which makes lookups fast.
 */
export class SlidingBitSet {
  private readonly words: Uint32Array;
  /** Index of the highest word in use. Word n holds the numbers from 32 n on. */
  private newest = 0;

  /** @param numbersMin numbers below the highest that are kept at least. */
  constructor(numbersMin: number) {
    this.words = new Uint32Array(2 ** Math.ceil(Math.log2(numbersMin / 32 + 1)));
  }

  has(number: number): boolean {
    const word = Math.floor(number / 32);
    if (word > this.newest || word <= this.newest - this.words.length) return false;
    const bits = this.words[word & (this.words.length - 1)] as number;
    return (bits & (1 << (number & 31))) !== 0;
  }

  /** Numbers too far below the highest are ignored. */
  add(number: number): void {
    const word = Math.floor(number / 32);
    const { words, newest } = this;
    if (word <= newest - words.length) return;
    if (word > newest) {
      const first = Math.max(newest + 1, word - words.length + 1);
      for (let next = first; next <= word; next += 1) words[next & (words.length - 1)] = 0;
      this.newest = word;
    }
    const index = word & (words.length - 1);
    words[index] = (words[index] as number) | (1 << (number & 31));
  }
}

const entriesAtFirst = 64;

/** Fields of an entry, 32 bits each: both halves of the digest, and two times. */
const fields = 4;
const [highField, lowField, addedAtField, stampField] = [0, 1, 2, 3] as const;

/** Both times are rounded up to a whole second. */
export interface EvictedDigest {
  /** Timestamp of the message. */
  readonly stampMs: number;
  readonly addedAtMs: number;
}

/**
 * A bounded set of 64-bit digests that evicts the oldest first. The entries are in a ring in order
 * of arrival; an open-addressed hash table finds them (linear probing with backward-shift deletion:
 * Knuth, TAOCP 3, 6.4, algorithm R). An entry takes about 24 bytes, a fifth of a hexadecimal string
 * in a Set.
 *
 * Ring and table share one array, which keeps memory access fast with thousands of peers in one
 * process.
 *
 * A digest is given as two 32-bit integers, signed or unsigned.
 */
export class DigestSet {
  /** Entries in the ring, a power of two. */
  private capacity = entriesAtFirst;
  /**
   * The ring, followed by the hash table with twice as many slots. An empty slot is 0. Otherwise
   * its low bits are the index of the entry plus one, and its high bits are those of the digest: so
   * most comparisons need not read the entry.
   */
  private words = blockFor(entriesAtFirst);
  private oldest = 0;
  /** When the oldest entry was added, copied from the ring because each new message reads it. */
  private oldestAddedAtS = 0;
  private count = 0;

  /** @param entriesMax rounded up to a power of two, at least 64. */
  constructor(private readonly entriesMax: number) {}

  get size(): number {
    return this.count;
  }

  has(high: number, low: number): boolean {
    return this.ringIndexIn(this.slotOf(high, low)) >= 0;
  }

  /** Number of entries added after this one; undefined if it is not in the set. */
  addedAfter(high: number, low: number): number | undefined {
    const index = this.ringIndexIn(this.slotOf(high, low));
    if (index < 0) return undefined;
    return this.count - 1 - ((index - this.oldest) & (this.capacity - 1));
  }

  /**
   * The digest must not be in the set yet.
   * @param nowMs must never decrease. @param stampMs timestamp of the message.
   * @returns the entry that was evicted, if any.
   */
  add(high: number, low: number, nowMs: number, stampMs: number): EvictedDigest | undefined {
    let evicted: EvictedDigest | undefined;
    if (this.count === this.capacity) {
      if (this.count < this.entriesMax) this.grow();
      else evicted = this.dropOldest();
    }
    const index = (this.oldest + this.count) & (this.capacity - 1);
    const addedAtS = Math.floor(nowMs / 1_000);
    const { words } = this;
    words[fields * index + highField] = high;
    words[fields * index + lowField] = low;
    words[fields * index + addedAtField] = addedAtS;
    words[fields * index + stampField] = Math.ceil(stampMs / 1_000);
    this.fill(this.slotOf(high, low), index, high);
    if (this.count === 0) this.oldestAddedAtS = addedAtS;
    this.count += 1;
    return evicted;
  }

  /** Evicts entries added before that time. @returns the newest timestamp among them, if any. */
  forgetBefore(beforeMs: number): number | undefined {
    const beforeS = Math.floor(beforeMs / 1_000);
    let newestMs: number | undefined;
    while (this.count > 0 && this.oldestAddedAtS < beforeS) {
      newestMs = Math.max(this.dropOldest().stampMs, newestMs ?? Number.NEGATIVE_INFINITY);
    }
    return newestMs;
  }

  private field(index: number, field: 0 | 1 | 2 | 3): number {
    return this.words[fields * index + field] as number;
  }

  /** Index of the entry in a slot; -1 if the slot is empty. */
  private ringIndexIn(slot: number): number {
    return ((this.words[fields * this.capacity + slot] as number) & (2 * this.capacity - 1)) - 1;
  }

  private fill(slot: number, index: number, high: number): void {
    const free = -2 * this.capacity;
    this.words[fields * this.capacity + slot] = (high & free) | (index + 1);
  }

  /** The slot of a digest, or the empty slot where it belongs. */
  private slotOf(high: number, low: number): number {
    const { words, capacity } = this;
    const [highWord, lowWord] = [high | 0, low | 0];
    const mask = 2 * capacity - 1;
    const table = fields * capacity;
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const word = words[table + slot] as number;
      if (word === 0) return slot;
      if (((word ^ high) & ~mask) !== 0) continue;
      const entry = fields * ((word & mask) - 1);
      if (words[entry + lowField] === lowWord && words[entry + highField] === highWord) return slot;
    }
  }

  private dropOldest(): EvictedDigest {
    const index = this.oldest;
    // Unsigned: seconds since the epoch need 32 bits from 2038 on.
    const stampMs = (this.field(index, stampField) >>> 0) * 1_000;
    const addedAtMs = (this.field(index, addedAtField) + 1) * 1_000;
    this.emptySlot(this.slotOf(this.field(index, highField), this.field(index, lowField)));
    this.oldest = (index + 1) & (this.capacity - 1);
    this.oldestAddedAtS = this.field(this.oldest, addedAtField);
    this.count -= 1;
    return { stampMs, addedAtMs };
  }

  /** Empties a slot, and moves back entries that would no longer be found. */
  private emptySlot(slot: number): void {
    const { words, capacity } = this;
    const mask = 2 * capacity - 1;
    const table = fields * capacity;
    let hole = slot;
    for (let next = (slot + 1) & mask; ; next = (next + 1) & mask) {
      const word = words[table + next] as number;
      if (word === 0) break;
      const home = this.field((word & mask) - 1, lowField) & mask;
      // An entry may move unless its home slot is behind the hole.
      if (((next - home) & mask) < ((next - hole) & mask)) continue;
      words[table + hole] = word;
      hole = next;
    }
    words[table + hole] = 0;
  }

  /** Doubles the capacity. The oldest entry becomes the first. */
  private grow(): void {
    const ring = this.words.subarray(0, fields * this.capacity);
    const words = blockFor(2 * this.capacity);
    words.set(ring.subarray(fields * this.oldest));
    words.set(ring.subarray(0, fields * this.oldest), fields * (this.capacity - this.oldest));
    this.words = words;
    this.capacity *= 2;
    this.oldest = 0;
    for (let index = 0; index < this.count; index += 1) {
      const high = this.field(index, highField);
      this.fill(this.slotOf(high, this.field(index, lowField)), index, high);
    }
  }
}

function blockFor(capacity: number): Int32Array<ArrayBuffer> {
  return new Int32Array((fields + 2) * capacity);
}
