/**
 * Holds the batches of all streams, and bounds them together by their bytes and by their age.
 *
 * An author in a mesh retains its messages itself. So its subscribers hold only the latest ones, in
 * case that it crashes, on a small shelf of their own. A batch moves from there to the large shelf
 * if this peer is a keeper or has lost the author.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { Ring } from './ring.js';
import type { NewBatch, Stored, StreamLog } from './stream-log.js';

/** The objects that describe a batch take about this much memory, and each of its topics more. */
const batchOverheadBytes = 500;
const topicOverheadBytes = 150;
/** The timer evicts the batches of this many milliseconds together. */
const stepMs = 1_000;

interface Shelf {
  /** Oldest first. */
  readonly batches: Fifo<Stored>;
  readonly ring: Ring;
  bytes: number;
}

const emptyShelf = (): Shelf => ({ batches: new Fifo(), ring: new Ring(), bytes: 0 });

export class Retention {
  /** The memory of the messages that wait to be published, which the retention leaves to them. */
  waitingBytes = (): number => 0;
  private readonly large = emptyShelf();
  private readonly small = emptyShelf();
  /** The size of the largest batch since the shelves were last empty. */
  private largestBytes = 0;
  private readonly timer: Timer;

  /** @param isSpare whether a batch's author has it, and has not asked this peer to keep it. */
  constructor(
    private readonly context: HostContext,
    private readonly isSpare: (stored: Pick<Stored, 'log' | 'storedMs'>) => boolean,
  ) {
    this.timer = context.timers.create(() => {
      this.evict();
      for (const { ring } of [this.large, this.small]) ring.shrink();
    });
  }

  /** The newest batch comes first. */
  newest(countMax: number): Stored[] {
    const newestOf = ({ batches }: Shelf) =>
      Array.from(
        { length: Math.min(countMax, batches.length) },
        (_, n) => batches.at(batches.length - 1 - n) as Stored,
      );
    return [...newestOf(this.large), ...newestOf(this.small)].sort(
      (a, b) => b.storedMs - a.storedMs,
    );
  }

  /** Adds a batch to its log. @param parts are copied, and together are the batch's bytes. */
  store(log: StreamLog, batch: NewBatch, parts: readonly Uint8Array[]): Stored {
    const storedMs = this.context.runtime.monotonicMs();
    const shelf = this.isSpare({ log, storedMs }) ? this.small : this.large;
    const size = parts.reduce((sum, { length }) => sum + length, 0);
    const stored = log.append(batch, shelf.ring, size, storedMs);
    this.largestBytes = Math.max(this.largestBytes, size);
    this.put(shelf, stored, parts);
    return stored;
  }

  private put(shelf: Shelf, stored: Stored, parts: readonly Uint8Array[]): void {
    stored.ring = shelf.ring;
    stored.position = shelf.ring.end;
    for (const part of parts) shelf.ring.add(part);
    shelf.batches.push(stored);
    shelf.bytes += costOf(stored);
  }

  /** Whether `evict` is due. */
  get isOver(): boolean {
    const { large, small } = this;
    if (large.bytes + small.bytes === 0) return false;
    const isFull = small.bytes > this.smallBytesMax || large.bytes + small.bytes > this.bytesMax;
    return (
      isFull ||
      !this.timer.isSet ||
      isDropped(large.batches.at(0)) ||
      isDropped(small.batches.at(0))
    );
  }

  private get smallBytesMax(): number {
    return Math.min(this.context.limits.spareBytesMax, this.bytesMax / 2);
  }

  /** Some of the memory is left for the messages that are on their way, and for their garbage. */
  private get bytesMax(): number {
    const { retentionBytes } = this.context.settings;
    const { sendBufferBytes, roomyRetentionBytes } = this.context.limits;
    const framesBytes = Math.min(retentionBytes / 8, sendBufferBytes);
    const otherBytes = this.waitingBytes() + 3 * this.largestBytes;
    const roomBytes = Math.max(0, retentionBytes - roomyRetentionBytes);
    return retentionBytes - framesBytes - Math.min(roomBytes, otherBytes + 8 * sendBufferBytes);
  }

  /** The newest batch stays for its time even if it is larger than the whole retention. */
  evict(): void {
    if (!this.isOver) return;
    const { large, small, bytesMax, smallBytesMax } = this;
    const smallEndMs = this.trim(small, smallBytesMax);
    const endMs = Math.min(
      smallEndMs,
      this.trim(large, bytesMax - Math.min(small.bytes, smallBytesMax)),
    );
    if (endMs === Number.POSITIVE_INFINITY) this.largestBytes = 0;
    else if (!this.timer.isSet) this.timer.set(endMs + stepMs);
  }

  /** @returns when the oldest of the remaining batches expires. */
  private trim(shelf: Shelf, bytesMax: number): number {
    const { runtime, settings } = this.context;
    const { batches, ring } = shelf;
    const nowMs = runtime.monotonicMs();
    for (let oldest = batches.at(0); oldest !== undefined; oldest = batches.at(0)) {
      const { position, size, storedMs, log } = oldest;
      const endMs = storedMs + settings.retentionMs;
      const isValid = endMs > nowMs && !isDropped(oldest);
      if (isValid && (shelf.bytes <= bytesMax || batches.length === 1)) return endMs;
      batches.shift();
      shelf.bytes -= costOf(oldest);
      if (oldest.unacknowledged > 0) ring.abandon(position, position + size);
      const isEarly = isValid && shelf === this.small;
      if (isEarly && !this.isSpare(oldest)) this.put(this.large, oldest, viewsOf(oldest));
      else {
        // A transfer that has begun is finished.
        if (oldest.readers > 0) oldest.rescued = bytesOf(oldest);
        log.evict(oldest, isEarly ? 'passed' : 'evicted');
      }
      ring.release(position + size);
    }
    return Number.POSITIVE_INFINITY;
  }
}

/** Views of the bytes of a batch. They stay valid beyond the turn while it is `unacknowledged`. */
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

function costOf({ size, header, topics }: Stored): number {
  const topicCount = typeof topics === 'string' ? 0 : topics.size;
  return size + header.length + batchOverheadBytes + topicCount * topicOverheadBytes;
}
