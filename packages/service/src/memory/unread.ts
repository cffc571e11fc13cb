/**
 * Charges the messages and events that wait for readers. A message may wait in several queues, and
 * its data may be a view of a whole frame. So the content that items have in common counts once,
 * and in its full size.
 */

import type { Message } from '@hearsay/common/api';
import { memoryOfText } from '../text-memory.js';
import type { Share } from './budget.js';

/** A text, a buffer or an event. */
export interface Content {
  readonly source: object;
  /** The sizes are kept, since a buffer that the program transfers to a worker becomes empty. */
  readonly objects: number;
  readonly buffers: number;
  /** What each item with this content adds. */
  readonly itemBytes: number;
  itemCount: number;
}

/** The objects of a message, of its place in a queue, and of its content's entry. */
const overheadBytes = { message: 350, place: 110, content: 70 };
/** From this size on, only the data counts, so that the share holds four of the largest. */
const largeBytes = 65_536;

/** The memory that a message takes if it shares nothing with others. */
export function memoryOfMessage(message: Message): number {
  const { message: messageBytes, place, content } = overheadBytes;
  return messageBytes + place + content + (message.data ?? message.text).length;
}

export class Unread {
  /** The content that was added last, while any item has it. */
  newest: Content | undefined;
  private readonly byBuffer = new Map<object, Content>();

  constructor(readonly share: Share) {}

  addMessage(message: Message): Content {
    const { data, topic = '' } = message;
    const messageBytes = overheadBytes.message + memoryOfText(topic);
    if (data === undefined) return this.add(message, messageBytes + memoryOfText(message.text));
    const { buffer, length } = data;
    const itemBytes = length < largeBytes ? messageBytes + overheadBytes.place : 0;
    // A large message counts without the header that precedes it.
    const bytes = length > 0.99 * buffer.byteLength ? length : buffer.byteLength;
    const content = this.byBuffer.get(buffer) ?? this.create(buffer, 0, bytes, itemBytes);
    this.byBuffer.set(buffer, content);
    return this.hold(content);
  }

  /** @param source is given to all its queues before any other source is. */
  add(source: object, objects: number, buffers = 0): Content {
    const { place, content: entry } = overheadBytes;
    const known = this.newest?.source === source ? this.newest : undefined;
    return this.hold(known ?? this.create(source, entry + objects, buffers, place));
  }

  remove(content: Content): void {
    const { source, objects, buffers, itemBytes } = content;
    content.itemCount -= 1;
    if (content.itemCount > 0) return this.share.add(-itemBytes);
    this.share.add(-itemBytes - objects, -buffers);
    if (objects === 0) this.byBuffer.delete(source);
    if (this.newest === content) this.newest = undefined;
  }

  private create(source: object, objects: number, buffers: number, itemBytes: number): Content {
    this.share.add(objects, buffers);
    return { source, objects, buffers, itemBytes, itemCount: 0 };
  }

  private hold(content: Content): Content {
    content.itemCount += 1;
    this.share.add(content.itemBytes);
    this.newest = content;
    return content;
  }
}
