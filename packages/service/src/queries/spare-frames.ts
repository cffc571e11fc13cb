/**
 * The memory of confirmed frames serves for the next parts of long requests and answers. Left to
 * the garbage collector, every few megabytes of frames would cost a full collection.
 *
 * A neighbor could confirm a frame that is still being written, and would then get the later bytes.
 * So a frame's memory only ever serves the same link again.
 */

import type { Timer, Timers } from '@hearsay/common/node/timers';
import { SERVICE_LIMITS } from '../limits.js';
import type { Link } from '../link/link.js';

const { requestPartBytes } = SERVICE_LIMITS;
/** This leaves room for the head of a full part. */
const spareBytes = requestPartBytes + 1_024;
/** All links together keep at most this many frames, for at most this time. */
const spare = { countMax: 64, msMax: 1_000 };

const isReusable = (length: number) => length > requestPartBytes && length <= spareBytes;

export class SpareFrames {
  private readonly byLink = new Map<Link, ArrayBufferLike[]>();
  private count = 0;
  private readonly timer: Timer;

  constructor(timers: Timers) {
    this.timer = timers.create(() => {
      this.byLink.clear();
      this.count = 0;
    });
  }

  allocate(link: Link, length: number): Buffer {
    if (!isReusable(length)) return Buffer.allocUnsafe(length);
    const memory = this.byLink.get(link)?.pop();
    if (memory !== undefined) this.count -= 1;
    return Buffer.from(memory ?? Buffer.allocUnsafeSlow(spareBytes).buffer, 0, length);
  }

  /** No code may use the frame afterwards. */
  release(link: Link, frame: Buffer): void {
    // A frame that has only short texts was not made by `allocate`.
    const isOwn = isReusable(frame.length) && frame.buffer.byteLength === spareBytes;
    if (!isOwn || this.count >= spare.countMax) return;
    this.byLink.getOrInsert(link, []).push(frame.buffer);
    this.count += 1;
    if (!this.timer.isSet) this.timer.after(spare.msMax);
  }
}
