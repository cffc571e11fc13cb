/**
 * Charges the messages and events that wait in the queues of a program or of shell handlers.
 *
 * A reader that keeps up loses nothing here: while the share is full, its senders must wait. All
 * other queues lose their oldest items if this share is full, or if another one needs the memory.
 *
 * A message may wait in several queues, and its data may be a view of a whole frame. So the content
 * that items have in common counts once, and in its full size.
 */

import type { Message } from '@hearsay/common/api';
import type { Timer, Timers } from '@hearsay/common/node/timers';
import { memoryOfText } from '../text-memory.js';
import type { MemoryBudget, Share } from './budget.js';

export interface UnreadQueue {
  readonly keepsUp?: boolean;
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
/** A reader has a second for each step. A block of the whole process counts as only one tick. */
const patience = { ticks: 10, tickMs: 100 };
/** While less than this waits, no reader needs to be timed. */
const untimedBytes = 262_144;

export class Unread {
  readonly share: Share;
  private oldest: Content | undefined;
  private newest: Content | undefined;
  private readonly byBuffer = new Map<object, Content>();
  private isDropping = false;
  private tick = 0;
  private lastDueTick = 0;
  private readonly timer: Timer;

  constructor(memory: MemoryBudget, timers: Timers) {
    this.share = memory.shares.unread;
    memory.reclaimers.push((isEnough) => this.drop(isEnough));
    this.timer = timers.create(() => {
      this.tick += 1;
      this.keepTime();
    });
  }

  /** Charges the message. Once all its queues have it, `makeRoom` must follow. */
  addMessage(queue: UnreadQueue, message: Message): Content {
    const { data, topic = '' } = message;
    const messageBytes = overheadBytes.message + memoryOfText(topic);
    if (data === undefined)
      return this.addEvent(queue, message, messageBytes + memoryOfText(message.text));
    const { buffer, length } = data;
    const itemBytes = length < largeBytes ? messageBytes : 0;
    // A large message counts without the header that precedes it.
    const bytes = length > 0.99 * buffer.byteLength ? length : buffer.byteLength;
    const content = this.byBuffer.get(buffer) ?? this.append(buffer, 0, bytes, itemBytes);
    this.byBuffer.set(buffer, content);
    return this.hold(content, queue);
  }

  /** @param source is given to all its queues before any other source is. */
  addEvent(queue: UnreadQueue, source: object, bytes: number): Content {
    const { place, content: entry } = overheadBytes;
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

  // A full share

  /** The newest content stays in any case, so that the largest message passes. */
  readonly hasRoom = (): boolean => this.oldest === this.newest || this.share.fits(0);

  /** @returns false if the next message must wait for a reader that keeps up. */
  makeRoom(): boolean {
    if (this.hasRoom()) return true;
    this.drop(this.hasRoom, this.newest);
    return this.hasRoom();
  }

  /** A drop can answer a query, for which another share may ask for memory again. */
  private drop(isEnough: () => boolean, spared?: Content): void {
    if (this.isDropping) return;
    this.isDropping = true;
    let kept: Content | undefined;
    for (let next = this.oldest; next && next !== spared; next = kept ? kept.newer : this.oldest) {
      if (next.queues.some(({ keepsUp }) => keepsUp)) kept = next;
      else if (isEnough()) break;
      else while (next.queues.length > 0) next.queues[0]?.dropOldest();
    }
    this.isDropping = false;
  }

  // The readers' time

  /** A reader has taken a step, or has got work. @returns what `isOverdue` needs. */
  nextDueTick(): number {
    this.lastDueTick = this.tick + patience.ticks;
    this.keepTime();
    return this.lastDueTick;
  }

  isOverdue(dueTick: number): boolean {
    return this.tick >= dueTick;
  }

  private keepTime(): void {
    if (this.share.bytes > untimedBytes && this.tick < this.lastDueTick && !this.timer.isSet)
      this.timer.after(patience.tickMs);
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
    this.keepTime();
    return content;
  }
}
