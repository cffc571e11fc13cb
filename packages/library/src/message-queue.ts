/**
 * The messages that wait for a loop or a handler. If the queue is full, the oldest is dropped.
 * Unless the program has chosen a size, only memory limits a queue that has a reader.
 */
import type { Gap, Message } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import type { Content, Unread } from '@hearsay/service/memory/unread';
import { inOwnContext } from './async-context.js';
import type { Backpressure } from './backpressure.js';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';
import { Losses, type LossMemory } from './losses.js';

/** The size of a queue without a reader. A reader that lags further is tested for its speed. */
export const usualQueueSize = 1_024;
/** If the queue is full, the readers get the time to read a batch before anything is dropped. */
const batchMax = 512;
const msPerMessage = 0.5;
/** If memory is short, the senders wait for readers that take one such step in each second. */
const step = { messages: 32, bytes: 524_288 };
/** This stands for the progress of readers that have emptied their queue. */
const idle = -1;
/** A program may never iterate, so even a long queue keeps only this much data without a loop. */
const unclaimedDataBytesMax = 268_435_456;

/** What the queues of one peer share. */
export interface QueueHost {
  readonly inbox: Inbox;
  readonly environment: Environment;
  readonly unread: Unread;
  readonly backpressure: Backpressure;
  readonly lossMemory: LossMemory;
  queuedCount: number;
  droppedCount: number;
  /** Takes the next message out of the inbox, if it is due and only this queue would get it. */
  takeFor(queue: MessageQueue): Message | undefined;
  gap(gap: Gap): void;
}

interface Queued {
  readonly message: Message;
  readonly content: Content;
}

export class MessageQueue {
  private readonly items = new Fifo<Queued>();
  private readonly waitingReaders: (() => void)[] = [];
  private readonly readers = new Set<object>();
  private hasEnded = false;
  /** The readers have not kept up, and have not emptied the queue since. */
  private isSlow = false;
  private losses: Losses | undefined;
  /** The part of their next step that the readers have taken, and when the step is due. */
  private progress = idle;
  private dueTick = 0;
  /** When a loop last got a message. */
  private handedMs = Number.NEGATIVE_INFINITY;
  private readonly sizeMax: number;

  constructor(
    private readonly chosenSize: number | undefined,
    private readonly host: QueueHost,
  ) {
    this.sizeMax = chosenSize ?? usualQueueSize;
  }

  get hasReaders(): boolean {
    return this.readers.size > 0;
  }

  get length(): number {
    return this.items.length;
  }

  get room(): number {
    return this.sizeMax - this.items.length;
  }

  get keepsUp(): boolean {
    const { unread, backpressure } = this.host;
    const isWaitedFor = !this.isSlow || backpressure.isHarmless;
    return this.hasReaders && isWaitedFor && !unread.isOverdue(this.dueTick);
  }

  /** Whether a loop works on a message that it has got after this time. */
  isInUseSince(sinceMs: number): boolean {
    return this.readers.size > this.waitingReaders.length && this.handedMs > sinceMs;
  }

  /** Call this in a callback of the inbox. @returns whether it has woken a reader. */
  push(message: Message): boolean {
    const { host } = this;
    const { unread, inbox } = host;
    if (this.room <= 0 && (this.chosenSize !== undefined || !this.hasReaders)) this.dropOldest();
    const { share } = unread;
    while (
      !this.hasReaders &&
      this.length > 0 &&
      share.bytes - share.objects > unclaimedDataBytesMax
    )
      this.dropOldest();
    const content = unread.addMessage(this, message);
    this.items.push({ message, content });
    host.queuedCount += 1;
    if (this.progress === idle) this.beginStep();
    const wake = this.waitingReaders.shift();
    wake?.();
    if (wake || this.room > 0 || !this.hasReaders || this.isSlow) return wake !== undefined;
    const batch = Math.min(this.sizeMax, batchMax);
    const waited = host.environment.waitUntil(() => this.room >= batch, batch * msPerMessage);
    const judged = waited.then((hasRoom) => (this.isSlow = !hasRoom));
    // The same message may have filled another queue.
    inbox.pause = Promise.all([inbox.pause, judged]);
    return false;
  }

  dropOldest(): void {
    const item = this.takeOldest();
    if (this.losses === undefined) this.host.inbox.add(() => this.reportLosses());
    this.losses ??= new Losses(this.host.lossMemory);
    this.losses.add(item.message);
    this.host.droppedCount += 1;
  }

  /** Returns the next message, if there is one, after the gaps that precede it. */
  take(): Message | undefined {
    this.reportLosses();
    if (this.items.length === 0) return this.host.takeFor(this);
    const { message } = this.takeOldest();
    this.host.backpressure.progressMs = this.host.environment.monotonicMs();
    this.progress += Math.max(1 / step.messages, (message.data?.length ?? 0) / step.bytes);
    if (this.items.length === 0) {
      this.isSlow = false;
      this.progress = idle;
    } else if (this.progress >= 1) this.beginStep();
    return message;
  }

  private beginStep(): void {
    this.progress = 0;
    this.dueTick = this.host.unread.nextDueTick();
  }

  /** @returns the number of messages that it has discarded. */
  clear(): number {
    const { length } = this.items;
    while (this.items.length > 0) this.takeOldest();
    this.host.droppedCount += length;
    // The gaps of earlier losses follow outside of the program's call.
    for (const gap of this.losses?.take() ?? []) this.host.inbox.add(() => this.host.gap(gap));
    this.losses = undefined;
    return length;
  }

  /** A program that never iterates misses nothing, so the losses wait for a reader. */
  private reportLosses(): void {
    const { losses } = this;
    if (losses === undefined || !this.hasReaders || this.hasEnded) return;
    this.losses = undefined;
    for (const gap of losses.take()) inOwnContext(() => this.host.gap(gap));
  }

  /** Readers end after the items that are still waiting. */
  end(): void {
    this.reportLosses();
    this.hasEnded = true;
    this.wakeAll();
  }

  /** Several readers share the items: each goes to one of them. */
  read(): AsyncIterator<Message, undefined> {
    // This is no generator, whose `return` would wait for a pending `next` and lose its item.
    const reader: AsyncIterator<Message, undefined> = {
      next: async () => {
        while (this.readers.has(reader)) {
          const value = this.take();
          if (value !== undefined) {
            this.handedMs = this.host.environment.monotonicMs();
            return { done: false, value };
          }
          if (this.hasEnded) break;
          await new Promise<void>((wake) => this.waitingReaders.push(wake));
        }
        return { done: true, value: undefined };
      },
      return: async () => {
        this.readers.delete(reader);
        this.wakeAll();
        return { done: true, value: undefined };
      },
    };
    if (!this.hasReaders && this.length > 0) this.beginStep();
    this.readers.add(reader);
    return reader;
  }

  private wakeAll(): void {
    for (const wake of this.waitingReaders.splice(0)) wake();
  }

  private takeOldest(): Queued {
    const item = this.items.shift() as Queued;
    this.host.queuedCount -= 1;
    this.host.unread.remove(this, item.content);
    return item;
  }
}
