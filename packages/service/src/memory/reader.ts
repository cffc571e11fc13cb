/**
 * One reader at this peer, with the items that wait for it: a handler, the loops of a program, a
 * shell handler or a client of the control socket. `Readers` decides when it is slow.
 */

import type { Message } from '@hearsay/common/api';
import { type Content, memoryOfMessage, type Unread } from './unread.js';

export interface ReaderTerms {
  /** The keys of the topics and patterns that it reads. Undefined stands for all of this peer. */
  keys(): readonly string[] | undefined;
  /** Whether it also gets the messages that this peer's program publishes. */
  readonly echo: boolean;
  /** Whether its program bounds the queue, so that only a lack of memory slows the publishers. */
  readonly hasOwnSize?: boolean;
  /** This must remove at least the oldest item, and report the loss. */
  dropOldest?(): void;
}

/** An item in the queue, which is a linked list. */
export interface Entry<Item> {
  readonly item: Item;
  readonly bytes: number;
  /** The entries of all readers are numbered in the order of their arrival. */
  readonly serial: number;
  /** This is undefined once the entry has left its queue. */
  content: Content | undefined;
  older: Entry<Item> | undefined;
  newer: Entry<Item> | undefined;
}

/** What a reader needs of `Readers`. */
export interface ReaderGroup {
  readonly unread: Unread;
  readonly nowMs: number;
  nextSerial(): number;
  /** @param from the neighbor that has brought the new item. */
  grown(reader: Reader, from?: string): void;
  shrunk(reader: Reader): void;
}

export class Reader<Item = unknown> {
  /** Only this class changes these four. */
  length = 0;
  oldest: Entry<Item> | undefined;
  /** The memory of its queue, and of its calls of `publish` that wait. */
  bytes = 0;
  waitingCalls = 0;
  /** When it last took an item, or had none. A wait in `publish` adopts the other reader's time. */
  progressMs = Number.NEGATIVE_INFINITY;
  /** No publisher waits for a queue that has no reader yet, or whose items are no messages. */
  isWaitedFor = true;
  /** The readers that its calls of `publish` depend on, directly or through other readers. */
  waitsFor: readonly string[] = [];
  private newest: Entry<Item> | undefined;

  /** @param id names it in the whole network. */
  constructor(
    private readonly group: ReaderGroup,
    readonly id: string,
    readonly terms: ReaderTerms,
  ) {}

  addMessage(item: Item, message: Message): void {
    const content = this.group.unread.addMessage(message);
    this.append(item, content, memoryOfMessage(message), message.receivedFrom);
  }

  /** @param source several queues may share it. */
  add(item: Item, source: object, objects: number, buffers = 0, from?: string): void {
    this.append(item, this.group.unread.add(source, objects, buffers), objects + buffers, from);
  }

  private append(item: Item, content: Content, bytes: number, from: string | undefined): void {
    const { newest: older, group } = this;
    const entry = { item, bytes, serial: group.nextSerial(), content, older, newer: undefined };
    if (older === undefined) {
      this.oldest = entry;
      this.progressed();
    } else older.newer = entry;
    this.newest = entry;
    this.length += 1;
    this.bytes += bytes;
    group.grown(this, from);
  }

  /** Removes the oldest item in order to work on it. */
  take(): Item | undefined {
    if (this.oldest === undefined) return undefined;
    if (this.length > 1) this.progressed();
    return this.remove(this.oldest);
  }

  /** This is no progress of the reader. */
  remove(entry: Entry<Item>): Item {
    const { older, newer, content } = entry;
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.newest = older;
    else newer.older = older;
    entry.older = undefined;
    entry.newer = undefined;
    entry.content = undefined;
    this.length -= 1;
    this.bytes -= entry.bytes;
    this.group.unread.remove(content as Content);
    this.group.shrunk(this);
    return entry.item;
  }

  clear(): void {
    while (this.oldest !== undefined) this.remove(this.oldest);
  }

  /** @param quietMs how long ago it has happened. */
  progressed(quietMs = 0): void {
    this.progressMs = Math.max(this.progressMs, this.group.nowMs - quietMs);
  }

  /** One of its calls of `publish` has begun to wait for another reader. */
  callWaits(bytes: number): void {
    this.waitingCalls += 1;
    this.bytes += bytes;
    this.group.grown(this);
  }

  callEnded(bytes: number): void {
    this.waitingCalls -= 1;
    this.bytes -= bytes;
    this.progressed();
    this.group.shrunk(this);
  }
}
