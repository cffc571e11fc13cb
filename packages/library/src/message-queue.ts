/**
 * The messages that wait for a loop or a handler. The peer's `Flow` slows their publishers down.
 * A queue drops its oldest message only at the size that the program has chosen, or if the memory
 * is full while no reader makes progress.
 */
import type { Gap, Message } from '@hearsay/common/api';
import type { Readers } from '@hearsay/service/flow/readers';
import type { Entry, Reader, ReaderTerms } from '@hearsay/service/memory/reader';
import { inOwnContext } from './async-context.js';
import type { Environment } from './environment.js';
import type { Inbox } from './inbox.js';
import { Losses, type LossMemory } from './losses.js';
import type { LoopSteps } from './running-calls.js';

/** If the queue is full, the readers get the time to read a batch before anything is dropped. */
const batchMax = 512;
const msPerMessage = 0.5;
/** A program may never iterate, so even a long queue keeps only this much data without a loop. */
const unclaimedDataBytesMax = 268_435_456;
/** Every peer gets the messages without a topic, whether its program wants them or not. */
const unaskedCountMax = 1_024;

/** What the queues of one peer share. */
export interface QueueHost {
  readonly inbox: Inbox;
  readonly environment: Environment;
  readonly readers: Readers;
  readonly queueSize: number | undefined;
  readonly lossMemory: LossMemory;
  queuedCount: number;
  droppedCount: number;
  /** Takes the next message out of the inbox, if it is due and only this queue would get it. */
  takeFor(queue: MessageQueue): Message | undefined;
  gap(gap: Gap): void;
}

/** What a handler or a listener that comes later must know about a message. */
export interface Unclaimed {
  readonly begunSerial: number;
  readonly wasValidated: boolean;
}

export interface Queued {
  readonly message: Message;
  /** This is set while the program has had no reader of any kind for the message. */
  unclaimed: Unclaimed | undefined;
}

export class MessageQueue {
  readonly items: Reader<Queued>;
  /** While this is set, the loops wait, since a new handler or listener gets the messages first. */
  private isClaimed = false;
  private readonly waitingLoops: (() => void)[] = [];
  private readonly loops = new Set<object>();
  private hasEnded = false;
  /** The readers have not kept up with the chosen size, and have not emptied the queue since. */
  private isBehind = false;
  private losses: Losses | undefined;

  constructor(
    private readonly host: QueueHost,
    terms: Pick<ReaderTerms, 'keys' | 'echo'>,
  ) {
    const hasOwnSize = host.queueSize !== undefined;
    this.items = host.readers.create({ ...terms, hasOwnSize, dropOldest: () => this.dropOldest() });
  }

  get hasReaders(): boolean {
    return this.items.isWaitedFor;
  }

  get length(): number {
    return this.items.length;
  }

  get room(): number {
    return (this.host.queueSize ?? Infinity) - this.items.length;
  }

  /** Call this in a callback of the inbox. @returns whether it has woken a reader. */
  push(message: Message, unclaimed?: Unclaimed): boolean {
    const { host, items } = this;
    const { inbox, queueSize = Infinity } = host;
    if (this.room <= 0) this.dropOldest();
    while (!this.hasReaders && this.isFullWithoutReader) this.dropOldest();
    host.queuedCount += 1;
    items.addMessage({ message, unclaimed }, message);
    const wake = this.waitingLoops.shift();
    wake?.();
    if (wake || this.room > 0 || !this.hasReaders || this.isBehind) return wake !== undefined;
    const batch = Math.min(queueSize, batchMax);
    const waited = host.environment.waitUntil(() => this.room >= batch, batch * msPerMessage);
    const judged = waited.then((hasRoom) => (this.isBehind = !hasRoom));
    // The same message may have filled another queue.
    inbox.pause = Promise.all([inbox.pause, judged]);
    return false;
  }

  private get isFullWithoutReader(): boolean {
    const { bytes, length, oldest } = this.items;
    const isLong = length >= (this.host.queueSize ?? unaskedCountMax);
    return bytes > unclaimedDataBytesMax || (isLong && !oldest?.item.message.topic);
  }

  private dropOldest(): void {
    const message = this.remove(this.items.oldest as Entry<Queued>);
    if (this.losses === undefined)
      this.host.inbox.add(() => this.hasReaders && this.reportLosses());
    this.losses ??= new Losses(this.host.lossMemory);
    this.losses.add(message);
    this.host.droppedCount += 1;
  }

  remove(entry: Entry<Queued>): Message {
    this.host.queuedCount -= 1;
    return this.items.remove(entry).message;
  }

  /** Returns the next message, if there is one, after the gaps that precede it. */
  take(): Message | undefined {
    if (this.isClaimed) return undefined;
    this.reportLosses();
    const item = this.items.take();
    if (item === undefined) return this.host.takeFor(this);
    this.host.queuedCount -= 1;
    if (this.items.length === 0) this.isBehind = false;
    return item.message;
  }

  setClaimed(isClaimed: boolean): void {
    this.isClaimed = isClaimed;
    if (!isClaimed) this.wakeAll();
  }

  /** @returns the number of messages that it has discarded. */
  clear(): number {
    const { length } = this.items;
    this.items.clear();
    this.host.queuedCount -= length;
    this.host.droppedCount += length;
    // The gaps of earlier losses follow outside of the program's call.
    for (const gap of this.losses?.take() ?? []) this.host.inbox.add(() => this.host.gap(gap));
    this.losses = undefined;
    return length;
  }

  /** A program that never reads misses nothing, so the losses wait for a reader. */
  reportLosses(): void {
    const { losses } = this;
    if (losses === undefined || this.hasEnded) return;
    this.losses = undefined;
    for (const gap of losses.take()) inOwnContext(() => this.host.gap(gap));
  }

  /** Loops end after the items that are still waiting. */
  end(): void {
    if (this.hasReaders) this.reportLosses();
    this.hasEnded = true;
    this.setClaimed(false);
  }

  /** Several loops share the items: each goes to one of them. */
  read(steps: LoopSteps): AsyncIterator<Message, undefined> {
    // This is no generator, whose `return` would wait for a pending `next` and lose its item.
    const loop: AsyncIterator<Message, undefined> = {
      next: async () => {
        steps.end();
        while (this.loops.has(loop)) {
          const value = this.take();
          if (value !== undefined) return steps.begin(value);
          if (this.hasEnded) break;
          await new Promise<void>((wake) => this.waitingLoops.push(wake));
        }
        return { done: true, value: undefined };
      },
      return: async () => {
        steps.end();
        this.loops.delete(loop);
        this.items.isWaitedFor = this.loops.size > 0;
        this.wakeAll();
        return { done: true, value: undefined };
      },
    };
    this.loops.add(loop);
    this.items.isWaitedFor = true;
    this.items.progressed();
    return loop;
  }

  private wakeAll(): void {
    for (const wake of this.waitingLoops.splice(0)) wake();
  }
}
