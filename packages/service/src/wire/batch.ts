/**
 * A batch holds consecutive messages of one stream. Its bytes are a header line and a body. With
 * TLS the author signs the header, which then has the hash of the body.
 *
 * A message that older versions must get travels in one of their lines: gossip, `Topic` or `Large`.
 * Such a *numbered line* also names its stream and its number, so it is the header of a batch of
 * one message. Decoding never throws.
 */

import { hash } from 'node:crypto';
import { formatEndpoint, type NodeId, parseNodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { isTopic } from '@hearsay/common/protocol/member-profile';
import { formatTimestamp, type MessageId, timestampMs } from '@hearsay/common/protocol/message';
import { decodeAgentMessage } from './agent-message.js';
import { headerOfLine } from './compat/topic-lines.js';

/** One message of a batch. */
export interface Entry {
  readonly topic: string | undefined;
  /** Bytes and long texts are a buffer, for which subscribers get the field `data`. */
  readonly content: string | Buffer;
  readonly wantsReceipt: boolean;
}

/** A plain message is one of the assignment: a short text without a topic. */
export function isPlain({ topic, content }: Pick<Entry, 'topic' | 'content'>): boolean {
  return topic === undefined && typeof content === 'string';
}

/** What identifies the first message of a batch. */
export interface BatchHead {
  readonly author: NodeId;
  readonly run: number;
  readonly first: number;
  readonly sentAt: number;
}

export interface Batch extends BatchHead {
  readonly form: 'Batch' | 'Gossip' | 'Topic' | 'Large';
  readonly header: string;
  readonly entries: readonly Entry[];
}

const isBytesFlag = 1;
const receiptFlag = 2;
/** The topic is that of the message before, so its length and its name are left out. */
const sameTopicFlag = 4;
/** The flags, the length of the topic, and the length of the content. */
export const entryBytesMax = 6;

const headerPattern =
  /^Batch:(\d{1,12}\.\d{3}):(\S+?):(\d{1,6}):(\d{1,12}):(\d{1,5}):([0-9a-f]{64})?(?::Signed:|$)/;
const runPattern = /^(\d+\.\d{3})(?!0{6})(\d{6})$/;
const signaturePattern = /:Signed:[\w-]{43}:[\w-]{86}$/;

/** The body is valid only until the next call. @param sign adds a signature to a text. */
export function encodeBatch(
  { author, run, first, sentAt }: BatchHead,
  entries: readonly Entry[],
  sign?: (text: string) => string,
): { header: string; body: Buffer } {
  const body = encodeBody(entries);
  const sum = sign === undefined ? '' : hash('sha256', body, 'hex');
  const text = ['Batch', formatTimestamp(sentAt), author, run, first, entries.length, sum].join(
    ':',
  );
  return { header: sign?.(text) ?? text, body };
}

/** Most bodies are written here, since fresh memory is slow. A character takes up to 3 bytes. */
const scratch = Buffer.allocUnsafeSlow(262_144);

function encodeBody(entries: readonly Entry[]): Buffer {
  let size = 0;
  for (const { topic = '', content } of entries)
    size += entryBytesMax + topic.length + (typeof content === 'string' ? 3 : 1) * content.length;
  const body = size <= scratch.length ? scratch : Buffer.allocUnsafe(size);
  let at = 0;
  let lastTopic = '';
  for (const { topic = '', content, wantsReceipt } of entries) {
    const isText = typeof content === 'string';
    body[at] =
      (isText ? 0 : isBytesFlag) |
      (wantsReceipt ? receiptFlag : 0) |
      (topic === lastTopic ? sameTopicFlag : 0);
    at += 1;
    if (topic !== lastTopic) {
      body[at] = topic.length;
      at += 1 + body.write(topic, at + 1, 'latin1');
      lastTopic = topic;
    }
    if (!isText) body.set(content, at + 4);
    const length = isText ? body.write(content, at + 4) : content.length;
    at = body.writeUInt32BE(length, at) + length;
  }
  return body.subarray(0, at);
}

function decodeBody(body: Buffer, count: number): Entry[] | undefined {
  const entries: Entry[] = [];
  let topic: string | undefined;
  let at = 0;
  while (entries.length < count && at + entryBytesMax <= body.length) {
    const flags = body[at] as number;
    at += 1;
    if ((flags & sameTopicFlag) === 0) {
      const end = at + 1 + (body[at] as number);
      topic = body.toString('latin1', at + 1, end) || undefined;
      if (topic !== undefined && !isTopic(topic)) return undefined;
      at = end;
    }
    if (at + 4 > body.length) return undefined;
    const start = at + 4;
    at = start + body.readUInt32BE(at);
    if (at === start || at > body.length) return undefined;
    const content =
      flags & isBytesFlag ? body.subarray(start, at) : body.toString('utf8', start, at);
    entries.push({ topic, content, wantsReceipt: (flags & receiptFlag) !== 0 });
  }
  return entries.length === count && at === body.length ? entries : undefined;
}

export interface Header extends BatchHead {
  readonly form: Batch['form'];
  readonly count: number;
  /** The hash of the body. */
  readonly sha256?: string | undefined;
  readonly topic?: string | undefined;
  readonly text?: string;
}

/** Undefined for any other line, such as gossip that belongs to no stream. */
export function decodeHeader(line: string, isSigned: boolean): Header | undefined {
  const [, time, address = '', run, first, count, sha256] = headerPattern.exec(line) ?? [];
  const header: Header | undefined =
    time === undefined
      ? decodeNumberedLine(isSigned ? line.replace(signaturePattern, '') : line)
      : {
          form: 'Batch',
          author: parseNodeId(address) ?? '',
          run: Number(run),
          first: Number(first),
          sentAt: Math.round(timestampMs(time)),
          count: Number(count),
          sha256,
        };
  if (header === undefined || header.first < 1 || header.run < 1 || header.run > 999_999) return;
  return header.count >= 1 && header.count <= LIMITS.batchMessagesMax ? header : undefined;
}

function decodeNumberedLine(line: string): Header | undefined {
  const gossip = decodeStandard(line);
  if (gossip.ok && gossip.value.kind === 'gossip') {
    const { timestamp, ip, port, number: first, text } = gossip.value;
    const [, time, run] = runPattern.exec(timestamp) ?? [];
    if (time === undefined || !text) return undefined;
    const [author, sentAt] = [formatEndpoint(ip, port), Math.round(timestampMs(time))];
    return { form: 'Gossip', author, run: Number(run), first, sentAt, count: 1, text };
  }
  const message = decodeAgentMessage(line);
  if (message?.kind !== 'broadcast') return undefined;
  return message.body.type === 'Query' ? undefined : headerOfLine(message, message.body);
}

/**
 * The buffers of the entries are parts of `bytes`. The signature itself is not checked here.
 * @param isSigned whether the network signs its messages.
 */
export function decodeBatch(bytes: Buffer, isSigned: boolean): Batch | undefined {
  const end = bytes.indexOf(0x0a);
  if (end < 0 || end > LIMITS.messageBytesMax) return undefined;
  const [header, body] = [bytes.toString('utf8', 0, end), bytes.subarray(end + 1)];
  const head = decodeHeader(header, isSigned);
  if (head === undefined) return undefined;
  const { form, author, run, first, sentAt, count, sha256, topic, text } = head;
  const isHashed = form === 'Large' || (form === 'Batch' && isSigned);
  if (isHashed && hash('sha256', body, 'hex') !== sha256) return undefined;
  if (text !== undefined && body.length > 0) return undefined;
  // As in older versions, only the recipients of `Large` send a receipt.
  const single = { topic, content: text ?? body, wantsReceipt: form === 'Large' };
  const entries = form === 'Batch' ? decodeBody(body, count) : [single];
  return entries && { form, author, run, first, sentAt, header, entries };
}

export function lastOf({ first, entries }: Batch): number {
  return first + entries.length - 1;
}

const twoDigits = Array.from({ length: 256 }, (_, n) => n.toString(16).padStart(2, '0'));

/** Gives the ID of each message in a stream's batches by its number. Hashing each is too slow. */
export function idsOfStream(key: string): (number: number) => string {
  const sum = hash('sha256', key, 'hex');
  const end = sum.slice(16);
  let [block, start] = [-1, ''];
  return (number) => {
    const low = number % 256;
    if (number - low !== block) {
      block = number - low;
      start = sum.slice(0, 6) + (block / 256).toString(16).padStart(8, '0');
    }
    return start + twoDigits[low] + end;
  };
}

/** The last ten hex digits of the ID of a stream's message are its number. */
export function idAfter(id: MessageId, distance: number): MessageId {
  const number = Number.parseInt(id.slice(6), 16) + distance;
  return id.slice(0, 6) + number.toString(16).padStart(10, '0');
}

/** A numbered line has the ID under which older versions know it. */
export function idOf(batch: Batch, index: number, ofStream: (number: number) => string): string {
  return batch.form === 'Batch'
    ? ofStream(batch.first + index)
    : hash('sha256', batch.header, 'hex');
}
