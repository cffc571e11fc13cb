/**
 * The handlers that a program has given to `subscribe`. A handler with a `concurrency` reads from a
 * queue of its own, as a `for await` loop does. Any other is slow only while its calls of `publish`
 * wait.
 */
import { quote } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import type { Share } from '@hearsay/service/memory/budget';
import type { Reader } from '@hearsay/service/memory/reader';
import { keyOf } from '@hearsay/service/wire/topic-key';
import { MessageQueue, type QueueHost } from './message-queue.js';
import { RunningCalls } from './running-calls.js';
import type { Message, TopicHandler, TopicMessage, TopicSelector } from './types.js';

/** The memory of an empty queue and its closures. */
const queueBytes = 1_300;
/** A warning names the topics of at most this many handlers. */
const namedTopicsMax = 5;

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

/** What a handler has in hand. */
interface Load {
  readonly topicOf: () => string;
  readonly calls: RunningCalls;
  readonly queue?: MessageQueue;
}

export class TopicHandlers {
  readonly queues = new Set<MessageQueue>();
  /** The queues are charged to the share of their subscriptions. */
  share: Share | undefined;
  /** These handlers have pending calls, even if they were removed. */
  private readonly loads = new Set<Load>();
  /** A handler may call `close` before it has returned its promise. */
  private callingCount = 0;

  /** @param owner the peer. */
  constructor(
    private readonly owner: object,
    private readonly host: QueueHost,
    private readonly echo: boolean,
    private readonly onFailed: (topic: string, error: unknown) => void,
  ) {}

  /** @param selectorOf gives the topic or the pattern, which a warning names. */
  create(
    selectorOf: () => TopicSelector,
    call: TopicHandler,
    concurrency: number | undefined,
  ): Handler {
    const topicOf = () => {
      const selector = selectorOf();
      return typeof selector === 'string' ? selector : selector.pattern;
    };
    const failed = (error: unknown) => this.onFailed(topicOf(), error);
    if (concurrency !== undefined) {
      const queue = new MessageQueue(this.host, this.termsOf(selectorOf));
      return this.queued(queue, topicOf, call, failed, concurrency);
    }
    // A program may have 100,000 handlers, most of which never get a message.
    let load: Load | undefined;
    const settled = () => load?.calls.count === 0 && this.loads.delete(load);
    const deliver = (message: Message) => {
      load ??= { topicOf, calls: this.unqueuedCalls(selectorOf) };
      this.start(load, call, message, failed, settled);
      return false;
    };
    return { deliver };
  }

  private termsOf(selectorOf: () => TopicSelector) {
    return { keys: () => [keyOf(selectorOf())], echo: this.echo };
  }

  private unqueuedCalls(selectorOf: () => TopicSelector): RunningCalls {
    let reader: Reader | undefined;
    const readerOf = () => (reader ??= this.host.readers.create(this.termsOf(selectorOf)));
    return new RunningCalls(this.owner, readerOf);
  }

  /** @returns the number of messages that were discarded with its queue. */
  end(handler: Handler): number {
    handler.hasEnded = true;
    return handler.stop?.() ?? 0;
  }

  /** A queue waits only while its handler has calls, so the calls tell whether work is left. */
  get isRunning(): boolean {
    return this.callingCount > 0 || this.loads.values().some(({ calls }) => calls.awaitedCount > 0);
  }

  /** Names the messages that the handlers have not finished. */
  get unfinished(): string[] {
    const counts = this.loads
      .values()
      .map((one) => [one.calls.awaitedCount + (one.queue?.length ?? 0), one.topicOf()] as const)
      .filter(([count]) => count > 0)
      .toArray();
    const texts = counts
      .slice(0, namedTopicsMax)
      .map(([count, topic]) => `${pluralize(count, 'message')} of ${quote(topic)}`);
    const more = counts.length - texts.length;
    return more > 0 ? [...texts, `the messages of ${pluralize(more, 'further handler')}`] : texts;
  }

  private start(
    load: Load,
    call: TopicHandler,
    message: Message,
    failed: Failed,
    settled: () => void,
  ) {
    const hadCalls = load.calls.count > 0;
    this.callingCount += 1;
    load.calls.run(call, message as TopicMessage, undefined, failed, settled);
    this.callingCount -= 1;
    if (!hadCalls && load.calls.count > 0) this.loads.add(load);
  }

  private queued(
    queue: MessageQueue,
    topicOf: () => string,
    call: TopicHandler,
    failed: Failed,
    concurrency: number,
  ): Handler {
    const calls = new RunningCalls(this.owner, () => queue.items);
    const load = { topicOf, calls, queue };
    this.queues.add(queue);
    this.share?.add(queueBytes);
    const settled = () => {
      // Messages wait in the queue only while all places are taken.
      while (calls.count < concurrency) {
        const message = queue.take();
        if (message === undefined) break;
        this.start(load, call, message, failed, settled);
      }
      if (calls.count === 0) this.loads.delete(load);
    };
    return {
      queue,
      deliver: (message) => {
        if (calls.count >= concurrency || queue.length > 0) return queue.push(message);
        this.start(load, call, message, failed, settled);
        return calls.count >= concurrency;
      },
      stop: () => {
        if (this.queues.delete(queue)) this.share?.add(-queueBytes);
        return queue.clear();
      },
    };
  }
}
