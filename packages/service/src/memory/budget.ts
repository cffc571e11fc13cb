/**
 * The one account for a peer's memory. Whatever grows with input is charged to a share, and the
 * owner of a full share applies the one consequence that the table below states.
 *
 * - A share is full at its own maximum, or when the budget has no room left. So a large machine
 *   lets each share reach its maximum, and in a container the shares compete.
 * - Each share has a reserve that no other can take.
 * - The retained messages use whatever is free, and give way at the end of the turn.
 * - Bytes are estimates. *Objects* are on the heap, where the garbage collector needs room beside
 *   them, so they put more *load* on the budget than *buffers* do.
 */

import type { MemoryShare } from '@hearsay/common/api';

const mebibyte = 1_048_576;
const objectFactor = 1.5;
const usualReserve = 2 * mebibyte;
/** A backlog and a Redis subscription leave this much, so that a program can still add state. */
export const headroom = 8 * mebibyte;
/** The retention is asked to give way whenever the other shares have grown by this much. */
const growthStep = mebibyte;

interface Terms {
  readonly bytesMax: number;
  readonly reserve?: number;
  /** Whether the share holds work that waits, as opposed to state. */
  readonly isBacklog?: true;
}

/** docs/guides/production.md has this table for users. */
export function shareTermsFor(retentionBytes: number): Record<MemoryShare, Terms> {
  return {
    /** The oldest batch is evicted, and a subscriber that lacks it gets a gap (`Retention`). */
    retained: { bytesMax: retentionBytes, reserve: 12 * mebibyte },
    /** `publish` is refused (`PublishQueue`). */
    outgoing: { bytesMax: Math.max(retentionBytes, 64 * mebibyte), isBacklog: true },
    /** A call that needs answers is refused (`Agent`, `Receipts`). 65,536 short requests fit. */
    requests: { bytesMax: 72 * mebibyte, isBacklog: true },
    /** Large messages arrive one at a time, and their other senders wait (`Transfers`). */
    incoming: { bytesMax: 64 * mebibyte, isBacklog: true },
    /** The oldest message or event is dropped, with a gap or a log record (`Unread`). */
    unread: { bytesMax: 64 * mebibyte, isBacklog: true },
    /** Further requests are refused from half of it on, so that answers have room (`Queries`). */
    responding: { bytesMax: 64 * mebibyte, isBacklog: true },
    /** The client that holds the most is disconnected (`RedisServer`, `ControlServer`). */
    clients: { bytesMax: 256 * mebibyte, isBacklog: true },
    /** A subscription is refused (`SubscriptionTable`). */
    subscriptions: { bytesMax: 256 * mebibyte },
    /** The longest list of another member is dropped, with a warning (`OtherTopics`). */
    topics: { bytesMax: 48 * mebibyte },
    /** Streams lose their counters, and then their positions, so gaps are vague (`StreamTable`). */
    members: { bytesMax: 128 * mebibyte, reserve: 4 * mebibyte },
    /** A write is refused (`Maps`). The maps' own limits must be equal at all members. */
    maps: { bytesMax: 256 * mebibyte },
  };
}

const loadOf = (objects: number, buffers: number) => objectFactor * objects + buffers;

export class MemoryBudget {
  readonly shares: Readonly<Record<MemoryShare, Share>>;
  /** This is called when the retention may have to give way. */
  onGrowth: (() => void) | undefined;
  /** The load of all shares but `retained`, and its lowest value since the last `onGrowth`. */
  private load = 0;
  private lowestLoad = 0;
  private readonly others: readonly Share[];

  constructor(
    readonly bytes: number,
    retentionBytes: number,
  ) {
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
    let free = this.bytes - Math.max(reserve, loadOf(objects, 0) - this.bytes / 4);
    for (const share of this.others) free -= Math.max(share.load, share.reserve);
    return free;
  }

  /** The bytes that the other shares leave to `retained`. A larger option enlarges the budget. */
  get retainableBytes(): number {
    const { bytes, load, bytesMax, reserve } = this.shares.retained;
    return Math.max(reserve, Math.max(this.bytes, bytesMax) - this.load - (load - bytes));
  }

  /** The bytes of each share, and those at which it would be full as things stand. */
  get stats() {
    const { shares, freeLoad, retainableBytes } = this;
    const figuresOf = (figureOf: (share: Share) => number) => {
      const entries = Object.entries(shares).map(([name, one]) => [
        name,
        Math.round(figureOf(one)),
      ]);
      return Object.fromEntries(entries) as Record<MemoryShare, number>;
    };
    const limitOf = (one: Share) =>
      one === shares.retained ? retainableBytes : one.bytes + one.roomIn(freeLoad);
    return {
      memoryBytes: figuresOf(({ bytes }) => bytes),
      memoryLimitBytes: figuresOf((one) => Math.min(one.bytesMax, limitOf(one))),
    };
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
  /** A test may lower the maximum. */
  bytesMax: number;
  readonly reserve: number;
  private readonly headroom: number;

  constructor(
    private readonly budget: MemoryBudget,
    { bytesMax, reserve = usualReserve, isBacklog }: Terms,
  ) {
    this.bytesMax = bytesMax;
    this.reserve = reserve;
    this.headroom = isBacklog ? headroom : 0;
  }

  /** Charges bytes whether they fit or not. Negative numbers release them. */
  add(objects: number, buffers = 0): void {
    const load = loadOf(objects, buffers);
    this.bytes += objects + buffers;
    this.objects += objects;
    this.load += load;
    this.budget.changed(this, load);
  }

  /** A share within its reserve takes one item of any size, so that the largest message passes. */
  fits(objects: number, buffers = 0, spareLoad = this.headroom): boolean {
    if (this.bytes + objects + buffers > this.bytesMax) return false;
    return this.load < this.reserve || loadOf(objects, buffers) + spareLoad <= this.budget.freeLoad;
  }

  /** @param allowance what it may hold even in a full budget, for an item that comes in parts. */
  isOverfull(allowance = 0): boolean {
    return this.bytes > Math.min(allowance, this.bytesMax) && !this.fits(0);
  }

  /** The bytes of objects that it can still take. */
  roomIn(freeLoad = this.budget.freeLoad): number {
    const load = Math.max(0, this.reserve - this.load) + Math.max(0, freeLoad - this.headroom);
    return Math.min(this.bytesMax - this.bytes, load / objectFactor);
  }
}

/** What one owner holds in a share, for an owner that knows its total better than its changes. */
export class Charge {
  private objects = 0;
  private buffers = 0;

  constructor(readonly share: Share) {}

  set(objects: number, buffers = 0): void {
    if (objects === this.objects && buffers === this.buffers) return;
    this.share.add(objects - this.objects, buffers - this.buffers);
    this.objects = objects;
    this.buffers = buffers;
  }
}
