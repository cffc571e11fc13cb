/**
 * A batch holds consecutive messages of one stream. Its bytes are a header line and a body. With
 * TLS the author signs the header, which then has the hash of the body.
 *
 * The header is `Batch:timestamp:ip:port:run:first:count:sha256`, with an empty hash without TLS.
 * In the body, each message has a byte of flags, a byte with the topic's length, the topic, a
 * 32-bit length and the content. A message's ID is the SHA-256 of the stream's name, with the
 * message's number in the hexadecimal digits 7 to 16.
 *
 * A message that classic programs must get travels as a line of gossip. Such a *numbered line* also
 * names its stream and its number, so it is the header of a batch of one message. An *excerpt* is a
 * batch from which the author has left out some messages. It keeps the header, so its hash does not
 * fit. Decoding never throws.
 */

import { hash } from 'node:crypto';
import { formatEndpoint, type NodeId, parseNodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { isTopicKey } from '@hearsay/common/protocol/member-profile';
import { formatTimestamp, type MessageId, timestampMs } from '@hearsay/common/protocol/message';
import { SERVICE_LIMITS } from '../limits.js';

/** One message of a batch. */
export interface Entry {
  /** The key of the topic, with which `topic-key.ts` finds the name. */
  readonly topic: string | undefined;
  /** A large message is a buffer, for which subscribers get the field `data`. */
  readonly content: string | Buffer;
  readonly wantsReceipt: boolean;
}

/** A message on its way into a batch, which copies the content. */
export interface NewEntry extends Omit<Entry, 'content'> {
  readonly content: string | Uint8Array;
  /** Subscribers get this text as bytes. */
  readonly isLarge?: boolean;
}

/** What identifies the first message of a batch. */
export interface BatchHead {
  readonly author: NodeId;
  readonly run: number;
  readonly first: number;
  readonly sentAt: number;
}

export interface Batch extends BatchHead {
  readonly form: 'Batch' | 'Gossip';
  readonly header: string;
  /** The number of the last message. */
  readonly last: number;
  /** A message that is left out of an excerpt is undefined. */
  readonly entries: readonly (Entry | undefined)[];
}

const isBytesFlag = 1;
const receiptFlag = 2;
/** The topic is that of the message before, so its length and its name are left out. */
const sameTopicFlag = 4;
/** This byte alone stands for a message that is left out of an excerpt. */
const omittedFlag = 8;
/** The content is empty. Its length is then 1, and a space stands in its place. */
const emptyFlag = 16;
/** The flags and the length of the content. A new topic adds its length and its name. */
export const entryHeadBytes = 5;

const headerPattern =
  /^Batch:(\d{1,12}\.\d{3}):(\S+?):(\d{1,6}):(\d{1,12}):(\d{1,5}):([0-9a-f]{64})?(?::Signed:|$)/;
const runPattern = /^(\d+\.\d{3})(?!0{6})(\d{6})$/;
const signaturePattern = /:Signed:[\w-]{43}:[\w-]{86}$/;

/**
 * Writes what precedes a content of this size. A single space must follow for an empty one.
 * @param newTopic is undefined if the topic is that of the message before, or at first `''`.
 */
export function writeEntryHead(
  target: Buffer,
  start: number,
  { content, wantsReceipt, isLarge }: NewEntry,
  newTopic: string | undefined,
  size: number,
): void {
  let at = start + 1;
  target[start] =
    (typeof content === 'string' && !isLarge ? 0 : isBytesFlag) |
    (wantsReceipt ? receiptFlag : 0) |
    (newTopic === undefined ? sameTopicFlag : 0) |
    (size === 0 ? emptyFlag : 0);
  if (newTopic !== undefined) {
    target[at] = newTopic.length;
    at += 1 + target.write(newTopic, at + 1, 'latin1');
  }
  target.writeUInt32BE(size || 1, at);
}

/** @param sum the hash of the body, if the header will be signed. */
export function headerOf({ author, run, first, sentAt }: BatchHead, count: number, sum: string) {
  // A template would leave a tree of its parts behind, for as long as the batch is retained.
  return ['Batch', formatTimestamp(sentAt), author, run, first, count, sum].join(':');
}

/** @param body has the whole batch, whose body begins at `from`. */
function decodeBody(body: Buffer, from: number, count: number, isExcerpt: boolean) {
  const entries: (Entry | undefined)[] = [];
  let topic: string | undefined;
  let at = from;
  while (entries.length < count && at < body.length) {
    const flags = body[at] as number;
    at += 1;
    if (isExcerpt && flags === omittedFlag) {
      entries.push(undefined);
      continue;
    }
    if ((flags & sameTopicFlag) === 0) {
      const end = at + 1 + (body[at] ?? 0);
      topic = body.toString('latin1', at + 1, end) || undefined;
      if (topic !== undefined && !isTopicKey(topic)) return undefined;
      at = end;
    }
    if (at + 4 > body.length) return undefined;
    const start = at + 4;
    at = start + body.readUInt32BE(at);
    if (at === start || at > body.length) return undefined;
    const end = flags & emptyFlag ? start : at;
    const content =
      flags & isBytesFlag ? body.subarray(start, end) : body.toString(undefined, start, end);
    entries.push({ topic, content, wantsReceipt: (flags & receiptFlag) !== 0 });
  }
  return entries.length === count && at === body.length ? entries : undefined;
}

/** Makes excerpts of a batch that this peer has written. */
export class Excerpts {
  /** Each run has the consecutive messages on one topic, so its first message names that topic. */
  private readonly runs: { topic: string; start: number; end: number; count: number }[] = [];
  private readonly headerBytes: number;

  constructor(private readonly bytes: Buffer) {
    this.headerBytes = bytes.indexOf(0x0a) + 1;
    let run: Excerpts['runs'][number] | undefined;
    for (let at = this.headerBytes; at < bytes.length; at = run.end) {
      const isSameTopic = ((bytes[at] as number) & sameTopicFlag) !== 0;
      const lengthAt = isSameTopic ? at + 1 : at + 2 + (bytes[at + 1] as number);
      if (run === undefined || !isSameTopic) {
        run = { topic: bytes.toString('latin1', at + 2, lengthAt), start: at, end: at, count: 0 };
        this.runs.push(run);
      }
      run.end = lengthAt + 4 + bytes.readUInt32BE(lengthAt);
      run.count += 1;
    }
  }

  /** @param isWanted gets `''` for a message without a topic. */
  of(isWanted: (topic: string) => boolean): Buffer {
    const { bytes, runs, headerBytes } = this;
    const wanted = runs.map(({ topic }) => isWanted(topic));
    const size = runs.reduce(
      (sum, one, n) => sum + (wanted[n] ? one.end - one.start : one.count),
      0,
    );
    const excerpt = Buffer.allocUnsafe(headerBytes + size).fill(omittedFlag);
    let at = bytes.copy(excerpt, 0, 0, headerBytes);
    runs.forEach(({ start, end, count }, n) => {
      at += wanted[n] ? bytes.copy(excerpt, at, start, end) : count;
    });
    return excerpt;
  }
}

export interface Header extends BatchHead {
  readonly form: Batch['form'];
  readonly count: number;
  /** The hash of the body. */
  readonly sha256?: string | undefined;
  /** The message of a numbered line. */
  readonly text?: string;
}

/** Undefined for any other line, such as gossip that belongs to no stream. */
export function decodeHeader(line: string, isSigned: boolean): Header | undefined {
  const match = headerPattern.exec(line);
  const header: Header | undefined =
    match === null
      ? decodeNumberedLine(isSigned ? line.replace(signaturePattern, '') : line)
      : {
          form: 'Batch',
          author: parseNodeId(match[2] as string) ?? '',
          run: Number(match[3]),
          first: Number(match[4]),
          sentAt: Math.round(1_000 * Number(match[1])),
          count: Number(match[5]),
          sha256: match[6],
        };
  if (header === undefined || header.first < 1 || header.run < 1 || header.run > 999_999) return;
  return header.count >= 1 && header.count <= SERVICE_LIMITS.batchMessagesMax ? header : undefined;
}

function decodeNumberedLine(line: string): Header | undefined {
  const gossip = decodeStandard(line);
  if (!gossip.ok || gossip.value.kind !== 'gossip') return undefined;
  const { timestamp, ip, port, number: first, text } = gossip.value;
  const [, time, run] = runPattern.exec(timestamp) ?? [];
  if (time === undefined || !text) return undefined;
  const [author, sentAt] = [formatEndpoint(ip, port), Math.round(timestampMs(time))];
  return { form: 'Gossip', author, run: Number(run), first, sentAt, count: 1, text };
}

/**
 * The buffers of the entries are parts of `bytes`. The signature itself is not checked here.
 * @param isSigned whether the network signs its messages.
 * @param origin the hash is not checked if the bytes come straight from their author.
 */
export function decodeBatch(
  bytes: Buffer,
  isSigned: boolean,
  origin: 'relay' | 'author' | 'excerpt' = 'relay',
): Batch | undefined {
  const end = bytes.indexOf(0x0a);
  if (end < 0 || end > LIMITS.messageBytesMax) return undefined;
  const header = bytes.toString(undefined, 0, end);
  const head = decodeHeader(header, isSigned);
  if (head === undefined) return undefined;
  const { form, author, run, first, sentAt, count, sha256, text } = head;
  const isHashed = form === 'Batch' && isSigned && origin === 'relay';
  if (isHashed && hash('sha256', bytes.subarray(end + 1), 'hex') !== sha256) return undefined;
  if (text !== undefined && bytes.length > end + 1) return undefined;
  const entries =
    text === undefined
      ? decodeBody(bytes, end + 1, count, origin === 'excerpt')
      : [{ topic: undefined, content: text, wantsReceipt: false }];
  return entries && { form, author, run, first, last: first + count - 1, sentAt, header, entries };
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

/** A numbered line has the ID that it has as gossip. */
export function idOf(batch: Batch, index: number, ofStream: (number: number) => string): string {
  return batch.form === 'Batch'
    ? ofStream(batch.first + index)
    : hash('sha256', batch.header, 'hex');
}
