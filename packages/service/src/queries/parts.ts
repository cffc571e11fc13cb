/**
 * Long requests and answers, and answers that are bytes, travel in parts. Each part is a direct
 * message of its own, so parts may take different routes, and may arrive twice or out of order.
 */

import { sumOf } from '@hearsay/common/averages';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { SERVICE_LIMITS } from '../limits.js';
import { Charge, type Share } from '../memory/budget.js';
import { detachedBytes, discard, ownBytes } from '../text-memory.js';
import type { DirectMessage, Part } from '../wire/agent-message.js';

const { answerBytesMax, requestBytesMax, requestPartBytes: partBytes } = SERVICE_LIMITS;
const sweepMs = 1_000;
/** A message is given up after this time without a further part. */
const silenceMs = 30_000;
/** The objects of an incomplete message take about this much. */
const overheadBytes = 512;

export function isLongerThan(content: string | Uint8Array, bytesMax: number): boolean {
  if (content.length > bytesMax) return true;
  // A character takes up to three bytes.
  return 3 * content.length > bytesMax && Buffer.byteLength(content) > bytesMax;
}

export function needsParts(content: string | Uint8Array): boolean {
  return isLongerThan(content, answerBytesMax);
}

/**
 * The bytes of each part are only lent until `send` returns, since a copy of each long message
 * would keep the garbage collector busy. A route that stores a part must copy it with `kept`.
 */
export function sendInParts(
  head: DirectMessage,
  content: string | Uint8Array,
  send: (part: DirectMessage) => void,
): void {
  const isText = typeof content === 'string';
  const encoding = isText && !content.isWellFormed() ? 'utf16le' : 'utf8';
  const whole = isText
    ? Buffer.from(content, encoding)
    : Buffer.from(content.buffer, content.byteOffset, content.length);
  for (let index = 0; index < countOf(whole.length); index += 1) {
    const part = [index, whole.length, isText ? encoding : 'bytes'] as const;
    const data = whole.subarray(index * partBytes, (index + 1) * partBytes);
    send({ ...head, body: { ...head.body, text: '', part }, data });
  }
  if (isText) discard(whole);
}

/** A message that stays valid after the present call, even if it is a part. */
export function kept(message: DirectMessage): DirectMessage {
  const { body, data } = message;
  return body.part && data ? { ...message, data: detachedBytes(data) } : message;
}

function countOf(totalBytes: number): number {
  return Math.max(1, Math.ceil(totalBytes / partBytes));
}

interface Assembly {
  readonly totalBytes: number;
  readonly indexes: Set<number>;
  /** This is reserved with the first full part, so that a few bytes cannot claim much memory. */
  whole: Buffer | undefined;
  /** A short last part that has come before all others. */
  tail: Buffer | undefined;
  endMs: number;
  readonly charge: Charge;
}

/** The messages of which only some parts have arrived. They keep no bytes of a frame. */
export class Assemblies {
  private readonly open = new Map<string, Assembly>();
  private readonly timer: Timer;

  constructor(
    private readonly peer: HostContext,
    private readonly share: Share,
  ) {
    this.timer = peer.timers.create((nowMs) => this.sweep(nowMs));
    share.owners.push(() => sumOf(this.open.values(), ({ charge }) => charge.bytes));
  }

  /**
   * @param endMs from this time on, the message is of no use.
   * @returns the whole message after its last part, and undefined before that.
   */
  add(message: DirectMessage, part: Part, endMs: number) {
    const { id, from, body, data } = message;
    const [index, totalBytes, encoding] = part;
    const count = countOf(totalBytes);
    const isValid =
      totalBytes <= (encoding === 'utf16le' ? 2 : 1) * requestBytesMax &&
      index < count &&
      data?.length === Math.min(partBytes, totalBytes - index * partBytes);
    if (!isValid) return 'malformed';
    const whole = count === 1 ? detachedBytes(data) : this.join(`${from} ${id}`, data, part, endMs);
    if (whole === undefined || typeof whole === 'string') return whole;
    if (encoding === 'bytes') return { ...message, body: { ...body, text: '' }, data: whole };
    const text = whole.toString(encoding);
    discard(whole);
    return { ...message, body: { ...body, text }, data: undefined };
  }

  private join(key: string, data: Buffer, [index, totalBytes]: Part, endMs: number) {
    const { share, open } = this;
    const assembly = open.get(key) ?? newAssembly(totalBytes, share);
    if (assembly.totalBytes !== totalBytes) return 'malformed';
    open.set(key, assembly);
    assembly.indexes.add(index);
    assembly.endMs = Math.min(endMs, this.peer.runtime.monotonicMs() + silenceMs);
    if (!this.timer.isSet) this.timer.after(sweepMs);
    if (assembly.whole === undefined) {
      const isTail = data.length < partBytes;
      const bytes = isTail ? data.length : totalBytes;
      if (!share.fits(overheadBytes, bytes)) {
        this.remove(key, assembly);
        return 'no room';
      }
      assembly.charge.set(overheadBytes, bytes);
      if (isTail) {
        assembly.tail = ownBytes(data);
        return undefined;
      }
      assembly.whole = Buffer.allocUnsafeSlow(totalBytes);
      assembly.tail?.copy(assembly.whole, totalBytes - assembly.tail.length);
    }
    data.copy(assembly.whole, index * partBytes);
    if (assembly.indexes.size < countOf(totalBytes)) return undefined;
    this.remove(key, assembly);
    return assembly.whole;
  }

  private remove(key: string, { charge }: Assembly): void {
    this.open.delete(key);
    charge.set(0);
  }

  private sweep(nowMs: number): void {
    for (const [key, assembly] of this.open)
      if (assembly.endMs <= nowMs) this.remove(key, assembly);
    if (this.open.size > 0) this.timer.after(sweepMs);
  }
}

function newAssembly(totalBytes: number, share: Share): Assembly {
  const charge = new Charge(share);
  return { totalBytes, indexes: new Set(), whole: undefined, tail: undefined, endMs: 0, charge };
}
