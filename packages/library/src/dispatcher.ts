/**
 * Takes each message from the inbox to the program: to its handlers, its listeners and its
 * `for await` loops. It holds the neighbors back while too much waits in the inbox.
 */
import type { EventEmitter } from 'node:events';
import { quote } from '@hearsay/common/control-characters';
import { LIMITS } from '@hearsay/common/limits';
import type { Agent } from '@hearsay/service/agent';
import type { Lane } from '@hearsay/service/link/windows';
import type { Run } from '@hearsay/service/topics/sink';
import type { Environment } from './environment.js';
import { HeldBytes } from './held-bytes.js';
import type { Inbox, Received, Task } from './inbox.js';
import { MessageQueue, type Queued, type QueueHost } from './message-queue.js';
import { type FailureListener, verdictOf } from './program-functions.js';
import { type Handler, TopicHandlers } from './topic-handlers.js';
import type * as api from './types.js';

/** Above this many bytes of undelivered messages, the neighbors wait. Each counts as 1 kB more. */
const backlogBytesMax = 8_000_000;

const noHandlers: Handler[] = [];

export interface DispatcherHost {
  readonly peer: EventEmitter & { readonly closed: boolean };
  readonly queueSize: number;
  readonly yieldsAfterEachMessage: boolean;
  readonly failed: FailureListener;
  agent(): Agent;
  notify(task: Task): void;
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
    inbox.onMessage = (received) => {
      this.addBacklog(-costOf(received.message), 'messages');
      this.judge(received);
    };
  }

  /** This runs inside the node, which shows only other members' messages to a validator. */
  receive(message: api.Message, run: Run): void {
    if (this.host.peer.closed) return;
    const wasValidated = run.origin === 'member' && this.validatorOf(message) !== undefined;
    const pinnedBytes = this.inbox.isBehind ? this.pinnedBytesOf(message) : 0;
    const bytes = costOf(message) + pinnedBytes;
    this.addBacklog(bytes, 'messages');
    if (wasValidated || pinnedBytes > 0) this.deliverLater({ message, run }, bytes, wasValidated);
    else this.host.notify({ message, run });
  }

  private deliverLater(received: Received, bytes: number, wasValidated: boolean): void {
    this.host.notify(() => {
      this.addBacklog(-bytes, 'messages');
      if (wasValidated) this.deliver(received);
      else this.judge(received);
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
    this.host.agent().setBusy(!wasBusy, lane);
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
  private judge(received: Received): void {
    const validator = this.validatorOf(received.message);
    if (validator === undefined) this.deliver(received);
    else void this.deliverIfValid(received, validator);
  }

  private async deliverIfValid(received: Received, validator: api.Validator): Promise<void> {
    const message = received.message as api.TopicMessage;
    const verdict = await verdictOf(validator, message, this.host.failed);
    if (verdict === 'accept') this.host.notify(() => this.deliver(received));
  }

  /** The handlers that a run is for. This is undefined if the program no longer subscribes. */
  private handlersOf(run: Run): readonly Handler[] | undefined {
    const { table } = this.host.agent();
    let handlers = run.topic === undefined ? noHandlers : undefined;
    for (const { sink, detail } of table.stillOwed(run)) {
      if (sink !== table.program) continue;
      if (detail === undefined) handlers ??= noHandlers;
      else if (handlers?.length) handlers.push(detail as Handler);
      else handlers = [detail as Handler];
    }
    return handlers;
  }

  private deliver({ message, run }: Received): void {
    const { queue, host } = this;
    const handlers = this.handlersOf(run);
    if (handlers === undefined) {
      this.inbox.next = 'follows';
      return;
    }
    // A program that only listens for events needs no queue.
    const isQueued =
      queue.hasReaders || (handlers.length === 0 && host.peer.listenerCount('message') === 0);
    let isReaderAtWork = isQueued && queue.push({ message, begun: run.begun });
    for (const handler of handlers) {
      // An earlier handler of the same message may have ended this one.
      if (!handler.hasEnded) isReaderAtWork = handler.deliver(message, run.begun) || isReaderAtWork;
    }
    const listenerCount = host.peer.listenerCount('message');
    if (listenerCount > 0) host.peer.emit('message', message);
    // A program that waits with `once` needs its turn.
    const isAwaited = listenerCount > 0 && host.peer.listenerCount('message') !== listenerCount;
    if (isAwaited || host.yieldsAfterEachMessage) return;
    this.inbox.next = isReaderAtWork ? 'may-be-taken' : 'follows';
  }

  // The queues

  takeFor(queue: MessageQueue): api.Message | undefined {
    const { offered } = this.inbox;
    if (offered === undefined || !this.isOnlyFor(queue, offered)) return undefined;
    const { message } = offered;
    this.inbox.takeOffered();
    this.addBacklog(-costOf(message), 'messages');
    return message;
  }

  private isOnlyFor(queue: MessageQueue, { message, run }: Received): boolean {
    if (this.host.peer.listenerCount('message') > 0 || this.validatorOf(message)) return false;
    const handlers = this.handlersOf(run);
    if (handlers === undefined) return false;
    if (queue === this.queue) return handlers.length === 0;
    return !this.queue.hasReaders && handlers.length === 1 && handlers[0]?.queue === queue;
  }

  isOwed({ message: { topic }, begun }: Queued): boolean {
    const { table } = this.host.agent();
    return topic === undefined || table.owedOn(topic, begun).some(table.isOfProgram);
  }

  /** The peer's own messages that wait share this memory, but the largest message always fits. */
  get heldBytesMax(): number {
    const { heldContentBytesMax, contentBytesMax } = LIMITS;
    return Math.max(heldContentBytesMax - this.host.agent().waitingBytes, contentBytesMax);
  }

  gap(gap: api.Gap): void {
    this.host.gap(gap);
  }
}

function costOf(message: api.Message): number {
  return 1_000 + (message.data ?? message.text).length;
}
