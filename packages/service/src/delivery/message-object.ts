/** Makes the object in which users get a message. */

import type { Message } from '@hearsay/common/api';
import type { Envelope } from '../types.js';
import { topicIn, unpacked } from '../wire/topic-key.js';

/** A base class that returns its argument lets a subclass add a private field to any object. */
const Adopter = function (this: unknown, target: object) {
  return target;
} as unknown as new (
  target: object,
) => object;

/** Keeps the text of a message out of sight. Changing the property `text` would be far slower. */
class DecodedText extends Adopter {
  #text = '';

  static of(message: Message): string {
    if (#text in message) return message.#text;
    const text = String(message.data);
    if (Object.isExtensible(message)) new DecodedText(message).#text = text;
    return text;
  }
}

/** Decoding bytes is slow and often needless, so `text` does it when it is first read. */
const lazyText = {
  enumerable: true,
  configurable: true,
  get(this: Message): string {
    return DecodedText.of(this);
  },
};

/** @param sent is given to users, so it must be a copy of what this peer sends to others. */
export function messageOf(
  { author, receivedFrom, sentAt, id, signer }: Envelope,
  key: string | undefined,
  sent: string | Buffer,
  topic = key === undefined ? undefined : topicIn(key, sent),
): Message {
  const content = key === undefined || key === topic ? sent : unpacked(key, sent);
  if (typeof content === 'string') {
    return topic === undefined
      ? { text: content, author, receivedFrom, sentAt, id, signer }
      : { text: content, author, receivedFrom, sentAt, id, signer, topic };
  }
  const message =
    topic === undefined
      ? { author, receivedFrom, sentAt, id, signer, data: content }
      : { author, receivedFrom, sentAt, id, signer, topic, data: content };
  return Object.defineProperty(message, 'text', lazyText) as Envelope as Message;
}

export function copyOf(content: string | Buffer): string | Buffer {
  return typeof content === 'string' ? content : Buffer.from(content);
}
