/**
 * The handlers that a program has given to `subscribe`. A handler with a `concurrency` reads from a
 * queue of its own, as a `for await` loop does, and so has the same backpressure.
 */
import { inOwnContext, withoutContext } from './async-context.js';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';
import type { MessageQueue } from './message-queue.js';
import type { Message, TopicHandler, TopicMessage } from './types.js';

/** A closing peer waits this long for the next call of a handler to finish. */
const stuckMs = 3_000;

interface Entry {
  deliver(message: Message): unknown;
  stop?(): void;
}

export class TopicHandlers {
  readonly queues = new Set<MessageQueue>();
  /** These count the calls of the handlers that have a `concurrency`. */
  private started = 0;
  private finished = 0;
  private readonly entries = new Map<string, readonly Entry[]>();

  constructor(
    private readonly newQueue: () => MessageQueue,
    private readonly onFailed: (topic: string, error: unknown) => void,
  ) {}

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

  /**
   * Waits for the handlers that have a `concurrency`. A handler may be stuck, or may itself await
   * `close`, so the wait lasts only while calls finish.
   * @returns the number of messages that are still unfinished.
   */
  async finish(environment: Environment, inbox: Inbox, endMs: number): Promise<number> {
    const isIdle = () => this.unfinished + inbox.size === 0;
    for (let hasProgressed = true; hasProgressed && !isIdle(); ) {
      const { finished } = this;
      const waitMs = Math.min(endMs - environment.monotonicMs(), stuckMs);
      const hasMoved = () => this.finished > finished || isIdle();
      hasProgressed = waitMs > 0 && (await environment.waitUntil(hasMoved, waitMs));
    }
    return this.unfinished;
  }

  private get unfinished(): number {
    const waiting = [...this.queues].reduce((sum, { length }) => sum + length, 0);
    return waiting + this.started - this.finished;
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
