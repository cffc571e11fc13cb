/**
 * The frame `direct` holds the requests, answers and receipts of one turn for one neighbor. Short
 * texts stand in its JSON. Bytes and long texts follow the JSON, in the order of their items.
 */

import type { NodeId } from '@hearsay/common/address';
import { binaryHeadBytes, encodeBinaryFrame } from '@hearsay/common/protocol/framing';
import { isIntegerUpTo, isPrintable } from '@hearsay/common/protocol/member-profile';
import { SERVICE_LIMITS } from '../limits.js';
import { detachedBytes } from '../text-memory.js';
import type { DirectMessage } from './agent-message.js';
import * as is from './field-checks.js';

/** A text, or the length of what follows the JSON: positive for bytes, negative for UTF-8. */
type Content = string | number;

type Item =
  | readonly [kind: 'request', id: string, content: Content, number: number, ms: number]
  | readonly [kind: 'answer', id: string, content: Content, count?: number, error?: string];

export const directFields = {
  /** The runs of the sender and of the receiver, which all requests of the frame share. */
  runs: is.optional(is.tupleOf(is.integer, is.integer)),
  /** `decodeDirectFrame` checks each item while it reads it. */
  items: Array.isArray as is.Check<readonly unknown[]>,
};

export type Direct = is.FieldsOf<typeof directFields>;

/** From this length on, copying a text is faster than escaping it. */
const longTextLength = 1_024;
const idPattern = /^[0-9a-f]{16}$/;
/** UTF-8 cannot hold half of a surrogate pair, but JSON can. */
const halfPairPattern = /\p{Cs}/u;

export class DirectWriter {
  readonly head = {
    type: 'direct' as const,
    runs: undefined as Direct['runs'],
    items: [] as Item[],
  };
  private readonly parts: (string | Buffer)[] = [];
  private partBytes = 0;
  /** The items take at most this. In JSON a character takes up to six bytes. */
  bytesMax = 0;

  /** The requests of a frame are for one process, and another may have taken its address. */
  accepts({ body: { once } }: DirectMessage): boolean {
    return once === undefined || this.head.runs === undefined || this.head.runs[1] === once[2];
  }

  add({
    id,
    body: { text, once, ms = SERVICE_LIMITS.queryMs, count, error },
    data,
  }: DirectMessage): void {
    const { head } = this;
    const isLong = text.length >= longTextLength && !halfPairPattern.test(text);
    const part = isLong ? text : data;
    const bytes = part === undefined ? 0 : Buffer.byteLength(part);
    const content = part === undefined ? text : isLong ? -bytes : bytes;
    if (part !== undefined) this.parts.push(part);
    this.partBytes += bytes;
    this.bytesMax += 64 + 6 * (error?.length ?? 0) + (bytes || 6 * text.length);
    if (once !== undefined) {
      head.runs ??= [once[0], once[2]];
      head.items.push(['request', id, content, once[1], ms]);
    } else if (error !== undefined) head.items.push(['answer', id, content, count ?? 1, error]);
    else head.items.push(count ? ['answer', id, content, count] : ['answer', id, content]);
  }

  /** @returns the whole frame, into which each part is copied only once. */
  finish(): Buffer {
    const start = encodeBinaryFrame(`${JSON.stringify(this.head)}\n`);
    if (this.parts.length === 0) return start;
    const frame = Buffer.allocUnsafe(start.length + this.partBytes);
    let end = start.copy(frame);
    for (const part of this.parts)
      end += typeof part === 'string' ? frame.write(part, end) : part.copy(frame, end);
    frame.writeUInt32BE(end - binaryHeadBytes, 1);
    return frame;
  }
}

/** @returns undefined if the frame is malformed. No message refers to the bytes of the frame. */
export function decodeDirectFrame({ runs, items }: Direct, part: Buffer, from: NodeId) {
  const messages: DirectMessage[] = [];
  let end = 0;
  for (const item of items) {
    if (!isItem(item)) return undefined;
    const [kind, id, content] = item;
    const start = end;
    if (typeof content === 'number') end += Math.abs(content);
    const isBytes = typeof content === 'number' && content > 0;
    const text =
      typeof content === 'string' ? content : isBytes ? '' : part.toString('utf8', start, end);
    if (kind === 'answer') {
      if (isBytes) return undefined;
      const body = { text, count: item[3], error: item[4] };
      messages.push({ kind: 'direct', type: 'Answer', id, from, body, data: undefined });
    } else {
      if (runs === undefined) return undefined;
      const body = { text, ms: item[4], once: [runs[0], item[3], runs[1]] as const };
      const data = isBytes ? detachedBytes(part.subarray(start, end)) : undefined;
      messages.push({ kind: 'direct', type: 'Request', id, from, body, data });
    }
  }
  return end === part.length ? messages : undefined;
}

function isItem(item: unknown): item is Item {
  if (!Array.isArray(item)) return false;
  const [kind, id, content, number, last] = item;
  const size = typeof content === 'string' ? content.length : content;
  if (!Number.isInteger(size) || Math.abs(size) > SERVICE_LIMITS.answerBytesMax) return false;
  if (typeof id !== 'string' || !idPattern.test(id)) return false;
  if (kind === 'request')
    return Number.isSafeInteger(number) && isIntegerUpTo(last, SERVICE_LIMITS.queryMsMax);
  const hasCount = number === undefined || isIntegerUpTo(number, SERVICE_LIMITS.receiptMessagesMax);
  return kind === 'answer' && hasCount && (last === undefined || isPrintable(last));
}
