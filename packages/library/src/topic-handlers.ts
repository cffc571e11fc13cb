/**
 * The handlers that a program has given to `subscribe`. A handler with a `concurrency` reads from a
 * queue of its own, as a `for await` loop does, and so has the same backpressure.
 */
import type { Share } from '@hearsay/service/memory/budget';
import { inOwnContext, withoutContext } from './async-context.js';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';
import type { MessageQueue } from './message-queue.js';
import type { Message, TopicHandler, TopicMessage, TopicSelector } from './types.js';

/** A closing peer waits this long for the next call of a handler to finish. */
const stuckMs = 3_000;
/** The memory of an empty queue and its closures. */
const queueBytes = 1_000;

/** The detail of a subscription that was made with a handler. */
export interface Handler {
  readonly queue?: MessageQueue;
  hasEnded?: true;
  /**
   * Call this in a callback of the inbox.
   * @returns whether the handler has just become busy, and so needs its promises to run.
   */
  deliver(message: Message): boolean;
  /** @returns the number of messages that it has not been called for. */
  stop?(): number;
}

type Failed = (error: unknown) => void;

export class TopicHandlers {
  readonly queues = new Set<MessageQueue>();
  /** The queues are charged to the share of their subscriptions. */
  share: Share | undefined;
  /** These count the calls of the handlers that have a `concurrency`. */
  private started = 0;
  private finished = 0;

  constructor(
    private readonly newQueue: () => MessageQueue,
    private readonly onFailed: (topic: string, error: unknown) => void,
  ) {}

  /** @param selectorOf gives the topic or the pattern, which a warning names. */
  create(
    selectorOf: () => TopicSelector,
    handler: TopicHandler,
    concurrency: number | undefined,
  ): Handler {
    const failed = (error: unknown) => {
      const selector = selectorOf();
      this.onFailed(typeof selector === 'string' ? selector : selector.pattern, error);
    };
    const deliver = (message: Message) => {
      promiseOf(handler, message, failed)?.then(undefined, failed);
      return false;
    };
    return concurrency === undefined ? { deliver } : this.queued(handler, failed, concurrency);
  }

  /** @returns the number of messages that were discarded with its queue. */
  end(handler: Handler): number {
    handler.hasEnded = true;
    return handler.stop?.() ?? 0;
  }

  /**
   * Waits for the handlers that have a `concurrency`. A handler may be stuck, or may itself await
   * `close`, so the wait lasts only while calls finish.
   * @returns the number of messages that are still unfinished.
   */
  async finish(environment: Environment, inbox: Inbox, endMs: number): Promise<number> {
    const isIdle = () => this.unfinished + inbox.size === 0;
    for (let hasProgressed = true; hasProgressed && !isIdle();) {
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

  private queued(handler: TopicHandler, failed: Failed, concurrency: number): Handler {
    const queue = this.newQueue();
    const reader = queue.read();
    this.queues.add(queue);
    this.share?.add(queueBytes);
    let running = 0;
    const settled = () => {
      running -= 1;
      this.finished += 1;
      // Messages wait in the queue only while all places are taken.
      while (running < concurrency) {
        const message = queue.take();
        if (message === undefined) return;
        start(message);
      }
    };
    const rejected = (error: unknown) => {
      failed(error);
      settled();
    };
    const start = (message: Message) => {
      this.started += 1;
      const promise = inOwnContext(() => promiseOf(handler, message, failed));
      if (promise === undefined) this.finished += 1;
      else running += 1;
      promise?.then(settled, rejected);
    };
    return {
      queue,
      deliver: (message) => {
        if (running >= concurrency || queue.length > 0) return queue.push(message);
        withoutContext(() => start(message));
        return running >= concurrency;
      },
      stop: () => {
        if (this.queues.delete(queue)) this.share?.add(-queueBytes);
        void reader.return?.();
        return queue.clear();
      },
    };
  }
}

/** Calls a handler, and returns its promise if it has one. */
function promiseOf(handler: TopicHandler, message: Message, failed: Failed) {
  try {
    const result = handler(message as TopicMessage) as Partial<Promise<unknown>> | undefined;
    return typeof result?.then === 'function' ? Promise.resolve(result) : undefined;
  } catch (error) {
    return void failed(error);
  }
}
