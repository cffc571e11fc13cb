/**
 * Holds the batches of all streams, and bounds them together by their age and by the share
 * `retained` of the memory budget. Each shelf releases its batches in the order of their arrival.
 *
 * - `own` has this peer's messages, which are written straight into its memory.
 * - `spare` is small. An author in a mesh retains its messages itself, so its subscribers hold only
 *   the latest ones, in case that it crashes.
 * - `kept` has the other batches of other authors. A batch moves there from `spare` if this peer is
 *   a keeper or has lost the author.
 * - `fetched` has older messages that this peer has fetched for others. They count from their
 *   publication, so that they push out no newer messages.
 *
 * The oldest batch of any shelf gives way first. But a batch is *owed* while a neighbor that makes
 * progress lacks it, and then it stays beyond both bounds. `Flow` keeps those batches few.
 */

import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import type { MemoryBudget } from '../memory/budget.js';
import { steps } from '../turn.js';
import { pagesFor, Ring } from './ring.js';
import type { Stored, StreamLog } from './stream-log.js';

/** The first batch that a neighbor lacks, and when that neighbor last made progress. */
export interface Lag {
  readonly batch: Stored;
  readonly progressMs: number;
}

/** The objects that describe a batch take about this much memory, and each of its topics more. */
const batchOverheadBytes = 500;
const topicOverheadBytes = 150;
/** The timer evicts the batches of this many milliseconds together. */
const stepMs = 1_000;
/** A full shelf makes room for many batches at once: for a share of it, or for so many bytes. */
const slack = { share: 1 / 32, bytesMax: 131_072 };

interface Shelf {
  /** Oldest first. */
  readonly batches: Fifo<Stored>;
  readonly ring: Ring;
  bytes: number;
}

export class Retention {
  /** Whether the owed batches of other authors leave no room, so that no more should arrive. */
  isOverfull = false;
  /** When the neighbor that lacks the oldest of them has last made progress. */
  relayProgressMs = Number.NEGATIVE_INFINITY;
  private readonly pages: Buffer[] = [];
  readonly own = this.newShelf();
  readonly spare = this.newShelf();
  readonly kept = this.newShelf();
  readonly fetched = this.newShelf();
  private readonly large = [this.own, this.kept, this.fetched];
  private bytes = 0;
  /** The size of the largest batch since the shelves were last empty. */
  private largestBytes = 0;
  private readonly peer: HostContext;
  private readonly memory: MemoryBudget;
  private readonly timer: Timer;

  /**
   * @param isSpare whether a batch's author has it, and has not asked this peer to keep it.
   * @param lagIn finds the neighbor that is furthest behind in a log, and makes progress.
   * @param mayAskFrom gives the first message of this peer that a neighbor may ask for again.
   * @param onChange is called when `isOverfull` has changed.
   */
  constructor(
    private readonly service: ServiceContext,
    private readonly isSpare: (stored: Stored) => boolean,
    private readonly lagIn: (log: StreamLog) => Lag | undefined,
    private readonly mayAskFrom: () => number,
    private readonly onChange: () => void,
  ) {
    this.peer = service.peer;
    service.turn.define(steps.retention, () => this.evict());
    this.memory = service.memory;
    for (const { batches } of [...this.large, this.spare])
      this.memory.shares.retained.owners.push(() => sumOf(batches, ({ cost }) => cost));
    this.timer = this.peer.timers.create(() => {
      this.evict();
      this.pages.length = 0;
    });
  }

  private newShelf(): Shelf {
    return { batches: new Fifo(), ring: new Ring(this.pages), bytes: 0 };
  }

  /** The latest batches of each shelf, with the newest first. */
  newest(countMax: number): Stored[] {
    const newestOf = ({ batches }: Shelf) =>
      Array.from(
        { length: Math.min(countMax, batches.length) },
        (_, back) => batches.at(batches.length - 1 - back) as Stored,
      );
    return [...this.large, this.spare].flatMap(newestOf).sort((a, b) => b.storedMs - a.storedMs);
  }

