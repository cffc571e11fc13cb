/**
 * The lines in which nodes of 0.1.1 get published messages: `Topic` has a text, and `Large`
 * announces a content that travels in blocks. Newer nodes use streams among themselves.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import { isKey, isSize, isTopicKey } from '@hearsay/common/protocol/member-profile';
import { timestampMs } from '@hearsay/common/protocol/message';
import * as is from '../field-checks.js';

/** These fields tie a broadcast to its author's stream. */
const streamFields = {
  run: is.optional(is.integer),
  /** The real topic, if `topic` is a stand-in that older versions accept. */
  name: is.optional(isTopicKey),
};
const sha256 = is.where(is.text, (text) => /^[0-9a-f]{64}$/.test(text));

export const topicBodies = {
  Topic: is.objectOf({ ...streamFields, topic: isKey, text: is.text }),
  Large: is.objectOf({ ...streamFields, topic: is.optional(isKey), sha256, size: isSize }),
};

export type TopicBody =
  | ({ readonly type: 'Topic' } & is.Checked<typeof topicBodies.Topic>)
  | ({ readonly type: 'Large' } & is.Checked<typeof topicBodies.Large>);

export type ContentMessage =
  /** `Content Wanted:id` · `Content Held:id` · `Content Gone:id`; the ID is that of a broadcast. */
  | { readonly kind: 'content'; readonly what: 'Wanted' | 'Held' | 'Gone'; readonly id: string }
  /** `Block:id:index` requests a block, and `Block:id:index:base64` is the answer. */
  | { readonly kind: 'block'; readonly id: string; readonly index: number; readonly data?: string };

const contentPattern = /^Content (Wanted|Held|Gone):([0-9a-f]{16})$/;
const blockPattern = /^Block:([0-9a-f]{16}):(\d{1,6})(:|$)/;

/** Older versions drop a line whose topic they do not accept, so a stand-in takes its place. */
function namesOf(topic: string | undefined) {
  return topic === undefined || isKey(topic) ? { topic } : { topic: 'hearsay.other', name: topic };
}

export function topicBodyOf(topic: string | undefined, content: string | Buffer, run?: number) {
  const names = namesOf(topic);
  const body =
    typeof content === 'string'
      ? { type: 'Topic', ...names, text: content }
      : { type: 'Large', ...names, sha256: hash('sha256', content, 'hex'), size: content.length };
  return { ...body, run } as TopicBody;
}

/** A printable character of ASCII takes at most two bytes in JSON. */
const beyondPrintable = /[^ -~]/;

/** Whether a text on a topic fits into its line. @param textBytesMax what fits into gossip. */
export function fitsLine(topic: string, text: string, textBytesMax: number): boolean {
  // In JSON a character takes up to six bytes. The field names and the run take less than 70.
  if (6 * text.length + topic.length + 70 <= textBytesMax) return true;
  if (text.length > textBytesMax) return false;
  if (2 * text.length + topic.length + 70 <= textBytesMax && !beyondPrintable.test(text))
    return true;
  const bytes = jsonBytesOf(text);
  if (bytes + topic.length + 70 <= textBytesMax) return true;
  return bytes + JSON.stringify({ ...namesOf(topic), text: '' }).length + 7 <= textBytesMax;
}

/** The bytes that JSON writes for each byte of UTF-8. */
const jsonWidths = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte < 128 ? JSON.stringify(String.fromCharCode(byte)).length - 2 : 1,
);
let scratch = Buffer.alloc(0);

/** The size of a well-formed text in JSON. Counting is several times faster than writing it. */
function jsonBytesOf(text: string): number {
  if (scratch.length < 3 * text.length) scratch = Buffer.allocUnsafeSlow(6 * text.length);
  const [utf8, length] = [scratch, scratch.write(text)];
  let bytes = 0;
  for (let index = 0; index < length; index += 1)
    bytes += jsonWidths[utf8[index] as number] as number;
  return bytes;
}

export function decodeContentMessage(text: string): ContentMessage | undefined {
  const [head, blockId = '', index, colon] = blockPattern.exec(text) ?? [];
  if (head !== undefined) {
    const block = { kind: 'block', id: blockId, index: Number(index) } as const;
    return colon === '' ? block : { ...block, data: text.slice(head.length) };
  }
  const [, what, id = ''] = contentPattern.exec(text) ?? [];
  return what === undefined ? undefined : { kind: 'content', what: what as 'Held', id };
}

export function encodeContentMessage(message: ContentMessage): string {
  if (message.kind === 'content') return `Content ${message.what}:${message.id}`;
  const request = `Block:${message.id}:${message.index}`;
  return message.data === undefined ? request : `${request}:${message.data}`;
}

/** A line that names its run is also the header of a batch of one message. */
export function headerOfLine(
  { timestamp, author, number: first }: { timestamp: string; author: NodeId; number: number },
  body: TopicBody,
) {
  if (body.run === undefined) return undefined;
  const sentAt = Math.round(timestampMs(timestamp));
  const content = body.type === 'Topic' ? { text: body.text } : { sha256: body.sha256 };
  const topic = body.name ?? body.topic;
  return { form: body.type, author, run: body.run, first, sentAt, count: 1, topic, ...content };
}
