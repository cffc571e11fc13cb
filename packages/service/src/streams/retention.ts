/** Bounds the batches of all streams together, by their bytes and by their age. */

import { Fifo } from '@hearsay/common/fifo';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Stored } from './stream-log.js';

/** The objects that describe a batch take about this much memory, and each of its topics more. */
const batchOverheadBytes = 280;
const topicOverheadBytes = 100;
/** Small batches share buffers of this size, since each buffer has a large overhead. */
const slabBytes = 65_536;
/** The timer evicts the batches of this many milliseconds together. */
const stepMs = 1_000;

export class Retention {
  /** Oldest first. */
  readonly batches = new Fifo<Stored>();
  private bytes = 0;
  private slab = Buffer.alloc(0);
  private readonly timer: Timer;

  constructor(private readonly context: HostContext) {
    this.timer = context.timers.create(() => this.evict());
  }

  /** Joins parts in memory that holds nothing else. A part may be a view of a whole socket read. */
  copy(parts: readonly Uint8Array[]): Buffer {
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    const isSmall = length <= slabBytes / 16;
    if (isSmall && this.slab.length < length) this.slab = Buffer.allocUnsafeSlow(slabBytes);
    const copy = isSmall ? this.slab.subarray(0, length) : Buffer.allocUnsafeSlow(length);
    if (isSmall) this.slab = this.slab.subarray(length);
    let at = 0;
    for (const part of parts) {
      copy.set(part, at);
      at += part.length;
    }
    return copy;
  }

  join(header: string, body?: Uint8Array): Buffer {
    const line = Buffer.from(`${header}\n`);
    return this.copy(body === undefined ? [line] : [line, body]);
  }

  add(stored: Stored): void {
    this.batches.push(stored);
    this.bytes += costOf(stored);
  }

  /** The newest batch stays for its time even if it is larger than the whole retention. */
  evict(): void {
    const { runtime, settings, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    // Some of the memory is left for the frames that are on their way.
    const { retentionBytes } = settings;
    const bytesMax = retentionBytes - Math.min(retentionBytes / 8, limits.sendBufferBytes);
    for (let oldest = this.batches.at(0); oldest !== undefined; oldest = this.batches.at(0)) {
      const endMs = oldest.storedMs + settings.retentionMs;
      const isOver = this.bytes > bytesMax && this.batches.length > 1;
      if (!isOver && endMs > nowMs) {
        if (!this.timer.isSet) this.timer.set(endMs + stepMs);
        return;
      }
      this.batches.shift();
      this.bytes -= costOf(oldest);
      oldest.log.evict(oldest);
    }
  }
}

function costOf({ bytes, topics }: Stored): number {
  const topicCount = typeof topics === 'string' ? 0 : topics.size;
  return bytes.length + batchOverheadBytes + topicCount * topicOverheadBytes;
}
