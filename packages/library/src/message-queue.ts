/** The messages that wait for a loop or a handler. If the queue is full, the oldest is dropped. */
import type { Gap, Message } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { Fifo } from '@hearsay/common/fifo';
import { LIMITS } from '@hearsay/common/limits';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';

/** If the queue is full, the readers get the time to read a batch before anything is dropped. */
const batchMax = 512;
const msPerMessage = 0.5;

export class MessageQueue {
  /** Only large messages count here. */
  private bytes = 0;
  private readonly items = new Fifo<Message>();
  private readonly waitingReaders: (() => void)[] = [];
  private readonly readers = new Set<object>();
  private hasEnded = false;
  /** The readers have not kept up, and have not emptied the queue since. */
  private isSlow = false;
  /** The dropped messages that no gap has reported yet, by author and topic. */
  private readonly losses = new BoundedMap<string, Map<string, number>>(LIMITS.countedMakersMax);

  constructor(
    private readonly sizeMax: number,
    private readonly inbox: Inbox,
    private readonly environment: Environment,
    private readonly events: { dropped(): void; gap(gap: Gap): void },
  ) {}

  get hasReaders(): boolean {
    return this.readers.size > 0;
  }

  get length(): number {
    return this.items.length;
  }

  get room(): number {
    return this.sizeMax - this.items.length;
  }

  /** Call this in a callback of the inbox. */
  push(item: Message): void {
    this.isSlow &&= this.items.length > 0;
    this.bytes += item.data?.length ?? 0;
    while (this.room === 0 || this.bytes > LIMITS.heldContentBytesMax) {
      const { receivedFrom, author = receivedFrom, topic = '' } = this.takeOldest();
      if (this.losses.size === 0) this.inbox.add(() => this.reportLosses());
      const topics = this.losses.getOrCreate(author, () => new Map());
      topics.set(topic, (topics.get(topic) ?? 0) + 1);
      this.events.dropped();
    }
    this.items.push(item);
    if (this.waitingReaders.length > 0) return this.waitingReaders.shift()?.();
    if (this.room > 0 || !this.hasReaders || this.isSlow) return;
    const batch = Math.min(this.sizeMax, batchMax);
    const waited = this.environment.waitUntil(() => this.room >= batch, batch * msPerMessage);
    const judged = waited.then((hasRoom) => (this.isSlow = !hasRoom));
    // The same message may have filled another queue.
    this.inbox.pause = Promise.all([this.inbox.pause, judged]);
  }

  /** A program that never iterates misses nothing, so the losses wait for a reader. */
  private reportLosses(): void {
    if (this.losses.size === 0 || !this.hasReaders || this.hasEnded) return;
    for (const [author, counts] of this.losses) {
      this.losses.delete(author);
      const missed = [...counts.values()].reduce((sum, count) => sum + count);
      const topics = Object.fromEntries(counts);
      this.events.gap({ author, missed, exact: true, topics, reason: 'unread' });
    }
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
          this.reportLosses();
          if (this.items.length > 0) return { done: false, value: this.takeOldest() };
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
    this.readers.add(reader);
    return reader;
  }

  private wakeAll(): void {
    for (const wake of this.waitingReaders.splice(0)) wake();
  }

  private takeOldest(): Message {
    const item = this.items.shift() as Message;
    this.bytes -= item.data?.length ?? 0;
    return item;
  }
}
