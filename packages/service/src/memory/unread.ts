/**
 * Charges the messages and events that wait in the queues of a program or of shell handlers. If the
 * share is full, the queue with the oldest content drops its oldest item.
 *
 * A message may wait in several queues, and its data may be a view of a whole frame. So the content
 * that items have in common counts once, and in its full size.
 */

import type { Message } from '@hearsay/common/api';
import { memoryOfText } from '@hearsay/common/text-memory';
import type { Share } from './budget.js';

export interface UnreadQueue {
  /** It must call `remove` for that item, and report the loss. */
  dropOldest(): void;
}

/** A text, a buffer or an event. All contents form a list in the order of their arrival. */
export interface Content {
  readonly source: object;
  /** The sizes are kept, since a buffer that the program transfers to a worker becomes empty. */
  readonly objects: number;
  readonly buffers: number;
  /** What each item with this content adds. */
  readonly itemBytes: number;
  /** A queue is listed once for each of its items. */
  queues: UnreadQueue[];
  older: Content | undefined;
  newer: Content | undefined;
}

/** The objects of a message, of its place in a queue, and of its content's entry. */
const overheadBytes = { message: 350, place: 48, content: 130 };
/** From this size on, only the data counts, so that the share holds four of the largest. */
const largeBytes = 65_536;

export class Unread {
  private oldest: Content | undefined;
  private newest: Content | undefined;
  private readonly byBuffer = new Map<object, Content>();

  constructor(private readonly share: Share) {}

  /** Makes room and charges the message. The queue takes it after this call. */
  addMessage(queue: UnreadQueue, message: Message): Content {
    const { data, topic = '' } = message;
    const messageBytes = overheadBytes.message + memoryOfText(topic);
    if (data === undefined)
      return this.addEvent(queue, message, messageBytes + memoryOfText(message.text));
    const { buffer, length } = data;
    const itemBytes = length < largeBytes ? messageBytes : 0;
    // A large message counts without the header that precedes it.
    const bytes = length > 0.99 * buffer.byteLength ? length : buffer.byteLength;
    while (this.oldest && !this.share.fits(itemBytes, this.byBuffer.has(buffer) ? 0 : bytes))
      this.oldest.queues[0]?.dropOldest();
    const content = this.byBuffer.get(buffer) ?? this.append(buffer, 0, bytes, itemBytes);
    this.byBuffer.set(buffer, content);
    return this.hold(content, queue);
  }

  /** @param source is given to all its queues before any other source is. */
  addEvent(queue: UnreadQueue, source: object, bytes: number): Content {
    const { place, content: entry } = overheadBytes;
    while (
      this.oldest &&
      !this.share.fits(this.newest?.source === source ? place : place + entry + bytes)
    )
      this.oldest.queues[0]?.dropOldest();
    const known = this.newest?.source === source ? this.newest : undefined;
    return this.hold(known ?? this.append(source, entry + bytes, 0, place), queue);
  }

  remove(queue: UnreadQueue, content: Content): void {
    const { source, objects, buffers, itemBytes, queues, older, newer } = content;
    queues.splice(queues.lastIndexOf(queue), 1);
    if (queues.length > 0) return this.share.add(-itemBytes);
    this.share.add(-itemBytes - objects, -buffers);
    if (objects === 0) this.byBuffer.delete(source);
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.newest = older;
    else newer.older = older;
    content.older = undefined;
    content.newer = undefined;
  }

  private append(source: object, objects: number, buffers: number, itemBytes: number): Content {
    const { newest: older } = this;
    const content = { source, objects, buffers, itemBytes, queues: [], older, newer: undefined };
    if (older === undefined) this.oldest = content;
    else older.newer = content;
    this.newest = content;
    this.share.add(objects, buffers);
    return content;
  }

  private hold(content: Content, queue: UnreadQueue): Content {
    // The first `push` would make room for 17 elements.
    if (content.queues.length === 0) content.queues = [queue];
    else content.queues.push(queue);
    this.share.add(content.itemBytes);
    return content;
  }
}
