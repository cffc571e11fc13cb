/**
 * Takes each message from the inbox to the program: to its handlers, its listeners and its
 * `for await` loops. It holds the neighbors back while too much waits in the inbox.
 *
 * The author may have a receipt for a message in the inbox. So the listeners and loops get that
 * message even if its subscription has ended meanwhile. Only a removed handler is not called.
 */
import type { EventEmitter } from 'node:events';
import { sumOf } from '@hearsay/common/averages';
import { quote } from '@hearsay/common/control-characters';
import type { ServiceBehavior } from '@hearsay/common/options/service-options';
import { pluralize } from '@hearsay/common/pluralize';
import type { Agent } from '@hearsay/service/agent';
import { isAutomaticGossip, type Run, type Subscription } from '@hearsay/service/delivery/sink';
import type { Readers } from '@hearsay/service/flow/readers';
import type { Lane } from '@hearsay/service/link/windows';
import type { Environment } from './environment.js';
import type { Inbox, Received, Sequel, Task } from './inbox.js';
import { LateReaders } from './late-readers.js';
import { MessageQueue, type QueueHost, type Unclaimed } from './message-queue.js';
import { type FailureListener, verdictOf } from './program-functions.js';
import { RunningCalls } from './running-calls.js';
import { type Handler, TopicHandlers } from './topic-handlers.js';
import type * as api from './types.js';

/** Above this many bytes of undelivered messages, the neighbors wait. */
const backlogBytesMax = 8_000_000;
/** The neighbors go on when the backlog has shrunk to this size. */
const resumeBytes = backlogBytesMax / 2;
const messageOverheadBytes = 1_000;

const noHandlers: Handler[] = [];

/** A run in the inbox. */
interface Waiting extends Received {
  /** The run adds these bytes to the backlog until its last message is taken. */
  readonly bytes: number;
  readonly wasValidated: boolean;
  /** The handlers of the run, as of this revision of the subscription table. */
  handlers: readonly Handler[];
  revision: number;
  /** The subscriptions that matched the run when it arrived. */
  readonly owed: readonly Subscription[];
  /** The message has waited in the queue of the loops, and now goes to its other readers. */
  readonly isLate: boolean;
}

export interface DispatcherHost {
  readonly peer: EventEmitter & { readonly closed: boolean; readonly address: string };
  readonly queueSize: number | undefined;
  readonly echo: boolean;
  readonly behavior: ServiceBehavior;
  readonly failed: FailureListener;
  notify(task: Task): void;
  gap(gap: api.Gap): void;
  /** The peer closes, and nothing reads a message that had arrived for a removed handler. */
  leftUnhandled(): void;
}

export class Dispatcher implements QueueHost {
  readonly readers: Readers;
  readonly queueSize: number | undefined;
  readonly validators = new Map<string, api.Validator>();
  readonly handlers: TopicHandlers;
  /** The queue of the loops. */
  readonly queue: MessageQueue;
  readonly lossMemory = { bytes: 0 };
  queuedCount = 0;
  droppedCount = 0;
  private readonly loopCalls: RunningCalls;
  private readonly listenerCalls: RunningCalls;
  private readonly lateReaders: LateReaders;
  private readonly backlogBytes = { messages: 0, maps: 0 };
  private readonly isBusy = { messages: false, maps: false };
  private readonly held: Task[] = [];
  private readonly countedBuffers = new WeakSet<ArrayBufferLike>();

  constructor(
    readonly environment: Environment,
    readonly inbox: Inbox,
    private readonly agent: Agent,
    private readonly host: DispatcherHost,
  ) {
    const { peer, echo } = host;
    const terms = { keys: () => agent.table.programKeys, echo };
    this.readers = agent.flow.readers;
    this.queueSize = host.queueSize;
    this.queue = new MessageQueue(this, terms);
    this.queue.items.isWaitedFor = false;
    this.loopCalls = new RunningCalls(peer, () => this.queue.items);
    const listeners = this.readers.create(terms);
    this.listenerCalls = new RunningCalls(peer, () => listeners);
    this.lateReaders = new LateReaders(this.queue, inbox, {
      hasListener: () => this.hasListener,
      claim: (message, unclaimed) => this.claim(message, unclaimed),
    });
    this.handlers = new TopicHandlers(peer, this, echo, (topic, error) =>
      host.failed('HANDLER_FAILED', `a handler of ${quote(topic)} has failed`, error),
    );
    this.handlers.share = agent.memory.shares.subscriptions;
    inbox.onMessage = (received) => this.handle(received as Waiting);
    // A program that chooses the size of its queues wants only the budget to limit them further.
    if (host.queueSize !== undefined) agent.memory.shares.unread.bytesMax = Infinity;
    agent.life.workListeners.add(() => {
      for (const task of this.held.splice(0)) this.schedule(task);
    });
  }