  /** Takes a batch whose bytes are the last in the shelf's ring. */
  add(shelf: Shelf, stored: Stored): void {
    const { size, header, topics } = stored;
    const topicCount = typeof topics === 'string' ? 0 : topics.size;
    stored.cost = size + header.length + batchOverheadBytes + topicCount * topicOverheadBytes;
    shelf.batches.push(stored);
    shelf.bytes += stored.cost;
    this.charge(stored, 1);
    this.largestBytes = Math.max(this.largestBytes, size);
    const { bytesMax } = this;
    const isSpareFull = this.spare.bytes > Math.min(this.peer.limits.spareBytesMax, bytesMax / 2);
    if (isSpareFull || this.bytes > bytesMax || !this.timer.isSet)
      this.service.turn.request(steps.retention);
  }

  /** Some batches may no longer be owed. */
  review(): void {
    if (this.bytes > this.bytesMax) this.service.turn.request(steps.retention);
  }

  /** A log has gone on without its batches. */
  dropped(): void {
    if (this.bytes > 0 && [...this.large, this.spare].some((one) => isDropped(one.batches.at(0))))
      this.service.turn.request(steps.retention);
  }

  private charge({ cost, size }: Stored, sign: 1 | -1): void {
    this.bytes += sign * cost;
    this.memory.shares.retained.add(sign * (cost - size), sign * size);
  }

  /** This is `--retention-size`, unless the rest of the peer's memory leaves less. */
  get sizeBytes(): number {
    const { retained } = this.memory.shares;
    return Math.min(retained.bytesMax, this.memory.retainableBytes);
  }

  /** Some of the memory is left for the messages that are on their way, and for their garbage. */
  private get bytesMax(): number {
    const { sizeBytes } = this;
    const { sendBufferBytes, largeRetentionBytes } = this.peer.limits;
    const framesBytes = Math.min(sizeBytes / 8, sendBufferBytes);
    const roomBytes = Math.max(0, sizeBytes - largeRetentionBytes);
    return (
      sizeBytes - framesBytes - Math.min(roomBytes, 3 * this.largestBytes + 8 * sendBufferBytes)
    );
  }

  /** The newest batch stays for its time even if it is larger than the whole retention. */
  private evict(): void {
    const { large, spare, bytesMax } = this;
    const spareBytesMax = Math.min(this.peer.limits.spareBytesMax, bytesMax / 2);
    const endMs = Math.min(
      this.trim([spare], spareBytesMax),
      this.trim(large, bytesMax - Math.min(spare.bytes, spareBytesMax)),
    );
    this.checkOverfull(bytesMax);
    // Free pages are memory too, which the other shares may need.
    if (this.sizeBytes < this.peer.settings.retentionBytes)
      this.pages.splice(pagesFor(this.peer.limits.sendBufferBytes + this.largestBytes));
    if (endMs === Number.POSITIVE_INFINITY) this.largestBytes = 0;
    else if (!this.timer.isSet)
      this.timer.set(Math.max(endMs, this.peer.runtime.monotonicMs()) + stepMs);
  }

  private checkOverfull(bytesMax: number): void {
    const oldest = this.kept.batches.at(0);
    const lag = oldest && this.kept.bytes > bytesMax ? this.lagIn(oldest.log) : undefined;
    const isOverfull = oldest !== undefined && lag !== undefined && lag.batch.first <= oldest.last;
    this.relayProgressMs = lag?.progressMs ?? Number.NEGATIVE_INFINITY;
    if (isOverfull === this.isOverfull) return;
    this.isOverfull = isOverfull;
    this.onChange();
  }

