/** The messages that wait for `for await`. If the queue is full, the oldest is dropped. */
import type { Gap, Message } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { LIMITS } from '@hearsay/common/limits';

export class MessageQueue {
  dropped = 0;
  /** Only large messages count here. */
  private bytes = 0;
  /** The messages are kept by their numbers, since `shift` would copy a long array. */
  private readonly items = new Map<number, Message>();
  private oldestNumber = 0;
  private readonly waitingReaders: (() => void)[] = [];
  private readonly readers = new Set<object>();
  private hasEnded = false;
  /** The dropped messages that no gap has reported yet, by author and topic. */
  private readonly losses = new BoundedMap<string, Map<string, number>>(LIMITS.countedMakersMax);

  constructor(
    private readonly sizeMax: number,
    private readonly defer: (callback: () => void) => void,
    private readonly onGap: (gap: Gap) => void,
  ) {}

  get hasReaders(): boolean {
    return this.readers.size > 0;
  }

  push(item: Message): void {
    this.bytes += item.data?.length ?? 0;
    while (this.items.size === this.sizeMax || this.bytes > LIMITS.heldContentBytesMax) {
      const { receivedFrom, author = receivedFrom, topic = '' } = this.takeOldest();
      if (this.losses.size === 0) this.defer(() => this.reportLosses());
      const topics = this.losses.getOrCreate(author, () => new Map());
      topics.set(topic, (topics.get(topic) ?? 0) + 1);
      this.dropped += 1;
    }
    this.items.set(this.oldestNumber + this.items.size, item);
    this.waitingReaders.shift()?.();
  }

  /** A program that never iterates misses nothing, so the losses wait for a reader. */
  private reportLosses(): void {
    if (this.losses.size === 0 || !this.hasReaders || this.hasEnded) return;
    for (const [author, counts] of this.losses) {
      this.losses.delete(author);
      const missed = [...counts.values()].reduce((sum, count) => sum + count);
      const topics = Object.fromEntries(counts);
      this.onGap({ author, missed, exact: true, topics, reason: 'unread' });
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
          if (this.items.size > 0) return { done: false, value: this.takeOldest() };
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
    const item = this.items.get(this.oldestNumber) as Message;
    this.items.delete(this.oldestNumber);
    this.oldestNumber += 1;
    this.bytes -= item.data?.length ?? 0;
    return item;
  }
}