  /** This runs inside the node, which shows only other members' messages to a validator. */
  readonly receive = (run: Run): void => {
    const { host, inbox } = this;
    const { messages, origin, topic = '' } = run;
    if (!this.agent.life.takesMessages) return;
    // Repair can also bring what this address has published before a restart.
    if (origin === 'member' && messages[0]?.author === host.peer.address) return;
    if (isAutomaticGossip(run) && this.isService) return;
    let bytes = 0;
    for (let at = 0; at < messages.length; at += 1) {
      const message = messages[at] as api.Message;
      bytes += messageOverheadBytes + (message.data ?? message.text).length;
      if (inbox.isBehind) bytes += this.pinnedBytesOf(message);
    }
    const wasValidated = origin === 'member' && this.validators.has(topic);
    const waiting: Waiting = {
      run,
      next: 0,
      bytes,
      wasValidated,
      handlers: noHandlers,
      revision: -1,
      owed: run.owed,
      isLate: false,
    };
    this.addBacklog(bytes, 'messages');
    this.schedule(waiting);
  };

  private get isService(): boolean {
    const { topics, patterns } = this.agent.table.live;
    return !this.host.behavior.showsAutomaticGossip || topics.size + patterns.size > 0;
  }

  /** Messages and their gaps wait while the peer lacks the maps. */
  schedule(task: Task): void {
    if (this.agent.life.lacksMaps) this.held.push(task);
    else this.host.notify(task);
  }

  /** Data may be a view of a whole frame, which then stays in memory too. */
  private pinnedBytesOf({ data }: api.Message): number {
    if (data === undefined || this.countedBuffers.has(data.buffer)) return 0;
    this.countedBuffers.add(data.buffer);
    return data.buffer.byteLength - data.length;
  }

  addBacklog(bytes: number, lane: Lane, chargedBytes = bytes): void {
    this.backlogBytes[lane] += bytes;
    this.agent.memory.shares.incoming.add(0, chargedBytes);
    const wasBusy = this.isBusy[lane];
    const isBusy = this.backlogBytes[lane] > (wasBusy ? resumeBytes : backlogBytesMax);
    if (isBusy === wasBusy) return;
    this.isBusy[lane] = isBusy;
    this.agent.flow.setBusy(isBusy, lane);
  }

  /** Whether a result would have to wait for many messages, or for more than readers can take. */
  holdsUp(isOfMaps: boolean): boolean {
    if (this.isBusy.maps || (this.isBusy.messages && !isOfMaps)) return true;
    const { queue, inbox, queueSize } = this;
    // The inbox would wait for a reader that itself may wait for the result.
    if (queueSize === undefined) return false;
    if (queue.hasReaders && inbox.size >= queue.room) return true;
    // The queues of the handlers count as one, since there may be thousands.
    const room = queueSize - (this.queuedCount - queue.length);
    return this.handlers.queues.size > 0 && inbox.size >= room;
  }

  /** A message can arrive during the start, before the program could call `validate`. */
  private handle(waiting: Waiting): Sequel {
    const { run, next, wasValidated } = waiting;
    const message = run.messages[next - 1] as api.Message;
    if (next === run.messages.length) this.addBacklog(-waiting.bytes, 'messages');
    if (this.isBusy.messages) this.agent.flow.program.progressed();
    const mayJudge = this.validators.size > 0 && !wasValidated;
    const validator = mayJudge ? this.validators.get(run.topic ?? '') : undefined;
    if (validator === undefined) return this.deliver(message, waiting);
    void verdictOf(validator, message as api.TopicMessage, this.host.failed).then((verdict) => {
      if (verdict === 'accept') this.host.notify(() => this.deliver(message, waiting));
    });
    return 'waits';
  }

  private handlersOf(waiting: Waiting): readonly Handler[] {
    const { table } = this.agent;
    const { run } = waiting;
    if (waiting.revision === table.revision) return waiting.handlers;
    const owed = table.stillOwed(run);
    let handlers = noHandlers;
    for (let at = 0; at < owed.length; at += 1) {
      const { sink, detail } = owed[at] as Subscription<Handler | undefined>;
      if (sink !== table.program || detail === undefined) continue;
      if (handlers.length > 0) handlers.push(detail);
      else handlers = [detail];
    }
    waiting.revision = table.revision;
    waiting.handlers = handlers;
    return handlers;
  }

  private deliver(message: api.Message, waiting: Waiting): Sequel {
    const { queue, host } = this;
    const handlers = this.handlersOf(waiting);
    // A program that only listens for events needs no queue.
    const isUnclaimed = !queue.hasReaders && handlers.length === 0 && !this.hasListener;
    const isQueued = isUnclaimed || (queue.hasReaders && !waiting.isLate);
    if (isUnclaimed && host.peer.closed && waiting.owed.some(this.isHandled)) host.leftUnhandled();
    const { wasValidated, run } = waiting;
    const unclaimed = isUnclaimed ? { begunSerial: run.begunSerial, wasValidated } : undefined;
    let isReaderAtWork = isQueued && queue.push(message, unclaimed);
    for (let at = 0; at < handlers.length; at += 1) {
      const handler = handlers[at] as Handler;
      // An earlier handler of the same message may have ended this one.
      if (!handler.hasEnded) isReaderAtWork = handler.deliver(message) || isReaderAtWork;
    }
    const listenerCount = host.peer.listenerCount('message');
    if (listenerCount > 0) this.emit(message);
    // A program that waits with `once` needs its turn.
    const isAwaited = listenerCount > 0 && host.peer.listenerCount('message') !== listenerCount;
    if (isAwaited || host.behavior.yieldsAfterEachMessage) return 'waits';
    return isReaderAtWork ? 'reads' : 'follows';
  }

