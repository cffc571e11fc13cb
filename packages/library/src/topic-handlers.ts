/**
 * The handlers that a program has given to `subscribe`. A handler with a `concurrency` reads from a
 * queue of its own, as a `for await` loop does, and so has the same backpressure.
 */
import { inOwnContext, withoutContext } from './async-context.js';
import type { MessageQueue } from './message-queue.js';
import type { Message, TopicHandler, TopicMessage } from './types.js';

interface Entry {
  deliver(message: Message): unknown;
  stop?(): void;
}

export class TopicHandlers {
  readonly queues = new Set<MessageQueue>();
  /** These count the calls of the handlers that have a `concurrency`. */
  private started = 0;
  finished = 0;
  private readonly entries = new Map<string, readonly Entry[]>();

  constructor(
    private readonly newQueue: () => MessageQueue,
    private readonly onFailed: (topic: string, error: unknown) => void,
  ) {}

  /** The messages that a handler with a `concurrency` has yet to begin or to finish. */
  get unfinished(): number {
    const waiting = [...this.queues].reduce((sum, { length }) => sum + length, 0);
    return waiting + this.started - this.finished;
  }

  has(topic: string): boolean {
    return this.entries.has(topic);
  }

  /** The returned function removes the handler, and says whether it was the topic's last one. */
  add(topic: string, handler: TopicHandler, concurrency: number | undefined): () => boolean {
    const call = async (message: Message) => {
      try {
        await handler(message as TopicMessage);
      } catch (error) {
        this.onFailed(topic, error);
      }
    };
    const entry = concurrency === undefined ? { deliver: call } : this.queued(call, concurrency);
    this.entries.set(topic, [...(this.entries.get(topic) ?? []), entry]);
    return () => this.remove(topic, entry);
  }

  removeAll(topic: string): void {
    for (const entry of this.entries.get(topic) ?? []) this.remove(topic, entry);
  }

  /** Call this in a callback of the inbox. */
  deliver(message: Message): void {
    for (const entry of this.entries.get(message.topic ?? '') ?? []) entry.deliver(message);
  }

  private remove(topic: string, entry: Entry): boolean {
    entry.stop?.();
    const others = this.entries.get(topic)?.filter((one) => one !== entry) ?? [];
    if (others.length === 0) return this.entries.delete(topic);
    this.entries.set(topic, others);
    return false;
  }

  private queued(call: (message: Message) => Promise<void>, concurrency: number): Entry {
    const queue = this.newQueue();
    const reader = queue.read();
    this.queues.add(queue);
    const counted = async (message: Message) => {
      this.started += 1;
      await inOwnContext(() => call(message));
      this.finished += 1;
    };
    withoutContext(() => callForEach(reader, counted, concurrency));
    return {
      deliver: (message) => queue.push(message),
      stop: () => {
        this.queues.delete(queue);
        void reader.return?.();
      },
    };
  }
}

async function callForEach(
  reader: AsyncIterator<Message>,
  call: (message: Message) => Promise<void>,
  concurrency: number,
): Promise<void> {
  let running = 0;
  let wake: (() => void) | undefined;
  for await (const message of { [Symbol.asyncIterator]: () => reader }) {
    running += 1;
    void call(message).then(() => {
      running -= 1;
      wake?.();
    });
    if (running < concurrency) continue;
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
}
