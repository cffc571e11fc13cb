/** Joins the pieces into which a neighbor's pacer has cut a frame. */

import type { HostContext } from '../host-context.js';

export class Pieces {
  /** This counts the empty pieces too. */
  count = 0;
  private joined: { buffer: Buffer; bytes: number; sinceMs: number } | undefined;

  constructor(private readonly peer: HostContext) {}

  /** @returns the frame that the piece completes, or false if that frame is too long. */
  add(part: Buffer, hasMore: boolean, nowMs: number): Buffer | false | undefined {
    this.count += 1;
    if (part.length === 0) return undefined;
    const { limits, health } = this.peer;
    const sinceMs = this.joined?.sinceMs ?? nowMs;
    if (nowMs - sinceMs > limits.dialMs) health.recordCongestion();
    const { buffer: before = part.subarray(0, 0), bytes: offset = 0 } = this.joined ?? {};
    const bytes = offset + part.length;
    this.joined = undefined;
    if (bytes > limits.frameBytesMax) return false;
    const buffer = bytes > before.length ? Buffer.concat([before], 2 * bytes) : before;
    part.copy(buffer, offset);
    if (!hasMore) return buffer.subarray(0, bytes);
    this.joined = { buffer, bytes, sinceMs };
    return undefined;
  }
}
