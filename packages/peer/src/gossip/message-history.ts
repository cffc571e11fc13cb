/**
 * The messages of the last minutes with their text, for the Message List and for repair. Ranges go
 * by the timestamps of the messages, so that they mean the same on every peer.
 *
 * The messages are stored in columns of a ring: an object for each would take more memory, and much
 * more time when thousands arrive a minute.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { checksumDigits } from '@hearsay/common/protocol/message';
import type { PeerLimits } from '../limits.js';
import { haveSameItems } from '../same-items.js';
import type { HashedMessage } from './seen-messages.js';

/** How a neighbor that is not the first sender relates to a message. */
export type NeighborNote =
  'sent a copy' | 'requested it' | 'is its author' | 'cannot read it' | 'is unreachable';

type Notes = Map<NodeId, NeighborNote>;

export interface HistoryEntry {
  readonly hashed: HashedMessage;
  /** Sender of the first copy; `self` for an own message. */
  readonly from: string;
  /** The neighbors to which it was sent (A8, A9). */
  readonly sentTo: readonly NodeId[];
  /** The further senders, the later recipients, and why any other neighbor did not get it. */
  readonly notes: ReadonlyMap<NodeId, NeighborNote> | undefined;
  /** When the first copy arrived, by the wall clock. */
  readonly receivedAtMs: number;
}

/** Messages with `fromMs` <= timestamp < `toMs` whose ID starts with `prefix`. */
export interface HistoryRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly prefix: string;
}

const noNeighbors: readonly NodeId[] = [];
/** Senders whose last recipients are remembered. */
const sourcesMax = 64;