  /** @returns when the first of the remaining batches expires. */
  private trim(shelves: readonly Shelf[], givenBytesMax: number): number {
    const { runtime, settings } = this.peer;
    const expiredMs = runtime.monotonicMs() - settings.retentionMs;
    const isOwed = this.owedTest(givenBytesMax);
    let bytes = shelves.reduce((sum, one) => sum + one.bytes, 0);
    let count = shelves.reduce((sum, one) => sum + one.batches.length, 0);
    const isFull = bytes > givenBytesMax;
    const roomBytes = isFull ? Math.min(slack.share * givenBytesMax, slack.bytesMax) : 0;
    for (;;) {
      // The owed messages of this peer leave a quarter of the room to those of other authors.
      const ownOldest = shelves === this.large && isFull ? this.own.batches.at(0) : undefined;
      const owed = ownOldest && isOwed(this.own, ownOldest) ? this.own : undefined;
      const bytesMax = Math.max(givenBytesMax, (owed?.bytes ?? 0) + givenBytesMax / 4);
      const fits = bytes <= bytesMax - roomBytes || count <= 1 + (owed?.batches.length ?? 0);
      let oldest: Shelf | undefined;
      let oldestMs = Infinity;
      let firstStoredMs = Infinity;
      let isVoid = false;
      for (const shelf of shelves) {
        const stored = shelf.batches.at(0);
        if (stored === undefined || isVoid) continue;
        const isExpired = stored.storedMs <= expiredMs || isDropped(stored);
        const sinceMs = shelf === this.fetched ? stored.publishedMs : stored.storedMs;
        firstStoredMs = Math.min(firstStoredMs, stored.storedMs);
        if (!isExpired && (fits || sinceMs >= oldestMs)) continue;
        if (isOwed(shelf, stored)) continue;
        isVoid = isExpired;
        oldest = shelf;
        oldestMs = sinceMs;
      }
      if (oldest === undefined) return firstStoredMs + settings.retentionMs;
      bytes -= this.removeOldest(oldest, oldest === this.spare && !isVoid);
      count -= 1;
    }
  }

  /**
   * No window bounds flooded lines and left-out messages. So the owed batches of other authors need
   * a bound here, and so do those that a neighbor may ask for again.
   */
  private owedTest(bytesMax: number): (shelf: Shelf, stored: Stored) => boolean {
    const firsts = new Map<StreamLog, number>();
    const firstOwedIn = (log: StreamLog) => this.lagIn(log)?.batch.first ?? Infinity;
    const { limits, runtime, settings } = this.peer;
    const shelfBytesMax = bytesMax + 8 * limits.sendBufferBytes + 2 * this.largestBytes;
    const oldMs = runtime.monotonicMs() - Math.min(limits.stuckMs, settings.retentionMs);
    let askedFrom: number | undefined;
    return (shelf, stored) => {
      const isOwn = shelf === this.own;
      const hasRoom = shelf.bytes <= shelfBytesMax;
      if (isDropped(stored) || !(isOwn || (shelf === this.kept && hasRoom))) return false;
      if (firsts.getOrInsertComputed(stored.log, firstOwedIn) <= stored.last) return true;
      if (!isOwn || !hasRoom || stored.storedMs <= oldMs) return false;
      askedFrom ??= this.mayAskFrom();
      return askedFrom <= stored.last;
    };
  }

  /** @param isEarly whether the author still retains the batch. @returns its cost. */
  private removeOldest(shelf: Shelf, isEarly: boolean): number {
    const oldest = shelf.batches.shift() as Stored;
    const { position, size, cost } = oldest;
    shelf.bytes -= cost;
    if (isEarly && !this.isSpare(oldest)) this.moveToKept(oldest);
    else {
      this.charge(oldest, -1);
      // A transfer that has begun is finished.
      if (oldest.readers > 0) oldest.rescued = bytesOf(oldest);
      oldest.log.evict(oldest, isEarly ? 'passed' : 'evicted');
    }
    shelf.ring.release(position + size);
    return cost;
  }

  private moveToKept(stored: Stored): void {
    const { ring, batches } = this.kept;
    const views = viewsOf(stored);
    stored.ring = ring;
    stored.position = ring.end;
    for (const view of views) ring.write(ring.claim(view.length), view, view.length);
    batches.push(stored);
    this.kept.bytes += stored.cost;
  }
}

/** Views of the bytes of a batch. They stay valid beyond the turn while their ring is pinned. */
export function viewsOf({ ring, position, size, rescued }: Stored, from = 0, to = size): Buffer[] {
  return rescued ? [rescued.subarray(from, to)] : ring.views(position + from, position + to);
}

export function bytesOf(stored: Stored): Buffer {
  return Buffer.concat(viewsOf(stored), stored.size);
}

/** Whether the log has gone on without the batch. */
function isDropped(stored: Stored | undefined): boolean {
  return stored !== undefined && stored.last < stored.log.first;
}
