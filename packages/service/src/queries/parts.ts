/**
 * Long requests and answers, and answers that are bytes, travel in parts. Each part is a direct
 * message of its own, so parts may take different routes, and may arrive twice or out of order.
 */

import { sumOf } from '@hearsay/common/averages';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { SERVICE_LIMITS } from '../limits.js';
import type { Share } from '../memory/budget.js';
import { detachedBytes } from '../text-memory.js';
import type { DirectMessage, Part } from '../wire/agent-message.js';

const { answerBytesMax, requestBytesMax, requestPartBytes: partBytes } = SERVICE_LIMITS;
const sweepMs = 1_000;
/** The objects of a part and of its message take about this much. */
const overheadBytes = 512;

export function isLongerThan(content: string | Uint8Array, bytesMax: number): boolean {
  // A character takes up to three bytes.
  return 3 * content.length > bytesMax && Buffer.byteLength(content) > bytesMax;
}

export function needsParts(content: string | Uint8Array): boolean {
  return isLongerThan(content, answerBytesMax);
}

/** The parts are views of the content, which must therefore never change. */
export function partsOf(head: DirectMessage, content: string | Buffer): DirectMessage[] {
  const isText = typeof content === 'string';
  const encoding = isText && !content.isWellFormed() ? 'utf16le' : 'utf8';
  const whole = isText ? Buffer.from(content, encoding) : content;
  return Array.from({ length: countOf(whole.length) }, (_, index) => {
    const part = [index, whole.length, isText ? encoding : 'bytes'] as const;
    const data = whole.subarray(index * partBytes, (index + 1) * partBytes);
    return { ...head, body: { ...head.body, text: '', part }, data };
  });
}

function countOf(totalBytes: number): number {
  return Math.max(1, Math.ceil(totalBytes / partBytes));
}

interface Assembly {
  readonly totalBytes: number;
  readonly parts: Map<number, Buffer>;
  readonly endMs: number;
  /** Even a short part may keep a whole frame in memory. */
  heldBytes: number;
}

/** The messages of which only some parts have arrived. */
export class Assemblies {
  private readonly open = new Map<string, Assembly>();
  private readonly timer: Timer;

  constructor(
    { timers }: HostContext,
    private readonly share: Share,
  ) {
    this.timer = timers.create((nowMs) => this.sweep(nowMs));
    share.owners.push(() => sumOf(this.open.values(), ({ heldBytes }) => heldBytes));
  }

  /**
   * @param endMs from this time on, the message is of no use.
   * @returns the whole message after its last part, and undefined before that.
   */
  add(message: DirectMessage, [index, totalBytes, encoding]: Part, endMs: number) {
    const { id, from, body, data } = message;
    const count = countOf(totalBytes);
    const isValid =
      totalBytes <= (encoding === 'utf16le' ? 2 : 1) * requestBytesMax &&
      index < count &&
      data?.length === Math.min(partBytes, totalBytes - index * partBytes);
    if (!isValid) return 'malformed';
    const whole =
      count === 1
        ? detachedBytes(data)
        : this.join(`${from} ${id}`, data, index, totalBytes, endMs);
    if (whole === undefined || typeof whole === 'string') return whole;
    const text = encoding === 'bytes' ? '' : whole.toString(encoding);
    return { ...message, body: { ...body, text }, data: encoding === 'bytes' ? whole : undefined };
  }

  private join(key: string, data: Buffer, index: number, totalBytes: number, endMs: number) {
    const assembly = this.open.get(key) ?? { totalBytes, parts: new Map(), endMs, heldBytes: 0 };
    const { parts } = assembly;
    if (assembly.totalBytes !== totalBytes) return 'malformed';
    if (parts.has(index)) return undefined;
    if (!this.share.fits(0, totalBytes - parts.size * partBytes)) {
      this.remove(key, assembly);
      return 'no room';
    }
    this.open.set(key, assembly);
    parts.set(index, data);
    const bytes = overheadBytes + data.buffer.byteLength;
    assembly.heldBytes += bytes;
    this.share.add(0, bytes);
    if (!this.timer.isSet) this.timer.after(sweepMs);
    if (parts.size < countOf(totalBytes)) return undefined;
    this.remove(key, assembly);
    const whole = Buffer.allocUnsafeSlow(totalBytes);
    for (const [at, part] of parts) part.copy(whole, at * partBytes);
    return whole;
  }

  private remove(key: string, { heldBytes }: Assembly): void {
    this.open.delete(key);
    this.share.add(0, -heldBytes);
  }

  private sweep(nowMs: number): void {
    for (const [key, assembly] of this.open)
      if (assembly.endMs <= nowMs) this.remove(key, assembly);
    if (this.open.size > 0) this.timer.after(sweepMs);
  }
}
