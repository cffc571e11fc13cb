/**
 * Takes each message from the inbox to the program: to its handlers, its listeners and its
 * `for await` loops. It holds the neighbors back while too much waits in the inbox.
 */
import type { EventEmitter } from 'node:events';
import { quote } from '@hearsay/common/control-characters';
import { LIMITS } from '@hearsay/common/limits';
import type { Lane } from '@hearsay/service/link/windows';
import type { Environment } from './environment.js';
import { HeldBytes } from './held-bytes.js';
import type { Inbox, Task } from './inbox.js';
import { MessageQueue, type QueueHost } from './message-queue.js';
import { type FailureListener, verdictOf } from './program-functions.js';
import { TopicHandlers } from './topic-handlers.js';
import type * as api from './types.js';

/** Above this many bytes of undelivered messages, the neighbors wait. Each counts as 1 kB more. */
const backlogBytesMax = 8_000_000;

export interface DispatcherHost {
  readonly peer: EventEmitter & { readonly closed: boolean };
  readonly queueSize: number;
  readonly yieldsAfterEachMessage: boolean;
  readonly failed: FailureListener;
  waitingBytes(): number;
  notify(task: Task): void;
  setBusy(isBusy: boolean, lane: Lane): void;
  gap(gap: api.Gap): void;
}

export class Dispatcher implements QueueHost {
  readonly validators = new Map<string, api.Validator>();
  readonly handlers: TopicHandlers;
  /** The queue of the loops. */
  readonly queue: MessageQueue;
  readonly held = new HeldBytes<MessageQueue>();
  queuedCount = 0;
  droppedCount = 0;
  private readonly backlogBytes = { messages: 0, maps: 0 };
  private readonly isBusy = { messages: false, maps: false };
  private readonly countedBuffers = new WeakSet<ArrayBufferLike>();

  constructor(
    readonly environment: Environment,
    readonly inbox: Inbox,
    private readonly host: DispatcherHost,
  ) {
    const newQueue = () => new MessageQueue(host.queueSize, this);
    this.queue = newQueue();
    this.handlers = new TopicHandlers(newQueue, (topic, error) =>
      host.failed('HANDLER_FAILED', `a handler of ${quote(topic)} has failed`, error),
    );
    inbox.onMessage = (message) => {
      this.addBacklog(-costOf(message), 'messages');
      this.judge(message);
    };
  }

  /**
   * This runs inside the node.
   * @param isChecked whether the node has shown the message to its validator, if it has one.
   */
  receive(message: api.Message, isChecked = true): void {
    if (this.host.peer.closed) return;
    const wasValidated = isChecked && this.validatorOf(message) !== undefined;
    const pinnedBytes = this.inbox.isBehind ? this.pinnedBytesOf(message) : 0;
    const bytes = costOf(message) + pinnedBytes;
    this.addBacklog(bytes, 'messages');
    if (wasValidated || pinnedBytes > 0) this.deliverLater(message, bytes, wasValidated);
    else this.host.notify(message);
  }

  private deliverLater(message: api.Message, bytes: number, wasValidated: boolean): void {
    this.host.notify(() => {
      this.addBacklog(-bytes, 'messages');
      if (wasValidated) this.deliver(message);
      else this.judge(message);
    });
  }

  /** Data may be a view of a whole frame, which then stays in memory too. */
  private pinnedBytesOf({ data }: api.Message): number {
    if (data === undefined || this.countedBuffers.has(data.buffer)) return 0;
    this.countedBuffers.add(data.buffer);
    return data.buffer.byteLength - data.length;
  }

  addBacklog(bytes: number, lane: Lane): void {
    const wasBusy = this.isBusy[lane];
    this.backlogBytes[lane] += bytes;
    if (this.backlogBytes[lane] > backlogBytesMax / (wasBusy ? 2 : 1) === wasBusy) return;
    this.isBusy[lane] = !wasBusy;
    this.host.setBusy(!wasBusy, lane);
  }

  /** Whether a result would have to wait for many messages, or for more than readers can take. */
  holdsUp(isOfMaps: boolean): boolean {
    if (this.isBusy.maps || (this.isBusy.messages && !isOfMaps)) return true;
    const { queue, inbox } = this;
    if (queue.hasReaders && inbox.size >= queue.room) return true;
    // The queues of the handlers count as one, since there may be thousands.
    const room = this.host.queueSize - (this.queuedCount - queue.length);
    return this.handlers.queues.size > 0 && inbox.size >= room;
  }

  private validatorOf({ topic = '' }: api.Message): api.Validator | undefined {
    return this.validators.size === 0 ? undefined : this.validators.get(topic);
  }

  /** A message can arrive during the start, before the program could call `validate`. */
  private judge(message: api.Message): void {
    const validator = this.validatorOf(message);
    if (validator === undefined) this.deliver(message);
    else void this.deliverIfValid(message as api.TopicMessage, validator);
  }

  private async deliverIfValid(message: api.TopicMessage, validator: api.Validator): Promise<void> {
    const verdict = await verdictOf(validator, message, this.host.failed);
    if (verdict === 'accept') this.host.notify(() => this.deliver(message));
  }

  private deliver(message: api.Message): void {
    const { queue, host } = this;
    const entries = this.handlers.of(message);
    // A program that only listens for events needs no queue.
    const isQueued =
      queue.hasReaders || (entries.length === 0 && host.peer.listenerCount('message') === 0);
    let isReaderAtWork = isQueued && queue.push(message);
    for (const entry of entries) isReaderAtWork = entry.deliver(message) || isReaderAtWork;
    const listenerCount = host.peer.listenerCount('message');
    if (listenerCount > 0) host.peer.emit('message', message);
    // A program that waits with `once` needs its turn.
    const isAwaited = listenerCount > 0 && host.peer.listenerCount('message') !== listenerCount;
    if (isAwaited || host.yieldsAfterEachMessage) return;
    this.inbox.next = isReaderAtWork ? 'may-be-taken' : 'follows';
  }

  // The queues

  takeFor(queue: MessageQueue): api.Message | undefined {
    const message = this.inbox.offered;
    if (message === undefined || !this.isOnlyFor(queue, message)) return undefined;
    this.inbox.takeOffered();
    this.addBacklog(-costOf(message), 'messages');
    return message;
  }

  private isOnlyFor(queue: MessageQueue, message: api.Message): boolean {
    if (this.host.peer.listenerCount('message') > 0 || this.validatorOf(message)) return false;
    const entries = this.handlers.of(message);
    if (queue === this.queue) return entries.length === 0;
    return !this.queue.hasReaders && entries.length === 1 && entries[0]?.queue === queue;
  }

  /** The peer's own messages that wait share this memory, but the largest message always fits. */
  get heldBytesMax(): number {
    const { heldContentBytesMax, contentBytesMax } = LIMITS;
    return Math.max(heldContentBytesMax - this.host.waitingBytes(), contentBytesMax);
  }

  gap(gap: api.Gap): void {
    this.host.gap(gap);
  }
}

function costOf(message: api.Message): number {
  return 1_000 + (message.data ?? message.text).length;
}
