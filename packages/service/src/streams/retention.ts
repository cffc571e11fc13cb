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
 * The oldest batch of any shelf gives way first. Own messages that a neighbor has yet to read give
 * way last, as far as they fit into half of the retention, because no other peer may have them.
 */

import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import type { MemoryBudget } from '../memory/budget.js';
import { steps } from '../turn.js';
import { pagesFor, Ring } from './ring.js';
import type { Stored } from './stream-log.js';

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
  /** The memory of the messages that wait to be published, which the retention leaves to them. */
  private reservedBytes = 0;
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
   * @param unsentBytes counts the own messages that wait for the neighbors that still read.
   */
  constructor(
    private readonly service: ServiceContext,
    private readonly isSpare: (stored: Stored) => boolean,
    private readonly unsentBytes: () => number,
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

  get waitingBytes(): number {
    return this.reservedBytes;
  }

  addWaiting(bytes: number): void {
    this.reservedBytes += bytes;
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

  /** The budget knows of the waiting messages already, but the option covers them too. */
  private get bytesMax(): number {
    const { retentionBytes } = this.peer.settings;
    return Math.min(
      this.partOf(retentionBytes, this.reservedBytes),
      this.partOf(this.sizeBytes, 0),
    );
  }

  /** Some of the memory is left for the messages that are on their way, and for their garbage. */
  private partOf(sizeBytes: number, waitingBytes: number): number {
    const { sendBufferBytes, largeRetentionBytes } = this.peer.limits;
    const framesBytes = Math.min(sizeBytes / 8, sendBufferBytes);
    const otherBytes = waitingBytes + 3 * this.largestBytes;
    const roomBytes = Math.max(0, sizeBytes - largeRetentionBytes);
    return sizeBytes - framesBytes - Math.min(roomBytes, otherBytes + 8 * sendBufferBytes);
  }

  /** The newest batch stays for its time even if it is larger than the whole retention. */
  private evict(): void {
    const { large, spare, bytesMax } = this;
    const spareBytesMax = Math.min(this.peer.limits.spareBytesMax, bytesMax / 2);
    const endMs = Math.min(
      this.trim([spare], spareBytesMax),
      this.trim(large, bytesMax - Math.min(spare.bytes, spareBytesMax)),
    );
    // Free pages are memory too, which the other shares may need.
    if (this.sizeBytes < this.peer.settings.retentionBytes)
      this.pages.splice(pagesFor(this.peer.limits.sendBufferBytes + this.largestBytes));
    if (endMs === Number.POSITIVE_INFINITY) this.largestBytes = 0;
    else if (!this.timer.isSet)
      this.timer.set(Math.max(endMs, this.peer.runtime.monotonicMs()) + stepMs);
  }

  /** @returns when the first of the remaining batches expires. */
  private trim(shelves: readonly Shelf[], bytesMax: number): number {
    const { runtime, settings } = this.peer;
    const expiredMs = runtime.monotonicMs() - settings.retentionMs;
    let bytes = shelves.reduce((sum, one) => sum + one.bytes, 0);
    let count = shelves.reduce((sum, one) => sum + one.batches.length, 0);
    const roomBytes = bytes > bytesMax ? Math.min(slack.share * bytesMax, slack.bytesMax) : 0;
    const isContested = bytes > bytesMax && shelves.includes(this.own) && bytes > this.own.bytes;
    const owedBytes = isContested ? Math.min(this.unsentBytes(), bytesMax / 2) : 0;
    for (;;) {
      let oldest: Shelf | undefined;
      let oldestMs = Infinity;
      let firstStoredMs = Infinity;
      let isVoid = false;
      for (const shelf of shelves) {
        const stored = shelf.batches.at(0);
        if (stored === undefined || isVoid) continue;
        const sinceMs = this.evictionTimeOf(shelf, stored, count, owedBytes);
        isVoid =
          (stored.storedMs <= expiredMs && !this.isAwaited(shelf, stored)) || isDropped(stored);
        firstStoredMs = Math.min(firstStoredMs, stored.storedMs);
        if (sinceMs >= oldestMs && !isVoid) continue;
        oldest = shelf;
        oldestMs = sinceMs;
      }
      const fits = bytes <= bytesMax - roomBytes || count === 1;
      if (oldest === undefined || (fits && !isVoid)) return firstStoredMs + settings.retentionMs;
      bytes -= this.removeOldest(oldest, oldest === this.spare && !isVoid);
      count -= 1;
    }
  }

  /** Of `count` batches, the one with the earliest time gives way. The newest stays in any case. */
  private evictionTimeOf(shelf: Shelf, stored: Stored, count: number, owedBytes: number): number {
    if (shelf === this.fetched) return stored.publishedMs;
    const mayWait = shelf === this.own && owedBytes > 0 && count > shelf.batches.length + 1;
    return mayWait && stored.log.bytesFrom(stored.first) <= owedBytes ? Infinity : stored.storedMs;
  }

  /** A publisher keeps what it has yet to send to a slow subscriber, however long that takes. */
  private isAwaited(shelf: Shelf, { log, last }: Stored): boolean {
    return shelf === this.own && log.bytesFrom(last + 1) < this.unsentBytes();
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
