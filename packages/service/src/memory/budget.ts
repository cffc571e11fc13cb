/**
 * The one account for a peer's memory. Whatever grows with input is charged to a share, and the
 * owner of a full share applies the one consequence that the table below states.
 *
 * - A share is full when the budget has no room left. In a large budget, no share may take more
 *   than half, since the program needs memory too. A few shares have a maximum of their own.
 * - Each share has a reserve that no other can take.
 * - The retained messages use whatever is free, and give way at the end of the turn. Messages that
 *   no reader is taking give way at once.
 * - Bytes are estimates. *Objects* are on the heap, where the garbage collector needs room beside
 *   them, so they put more *load* on the budget than *buffers* do.
 * - Each owner of a charge adds itself to the share's `owners`, so that the simulator finds leaks.
 */

import type { MemoryShare } from '@hearsay/common/api';
import { sumOf } from '@hearsay/common/averages';
import type { Limits } from '@hearsay/common/limits';
import { serviceOptions } from '@hearsay/common/options/service-options';
import { invariant } from '../invariant.js';

const mebibyte = 1_048_576;
const usualObjectFactor = 1.5;
/** Node and the peer's own code take about this much of the heap. */
const baseHeapBytes = 16 * mebibyte;
const usualReserve = 2 * mebibyte;
/** A backlog and a Redis subscription leave this much, so that a program can still add state. */
export const headroom = 8 * mebibyte;
/** The retention is asked to give way whenever the other shares have grown by this much. */
const growthStep = mebibyte;

interface Terms {
  readonly bytesMax?: number;
  readonly reserve?: number;
  /** Whether the share holds work that waits, as opposed to state. */
  readonly isBacklog?: true;
}

/** docs/reference/limits.md has this table for users. */
export function shareTermsFor(retentionBytes: number): Record<MemoryShare, Terms> {
  // A user who lowers the retention wants a small process. Four of the largest messages may wait.
  const isLowered = retentionBytes < serviceOptions.retentionBytes.fallback;
  const outgoingBytesMax = retentionBytes + Math.max(retentionBytes, 64 * mebibyte);
  return {
    /** The oldest batch is evicted, and a subscriber that lacks it gets a gap (`Retention`). */
    retained: { bytesMax: retentionBytes, reserve: 12 * mebibyte },
    /** `publish` is refused (`Flow`, `PendingMessages`). */
    outgoing: { isBacklog: true, ...(isLowered && { bytesMax: outgoingBytesMax }) },
    /** A call that needs answers is refused (`Agent`, `Receipts`). */
    requests: { isBacklog: true },
    /** Large messages arrive one at a time, and their other senders wait (`Transfers`). */
    incoming: { bytesMax: 64 * mebibyte, isBacklog: true },
    /** The senders wait for a reader that makes progress, and any other loses items (`Readers`). */
    unread: { bytesMax: 64 * mebibyte, isBacklog: true },
    /** Further requests are refused from half of it on, so that answers have room (`Queries`). */
    responding: { isBacklog: true },
    /** The client that holds the most is disconnected (`RedisServer`, `ControlServer`). */
    clients: { bytesMax: 512 * mebibyte, isBacklog: true },
    /** A subscription is refused (`SubscriptionTable`). */
    subscriptions: {},
    /**
     * The longest list of another member is dropped, with a warning (`OtherTopics`). The maximum
     * also bounds the time of a search through their patterns.
     */
    topics: { bytesMax: 48 * mebibyte },
    /** Streams lose their counters, and then their positions, so gaps are vague (`StreamTable`). */
    members: { reserve: 4 * mebibyte },
    /** A write is refused (`Maps`), and later those of other members must wait (`Shortage`). */
    maps: {},
  };
}

export class MemoryBudget {
  readonly bytes: number;
  readonly shares: Readonly<Record<MemoryShare, Share>>;
  /** The load of each byte of objects. It is a multiple of a quarter, so that sums are exact. */
  readonly objectFactor: number;
  /** Each of these drops what no reader is taking, until the condition holds. */
  readonly reclaimers: ((isEnough: () => boolean) => void)[] = [];
  /** The load of all shares but `retained`, and its lowest value since the last `onGrowth`. */
  private load = 0;
  private lowestLoad = 0;
  private readonly others: readonly Share[];

  /** @param onGrowth is called when the retention may have to give way. */
  constructor(
    { memoryBudgetBytes: bytes, heapBytes }: Pick<Limits, 'memoryBudgetBytes' | 'heapBytes'>,
    retentionBytes: number,
    private readonly onGrowth?: () => void,
  ) {
    this.bytes = bytes;
    // A heap that is smaller than the budget holds fewer objects, but as many buffers.
    const scarcity = (bytes - baseHeapBytes) / Math.max(4 * mebibyte, heapBytes - baseHeapBytes);
    this.objectFactor = Math.ceil(4 * usualObjectFactor * Math.max(1, scarcity)) / 4;
    const entries = Object.entries(shareTermsFor(retentionBytes)).map(
      ([name, terms]) => [name, new Share(this, terms)] as const,
    );
    this.shares = Object.fromEntries(entries) as Record<MemoryShare, Share>;
    this.others = Object.values(this.shares).filter((one) => one !== this.shares.retained);
  }