export class MessageHistory {
  private messages: (HashedMessage | undefined)[] = [];
  private sources: string[] = [];
  private recipients: (readonly NodeId[])[] = [];
  /**
   * The last recipients by sender. These rarely change, so thousands of messages share a few
   * arrays.
   */
  private readonly lastRecipients = new BoundedMap<string, readonly NodeId[]>(sourcesMax);
  private notes: (Notes | undefined)[] = [];
  private stampsMs: number[] = [];
  private receivedAtMs: number[] = [];
  /** A power of two; doubled when the ring is full. */
  private capacity = 8;
  private oldest = 0;
  private count = 0;
  /** Messages ever added. A row is the number of a message, starting from 0. */
  private added = 0;
  /** Newest timestamp of a message that was evicted early. */
  private evictedStampMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly limits: PeerLimits) {}

  /** @param stampMs timestamp of the message. @param receivedAtMs current wall time. */
  add(hashed: HashedMessage, stampMs: number, receivedAtMs: number, from: string): void {
    this.evict(receivedAtMs, 1);
    if (this.count === this.capacity) this.grow();
    const index = this.indexOf(this.count);
    this.count += 1;
    this.messages[index] = hashed;
    this.sources[index] = from;
    this.recipients[index] = noNeighbors;
    this.notes[index] = undefined;
    this.stampsMs[index] = stampMs;
    this.receivedAtMs[index] = receivedAtMs;
    this.added += 1;
  }

  get newestRow(): number {
    return this.added - 1;
  }

  get oldestRow(): number {
    return this.added - this.count;
  }

  /** Called before ranges are compared: otherwise only a new message evicts old ones. */
  evictOld(wallMs: number): void {
    this.evict(wallMs, 0);
  }

  /** Ignored if the message has been evicted. */
  recordRecipients(row: number, neighbors: readonly NodeId[]): void {
    const others = this.newestRow - row;
    if (others >= this.count) return;
    const index = this.indexOf(this.count - 1 - others);
    const from = this.sources[index] as string;
    const last = this.lastRecipients.get(from);
    if (last !== undefined && haveSameItems(last, neighbors)) {
      this.recipients[index] = last;
      return;
    }
    // Copy it: an array that grew occupies more memory than it needs.
    const recipients = neighbors.slice();
    this.lastRecipients.setNewest(from, recipients);
    this.recipients[index] = recipients;
  }

  /** Keeps the latest note for each neighbor, but an author that has sent a copy stays a sender. */
  recordNote(row: number, neighbor: NodeId, note: NeighborNote): void {
    if (row < this.oldestRow) return;
    const index = this.indexOf(row - this.oldestRow);
    if (this.sources[index] === neighbor) return;
    const notes: Notes = this.notes[index] ?? new Map();
    this.notes[index] = notes;
    const isKept = notes.has(neighbor)
      ? note !== 'is its author'
      : notes.size < this.limits.rowNotesMax;
    if (isKept) notes.set(neighbor, note);
  }

  /** With diffusion a message may turn out not to be needed before it is sent. */
  removeRecipient(row: number, neighbor: NodeId): void {
    const sentTo = this.entryBefore(this.newestRow - row)?.sentTo ?? noNeighbors;
    const remaining = sentTo.filter((id) => id !== neighbor);
    if (remaining.length < sentTo.length) this.recordRecipients(row, remaining);
  }

  /** Oldest first. */
  newest(count: number): HistoryEntry[] {
    const entries: HistoryEntry[] = [];
    for (let offset = Math.max(0, this.count - count); offset < this.count; offset += 1) {
      entries.push(this.entryAt(offset));
    }
    return entries;
  }

  /** The message that was followed by this many others; undefined if it was evicted. */
  entryBefore(others: number): HistoryEntry | undefined {
    const offset = this.count - 1 - others;
    return offset < 0 ? undefined : this.entryAt(offset);
  }

  /** The timestamp from which on the history has all messages that this peer has received. */
  completeSinceMs(wallMs: number): number {
    return Math.max(wallMs - this.limits.repairWindowMs, Math.ceil(this.evictedStampMs + 1));
  }

  messagesIn(range: HistoryRange, isWithheld?: (text: string) => boolean): HashedMessage[] {
    const found: HashedMessage[] = [];
    this.forEachIn(range, isWithheld, (hashed) => found.push(hashed));
    return found;
  }

  /** A checksum over the message IDs, for each next digit after the prefix. */
  sumsOf(range: HistoryRange, isWithheld?: (text: string) => boolean): string[] {
    const sums = new Uint32Array(16);
    const at = range.prefix.length;
    this.forEachIn(range, isWithheld, ({ hash, low }) => {
      const code = hash.charCodeAt(at);
      const digit = code <= digitNine ? code - digitZero : code - letterA + 10;
      // The lower half of the ID: with a prefix of eight digits, all upper halves are equal.
      sums[digit] = (sums[digit] as number) + low;
    });
    return Array.from(sums, (sum) => sum.toString(16).padStart(checksumDigits, '0'));
  }

  private forEachIn(
    { fromMs, toMs, prefix }: HistoryRange,
    isWithheld: ((text: string) => boolean) | undefined,
    visit: (hashed: HashedMessage) => void,
  ): void {
    for (let offset = 0; offset < this.count; offset += 1) {
      const index = this.indexOf(offset);
      const stampMs = this.stampsMs[index] as number;
      if (stampMs < fromMs || stampMs >= toMs) continue;
      const hashed = this.messages[index] as HashedMessage;
      if (isWithheld?.(hashed.text) === true) continue;
      if (prefix === '' || hashed.hash.startsWith(prefix)) visit(hashed);
    }
  }

  /**
   * Evicts messages beyond the limit, and those that are too old for repair. The newest
   * `messageRowsMax` stay for the log, however old they are.
   */
  private evict(nowMs: number, incoming: 0 | 1): void {
    const { recentMessagesMax, messageRowsMax, repairWindowMs } = this.limits;
    while (this.count > 0) {
      const isOver = this.count + incoming > recentMessagesMax;
      if (!isOver && this.count + incoming <= messageRowsMax) return;
      const index = this.oldest;
      const stampMs = this.stampsMs[index] as number;
      if (!isOver && stampMs >= nowMs - repairWindowMs) return;
      // A timestamp in the future counts as the time of arrival. Otherwise one such message would
      // make the history incomplete for minutes.
      const effectiveStampMs = Math.min(stampMs, this.receivedAtMs[index] as number);
      if (isOver) this.evictedStampMs = Math.max(this.evictedStampMs, effectiveStampMs);
      // Release the text now: the place may not be reused for hours.
      this.messages[index] = undefined;
      this.recipients[index] = noNeighbors;
      this.notes[index] = undefined;
      this.oldest = this.indexOf(1);
      this.count -= 1;
    }
  }

  private entryAt(offset: number): HistoryEntry {
    const index = this.indexOf(offset);
    return {
      hashed: this.messages[index] as HashedMessage,
      from: this.sources[index] as string,
      sentTo: this.recipients[index] as readonly NodeId[],
      notes: this.notes[index],
      receivedAtMs: this.receivedAtMs[index] as number,
    };
  }

  /** @param offset from the oldest message. */
  private indexOf(offset: number): number {
    return (this.oldest + offset) & (this.capacity - 1);
  }

  private grow(): void {
    const unrolled = <T>(column: readonly T[]): T[] =>
      column.slice(this.oldest).concat(column.slice(0, this.oldest));
    this.messages = unrolled(this.messages);
    this.sources = unrolled(this.sources);
    this.recipients = unrolled(this.recipients);
    this.notes = unrolled(this.notes);
    this.stampsMs = unrolled(this.stampsMs);
    this.receivedAtMs = unrolled(this.receivedAtMs);
    this.capacity *= 2;
    this.oldest = 0;
  }
}

const digitZero = 0x30;
const digitNine = 0x39;
const letterA = 0x61;