  private get hasListener(): boolean {
    return this.host.peer.listenerCount('message') > 0;
  }

  /** Unlike the emitter's own method, this follows the promises of the listeners. */
  private emit(message: api.Message): void {
    const { peer } = this.host;
    for (const listener of peer.rawListeners('message'))
      this.listenerCalls.run((one) => listener.call(peer, one), message, undefined, rethrow);
  }

  // New readers

  loop(): AsyncIterator<api.Message> {
    return this.queue.read(this.loopCalls.newLoop());
  }

  listenerAdded(): void {
    this.lateReaders.added('listener');
  }

  /** A handler shares the earlier messages only of a subscription that has no handler. */
  handlerAdded(selector: api.TopicSelector): void {
    const { table } = this.agent;
    const isPlain = (one: Subscription) => table.isOfProgram(one) && one.detail === undefined;
    if (typeof selector !== 'string' || table.live.matching(selector).some(isPlain))
      this.lateReaders.added('handler');
  }

  private claim(message: api.Message, { begunSerial, wasValidated }: Unclaimed) {
    const { topic } = message;
    const unmatched = { owed: [], revision: -1 };
    const run: Run = { topic, messages: [message], origin: 'member', begunSerial, ...unmatched };
    const waiting = {
      run,
      next: 1,
      bytes: 0,
      wasValidated,
      handlers: noHandlers,
      isLate: true,
      ...unmatched,
    };
    const isOwed = this.hasListener || this.handlersOf(waiting).length > 0;
    return isOwed ? () => this.handle(waiting) : undefined;
  }

  private readonly isHandled = (one: Subscription): boolean =>
    one.detail !== undefined && this.agent.table.isOfProgram(one);

  // Closing

  /** Whether the program has messages in hand. */
  get isRunning(): boolean {
    const hasBacklog = this.backlogBytes.messages > 0 && this.inbox.size + this.held.length > 0;
    const callCount = this.loopCalls.awaitedCount + this.listenerCalls.awaitedCount;
    return hasBacklog || callCount > 0 || this.handlers.isRunning || this.lateReaders.isRunning;
  }

  get readsMessages(): boolean {
    const { table } = this.agent;
    const hasHandler = () => table.live.lists.some((all) => all.some(this.isHandled));
    return this.queue.hasReaders || this.hasListener || hasHandler();
  }

  /** Names the messages that the program has not finished. */
  get unfinished(): string[] {
    const { handlers, queue } = this;
    const texts = [...handlers.unfinished];
    const counts = {
      loop: this.loopCalls.awaitedCount + (queue.hasReaders ? queue.length : 0),
      listener: this.listenerCalls.awaitedCount,
    };
    for (const [reader, count] of Object.entries(counts))
      if (count > 0) texts.push(`${pluralize(count, 'message')} of a ${reader}`);
    const heldCount = sumOf(this.held, (task) =>
      typeof task === 'function' ? 0 : task.run.messages.length,
    );
    if (heldCount > 0) texts.push(`${pluralize(heldCount, 'message')} that came before the maps`);
    return texts;
  }

  end(): void {
    for (const queue of [this.queue, ...this.handlers.queues]) queue.end();
  }

  // The queues

  takeFor(queue: MessageQueue): api.Message | undefined {
    const waiting = this.inbox.read(this.isOnlyFor, queue) as Waiting | undefined;
    if (waiting === undefined) return undefined;
    const { run, next, bytes } = waiting;
    if (this.isBusy.messages) this.agent.flow.program.progressed();
    if (next === run.messages.length) this.addBacklog(-bytes, 'messages');
    return run.messages[next - 1];
  }

  private readonly isOnlyFor = (received: Received, queue: MessageQueue): boolean => {
    const isJudged = this.validators.has(received.run.topic ?? '');
    if (isJudged || this.host.peer.listenerCount('message') > 0) return false;
    const handlers = this.handlersOf(received as Waiting);
    if (queue === this.queue) return handlers.length === 0;
    return !this.queue.hasReaders && handlers.length === 1 && handlers[0]?.queue === queue;
  };

  gap(gap: api.Gap): void {
    this.host.gap(gap);
  }
}

/** A listener's exception is uncaught, and its rejection unhandled, as with any emitter. */
function rethrow(error: unknown): never {
  throw error;
}