  /** The load that a share beyond its reserve may add. */
  get freeLoad(): number {
    const { objects, reserve } = this.shares.retained;
    // Eviction takes until the end of the turn, and the heap has only so much room meanwhile.
    let free = this.bytes - Math.max(reserve, this.objectFactor * objects - this.bytes / 4);
    for (const share of this.others) free -= Math.max(share.load, share.reserve);
    return free;
  }

  /** The load that would be free without the unread messages, which are read or give way. */
  get spareLoad(): number {
    const { load, reserve } = this.shares.unread;
    return this.freeLoad + Math.max(0, load - reserve);
  }

  /** Whether this much load is free, if need be at the cost of messages that no reader takes. */
  frees(load: number): boolean {
    if (load <= this.freeLoad) return true;
    const { unread } = this.shares;
    if (unread.load <= unread.reserve) return false;
    const isEnough = () => load <= this.freeLoad || unread.load <= unread.reserve;
    for (const reclaim of this.reclaimers) reclaim(isEnough);
    return load <= this.freeLoad;
  }

  /** The bytes that the other shares leave to `retained`. A larger option enlarges the budget. */
  get retainableBytes(): number {
    const { bytes, load, bytesMax, reserve } = this.shares.retained;
    return Math.max(reserve, Math.max(this.bytes, bytesMax) - this.load - (load - bytes));
  }

  /** The bytes of each share, and those at which it would be full as things stand. */
  get stats() {
    const { shares, retainableBytes } = this;
    const figuresOf = (figureOf: (share: Share) => number) => {
      const entries = Object.entries(shares).map(([name, one]) => [
        name,
        Math.round(figureOf(one)),
      ]);
      return Object.fromEntries(entries) as Record<MemoryShare, number>;
    };
    const limitOf = (one: Share) =>
      one === shares.retained ? retainableBytes : one.bytes + one.room;
    return {
      memoryBytes: figuresOf(({ bytes }) => bytes),
      memoryLimitBytes: figuresOf((one) => Math.min(one.bytesMax, limitOf(one))),
    };
  }

  checkInvariants(): void {
    for (const [name, { bytes, owners }] of Object.entries(this.shares)) {
      const held = bytes > 0 ? sumOf(owners, (count) => count()) : 0;
      invariant(bytes >= 0, `the share ${name} releases no more than it was charged`);
      const found = `the share ${name} has ${bytes} bytes, and its owners hold ${held}`;
      invariant(bytes <= held, `every charge is released, but ${found}`);
    }
  }

  changed(share: Share, load: number): void {
    if (share === this.shares.retained) return;
    this.load += load;
    if (this.load < this.lowestLoad) this.lowestLoad = this.load;
    else if (this.load > this.lowestLoad + growthStep) {
      this.lowestLoad = this.load;
      this.onGrowth?.();
    }
  }
}

export class Share {
  /** Only this class changes these three. */
  bytes = 0;
  objects = 0;
  load = 0;
  /** An option or a test may change the maximum. */
  bytesMax: number;
  readonly reserve: number;
  /** Each of these counts anew the most that an owner may be charged for what it holds now. */
  readonly owners: (() => number)[] = [];
  private readonly headroom: number;

  constructor(
    private readonly budget: MemoryBudget,
    { bytesMax, reserve = usualReserve, isBacklog }: Terms,
  ) {
    this.bytesMax = bytesMax ?? Math.max(256 * mebibyte, budget.bytes / 2);
    this.reserve = reserve;
    this.headroom = isBacklog ? headroom : 0;
  }

  /** Charges bytes whether they fit or not. Negative numbers release them. */
  add(objects: number, buffers = 0): void {
    const load = this.budget.objectFactor * objects + buffers;
    this.bytes += objects + buffers;
    this.objects += objects;
    this.load += load;
    this.budget.changed(this, load);
  }

  /** A share within its reserve takes one item of any size, so that the largest message passes. */
  fits(objects: number, buffers = 0): boolean {
    const { budget } = this;
    if (this.bytes + objects + buffers > this.bytesMax) return false;
    if (this.load < this.reserve) return true;
    const load = budget.objectFactor * objects + buffers + this.headroom;
    return this === budget.shares.unread ? load <= budget.freeLoad : budget.frees(load);
  }

  /** @param allowance what it may hold even in a full budget, for an item that comes in parts. */
  isOverfull(allowance = 0): boolean {
    return this.bytes > Math.min(allowance, this.bytesMax) && !this.fits(0);
  }

  /** The bytes of objects that it can still take, once the unread messages have given way. */
  get room(): number {
    const { budget } = this;
    const freeLoad = this === budget.shares.unread ? budget.freeLoad : budget.spareLoad;
    const load = Math.max(0, this.reserve - this.load) + Math.max(0, freeLoad - this.headroom);
    return Math.min(this.bytesMax - this.bytes, load / budget.objectFactor);
  }
}

/** What one owner holds in a share, for an owner that knows its total better than its changes. */
export class Charge {
  private objects = 0;
  private buffers = 0;

  constructor(readonly share: Share) {}

  get bytes(): number {
    return this.objects + this.buffers;
  }

  set(objects: number, buffers = 0): void {
    if (objects === this.objects && buffers === this.buffers) return;
    this.share.add(objects - this.objects, buffers - this.buffers);
    this.objects = objects;
    this.buffers = buffers;
  }
}
