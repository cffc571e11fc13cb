/** The messages that wait for `for await`. If the queue is full, the oldest is dropped. */
export class MessageQueue<T> {
  dropped = 0;
  /** By their numbers: `shift` would copy a long array. */
  private readonly items = new Map<number, T>();
  private oldestNumber = 0;
  private readonly waitingReaders: (() => void)[] = [];
  private readerCount = 0;
  private hasEnded = false;

  constructor(private readonly sizeMax: number) {}

  get hasReaders(): boolean {
    return this.readerCount > 0;
  }

  push(item: T): void {
    if (this.items.size === this.sizeMax) {
      this.takeOldest();
      this.dropped += 1;
    }
    this.items.set(this.oldestNumber + this.items.size, item);
    this.waitingReaders.shift()?.();
  }

  /** Readers end after the items that are still waiting. */
  end(): void {
    this.hasEnded = true;
    for (const wake of this.waitingReaders.splice(0)) wake();
  }

  /** Several readers share the items: each goes to one of them. */
  async *read(): AsyncGenerator<T, void> {
    this.readerCount += 1;
    try {
      while (this.items.size > 0 || !this.hasEnded) {
        if (this.items.size > 0) yield this.takeOldest();
        else await new Promise<void>((wake) => this.waitingReaders.push(wake));
      }
    } finally {
      this.readerCount -= 1;
    }
  }

  private takeOldest(): T {
    const item = this.items.get(this.oldestNumber) as T;
    this.items.delete(this.oldestNumber);
    this.oldestNumber += 1;
    return item;
  }
}
