/** Holds the batches of all streams, and bounds them together by their bytes and by their age. */

import { Fifo } from '@hearsay/common/fifo';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { Ring } from './ring.js';
import type { NewBatch, Stored, StreamLog } from './stream-log.js';

/** The objects that describe a batch take about this much memory, and each of its topics more. */
const batchOverheadBytes = 280;
const topicOverheadBytes = 100;
/** The timer evicts the batches of this many milliseconds together. */
const stepMs = 1_000;

export class Retention {
  /** Oldest first. */
  readonly batches = new Fifo<Stored>();
  readonly bytesMax: number;
  private bytes = 0;
  private readonly ring = new Ring();
  private readonly timer: Timer;

  constructor(private readonly context: HostContext) {
    const { timers, settings, limits } = context;
    // Some of the memory is left for the frames that are on their way.
    const { retentionBytes } = settings;
    this.bytesMax = retentionBytes - Math.min(retentionBytes / 8, limits.sendBufferBytes);
    this.timer = timers.create(() => {
      this.evict();
      this.ring.shrink();
    });
  }

  /** Adds a batch to its log. @param parts are copied, and together are the batch's bytes. */
  store(log: StreamLog, batch: NewBatch, parts: readonly Uint8Array[]): Stored {
    const { ring } = this;
    const position = ring.end;
    for (const part of parts) ring.add(part);
    const storedMs = this.context.runtime.monotonicMs();
    const stored = log.append(batch, position, ring.end - position, storedMs);
    this.batches.push(stored);
    this.bytes += costOf(stored);
    return stored;
  }

  /** Fills the target from `at` to its end with the bytes of a batch from `offset` on. */
  copy(stored: Stored, offset: number, target: Buffer, at = 0): Buffer {
    if (stored.rescued !== undefined) stored.rescued.copy(target, at, offset);
    else this.ring.copy(stored.position + offset, target, at);
    return target;
  }

  bytesOf(stored: Stored): Buffer {
    return this.copy(stored, 0, Buffer.allocUnsafe(stored.size));
  }

  /** Whether `evict` is due. */
  get isOver(): boolean {
    return this.bytes > this.bytesMax || !this.timer.isSet || isDropped(this.batches.at(0));
  }

  /** The newest batch stays for its time even if it is larger than the whole retention. */
  evict(): void {
    const { runtime, settings } = this.context;
    if (!this.isOver) return;
    const nowMs = runtime.monotonicMs();
    for (let oldest = this.batches.at(0); oldest !== undefined; oldest = this.batches.at(0)) {
      const endMs = oldest.storedMs + settings.retentionMs;
      const isOver = this.bytes > this.bytesMax && this.batches.length > 1;
      if (!isOver && endMs > nowMs && !isDropped(oldest)) {
        if (!this.timer.isSet) this.timer.set(endMs + stepMs);
        return;
      }
      this.batches.shift();
      this.bytes -= costOf(oldest);
      // A transfer that has begun is finished.
      if (oldest.readers > 0) oldest.rescued = this.bytesOf(oldest);
      this.ring.release(oldest.position + oldest.size);
      oldest.log.evict(oldest);
    }
  }
}

/** Whether the log has gone on without the batch. */
function isDropped(stored: Stored | undefined): boolean {
  return stored !== undefined && stored.last < stored.log.first;
}

function costOf({ size, header, topics }: Stored): number {
  const topicCount = typeof topics === 'string' ? 0 : topics.size;
  return size + header.length + batchOverheadBytes + topicCount * topicOverheadBytes;
}
