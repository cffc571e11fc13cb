/**
 * The frame `direct` holds the requests, answers and receipts of one turn for one neighbor. Short
 * texts stand in its JSON. Bytes and long texts follow the JSON, in the order of their items.
 */

import type { NodeId } from '@hearsay/common/address';
import { binaryHeadBytes, encodeBinaryFrame } from '@hearsay/common/protocol/framing';
import { isIntegerUpTo, isPrintable } from '@hearsay/common/protocol/member-profile';
import { SERVICE_LIMITS } from '../limits.js';
import { detachedBytes } from '../text-memory.js';
import { type DirectMessage, extraDirectFields } from './agent-message.js';
import * as is from './field-checks.js';

/** A text, or the length of what follows the JSON: positive for bytes, negative for UTF-8. */
type Content = string | number;

const isExtra = is.objectOf(extraDirectFields);
type Extra = is.Checked<typeof isExtra>;

type Item =
  | readonly [
      kind: 'request',
      id: string,
      content: Content,
      number: number,
      ms: number,
      extra?: Extra,
    ]
  | readonly [
      kind: 'answer',
      id: string,
      content: Content,
      count?: number,
      error?: string | null,
      extra?: Extra,
    ];

export const directFields = {
  /** The runs of the sender and of the receiver, which all requests of the frame share. */
  runs: is.optional(is.tupleOf(is.integer, is.integer)),
  /** This field of the requests is shared too. */
  takesParts: is.mark,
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
    takesParts: undefined as Direct['takesParts'],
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

  add({ id, body, data }: DirectMessage): void {
    const { text, once, ms = SERVICE_LIMITS.queryMs, count, error, declined } = body;
    const { head } = this;
    const extra = body.part || declined ? { part: body.part, declined } : undefined;
    const isLong = text.length >= longTextLength && !halfPairPattern.test(text);
    const part = isLong ? text : data;
    const bytes = part === undefined ? 0 : Buffer.byteLength(part);
    const content = part === undefined ? text : isLong ? -bytes : bytes;
    if (part !== undefined) this.parts.push(part);
    this.partBytes += bytes;
    this.bytesMax += (extra ? 128 : 64) + 6 * (error?.length ?? 0) + (bytes || 6 * text.length);
    if (once !== undefined) {
      head.runs ??= [once[0], once[2]];
      head.takesParts = body.takesParts;
      const item = ['request', id, content, once[1], ms] as const;
      head.items.push(extra ? [...item, extra] : item);
    } else if (extra) head.items.push(['answer', id, content, 1, error ?? null, extra]);
    else if (error !== undefined) head.items.push(['answer', id, content, count ?? 1, error]);
    else head.items.push(count ? ['answer', id, content, count] : ['answer', id, content]);
  }

  /** Copies each part only once. */
  finish(allocate: (length: number) => Buffer): { bytes: Buffer } {
    const { parts, partBytes } = this;
    const start = encodeBinaryFrame(`${JSON.stringify(this.head)}\n`);
    if (parts.length === 0) return { bytes: start };
    const bytes = allocate(start.length + partBytes);
    let end = start.copy(bytes);
    for (const part of parts)
      end += typeof part === 'string' ? bytes.write(part, end) : part.copy(bytes, end);
    bytes.writeUInt32BE(start.length + partBytes - binaryHeadBytes, 1);
    return { bytes };
  }
}

/** @returns undefined if the frame is malformed. Only parts refer to the bytes of the frame. */
export function decodeDirectFrame({ runs, takesParts, items }: Direct, part: Buffer, from: NodeId) {
  const messages: DirectMessage[] = [];
  let end = 0;
  for (const item of items) {
    if (!isItem(item)) return undefined;
    const [kind, id, content] = item;
    const start = end;
    if (typeof content === 'number') end += Math.abs(content);
    const extra = item[5];
    const isBytes = typeof content === 'number' && (content > 0 || extra?.part !== undefined);
    const text =
      typeof content === 'string' ? content : isBytes ? '' : part.toString('utf8', start, end);
    const bytes = isBytes ? part.subarray(start, end) : undefined;
    const data = bytes && !extra?.part ? detachedBytes(bytes) : bytes;
    if (kind === 'answer') {
      if (isBytes && !extra?.part) return undefined;
      const error = item[4] ?? undefined;
      const body = { text, count: item[3], error, part: extra?.part, declined: extra?.declined };
      messages.push({ kind: 'direct', type: 'Answer', id, from, body, data });
    } else {
      if (runs === undefined) return undefined;
      const once = [runs[0], item[3], runs[1]] as const;
      const body = { text, ms: item[4], once, takesParts, part: extra?.part };
      messages.push({ kind: 'direct', type: 'Request', id, from, body, data });
    }
  }
  return end === part.length ? messages : undefined;
}

function isItem(item: unknown): item is Item {
  if (!Array.isArray(item)) return false;
  const [kind, id, content, number, last, extra] = item;
  if (extra !== undefined && !isExtra(extra)) return false;
  const { answerBytesMax, requestPartBytes } = SERVICE_LIMITS;
  const size = typeof content === 'string' ? content.length : content;
  const sizeMax = extra?.part ? requestPartBytes : answerBytesMax;
  if (!Number.isInteger(size) || Math.abs(size) > sizeMax) return false;
  if (typeof id !== 'string' || !idPattern.test(id)) return false;
  if (kind === 'request')
    return Number.isSafeInteger(number) && isIntegerUpTo(last, SERVICE_LIMITS.queryMsMax);
  const hasCount = number === undefined || isIntegerUpTo(number, SERVICE_LIMITS.receiptMessagesMax);
  const lacksError = last === undefined || (last === null && extra !== undefined);
  return kind === 'answer' && hasCount && (lacksError || isPrintable(last));
}
