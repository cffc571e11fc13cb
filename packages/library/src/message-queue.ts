/** The messages that wait for `for await`. If the queue is full, the oldest is dropped. */
import type { Message } from '@hearsay/common/api';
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

  constructor(private readonly sizeMax: number) {}

  get hasReaders(): boolean {
    return this.readers.size > 0;
  }

  push(item: Message): void {
    this.bytes += item.data?.length ?? 0;
    while (this.items.size === this.sizeMax || this.bytes > LIMITS.heldContentBytesMax) {
      this.takeOldest();
      this.dropped += 1;
    }
    this.items.set(this.oldestNumber + this.items.size, item);
    this.waitingReaders.shift()?.();
  }

  /** Readers end after the items that are still waiting. */
  end(): void {
    this.hasEnded = true;
    this.wakeAll();
  }

  /** Several readers share the items: each goes to one of them. */
  read(): AsyncIterator<Message, undefined> {
    // This is no generator, whose `return` would wait for a pending `next` and lose its item.
    const reader: AsyncIterator<Message, undefined> = {
      next: async () => {
        while (this.readers.has(reader)) {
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
